/**
 * The messages and stored state of Raft servers in labs 05 to 07. A message never changes from one lab to the next, and
 * each lab's `messages.ts` exports the ones that it uses. § refers to a section of the paper (Ongaro & Ousterhout,
 * 2014).
 */
import { record, type Static, Type, tagged } from '#schemas';

const ServerId = Type.String({ minLength: 1 });
const ServerOrNull = Type.Union([ServerId, Type.Null()]);
/** A term, an index or a counter. The first term and the first index are 1; 0 means "none yet". */
const Count = Type.Integer({ minimum: 0 });

// ── Storage ─────────────────────────────────────────────────────────────────────────────────────────────────────────

/** Stored under the key `hardState`. It is one record so that a crash cannot separate the term from its vote. */
export type HardState = { currentTerm: number; votedFor: string | null };

// Tells the compiler what `this.storage.get('hardState')` returns.
declare module '#contract' {
  interface Storage {
    get(key: 'hardState'): HardState | undefined;
  }
}

/** A client's operation on the key-value store (lab 06). */
export const Operation = Type.Union([
  tagged('put', { key: Type.String(), value: Type.String() }),
  tagged('append', { key: Type.String(), value: Type.String() }),
  tagged('cas', { key: Type.String(), old: Type.String(), value: Type.String() }),
]);
export type Operation = Static<typeof Operation>;

/** Who belongs to the cluster (lab 07). `next`: the new voters during joint consensus (§6). Order does not matter. */
export const Configuration = record({
  voters: Type.Array(ServerId),
  next: Type.Union([Type.Array(ServerId), Type.Null()]),
  learners: Type.Array(ServerId),
});
export type Configuration = Static<typeof Configuration>;

/** An entry of `storage.log('log')`. Elections look only at its term. */
export const Entry = record({
  term: Count,
  command: Type.Union([
    tagged('noop', {}),
    tagged('client', { client: Type.String(), seq: Count, op: Operation }),
    tagged('configuration', Configuration.properties),
  ]),
});
export type Entry = Static<typeof Entry>;
export type Command = Entry['command'];

/** Stored under the key `snapshot` (§7, lab 06). `sessions`: each client's last command. */
export const Snapshot = record({
  lastIncludedIndex: Count,
  lastIncludedTerm: Count,
  configuration: Configuration,
  data: record({
    store: Type.Array(record({ key: Type.String(), value: Type.String() })),
    sessions: Type.Array(record({ client: Type.String(), seq: Count, result: Type.String() })),
  }),
});
export type Snapshot = Static<typeof Snapshot>;

// ── Messages ────────────────────────────────────────────────────────────────────────────────────────────────────────

const lastEntry = { lastLogIndex: Count, lastLogTerm: Count };

/** Candidate → all (§5.2). `transfer`: the leader itself requested this election (lab 07). */
export const RequestVote = tagged('requestVote', {
  term: Count,
  ...lastEntry,
  transfer: Type.Optional(Type.Boolean()),
});
export type RequestVote = Static<typeof RequestVote>;

export const VoteReply = tagged('voteReply', { term: Count, granted: Type.Boolean() });
export type VoteReply = Static<typeof VoteReply>;

/**
 * "Would you vote for me?" (thesis §9.6). Its `term` is the sender's term + 1; in every other message it is the
 * sender's term.
 */
export const PreVote = tagged('preVote', { term: Count, ...lastEntry });
export type PreVote = Static<typeof PreVote>;

/** `asked`: the `term` of the pre-vote that it answers. */
export const PreVoteReply = tagged('preVoteReply', { term: Count, asked: Count, granted: Type.Boolean() });
export type PreVoteReply = Static<typeof PreVoteReply>;

/**
 * Leader → follower (§5.3); without entries, a heartbeat. `round`: any number that the leader chooses, echoed in the
 * reply.
 */
export const AppendEntries = tagged('appendEntries', {
  term: Count,
  prevLogIndex: Count,
  prevLogTerm: Count,
  entries: Type.Array(Entry),
  leaderCommit: Count,
  round: Count,
});
export type AppendEntries = Static<typeof AppendEntries>;

/**
 * `matchIndex`: after a success, `prevLogIndex` + the number of entries. `conflict…`: where the logs differ (lab 06).
 */
export const AppendReply = tagged('appendReply', {
  term: Count,
  success: Type.Boolean(),
  round: Count,
  matchIndex: Count,
  conflictIndex: Type.Optional(Count),
  conflictTerm: Type.Optional(Count),
});
export type AppendReply = Static<typeof AppendReply>;

/** Leader → follower, in place of entries that it has discarded (§7, lab 06). */
export const InstallSnapshot = tagged('installSnapshot', { term: Count, ...Snapshot.properties, round: Count });
export type InstallSnapshot = Static<typeof InstallSnapshot>;

export const SnapshotReply = tagged('snapshotReply', { term: Count, round: Count, matchIndex: Count });
export type SnapshotReply = Static<typeof SnapshotReply>;

