/** The checks of the steps of part A: one server at a time. */
import { lessonStep, type NodePlan, script, withHint } from '#course';
import * as raft from '../index.ts';
import {
  amongPlayed,
  answerRules,
  bobPuts,
  changeRules,
  changesNothing,
  check,
  cyReads,
  expectCandidate,
  expectElected,
  expectServing,
  grantsVote,
  inForceRules,
  isAnswered,
  learnerDies,
  neverStands,
  noRules,
  promoteRules,
  quorumCheck,
  refuses,
  TIMEOUT,
  voters,
  withLearner,
} from './common.ts';

const { ask, crash, expect, heal, hold, isolate, never, output, reboot, restart, sends, wait } = script;
const { addLearner, becomes, change, configuration, leaderOf, machines, makes, promote, remove, INTERVAL } = raft;
const { MOMENT, PATIENCE, REPAIR, requests, says, serves } = raft;

const orderRules = [...changeRules, raft.oneChangeAtATime, raft.everyChangeWaits];

const wrongYes = quorumCheck('yes', 'A');
/** Leaves out the cases in which the list names a server that is not a voter. */
const wrongYesAmongVoters: typeof wrongYes = {
  ...wrongYes,
  check(args, answer) {
    const [{ voters }, servers] = args as [raft.Configuration, string[]]; // the arguments of `isQuorum`
    return servers.every((id) => voters.includes(id)) ? wrongYes.check(args, answer) : undefined;
  },
};

const defineQuorum = lessonStep('A1', 'Define a quorum', 'configuration.ts', [
  withHint('How many are enough', quorumCheck('no', 'A')),
  withHint('Accepting exactly half', wrongYesAmongVoters),
  withHint('Counting servers that are not voters', wrongYes),
]);

const twoChanges = [change(1, 's1 p1'), 1, change(1, 's1 p1', 'p2'), 1];
const leader = leaderOf('p1', 1, twoChanges);

const findConfiguration = lessonStep('A2', 'Find your configuration', 'server.ts', [
  check('Deriving it from the log', amongPlayed, inForceRules, [leader(0, 1, 1), leader(1, 4, 4)]),
  check('Waiting for the commit', amongPlayed, inForceRules, [leader(2, 3), leader(0, 3), leader(0, 1)]),
  check('Booting with the first configuration', amongPlayed, inForceRules, [leader(0, 4), reboot('s1'), wait(1)]),
  check('Keeping a deleted configuration', amongPlayed, inForceRules, [
    leader(0, 4),
    leaderOf('p1', 2, [...twoChanges.slice(0, 2), 2])(2, 3),
    leaderOf('p2', 3, [3])(0, 1),
  ]),
  check(
    'Applying a configuration',
    amongPlayed,
    [raft.appliedFromLog, raft.appliedInOrder],
    [
      leader(0, 2, 2),
      expect(
        output('s1', { type: 'applied', index: 1 }),
        MOMENT,
        's1 did not output `applied` for a committed configuration.',
      ),
    ],
  ),
]);

const quorumRules = [raft.electedByQuorum, raft.commitByQuorum, raft.readByQuorum];

const countVoters = lessonStep('A3', 'Count only voters', 'server.ts', [
  // Only the log says that s2 is a voter, and that p1 is not.
  check(
    'Finding every majority',
    machines('s1 s2 p1 p2', configuration('s1 p1'), { all: { log: [change(1, 's1'), change(1, 's1 s2')] } }),
    quorumRules,
    [expectServing, raft.gets('s1', cyReads)],
  ),
  check('Finding every majority', machines('s1 p1', configuration('s1')), quorumRules, [
    expectServing,
    raft.gets('s1', cyReads),
  ]),
  check(
    'Who receives the log',
    withLearner,
    [raft.membersServed, raft.othersLeftAlone],
    [
      expectServing,
      expect(
        output('s3', { type: 'applied' }),
        PATIENCE,
        's1 committed a command, but the learner s3 applied nothing.',
      ),
      wait(3 * TIMEOUT),
    ],
  ),
  check('Counting learners', withLearner, quorumRules, [
    hold({ from: 's2' }),
    wait(TIMEOUT + MOMENT),
    heal('late'),
    expectServing,
    crash('s2'),
    raft.tries('s1', cyReads),
    raft.tries('s1', bobPuts),
    wait(INTERVAL),
  ]),
  check('Standing without being a voter', machines('s1 p1', configuration('p1', 's1')), noRules, [
    neverStands('s1 is only a learner'),
    leaderOf('p1', 1, [change(1, 'p1 s1')])(0, 1),
    expectCandidate('s1 became a voter and lost its leader'),
  ]),
  check('Standing without being a voter', machines('s1 p1', configuration('p1')), noRules, [
    neverStands('s1 is not a member'),
  ]),
  check('Ignoring servers outside your configuration', machines('s1 p1 p2', configuration('p1')), noRules, [
    says('p2', raft.requestVote(1, [1])),
    grantsVote('The configuration of s1 may be out of date, and its vote was free'),
    leaderOf('p2', 1, [1])(0, 1),
    expect(
      sends('s1', 'p2', { type: 'appendReply', success: true }),
      MOMENT,
      's1 did not accept an entry from a leader outside its configuration.',
    ),
  ]),
]);

