/**
 * The messages, requests, outputs and statuses of lab 04. Each schema is both a type and a run-time check. Every object
 * is closed: an extra field is rejected, just like a missing one.
 */
import { record, type Static, Type, tagged } from '#schemas';

const Agent = Type.String({ minLength: 1 });
const ProposalNumber = Type.Integer({ minimum: 1 });
/** A proposal number, or 0 for none. */
const NumberOrNone = Type.Integer({ minimum: 0 });
const Value = Type.String({ minLength: 1 });

/** A number and a value (§2.2). */
export const Proposal = record({ n: ProposalNumber, value: Value });
export type Proposal = Static<typeof Proposal>;

const ProposalOrNull = Type.Union([Proposal, Type.Null()]);

export const PaxosMessage = Type.Union([
  /** Proposer → acceptor, phase 1(a). */
  tagged('prepare', { n: ProposalNumber }),
  /** Acceptor → proposer, phase 1(b): the promise, and the highest-numbered proposal that it has accepted. */
  tagged('promise', { n: ProposalNumber, accepted: ProposalOrNull }),
  /** Proposer → acceptor, phase 2(a). */
  tagged('accept', { n: ProposalNumber, value: Value }),
  /** Acceptor → learners, and → the proposer that asked: phase 2(b). */
  tagged('accepted', { n: ProposalNumber, value: Value }),
  /** Acceptor → proposer, optional: it refuses `n`, because it has promised `promised` (§2.4). */
  tagged('refused', { n: ProposalNumber, promised: ProposalNumber }),
  /** Learner or proposer → learner: this value was chosen. */
  tagged('learned', { value: Value }),
  /** Learner → proposer: was anything chosen? (§2.3) */
  tagged('query', {}),
]);
export type PaxosMessage = Static<typeof PaxosMessage>;

/** What each agent knows about its world: `this.options`. */
export const PaxosOptions = record({
  proposers: Type.Array(Agent),
  acceptors: Type.Array(Agent),
  learners: Type.Array(Agent),
  /** If set, acceptors notify no other learner, and this learner notifies the rest. */
  distinguishedLearner: Type.Optional(Agent),
  /** Δ in ms: when the network is healthy, no message takes longer. */
  delay: Type.Number({ exclusiveMinimum: 0 }),
});
export type PaxosOptions = Static<typeof PaxosOptions>;

/** Acceptors and learners receive no requests, and acceptors and proposers have no outputs. */
export const Nothing = Type.Null();
export type Nothing = Static<typeof Nothing>;

// ── A. Acceptor ─────────────────────────────────────────────────────────────────────────────────────────────────────

/** The highest number it has promised, and the highest-numbered proposal it has accepted. */
export const AcceptorStatus = record({ promised: NumberOrNone, accepted: ProposalOrNull });
export type AcceptorStatus = Static<typeof AcceptorStatus>;

// ── B and D. Proposer ───────────────────────────────────────────────────────────────────────────────────────────────

export const ProposerRequest = Type.Union([
  tagged('propose', { value: Value }),
  /** Run phase 1 now. The value comes later (§3). */
  tagged('lead', {}),
]);
export type ProposerRequest = Static<typeof ProposerRequest>;

export const ProposerStatus = record({
  /** The number of its latest proposal. */
  n: NumberOrNone,
  /** `ready`: a majority has promised, and there is no value to propose yet. */
  phase: Type.Union([Type.Literal('idle'), Type.Literal('prepare'), Type.Literal('ready'), Type.Literal('accept')]),
});
export type ProposerStatus = Static<typeof ProposerStatus>;

// ── C. Learner ──────────────────────────────────────────────────────────────────────────────────────────────────────

/** Output once in every boot in which the learner learns the value. */
export const LearnerOutput = tagged('learned', { value: Value });
export type LearnerOutput = Static<typeof LearnerOutput>;

export const LearnerStatus = record({ learned: Type.Union([Value, Type.Null()]) });
export type LearnerStatus = Static<typeof LearnerStatus>;

// ── Scripted by tests ───────────────────────────────────────────────────────────────────────────────────────────────

/** A test's request to one of its scripted agents (`tests/scripted.ts`). */
export const ScriptedRequest = tagged('send', { to: Agent, message: PaxosMessage });
export type ScriptedRequest = Static<typeof ScriptedRequest>;

/** A scripted agent tells the test what it has received. */
export const Received = tagged('received', { from: Agent, message: PaxosMessage });
export type Received = Static<typeof Received>;
