/** Sweeps in which all nodes are the student's, and one is slow, cut off, paused or down. Times are in ms. */
import { type Condition, conditions, disturbed, endsOf, type NodeId, type NodePlan } from '#course';
import * as redis from '#lab/08-redis';
import { promises } from '../../../../labs/08-redis/tests/worlds/domain.ts';
import { allRulesOf, convergingPlan, IN_THE_END_OF_A } from './common.ts';

const { PERIOD } = redis;

const troublesOf = (node: NodeId): Condition[] => [
  conditions.slow(node, 0.4 * PERIOD),
  conditions.slow(node, 1.3 * PERIOD),
  conditions.cut({ from: node }),
  conditions.cut({ to: node }),
  conditions.paused(node),
  conditions.down(node),
];

interface Lasting {
  readonly nodes: readonly NodePlan[];
  readonly master: NodeId;
  readonly condition: Condition;
  readonly start: number;
  readonly ms: number;
  readonly patience: number;
}

/** A client writes and WAITs in turn: steadily towards the end of the condition, and faster just after it. */
function worldOf({ nodes, master, condition, start, ms, patience }: Lasting) {
  const load = (every: number, firstId: number) =>
    conditions.steadyLoad(every, (nth) => {
      const id = firstId + nth;
      return {
        node: master,
        request: nth % 3 === 2 ? redis.waitCommand(id, 2, PERIOD) : redis.set(id, redis.keyOf(0, id)),
      };
    });
  const end = start + ms;
  const healAt = end + PERIOD;
  return {
    plan: disturbed(
      convergingPlan(nodes, healAt, patience),
      condition.during(start, end),
      load(0.45 * PERIOD, 0).during(Math.max(start, end - 4 * PERIOD), end),
      load(0.1 * PERIOD, 100).during(end, healAt),
    ),
  };
}

const replicas = redis.partA.sweep({
  id: 'troubled-replica',
  title: 'a master needs both replicas, and one is slow, cut off, paused or down',
  properties: allRulesOf('A'),
  dimensions: { condition: troublesOf('b'), 'maxLag in periods': endsOf(promises.maxLag) },
  world: ({ condition, 'maxLag in periods': periods }) =>
    worldOf({
      nodes: redis.servers(['a', 'b', 'c'], { minReplicas: 2, maxLag: periods * PERIOD }),
      master: 'a',
      condition,
      start: 1.5 * PERIOD,
      // The load begins before the replica's last report expires, and ends when no design may count that any more.
      ms: (periods + 3) * PERIOD,
      patience: IN_THE_END_OF_A,
    }),
});

const sentinel = redis.partB.sweep({
  id: 'long-troubles',
  title: "a sentinel's master is slow, cut off, paused or down for 120 periods",
  properties: allRulesOf('B'),
  dimensions: { condition: troublesOf('a') },
  world: ({ condition }) =>
    worldOf({
      nodes: redis.withSentinels(1, ['a', 'b']),
      master: 'a',
      condition,
      start: 1.5 * PERIOD,
      ms: 120 * PERIOD,
      patience: redis.IN_THE_END,
    }),
});

const cluster = redis.partC.sweep({
  id: 'troubled-master',
  title: 'a master of a cluster is slow, cut off, paused or down for longer than any timeout',
  properties: allRulesOf('C'),
  dimensions: { condition: troublesOf('a1'), 'nodeTimeout in periods': endsOf(promises.nodeTimeout) },
  world: ({ condition, 'nodeTimeout in periods': periods }) =>
    worldOf({
      nodes: redis.clusterOf([1, 1, 1], { nodeTimeout: periods * PERIOD }),
      master: 'a1',
      condition,
      start: 3 * PERIOD,
      ms: (periods + 5) * PERIOD,
      patience: redis.IN_THE_END,
    }),
});

export const lastingConditions = [replicas, sentinel, cluster];
