/** Worlds without faults, and with a random mix of them. */
import {
  type Draw,
  type Fault,
  filters,
  type Json,
  type MessageFilter,
  type NodeId,
  type PlannedWorld,
  times,
  type WorldPlan,
} from '#course';
import { askAll, owed, type Requests } from './requests.ts';
import { sites } from './sites.ts';

/** Sites that exchange when the world says so, and a network that loses nothing. */
export const calm = (
  ids: readonly NodeId[],
  options: { readonly [name: string]: Json },
  plan: Partial<WorldPlan> & Pick<WorldPlan, 'until'>,
  requests: Requests = [],
): PlannedWorld => ({
  plan: { nodes: sites(ids, { cycles: 'world', period: 10, ...options }), network: { delay: 5 }, ...plan },
  workload: owed(requests),
});

interface FaultMix {
  /** The length of a cycle in ms. All other fault timings are proportional to it. */
  readonly period: number;
  /** Upper bounds. */
  readonly crashes: number;
  readonly partitions: number;
  /** Faults start before this time, in ms. */
  readonly before: number;
  /** What every site is asked for at the end, and when. */
  readonly keys: readonly string[];
  readonly askedAt: number;
}

/**
 * Each run has its own mix of lost, duplicated and reordered messages, crashes and cut links, until the world heals.
 */
export function faulty(draw: Draw, plan: Omit<WorldPlan, 'network'>, mix: FaultMix): PlannedWorld {
  const { period, keys, askedAt } = mix;
  const ids = plan.nodes.map(({ id }) => id);
  const has = (kind: string) => draw.chance('has', kind) < 0.7;
  const networkFaults: MessageFilter[] = [
    filters.drop({ chance: has('loss') ? draw.between(0.05, 0.3, 'loss') : 0 }),
    filters.duplicate({ chance: has('doubles') ? 0.1 : 0 }, [0, 8 * period]),
    filters.reorder({ chance: has('overtaking') ? 0.1 : 0 }, [period / 2, 10 * period]),
  ];
  // A status is read only after a handler, and a site's last one may be a whole cycle ago, so wake it before observing
  // it.
  const wakeUps = (plan.observe ?? []).flatMap((at) => askAll(at - 1, ids, keys.slice(0, 1)));
  const countOf = (kind: 'crashes' | 'partitions') => (has(kind) ? mix[kind] : 0);
  return {
    plan: {
      ...plan,
      network: {
        delay: [period / 20, (period * 2) / 5],
        filters: networkFaults.filter(({ chance }) => chance !== 0),
      },
      faults: [
        ...times(countOf('crashes'), (i) => drawCrash(draw, ids, i, mix)),
        ...times(countOf('partitions'), (i) => drawPartition(draw, ids, i, mix)).flat(),
      ],
    },
    workload: owed([...askAll(askedAt, ids, keys), ...wakeUps]),
  };
}

/** Inside a handler or between two. */
const drawCrash = (draw: Draw, nodes: readonly NodeId[], i: number, { period, before }: FaultMix): Fault => ({
  kind: 'crash',
  node: draw.pick(nodes, 'crash', i),
  at: draw.between(1, before, 'crash-at', i),
  ...(draw.chance('inside', i) < 0.7 ? { u: draw.chance('effects', i), waitMs: 6 * period } : {}),
  restartAfter: draw.between(period / 2, 15 * period, 'restart', i),
});

/** A partition into two sides, sometimes one-way. Returns none if all sites fall on one side. */
function drawPartition(draw: Draw, nodes: readonly NodeId[], i: number, { before }: FaultMix): readonly Fault[] {
  const left = nodes.filter((node) => draw.chance('side', i, node) < 0.5);
  const right = nodes.filter((node) => !left.includes(node));
  if (left.length === 0 || right.length === 0) return [];
  return [
    {
      kind: 'partition',
      at: draw.between(1, before, 'cut-at', i),
      for: draw.between(before / 10, before / 2, 'cut-for', i),
      sides: [left, right],
      oneWay: draw.chance('one-way', i) < 0.4,
    },
  ];
}
