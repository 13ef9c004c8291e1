/**
 * The types for your lab 07 server. Their fields are defined in `labs/shared/raft/messages.ts`. Every name from lab 06
 * is still here, some with wider types.
 */
export type {
  AppendEntries,
  AppendReply,
  Change,
  ClientRequest,
  Command,
  Configuration,
  Entry,
  HardState,
  InstallSnapshot,
  MembershipOptions as Options,
  MembershipOutput as Output,
  MembershipRequest as Request,
  MembershipStatus as Status,
  Operation,
  OperatorRequest,
  PreVote,
  PreVoteReply,
  RaftMessage as Message,
  Reason,
  RequestVote,
  Role,
  Snapshot,
  SnapshotReply,
  TimeoutNow,
  VoteReply,
} from '../shared/raft/messages.ts';
