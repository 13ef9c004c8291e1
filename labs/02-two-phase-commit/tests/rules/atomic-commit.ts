/** AC1 to AC3 (Bernstein, Hadzilacos & Goodman 1987, §7.3): which decisions are correct. */

import { causeOf, entry, type NodeId, own, type Ref, showName, typed, Violation, violationKind } from '#course';
import type { Outcome, Vote } from '../../messages.ts';
import {
  asksReader,
  commitsTooSoon,
  coordinatorSaysBoth,
  decidesAgain,
  decidesAlone,
  forgetsAcknowledged,
  votesAfterRefusing,
} from '../causes/atomic-commit.ts';
import type { CommitTypes } from '../protocol.ts';
import { type AboutTx, type ByNode, type ByTx, coordinatorIn, done, newsIn, type Tx, type Work } from './ledger.ts';

const { property } = typed<CommitTypes>();

const book = 'Bernstein, Hadzilacos & Goodman 1987, §7.3';

interface Agreement {
  /** The first decision of each transaction. */
  readonly first: ByTx<{ readonly node: NodeId; readonly outcome: Outcome; readonly ref: Ref }>;
  readonly coordinator: NodeId;
  exercised: boolean;
}

const disagrees = violationKind(
  ({ node, tx, outcome, first }: AboutTx & { outcome: Outcome; first: { node: NodeId; outcome: Outcome } }) =>
    `${first.node} has ${done(first.outcome)} ${showName(tx)}, but ${node} has ${done(outcome)} it.`,
);

/** Decisions of crashed processes count too, because what they told the application cannot be taken back. */
export const ac1Agreement = property<Agreement>({
  id: 'ac1-agreement',
  class: 'safety',
  isGuarantee: true,
  rule: 'All processes that reach a decision reach the same one.',
  source: `${book}, AC1`,
  cause: [votesAfterRefusing, decidesAlone, asksReader, forgetsAcknowledged, coordinatorSaysBoth, decidesAgain],
  lecture: 'atomic-commitment',
  kind: 'always',
  goal: 'a transaction is decided at one process and then at another',
  exercised: ({ exercised }) => exercised,
  initial: (context) => ({ first: {}, coordinator: coordinatorIn(context), exercised: false }),
  on: {
    output(state, fact) {
      const { node, ref } = fact;
      const { tx, outcome } = fact.value;
      const first = entry(state.first, tx, { node, outcome, ref });
      if (first.node === node) return state;
      state.exercised = true;
      if (first.outcome === outcome) return state;
      return new Violation(
        {
          facts: [first.ref, ref],
          subject: { kind: 'output', path: ['outcome'], expected: { is: first.outcome } },
          nodes: [first.node, node],
          blames: [state.coordinator, first.node, node],
        },
        disagrees({ node, tx, outcome, first }),
      );
    },
  },
});

/** The other words of a status, prepared and collecting, are not decisions. */
const isDecision = (word: string): boolean => word === 'committed' || word === 'aborted';

interface Reversal {
  /** The decision that each node has reported. `sure`: it is a commit, reported since the node's last crash. */
  readonly decided: ByNode<{ readonly word: string; readonly ref: Ref; sure: boolean }>;
  exercised: boolean;
}

const reverses = violationKind(({ node, tx, word, before }: AboutTx & { word: string; before: string }) => {
  const excuse = isDecision(word) ? '' : '; no crash could have made it forget that';
  return `${node} says that ${showName(tx)} is ${word}, after reporting it as ${before}${excuse}.`;
});

/**
 * Forgetting is not a reversal: a node that lost a lazy record in a crash may ask again, and one that prepares an
 * aborted transaction again will abort it again.
 */
export const ac2NoReversal = property<Reversal>({
  id: 'ac2-no-reversal',
  class: 'safety',
  isGuarantee: true,
  rule: 'A process never reverses its decision, whether in its outputs or in its status.',
  source: `${book}, AC2`,
  cause: [decidesAgain],
  lecture: 'atomic-commitment',
  kind: 'always',
  goal: 'a process decides a transaction',
  exercised: ({ exercised }) => exercised,
  initial: () => ({ decided: {}, exercised: false }),
  on: {
    crash(state, { node }) {
      for (const decision of Object.values(state.decided[node] ?? {})) decision.sure = false;
      return state;
    },
    output(state, fact) {
      const { tx, outcome } = fact.value;
      return reported(state, fact, 'output', tx, done(outcome));
    },
    status(state, fact) {
      for (const [tx, word] of newsIn(fact)) {
        const next = reported(state, fact, 'status', tx, word);
        if (next instanceof Violation) return next;
      }
      return state;
    },
  },
});

