/** Part C: who must tell others what was chosen. */

import { entry, eventOf, type Fold, type NodeId, Overdue, type Ref, typed, Violation } from '#course';
import type { ProposerStatus } from '../../messages.ts';
import { ignoredQuery, keptSecret } from '../causes/learner.ts';
import { stuckProposer } from '../causes/progress.ts';
import { deltaOf, inDeltas, isProposer, majorityOf, optionsOf, type PaxosTypes } from '../protocol.ts';
import { messagesPerDecision } from './costs.ts';

const { property } = typed<PaxosTypes<'proposer'>>();

/** Tracks, from the outside, whether a proposer knows what was chosen because a majority has accepted its proposal. */
interface Knowledge {
  readonly majority: number;
  readonly of: {
    [proposer: NodeId]: { readonly status: ProposerStatus; votes: { [acceptor: NodeId]: true }; knows: Ref | null };
  };
}

/** A proposer counts acceptances while its status says `accept`. */
const knowledge = {
  initial: ({ nodes }) => ({ majority: majorityOf(nodes), of: {} }),
  on: {
    status(state, { node, after: status }) {
      if (!isProposer(node)) return state;
      const its = state.of[node];
      const votes = its?.status.n === status.n ? its.votes : {};
      state.of[node] = { status, votes, knows: its?.knows ?? null };
      return state;
    },
    crash(state, { node }) {
      delete state.of[node];
      return state;
    },
    deliver(state, fact) {
      const its = state.of[fact.node];
      const { message } = fact;
      if (its === undefined || message.type !== 'accepted' || its.status.phase !== 'accept') return state;
      if (message.n !== its.status.n) return state;
      its.votes[fact.from] = true;
      if (Object.keys(its.votes).length >= state.majority) its.knows ??= fact.ref;
      return state;
    },
  },
} satisfies Fold<Knowledge, PaxosTypes<'proposer'>>;

interface Quiet extends Knowledge {
  /** Some proposer has known. A crash does not undo this, because the next boot may find out in another way. */
  wasKnown: boolean;
}

/** Used in storms and sweeps. Statistical tests and scenarios check the rest of the rule. */
export const nothingAfterChoice = property<Quiet>({
  ...messagesPerDecision,
  kind: 'always',
  goal: 'a proposer knows what was chosen',
  exercised: ({ wasKnown }) => wasKnown,
  initial: (context) => ({ ...knowledge.initial(context), wasKnown: false }),
  on: {
    status(state, fact) {
      knowledge.on.status(state, fact);
      return state;
    },
    crash(state, fact) {
      knowledge.on.crash(state, fact);
      return state;
    },
    deliver(state, fact) {
      knowledge.on.deliver(state, fact);
      state.wasKnown ||= (state.of[fact.node]?.knows ?? null) !== null;
      return state;
    },
    send(state, fact) {
      const { node, ref } = fact;
      const knows = state.of[node]?.knows ?? null;
      const { type } = fact.message;
      if (knows === null || (type !== 'prepare' && type !== 'accept')) return state;
      return new Violation({ facts: [knows, ref] }, `${node} knows what was chosen, but still sends ${type}.`);
    },
  },
});

interface Telling extends Knowledge {
  readonly delta: number;
  readonly end: number;
  /** The distinguished learner and the others, if there is one. */
  readonly distinguished: NodeId | undefined;
  readonly others: readonly NodeId[];
  /** Whom it has told since it booted. */
  told: { [learner: NodeId]: true };
  /** By proposer: the learners that wait for it to find out. */
  readonly waiting: { [proposer: NodeId]: { [learner: NodeId]: true } };
  /** The last event in which it received a message. */
  heard: number;
  /** The last event in which a proposer received a promise. */
  promisedIn: number;
  /** What agents owe, ordered by deadline. */
  owed: {
    readonly from: NodeId;
    readonly to: NodeId;
    readonly until: number;
    readonly ref: Ref;
    readonly why: string;
  }[];
  owes: boolean;
}

