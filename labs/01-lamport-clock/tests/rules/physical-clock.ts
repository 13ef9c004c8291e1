/**
 * Part D ★: the clocks of a strongly connected graph of processes. All are read at the same instant. The paper's t is
 * virtual time, here in ms.
 */
import { eventOf, type NodeId, optionsAt, type PropertyContext, type Ref, typed, Violation } from '#course';
import { diameterOf } from './graphs.ts';
import type { PhysicalTypes } from './protocols.ts';

const { property } = typed<PhysicalTypes>();

/** The parameters of a graph. Times are in ms. */
export interface Network {
  /** d: from every process to every other there is a path of at most this many arcs. */
  readonly diameter: number;
  /** κ: a clock gains or loses less than this fraction. */
  readonly kappa: number;
  /** τ: a message is sent on every arc at least once every τ ms of real time. */
  readonly tau: number;
  /** The largest μ of any arc. No message on an arc takes less than its μ … */
  readonly mu: number;
  /** ξ: … and none takes as long as μ + ξ. */
  readonly xi: number;
}

/** Relation (11): if all processes start at 0, then from this moment on … */
export const settledAt = ({ diameter: d, kappa, tau, mu, xi }: Network): number =>
  d * (tau + mu + xi) + mu / (1 - kappa);

/** … clocks differ by less than this. */
export const skewMax = (network: Network): number =>
  network.diameter * network.xi + 2 * network.kappa * settledAt(network);

/** Computed from the processes' options. τ, κ and ξ are the same for all of them. */
export function networkOf(options: PropertyContext<PhysicalTypes>['options']): Network {
  const all = Object.values(options);
  const { tau = 0, kappa = 0, xi = 0 } = all[0] ?? {};
  const mu = Math.max(0, ...all.flatMap((it) => Object.values(it.mu)));
  return { diameter: diameterOf(options), kappa, tau, mu, xi };
}

/** Rounds to three decimals, for violation messages. */
const round = (value: number): number => Math.round(value * 1000) / 1000;
const ms = (micros: number): number => micros / 1000;

/** The local clock is read in whole microseconds, so each end of an interval may be off by one. */
const tick = 0.002;

/** A value that a clock showed. `at` is in µs. */
interface Reading {
  readonly node: NodeId;
  readonly at: number;
  readonly time: number;
  readonly ref: Ref;
}

interface Skew extends Pick<PropertyContext<PhysicalTypes>, 'options'> {
  readonly bound: number;
  readonly settled: number;
  /** The readings taken at the latest instant. */
  readings: readonly Reading[];
  /** By process: its unanswered `read` request. */
  readonly asked: { [node: NodeId]: { readonly id: string; readonly ref: Ref } };
  /** By process and neighbour: when the latest message was sent. */
  readonly sent: { readonly [node: NodeId]: { [neighbour: NodeId]: { readonly at: number; readonly ref: Ref } } };
  /** By process: the last value that its clock showed. */
  readonly shown: { [node: NodeId]: Reading };
  /** By process: T_m + μ of the latest message, until the clock is shown. */
  readonly heard: { [node: NodeId]: Reading };
  /** By process: the T_m of a message sent in this handler. */
  readonly says: { [node: NodeId]: Reading };
  compared: boolean;
}

/** Reports a violation if nothing was sent to a neighbour at the start, or later for longer than τ. */
function silent({ options, sent }: Skew, node: NodeId, to: NodeId, at: number, ref: Ref): Violation | undefined {
  const last = sent[node]?.[to];
  const { tau } = optionsAt({ options }, node);
  if (ms(at) <= (last === undefined ? tick : ms(last.at) + tau + tick)) return undefined;
  const because =
    last === undefined
      ? `${node} has sent nothing to ${to} after ${ms(at)} ms: a message must be sent on every out-arc at the start.`
      : `${node} sends nothing to ${to} for ${ms(at - last.at)} ms: ` +
        `a message must be sent on every arc at least once every τ = ${tau} ms.`;
  return new Violation(because, last?.ref ?? ref, ref);
}

/** Checks a clock value: it must reflect the message just received, and match the message just sent. */
function follows(state: Skew, shown: Reading): Violation | undefined {
  const { node, time, ref } = shown;
  const [heard, says] = [state.heard[node], state.says[node]];
  delete state.heard[node];
  delete state.says[node];
  state.shown[node] = shown;
  if (heard !== undefined && time < heard.time - tick) {
    const because =
      `${node} received a message with T_m + μ = ${round(heard.time)}, but its clock then shows ${round(time)}: ` +
      'it must not show less (IR2′(b)).';
    return new Violation(because, heard.ref, ref);
  }
  if (says === undefined || says.time <= time + tick) return undefined;
  const because = `${node} sends T_m = ${round(says.time)} while its clock shows ${round(time)} (IR2′(a)).`;
  return new Violation(because, says.ref, ref);
}

