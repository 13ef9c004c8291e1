/**
 * Part D ★: the clocks of a strongly connected graph of processes. All are read at the same instant. The paper's t is
 * virtual time, here in ms.
 */
import {
  type Micros,
  millisBetween,
  type NodeId,
  Overdue,
  optionsAt,
  type PropertyContext,
  type Ref,
  showName,
  toMillis,
  typed,
  Violation,
} from '#course';
import { lateRound, readingOfOtherId } from '../causes/physical-clock.ts';
import type { PhysicalTypes } from '../protocol.ts';
import { diameterOf } from '../worlds/graphs.ts';
import { clockRate, neverSetBack, type Reading, statusShowsClock, timePassedOn } from './clock-values.ts';
import { round, tick } from './rounding.ts';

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

/** By the paper's relation (10), if all processes start at 0, then from this moment on … */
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

interface Skew {
  readonly bound: number;
  readonly settled: number;
  /** The readings taken at the latest instant. */
  readings: readonly Reading[];
  compared: boolean;
}

export const pc2SkewBound = property<Skew>({
  id: 'pc2-skew-bound',
  class: 'safety',
  isGuarantee: true,
  rule:
    'Clocks read at one instant differ by less than dξ + 2κ[d(τ + μ + ξ) + μ/(1 − κ)] ' +
    'once t ≥ d(τ + μ + ξ) + μ/(1 − κ).',
  source: 'Lamport 1978, PC2 and relation (10) in the Appendix',
  cause: 'The Theorem derives this bound from `clock-rate`, `time-passed-on` and `sent-every-tau`. Check those first.',
  lecture: 'physical-clocks',
  kind: 'always',
  goal: 'all clocks are read after they have had time to settle',
  exercised: ({ compared }) => compared,
  initial({ options }) {
    const network = networkOf(options);
    return { bound: skewMax(network), settled: settledAt(network), readings: [], compared: false };
  },
  on: {
    output(state, { node, value: { time }, at, ref }) {
      const others = state.readings.filter((reading) => reading.at === at && reading.node !== node);
      state.readings = [...others, { node, at, time, ref }];
      if (others.length === 0 || toMillis(at) < state.settled) return state;
      state.compared = true;
      const far = others.find((other) => Math.abs(other.time - time) >= state.bound);
      if (far === undefined) return state;
      const both = `${far.node} reads ${round(far.time)} and ${node} ${round(time)}`;
      const apart = `${round(Math.abs(far.time - time))} ms apart, but the bound is ${round(state.bound)} ms`;
      const expected = { above: far.time - state.bound, below: far.time + state.bound };
      const subject = { kind: 'output', path: ['time'], expected } as const;
      return new Violation(
        { facts: [far.ref, ref], subject, nodes: [far.node, node] },
        `At t = ${toMillis(at)} ms ${both}: ${apart}.`,
      );
    },
  },
});

interface Sent extends Pick<PropertyContext<PhysicalTypes>, 'options'> {
  /** By process and neighbour: when the latest message was sent. */
  readonly sent: { readonly [node: NodeId]: { [neighbour: NodeId]: { readonly at: Micros; readonly ref: Ref } } };
  again: boolean;
}

/** Reports a violation if nothing was sent to a neighbour for longer than τ. */
function silent({ options, sent }: Sent, node: NodeId, to: NodeId, at: Micros, ref: Ref): Violation | undefined {
  const last = sent[node]?.[to];
  const { tau } = optionsAt({ options }, node);
  if (toMillis(at) <= (last === undefined ? 0 : toMillis(last.at)) + tau + tick) return undefined;
  const because =
    last === undefined
      ? `${node} has sent nothing to ${to} after ${toMillis(at)} ms: ` +
        `the first message on every arc is due within τ = ${tau} ms.`
      : `${node} sends nothing to ${to} for ${millisBetween(last.at, at)} ms: ` +
        `a message must be sent on every arc at least once every τ = ${tau} ms.`;
  const absent = { kind: 'send', pattern: { type: 'sync' }, to: [to] } as const;
  return new Violation({ facts: [last?.ref ?? ref, ref], absent, due: [last?.ref ?? 0, ref] }, because);
}

export const sentEveryTau = property<Sent>({
  id: 'sent-every-tau',
  class: 'safety',
  rule: 'A message is sent on every out-arc at least once every τ of real time.',
  source: 'Lamport 1978, the assumptions of the Theorem',
  cause: [lateRound],
  lecture: 'physical-clocks',
  kind: 'always',
  goal: 'a second message is sent on an arc',
  exercised: ({ again }) => again,
  initial: ({ nodes, options }) => ({ options, sent: Object.fromEntries(nodes.map((it) => [it, {}])), again: false }),
  on: {
    send(state, { node, to, at, ref }) {
      if (!optionsAt(state, node).neighbours.includes(to)) return state;
      const late = silent(state, node, to, at, ref);
      const sent = state.sent[node] ?? {};
      state.again ||= sent[to] !== undefined;
      sent[to] = { at, ref };
      return late ?? state;
    },
    request(state, { node, at, ref }) {
      const { neighbours } = optionsAt(state, node);
      return neighbours.map((to) => silent(state, node, to, at, ref)).find((late) => late !== undefined) ?? state;
    },
  },
});

interface Read {
  readonly node: NodeId;
  readonly id: string;
  readonly at: Micros;
  readonly ref: Ref;
}

const unanswered = ({ node, id, ref }: Read, because: string) =>
  new Overdue(
    {
      nodes: [node],
      must: `answer ${showName(id)}`,
      absent: { kind: 'output', pattern: { type: 'reading', id } },
      since: ref,
    },
    because,
  );

export const everyReadAnswered = property<{ readonly tau: number; open: readonly Read[] }>({
  id: 'every-read-answered',
  class: 'liveness',
  rule: 'Every read request is answered with a reading, within τ at the latest.',
  source: 'handout, the interface',
  cause: [readingOfOtherId],
  lecture: 'physical-clocks',
  kind: 'eventually',
  initial: ({ options }) => ({ tau: networkOf(options).tau, open: [] }),
  on: {
    request(state, { node, request, at, ref }) {
      const [first] = state.open;
      state.open = [...state.open, { node, id: request.id, at, ref }];
      if (first === undefined || millisBetween(first.at, at) <= state.tau) return state;
      return unanswered(first, `${first.node} has not answered the read request ${showName(first.id)} within τ.`);
    },
    output(state, { node, value }) {
      state.open = state.open.filter((it) => it.node !== node || it.id !== value.id);
      return state;
    },
  },
  missing: ({ open: [first] }) =>
    first && unanswered(first, `${first.node} never answered the read request ${showName(first.id)}.`),
});

export const physicalRules = [
  neverSetBack,
  clockRate,
  pc2SkewBound,
  timePassedOn,
  sentEveryTau,
  everyReadAnswered,
  statusShowsClock,
];
