/** Storms with clients, in which all servers are the student’s. */

import { type Test, unscored } from '#course';
import * as raft from '#lab/06-raft-replication';
import { oneLeader } from './one-leader.ts';
import { reigns } from './reigns.ts';

const { partB, partC, partD } = raft;

export const clusterStorms: readonly Test[] = [
  partB.storm({
    id: 'crash-storm',
    title: 'servers crash between any two effects, and disks are slow',
    properties: raft.stormRules.B,
    seeds: 20,
    features: ['small batches', 'stored logs'],
    world: (draw) => raft.stormy(draw, { timeouts: [8, 30], crashes: true, clients: 3, operations: 4, replies: false }),
  }),

  partC.storm({
    id: 'client-storm',
    title: 'three clients read and write through every kind of fault; replies are lost, and clients give up',
    properties: raft.stormRules.C,
    seeds: 16,
    features: ['small batches', 'stored logs'],
    world: (draw) => raft.stormy(draw, { timeouts: [6, 30], crashes: true, clients: 3, operations: 5, replies: true }),
  }),

  partC.storm({
    id: 'leader-storm',
    title:
      'one leader stays in office while its followers fail; duplicate and old requests reach it, but no client retries',
    properties: raft.stormRules.leaderC,
    seeds: 27,
    features: ['small batches', 'stored logs'],
    world: (draw) => oneLeader(draw, null),
  }),

  partC.storm({
    id: 'reign-storm',
    title: 'one server repeatedly leads, is deposed in the middle of its work, and runs into its old messages',
    properties: raft.stormRules.reignC,
    seeds: 20,
    features: ['small batches'],
    world: (draw) => reigns(draw, null),
  }),

  partC.storm({
    id: 'long-storm',
    title: 'five clients perform 200 operations through every kind of fault',
    // Without the rule that would catch it earlier, a stale read is shown as the clients saw it.
    properties: raft.stormRules.C.filter((rule) => rule !== raft.readConfirmed),
    seeds: 2,
    features: ['small batches', 'stored logs'],
    world: (draw) =>
      raft.stormy(draw, {
        timeouts: [20, 60],
        sizes: [3, 3, 3, 3, 5],
        crashes: true,
        clients: 5,
        operations: 40,
        replies: true,
      }),
  }),

  partD.storm({
    id: 'snapshot-leader-storm',
    title: 'one leader stays in office and compacts its log while clients wait and followers fail',
    properties: raft.stormRules.leaderD,
    seeds: 20,
    features: ['small batches', 'stored logs', 'snapshots'],
    world: (draw) => oneLeader(draw, draw.integer(1, 6, 'compact')),
  }),

  partD.storm({
    id: 'snapshot-reign-storm',
    title: 'one server repeatedly leads and is deposed while its snapshots are in flight',
    properties: raft.stormRules.reignD,
    seeds: 14,
    features: ['small batches', 'snapshots'],
    world: (draw) => reigns(draw, draw.pick([1, 2, 3, 5, 8], 'compact')),
  }),

  partD.storm({
    id: 'snapshot-storm',
    title: 'servers compact after a few entries, through every kind of fault',
    properties: raft.stormRules.D,
    seeds: 20,
    features: ['small batches', 'stored logs', 'snapshots'],
    world(draw) {
      const compactAfter = draw.integer(1, 6, 'compact');
      return raft.stormy(draw, {
        timeouts: [6, 30],
        crashes: true,
        clients: 3,
        operations: 7,
        replies: true,
        compactAfter,
      });
    },
  }),

  partD.storm({
    id: 'repair-storm',
    title:
      'a follower returns; while it receives entries or a snapshot, it or its leader crashes, pauses or is cut off',
    // These runs are too short to reach every goal with every design.
    properties: raft.stormRules.D.map(unscored),
    seeds: 15,
    features: ['small batches', 'stored logs', 'snapshots'],
    world: raft.interruptedRepair,
  }),
];
