/**
 * The types for your lab 06 server. Their fields are defined in `labs/shared/raft/messages.ts`. Every name from lab 05
 * is still here, some with wider types.
 */
export type {
  AppendEntries,
  AppendReply,
  ClientRequest as Request,
  Command,
  Entry,
  HardState,
  InstallSnapshot,
  Operation,
  PreVote,
  PreVoteReply,
  ReplicationMessage as Message,
  ReplicationOptions as Options,
  ReplicationOutput as Output,
  ReplicationStatus as Status,
  RequestVote,
  Role,
  Snapshot,
  SnapshotReply,
  VoteReply,
} from '../shared/raft/messages.ts';
