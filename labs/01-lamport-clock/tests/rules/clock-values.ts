/**
 * Part D ★: the values that one physical clock may show. The safety rules judge what the application and the other
 * processes see. The status shows the clock more often, and is held to the same limits by a rule of its own.
 */
import {
  causeOf,
  type Evidence,
  type ExpectedValue,
  type Facts,
  type Micros,
  millisBetween,
  type NodeId,
  optionsAt,
  type PropertyContext,
  type Ref,
  typed,
  Violation,
  violationKind,
} from '#course';
import { arrivalsBetween, notSetForward, type Run, setBack, twoClocks } from '../causes/physical-clock.ts';
import type { PhysicalTypes } from '../protocol.ts';
import { round, roundDown, tick } from './rounding.ts';

const { property } = typed<PhysicalTypes>();

/** A value that a clock showed. `at` is in µs. */
export interface Reading {
  readonly node: NodeId;
  readonly at: Micros;
  readonly time: number;
  readonly ref: Ref;
}

/** Floating-point sums may be off in the last bits. */
const lastBits = 0.00001;

type ByProcess = { [node: NodeId]: Reading };
type Options = Pick<PropertyContext<PhysicalTypes>, 'options'>;

/** Where a clock shows its value. */
type Display = 'output' | 'send' | 'status';

/** A clock shows a wrong time in the second fact, given the first. */
const wrongTime = (kind: Display, facts: readonly [Ref, Ref], expected: ExpectedValue): Evidence => ({
  facts,
  subject: { kind, path: ['time'], expected },
});

const readingOf = ({ node, at, value, ref }: Facts<PhysicalTypes>['output']) => ({ node, at, time: value.time, ref });

/** What a clock shows at `at` if it runs on from this reading at the slowest (−1) or the fastest (1) rate. */
const runOn = (state: Options, from: Reading, at: Micros, pace: -1 | 1): number =>
  from.time + millisBetween(from.at, at) * (1 + pace * optionsAt(state, from.node).kappa);

/** The later of `before` and T_m + μ. */
function setForward(
  state: Options,
  { node, from, message, at, ref }: Facts<PhysicalTypes>['deliver'],
  before: Reading | undefined,
  pace: -1 | 1,
): Reading {
  const time = message.time + (optionsAt(state, node).mu[from] ?? 0);
  return before !== undefined && runOn(state, before, at, pace) >= time ? before : { node, at, time, ref };
}

export const neverSetBack = property<{ readonly last: ByProcess; compared: boolean }>({
  id: 'never-set-back',
  class: 'safety',
  isGuarantee: true,
  rule: 'A clock is never set back: a process’s readings never decrease.',
  source: 'Lamport 1978, IR1′ and IR2′(b): the maximum',
  cause: [setBack],
  lecture: 'physical-clocks',
  kind: 'always',
  goal: 'a process reads its clock at two different times',
  exercised: ({ compared }) => compared,
  initial: () => ({ last: {}, compared: false }),
  on: {
    output(state, fact) {
      const shown = readingOf(fact);
      const last = state.last[shown.node] ?? shown;
      state.last[shown.node] = shown;
      if (shown.at > last.at) state.compared = true;
      if (shown.time >= last.time - lastBits) return state;
      const because = `The clock of ${shown.node} showed ${round(last.time)} and later shows ${round(shown.time)}.`;
      return new Violation(wrongTime('output', [last.ref, shown.ref], { atLeast: last.time }), because);
    },
  },
});

interface Running extends Options {
  readonly last: ByProcess;
  /** The largest T_m + μ received since the clock was last shown, allowing for the time since it arrived. */
  readonly set: ByProcess;
  compared: boolean;
}

const running = ({ options }: Options): Running => ({ options, last: {}, set: {}, compared: false });

function noteMost<S extends Running>(state: S, fact: Facts<PhysicalTypes>['deliver']): S {
  state.set[fact.node] = setForward(state, fact, state.set[fact.node], 1);
  return state;
}

const setTooFar = violationKind(
  ({ last, set, shown }: { last: Reading; set: Reading; shown: Reading }) =>
    `The clock of ${shown.node} showed ${round(last.time)}. ${round(millisBetween(last.at, shown.at))} ms ` +
    `later, after a message with T_m + μ = ${round(set.time)}, it shows ${round(shown.time)}: it is set too far ` +
    'forward.',
);

function wrongRate(state: Running, shown: Reading, kind: Display): Violation | undefined {
  const { node, at, time, ref } = shown;
  const last = state.last[node];
  const set = state.set[node];
  state.last[node] = shown;
  delete state.set[node];
  if (last === undefined) return undefined;
  const elapsed = millisBetween(last.at, at);
  if (set === undefined && elapsed > 0) state.compared = true;
  const atLeast = runOn(state, last, at, -1) - tick;
  const atMost = Math.max(runOn(state, last, at, 1), runOn(state, set ?? last, at, 1)) + tick;
  if (atLeast <= time && time <= atMost) return undefined;
  if (time > atMost && set !== undefined)
    return new Violation(wrongTime(kind, [set.ref, ref], { atMost }), setTooFar({ last, set, shown }));
  const because =
    elapsed === 0
      ? `The clock of ${node} shows ${round(last.time)} and ${round(time)} at the same moment.`
      : `The clock of ${node} advances by ${round(time - last.time)} ms while ${round(elapsed)} ms pass` +
        `${set === undefined ? ' and no message arrives' : ''} (κ = ${optionsAt(state, node).kappa}).`;
  return new Violation(wrongTime(kind, [last.ref, ref], { atLeast, atMost }), because);
}

