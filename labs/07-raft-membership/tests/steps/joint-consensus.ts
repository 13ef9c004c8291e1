/** The checks of the steps of part D ★: joint consensus. */
import { lessonStep, script, typed, withHint } from '#course';
import * as raft from '../index.ts';
import {
  answerRules,
  bobPuts,
  changeRules,
  changesNothing,
  check,
  expectCandidate,
  expectElected,
  expectServing,
  learnerDies,
  noRules,
  promoteRules,
  quorumCheck,
  refuses,
  TIMEOUT,
  voters,
  withLearner,
} from './common.ts';

const { ask, crash, expect, hold, output, release, sends, sendsMatching, wait } = script;
const { addLearner, becomes, change, configuration, leaderOf, machines, makes, reconfigure, remove, INTERVAL } = raft;
const { MOMENT, PATIENCE, requests } = raft;
const { whereMessage } = typed<raft.MembershipTypes>();

const inJoint = machines('s1 s2 s3', configuration('s1 s2', 's3'), { all: { log: [1, change(1, 's1 s2 + s1 s3')] } });

const countBothLists = lessonStep('D1', 'Count both lists', 'configuration.ts', [
  withHint('Taking one majority of both lists together', quorumCheck('yes', 'D')),
  withHint('Two majorities', quorumCheck('no', 'D')),
  check(
    'Forgetting next outside isQuorum',
    inJoint,
    [raft.jointElected],
    [
      expect(sends('s1', 's3', { type: 'requestVote' }), PATIENCE, 's3 is in `next`, but s1 did not ask for its vote.'),
      expect(sends('s1', 's3', { type: 'appendEntries' }), PATIENCE, 's3 is in `next`, but s1 sent it no heartbeat.'),
    ],
  ),
  check('Forgetting next outside isQuorum', machines('s1 p1', configuration('p1', 's1')), noRules, [
    leaderOf('p1', 1, [change(1, 'p1 + s1')])(0, 1, 1),
    expectCandidate('s1 is in `next` and lost its leader'),
  ]),
]);

const twoLearners = machines('s1 s2 s3 s4', configuration('s1 s2', 's3 s4'));
const learnersAreReady = [expectServing, raft.learnersKeepUp];
const jointRules = [...changeRules, raft.jointSteps];

function sendsConfiguration(expected: raft.Configuration) {
  const isExpected = ({ command }: raft.Entry) =>
    command.type === 'configuration' && raft.sameConfiguration(command, expected);
  return sendsMatching({
    from: 's1',
    type: 'appendEntries',
    where: whereMessage(({ entries }) => entries?.some(isExpected) ?? false),
  });
}

const startReconfiguring = lessonStep('D2', 'Reconfigure', 'server.ts', [
  ...[
    { next: 's1 s3', learners: 's4' },
    { next: 's1', learners: 's3 s4' },
    { next: 's1 s2 s3', learners: 's4' },
  ].map(({ next, learners }) =>
    check('The joint entry', twoLearners, noRules, [
      learnersAreReady,
      crash('s4'),
      ask('s1', reconfigure(1, next)),
      expect(
        sendsConfiguration(configuration(`s1 s2 + ${next}`, learners)),
        raft.PROMOTION,
        `s1 should have sent a configuration with voters [s1 s2], next [${next}] and learners [${learners}].`,
      ),
    ]),
  ),
  check('Comparing lists of voters', withLearner, jointRules, [
    expectServing,
    refuses(reconfigure(1, ''), 'invalid'),
    refuses(reconfigure(2, 's1 s4'), 'invalid'),
    changesNothing(reconfigure(3, 's2 s1'), 's1 and s2 are the voters already'),
  ]),
  check('Waiting for only one learner', twoLearners, promoteRules, [
    learnerDies,
    ask('s1', reconfigure(1, 's1 s4 s3')),
    raft.expectRefusal('s1', reconfigure(1, 's1 s4 s3'), 'notCaughtUp', 3 * TIMEOUT + MOMENT),
  ]),
  check('Treating the joint entry as the end', twoLearners, answerRules, [
    learnersAreReady,
    requests('s1', reconfigure(1, 's1 s3'), 2 * INTERVAL),
  ]),
  check('Treating the joint entry as the end', machines('s1 s2 p1 p2', configuration('s1 s2 p1')), jointRules, [
    leaderOf('p1', 1, [change(1, 's1 s2 p1 + s1 s2')])(0, 1, 1),
    expectServing,
    requests('s1', addLearner(1, 'p2')),
  ]),
]);

const leaveJoint = lessonStep('D3', 'Leave the joint configuration', 'server.ts', [
  check('The second entry', twoLearners, changeRules, [
    learnersAreReady,
    makes('s1', reconfigure(1, 's1 s3')),
    crash('s2'),
    makes('s1', remove(2, 's4')),
  ]),
  check(
    'Not waiting for the joint entry',
    twoLearners,
    [...jointRules, raft.jointCommits],
    [
      learnersAreReady,
      hold({ from: 's2' }),
      raft.tries('s1', bobPuts),
      hold({ to: 's2' }),
      requests('s1', reconfigure(1, 's1 s3'), 2 * INTERVAL),
      release({ from: 's2' }),
      wait(INTERVAL),
    ],
  ),
  check('Finishing only your own changes', voters('s1 s2 p1'), jointRules, [
    leaderOf('p1', 1, [change(1, 's1 s2 p1 + s1 s2')])(0, 1, 1),
    expectElected,
    expect(
      output('s1', { type: 'applied', command: { type: 'configuration', next: null } }),
      raft.JOINT,
      's1 inherited a joint configuration, but did not finish the change.',
    ),
  ]),
  check('When the quorum shrinks', voters('s1 s2'), jointRules, [expectServing, makes('s1', reconfigure(1, 's1'))]),
  check(
    'When the quorum shrinks',
    voters('s1 s2'),
    [...jointRules, raft.leadsUntilCommitted],
    [
      expectServing,
      ask('s1', reconfigure(1, 's2')),
      expect(becomes('s1', 'follower'), raft.JOINT, 'The new voters do not include s1, but it did not step down.'),
    ],
  ),
]);

export const checksOfD = [countBothLists, startReconfiguring, leaveJoint].flat();
