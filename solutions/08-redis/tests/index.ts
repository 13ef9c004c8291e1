/** Lab 08's hidden tests: more of the public storms' worlds, and storms against played peers. */
import { drawFrom, type Scenario, unscored } from '#course';
import * as redis from '#lab/08-redis';
import { playedCluster, playedSentinels } from './played-peers.ts';

const { judging, idsOf, stormOf } = redis;

const storms = [
  stormOf('A', 'more-replication', 80),
  stormOf('B', 'more-sentinels', 15),
  stormOf('C', 'more-clusters', 12),
  stormOf('D', 'more-moves', 20),
  redis.partB.storm({
    id: 'played-sentinels',
    title: 'one sentinel among played servers and sentinels',
    seeds: 180,
    world: playedSentinels,
    properties: judging('B', ...idsOf('B').filter((id) => id !== 'one-master')),
  }),
  redis.partC.storm({
    id: 'played-cluster',
    title: 'one master or replica among played nodes',
    seeds: 120,
    world: playedCluster,
    // A played master has no history that part A's rules could compare with.
    properties: idsOf('C').flatMap((id) => (redis.rules[id].kind === 'always' ? redis.rules[id] : [])),
  }),
];

/** Worlds that expose rare mistakes. Every grading runs them, whatever its seeds. Variants depend on them. */
const pinned: Record<string, number[]> = {
  'more-replication': [15, 24, 59, 126, 270],
  'more-sentinels': [1],
  'more-clusters': [7],
  'more-moves': [7, 10],
  'played-sentinels': [3, 21, 56, 96, 118, 149],
  'played-cluster': [2, 7, 24, 83, 140, 176],
};

const regressions = storms.flatMap(({ id, title, part, protocol, world, properties: scored }) =>
  (pinned[id] ?? []).map((seed): Scenario => {
    const properties = scored.map(unscored);
    const rest = { title, part, protocol, properties, ownRule: properties[0]!, script: [] };
    return { kind: 'scenario', id: `${id}-${seed}`, world: world(drawFrom(seed), () => false), ...rest };
  }),
);

export const hiddenTests = [...storms, ...regressions];
