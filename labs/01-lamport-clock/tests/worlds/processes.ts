/** The processes of a world, the worlds of hand-written schedules, and the faults that storms draw. */
import {
  type Draw,
  type Fault,
  filters,
  type MessageFilter,
  type NodeId,
  type PlannedWorld,
  textsOf,
  times,
  type Workload,
  type WorldPlan,
  within,
} from '#course';
import { promises } from './domain.ts';

export const processes = (nodes: readonly NodeId[]) => nodes.map((id) => ({ id, role: 'process' }));

/** `p1 … pN` */
export const named = (count: number): NodeId[] => times(count, (i) => `p${i + 1}`);

/** The number of processes in a storm: rarely just one, and often the maximum that the domain allows. */
export const sizeOf = (draw: Draw): number =>
  draw.chance('alone') < 0.02 ? 1 : within(draw, { from: 2, to: promises.processes.to }, 'size');

/** Ids of any form, shuffled out of string order. */
export function anyIds(draw: Draw, count: number): NodeId[] {
  const ids = textsOf(draw, promises.processIds, count, (index) => `n${index + 2}`, 'ids');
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

/** Stop-the-world pauses, anywhere in the first `span` ms. */
export const pauses = (draw: Draw, nodes: readonly NodeId[], count: number, span: number, longest: number): Fault[] =>
  times(count, (i) => ({
    kind: 'pause',
    node: draw.pick(nodes, 'pause', i),
    at: draw.between(1, span, 'pause-at', i),
    for: draw.between(longest / 5, longest, 'pause-for', i),
  }));

/** Individual links that stall for a while in the first 300 ms. On a FIFO link, all later messages wait too. */
export const holds = (draw: Draw, nodes: readonly NodeId[], count: number, longest: number): MessageFilter[] =>
  times(nodes.length < 2 ? 0 : count, (i) => {
    const from = draw.pick(nodes, 'hold-from', i);
    const others = nodes.filter((node) => node !== from);
    const at = draw.between(0, 300, 'hold-at', i);
    const until = at + draw.between(longest / 5, longest, 'hold-for', i);
    return filters.holdUntil({ from, to: draw.pick(others, 'hold-to', i), window: [at, until] }, until);
  });
