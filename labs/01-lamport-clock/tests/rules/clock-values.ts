/**
 * Part D ★: the values that one physical clock may show. The safety rules judge what the application and the other
 * processes see. The status shows the clock more often, and is held to the same limits by a rule of its own.
 */
import {
  type Facts,
  type Micros,
  millisBetween,
  type NodeId,
  optionsAt,
  type PropertyContext,
  type Ref,
  typed,
  Violation,
} from '#course';
import { arrivalsBetween, notSetForward, setBack, twoClocks } from '../causes/physical-clock.ts';
import type { PhysicalTypes } from '../protocol.ts';
import { round, roundDown, tick } from './rounding.ts';

const { cause, property } = typed<PhysicalTypes>();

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
  cause: [cause({ text: setBack })],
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
      return new Violation({ facts: [last.ref, shown.ref] }, because);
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

function wrongRate(state: Running, shown: Reading): Violation | undefined {
  const { node, at, time, ref } = shown;
  const last = state.last[node];
  const set = state.set[node];
  state.last[node] = shown;
  delete state.set[node];
  if (last === undefined) return undefined;
  const elapsed = millisBetween(last.at, at);
  if (set === undefined && elapsed > 0) state.compared = true;
  const isFast = time > Math.max(runOn(state, last, at, 1), runOn(state, set ?? last, at, 1)) + tick;
  if (!isFast && time >= runOn(state, last, at, -1) - tick) return undefined;
  if (isFast && set !== undefined) {
    const because =
      `The clock of ${node} showed ${round(last.time)}. ${round(elapsed)} ms later, after a message with T_m + μ = ` +
      `${round(set.time)}, it shows ${round(time)}: it is set too far forward.`;
    return new Violation({ facts: [set.ref, ref] }, because);
  }
  const because =
    elapsed === 0
      ? `The clock of ${node} shows ${round(last.time)} and ${round(time)} at the same moment.`
      : `The clock of ${node} advances by ${round(time - last.time)} ms while ${round(elapsed)} ms pass` +
        `${set === undefined ? ' and no message arrives' : ''} (κ = ${optionsAt(state, node).kappa}).`;
  return new Violation({ facts: [last.ref, ref] }, because);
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
    {
      saying: ['too far forward'],
      text: 'A message must set C to the larger of C and T_m + `mu[from]`. Apply each correction only once.',
    },
    cause({ text: setBack }),
    cause({
      if: (run) => arrivalsBetween(run).length === 0,
      text: 'Between messages, C must advance exactly as `now()` does. Compute it from `now()` whenever it is needed.',
    }),
  ],
  lecture: 'physical-clocks',
  kind: 'always',
  goal: 'a process reads its clock twice without receiving a message in between',
  exercised: ({ compared }) => compared,
  initial: running,
  on: { deliver: noteMost, output: (state, fact) => wrongRate(state, readingOf(fact)) ?? state },
});

interface Known extends Options {
  /** The best lower bound on the clock: a value that it showed or sent, or T_m + μ of a message that it received. */
  readonly least: ByProcess;
}

function noteLeast<S extends Known>(state: S, fact: Facts<PhysicalTypes>['deliver']): S {
  state.least[fact.node] = setForward(state, fact, state.least[fact.node], -1);
  return state;
}

function tooEarly(state: Known, shown: Reading, verb: string): Violation | undefined {
  const { node, at, time, ref } = shown;
  const known = state.least[node] ?? shown;
  state.least[node] = shown;
  const least = runOn(state, known, at, -1);
  if (time >= least - tick) return undefined;
  const due = `its clock must show ${roundDown(least)} or more by now (IR2′)`;
  const because = `${node} ${verb} ${round(time)}, although ${due}.`;
  return new Violation({ facts: [known.ref, ref] }, because);
}

const sentTooEarly = (state: Known, { node, at, message, ref }: Facts<PhysicalTypes>['send']) =>
  tooEarly(state, { node, at, time: message.time, ref }, 'sends T_m =');

export const timePassedOn = property<Known & { heard: boolean }>({
  id: 'time-passed-on',
  class: 'safety',
  rule: 'A message carries the value of C as T_m, and after it arrives the receiver’s C is at least T_m + μ.',
  source: 'Lamport 1978, IR2′',
  cause: [cause({ text: twoClocks }), cause({ text: notSetForward }), cause({ text: setBack })],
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
    output: (state, fact) => tooEarly(state, readingOf(fact), 'reads') ?? state,
  },
});

export const statusShowsClock = property<Running & Known & { readonly status: { [node: NodeId]: number } }>({
  id: 'status-shows-clock',
  class: 'convention',
  rule: 'The status shows C: it agrees with the readings and the messages, and obeys the same rules.',
  source: 'handout, the interface',
  cause: [
    cause({ text: twoClocks }),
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
      return new Violation({ facts: [last.ref, ref] }, because);
    },
    deliver: (state, fact) => noteLeast(noteMost(state, fact), fact),
    send: (state, fact) => sentTooEarly(state, fact) ?? state,
    output: (state, fact) => wrongRate(state, readingOf(fact)) ?? state,
    status(state, { node, at, after: { time }, ref }) {
      const shown = { node, at, time, ref };
      state.status[node] = time;
      return wrongRate(state, shown) ?? tooEarly(state, shown, 'shows') ?? state;
    },
  },
});
