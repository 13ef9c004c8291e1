/**
 * This lab's public tests. Their rules are in `rules/`, and the words of their scripts in `worlds/script-words.ts`.
 * `npx lockstep grade 06` also runs hidden tests, which check the same rules with more schedules. Your servers are s1,
 * s2, …; the test simulates p1, p2, ….
 */
import { script, type Test, times } from '#course';
import * as raft from './index.ts';

const { ask, crash, heal, isolate, reboot, restart, wait } = script;
const { append, cas, commits, emptying, gets, expectApplied, put, read, servers, settles } = raft;

const leader = raft.scriptedLeader('p1', 2, [1, 2, 2]);
const command = put('ann', 1, 'a');

export const publicTests: readonly Test[] = [
  raft.partA.scenario({
    id: 'first-entries',
    title:
      'a follower receives an entry, then one too far ahead, then the missing ones, and is told that all are committed',
    ownRule: raft.consistencyCheck,
    properties: [raft.entriesStored, raft.followerCommit, raft.appliedInOrder],
    world: raft.reliable(servers([{}], 2)),
    script: [
      leader.sendsEntries(0, 1),
      leader.sendsEntries(2, 3),
      leader.sendsEntries(1, 3, 1),
      leader.sendsEntries(3, 3, 3),
    ],
  }),

  raft.partA.scenario({
    id: 'first-command',
    title: 'a client sends a command to a follower, and then to the leader of three servers',
    ownRule: raft.appliedInTheEnd,
    world: raft.reliable(servers([{}, {}, {}])),
    script: [
      settles('s1'),
      ask('s2', command),
      wait(1),
      ask('s1', command),
      ['s1', 's2', 's3'].map((node) => expectApplied(node, command)),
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
    ownRule: raft.ofInterface,
    liveness: raft.appliedInTheEnd,
  }),

  raft.partA.scenario({
    ...raft.longBacklog,
    ownRule: raft.interfaceFollowed,
    world: raft.reliable(servers([{ term: 1, log: raft.backlog }, { term: 1, log: raft.backlog }, {}])),
  }),

  raft.partA.scenario({
    ...raft.oldRequests,
    ownRule: raft.ofInterface,
    world: raft.reliable(servers([{ term: 2 }], 2)),
  }),

  raft.partB.scenario({
    id: 'follower-returns',
    title: 'a follower misses two commands while it is down; later it restarts again',
    ownRule: raft.followerRepaired,
    world: raft.reliable(servers([{}, {}, {}])),
    script: [
      settles('s1'),
      crash('s3'),
      commits('s1', put('bob', 1, 'b')),
      commits('s1', command),
      wait(raft.MOMENT),
      restart('s3'),
      expectApplied('s3', command, raft.REPAIR),
      wait(2 * raft.INTERVAL),
      isolate('s2'),
      reboot('s3'),
      raft.catchesUp('s3', 2, raft.PATIENCE), // with a durable store, it has nothing to apply
    ],
  }),

  raft.partC.scenario({
    id: 'each-operation',
    title: 'one client puts, appends, compares and swaps, and reads',
    ownRule: raft.clientsAnswered,
    properties: [raft.storeOperations, raft.replyAfterApply, raft.readsWithoutWrites],
    world: raft.reliable(servers([{}, {}, {}])),
    script: [
      settles('s1'),
      gets('s1', append('ann', 1, 'a')),
      gets('s1', append('ann', 2, 'b')),
      gets('s1', cas('ann', 3, 'a', 'c')),
      gets('s1', read('ann', 4)),
      gets('s1', put('ann', 5, 'd')),
      gets('s1', cas('ann', 6, 'd', 'e')),
      gets('s1', read('ann', 7)),
      gets('s1', read('ann', 8, 'y')),
      gets('s1', cas('ann', 9, '', 'f', 'y')),
    ],
  }),

  raft.partC.scenario({
    id: 'read-with-backlog',
    title: 'a client reads while a follower lacks several batches of committed entries',
    ownRule: raft.readConfirmed,
    world: raft.reliable(servers([[1, 1, 1], [1, 1, 1], []].map((log) => ({ term: 1, log, maxEntries: 2 })))),
    script: [
      raft.returnsToBacklog(times(3, (i) => [ask('s1', read(`c${i + 1}`, 1)), wait(raft.DELAY)])),
      raft.asks('s1', read('bob', 1)),
    ],
  }),

  raft.oldRoundRefused(raft.partC.scenario),

  raft.partD.scenario({
    id: 'first-snapshot',
    title: 'a lone server receives enough commands for a snapshot, and restarts; a client retries its command',
    ownRule: raft.snapshotComplete,
    properties: [raft.logCompacted, raft.snapshotDurable],
    world: raft.reliable(servers([{ compactAfter: 2 }])),
    script: [
      settles('s1'),
      raft.asks('s1', append('ann', 1, 'a')),
      times(5, (i) => raft.asks('s1', append('bob', i + 1, 'b'))),
      reboot('s1'),
      settles('s1'),
      raft.asks('s1', append('ann', 1, 'a')),
      times(2, (i) => raft.asks('s1', append('cy', i + 1, 'c'))),
      raft.asks('s1', read('ann', 2)),
    ],
  }),

  raft.partD.scenario({
    id: 'emptied-key',
    title: 'a follower is cut off while a key is emptied; it returns without a restart, and more commands follow',
    ownRule: raft.snapshotComplete,
    world: raft.reliable(servers(Array(3).fill({ compactAfter: 1 }))),
    script: [
      raft.leads('s1'),
      raft.asks('s1', raft.put('ann', 1, 'a')),
      wait(2 * raft.INTERVAL),
      isolate('s2'),
      times(3, (i) => raft.asks('s1', raft.put('bob', i + 1, ''))),
      heal(),
      wait(2 * raft.INTERVAL),
      times(3, (i) => raft.asks('s1', raft.put('cy', i + 1, 'c', 'y'))),
      wait(2 * raft.INTERVAL),
    ],
  }),

  raft.partD.scenario({
    id: 'key-left-out',
    title: 'a follower receives a snapshot that omits an emptied key, and then enough entries for one of its own',
    ownRule: raft.snapshotComplete,
    world: raft.reliable(servers([{ compactAfter: 1 }], 2)),
    script: [emptying.append(0, 1, 1), emptying.snapshot(2), emptying.append(2, 5, 5)].map((it) => raft.says('p1', it)),
  }),

  raft.partD.scenario({
    id: 'old-snapshots',
    title: 'a server receives snapshots from the leader of an earlier term',
    ownRule: raft.earlierRules.safety,
    world: raft.reliable(servers([{ term: 2, compactAfter: 1 }], 2)),
    script: raft.fromOldLeader([emptying.snapshot(1)]),
  }),
];