const loneVoter = machines('s1 s2 s3', configuration('s1', 's2'));
/** s1 wins with its whole log committed, but hears of no copy of an entry from its own term. */
const isNewLeader = [hold({ type: 'appendReply' }), leaderOf('p1', 1, [1])(0, 1, 1), expectElected];

const isNotRefused = (nodes: readonly NodePlan[], request: raft.Change) =>
  check('Refusing a valid request', nodes, noRules, [
    expectServing,
    ask('s1', request),
    never(output('s1', { type: 'refused' }), 1, `s1 was not busy, but refused a valid \`${request.type}\`.`),
  ]);

const refuse = lessonStep('A4', 'Refuse', 'server.ts', [
  check('Reaching answerOperator', amongPlayed, answerRules, [
    refuses(remove(7, 'p1'), 'notLeader'),
    expectCandidate('s1 has no leader'),
    refuses(promote(8, 'p1'), 'notLeader'),
  ]),
  check('What is invalid', withLearner, changeRules, [
    expectServing,
    refuses(promote(1, 's4'), 'invalid'),
    changesNothing(promote(2, 's2'), 's2 is already a voter'),
    changesNothing(addLearner(3, 's2'), 's2 is already a voter'),
    changesNothing(addLearner(4, 's3'), 's3 is already a learner'),
    changesNothing(remove(5, 's4'), 's4 is not a member'),
  ]),
  check('What is invalid', loneVoter, changeRules, [expectServing, refuses(remove(1, 's1'), 'invalid')]),
  check(
    'Not waiting for a commit in your term',
    voters('s1 s2 p1'),
    [raft.ownTermFirst, ...answerRules],
    [
      isNewLeader,
      requests('s1', remove(1, 'p1')),
      heal('late'),
      isAnswered(1, 's1 had committed nothing from its own term, but did not refuse a change with `busy`.'),
    ],
  ),
  isNotRefused(loneVoter, remove(1, 's2')),
  isNotRefused(withLearner, remove(1, 's2')),
  isNotRefused(withLearner, addLearner(1, 's4')),
]);

