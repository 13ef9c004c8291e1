/** Lab 06, part D: a leader with snapshots, and the earlier rules in whole clusters. */

import { script, type Test, times, withSubstitutes } from '#course';
import * as raft from '#lab/06-raft-replication';
import { wins } from './appends.ts';
import { leavesTail, oldRepliesMeetRead } from './earlier-terms.ts';
import { longOutage, repairLost, repairUnderLoad } from './repairs.ts';

const { ask, crash, delivered, heal, hold, isolate, may, reboot, release, restart, sends, sendsMatching } = script;
const { wait } = script;
const { append, asks, catchesUp, commits, EVENTUALLY, partD, put, says, servers, settles, timeout } = raft;

const played = raft.messagesOf(1, [1, 1, 1], ['s1', 's2', 'p1', 'p2', 'p3']);
const lateRead = raft.read('bob', 1);

/** In term 1, messages of this type are late. */
const oldSnapshot = (id: string, reply: string, type: string): Test =>
  partD.scenario({
    id,
    title: `a leader restarts and wins again; ${reply} arrives after it is replaced and asked to read`,
    ownRule: raft.earlierRules.safety,
    world: raft.reliable(servers([{}, {}, timeout(400)].map((it) => ({ compactAfter: 1, ...it })))),
    script: [
      isolate('s2'),
      raft.leads('s1'),
      times(3, (i) => asks('s1', append('ann', i + 1, 'a'))),
      times(8, (i) => asks('s1', raft.read('bob', i + 1))),
      wait(4 * raft.INTERVAL),
      heal(),
      hold({ type, where: raft.isOfTerm(1) }),
      may(sendsMatching({ type }), raft.PATIENCE),
      reboot('s1'),
      reboot('s2'),
      reboot('s3'),
      oldRepliesMeetRead([raft.leads('s3'), asks('s3', put('eve', 1, 'new'))]),
    ],
  });