export const clockRate = property<Running>({
  id: 'clock-rate',
  class: 'safety',
  isGuarantee: true,
  rule:
    'A clock runs at the rate of the node’s local clock, between 1 − κ and 1 + κ, and a message sets it forward to ' +
    'T_m + μ and no further.',
  source: 'Lamport 1978, PC1, IR1′ and IR2′(b)',
  cause: [
    causeOf(
      setTooFar,
      'A message must set C to the larger of C and T_m + `mu[from]`. Apply each correction only once.',
    ),
    setBack,
    {
      if: (run: Run) => arrivalsBetween(run).length === 0,
      text: 'Between messages, C must advance exactly as `now()` does. Compute it from `now()` whenever it is needed.',
    },
  ],
  lecture: 'physical-clocks',
  kind: 'always',
  goal: 'a process reads its clock twice without receiving a message in between',
  exercised: ({ compared }) => compared,
  initial: running,
  on: { deliver: noteMost, output: (state, fact) => wrongRate(state, readingOf(fact), 'output') ?? state },
});

interface Known extends Options {
  /** The best lower bound on the clock: a value that it showed or sent, or T_m + μ of a message that it received. */
  readonly least: ByProcess;
}

function noteLeast<S extends Known>(state: S, fact: Facts<PhysicalTypes>['deliver']): S {
  state.least[fact.node] = setForward(state, fact, state.least[fact.node], -1);
  return state;
}

const verbs = { output: 'reads', send: 'sends T_m =', status: 'shows' } as const;

function tooEarly(state: Known, shown: Reading, kind: Display): Violation | undefined {
  const { node, at, time, ref } = shown;
  const known = state.least[node] ?? shown;
  state.least[node] = shown;
  const least = runOn(state, known, at, -1);
  if (time >= least - tick) return undefined;
  const due = `its clock must show ${roundDown(least)} or more by now (IR2′)`;
  const because = `${node} ${verbs[kind]} ${round(time)}, although ${due}.`;
  return new Violation(wrongTime(kind, [known.ref, ref], { atLeast: least - tick }), because);
}

const sentTooEarly = (state: Known, { node, at, message, ref }: Facts<PhysicalTypes>['send']) =>
  tooEarly(state, { node, at, time: message.time, ref }, 'send');

export const timePassedOn = property<Known & { heard: boolean }>({
  id: 'time-passed-on',
  class: 'safety',
  rule: 'A message carries the value of C as T_m, and after it arrives the receiver’s C is at least T_m + μ.',
  source: 'Lamport 1978, IR2′',
  cause: [twoClocks, notSetForward, setBack],
  lecture: 'physical-clocks',
  kind: 'always',
  goal: 'a message arrives',
  exercised: ({ heard }) => heard,
  initial: ({ options }) => ({ options, least: {}, heard: false }),
  on: {
    deliver(state, fact) {
      state.heard = true;
      return noteLeast(state, fact);
    },
    send: (state, fact) => sentTooEarly(state, fact) ?? state,
    output: (state, fact) => tooEarly(state, readingOf(fact), 'output') ?? state,
  },
});

export const statusShowsClock = property<Running & Known & { readonly status: { [node: NodeId]: number } }>({
  id: 'status-shows-clock',
  class: 'convention',
  rule: 'The status shows C: it agrees with the readings and the messages, and obeys the same rules.',
  source: 'handout, the interface',
  cause: [
    twoClocks,
    'If the other rules of part D hold, C itself is right, but the status is not computed like a reading.',
  ],
  lecture: 'physical-clocks',
  kind: 'always',
  goal: 'a process shows its clock twice without receiving a message in between',
  exercised: ({ compared }) => compared,
  initial: (context) => ({ ...running(context), least: {}, status: {} }),
  on: {
    request(state, { node, ref }) {
      const last = state.last[node];
      const status = state.status[node];
      if (last === undefined || status === undefined || Math.abs(last.time - status) <= tick) return state;
      const because = `${node} reads ${round(last.time)}, but its status still shows ${round(status)}.`;
      const expected = { atLeast: last.time - tick, atMost: last.time + tick };
      const subject = { kind: 'status', in: last.ref, path: ['time'], expected } as const;
      return new Violation({ facts: [last.ref, ref], subject }, because);
    },
    deliver: (state, fact) => noteLeast(noteMost(state, fact), fact),
    send: (state, fact) => sentTooEarly(state, fact) ?? state,
    output: (state, fact) => wrongRate(state, readingOf(fact), 'output') ?? state,
    status(state, { node, at, after: { time }, ref }) {
      const shown = { node, at, time, ref };
      state.status[node] = time;
      return wrongRate(state, shown, 'status') ?? tooEarly(state, shown, 'status') ?? state;
    },
  },
});
