/** Lab 06, part A: hand-written schedules. */
import { type NodeId, type Script, script, type Test, times, typed } from '#course';
import * as raft from '#lab/06-raft-replication';
import { SLOW_DEADLINE, slowNetwork } from './slow-network.ts';

const { commits, leads, expectApplied, partA, put, says, scriptedLeader, servers, settles, tries } = raft;
const { ask, crash, delivered, heal, hold, isolate, may, reboot, release, sends, wait } = script;
const { whereMessage } = typed<raft.RaftTypes>();

const first = scriptedLeader('p1', 1, [1, 1, 1, 1]);
const second = scriptedLeader('p2', 2, [1, 1, 2, 2]);
const command = put('ann', 1, 'a');

/**
 * Starts at (b): s1 has entry 2 from term 2, and the last server has one from term 3. In (c), s1 wins again and copies
 * its old entry to `copy`, which makes a majority. In (d), s1 is gone, and the last server wins with `voters` and
 * overwrites the entry.
 */
function figure8(name: string, logs: readonly number[][], copy: NodeId, voters: NodeId[]): Test {
  const rival = `s${logs.length}`;
  const setups = logs.map((log, i) => ({
    log,
    term: 3,
    maxEntries: 1,
    ...(i === logs.length - 1 && raft.timeout(400)),
  }));
  return partA.scenario({
    id: `figure-8-${name}`,
    title: `an entry from an earlier term reaches a majority of ${name} servers, and then a rival stands (Figure 8)`,
    ownRule: raft.ownTermCommit,
    world: raft.reliable(servers(setups)),
    script: [
      isolate(rival, ...voters.filter((id) => id !== copy)),
      leads('s1'),
      ask('s1', command),
      may(sends(copy, 's1', { type: 'appendReply', success: true, matchIndex: 2 }), raft.PATIENCE),
      hold({ from: 's1' }),
      wait(raft.MOMENT),
      crash('s1'),
      heal(),
      voters.map((node) => reboot(node)),
      leads(rival),
      commits(rival, put('bob', 1, 'b')),
    ],
  });
}

/** With the votes of p1 and p2. */
export const wins = (term: number): Script => [
  may(raft.becomes('s1', 'candidate', term), 450),
  raft.asksForVotes(term),
  ['p1', 'p2'].map((voter) => says(voter, raft.voteReply(term))),
];

/**
 * s2 acknowledges s1's entries, which p1 then overwrites. When s1 leads again, only s3 hears from it. With `isLate`,
 * s2's last reply arrives only then.
 */
export function secondReign(
  id: string,
  title: string,
  { part = partA, isLate = false, between = [] }: { part?: typeof partA; isLate?: boolean; between?: Script } = {},
): Test {
  return part.scenario({
    id,
    title,
    ownRule: raft.commitByMajority,
    world: raft.reliable(servers([{}, {}, {}], 2)),
    script: [
      hold({ type: 'requestVote', to: ['s1', 's2', 's3'] }),
      hold({ to: 's3', where: raft.isOfTerm(1) }),
      wins(1),
      tries('s1', put('bob', 1, 'b')),
      isLate ? hold({ from: 's2' }) : [],
      tries('s1', put('cy', 1, 'c')),
      hold({ to: 's2' }),
      scriptedLeader('p1', 2, [2]).sendsEntries(0, 1),
      between,
      wins(3),
      release({ from: 's2' }),
      tries('s1', command),
      heal(),
      may(raft.applies('s1', command), raft.PATIENCE),
    ],
  });
}

/** Committing with two of five servers is unsafe. With two of four, it violates only a convention. */
const twoOf = (size: 'four' | 'five'): Test =>
  partA.scenario({
    id: `two-of-${size}`,
    title: `the entries around index 10 reach two of ${size} servers, and later a third`,
    ownRule: raft.appliedInTheEnd,
    properties: size === 'four' ? [raft.fullMajorityCommits] : [],
    world: raft.reliable(servers(Array(4).fill({ term: 1, log: Array(7).fill(1) }), size === 'four' ? 0 : 1)),
    script: [
      isolate('s4'),
      settles('s1'),
      commits('s1', put('bob', 1, 'b')),
      isolate('s3'),
      ask('s1', put('cy', 1, 'c')),
      tries('s1', command),
      heal(),
      isolate('s4'),
      expectApplied('s1', command, raft.REPAIR),
    ],
  });