/** Leader → its successor: start an election now (thesis §3.10, lab 07). */
export const TimeoutNow = tagged('timeoutNow', { term: Count });
export type TimeoutNow = Static<typeof TimeoutNow>;

export const ElectionMessage = Type.Union([RequestVote, VoteReply, PreVote, PreVoteReply, AppendEntries, AppendReply]);
export type ElectionMessage = Static<typeof ElectionMessage>;

export const ReplicationMessage = Type.Union([...ElectionMessage.anyOf, InstallSnapshot, SnapshotReply]);
export type ReplicationMessage = Static<typeof ReplicationMessage>;

export const RaftMessage = Type.Union([...ReplicationMessage.anyOf, TimeoutNow]);
export type RaftMessage = Static<typeof RaftMessage>;

// ── Options and status, common to every Raft lab; later labs add fields ── ──────────────────────────────────────────

/** `this.options`. Times are in ms. */
export type ElectionOptions = {
  readonly electionTimeoutMin: number;
  readonly electionTimeoutMax: number;
  readonly heartbeatInterval: number;
  /** Ask for pre-votes before each election (thesis §9.6). */
  readonly preVote: boolean;
  /**
   * Stick with a live leader (thesis §4.2.3). As leader, step down after losing contact with a majority (thesis §6.2).
   */
  readonly checkQuorum: boolean;
};

export const ElectionStatus = record({
  role: Type.Union([
    Type.Literal('follower'),
    Type.Literal('preCandidate'),
    Type.Literal('candidate'),
    Type.Literal('leader'),
  ]),
  term: Count,
  votedFor: ServerOrNull,
  /** The leader of this term, as far as the server knows. A leader names itself. */
  leader: ServerOrNull,
});
export type ElectionStatus = Static<typeof ElectionStatus>;
export type Role = ElectionStatus['role'];

// ── From lab 06 on ──────────────────────────────────────────────────────────────────────────────────────────────────

export type ReplicationOptions = ElectionOptions & {
  /** The maximum number of entries in one `appendEntries`. */
  readonly maxEntries: number;
  /** Take a snapshot once this many entries have been applied since the last one (§7), or never if null. */
  readonly compactAfter: number | null;
};

export const ReplicationStatus = record({ ...ElectionStatus.properties, commitIndex: Count });
export type ReplicationStatus = Static<typeof ReplicationStatus>;

/**
 * Identifies one operation. A client's `seq` increases from each operation to the next, and stays the same on a retry.
 */
const operationId = { client: Type.String(), seq: Count };

export const ClientRequest = Type.Union([
  tagged('command', { ...operationId, op: Operation }),
  tagged('read', { ...operationId, key: Type.String() }),
]);
export type ClientRequest = Static<typeof ClientRequest>;

export const ReplicationOutput = Type.Union([
  tagged('applied', { index: Count, ...Entry.properties }),
  // `result`: 'ok' for a command, except 'failed' for a cas that does not match. For a read, the value (at first '').
  tagged('reply', { ...operationId, result: Type.String() }),
  tagged('notLeader', { ...operationId, leader: ServerOrNull }),
]);
export type ReplicationOutput = Static<typeof ReplicationOutput>;

// ── Lab 07 ──────────────────────────────────────────────────────────────────────────────────────────────────────────

export type MembershipOptions = ReplicationOptions & {
  /** The configuration at index 0: the same for all servers, and never a joint one. */
  readonly configuration: Configuration;
};

export const MembershipStatus = record({ ...ReplicationStatus.properties, configuration: Configuration });
export type MembershipStatus = Static<typeof MembershipStatus>;

/** The operator's requests. No two requests have the same `id`. */
export const OperatorRequest = Type.Union([
  tagged('addLearner', { id: Count, server: ServerId }),
  tagged('promote', { id: Count, server: ServerId }),
  tagged('remove', { id: Count, server: ServerId }),
  tagged('reconfigure', { id: Count, voters: Type.Array(ServerId) }),
  tagged('transfer', { id: Count, server: ServerId }),
]);
export type OperatorRequest = Static<typeof OperatorRequest>;
/** A request to change the configuration. */
export type Change = Exclude<OperatorRequest, { type: 'transfer' }>;

export const Reason = Type.Union([
  Type.Literal('notLeader'),
  Type.Literal('invalid'),
  Type.Literal('busy'),
  Type.Literal('notCaughtUp'),
  Type.Literal('timedOut'),
]);
export type Reason = Static<typeof Reason>;

export const MembershipRequest = Type.Union([...ClientRequest.anyOf, ...OperatorRequest.anyOf]);
export type MembershipRequest = Static<typeof MembershipRequest>;

export const MembershipOutput = Type.Union([
  ...ReplicationOutput.anyOf,
  tagged('changed', { id: Count }),
  tagged('refused', { id: Count, reason: Reason }),
]);
export type MembershipOutput = Static<typeof MembershipOutput>;