/** `kind`: where the node says that the transaction is `word`. */
function reported(
  state: Reversal,
  { node, ref }: { readonly node: NodeId; readonly ref: Ref },
  kind: 'output' | 'status',
  tx: Tx,
  word: string,
): Reversal | Violation {
  const before = own(state.decided[node], tx);
  const decides = isDecision(word);
  if (before !== undefined && before.word !== word && (decides || before.sure)) {
    const subject =
      kind === 'status'
        ? { kind, path: ['tx', tx], expected: { is: before.word } }
        : { kind, path: ['outcome'], expected: { is: before.word === 'committed' ? 'commit' : 'abort' } };
    return new Violation({ facts: [before.ref, ref], subject }, reverses({ node, tx, word, before: before.word }));
  }
  if (!decides) return state;
  state.exercised = true;
  entry(entry(state.decided, node, {}), tx, { word, ref, sure: false }).sure = word === 'committed';
  return state;
}

interface AllYes {
  readonly begun: ByTx<{ readonly work: Work; readonly ref: Ref }>;
  /** Participants that have voted yes or read-only. */
  readonly voted: ByTx<{ [node: NodeId]: true }>;
  /** Such votes that do not count, because the participant had been told to refuse. */
  readonly despiteRefusal: ByTx<{ [node: NodeId]: { readonly vote: Vote; readonly ref: Ref } }>;
  /** A participant that is prepared can no longer refuse, even if a crash has cut off its vote. */
  readonly prepared: ByNode<true>;
  /** By participant: transactions it was told to refuse, since its last crash, before it voted yes. */
  readonly refused: ByNode<true>;
  exercised: boolean;
}

const votesDespiteRefusal = violationKind(
  ({ node, tx, vote, committer }: AboutTx & { vote: Vote; committer: NodeId }) =>
    `${node} votes ${vote} on ${showName(tx)}, which it was told to refuse, and ${committer} commits it.`,
);

/** Only decisions are judged: a wrong vote or announcement does no harm until some process acts on it. */
export const ac3AllVotedYes = property<AllYes>({
  id: 'ac3-all-voted-yes',
  class: 'safety',
  isGuarantee: true,
  rule:
    'A transaction is committed only if all its participants voted yes or read-only, ' +
    'and none of them was told to refuse it before it voted.',
  source: `${book}, AC3`,
  cause: [
    causeOf(votesDespiteRefusal, 'The refusal is not remembered, or is not checked before the vote.'),
    decidesAlone,
    commitsTooSoon,
  ],
  lecture: 'atomic-commitment',
  kind: 'always',
  goal: 'a transaction with two or more participants is committed',
  exercised: ({ exercised }) => exercised,
  initial: () => ({ begun: {}, voted: {}, despiteRefusal: {}, prepared: {}, refused: {}, exercised: false }),
  on: {
    request(state, fact) {
      const { node, ref, request } = fact;
      if (request.type === 'begin') entry(state.begun, request.tx, { work: request.work, ref });
      else if (!own(state.prepared[node], request.tx)) entry(entry(state.refused, node, {}), request.tx, true);
      return state;
    },
    status(state, fact) {
      for (const [tx, word] of newsIn(fact))
        if (word === 'prepared') entry(entry(state.prepared, fact.node, {}), tx, true);
      return state;
    },
    crash(state, fact) {
      delete state.refused[fact.node]; // it need not be recorded
      return state;
    },
    send(state, fact) {
      const { node, ref, message } = fact;
      if (message.type !== 'vote' || message.vote === 'no') return state;
      const { tx, vote } = message;
      if (own(state.refused[node], tx) === undefined) entry(state.voted, tx, {})[node] = true;
      else entry(entry(state.despiteRefusal, tx, {}), node, { vote, ref });
      return state;
    },
    output: (state, { node, value, ref }) => (value.outcome === 'commit' ? commits(state, node, value.tx, ref) : state),
  },
});

function commits(state: AllYes, node: NodeId, tx: Tx, ref: Ref): AllYes | Violation {
  const begun = own(state.begun, tx);
  if (begun === undefined)
    return new Violation({ facts: [ref] }, `${node} says that ${showName(tx)} is committed, but it was never begun.`);
  const participants = Object.keys(begun.work);
  const missing = participants.filter((participant) => !own(state.voted, tx)?.[participant]);
  for (const participant of missing) {
    const wrong = own(state.despiteRefusal, tx)?.[participant];
    if (wrong === undefined) continue;
    return new Violation(
      { facts: [wrong.ref, ref], subject: { kind: 'send', in: wrong.ref, path: ['vote'], expected: { is: 'no' } } },
      votesDespiteRefusal({ node: participant, tx, vote: wrong.vote, committer: node }),
    );
  }
  if (missing.length > 0)
    return new Violation(
      { facts: [begun.ref, ref] },
      `${node} says that ${showName(tx)} is committed, but ${missing.join(' and ')} never voted yes.`,
    );
  if (participants.length > 1) state.exercised = true;
  return state;
}
