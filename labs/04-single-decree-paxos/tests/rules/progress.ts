/** Liveness properties: what must eventually happen once the network is healthy (parts B, C and D). */

import { type Fold, type NodeId, Overdue, type Ref, showName, typed } from '#course';
import { ignoredQuery, tooFewQueries } from '../causes/learner.ts';
import { endlessDuel, stuckProposer } from '../causes/progress.ts';
import { anAttempt, isAcceptor, isLearner, isProposer, learningOf, type PaxosTypes, valueIn } from '../protocol.ts';
import { acceptedByHalf, type Choice, count, noChoice } from './choice.ts';
import { decisionDelays } from './costs.ts';

const { property } = typed<PaxosTypes>();

interface Progress extends Choice {
  readonly acceptors: readonly NodeId[];
  /** By proposer: the value that the application gave it since it booted. */
  readonly wanted: { [proposer: NodeId]: { readonly value: string; readonly ref: Ref } };
  /** Learners that are up and have not learned in this boot. */
  readonly waiting: { [learner: NodeId]: true };
  /** The agents that are not scripted. */
  readonly hasStatus: { [agent: NodeId]: true };
  /** Numbers prepared since the network healed, or since the start if it does not heal. */
  attempts: { [n: number]: true };
  readonly heals: boolean;
  /** The last proposal that was sent, until a higher number is prepared. */
  out: { readonly node: NodeId; readonly n: number; readonly ref: Ref } | null;
  /** Proposals in a row that were pre-empted in this way. */
  overtaken: number;
}

const progress = {
  initial: ({ nodes, healAt }) => ({
    ...noChoice(nodes),
    acceptors: nodes.filter(isAcceptor),
    wanted: {},
    waiting: {},
    hasStatus: {},
    attempts: {},
    heals: healAt !== null,
    out: null,
    overtaken: 0,
  }),
  on: {
    boot(state, { node }) {
      if (isLearner(node)) state.waiting[node] = true;
      return state;
    },
    status(state, { node }) {
      state.hasStatus[node] = true;
      return state;
    },
    crash(state, { node }) {
      delete state.waiting[node];
      delete state.wanted[node];
      return state;
    },
    request(state, fact) {
      const value = valueIn(fact);
      if (value !== undefined) state.wanted[fact.node] ??= { value, ref: fact.ref };
      return state;
    },
    healed: (state) => ({ ...state, attempts: {} }),
    send(state, fact) {
      count(state, fact);
      const { message } = fact;
      if (message.type === 'prepare') state.attempts[message.n] = true;
      return state;
    },
    output(state, { node }) {
      delete state.waiting[node];
      return state;
    },
  },
} satisfies Fold<Progress, PaxosTypes>;

/** A proposer that stops when half have accepted is not stuck. `interoperable` charges for that. */
function nothingChosen(state: Progress): Overdue | undefined {
  const { wanted, attempts, heals } = state;
  const [first] = Object.entries(wanted);
  if (first === undefined || acceptedByHalf(state).length > 0) return undefined;
  const [node, { value, ref }] = first;
  const tried = Object.keys(attempts).length;
  const numbers = tried === 0 ? 'no number was' : tried === 1 ? 'one number was' : `${tried} numbers were`;
  const because =
    `${node} was asked to propose ${showName(value)}, but nothing was ever chosen; ` +
    `${heals ? 'after the network healed, ' : ''}${numbers} prepared.`;
  const absent = anAttempt(state.acceptors);
  return new Overdue(
    { nodes: Object.keys(wanted), isAny: true, must: 'get a value chosen', absent, since: ref },
    because,
  );
}

function nothingLearned(state: Progress): Overdue | undefined {
  const { chosen, waiting, hasStatus } = state;
  const learners = Object.keys(waiting)
    .filter((it) => hasStatus[it])
    .sort();
  if (chosen === null || learners.length === 0) return nothingChosen(state);
  const because = `${showName(chosen.value)} was chosen, but ${learners.join(', ')} never learned it.`;
  return new Overdue(
    {
      nodes: learners,
      must: 'learn the chosen value',
      absent: learningOf(chosen.value),
      since: chosen.ref,
    },
    because,
  );
}

export const chosenInTheEnd = property<Progress>({
  id: 'chosen-in-the-end',
  class: 'liveness',
  rule:
    'If a proposer has a value, a majority of acceptors is up and the network is healthy, some value is ' +
    'eventually chosen.',
  source: 'Lamport 2001, §2.4',
  cause: [stuckProposer],
  lecture: 'numbers',
  kind: 'eventually',
  ...progress,
  missing: nothingChosen,
});

export const learnedInTheEnd = property<Progress>({
  id: 'learned-in-the-end',
  class: 'liveness',
  rule: 'Every learner that is up eventually learns the chosen value, even if it missed every message about it.',
  source: 'Lamport 2001, §2.3',
  cause: [tooFewQueries, ignoredQuery, stuckProposer],
  lecture: 'learners',
  kind: 'eventually',
  ...progress,
  missing: nothingLearned,
});

/** A violation once this many proposals in a row have been pre-empted. */
const duelling = (limit: number): Fold<Progress, PaxosTypes> => ({
  ...progress,
  on: {
    ...progress.on,
    send(state, fact) {
      progress.on.send(state, fact);
      const { node, ref, message } = fact;
      const { out } = state;
      // A run that heals is judged only by how it ends.
      if (state.heals || state.chosen !== null || !isProposer(node)) return state;
      if (message.type === 'accept' && message.n > (out?.n ?? 0)) state.out = { node, n: message.n, ref };
      if (message.type !== 'prepare' || out === null || node === out.node || message.n < out.n) return state;
      state.out = null;
      state.overtaken += 1;
      if (state.overtaken < limit) return state;
      const because =
        `${out.node} sends proposal ${out.n}, and ${node} prepares ${message.n} before it is chosen. ` +
        `${limit} proposals in a row were pre-empted like this.`;
      const since = state.wanted[out.node]?.ref ?? 'start';
      // What is absent is an accept that arrives in time, and this prepare is the last to prevent one.
      const absent = { kind: 'send', pattern: { type: 'accept' }, to: state.acceptors } as const;
      const subject = { kind: 'send', in: ref } as const;
      return new Overdue(
        { nodes: [out.node, node], isAny: true, must: 'get a value chosen', absent, subject, since },
        because,
      );
    },
  },
});

export const duelsEnd = property<Progress>({
  id: 'duels-end',
  class: 'liveness',
  rule:
    'Proposers do not keep pre-empting each other: ' +
    'once the network is healthy, a value is eventually chosen and learned.',
  source: 'Lamport 2001, §2.4',
  cause: [endlessDuel, ignoredQuery, stuckProposer],
  lecture: 'progress',
  kind: 'eventually',
  ...duelling(100),
  missing: nothingLearned,
});

/** With proper backoff, twenty proposals in a row are hardly ever pre-empted. */
export const duelsAreShort = property<Progress>({
  ...decisionDelays,
  cause: [endlessDuel],
  lecture: 'progress',
  kind: 'always',
  goal: 'a proposal is sent',
  exercised: ({ votes }) => Object.keys(votes).length > 0,
  ...duelling(20),
});
