/** The checks of the steps of part C: leaving gracefully. */
import { type Instruction, lessonStep, script, typed } from '#course';
import * as raft from '../index.ts';
import {
  amongPlayed,
  bobPuts,
  changeRules,
  check,
  cyReads,
  expectCandidate,
  expectElected,
  expectServing,
  grantsVote,
  neverStands,
  noRules,
  sticky,
  TIMEOUT,
  voters,
} from './common.ts';

const { ask, crash, expect, hold, never, release, sends, sendsMatching, wait } = script;
const { becomes, change, configuration, leaderOf, machines, remove, INTERVAL, MOMENT, REPAIR, requests, says } = raft;
const { status } = typed<raft.MembershipTypes>().script;

const stepsDown = (why: string): Instruction =>
  expect(becomes('s1', 'follower'), 3 * TIMEOUT, `${why}, but s1 did not step down.`);

const leaves = remove(1, 's1');
/** s2 acknowledges the removal of s1, but the two are a quorum of neither the old four voters nor the new three. */
const leavesSlowly = [
  expectServing,
  hold({ from: ['s3', 's4'] }),
  requests('s1', leaves),
  ask('s1', cyReads),
  wait(INTERVAL + MOMENT),
];

// Until C3, `checkQuorum` is off.
const removeYourself = lessonStep('C1', 'Remove yourself', 'server.ts', [
  check('When to step down', voters('s1 s2 s3'), changeRules, [
    expectServing,
    ask('s1', leaves),
    stepsDown('s1 was asked to remove itself, and all servers were up'),
  ]),
  check('Stepping down too early', voters('s1 s2 s3 s4'), [raft.leadsUntilCommitted], leavesSlowly),
  check(
    'Counting yourself by adding 1',
    voters('s1 s2 s3 s4'),
    [raft.outsiderCommits, raft.readByQuorum],
    leavesSlowly,
  ),
  check(
    'How to step down',
    voters('s1 s2'),
    [raft.statusAgrees, raft.oneVotePerTerm, raft.voteKept],
    [
      expectServing,
      requests('s1', leaves, 1),
      ask('s1', bobPuts),
      stepsDown('s1 was asked to remove itself just before a command'),
      hold({ from: 's1' }),
      never(
        sendsMatching({ from: 's1', type: 'appendEntries' }),
        2 * INTERVAL,
        's1 had stepped down, but sent another heartbeat.',
      ),
    ],
  ),
]);

/** s1 became a voter at index 1, and only s1 has the entry that removes it. */
const halfRemoved = machines('s1 s2', configuration('s2', 's1'), {
  s1: { log: [change(1, 's1 s2'), change(1, 's2')] },
  s2: { log: [change(1, 's1 s2')] },
});

const finishRemoval = lessonStep('C2', 'Finish your removal', 'server.ts', [
  check('The configuration before', halfRemoved, noRules, [
    expectCandidate('s1 booted with its own removal in its log, uncommitted'),
  ]),
  check('The configuration before', amongPlayed, noRules, [
    leaderOf('p1', 1, [1, change(1, 'p1 p2'), 1])(0, 3, 1),
    expectCandidate('s1 lost its leader before it knew its removal to be committed'),
  ]),
  check('Standing when you are not leaving', amongPlayed, noRules, [
    leaderOf('p1', 1, [change(1, 'p1 p2'), 1])(0, 2, 1),
    neverStands('s1 knew that its removal is committed'),
  ]),
  check(
    'Standing when you are not leaving',
    voters('s1 p1', { s1: { log: [change(1, 'p1'), change(1, 'p1', 's1')] } }),
    noRules,
    [neverStands('s1 is a voter in neither of its last two configurations')],
  ),
  check('Your own vote', halfRemoved, [raft.outsiderElected], [expectElected]),
  check('Stepping down only when you answer', halfRemoved, noRules, [
    expectElected,
    expect(
      status('s1', (it) => it.role === 'follower' && it.term > 1),
      REPAIR,
      's1 won, but did not commit its removal and step down.',
    ),
  ]),
]);

