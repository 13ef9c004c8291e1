/**
 * The types of your server in lab 05; their fields are in `../raft/messages.ts`. The next labs use the same names for wider
 * types, so import them from here.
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
} from '../raft/messages.ts';

/** There are no clients yet. */
export type Request = never;
export type Output = never;
