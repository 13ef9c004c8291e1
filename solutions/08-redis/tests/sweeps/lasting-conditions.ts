/** Sweeps in which all nodes are the student's, and one is slow, cut off, paused or down. Times are in ms. */
import { type Condition, conditions, disturbed, endsOf, type NodeId, type NodePlan } from '#course';
import * as redis from '#lab/08-redis';
import { allRulesOf, convergingPlan, IN_THE_END_OF_A } from './common.ts';

const { promises, PERIOD } = redis;

const outagesOf = (node: NodeId): Condition[] => [
  conditions.cut({ from: node }),
  conditions.cut({ to: node }),
  conditions.paused(node),
  conditions.down(node),
];

/** A round trip then takes a fraction of a period, nearly one, more than one, and more than the shortest timeout. */
const DELAYS = [0.15, 0.45, 0.7, 1.3].map((periods) => periods * PERIOD);

/** One of `slow` is slow just when the others depend on it. */
const slowWhileDown = (slow: readonly NodeId[], down: NodeId): Condition[] =>
  slow.flatMap((node) => DELAYS.map((delay) => conditions.both(conditions.slow(node, delay), conditions.down(down))));

interface Lasting {
  readonly nodes: readonly NodePlan[];
  /** The server that a client talks to. */
  readonly server: NodeId;
  readonly condition: Condition;
  /** These two are in periods. */
  readonly start: number;
  readonly length: number;
  readonly patience?: number;
}

/** The client writes and WAITs in turn: steadily towards the end of the condition, and faster just after it. */
function worldOf({ nodes, server, condition, start, length, patience = redis.IN_THE_END }: Lasting) {
  const load = (every: number, firstId: number) =>
    conditions.steadyLoad(every, (nth) => {
      const id = firstId + nth;
      const request = nth % 3 === 2 ? redis.waitCommand(id, 1, PERIOD) : redis.set(id, redis.keyOf(0, id));
      return { node: server, request };
    });
  const end = (start + length) * PERIOD;
  const healAt = end + PERIOD;
  return {
    plan: disturbed(
      convergingPlan(nodes, healAt, patience),
      condition.during(start * PERIOD, end),
      load(0.45 * PERIOD, 0).during(end - 4 * PERIOD, end),
      load(0.1 * PERIOD, 100).during(end, healAt),
    ),
  };
}

const replicas = redis.partA.sweep({
  id: 'replica-outages',
  title: 'a master needs both replicas, and one is cut off, paused or down, perhaps while a server is slow',
  properties: allRulesOf('A'),
  dimensions: {
    condition: [...outagesOf('b'), ...slowWhileDown(['a', 'b'], 'c')],
    'maxLag in periods': endsOf(promises.maxLag),
  },
  world: ({ condition, 'maxLag in periods': periods }) =>
    worldOf({
      nodes: redis.servers(['a', 'b', 'c'], { backlog: 1, minReplicas: 2, maxLag: periods * PERIOD }),
      server: 'a',
      condition,
      start: 1.5,
      // The load begins before a last report expires, and ends when no design may count that any more.
      length: periods + 3,
      patience: IN_THE_END_OF_A,
    }),
});

const longOutages = redis.partB.sweep({
  id: 'long-outages',
  title: "a sentinel's master is cut off, paused or down for 120 periods",
  properties: allRulesOf('B'),
  dimensions: { condition: outagesOf('a') },
  world: ({ condition }) =>
    worldOf({ nodes: redis.withSentinels(1, ['a', 'b']), server: 'a', condition, start: 1.5, length: 120 }),
});

const slowFailovers = redis.partB.sweep({
  id: 'slow-failovers',
  title: 'a master is down, and its only replica or one of its two sentinels is slow',
  properties: allRulesOf('B'),
  dimensions: {
    condition: slowWhileDown(['b', 's2'], 'a'),
    options: [
      { name: 'the shortest downAfter, and a quorum of 1', periods: promises.downAfter.from, quorum: 1 },
      { name: 'the longest downAfter, and a quorum of 2', periods: promises.downAfter.to, quorum: 2 },
    ],
  },
  world({ condition, options: { periods, quorum } }) {
    const servers = redis.servers(['a', 'b'], { backlog: 1 });
    const sentinels = redis.sentinels(2, ['a', 'b'], { quorum, downAfter: periods * PERIOD });
    return worldOf({ nodes: [...servers, ...sentinels], server: 'b', condition, start: 0.5, length: periods + 5 });
  },
});

const masterOutages = outagesOf('a1');

const cluster = redis.partC.sweep({
  id: 'master-outages',
  title: "a cluster's master is cut off, paused or down, perhaps while its replica or a voter is slow",
  properties: allRulesOf('C'),
  dimensions: {
    condition: [...masterOutages, ...slowWhileDown(['a2', 'b1'], 'a1')],
    'nodeTimeout in periods': endsOf(promises.nodeTimeout),
  },
  skips: ({ condition, 'nodeTimeout in periods': periods }) =>
    masterOutages.includes(condition) && periods > promises.nodeTimeout.from,
  world: ({ condition, 'nodeTimeout in periods': periods }) =>
    worldOf({
      nodes: redis.clusterOf([2, 1, 1], { backlog: 1, minReplicas: 1, nodeTimeout: periods * PERIOD }),
      server: masterOutages.includes(condition) ? 'a1' : 'a2',
      condition,
      start: 2,
      length: periods + 5,
    }),
});

export const lastingConditions = [replicas, longOutages, slowFailovers, cluster];
