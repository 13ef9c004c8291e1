/** Part C: when a learner asks, when it must learn, and what it reports. */

import {
  causeOf,
  eventOf,
  type NodeId,
  Overdue,
  occasionOf,
  type Ref,
  showName,
  typed,
  Violation,
  violationKind,
} from '#course';
import { mistimedQuery } from '../causes/learner.ts';
import type { Run } from '../causes/run.ts';
import {
  deltaOf,
  inDeltas,
  isLearner,
  learnedIn,
  learningOf,
  majorityOf,
  optionsOf,
  type PaxosTypes,
  REACTION_MAX,
} from '../protocol.ts';
import { learnedInTheEnd } from './progress.ts';

const { property } = typed<PaxosTypes>();

/** How long a learner waits before it asks again, in Δ. It may ask as soon as it boots. */
const ASKS_FROM = 10;
const ASKS_TO = 20;

interface Asking {
  /** For each learner that has not learned since it booted: when it last asked, or else when it booted. */
  readonly since: { [learner: NodeId]: { readonly at: number; readonly ref: Ref; readonly hasAsked: boolean } };
  readonly proposers: readonly NodeId[];
  readonly delta: number;
  readonly end: number;
  asked: boolean;
}

function overdue({ since, proposers, delta }: Asking, at: number): Violation | undefined {
  for (const [node, last] of Object.entries(since)) {
    if (at <= last.at + ASKS_TO * delta + 1000) continue;
    const limit = inDeltas(ASKS_TO, delta / 1000);
    const because = `${node} has not learned the value, and has not asked a proposer for ${limit}.`;
    const absent = { kind: 'send', pattern: { type: 'query' }, to: proposers } as const;
    return new Overdue({ nodes: [node], must: 'ask a proposer', absent, since: last.ref }, because);
  }
  return undefined;
}

export const learnerAsks = property<Asking>({
  id: 'learner-asks',
  class: 'convention',
  rule:
    `A learner that has not learned the value asks a proposer every ${ASKS_FROM} to ${ASKS_TO} Δ. ` +
    'A learner that has learned it does not ask.',
  source: 'handout, part C',
  cause: [(run: Run) => mistimedQuery(run, ASKS_TO)],
  lecture: 'learners',
  kind: 'always',
  goal: 'a learner asks',
  exercised: ({ asked }) => asked,
  initial: (context) => ({
    since: {},
    proposers: optionsOf(context).proposers,
    delta: deltaOf(context),
    end: 1000 * context.until,
    asked: false,
  }),
  on: {
    boot(state, { node, at, ref }) {
      if (isLearner(node)) state.since[node] = { at, ref, hasAsked: false };
      return state;
    },
    crash(state, { node }) {
      delete state.since[node];
      return state;
    },
    output(state, { node }) {
      delete state.since[node];
      return state;
    },
    deliver: (state, { at }) => overdue(state, at) ?? state,
    send(state, fact) {
      const late = overdue(state, fact.at);
      if (late !== undefined) return late;
      const { node, at, ref } = fact;
      if (!isLearner(node) || fact.message.type !== 'query') return state;
      const last = state.since[node];
      if (last === undefined) return new Violation({ facts: [ref] }, `${node} has learned the value, but still asks.`);
      state.asked = true;
      state.since[node] = { at, ref, hasAsked: true };
      if (!last.hasAsked || eventOf(last.ref) === eventOf(ref)) return state;
      if (at >= last.at + ASKS_FROM * state.delta - 1000) return state;
      const wait = Math.floor((10 * (at - last.at)) / state.delta) / 10;
      return new Violation(
        { facts: [last.ref, ref] },
        `${node} asked, and asks just ${wait} Δ later (Δ = ${state.delta / 1000} ms).`,
      );
    },
  },
  atEnd: (state) => overdue(state, state.end),
});

/** What a learner that has not learned the value has heard in this boot. */
interface News {
  /** The highest number that an acceptor has told it of, and the acceptors that have. */
  n: number;
  voters: { [acceptor: NodeId]: true };
  /** The message from which it could tell what was chosen. */
  told: { readonly value: string; readonly at: number; readonly ref: Ref } | null;
}

interface Listening {
  readonly of: { [learner: NodeId]: News };
  readonly majority: number;
  /** The time to react, and the end of the run, µs. */
  readonly patience: number;
  readonly end: number;
  exercised: boolean;
}