const stickyVoter = voters('s1 p1 p2', sticky);
const stickyLearner = machines('s1 p1 p2', configuration('p1 p2', 's1'), sticky);
/** Its term and its log are newer than any that s1 has in these checks. */
const candidateAsks = says('p2', raft.requestVote(9, [8]));

const stickWithLeader = lessonStep('C3', 'Stick with a live leader', 'server.ts', [
  check(
    'Adopting the term first',
    stickyVoter,
    [raft.removedServersIgnored],
    [says('p1', raft.heartbeat(1)), candidateAsks],
  ),
  check('Leaving out the leader', stickyVoter, [raft.removedServersIgnored], [raft.wins(1), candidateAsks]),
  ...[stickyVoter, stickyLearner].map((nodes) =>
    check(
      'Sticking for the wrong length of time',
      nodes,
      [raft.removedServersIgnored],
      [
        says('p1', raft.heartbeat(2), INTERVAL),
        leaderOf('p1', 2, [1, 2])(1, 2),
        wait(0.8 * TIMEOUT),
        candidateAsks,
        says('p1', raft.heartbeat(1), INTERVAL),
        candidateAsks,
        grantsVote('The leader had been silent for longer than the election timeout'),
      ],
    ),
  ),
  check('Remembering the leader', stickyVoter, noRules, [
    candidateAsks,
    grantsVote('s1 had heard from no leader since it booted'),
  ]),
  check('Ignore only vote requests', stickyVoter, noRules, [
    says('p1', raft.heartbeat(1)),
    says('p2', raft.heartbeat(2)),
    says('p1', raft.heartbeat(1)),
    expect(
      sends('s1', 'p1', { type: 'appendReply', term: 2, success: false }),
      MOMENT,
      's1 had heard from the leader of term 2, but did not refuse a heartbeat from term 1 with that term.',
    ),
  ]),
]);

const keepsLeading = (ms: number, why: string): Instruction =>
  never(becomes('s1', 'follower'), ms, `s1 stepped down although ${why}.`);

const checkQuorum = lessonStep('C4', 'Step down without a quorum', 'server.ts', [
  check('A timer and a set', stickyVoter, [raft.leaderStays], [raft.wins(1), stepsDown('No follower ever replied')]),
  check('Counting the wrong servers', machines('s1 s2 p1 p2', configuration('s1 s2 p1', 'p2'), sticky), noRules, [
    expectServing,
    keepsLeading(3 * TIMEOUT, 's2 kept replying, and makes a quorum with it'),
  ]),
  check('Counting the wrong servers', voters('s1 s2', { ...sticky, s1: { log: [1] } }), noRules, [
    hold({ type: 'appendReply' }),
    expectElected,
    wait(INTERVAL + MOMENT),
    release({ type: 'appendReply' }),
    keepsLeading(INTERVAL, 's2 had just replied, if only with a refusal'),
  ]),
  check(
    'Passing every check after the first',
    voters('s1 s2', sticky),
    [raft.quorumChecked],
    [expectServing, wait(2 * TIMEOUT), crash('s2'), stepsDown('The only other voter crashed')],
  ),
  check('Counting the wrong servers', machines('s1 s2 s3', configuration('s1 s2', 's3'), sticky), noRules, [
    expectServing,
    crash('s2'),
    stepsDown('Only a learner still replied'),
  ]),
  check(
    'After you step down',
    stickyVoter,
    [raft.statusAgrees],
    [raft.wins(1), stepsDown('No follower ever replied'), expectCandidate('s1 stepped down and heard from no leader')],
  ),
  check(
    'After you step down',
    stickyVoter,
    [raft.statusAgrees],
    [raft.wins(1), raft.keepsFollower(Array(4).fill(raft.heartbeat(2)))],
  ),
]);

export const checksOfC = [removeYourself, finishRemoval, stickWithLeader, checkQuorum].flat();
