/**
 * Your server's types for lab 05. Their fields are defined in `labs/shared/raft/messages.ts`. Later labs use the same
 * names for wider types, so import them from here.
 */
export type {
  AppendEntries,
  AppendReply,
  ElectionMessage as Message,
  ElectionOptions as Options,
  ElectionStatus as Status,
  Entry,
  HardState,
  PreVote,
  PreVoteReply,
  RequestVote,
  Role,
  VoteReply,
} from '../shared/raft/messages.ts';

/** There are no clients yet. */
export type Request = never;
export type Output = never;
