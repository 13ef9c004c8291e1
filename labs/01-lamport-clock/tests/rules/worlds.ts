/**
 * Building blocks for the worlds of public and hidden tests: the workload of part B, and the graphs and clocks of part
 * D.
 */
import {
  type Draw,
  type Fault,
  type MessageFilter,
  type NodeId,
  type PlannedWorld,
  textsOf,
  typed,
  type Workload,
  type WorldPlan,
  within,
} from '#course';
import type { PhysicalOptions } from '../../messages.ts';
import { promises } from '../worlds/domain.ts';
import type { Arc } from './graphs.ts';
import { networkOf, settledAt } from './physical-clock.ts';
import type { MutexTypes } from './protocols.ts';

const { workload } = typed<MutexTypes>();

export const processes = (nodes: readonly NodeId[]) => nodes.map((id) => ({ id, role: 'process' }));

const nth = (place: number): NodeId => `p${place + 1}`;
/** `p1 … pN` */
export const named = (count: number): NodeId[] => Array.from({ length: count }, (_, i) => nth(i));

/** The number of processes in a storm: rarely just one, and often the maximum that the domain allows. */
export const sizeOf = (draw: Draw): number =>
  draw.chance('alone') < 0.02 ? 1 : within(draw, { from: 2, to: promises.processes.to }, 'size');

/** Ids of any form, shuffled out of string order. */
export function anyIds(draw: Draw, count: number): NodeId[] {
  const ids = textsOf(draw, promises.processIds, count, (place) => `n${place + 2}`, 'ids');
  return draw.shuffle(ids, 'order');
}

/** For scenarios: every message takes 5 ms. */
export const calm = (nodes: readonly NodeId[], until: number, rest: Partial<WorldPlan> = {}): PlannedWorld => ({
  plan: { nodes: processes(nodes), network: { delay: 5 }, until, ...rest },
});

/** The same for part B, with FIFO links and a workload. */
export const calmFifo = <S>(nodes: readonly NodeId[], until: number, load: Workload<S>): PlannedWorld => ({
  ...calm(nodes, until, { network: { delay: 5, fifo: true } }),
  workload: load,
});

/** One use of the resource: wait `think` ms, request it, and then hold it for `hold` ms. `think` > 0. */
export interface Turn {
  readonly think: number;
  readonly hold: number;
  /** Defaults to the process id plus the number of the turn. */
  readonly id?: string;
}
export interface Turns {
  readonly [node: NodeId]: readonly Turn[];
}

/**
 * The workload for mutual exclusion. Each process takes its turns, one request at a time, and always releases.
 * `optional`: the shrinker may drop a turn. Turn it off if a script waits for the grants.
 */
export function mutexWorkload(turns: Turns, { optional = true } = {}): Workload<{ readonly [node: NodeId]: number }> {
  const idOf = (node: NodeId, place: number) => turns[node]?.[place]?.id ?? `${node}.${place + 1}`;
  const ask = (node: NodeId, place: number, after: number) =>
    (turns[node] ?? []).slice(place, place + 1).map(({ think }) => ({
      node,
      after: after + think,
      request: { type: 'request', id: idOf(node, place) },
      optional,
    }));
  return workload({
    /** By process: the index of its current turn. */
    init: () => ({
      state: Object.fromEntries(Object.keys(turns).map((node) => [node, 0])),
      requests: Object.keys(turns).flatMap((node) => ask(node, 0, 0)),
    }),
    onOutput(state, node, output) {
      const { id } = output;
      const place = state[node] ?? 0;
      const turn = turns[node]?.[place];
      if (turn === undefined || id !== idOf(node, place)) return { state }; // unexpected: a property reports it
      const release = { node, after: turn.hold, request: { type: 'release', id } };
      return { state: { ...state, [node]: place + 1 }, requests: [release, ...ask(node, place + 1, turn.hold)] };
    },
    /** Skips a turn; the next one comes no earlier than this one would have. */
    onLeftOut(state, { node, after }) {
      const place = (state[node] ?? 0) + 1;
      return { state: { ...state, [node]: place }, requests: ask(node, place, after) };
    },
  });
}

/** `counts`: how many turns each process takes. */
export function drawTurns(draw: Draw, nodes: readonly NodeId[], counts: readonly number[], thinkMax: number): Turns {
  const ids = textsOf(draw, promises.ids, nodes.length * Math.max(...counts), (place) => `r${place + 1}`, 'requests');
  const turnsOf = (place: number): Turn[] =>
    Array.from({ length: counts[place] ?? 0 }, (_, i) => ({
      think: draw.between(1, thinkMax, 'think', place, i),
      hold: draw.between(0, 4, 'hold', place, i),
      id: ids[i * nodes.length + place] ?? '',
    }));
  return Object.fromEntries(nodes.map((node, place) => [node, turnsOf(place)]));
}

