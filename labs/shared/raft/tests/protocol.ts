/**
 * The roles, and what the rules know about a server before a run. The student's servers are s1, s2, …, reference
 * servers are r1, …, and scripted ones are p1, p2, ….
 */
import type { Json, NodeId, PropertyContext } from '#course';
import type { Configuration, ElectionOptions, ElectionStatus, HardState, RaftMessage } from '../messages.ts';

/** No rule judges a scripted server. */
export const isJudged = (id: NodeId): boolean => id[0] === 's' || id[0] === 'r';

export const majorityOf = (servers: readonly unknown[]): number => Math.floor(servers.length / 2) + 1;

/** What all Raft labs have in common: later labs add fields to the status. The status of a scripted server is null. */
export interface RaftTypes {
  readonly message: RaftMessage;
  readonly request: unknown;
  readonly output: unknown;
  readonly status: ElectionStatus | null;
  readonly options: ElectionOptions & { readonly configuration?: Configuration };
}

export const isFromLeader = (message: RaftMessage | null): boolean =>
  message?.type === 'appendEntries' || message?.type === 'installSnapshot';

/** Whether the message grants a vote, or acknowledges what a leader has sent. */
export const isYes = (message: RaftMessage): boolean =>
  message.type === 'voteReply'
    ? message.granted
    : message.type === 'appendReply'
      ? message.success
      : message.type === 'snapshotReply';

/** Storage has no schema. A field of something that is not an object reads as undefined. */
export const fieldsOf = (stored: Json | undefined) => (stored ?? {}) as { readonly [field: string]: Json };

/** A program may store anything, so an invalid term counts as term 0, and an invalid id as no vote. */
export function hardStateOf(stored: Json | undefined): HardState {
  const { currentTerm, votedFor } = fieldsOf(stored);
  return {
    currentTerm: typeof currentTerm === 'number' ? currentTerm : 0,
    votedFor: typeof votedFor === 'string' ? votedFor : null,
  };
}

export const preparedState = ({ storage }: Pick<PropertyContext, 'storage'>, node: NodeId): HardState =>
  hardStateOf(storage(node)?.keys.find(([key]) => key === 'hardState')?.[1]);

export interface LogEnd {
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
}

export const endOf = (terms: readonly number[]): LogEnd => ({
  lastLogIndex: terms.length,
  lastLogTerm: terms.at(-1) ?? 0,
});

/** Whether a log is at least as up-to-date as another (§5.4.1). */
export const isUpToDate = (log: LogEnd, other: LogEnd): boolean =>
  (log.lastLogTerm - other.lastLogTerm || log.lastLogIndex - other.lastLogIndex) >= 0;

/** Completes "its log …". */
export const describeEnd = ({ lastLogIndex, lastLogTerm }: LogEnd): string =>
  lastLogIndex + lastLogTerm === 0 ? 'is empty' : `ends at index ${lastLogIndex} with term ${lastLogTerm}`;

export const describeState = ({ currentTerm, votedFor }: HardState): string =>
  `term ${currentTerm} and ${votedFor === null ? 'no vote' : `a vote for ${votedFor}`}`;
