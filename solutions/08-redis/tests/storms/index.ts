/** Hidden storms of lab 08. In a module of their own, they keep their cached results when a scenario changes. */
import { pinned, type Storm, withOldMessages } from '#course';
import * as redis from '#lab/08-redis';
import { playedCluster } from './played-cluster.ts';
import { playedSentinels } from './played-sentinels.ts';

const { judging, idsOf, stormOf } = redis;

const replication = stormOf({ part: 'A', id: 'more-replication', seeds: 56 });
const sentinels = stormOf({ part: 'B', id: 'more-sentinels', seeds: 10 });
const clusters = stormOf({ part: 'C', id: 'more-clusters', seeds: 8 });
const moves = stormOf({ part: 'D', id: 'more-moves', seeds: 10 });
export const oneSentinel = redis.partB.storm({
  id: 'played-sentinels',
  title: 'one sentinel among played servers and sentinels',
  seeds: 120,
  world: playedSentinels,
  // A slow sentinel rarely completes a failover in these short runs, so `first-failover` earns the points for that.
  properties: judging('B', ...idsOf('B').filter((id) => id !== 'one-master' && id !== 'failover-in-time')),
});
export const oneNode = redis.partC.storm({
  id: 'played-cluster',
  title: 'one master or replica among played nodes',
  seeds: 120,
  world: playedCluster,
  // A played master has no history that part A's rules could compare with.
  properties: idsOf('C').flatMap((id) => (redis.rules[id].kind === 'always' ? redis.withClauses(id) : [])),
});

export const storms = [replication, sentinels, clusters, moves, oneSentinel, oneNode];

const replaying = (storm: Storm): Storm => ({
  ...storm,
  title: `${storm.title}; old messages arrive again`,
  world: (draw, has) => withOldMessages(draw, storm.world(draw, has)),
});

export const oldMessages = [
  stormOf({ part: 'A', id: 'old-streams', seeds: 8 }),
  stormOf({ part: 'B', id: 'old-failovers', seeds: 3 }),
  stormOf({ part: 'C', id: 'old-elections', seeds: 3 }),
].map(replaying);

export const disturbedMoves: Storm = {
  ...stormOf({ part: 'D', id: 'disturbed-moves', seeds: 4 }),
  title: 'the source and the target of a move each lose a node, and old messages of the move arrive again',
  world: redis.disturbedMove,
};

/**
 * Worlds that expose rare mistakes, each with one variant that fails in it. `evidence/variants.diff` names most of them
 * as the test that must catch a variant, so choose them again if a generator changes.
 */
export const pinnedWorlds = [
  pinned(replication, 15), // lag-never-expires: counts every replica that has ever reported
  pinned(replication, 24), // stream-of-any-history: checks only the offset of a stream
  pinned(replication, 59), // backlog-survives-snapshot: keeps its backlog after loading a snapshot
  pinned(replication, 126), // id-counter-lazy: reuses a replication ID after a crash
  pinned(replication, 211), // reports-outlive-reign: keeps the reports from its last reign
  pinned(replication, 270), // copies-former-master: accepts an answer from a server that it no longer follows
  pinned(clusters, 4), // sibling-not-followed: keeps following the old master when another replica wins
  pinned(clusters, 7), // flags-itself: believes a fail message about itself
  pinned(moves, 10), // target-does-not-wait: confirms a key before its replicas have it
  pinned(oneSentinel, 56), // opinions-outlive-master: keeps the opinions about the previous master
  pinned(oneSentinel, 94), // old-votes-count: counts votes from an earlier attempt
  pinned(oneSentinel, 202), // opinions-never-withdrawn: ignores a sentinel that changes its mind
  pinned(oneSentinel, 228), // silence-outlives-master: lets the timer for the old master's silence run on
  pinned(oneSentinel, 249), // announces-current-epoch: does not announce the epoch that it won
  pinned(oneSentinel, 288), // any-master-confirms: takes any new master for the one that it promoted
  pinned(oneSentinel, 300), // announces-and-forgets: never repeats the order to become the master
  pinned(oneSentinel, 311), // opinions-never-expire: counts opinions of any age
  pinned(oneNode, 9), // no-wait-after-rejoining: serves as soon as a partition has healed
  pinned(oneNode, 25), // claims-current-epoch: does not claim with the epoch that it won
  pinned(oneNode, 44), // election-outlives-master: wins with late votes after another replica has taken over
  pinned(oneNode, 134), // flags-itself: believes a fail message about itself
  pinned(oneNode, 252), // boots-with-majority: assumes after a boot that it has a majority
  pinned(oneNode, 275), // reports-never-expire: counts failure reports of any age
  pinned(oneNode, 350), // update-leaves-epoch: does not raise currentEpoch to the epoch of a claim
  pinned(oneNode, 436), // claim-stored-in-pieces: stores a claim with one write for each slot
];
