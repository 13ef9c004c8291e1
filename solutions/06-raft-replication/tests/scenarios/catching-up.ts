/** Lab 06, part B: crashes, and followers that are behind. */
import { type Instruction, type Script, script, type Test, times } from '#course';
import * as raft from '#lab/06-raft-replication';
import { secondReign, wins } from './appends.ts';
import { crashesInTurn } from './crashes-in-turn.ts';
import { leadsAgain } from './earlier-terms.ts';
import { longOutage, repairLost, repairUnderLoad } from './repairs.ts';

const { commits, EVENTUALLY, leads, expectApplied, partB, put, REPAIR, servers, settles, timeout } = raft;
const { ask, crash, heal, hold, isolate, may, reboot, release, restart, sends, wait } = script;

const command = put('ann', 1, 'a');
const bobPuts = put('bob', 1, 'b');

/** s1 wins with the vote of p1, and needs s2 for a majority. */
function repair(id: string, title: string, leader: number[], follower: number[], maxEntries = 64): Test {
  const term = Math.max(...leader, ...follower);
  return partB.scenario({
    id,
    title,
    ownRule: raft.followerRepaired,
    properties: [raft.fewRoundTrips],
    world: raft.reliable(
      servers(
        [
          { term, log: leader, maxEntries, ...timeout(1000) },
          { term, log: follower },
        ],
        1,
      ),
    ),
    script: [
      may(raft.becomes('s1', 'candidate'), 1100),
      raft.asksForVotes(term + 1),
      raft.says('p1', raft.voteReply(term + 1)),
      ask('s1', command),
      expectApplied('s2', command, REPAIR),
    ],
  });
}

