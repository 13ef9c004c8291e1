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

/** Below every timeout, about a timeout, and far beyond. */
const durations = [1.2 * PERIOD, 3.5 * PERIOD, 10 * PERIOD];

interface Lasting {
  readonly nodes: readonly NodePlan[];
  readonly master: NodeId;
  readonly condition: Condition;
  readonly start: number;
  readonly ms: number;
  readonly patience: number;
}

/** A client writes and WAITs in turn, until a little after the condition has ended. */
function worldOf({ nodes, master, condition, start, ms, patience }: Lasting) {
  const load = conditions.steadyLoad(0.45 * PERIOD, (nth) => ({
    node: master,
    request: nth % 3 === 2 ? redis.waitCommand(nth, 2, PERIOD) : redis.set(nth, redis.keyOf(0, nth)),
  }));
  const end = start + ms;
  const healAt = end + PERIOD;
  const plan = convergingPlan(nodes, healAt, patience);
  return { plan: disturbed(plan, condition.during(start, end), load.during(start, healAt)) };
}

const replicas = redis.partA.sweep({
  id: 'troubled-replication',
  title: 'a client keeps writing while a server is slow, cut off, paused or down',
  properties: allRulesOf('A'),
  dimensions: {
    condition: ['a', 'b'].flatMap(troublesOf),
    ms: durations,
    'maxLag in periods': endsOf(promises.maxLag),
  },
  world: ({ 'maxLag in periods': periods, ...rest }) =>
    worldOf({
      ...rest,
      nodes: redis.servers(['a', 'b', 'c'], { minReplicas: 2, maxLag: periods * PERIOD }),
      master: 'a',
      start: 2.5 * PERIOD,
      patience: IN_THE_END_OF_A,
    }),
});

const sentinels = redis.partB.sweep({
  id: 'troubled-sentinels',
  title: 'a client keeps writing while the master or a sentinel is slow, cut off, paused or down',
  properties: allRulesOf('B'),
  dimensions: { condition: ['a', 's1'].flatMap(troublesOf), ms: durations.slice(1) },
  world: (it) =>
    worldOf({
      ...it,
      nodes: [...redis.servers(['a', 'b']), ...redis.sentinels(2, ['a', 'b'], { quorum: 1 })],
      master: 'a',
      start: 1.5 * PERIOD,
      patience: redis.IN_THE_END,
    }),
});

const cluster = redis.partC.sweep({
  id: 'troubled-cluster',
  title: 'a client keeps writing while a master is slow, cut off, paused or down',
  properties: allRulesOf('C'),
  dimensions: { condition: ['a1', 'b1'].flatMap(troublesOf), ms: durations.slice(1) },
  world: (it) =>
    worldOf({ ...it, nodes: redis.clusterOf([2, 1, 1]), master: 'a1', start: 4 * PERIOD, patience: redis.IN_THE_END }),
});

export const lastingConditions = [replicas, sentinels, cluster];