export const sendingTests: readonly Test[] = [
  withSubstitutes(({ unusual }) => {
    const client = unusual('client', '__proto__', 'ann');
    const key = unusual('key', '__proto__', 'y');
    return partD.scenario({
      id: 'slowest-follower',
      title:
        'compaction overtakes a follower, and its first snapshot is lost; ' +
        'later it leads, and a client retries a command',
      ownRule: raft.earlierRules.liveness,
      world: raft.reliable(servers([{}, timeout(600), {}].map((it) => ({ compactAfter: 1, ...it })))),
      script: [
        crash('s2'),
        isolate('s2'),
        raft.leads('s1'),
        asks('s1', append(client, 1, 'a', key)),
        times(2, (i) => asks('s1', append('bob', i + 1, 'b'))),
        heal(),
        hold({ type: 'installSnapshot' }),
        restart('s2'),
        may(sendsMatching({ type: 'installSnapshot' }), raft.PATIENCE),
        heal(),
        catchesUp('s2', 3),
        wait(raft.INTERVAL),
        crash('s1'),
        reboot('s3'),
        raft.leads('s2'),
        asks('s2', append(client, 1, 'a', key)),
        asks('s2', append('bob', 3, 'b')),
        asks('s2', raft.read('cy', 1, key)),
      ],
    });
  }),

  partD.scenario({
    id: 'late-snapshot-replies',
    title:
      'the replies to a snapshot are late; ' +
      'some arrive after a newer one has been sent and lost, and no command follows',
    ownRule: raft.earlierRules.liveness,
    world: raft.reliable(servers(Array(3).fill({ compactAfter: 1 }))),
    script: [
      isolate('s3'),
      raft.leads('s1'),
      times(3, (i) => asks('s1', append('ann', i + 1, 'a'))),
      heal(),
      hold({ type: 'snapshotReply' }),
      times(2, () => may(sendsMatching({ type: 'snapshotReply' }), raft.PATIENCE)),
      hold({ to: 's3', where: (message) => !raft.isEmpty(message) }),
      times(3, (i) => asks('s1', append('bob', i + 1, 'b'))),
      [{ nth: 1 }, {}].map((which) => [wait(2 * raft.INTERVAL), release({ from: 's3', ...which })]),
      wait(raft.MOMENT),
      heal(),
      catchesUp('s3', 6),
    ],
  }),

  partD.scenario({
    id: 'snapshot-passed-on',
    title: 'a follower receives a snapshot and another entry; then it is elected, and its own follower has nothing',
    ownRule: raft.earlierRules.liveness,
    world: raft.reliable(servers(Array(2).fill({ compactAfter: raft.promises.compactAfter.to }), 3)),
    script: [
      hold({ type: 'requestVote', to: ['s1', 's2'] }),
      says('p1', played.snapshot(2)),
      says('p1', played.append(2, 3, 3)),
      wins(2),
      catchesUp('s2', 3),
    ],
  }),

  partD.scenario({
    id: 'snapshot-replaces-tail',
    title: 'a snapshot replaces a leader’s last entries; it leads again, and commits with a bare majority',
    ownRule: raft.earlierRules.safety,
    world: raft.reliable(servers([{}, timeout(400), {}].map((it) => ({ compactAfter: 1, ...it })))),
    script: [
      leavesTail([]),
      hold({ to: 's1' }),
      times(3, (i) => asks('s2', append('dee', i + 1, 'd'))),
      heal(),
      wait(3 * raft.INTERVAL),
      crash('s2'),
      reboot('s3'),
      settles('s1'),
      asks('s1', append('ann', 1, 'a')),
    ],
  }),

  partD.scenario({
    id: 'snapshot-under-commands',
    title: 'a follower returns and needs a snapshot, while commands keep arriving',
    ownRule: raft.earlierRules.liveness,
    ...repairUnderLoad((client) => put(client, 1, 'a'), 1),
  }),

  oldSnapshot('snapshot-of-an-earlier-term', 'the refusal of its old snapshot', 'installSnapshot'),
  oldSnapshot('snapshot-reply-of-an-earlier-term', 'the acknowledgement of its old snapshot', 'snapshotReply'),

  partD.scenario({
    id: 'snapshot-to-a-later-term',
    title: 'a follower that needs a snapshot is in a later term, and only its reply can tell the leader so',
    ownRule: raft.earlierRules.liveness,
    world: raft.reliable(servers([{}, {}, { term: 2 }].map((it) => ({ compactAfter: 1, ...it })))),
    script: [
      isolate('s3'),
      raft.leads('s1'),
      times(3, (i) => asks('s1', append('ann', i + 1, 'a'))),
      heal(),
      hold({ type: 'requestVote' }),
      may(delivered({ from: 's3' }), raft.PATIENCE),
    ],
  }),

  partD.scenario({
    id: 'compaction-during-a-read',
    title: 'a snapshot falls due at the leader while a read is waiting to be confirmed',
    ownRule: raft.earlierRules.liveness,
    world: raft.reliable(servers(Array(2).fill({ compactAfter: 1 }))),
    script: [
      settles('s1'),
      hold({ from: 's2' }),
      times(3, (i) => raft.tries('s1', append(`c${i + 1}`, 1, 'a'))),
      hold({ to: 's2' }),
      raft.tries('s1', lateRead),
      release({ from: 's2' }),
      wait(raft.MOMENT),
      heal('late'),
      raft.expectReply('s1', lateRead),
    ],
  }),

  partD.scenario({
    id: 'snapshot-after-a-minute',
    title: 'a follower is down for almost a minute, and then needs a snapshot',
    ownRule: raft.earlierRules.liveness,
    world: raft.reliable(servers(Array(3).fill({ compactAfter: 1 }))),
    script: longOutage,
  }),

  partD.scenario({
    id: 'lost-snapshot',
    title: 'a snapshot is lost, and election timeouts are very long',
    ownRule: raft.earlierRules.liveness,
    ...repairLost(1),
  }),

  partD.scenario({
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
];
