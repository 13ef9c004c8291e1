/** Lab 06, part D: a follower compacts its log, installs snapshots, and crashes around both. */
import { script, type Test } from '#course';
import * as raft from '#lab/06-raft-replication';
import { crashesInTurn } from './crashes-in-turn.ts';

const { asks, cas, emptying, partD, put, says, scriptedLeader, servers, settles } = raft;
const { ask, heal, hold, reboot, wait } = script;

const follower = (log: number[] = [], compactAfter = raft.promises.compactAfter.to) =>
  servers([{ term: 1, log, compactAfter }], 2);
const leader = scriptedLeader('p1', 3, [1, 1, 2, 2, 2, 3, 3, 3]);
/** It has none of the entries of term 2. */
const successor = scriptedLeader('p1', 3, [1, 3, 3, 3, 3, 3]);

/** p1 leads term 6. Every leader so far has appended a no-op and nothing else. */
const noops = raft.messagesOf(6, [1, 2, 3, 4, 5, 6, 6, 6, 6], undefined, (index, term) =>
  index <= 6 ? { term, command: { type: 'noop' } } : raft.oldEntry(index, term),
);

const command = put('bob', 1, 'b');

export const snapshotTests: readonly Test[] = [
  /** openraft#531. */
  partD.scenario({
    id: 'entries-overtake-snapshot',
    title: 'snapshots arrive after entries beyond them, after their commit, after a newer one, and after a new term',
    ownRule: raft.snapshotInstalled,
    world: raft.reliable(follower([], 2)),
    script: [
      leader.sendsEntries(0, 5),
      leader.sendsSnapshot(3),
      leader.sendsSnapshot(2),
      leader.sendsEntries(5, 6, 5),
      leader.sendsEntries(6, 6, 6),
      leader.sendsSnapshot(5),
      leader.sendsEntries(6, 7, 7),
      says('p2', raft.heartbeat(4)),
      leader.sendsSnapshot(7),
      leader.sendsSnapshot(8),
    ],
  }),

  partD.scenario({
    id: 'commit-overtakes-snapshot',
    title: 'a follower without a snapshot of its own receives one that ends before its commitIndex',
    ownRule: raft.snapshotInstalled,
    world: raft.reliable(follower()),
    script: [leader.sendsEntries(0, 6, 5), leader.sendsSnapshot(3), leader.sendsEntries(6, 6, 6)],
  }),

  partD.scenario({
    id: 'snapshot-overtakes-entries',
    title: 'a follower receives a snapshot, then entries that it covers and some that extend beyond it',
    ownRule: raft.snapshotInstalled,
    world: raft.reliable(follower([], 2)),
    script: [
      leader.sendsSnapshot(4),
      leader.sendsEntries(0, 2),
      leader.sendsEntries(2, 6, 4),
      leader.sendsEntries(4, 8, 8),
    ],
  }),

  partD.scenario({
    id: 'snapshot-replaces-log',
    title:
      'a snapshot conflicts with a longer log; ' +
      'before and after a restart the server is asked for its vote, and campaigns',
    ownRule: raft.snapshotDurable,
    world: raft.reliable(follower([1, 1, 1, 1, 1, 1])),
    script: [
      leader.sendsSnapshot(4),
      [10, 20].map((term) => [
        says('p2', raft.requestVote(term, [1, 1, 2])),
        says('p2', raft.requestVote(term + 1, [1, 1, 2, 2])),
        wait(300),
        reboot('s1'),
      ]),
    ],
  }),

  partD.scenario({
    id: 'snapshot-passes-read',
    title: 'a leader with a pending read is deposed, and receives a snapshot beyond its log, and then one more entry',
    ownRule: raft.snapshotInstalled,
    world: raft.reliable(follower([1])),
    script: [
      raft.wins(2),
      raft.tries('s1', raft.read('bob', 1)),
      successor.sendsSnapshot(5),
      successor.sendsEntries(5, 6, 6),
      wait(raft.MOMENT),
    ],
  }),

  partD.scenario({
    id: 'crashes-while-compacting',
    title: 'a follower crashes after each effect of a compaction in turn',
    ownRule: raft.snapshotDurable,
    world: raft.reliable(follower([], 2)),
    script: crashesInTurn((current, _, last) => [
      current.sendsEntries(last - 4, last),
      current.sendsEntries(last, last, last - 2),
    ]),
  }),

  partD.scenario({
    id: 'crashes-while-installing',
    title: 'a follower with a conflicting log crashes after each effect of an installation in turn',
    ownRule: raft.snapshotDurable,
    world: raft.reliable(follower([], 2)),
    script: crashesInTurn((current, deposed, last) => [
      deposed.sendsEntries(last - 4, last),
      current.sendsSnapshot(last - 2),
    ]),
  }),

  partD.scenario({
    id: 'crashes-at-the-first-entry',
    title: 'a follower crashes while it installs a snapshot that conflicts with the first entry of its log',
    ownRule: raft.snapshotDurable,
    world: raft.reliable(follower([], 1)),
    script: crashesInTurn((current, deposed, last) => [
      deposed.sendsEntries(last - 4, last),
      current.sendsSnapshot(last - 3),
    ]),
  }),

  partD.scenario({
    id: 'only-snapshots',
    title: 'for two election timeouts, a follower receives nothing but the same snapshot',
    ownRule: raft.earlierRules.liveness,
    properties: [raft.snapshotInstalled],
    world: raft.reliable(follower()),
    script: raft.keepsFollower(Array(5).fill(emptying.snapshot(4))),
  }),

  partD.scenario({
    id: 'follower-compacts-first',
    title: 'a follower compacts entries whose acknowledgements are lost, so its leader repeats them',
    ownRule: raft.earlierRules.liveness,
    world: raft.reliable(servers([30, 1, 30].map((compactAfter) => ({ compactAfter })))),
    script: [
      raft.leads('s1'),
      asks('s1', put('ann', 1, 'a')),
      wait(raft.MOMENT),
      hold({ from: 's2' }),
      asks('s1', put('ann', 2, 'b')),
      wait(3 * raft.INTERVAL),
      heal(),
      ask('s1', put('ann', 3, 'c')),
      raft.expectApplied('s2', put('ann', 3, 'c'), raft.REPAIR),
    ],
  }),

  partD.scenario({
    id: 'empty-snapshots',
    title:
      'a follower receives a snapshot of one no-op, and then more no-ops; ' +
      'it restarts each time, and commands follow',
    ownRule: raft.snapshotDurable,
    world: raft.reliable(servers([{ compactAfter: 1 }], 2)),
    script: [noops.snapshot(1), noops.append(1, 6, 6), noops.append(6, 9, 9)].map((message) => [
      says('p1', message),
      reboot('s1'),
    ]),
  }),

  partD.scenario({
    id: 'sessions-without-keys',
    title:
      'a snapshot falls due before any cas has matched; after a restart, a client retries when its cas would succeed',
    ownRule: raft.snapshotComplete,
    world: raft.reliable(servers([{ compactAfter: 1 }])),
    script: [
      settles('s1'),
      ['ann', 'cy', 'dee'].map((client) => asks('s1', cas(client, 1, 'b', 'c'))),
      reboot('s1'),
      settles('s1'),
      asks('s1', command),
      asks('s1', cas('ann', 1, 'b', 'c')),
    ],
  }),
];