const figure7 = {
  a: [1, 1, 1, 4, 4, 5, 5, 6, 6],
  b: [1, 1, 1, 4],
  c: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
  d: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
  e: [1, 1, 1, 4, 4, 4, 4],
  f: [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
};

/** This many entries for each of these terms. */
const each = (count: number, ...terms: number[]): number[] => terms.flatMap((term) => Array(count).fill(term));

/** More commands than fit in a typical request window. */
const busy = (id: string, what: string, mix: Instruction, healing: Script): Test =>
  partB.scenario({
    id,
    title: `${what} while the others commit 300 commands`,
    ownRule: raft.followerRepaired,
    world: raft.reliable(servers([{}, {}, {}]), {
      requests: raft.stream(300, 401, 5, (client) => put(client, 1, 'a')),
    }),
    script: [wait(400), mix, wait(1600), healing, ask('s1', command), expectApplied('s3', command, REPAIR)],
  });

const leader = raft.scriptedLeader('p1', 2, [1, 2, 2, 2]);

const ahead = { term: 3, log: [1, 1, 3, 3, 3, 3], maxEntries: 1 };
/** s3 has stale entries, and its repair takes several round trips. */
const staleThird = servers([ahead, { ...ahead, ...timeout(400) }, { term: 3, log: [1, 2, 2] }]);

export const catchUpTests: readonly Test[] = [
  partB.scenario({
    id: 'crash-after-reply',
    title: 'a follower restarts after each of three requests (one that does not match, one that conflicts, a new one)',
    ownRule: raft.durableBeforeReply,
    properties: [raft.conflictHints],
    world: raft.reliable(servers([{ term: 2, log: [1, 1] }], 2)),
    script: [
      leader.sendsEntries(2, 2),
      leader.sendsEntries(1, 2, 1),
      leader.sendsEntries(2, 4, 2),
      leader.sendsEntries(4, 4, 4),
    ].map((sends) => [sends, reboot('s1')]),
  }),

  partB.scenario({
    id: 'restart-with-stale-tail',
    title: 'a follower with stale entries hears how far the leader has committed; then it votes, and restarts',
    ownRule: raft.followerCommit,
    world: raft.reliable(servers([{ term: 2, log: [1, 1, 1] }], 2)),
    script: [
      leader.sendsEntries(1, 1, 4),
      raft.says('p2', raft.requestVote(3, [1, 2, 2, 2])), // the vote makes earlier lazy writes durable
      reboot('s1'),
      raft.scriptedLeader('p2', 3, [1, 2, 2, 2]).sendsEntries(1, 4, 4),
    ],
  }),

  partB.scenario({
    id: 'crashes-while-replacing',
    title: 'a follower receives committed entries that conflict with its own, and crashes after each effect in turn',
    ownRule: raft.durableBeforeReply,
    world: raft.reliable(servers([{}], 2)),
    script: crashesInTurn((current, deposed, last) => [
      deposed.sendsEntries(last - 4, last),
      current.sendsEntries(last - 4, last - 2, last),
    ]),
  }),

  partB.scenario({
    id: 'power-cut',
    title: 'a bare majority commits a command; all restart, and the leader wins with the server that was missing',
    ownRule: raft.durableBeforeCommit,
    world: raft.reliable(servers([{}, {}, {}])),
    script: [
      isolate('s3'),
      settles('s1'),
      commits('s1', command),
      heal(),
      isolate('s2'),
      reboot('s1'),
      reboot('s2'),
      reboot('s3'),
      leads('s1'),
      commits('s1', put('bob', 1, 'b')),
    ],
  }),

  partB.scenario({
    id: 'shorter-log-leads-again',
    title: 'a leader’s last entries are replaced; it leads again, and commits with a bare majority',
    ownRule: raft.durableBeforeCommit,
    world: raft.reliable(servers([{}, timeout(400), {}])),
    script: [leadsAgain([]), commits('s1', command)],
  }),

  secondReign(
    'replies-of-the-first-boot',
    'a server restarts, leads again, and receives acknowledgements for overwritten entries',
    {
      part: partB,
      isLate: true,
      between: reboot('s1'),
    },
  ),

  partB.scenario({
    id: 'acknowledged-and-replaced',
    title: 'a server leads again; its follower has acknowledged entries that an intervening leader has replaced',
    ownRule: raft.followerRepaired,
    world: raft.reliable(servers([{}, {}, {}], 2)),
    script: [
      hold({ type: 'requestVote', to: ['s1', 's2', 's3'] }),
      hold({ to: 's3', where: raft.isOfTerm(1) }),
      wins(1),
      raft.tries('s1', put('bob', 1, 'b')),
      ask('p1', { to: 's2', message: raft.messagesOf(2, [2]).append(0, 1) }),
      raft.says('p1', raft.heartbeat(2)),
      wins(3),
      ask('s1', command),
      expectApplied('s2', command, REPAIR),
    ],
  }),

  partB.scenario({
    id: 'replies-to-lost-entries',
    title: 'a leader crashes after sending its first entries; it wins again, and only then receives the replies',
    ownRule: raft.durableBeforeCommit,
    world: raft.reliable(servers([{}, {}, {}])),
    script: [
      hold({ type: 'appendReply' }),
      hold({ type: 'appendEntries', to: 's3' }),
      leads('s1'),
      ask('s1', put('bob', 1, 'b')),
      wait(raft.DELAY + 1),
      hold({ type: 'appendEntries' }),
      reboot('s1'),
      reboot('s3'),
      leads('s1'),
      ask('s1', command),
      wait(1),
      release({ type: 'appendReply' }),
      wait(raft.MOMENT),
      heal(),
      may(raft.applies('s1', command), raft.PATIENCE),
    ],
  }),

  partB.scenario({
    id: 'refusals-of-an-earlier-term',
    title:
      'a leader restarts after a long term, and wins again; a follower that is behind refuses its old requests first',
    ownRule: raft.followerRepaired,
    world: raft.reliable(servers([{}, {}])),
    script: [
      settles('s1'),
      wait(3 * REPAIR),
      hold({ type: 'appendEntries' }),
      times(4, (i) => ask('s1', put(`c${i + 1}`, 1, 'b'))),
      wait(raft.INTERVAL),
      reboot('s1'),
      reboot('s2'),
      leads('s1'),
      heal('late'),
      ask('s1', command),
      expectApplied('s2', command, REPAIR),
    ],
  }),

  busy('busy-outage', 'a follower is down', crash('s3'), [restart('s3')]),
  busy('busy-and-unheard', 'the replies of a follower are lost', hold({ from: 's3' }), heal()),

  partB.scenario({
    id: 'long-outage',
    title: 'a follower misses three commands, and is down for almost a minute',
    ownRule: raft.followerRepaired,
    world: raft.reliable(servers([{}, {}, {}])),
    script: longOutage,
  }),

  partB.scenario({
    id: 'lost-entries',
    title: 'the entries for a follower are lost twice, and election timeouts are very long',
    ownRule: raft.followerRepaired,
    ...repairLost(),
  }),

  partB.scenario({
    id: 'repair-under-commands',
    title: 'a follower returns while commands keep arriving',
    ownRule: raft.followerRepaired,
    ...repairUnderLoad((client) => put(client, 1, 'a')),
  }),

  ...Object.entries(figure7).map(([name, log]) =>
    repair(
      `figure-7-${name}`,
      `the leader of Figure 7 meets follower (${name}): ${log.join(' ')}`,
      [1, 1, 1, 4, 4, 5, 5, 6, 6, 6],
      log,
    ),
  ),
  repair('far-behind', 'a follower is missing 100 entries, and only three fit in a message', each(100, 1), [], 3),
  repair('long-conflict', 'a follower has 90 entries that conflict', [1, ...each(80, 3)], [1, ...each(90, 2)]),
  repair(
    'shared-term',
    'both logs have entries from term 1, and the follower has 60 more',
    [...each(30, 1), ...each(60, 2)],
    each(90, 1),
  ),
  repair('many-terms', 'two logs conflict over eight terms', each(20, 1, 3, 5, 7, 9), each(19, 1, 2, 4, 6, 8)),

  partB.scenario({
    id: 'follower-dies-during-repair',
    title: 'a follower with stale entries crashes after its first refusal, and again after its first acknowledgement',
    ownRule: raft.followerRepaired,
    world: raft.reliable(staleThird),
    script: [
      leads('s1'),
      ask('s1', bobPuts),
      [false, true].map((success) => [
        may(sends('s3', 's1', { type: 'appendReply', success }), REPAIR),
        crash('s3'),
        wait(raft.INTERVAL + raft.MOMENT),
        restart('s3'),
      ]),
      expectApplied('s3', bobPuts, EVENTUALLY),
    ],
  }),

  partB.scenario({
    id: 'leader-dies-during-repair',
    title:
      'a leader crashes when it has begun to replace a follower’s stale entries; its successor needs that follower',
    ownRule: raft.followerRepaired,
    world: raft.reliable(staleThird),
    script: [
      may(sends('s3', 's1', { type: 'appendReply', success: true }), REPAIR),
      crash('s1'),
      may(raft.becomes('s2', 'leader'), EVENTUALLY),
      ask('s2', bobPuts),
      expectApplied('s3', bobPuts, EVENTUALLY),
    ],
  }),
];
