/** What random faults rarely reach: a tie, a second fault during a repair, and operations with nothing to do. */
import { script, type Test, times, unscored } from '#course';
import * as raft from '#lab/06-raft-replication';

const { asks, cas, catchesUp, commits, EVENTUALLY, put, read, says, servers, settles, timeout, tries } = raft;
const { ask, crash, heal, hold, isolate, may, reboot, restart, sends, wait } = script;

const command = put('bob', 1, 'b');

const ahead = { term: 3, log: [1, 1, 3, 3, 3, 3], maxEntries: 1 };
/** s3 has stale entries, and its repair takes several round trips. */
const staleThird = servers([ahead, { ...ahead, ...timeout(400) }, { term: 3, log: [1, 2, 2] }]);

/** p1 leads term 6. Every leader so far has appended a no-op and nothing else. */
const noops = raft.messagesOf(6, [1, 2, 3, 4, 5, 6, 6, 6, 6], undefined, (index, term) =>
  index <= 6 ? { term, command: { type: 'noop' } } : raft.oldEntry(index, term),
);

export const cornerTests: readonly Test[] = [
  raft.partA.scenario({
    id: 'identical-servers',
    title: 'two identical servers boot at the same instant, and their first elections fail',
    ownRule: { ...raft.electionKept().liveness, cause: [raft.sameTimeouts] },
    world: raft.reliable(servers([raft.tiedTimeouts, raft.tiedTimeouts])),
    script: raft.breaksTie,
  }),

  raft.partB.scenario({
    id: 'follower-dies-during-repair',
    title: 'a follower with stale entries crashes after its first refusal, and again after its first acknowledgement',
    ownRule: raft.followerRepaired,
    world: raft.reliable(staleThird),
    script: [
      raft.leads('s1'),
      ask('s1', command),
      [false, true].map((success) => [
        may(sends('s3', 's1', { type: 'appendReply', success }), raft.REPAIR),
        crash('s3'),
        wait(raft.INTERVAL + raft.MOMENT),
        restart('s3'),
      ]),
      raft.mustApply('s3', command, EVENTUALLY),
    ],
  }),

  raft.partB.scenario({
    id: 'leader-dies-during-repair',
    title:
      'a leader crashes when it has begun to replace a follower’s stale entries; its successor needs that follower',
    ownRule: raft.followerRepaired,
    world: raft.reliable(staleThird),
    script: [
      may(sends('s3', 's1', { type: 'appendReply', success: true }), raft.REPAIR),
      crash('s1'),
      may(raft.becomes('s2', 'leader'), EVENTUALLY),
      ask('s2', command),
      raft.mustApply('s3', command, EVENTUALLY),
    ],
  }),

  raft.partC.scenario({
    id: 'read-behind-a-write',
    title: 'a write waits at a leader that is cut off, and a read follows it; the majority goes on without that write',
    ownRule: raft.clientsAnswered,
    world: raft.reliable(servers([{}, timeout(400), {}])),
    script: [
      settles('s1'),
      asks('s1', put('ann', 1, 'a')),
      isolate('s1'),
      tries('s1', command),
      tries('s1', read('cy', 1)),
      reboot('s3'),
      settles('s2'),
      asks('s2', put('dee', 1, 'd', 'y')),
      ask('s2', read('dee', 2)),
      raft.someoneReplies(read('dee', 2)),
    ],
  }),

  raft.partC.scenario({
    id: 'read-after-a-restart',
    title: 'a lone server applies a single command and restarts; a client reads what it wrote',
    ownRule: raft.linearizable,
    world: raft.reliable(servers([{}])),
    script: [
      settles('s1'),
      asks('s1', command),
      reboot('s1'),
      settles('s1'),
      asks('s1', put('cy', 1, 'c', 'y')),
      asks('s1', read('bob', 2)),
    ],
  }),

  raft.partC.scenario({
    id: 'cas-behind-a-write',
    title: 'two clients try to create the same key with cas, the second while the first is being replicated',
    ownRule: raft.storeOperations,
    world: raft.reliable(servers([{}, {}])),
    script: [
      settles('s1'),
      asks('s1', put('cy', 1, 'c', 'y')),
      hold({ to: 's2' }),
      tries('s1', cas('ann', 1, '', 'a')),
      tries('s1', cas('bob', 1, '', 'b')),
      heal('late'),
      wait(raft.PATIENCE),
      asks('s1', read('cy', 2)),
    ],
  }),

  raft.partD.scenario({
    id: 'both-die-after-a-snapshot',
    title: 'a follower needs a snapshot and then restarts, and its leader crashes; the successor needs that follower',
    ownRule: raft.earlierRules.liveness,
    world: raft.reliable(servers([{}, timeout(400), {}].map((it) => ({ ...it, compactAfter: 1 })))),
    script: [
      crash('s3'),
      settles('s1'),
      times(5, (i) => commits('s1', put('ann', i + 1, 'a'))),
      restart('s3'),
      may(sends('s3', 's1', { type: 'snapshotReply' }), raft.REPAIR),
      crash('s1'),
      reboot('s3'),
      settles('s2'),
      times(3, (i) => commits('s2', put('bob', i + 1, 'b', 'y'))),
      ask('s2', put('cy', 1, 'c', 'y')),
      catchesUp('s2', 9, EVENTUALLY),
    ],
  }),

  raft.partD.scenario({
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

  raft.partD.scenario({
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

  raft.partD.storm({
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
