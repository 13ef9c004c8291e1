/** Lab 05, part A: hand-written schedules. None of them needs a leader to send heartbeats. */
import { type AnyProperty, script, type Test, times, withSubstitutes } from '#course';
import * as raft from '#lab/05-raft-election';

const { amongScripted, appendReply, heartbeat, partA, requestVote, says, stands, voteReply, wins } = raft;
const { expect, hold, may, pause, reboot, release, resume, wait } = script;

const about = (ownRule: AnyProperty, ...others: AnyProperty[]) => ({ ownRule, properties: [ownRule, ...others] });

const clusterOf = (size: number, name: string): Test =>
  partA.scenario({
    id: `cluster-of-${name}`,
    title: size === 1 ? 'a server is alone' : `in a cluster of ${name}, each peer in turn votes for a candidate`,
    ...about(raft.electedByMajority, raft.majorityWins),
    world: amongScripted(size, 500),
    script:
      size === 1 ? [] : [stands(1), raft.asksForVotes(1), times(size - 1, (i) => says(`p${i + 1}`, voteReply(1)))],
  });

export const voteScenarios: readonly Test[] = [
  ...Object.entries({ one: 1, two: 2, four: 4, five: 5, seven: 7 }).map(([name, size]) => clusterOf(size, name)),

  withSubstitutes(({ unusual }) => {
    const first = unusual('server name', 'constructor', 'p1');
    const second = unusual('server name', '__proto__', 'p2');
    return partA.scenario({
      id: 'odd-voters',
      title: 'two of the voters are called constructor and __proto__',
      ...about(raft.majorityWins),
      world: raft.calm(
        ['s1', first, second, 'p3'].map((id) => raft.server(id, raft.timeout(200))),
        500,
      ),
      script: [stands(1), raft.asksForVotes(1), says(first, voteReply(1)), says(second, voteReply(1))],
    });
  }),

  /** Xraft#33. */
  partA.scenario({
    id: 'vote-of-an-older-term',
    title: 'the answer to a request for votes in term 1 is held back until term 2',
    ...about(raft.electionSafety, raft.electedByMajority),
    world: raft.calm(raft.cluster(raft.timeout(200), raft.timeout(300), raft.timeout(1200)), 800),
    script: [
      hold({ from: 's1', to: 's3' }),
      hold({ to: 's1' }),
      stands(1),
      hold({ from: 's1' }),
      may(raft.becomes('s1', 'candidate', 2), 450),
      release({ type: 'voteReply' }),
    ],
  }),

  /** akka-raft#56. */
  partA.scenario({
    id: 'rival-after-heartbeat',
    title: 'a server votes, hears from the winner, and is asked by a rival in the same term, also after a crash',
    ...about(raft.oneVotePerTerm),
    world: amongScripted(3, 50),
    script: [
      says('p1', requestVote(1)),
      says('p1', heartbeat(1)),
      says('p2', requestVote(1)),
      says('p1', heartbeat(1)),
      reboot('s1'),
      says('p2', requestVote(1)),
    ],
  }),

  partA.scenario({
    id: 'late-votes',
    title: 'votes arrive after their election is over, both during the next one and after a restart',
    ...about(raft.electedByMajority, raft.followsFigure2),
    world: amongScripted(5, 1100),
    script: [
      stands(1),
      raft.asksForVotes(1),
      says('p1', voteReply(1)),
      may(raft.becomes('s1', 'candidate', 2), 450),
      raft.asksForVotes(2),
      says('p2', voteReply(1)),
      says('p3', voteReply(2)),
      says('p4', voteReply(1)),
      says('p4', voteReply(2)),
      reboot('s1'),
      says('p3', voteReply(2)),
      says('p4', voteReply(2)),
    ],
  }),

  partA.scenario({
    id: 'doubled-votes',
    title: 'a candidate in a cluster of five gets one yes and one no three times each, and meets a rival',
    ...about(raft.electedByMajority),
    world: amongScripted(5, 500),
    script: [
      stands(1),
      raft.asksForVotes(1),
      times(3, () => [says('p1', voteReply(1)), says('p2', voteReply(1, false))]),
      says('p2', requestVote(1)),
      says('p3', voteReply(1)),
    ],
  }),

  partA.scenario({
    id: 'votes-after-a-crash',
    title: 'a server crashes after voting for itself, and again after voting for another',
    ...about(raft.survivesCrashes, raft.oneVotePerTerm),
    world: amongScripted(3, 500),
    script: [
      stands(1),
      reboot('s1'),
      says('p1', requestVote(1)),
      says('p1', heartbeat(2)),
      reboot('s1'),
      says('p1', requestVote(9)),
      reboot('s1'),
      says('p2', requestVote(9)),
    ],
  }),

  partA.scenario({
    id: 'overtaken',
    title: 'a candidate hears from the leader of its term; later it leads, and a reply shows a newer term',
    ...about(raft.stepsDown, raft.staleTermRefused, raft.followsFigure2),
    world: amongScripted(3, 1000),
    script: [
      stands(1),
      raft.asksForVotes(1),
      says('p2', heartbeat(1)),
      may(raft.becomes('s1', 'candidate', 2), 450),
      raft.asksForVotes(2),
      says('p2', heartbeat(1)),
      says('p1', voteReply(2)),
      says('p2', voteReply(1, false)),
      says('p2', appendReply(9, false)),
      says('p2', requestVote(10)),
      says('p2', heartbeat(10)),
      says('p1', voteReply(11, false)),
    ],
  }),

  partA.scenario({
    id: 'paused-leader',
    title: 'a leader is paused; when it resumes, its successor’s heartbeat is waiting',
    ownRule: raft.stepsDown,
    properties: [raft.electedByMajority],
    world: amongScripted(3, 1200),
    script: [
      wins(1),
      pause('s1'),
      wait(500),
      says('p2', heartbeat(3)),
      resume('s1'),
      expect(
        raft.becomes('s1', 'follower', 3),
        10,
        's1 resumed and heard from the leader of term 3, but did not follow it.',
      ),
    ],
  }),
];