function untold({ owed, delta }: Telling, at: number): Violation | undefined {
  const [first] = owed;
  if (first === undefined || first.until >= at) return undefined;
  const silence = `it did not tell ${first.to} within ${inDeltas(1, delta / 1000)}`;
  const because = `${first.from} knows what was chosen. ${first.why}, but ${silence}.`;
  const absent = { kind: 'send', pattern: { type: 'learned' }, to: [first.to] } as const;
  return new Overdue(
    { nodes: [first.from], must: `tell ${first.to} what was chosen`, absent, since: first.ref },
    because,
  );
}

export const whoKnowsTells = property<Telling>({
  id: 'who-knows-tells',
  class: 'convention',
  rule:
    'A proposer that knows what was chosen tells any learner that asks or is waiting. ' +
    'When the distinguished learner learns the value, it tells the other learners.',
  source: 'Lamport 2001, §2.3',
  cause: [keptSecret, ignoredQuery, stuckProposer],
  lecture: 'learners',
  kind: 'always',
  goal: 'an agent that knows what was chosen must tell another',
  exercised: ({ owes }) => owes,
  initial: (context) => {
    const { learners, distinguishedLearner } = optionsOf(context);
    return {
      ...knowledge.initial(context),
      delta: deltaOf(context),
      end: 1000 * context.until,
      distinguished: distinguishedLearner,
      others: learners.filter((learner) => learner !== distinguishedLearner),
      told: {},
      waiting: {},
      heard: -1,
      promisedIn: -1,
      owed: [],
      owes: false,
    };
  },
  on: {
    status(state, fact) {
      knowledge.on.status(state, fact);
      // A proposer that finds nothing to propose is `ready`, or goes back to `idle` on that promise.
      const phase = state.of[fact.node]?.status.phase;
      if (phase === 'ready' || (phase === 'idle' && state.promisedIn === eventOf(fact.ref)))
        delete state.waiting[fact.node];
      return state;
    },
    crash(state, fact) {
      knowledge.on.crash(state, fact);
      delete state.waiting[fact.node];
      state.owed = state.owed.filter(({ from }) => from !== fact.node);
      if (fact.node === state.distinguished) state.told = {};
      return state;
    },
    deliver(state, fact) {
      const found = untold(state, fact.at);
      if (found !== undefined) return found;
      knowledge.on.deliver(state, fact);
      const { node, from, at, ref } = fact;
      if (node === state.distinguished) state.heard = eventOf(ref);
      const its = state.of[node];
      if (its === undefined) return state;
      if (fact.message.type === 'promise' && its.status.phase === 'prepare') state.promisedIn = eventOf(ref);
      if (fact.message.type === 'query') entry(state.waiting, node, {})[from] = true;
      if (its.knows === null) return state;
      for (const to in state.waiting[node]) {
        state.owes = true;
        state.owed.push({ from: node, to, until: at + state.delta, ref, why: `It was asked by ${to}` });
      }
      delete state.waiting[node];
      return state;
    },
    output(state, { node, at, ref }) {
      // If it learns from its storage at boot, it need not tell the others, because they can ask.
      if (node !== state.distinguished || state.heard !== eventOf(ref)) return state;
      for (const to of state.others) {
        if (state.told[to]) continue;
        state.owes = true;
        state.owed.push({ from: node, to, until: at + state.delta, ref, why: 'It is the distinguished learner' });
      }
      return state;
    },
    send(state, fact) {
      const found = untold(state, fact.at);
      const { node, to } = fact;
      if (found !== undefined || fact.message.type !== 'learned') return found ?? state;
      state.owed = state.owed.filter((it) => it.from !== node || it.to !== to);
      delete state.waiting[node]?.[to];
      if (node === state.distinguished) state.told[to] = true;
      return state;
    },
  },
  atEnd: (state) => untold(state, state.end),
});