export const pc2SkewBound = property<Skew>({
  id: 'pc2-skew-bound',
  rule:
    'Clocks read at one instant differ by less than dξ + 2κ[d(τ + μ + ξ) + μ/(1 − κ)] once t ≥ d(τ + μ + ξ) + μ/(1 ' +
    '− κ). To achieve this, a message with T_m is sent on every arc at the start and at least once every τ, and ' +
    'after it arrives the receiver’s C is at least T_m + μ.',
  source: 'Lamport 1978, PC2 and relation (11) of the Theorem; IR2′',
  cause:
    'The arc’s μ is not added to T_m; messages are sent too rarely when the clock is slow (the slowest one ' +
    'advances only τ(1 − κ) in τ); the clock forgets how far it was set forward; ' +
    'or `now()` is output or sent instead of C.',
  lecture: 'physical-clocks',
  kind: 'always',
  goal: 'all clocks are read after they have had time to settle',
  exercised: ({ compared }) => compared,
  initial({ nodes, options }) {
    const network = networkOf(options);
    return {
      options,
      bound: skewMax(network),
      settled: settledAt(network),
      readings: [],
      asked: {},
      sent: Object.fromEntries(nodes.map((node) => [node, {}])),
      shown: {},
      heard: {},
      says: {},
      compared: false,
    };
  },
  on: {
    send(state, { node, to, message, at, ref }) {
      const late = silent(state, node, to, at, ref);
      const sent = state.sent[node];
      if (sent !== undefined) sent[to] = { at, ref };
      const { time } = message;
      const shown = state.shown[node];
      state.says[node] = { node, at, time, ref };
      if (late !== undefined || shown === undefined) return late ?? state;
      const least = shown.time + ms(at - shown.at) * (1 - optionsAt(state, node).kappa);
      if (time >= least - tick) return state;
      const because =
        `${node} sends T_m = ${round(time)}, although its clock showed ${round(shown.time)} ${ms(at - shown.at)} ` +
        'ms earlier (IR2′(a)).';
      return new Violation(because, shown.ref, ref);
    },
    deliver(state, { node, from, message, at, ref }) {
      const time = message.time + (optionsAt(state, node).mu[from] ?? 0);
      state.heard[node] = { node, at, time, ref };
      return state;
    },
    status: (state, { node, after, at, ref }) => follows(state, { node, at, time: after.time, ref }) ?? state,
    request(state, { node, request, at, ref }) {
      const unanswered = state.asked[node];
      if (unanswered !== undefined) {
        const because = `${node} was asked for a reading but did not output one in that handler.`;
        return new Violation(because, unanswered.ref, ref);
      }
      state.asked[node] = { id: request.id, ref };
      const { neighbours } = optionsAt(state, node);
      return neighbours.map((to) => silent(state, node, to, at, ref)).find((late) => late !== undefined) ?? state;
    },
    output(state, { node, value, at, ref }) {
      const asked = state.asked[node];
      const { id, time } = value;
      if (asked?.id !== id || eventOf(asked.ref) !== eventOf(ref)) {
        const because = `${node} outputs a reading that was not requested in this handler.`;
        return new Violation(because, asked?.ref ?? ref, ref);
      }
      delete state.asked[node];
      const others = state.readings.filter((reading) => reading.at === at);
      state.readings = [...others, { node, at, time, ref }];
      if (others.length === 0 || ms(at) < state.settled) return state;
      state.compared = true;
      const far = others.find((other) => Math.abs(other.time - time) >= state.bound);
      if (far === undefined) return state;
      const both = `${far.node} reads ${round(far.time)} and ${node} ${round(time)}`;
      const apart = `${round(Math.abs(far.time - time))} ms apart, but the bound is ${round(state.bound)} ms`;
      return new Violation(`At t = ${ms(at)} ms ${both}: ${apart}.`, far.ref, ref);
    },
  },
});

interface Shown {
  /** By process. */
  readonly last: { [node: NodeId]: Reading };
  /** Two readings of one process at different moments have been compared. */
  compared: boolean;
}

/** Floating-point sums may be off in the last bit. */
const lastBit = 0.000001;

