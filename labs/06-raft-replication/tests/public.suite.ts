/**
 * This lab's public tests. Their rules are in `rules/`, and their steps in `rules/scripts.ts`. `npx lockstep grade 06`
 * also runs hidden tests, which check the same rules with more schedules. Your servers are s1, s2, …; the test
 * simulates p1, p2, ….
 */
import { script, type Test } from '#course';
import * as raft from './index.ts';

const { append, cas, commits, emptying, gets, mustApply, put, read, servers, settles } = raft;

const leader = raft.scriptedLeader('p1', 2, [1, 2, 2]);
const command = put('ann', 1, 'a');

export const publicTests: readonly Test[] = [
  raft.partA.scenario({
    id: 'first-entries',
    title:
      'a follower receives an entry, then one too far ahead, then the missing ones, and is told that all are committed',
    about: raft.consistencyCheck,
    also: [raft.entriesStored, raft.followerCommit, raft.appliedInOrder],
    nodes: servers([{}], 2),
    script: [...leader.sends(0, 1), ...leader.sends(2, 3), ...leader.sends(1, 3, 1), ...leader.sends(3, 3, 3)],
  }),

  raft.partA.scenario({
    id: 'first-command',
    title: 'a client sends a command to a follower, and then to the leader of three servers',
    about: raft.appliedInTheEnd,
    nodes: servers([{}, {}, {}]),
    script: [
      ...settles('s1'),
      script.ask('s2', command),
      script.wait(1),
      script.ask('s1', command),
      ...['s1', 's2', 's3'].map((node) => mustApply(node, command)),
    ],
  }),

  raft.partA.storm({
    id: 'append-storm',
    title: 'servers pause and are cut off; messages are lost, delayed and duplicated',
    properties: raft.stormRules.A,
    seeds: 24,
    features: ['small batches', 'stored logs'],
    world: (draw) =>
      raft.stormy(draw, { timeouts: [7, 30], crashes: false, clients: 3, operations: 4, replies: false }),
  }),

  ...raft.libertyScenarios({
    scenario: raft.partA.scenario,
    cluster: (log, played) => servers([{ term: log.at(-1) ?? 0, log }], played),
    about: raft.ofInterface,
    liveness: raft.appliedInTheEnd,
  }),

  raft.partA.scenario({
    ...raft.longBacklog,
    about: raft.interfaceFollowed,
    nodes: servers([{ term: 1, log: raft.backlog }, { term: 1, log: raft.backlog }, {}]),
  }),

  raft.partA.scenario({ ...raft.oldRequests, about: raft.ofInterface, nodes: servers([{ term: 2 }], 2) }),

  raft.partB.scenario({
    id: 'follower-returns',
    title: 'a follower misses two commands while it is down; later it restarts again',
    about: raft.followerRepaired,
    nodes: servers([{}, {}, {}]),
    script: [
      ...settles('s1'),
      script.crash('s3'),
      ...commits('s1', put('bob', 1, 'b')),
      ...commits('s1', command),
      script.wait(raft.MOMENT),
      script.restart('s3'),
      mustApply('s3', command, raft.REPAIR),
      script.wait(2 * raft.INTERVAL),
      ...raft.cutOff('s2'),
      ...raft.reboots('s3'),
      raft.catchesUp('s3', 2, raft.PATIENCE), // with a durable store, it has nothing to apply
    ],
  }),

  raft.partC.scenario({
    id: 'each-operation',
    title: 'one client puts, appends, compares and swaps, and reads',
    about: raft.clientsAnswered,
    also: [raft.storeOperations, raft.replyAfterApply, raft.readsWithoutWrites],
    nodes: servers([{}, {}, {}]),
    script: [
      ...settles('s1'),
      ...gets('s1', append('ann', 1, 'a')),
      ...gets('s1', append('ann', 2, 'b')),
      ...gets('s1', cas('ann', 3, 'a', 'c')),
      ...gets('s1', read('ann', 4)),
      ...gets('s1', put('ann', 5, 'd')),
      ...gets('s1', cas('ann', 6, 'd', 'e')),
      ...gets('s1', read('ann', 7)),
      ...gets('s1', read('ann', 8, 'y')),
      ...gets('s1', cas('ann', 9, '', 'f', 'y')),
    ],
  }),

  raft.partC.scenario({
    id: 'read-with-backlog',
    title: 'a client reads while a follower lacks several batches of committed entries',
    about: raft.readConfirmed,
    nodes: servers([[1, 1, 1], [1, 1, 1], []].map((log) => ({ term: 1, log, maxEntries: 2 }))),
    script: [
      ...raft.returnsToBacklog(raft.times(3, (nth) => [script.ask('s1', read(`c${nth}`, 1)), script.wait(raft.DELAY)])),
      ...raft.asks('s1', read('bob', 1)),
    ],
  }),

  raft.oldRoundRefused(raft.partC.scenario),

  raft.partD.scenario({
    id: 'first-snapshot',
    title: 'a lone server receives enough commands for a snapshot, and restarts; a client retries its command',
    about: raft.snapshotComplete,
    also: [raft.logCompacted, raft.snapshotDurable],
    nodes: servers([{ compactAfter: 2 }]),
    script: [
      ...settles('s1'),
      ...raft.asks('s1', append('ann', 1, 'a')),
      ...raft.times(5, (seq) => raft.asks('s1', append('bob', seq, 'b'))),
      ...raft.reboots('s1'),
      ...settles('s1'),
      ...raft.asks('s1', append('ann', 1, 'a')),
      ...raft.times(2, (seq) => raft.asks('s1', append('cy', seq, 'c'))),
      ...raft.asks('s1', read('ann', 2)),
    ],
  }),

  raft.partD.scenario({
    id: 'emptied-key',
    title: 'a follower is cut off while a key is emptied; it returns without a restart, and more commands follow',
    about: raft.snapshotComplete,
    nodes: servers(Array(3).fill({ compactAfter: 1 })),
    script: [
      raft.leads('s1'),
      ...raft.asks('s1', raft.put('ann', 1, 'a')),
      script.wait(2 * raft.INTERVAL),
      ...raft.cutOff('s2'),
      ...raft.times(3, (seq) => raft.asks('s1', raft.put('bob', seq, ''))),
      ...raft.reconnect,
      script.wait(2 * raft.INTERVAL),
      ...raft.times(3, (seq) => raft.asks('s1', raft.put('cy', seq, 'c', 'y'))),
      script.wait(2 * raft.INTERVAL),
    ],
  }),

  raft.partD.scenario({
    id: 'key-left-out',
    title: 'a follower receives a snapshot that omits an emptied key, and then enough entries for one of its own',
    about: raft.snapshotComplete,
    nodes: servers([{ compactAfter: 1 }], 2),
    script: [emptying.append(0, 1, 1), emptying.snapshot(2), emptying.append(2, 5, 5)].flatMap((it) =>
      raft.says('p1', it),
    ),
  }),

  raft.partD.scenario({
    id: 'old-snapshots',
    title: 'a server receives snapshots from the leader of an earlier term',
    about: raft.earlierRules.safety,
    nodes: servers([{ term: 2, compactAfter: 1 }], 2),
    script: raft.fromOldLeader([emptying.snapshot(1)]),
  }),
];
