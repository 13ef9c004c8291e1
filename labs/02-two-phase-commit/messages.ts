/**
 * The messages, requests, outputs and statuses of lab 02. Each schema is both a type and a run-time check. Every object
 * is closed: an extra field is rejected, just like a missing one.
 */
import { record, type Static, Type, tagged } from '#schemas';

const Name = Type.String({ minLength: 1 });

// ── A. Stable storage ───────────────────────────────────────────────────────────────────────────────────────────────

/** A request id, which is never reused. */
const Id = Name;
/** From 0 to `this.disk.pairs` − 1. */
const Page = Type.Integer({ minimum: 0 });

export const StableRequest = Type.Union([
  tagged('put', { id: Id, page: Page, data: Type.String() }),
  tagged('get', { id: Id, page: Page }),
  tagged('cleanup', { id: Id }),
]);
export type StableRequest = Static<typeof StableRequest>;

/** Output one per request, from the handler that receives the request. */
export const StableOutput = Type.Union([
  /** The data is stored and can no longer be lost. */
  tagged('put', { id: Id }),
  /** `null`: nothing was ever put there. */
  tagged('value', { id: Id, page: Page, data: Type.Union([Type.String(), Type.Null()]) }),
  /** A disaster: both copies are bad. */
  tagged('lost', { id: Id, page: Page }),
  /** All pages have been cleaned up, except those in `lost`, which have two bad copies. */
  tagged('clean', { id: Id, lost: Type.Array(Page) }),
]);
export type StableOutput = Static<typeof StableOutput>;

/** `lost`: the pages reported as lost since the last start, and not put since. Listing a revived page is optional. */
export const StableStatus = record({ lost: Type.Array(Page) });
export type StableStatus = Static<typeof StableStatus>;

/** There is only one node, so there are no messages. */
export const StableMessage = tagged('none', {});
export type StableMessage = Static<typeof StableMessage>;

/** `this.options`: what the disks promise. */
export const StableOptions = record({
  /** Fewer than this many soft read errors occur in a row on the same copy of a page. */
  softReads: Type.Integer({ minimum: 1 }),
  /** Fewer than this many null and bad writes occur in a row on the same copy of a page. */
  badWrites: Type.Integer({ minimum: 1 }),
  /** T_D in ms: clean up at least this often. */
  cleanupEvery: Type.Number({ exclusiveMinimum: 0 }),
});
export type StableOptions = Static<typeof StableOptions>;

// ── B, C. Commit and recovery ───────────────────────────────────────────────────────────────────────────────────────

/** A transaction id, which is never reused. */
const Tx = Name;
const Account = Name;
const Node = Name;

/**
 * A transaction's work at one participant is one or more ops, executed in order, with at most one read of each account.
 * Vote no if an `add` would take its account below 0 at that point.
 */
export const Op = Type.Union([
  tagged('add', { account: Account, amount: Type.Integer() }),
  tagged('read', { account: Account }),
]);
export type Op = Static<typeof Op>;

export const Outcome = Type.Union([Type.Literal('commit'), Type.Literal('abort')]);
export type Outcome = Static<typeof Outcome>;

export const Vote = Type.Union([Type.Literal('yes'), Type.Literal('no'), Type.Literal('read-only')]);
export type Vote = Static<typeof Vote>;

/** Account → its balance. */
export const Balances = Type.Record(Account, Type.Integer());
export type Balances = Static<typeof Balances>;

export const CommitMessage = Type.Union([
  /**
   * `work`: the receiver's work. `writers`: the participants whose work includes an `add`. When in doubt, ask only them
   * and the coordinator.
   */
  tagged('prepare', { tx: Tx, work: Type.Array(Op), writers: Type.Array(Node) }),
  /** `read`: the results of this participant's reads; {} if there were none, or with a no vote. */
  tagged('vote', { tx: Tx, vote: Vote, read: Balances }),
  tagged('decision', { tx: Tx, outcome: Outcome }),
  tagged('acknowledge', { tx: Tx }),
  /** To the coordinator, or to another participant. */
  tagged('inquire', { tx: Tx }),
  tagged('answer', { tx: Tx, outcome: Type.Union([Outcome, Type.Literal('uncertain')]) }),
]);
export type CommitMessage = Static<typeof CommitMessage>;

/** Each transaction is begun once. Exactly the participants named in `work` take part. */
export const CoordinatorRequest = tagged('begin', { tx: Tx, work: Type.Record(Node, Type.Array(Op)) });
export type CoordinatorRequest = Static<typeof CoordinatorRequest>;

/**
 * Output once or more per transaction, always with the same outcome. `read`: the results of all reads, if you still
 * know them.
 */
export const CoordinatorOutput = tagged('outcome', { tx: Tx, outcome: Outcome, read: Type.Optional(Balances) });
export type CoordinatorOutput = Static<typeof CoordinatorOutput>;

/** Any of the transactions that you know of. You need not list any, but what you list must be true. */
export const CoordinatorStatus = record({
  tx: Type.Record(Tx, Type.Union([Type.Literal('collecting'), Type.Literal('committed'), Type.Literal('aborted')])),
});
export type CoordinatorStatus = Static<typeof CoordinatorStatus>;

/**
 * The local application does not want this transaction. Vote no from now on, unless you are already prepared or have
 * voted `read-only`.
 */
export const ParticipantRequest = tagged('refuse', { tx: Tx });
export type ParticipantRequest = Static<typeof ParticipantRequest>;

/**
 * Output once or more for each transaction that you recorded as prepared, and again after a restart, always with the
 * same outcome. You may output it for a transaction that you refused in response to an inquiry (part C), but not for an
 * ordinary no vote.
 */
export const ParticipantOutput = tagged('decided', { tx: Tx, outcome: Outcome });
export type ParticipantOutput = Static<typeof ParticipantOutput>;

export const ParticipantStatus = record({
  /** Every transaction that is prepared and undecided, and any others that you remember. */
  tx: Type.Record(Tx, Type.Union([Type.Literal('prepared'), Type.Literal('committed'), Type.Literal('aborted')])),
  /** For every account: its initial balance plus the work of every transaction committed here. */
  balances: Balances,
  /** Account → a prepared transaction that touches it. */
  locks: Type.Record(Account, Tx),
});
export type ParticipantStatus = Static<typeof ParticipantStatus>;

/** `this.options`: what each node knows about its world. */
export const CommitOptions = record({
  coordinator: Node,
  /** All participants; a transaction involves some of them. */
  participants: Type.Array(Node),
  /** This node's accounts and their initial balances; {} at the coordinator. */
  accounts: Balances,
  /** Δ in ms: in the absence of faults, no message takes longer. */
  delay: Type.Number({ exclusiveMinimum: 0 }),
});
export type CommitOptions = Static<typeof CommitOptions>;

/** Not for your nodes: what else the peers that the tests play are told about their world. */
export const PlayedOptions = record({
  ...CommitOptions.properties,
  /** In ms: how long the coordinator waits for votes, or a participant between two inquiries. */
  timeout: Type.Number({ exclusiveMinimum: 0 }),
  /** Whether a participant in doubt asks the other writers too. */
  asksWriters: Type.Boolean(),
  /** Whether the coordinator forgets a commit once all writers have acknowledged it. */
  forgetsCommits: Type.Boolean(),
  /** Transaction → which copy of its prepare, from 1, finds an account locked at this participant. */
  lockedAt: Type.Record(Tx, Type.Integer({ minimum: 1 })),
});
export type PlayedOptions = Static<typeof PlayedOptions>;
