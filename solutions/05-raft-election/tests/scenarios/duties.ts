/**
 * The scenarios that `lab.json` lists under `duties`. Each checks only its duty's rule, so that no other violation ends
 * the run early, and waits long enough for a slow program.
 */
import { type Script, type Test, times, typed } from '#course';
import * as raft from '#lab/05-raft-election';

const { endsWhen, script } = typed<raft.RaftTypes>();
const { ask, assume, crash, expect, sendsMatching, status, wait } = script;

/** The time that s1 has for its duty, in ms. */
const LIMIT = raft.TIMEOUTS_MAX * 200;

const winsWithoutOne = (id: string, size: number): Test =>
  raft.partA.scenario({
    id,
    title: `one of ${size} servers is down, and all the others vote for s1`,
    ownRule: raft.majorityWins,
    properties: [],
    world: raft.amongScripted(size, 3 * LIMIT),
    script: [
      assume(sendsMatching({ from: 's1', type: 'requestVote' }), LIMIT, 's1 did not start an election.'),
      wait(raft.ARRIVED),
      times(size - 2, (i) => ask(`p${i + 1}`, { to: 's1', message: raft.voteReply(1) })),
      expect(
        raft.becomes('s1', 'leader'),
        LIMIT,
        `With its own, s1 was granted ${size - 1} of ${size} votes for term 1, but it does not become leader.`,
      ),
      crash('s1'),
    ],
  });

/** `timeouts` are in ms. The leader's is 200. */
function leaderCrashes(id: string, timeouts: readonly number[]): Test {
  const nodes = raft.cluster(...timeouts.map(raft.timeout));
  const leader = `s${timeouts.indexOf(200) + 1}`;
  const healAt = 400;
  return raft.partB.scenario({
    id,
    title: `the leader of ${nodes.length} servers crashes, and stays down`,
    ownRule: raft.leaderInTheEnd,
    properties: [raft.leaderInTheEnd],
    world: raft.calm(nodes, healAt + raft.TIMEOUTS_MAX * Math.max(...timeouts), {
      healAt,
      up: nodes.map((it) => it.id).filter((it) => it !== leader),
      endsWhen: endsWhen({ holds: raft.isSettled, for: 0 }),
    }),
    script: [wait(healAt - 1), crash(leader)],
  });
}

const candidateAhead = (id: string, log: readonly number[]): Test =>
  raft.partC.scenario({
    id,
    title: `a server whose entries have terms 1 1 is asked for its vote by a candidate with ${log.join(' ')}`,
    ownRule: raft.freshLogAccepted,
    properties: [raft.freshLogAccepted],
    world: raft.amongScripted(3, 100, { term: 2, log: [1, 1] }),
    script: raft.says('p1', raft.requestVote(3, log)),
  });

const leftAlone = (id: string, title: string, replies: Script): Test =>
  raft.partD.scenario({
    id,
    title,
    ownRule: raft.checkQuorum,
    properties: [],
    world: raft.amongScripted(3, 2 * LIMIT, { checkQuorum: true }),
    script: [
      raft.wins(1),
      replies,
      expect(
        status('s1', (it) => it?.role !== 'leader'),
        LIMIT,
        `s1 was granted a majority of the votes. Then it heard nothing for ${LIMIT} ms, but did not become a follower.`,
      ),
      crash('s1'),
    ],
  });

export const dutyTests: readonly Test[] = [
  winsWithoutOne('two-votes-of-three', 3),
  winsWithoutOne('four-votes-of-five', 5),
  leaderCrashes('leader-of-three-crashes', [200, 400, 700]),
  leaderCrashes('leader-of-five-crashes', [400, 700, 900, 1100, 200]),
  candidateAhead('candidate-with-longer-log', [1, 1, 1]),
  candidateAhead('candidate-with-later-term', [1, 1, 2]),
  leftAlone(
    'followers-never-answer',
    'a server is granted a majority of the votes, and never hears from its peers again',
    [],
  ),
  leftAlone(
    'followers-fall-silent',
    'a leader’s followers answer once, and then fall silent',
    ['p1', 'p2'].map((peer) => raft.says(peer, raft.appendReply(1))),
  ),
];