function notBack(state: Shown, shown: Reading): Shown | Violation {
  const { node, at, time, ref } = shown;
  const last = state.last[node];
  if (last !== undefined && time < last.time - lastBit) {
    const because = `The clock of ${node} showed ${round(last.time)} and later shows ${round(time)}.`;
    return new Violation(because, last.ref, ref);
  }
  if (last !== undefined && at > last.at) state.compared = true;
  state.last[node] = shown;
  return state;
}

export const neverSetBack = property<Shown>({
  id: 'never-set-back',
  rule: 'A clock is never set back: a process’s readings, and the time in its status, never decrease.',
  source: 'Lamport 1978, IR1′ and IR2′(b): the maximum',
  cause: 'The clock is set to T_m + μ even when it is already ahead of that. A message may only set it forward.',
  lecture: 'physical-clocks',
  kind: 'always',
  goal: 'a process reports its clock at two different times',
  exercised: ({ compared }) => compared,
  initial: () => ({ last: {}, compared: false }),
  on: {
    output: (state, { node, at, value, ref }) => notBack(state, { node, at, time: value.time, ref }),
    status: (state, { node, at, after, ref }) => notBack(state, { node, at, time: after.time, ref }),
  },
});

interface Running extends Shown, Pick<PropertyContext<PhysicalTypes>, 'options'> {
  /**
   * By process: the largest T_m + μ received since the clock was last shown, allowing for the time since it arrived.
   */
  readonly set: { [node: NodeId]: Reading };
  readonly status: { [node: NodeId]: number };
}

export const clockRate = property<Running>({
  id: 'clock-rate',
  rule:
    'A clock runs at the rate of the node’s local clock, between 1 − κ and 1 + κ, and a message sets it forward to ' +
    'T_m + μ and no further. The status agrees with the readings.',
  source: 'Lamport 1978, PC1, IR1′ and IR2′(b)',
  cause: 'The clock stands still between messages, counts events, or adds the same correction repeatedly.',
  lecture: 'physical-clocks',
  kind: 'always',
  goal: 'a process reports its clock twice without receiving a message in between',
  exercised: ({ compared }) => compared,
  initial: ({ options }) => ({ options, last: {}, set: {}, status: {}, compared: false }),
  on: {
    request(state, { node, ref }) {
      const [last, status] = [state.last[node], state.status[node]];
      if (last === undefined || status === undefined || Math.abs(last.time - status) <= tick) return state;
      const because = `${node} reads ${round(last.time)}, but its status still shows ${round(status)}.`;
      return new Violation(because, last.ref, ref);
    },
    deliver(state, { node, from, message, at, ref }) {
      const { mu, kappa } = optionsAt(state, node);
      const time = message.time + (mu[from] ?? 0);
      const before = state.set[node];
      const ranOn = before === undefined ? time : before.time + ms(at - before.at) * (1 + kappa);
      state.set[node] = { node, at, time: Math.max(time, ranOn), ref };
      return state;
    },
    output: (state, { node, at, value, ref }) => runs(state, { node, at, time: value.time, ref }),
    status(state, { node, at, after, ref }) {
      const { time } = after;
      state.status[node] = time;
      return runs(state, { node, at, time, ref });
    },
  },
});

function runs(state: Running, shown: Reading): Running | Violation {
  const { node, at, time, ref } = shown;
  const [last, set] = [state.last[node], state.set[node]];
  const { kappa } = optionsAt(state, node);
  state.last[node] = shown;
  delete state.set[node];
  if (last === undefined) return state;
  const elapsed = ms(at - last.at);
  const most = (from: Reading) => from.time + ms(at - from.at) * (1 + kappa) + tick;
  if (set !== undefined) {
    if (time <= Math.max(most(last), most(set))) return state;
    const because =
      `The clock of ${node} showed ${round(last.time)}. ${round(elapsed)} ms later, after a message with T_m + μ = ` +
      `${round(set.time)}, it shows ${round(time)}: it is set too far forward.`;
    return new Violation(because, set.ref, ref);
  }
  if (elapsed > 0) state.compared = true;
  if (time <= most(last) && time >= last.time + elapsed * (1 - kappa) - tick) return state;
  const because =
    elapsed === 0
      ? `The clock of ${node} shows ${round(last.time)} and ${round(time)} at the same moment.`
      : `The clock of ${node} advances by ${round(time - last.time)} ms while ${round(elapsed)} ms pass and no ` +
        `message arrives (κ = ${kappa}).`;
  return new Violation(because, last.ref, ref);
}

export const physicalRules = [neverSetBack, clockRate, pc2SkewBound];