function deaf({ of, patience }: Listening, node: NodeId, at: number): Violation | undefined {
  const told = of[node]?.told ?? null;
  if (told === null || at <= told.at + patience) return undefined;
  const limit = inDeltas(REACTION_MAX, patience / REACTION_MAX / 1000);
  const because = `${node} can now tell what was chosen, but ${limit} later it has not learned it.`;
  return new Overdue(
    { nodes: [node], must: 'learn the chosen value', absent: learningOf(told.value), since: told.ref },
    because,
  );
}

/** A learner may forget the acceptances of a proposal once it has heard of a higher number. */
export const learnsWhenTold = property<Listening>({
  ...learnedInTheEnd,
  cause: [],
  kind: 'always',
  goal: 'a learner is told what was chosen',
  exercised: ({ exercised }) => exercised,
  initial: (context) => ({
    of: {},
    majority: majorityOf(context.nodes),
    patience: REACTION_MAX * deltaOf(context),
    end: 1000 * context.until,
    exercised: false,
  }),
  on: {
    boot(state, { node }) {
      if (isLearner(node)) state.of[node] = { n: 0, voters: {}, told: null };
      return state;
    },
    crash(state, { node, at }) {
      const found = deaf(state, node, at);
      delete state.of[node];
      return found ?? state;
    },
    output(state, { node, at }) {
      const found = deaf(state, node, at);
      delete state.of[node];
      return found ?? state;
    },
    deliver(state, { node, from, at, ref, message }) {
      const news = state.of[node];
      if (news === undefined) return state;
      if (message.type === 'accepted' && message.n > news.n) Object.assign(news, { n: message.n, voters: {} });
      if (message.type === 'accepted' && message.n === news.n) news.voters[from] = true;
      if (
        message.type === 'learned' ||
        (message.type === 'accepted' && Object.keys(news.voters).length >= state.majority)
      )
        news.told ??= { value: message.value, at, ref };
      state.exercised ||= news.told !== null;
      return deaf(state, node, at) ?? state;
    },
  },
  atEnd: (state) =>
    Object.keys(state.of)
      .map((node) => deaf(state, node, state.end))
      .find((found) => found !== undefined),
});

interface Told {
  /** By learner: what it has told the application in this boot. */
  readonly told: { [learner: NodeId]: { readonly value: string; readonly ref: Ref } };
  exercised: boolean;
}

const showsOtherValue = violationKind(
  ({ node, learned, told }: { node: NodeId; learned: string | null | undefined; told: string | null }) =>
    `${node}'s status says that it has learned ${showName(learned ?? 'nothing')}, but it told the application ` +
    `${showName(told ?? 'nothing')}.`,
);

export const learnedOnce = property<Told>({
  id: 'learned-once',
  class: 'convention',
  rule: 'A learner reports the value to the application once per boot, and its status agrees.',
  source: 'handout, part C',
  cause: [
    causeOf(showsOtherValue, 'Set what the status shows in the same handler that outputs the value.'),
    ({ second }: Run) => second && `${second.node} outputs it again ${occasionOf(second)}.`,
  ],
  lecture: 'learners',
  kind: 'always',
  goal: 'a learner that already knows the value hears it again',
  exercised: ({ exercised }) => exercised,
  initial: () => ({ told: {}, exercised: false }),
  on: {
    crash(state, { node }) {
      delete state.told[node];
      return state;
    },
    output(state, fact) {
      const { node, ref } = fact;
      const value = learnedIn(fact);
      if (value === undefined) return state;
      const before = state.told[node];
      state.told[node] = { value, ref };
      if (before === undefined) return state;
      return new Violation(
        { facts: [before.ref, ref] },
        `${node} reports for a second time that it has learned ${showName(value)}.`,
      );
    },
    deliver(state, fact) {
      const { type } = fact.message;
      state.exercised ||= fact.node in state.told && (type === 'accepted' || type === 'learned');
      return state;
    },
    status(state, { node, ref, after }) {
      if (!isLearner(node) || after === null) return state; // null: a scripted learner
      const { learned } = after;
      const told = state.told[node];
      const is = told?.value ?? null;
      if (learned === is) return state;
      return new Violation(
        { facts: [told?.ref ?? ref, ref], subject: { kind: 'status', path: ['learned'], expected: { is } } },
        showsOtherValue({ node, learned, told: is }),
      );
    },
  },
});