const makeChange = lessonStep('A5', 'Make a change', 'server.ts', [
  check('From the request to changed', machines('s1 s2 p1 p2 p3', configuration('s1 s2 p1', 'p2')), changeRules, [
    expectServing,
    makes('s1', addLearner(7, 'p3')),
    makes('s1', remove(0, 'p1')),
    makes('s1', remove(3, 'p2')),
    serves('s1', 'bob'),
  ]),
  check(
    'Following the members',
    machines('s1 s2 s3 p1', configuration('s1 s2', 'p1')),
    [raft.membersServed, raft.othersLeftAlone],
    [
      expectServing,
      makes('s1', addLearner(1, 's3')),
      expect(output('s3', { type: 'applied' }), REPAIR, 's1 said that it had added s3, but s3 applied no entry.'),
      makes('s1', remove(2, 'p1')),
      wait(3 * TIMEOUT),
    ],
  ),
  check('One change at a time', machines('s1 s2 p1 p2', configuration('s1 s2 p1', 'p2')), orderRules, [
    expectServing,
    hold({ from: 's2' }),
    requests('s1', remove(1, 'p1')),
    ask('s1', bobPuts),
    requests('s1', remove(2, 'p2')),
    heal('late'),
    isAnswered(1, 's2 acknowledged the first change, but s1 did not answer it with `changed`.'),
    isAnswered(2, 'A change was in progress, but s1 did not refuse a second one with `busy`.'),
    raft.expectReply('s1', bobPuts),
  ]),
  check('Counting only when a reply arrives', voters('s1 s2'), changeRules, [
    expectServing,
    wait(MOMENT),
    crash('s2'),
    raft.tries('s1', cyReads),
    makes('s1', remove(1, 's2')),
    raft.expectReply('s1', cyReads),
  ]),
  check('Not expecting a reply from a removed server', voters('s1 s2 s3'), changeRules, [
    hold({ from: 's3', type: 'appendReply' }),
    expectServing,
    makes('s1', remove(1, 's3')),
    heal('late'),
    wait(MOMENT),
    makes('s1', addLearner(2, 's3')),
    ask('s1', bobPuts),
    raft.expectApplied('s3', bobPuts, REPAIR),
  ]),
  check(
    'Keeping a request from an earlier term',
    machines('s1 s2 s3 p1', configuration('s1 s2 s3'), { s2: raft.timeout(2 * TIMEOUT) }),
    changeRules,
    [
      expectServing,
      isolate('s1'),
      requests('s1', addLearner(1, 'p1')),
      reboot('s3'),
      expect(becomes('s2', 'leader'), REPAIR, 's1 was cut off, but s2 did not become leader.'),
      serves('s2', 'bob'),
      heal(),
      raft.expectApplied('s1', raft.put('bob', 1, 'x'), REPAIR),
      crash('s2'),
      reboot('s3'),
      expectElected,
      serves('s1', 'cy'),
      makes('s1', addLearner(2, 'p1')),
    ],
  ),
]);

const promoteLearner = lessonStep('A6', 'Promote', 'server.ts', [
  check('From the request to the promotion', machines('s1 s2 s3', configuration('s1', 's2 s3')), promoteRules, [
    expectServing,
    raft.learnersKeepUp,
    makes('s1', promote(1, 's2')),
    makes('s1', promote(2, 's3')),
  ]),
  check(
    'Trusting the wrong reply',
    withLearner,
    [raft.learnerCaughtUp],
    [learnerDies, requests('s1', promote(1, 's3'), TIMEOUT)],
  ),
  check(
    'Trusting the wrong reply',
    machines('s1 p1', configuration('s1', 'p1'), { s1: { log: [1, 1, 1, 1], maxEntries: 1 } }),
    [raft.learnerCaughtUp],
    [
      expectServing,
      ask('s1', promote(1, 'p1')),
      says('p1', raft.appendReply(2, false)),
      says('p1', { type: 'appendReply', term: 2, success: true, round: 0, matchIndex: 1 }, MOMENT),
    ],
  ),
  check('While you wait, and when you give up', withLearner, promoteRules, [
    learnerDies,
    ask('s1', promote(1, 's3')),
    raft.expectRefusal('s1', promote(1, 's3'), 'notCaughtUp', 3 * TIMEOUT + MOMENT),
    restart('s3'),
    raft.learnersKeepUp,
    makes('s1', addLearner(2, 's4')),
  ]),
  check('While you wait, and when you give up', withLearner, orderRules, [
    learnerDies,
    requests('s1', promote(1, 's3'), 1),
    serves('s1', 'bob'),
    hold({ from: 's2' }),
    ask('s1', addLearner(2, 's4')),
    restart('s3'),
    wait(TIMEOUT),
  ]),
  check('While you wait, and when you give up', machines('s1 s2 s3 p1', configuration('s1 s2 p1', 's3')), changeRules, [
    learnerDies,
    ask('s1', promote(1, 's3')),
    raft.leadsAgain(2),
    serves('s1', 'bob'),
    makes('s1', remove(2, 's3')),
  ]),
  check('Refusing after you have appended', machines('s1 s2 s3 p1', configuration('s1 s2 p1', 's3')), changeRules, [
    expectServing,
    raft.learnersKeepUp,
    hold({ from: 's2' }),
    requests('s1', promote(1, 's3'), 3 * TIMEOUT),
  ]),
  // From just before the request, a command arrives during every round trip.
  check(
    'Chasing the end of the log',
    machines('s1 s2', configuration('s1', 's2')),
    noRules,
    [wait(300), ask('s1', bobPuts), wait(400), makes('s1', promote(1, 's2'))],
    raft.stream(75, 690, 3, (client) => raft.put(client, 1, 'c')),
  ),
]);

export const checksOfA = [defineQuorum, findConfiguration, countVoters, refuse, makeChange, promoteLearner].flat();