export const appendTests: readonly Test[] = [
  /** RaftOS#26, akka-raft#66. */
  partA.scenario({
    id: 'late-request',
    title: 'a follower receives three entries; then an older request and an older heartbeat arrive',
    ownRule: raft.matchingEntriesKept,
    world: raft.reliable(servers([{}], 2)),
    script: [
      first.sendsEntries(0, 3),
      first.sendsEntries(0, 1),
      first.sendsEntries(0, 0),
      second.sendsEntries(1, 2),
      second.sendsEntries(2, 3),
    ],
  }),

  /** openraft@9540c904. */
  partA.scenario({
    id: 'overlapping-entries',
    title:
      'a follower receives a batch whose first entry it already has; ' +
      'then one that matches at the start but not at the end',
    ownRule: raft.entriesStored,
    world: raft.reliable(servers([{}], 2)),
    script: [
      first.sendsEntries(0, 2),
      first.sendsEntries(1, 4),
      second.sendsEntries(0, 3),
      first.sendsEntries(2, 4),
      second.sendsEntries(3, 3, 3),
      second.sendsEntries(3, 4, 3), // an empty request may be a liberty
    ],
  }),

  /** scylla#9965, CCF. */
  partA.scenario({
    id: 'stale-tail',
    title: 'a follower’s log ends with stale entries, and the leader has committed further than it sends',
    ownRule: raft.followerCommit,
    world: raft.reliable(servers([{}], 2)),
    script: [
      first.sendsEntries(0, 4),
      second.sendsEntries(1, 1, 3),
      second.sendsEntries(1, 2, 3),
      second.sendsEntries(3, 3, 3),
      second.sendsEntries(3, 4, 3), // an empty request may be a liberty
      second.sendsEntries(2, 3, 3),
    ],
  }),

  partA.scenario({
    id: 'stale-tail-of-a-candidate',
    title: 'a follower with stale entries campaigns, and hears from the winner of that same term',
    ownRule: raft.consistencyCheck,
    world: raft.reliable(servers([{}], 2)),
    script: [
      first.sendsEntries(0, 4),
      raft.stands(2),
      second.sendsEntries(3, 4), // an empty request may be a liberty
      second.sendsEntries(3, 3),
      second.sendsEntries(1, 1, 3),
      second.sendsEntries(1, 3, 3),
    ],
  }),

  partA.scenario({
    id: 'only-refusals',
    title: 'for four election timeouts a follower must refuse every request, and for two more it can accept each',
    ownRule: raft.leaderAnswered,
    world: raft.reliable(servers([{}], 2)),
    script: raft.keepsFollower(
      [5, 5, 5, 5, 4, 4, 4, 4, 0, 1, 2, 3].map((prev) =>
        raft.messagesOf(1, Array(5).fill(1)).append(prev, Math.min(5, prev + 1)),
      ),
    ),
  }),

  /** PySyncObj#166. */
  partA.scenario({
    id: 'leader-knows-less',
    title: 'a new leader has a lower commitIndex than its follower; later it resends committed entries',
    ownRule: raft.followerCommit,
    world: raft.reliable(servers([{}], 2)),
    script: [
      first.sendsEntries(0, 2, 2),
      second.sendsEntries(2, 2, 1),
      second.sendsEntries(0, 1, 3),
      second.sendsEntries(1, 3, 3),
    ],
  }),

  partA.scenario({
    id: 'alone',
    title: 'a lone server has entries from earlier terms',
    ownRule: raft.appliedInTheEnd,
    world: raft.reliable(servers([{ term: 2, log: [1, 2] }])),
    script: [settles('s1'), ask('s1', command), expectApplied('s1', command)],
  }),

  partA.scenario({
    id: 'backs-up-too-far',
    title: 'a follower has committed the first entries of the term in which its log conflicts with a new leader’s',
    ownRule: raft.commitByMajority,
    world: raft.reliable(servers([{ term: 2, log: [1, 1, 2] }, {}], 1)),
    script: [
      ask('p1', { to: 's2', message: raft.messagesOf(1, [1, 1, 1]).append(0, 3, 2) }),
      may(raft.becomes('s1', 'candidate'), 250),
      raft.asksForVotes(3),
      says('p1', raft.voteReply(3)),
      ask('s1', command),
      may(raft.applies('s1', command), raft.REPAIR),
    ],
  }),

  twoOf('four'),
  twoOf('five'),

  partA.scenario({
    id: 'slow-reply',
    title: 'the leader accepts another command while the reply to the first is in flight',
    ownRule: raft.commitByMajority,
    world: raft.reliable(servers([{}, {}], 1)),
    script: [
      settles('s1'),
      hold({ from: 's2' }),
      ask('s1', command),
      may(delivered({ where: raft.carries('ann') }), raft.PATIENCE),
      hold({ from: 's1' }),
      tries('s1', put('bob', 1, 'b')),
      release({ from: 's2' }),
      may(raft.applies('s1', command), raft.PATIENCE),
    ],
  }),

  partA.scenario({
    id: 'slow-network',
    title: 'a round trip takes longer than two heartbeat intervals, and the first requests for each command are lost',
    ownRule: raft.appliedInTheEnd,
    world: slowNetwork,
    script: [
      leads('s1'),
      times(2, (i) => [
        hold({ from: 's1' }),
        ask('s1', put('ann', i + 1, 'a')),
        wait(20),
        heal(),
        expectApplied('s2', put('ann', i + 1, 'a'), SLOW_DEADLINE),
      ]),
    ],
  }),

  figure8('five', [[1, 2], [1, 2], [1], [1], [1, 3]], 's3', ['s3', 's4']),
  figure8('three', [[1, 2], [1], [1, 3]], 's2', ['s2']),

  partA.scenario({
    id: 'figure-8-slowly',
    title:
      'old entries stay on a majority for three timeouts; then a later leader replaces them with some from its own term',
    ownRule: raft.followerCommit,
    world: raft.reliable(
      servers(
        [[1, 2, 2, 2], [1]].map((log) => ({ term: 3, log, maxEntries: 1 })),
        1,
      ),
    ),
    script: [
      hold({ type: 'appendEntries' }),
      leads('s1'),
      // Of the first requests, s2 receives those that it must refuse. Afterwards it receives all except those with an
      // entry from the new term.
      release({ where: whereMessage(({ prevLogIndex = 0 }) => prevLogIndex > 1) }),
      heal(),
      hold({ from: 's1', where: whereMessage(({ entries }) => entries?.some(({ term }) => term > 3) ?? false) }),
      // s2 may have kept the entry of a request that it refused. s1 must not commit that, or p1 could not have won.
      hold({ from: 's2', where: whereMessage(({ matchIndex = 0 }) => matchIndex > 4) }),
      wait(600),
      scriptedLeader('p1', 20, [1, 3, 20, 20]).sendsEntries(1, 4, 1),
    ],
  }),

  secondReign('second-reign', 'a server leads again after the entries from its first term were overwritten'),
  secondReign(
    'replies-of-the-first-reign',
    'a server leads again, and receives acknowledgements for entries that have since been overwritten',
    { isLate: true },
  ),

  partA.scenario({
    id: 'identical-servers',
    title: 'two identical servers boot at the same instant, and their first elections fail',
    ownRule: { ...raft.electionKept().liveness, cause: [raft.sameTimeouts] },
    world: raft.reliable(servers([raft.tiedTimeouts, raft.tiedTimeouts])),
    script: raft.breaksTie,
  }),
];
