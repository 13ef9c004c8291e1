/** Lab 08's hidden tests: more of the public storms' worlds, and storms against played peers. */
import { type NodePlan, pinned, steps, unscored } from '#course';
import * as redis from '#lab/08-redis';
import { playedCluster } from './played-cluster.ts';
import { playedSentinels } from './played-sentinels.ts';

const { judging, idsOf, stormOf, PERIOD } = redis;

const storms = [
  stormOf('A', 'more-replication', 80),
  stormOf('B', 'more-sentinels', 15),
  stormOf('C', 'more-clusters', 12),
  stormOf('D', 'more-moves', 20),
  redis.partB.storm({
    id: 'played-sentinels',
    title: 'one sentinel among played servers and sentinels',
    seeds: 260,
    world: playedSentinels,
    properties: judging('B', ...idsOf('B').filter((id) => id !== 'one-master')),
  }),
  redis.partC.storm({
    id: 'played-cluster',
    title: 'one master or replica among played nodes',
    seeds: 180,
    world: playedCluster,
    // A played master has no history that part A's rules could compare with.
    properties: idsOf('C').flatMap((id) => (redis.rules[id].kind === 'always' ? redis.rules[id] : [])),
  }),
];

/** Worlds that expose rare mistakes. Variants depend on them, so choose them again if a generator changes. */
const rare: Record<string, number[]> = {
  'more-replication': [15, 24, 59, 126, 211, 270],
  'more-sentinels': [1],
  'more-clusters': [4, 7],
  'more-moves': [7, 10],
  'played-sentinels': [56, 94, 202, 228, 249, 288, 300, 311],
  'played-cluster': [9, 25, 44, 134, 252, 275, 350, 436],
};

/** Some mistakes show only after a counter or a list has had time to grow. */
const longOutage = (part: typeof redis.partB, nodes: NodePlan[], ending: 'one-master' | 'one-owner') =>
  part.scenario({
    id: `${ending}-after-long-outage`,
    title: 'a master runs for 50 periods, and is down for 120',
    ownRule: redis.rules[ending],
    properties: judging(ending === 'one-master' ? 'B' : 'C', ending),
    world: redis.calm(nodes, 185),
    script: [steps.wait(50 * PERIOD), steps.crash('a1'), steps.wait(120 * PERIOD), steps.restart('a1')],
  });

const three = ['a1', 'a2', 'a3'];
const shards = redis.shardsOf([3, 1, 1]);
const observed = redis.cluster(shards, { slots: redis.slotTable(shards, 7) });
const claims = (from: string, owner: string, epoch: number, slots: number[]) => {
  const gossip = { claim: { owner, epoch, slots }, currentEpoch: epoch, offset: 0, suspects: [] };
  return [steps.ask(from, redis.send('a3', { type: 'heartbeat', ...gossip })), steps.wait(1)];
};

const scenarios = [
  longOutage(redis.partB, [...redis.servers(three), ...redis.sentinels(1, three)], 'one-master'),
  longOutage(redis.partC, redis.cluster(redis.shardsOf([2, 1, 1])), 'one-owner'),
  redis.partD.scenario({
    id: 'claims-cross',
    title: "after a move, the source's new claims arrive before the target's",
    ownRule: unscored(redis.rules['newest-claim-wins']),
    properties: judging('D'),
    world: redis.calm(
      observed.map((it) => (it.id === 'a3' ? it : redis.scripted(it.id))),
      1,
    ),
    // Slots 0 and 6 have moved from a to b.
    script: [
      ...claims('a1', 'a1', 5, [3]),
      ...claims('a2', 'a1', 1, [0, 3, 6]),
      ...claims('a2', 'a2', 6, [3]),
      ...claims('b1', 'b1', 4, [0, 1, 4, 6]),
    ],
  }),
];

export const hiddenTests = [
  ...storms,
  ...scenarios,
  ...storms.flatMap((storm) => (rare[storm.id] ?? []).map((number) => pinned(storm, number))),
];