/** Stop-the-world pauses, anywhere in the first `span` ms. */
export const pauses = (draw: Draw, nodes: readonly NodeId[], count: number, span: number, longest: number): Fault[] =>
  Array.from({ length: count }, (_, i) => ({
    kind: 'pause',
    node: draw.pick(nodes, 'pause', i),
    at: draw.between(1, span, 'pause-at', i),
    for: draw.between(longest / 5, longest, 'pause-for', i),
  }));

/** Individual links that stall for a while in the first 300 ms. On a FIFO link, all later messages wait too. */
export const holds = (draw: Draw, nodes: readonly NodeId[], count: number, longest: number): MessageFilter[] =>
  Array.from({ length: nodes.length < 2 ? 0 : count }, (_, i) => {
    const from = draw.pick(nodes, 'hold-from', i);
    const others = nodes.filter((node) => node !== from);
    const at = draw.between(0, 300, 'hold-at', i);
    const until = at + draw.between(longest / 5, longest, 'hold-for', i);
    return { from, to: draw.pick(others, 'hold-to', i), window: [at, until], then: { kind: 'hold', until } };
  });

/**
 * A world in which clocks start at arbitrary values, run at different rates (half of them at the limit that κ allows)
 * and occasionally change rate. Each arc has its own μ. All clocks are read at the same instants, some of them close
 * together.
 */
export function drifting(draw: Draw, nodes: readonly NodeId[], arcs: readonly Arc[]): WorldPlan {
  const kappa = within(draw, promises.kappa, 'kappa');
  const tau = within(draw, promises.tau, 'tau');
  const xi = within(draw, promises.xi, 'xi');
  const links = arcs.map(([from, to], i) => ({ from, to, least: within(draw, promises.mu, 'mu', i) }));
  const options = (node: NodeId): PhysicalOptions => ({
    neighbours: arcs.filter(([from]) => from === node).map(([, to]) => to),
    tau,
    mu: Object.fromEntries(links.filter(({ to }) => to === node).map(({ from, least }) => [from, least])),
    xi,
    kappa,
  });
  const settled = settledAt(networkOf(Object.fromEntries(nodes.map((node) => [node, { ...options(node) }]))));
  /** Enough for 200 messages. Only small graphs can afford many rounds. */
  const rounds = nodes.length <= 2 && draw.chance('long') < 0.15 ? 300 : 210 / Math.max(arcs.length, 1);
  const until = Math.ceil(Math.max(settled + 4 * tau, rounds * tau));
  const rate = (...key: (string | number)[]): number => {
    const u = draw.chance('rate', ...key);
    const deviation = u < 0.25 ? -1 : u < 0.5 ? 1 : 4 * u - 3;
    return 1 + 0.99 * kappa * deviation;
  };
  const offset = (place: number): number =>
    draw.chance('together', place) < 0.5
      ? draw.between(0, 20 * tau, 'offset', place)
      : draw.unusual('clock offset', within(draw, promises.start, 'start', place), 0);
  const moments = Array.from({ length: 6 }, (_, i) => draw.between(i < 3 ? 1 : settled, until - tau, 'read', i));
  // The start shows the clocks before any message, and the bound is hardest to meet when it first applies.
  const reads = [0, Math.ceil(settled), ...moments.flatMap((at) => [at, at + tau / 20])].flatMap((at) =>
    nodes.map((node) => ({ at, node })),
  );
  // One process is read until the very end, so often that a timer that every request resets never fires.
  const asked = draw.pick(nodes, 'restless');
  for (let at = until - 4 * tau; at < until; at += tau / 3) reads.push({ at, node: asked });
  const ids = textsOf(draw, promises.ids, reads.length, (place) => `r${place + 1}`, 'reads');
  return {
    nodes: nodes.map((id, place) => ({
      id,
      role: 'process',
      options: options(id),
      clock: { offset: offset(place), rate: rate(place) },
    })),
    network: {
      delay: 1,
      // Delays must be less than μ + ξ, so leave out the last microsecond.
      filters: links.map(({ from, to, least }) => ({
        from,
        to,
        then: { kind: 'deliver', delay: [least, least + xi - 0.001] },
      })),
    },
    faults: Array.from({ length: 6 }, (_, i) => ({
      kind: 'clock',
      node: draw.pick(nodes, 'drifting', i),
      at: draw.between(1, until, 'drift-at', i),
      rate: rate('again', i),
    })),
    requests: reads.map(({ at, node }, i) => ({ at, node, request: { type: 'read', id: ids[i] ?? '' } })),
    until,
  };
}
