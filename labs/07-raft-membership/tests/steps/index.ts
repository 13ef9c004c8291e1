/**
 * The checks of the lesson's steps. They earn no points, and tell you which step is next. Each has one subject, and
 * names the hint or mistake in README.md that is about it. Your servers are s1, s2, …, and the test plays p1, p2, ….
 */
import {
  type AnyProperty,
  type Instruction,
  lessonStep,
  type NodePlan,
  type RequestPlan,
  type Script,
  script,
  typed,
  withHint,
} from '#course';
import * as raft from '../index.ts';

const { ask, crash, expect, heal, hold, isolate, never, output, reboot, release, restart, sends, sendsMatching, wait } =
  script;
const { addLearner, becomes, change, configuration, leaderOf, machines, makes, promote, reconfigure, remove } = raft;
const { INTERVAL, MOMENT, PATIENCE, REPAIR, requests, says, serves, transfer } = raft;
const { whereMessage } = typed<raft.MembershipTypes>();
const { status } = typed<raft.MembershipTypes>().script;

/** The election timeout of s1, in ms. */
const TIMEOUT = 200;

/** `load`: requests that arrive at fixed times, while the script runs. */
const check = (
  hint: string,
  nodes: readonly NodePlan[],
  properties: readonly AnyProperty[],
  script: Script,
  load: readonly RequestPlan[] = [],
) =>
  withHint(hint, {
    protocol: raft.protocol,
    world: raft.reliable(nodes, { requests: load }),
    properties,
    script,
  });

const noRules: readonly AnyProperty[] = [];

type Setups = Parameters<typeof machines>[2];
/** A cluster in which every machine is a voter at first. */
const voters = (ids: string, setups?: Setups) => machines(ids, configuration(ids), setups);
/** s1 and s2 vote, s3 is a learner, and s4 is not a member. */
const withLearner = machines('s1 s2 s3 s4', configuration('s1 s2', 's3'));
const sticky = { all: { checkQuorum: true } };

/** A property test of `isQuorum` that looks for a wrong yes, or for a wrong no. */
function quorumCheck(wrong: 'yes' | 'no', part: 'A' | 'D') {
  const safety = part === 'A' ? raft.quorumIsMajority : raft.jointIsBoth;
  const ownRule = wrong === 'yes' ? safety : raft.quorumSuffices;
  return raft.quorumTest(
    { id: ownRule.id, title: 'isQuorum is called with arbitrary servers', part, ownRule },
    part === 'D',
  );
}

const leads = expect(becomes('s1', 'leader'), REPAIR, 'A quorum of the voters was up, but s1 did not become leader.');
const takesOffice = [leads, serves('s1', 'ann')];
const stands = (why: string): Instruction =>
  expect(becomes('s1', 'candidate'), 2 * TIMEOUT, `${why}, but did not stand for election.`);
const neverStands = (why: string): Instruction =>
  never(becomes('s1', 'candidate'), 2 * TIMEOUT, `${why}, but stood for election.`);
const stepsDown = (why: string): Instruction =>
  expect(becomes('s1', 'follower'), 3 * TIMEOUT, `${why}, but s1 did not step down.`);
const grantsVote = (why: string): Instruction =>
  expect(sends('s1', 'p2', { type: 'voteReply', granted: true }), MOMENT, `${why}, but s1 did not vote for p2.`);

const refuses = (request: raft.OperatorRequest, reason: raft.Reason, node = 's1'): Script => [
  ask(node, request),
  raft.mustRefuse(node, request, reason),
];

/** Any answer will do, even an earlier one, and the rules judge it. A busy leader may refuse a request or queue it. */
const isAnswered = (id: number, sentence: string): Instruction =>
  raft.expectOf('s1', output('s1', { id }), REPAIR, sentence);
/** A request for what is already the case may also be answered with `changed`. */
const changesNothing = (request: raft.Change, why: string): Script => [
  ask('s1', request),
  isAnswered(request.id, `${why}, but s1 did not refuse the \`${request.type}\` with \`invalid\`.`),
];

const answerRules = [raft.answersTrue, raft.reasonsAccurate];
const changeRules = [...answerRules, raft.changeAsAsked, raft.learnersAsAsked];
const orderRules = [...changeRules, raft.oneChangeAtATime, raft.everyChangeWaits];
const bobPuts = raft.put('bob', 1, 'b');
const cyReads = raft.read('cy', 1);

// ── A. One server at a time ─────────────────────────────────────────────────────────────────────────────────────────

const wrongYes = quorumCheck('yes', 'A');
/** Leaves out the cases in which the list names a server that is not a voter. */
const wrongYesAmongVoters: typeof wrongYes = {
  ...wrongYes,
  check(args, answer) {
    const [given, servers] = args as [raft.Configuration, string[]]; // the arguments of `isQuorum`
    return servers.every((id) => given.voters.includes(id)) ? wrongYes.check(args, answer) : undefined;
  },
};

const defineQuorum = lessonStep('A1', 'Define a quorum', 'configuration.ts', [
  withHint('How many are enough', quorumCheck('no', 'A')),
  withHint('Accepting exactly half', wrongYesAmongVoters),
  withHint('Counting servers that are not voters', wrongYes),
]);

const amongPlayed = voters('s1 p1 p2');
const twoChanges = [change(1, 's1 p1'), 1, change(1, 's1 p1', 'p2'), 1];
const leader = leaderOf('p1', 1, twoChanges);
const inForceRules = [raft.inForceWhenAppended, raft.rolledBack];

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
    [raft.appliedInOrder],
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
    [takesOffice, raft.gets('s1', cyReads)],
  ),
  check('Finding every majority', machines('s1 p1', configuration('s1')), quorumRules, [
    takesOffice,
    raft.gets('s1', cyReads),
  ]),
  check(
    'Who receives the log',
    withLearner,
    [raft.membersServed, raft.othersLeftAlone],
    [
      takesOffice,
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
    takesOffice,
    crash('s2'),
    raft.tries('s1', cyReads),
    raft.tries('s1', bobPuts),
    wait(INTERVAL),
  ]),
  check('Standing without being a voter', machines('s1 p1', configuration('p1', 's1')), noRules, [
    neverStands('s1 is only a learner'),
    leaderOf('p1', 1, [change(1, 'p1 s1')])(0, 1),
    stands('s1 became a voter and lost its leader'),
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
const isNewLeader = [hold({ type: 'appendReply' }), leaderOf('p1', 1, [1])(0, 1, 1), leads];

const isNotRefused = (nodes: readonly NodePlan[], request: raft.Change) =>
  check('Refusing a valid request', nodes, noRules, [
    takesOffice,
    ask('s1', request),
    never(output('s1', { type: 'refused' }), 1, `s1 was not busy, but refused a valid \`${request.type}\`.`),
  ]);

const refuse = lessonStep('A4', 'Refuse', 'server.ts', [
  check('Reaching answerOperator', amongPlayed, answerRules, [
    refuses(remove(7, 'p1'), 'notLeader'),
    stands('s1 has no leader'),
    refuses(promote(8, 'p1'), 'notLeader'),
  ]),
  check('What is invalid', withLearner, changeRules, [
    takesOffice,
    refuses(promote(1, 's4'), 'invalid'),
    changesNothing(promote(2, 's2'), 's2 is already a voter'),
    changesNothing(addLearner(3, 's2'), 's2 is already a voter'),
    changesNothing(addLearner(4, 's3'), 's3 is already a learner'),
    changesNothing(remove(5, 's4'), 's4 is not a member'),
  ]),
  check('What is invalid', loneVoter, changeRules, [takesOffice, refuses(remove(1, 's1'), 'invalid')]),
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
    takesOffice,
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
      takesOffice,
      makes('s1', addLearner(1, 's3')),
      expect(output('s3', { type: 'applied' }), REPAIR, 's1 said that it had added s3, but s3 applied no entry.'),
      makes('s1', remove(2, 'p1')),
      wait(3 * TIMEOUT),
    ],
  ),
  check('One change at a time', machines('s1 s2 p1 p2', configuration('s1 s2 p1', 'p2')), orderRules, [
    takesOffice,
    hold({ from: 's2' }),
    requests('s1', remove(1, 'p1')),
    ask('s1', bobPuts),
    requests('s1', remove(2, 'p2')),
    heal('late'),
    isAnswered(1, 's2 acknowledged the first change, but s1 did not answer it with `changed`.'),
    isAnswered(2, 'A change was in progress, but s1 did not refuse a second one with `busy`.'),
    raft.mustReply('s1', bobPuts),
  ]),
  check('Counting only when a reply arrives', voters('s1 s2'), changeRules, [
    takesOffice,
    wait(MOMENT),
    crash('s2'),
    raft.tries('s1', cyReads),
    makes('s1', remove(1, 's2')),
    raft.mustReply('s1', cyReads),
  ]),
  check('Not expecting a reply from a removed server', voters('s1 s2 s3'), changeRules, [
    hold({ from: 's3', type: 'appendReply' }),
    takesOffice,
    makes('s1', remove(1, 's3')),
    heal('late'),
    wait(MOMENT),
    makes('s1', addLearner(2, 's3')),
    ask('s1', bobPuts),
    raft.mustApply('s3', bobPuts, REPAIR),
  ]),
  check(
    'Keeping a request from an earlier term',
    machines('s1 s2 s3 p1', configuration('s1 s2 s3'), { s2: raft.timeout(2 * TIMEOUT) }),
    changeRules,
    [
      takesOffice,
      isolate('s1'),
      requests('s1', addLearner(1, 'p1')),
      reboot('s3'),
      expect(becomes('s2', 'leader'), REPAIR, 's1 was cut off, but s2 did not become leader.'),
      serves('s2', 'bob'),
      heal(),
      raft.mustApply('s1', raft.put('bob', 1, 'x'), REPAIR),
      crash('s2'),
      reboot('s3'),
      leads,
      serves('s1', 'cy'),
      makes('s1', addLearner(2, 'p1')),
    ],
  ),
]);

/** The learner s3 had caught up, but has been down for longer than a leader may trust its last reply. */
const learnerDies = [takesOffice, raft.learnersKeepUp, crash('s3'), wait(2 * TIMEOUT + INTERVAL)];
const promoteRules = [...changeRules, raft.learnerCaughtUp];

const promoteLearner = lessonStep('A6', 'Promote', 'server.ts', [
  check('From the request to the promotion', machines('s1 s2 s3', configuration('s1', 's2 s3')), promoteRules, [
    takesOffice,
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
      takesOffice,
      ask('s1', promote(1, 'p1')),
      says('p1', raft.appendReply(2, false)),
      says('p1', { type: 'appendReply', term: 2, success: true, round: 0, matchIndex: 1 }, MOMENT),
    ],
  ),
  check('While you wait, and when you give up', withLearner, promoteRules, [
    learnerDies,
    ask('s1', promote(1, 's3')),
    raft.mustRefuse('s1', promote(1, 's3'), 'notCaughtUp', 3 * TIMEOUT + MOMENT),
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
    takesOffice,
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

// ── B. Leadership transfer ──────────────────────────────────────────────────────────────────────────────────────────

const tellsSuccessor = sends('s1', 's2', { type: 'timeoutNow', term: 1 });
/** No `timeoutNow` arrives, so these checks do not depend on step B2. */
const readyToTransfer = [hold({ type: 'timeoutNow' }), takesOffice, wait(MOMENT)];
const toS2 = transfer(1, 's2');

const handOver = lessonStep('B1', 'Hand over', 'server.ts', [
  ...[{}, sticky].map((setups) =>
    check(
      'From the request to timeoutNow',
      voters('s1 s2 s3', setups),
      [raft.successorLevel, ...answerRules],
      [
        readyToTransfer,
        ask('s1', toS2),
        expect(tellsSuccessor, PATIENCE, 's1 was asked to hand over to s2, but sent it no `timeoutNow` for term 1.'),
        never(becomes('s1', 'follower'), 1, 's1 stepped down before it had seen a newer term.'),
      ],
    ),
  ),
  check('Which transfers to refuse', withLearner, answerRules, [
    readyToTransfer,
    refuses(transfer(7, 's1'), 'notLeader', 's2'),
    ['s1', 's3', 's4'].map((server, id) => refuses(transfer(id, server), 'invalid')),
  ]),
  check(
    'Sending timeoutNow at the wrong moment',
    voters('s1 s2'),
    [raft.successorLevel],
    [
      readyToTransfer,
      hold({ to: 's2' }),
      raft.tries('s1', bobPuts),
      requests('s1', toS2),
      heal('late'),
      hold({ type: 'timeoutNow' }),
      expect(tellsSuccessor, PATIENCE, 'The successor s2 caught up after the request, but s1 sent it no `timeoutNow`.'),
    ],
  ),
  check(
    'Letting the log grow',
    withLearner,
    [raft.transferQuiet],
    [readyToTransfer, requests('s1', toS2), ask('s1', bobPuts), requests('s1', addLearner(2, 's4'), INTERVAL)],
  ),
  check(
    'Never ending the transfer',
    withLearner,
    [raft.successorLevel, ...answerRules],
    [readyToTransfer, refuses(toS2, 'timedOut'), serves('s1', 'bob'), makes('s1', addLearner(2, 's4'))],
  ),
  check(
    'Never ending the transfer',
    voters('s1 s2 p1'),
    [raft.successorLevel, ...answerRules],
    [
      readyToTransfer,
      ask('s1', toS2),
      says('p1', raft.heartbeat(2)),
      ask('s1', bobPuts),
      expect(
        output('s1', { type: 'notLeader' }),
        MOMENT,
        'The transfer ended with the term of s1, but s1 did not redirect a client.',
      ),
      raft.leadsAgain(2),
      serves('s1', 'cy'),
    ],
  ),
]);

const isToldToStand = [says('p1', raft.heartbeat(1)), says('p1', { type: 'timeoutNow', term: 1 })];

const takeOver = lessonStep('B2', 'Take over', 'server.ts', [
  check(
    'Starting the election',
    amongPlayed,
    [raft.successorStands],
    [
      isToldToStand,
      expect(
        sends('s1', 'p2', { type: 'requestVote', term: 2, transfer: true }),
        INTERVAL + MOMENT,
        's1 received `timeoutNow`, but sent no `requestVote` for the next term with `transfer: true`.',
      ),
    ],
  ),
  check('Keeping the flag in a field', amongPlayed, [raft.successorStands], [isToldToStand, wait(2 * TIMEOUT)]),
  check('Obeying every timeoutNow', voters('s1 p1 p2', { s1: { term: 2 } }), noRules, [
    isToldToStand,
    never(becomes('s1', 'candidate'), MOMENT, 's1 stood for election on a `timeoutNow` from an older term.'),
  ]),
  check('Obeying every timeoutNow', machines('s1 p1', configuration('p1', 's1')), noRules, [
    isToldToStand,
    neverStands('s1 is only a learner'),
  ]),
  check(
    'If you stick with a live leader',
    voters('s1 s2 s3', { ...sticky, s2: raft.timeout(2 * TIMEOUT) }),
    [raft.transferVoteHeard, raft.statusAgrees],
    [takesOffice, ask('s1', toS2), raft.mustLead('s2'), wait(2 * TIMEOUT)],
  ),
]);

// ── C. Leaving gracefully ───────────────────────────────────────────────────────────────────────────────────────────

const leaves = remove(1, 's1');
/** s2 acknowledges the removal of s1, but the two are a quorum of neither the old four voters nor the new three. */
const leavesSlowly = [
  takesOffice,
  hold({ from: ['s3', 's4'] }),
  requests('s1', leaves),
  ask('s1', cyReads),
  wait(INTERVAL + MOMENT),
];

// Until C3, `checkQuorum` is off.
const removeYourself = lessonStep('C1', 'Remove yourself', 'server.ts', [
  check('When to step down', voters('s1 s2 s3'), changeRules, [
    takesOffice,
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
    [raft.statusAgrees, raft.oneVotePerTerm],
    [
      takesOffice,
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
    stands('s1 booted with its own removal in its log, uncommitted'),
  ]),
  check('The configuration before', amongPlayed, noRules, [
    leaderOf('p1', 1, [1, change(1, 'p1 p2'), 1])(0, 3, 1),
    stands('s1 lost its leader before it knew its removal to be committed'),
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
  check('Your own vote', halfRemoved, [raft.outsiderElected], [leads]),
  check('Stepping down only when you answer', halfRemoved, noRules, [
    leads,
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
    takesOffice,
    keepsLeading(3 * TIMEOUT, 's2 kept replying, and makes a quorum with it'),
  ]),
  check('Counting the wrong servers', voters('s1 s2', { ...sticky, s1: { log: [1] } }), noRules, [
    hold({ type: 'appendReply' }),
    leads,
    wait(INTERVAL + MOMENT),
    release({ type: 'appendReply' }),
    keepsLeading(INTERVAL, 's2 had just replied, if only with a refusal'),
  ]),
  check(
    'Passing every check after the first',
    voters('s1 s2', sticky),
    [raft.quorumChecked],
    [takesOffice, wait(2 * TIMEOUT), crash('s2'), stepsDown('The only other voter crashed')],
  ),
  check('Counting the wrong servers', machines('s1 s2 s3', configuration('s1 s2', 's3'), sticky), noRules, [
    takesOffice,
    crash('s2'),
    stepsDown('Only a learner still replied'),
  ]),
  check(
    'After you step down',
    stickyVoter,
    [raft.statusAgrees],
    [raft.wins(1), stepsDown('No follower ever replied'), stands('s1 stepped down and heard from no leader')],
  ),
  check(
    'After you step down',
    stickyVoter,
    [raft.statusAgrees],
    [raft.wins(1), raft.keepsFollower(Array(4).fill(raft.heartbeat(2)))],
  ),
]);

// ── D ★. Joint consensus ────────────────────────────────────────────────────────────────────────────────────────────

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
    stands('s1 is in `next` and lost its leader'),
  ]),
]);

const twoLearners = machines('s1 s2 s3 s4', configuration('s1 s2', 's3 s4'));
const learnersAreReady = [takesOffice, raft.learnersKeepUp];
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
    takesOffice,
    refuses(reconfigure(1, ''), 'invalid'),
    refuses(reconfigure(2, 's1 s4'), 'invalid'),
    changesNothing(reconfigure(3, 's2 s1'), 's1 and s2 are the voters already'),
  ]),
  check('Waiting for only one learner', twoLearners, promoteRules, [
    learnerDies,
    ask('s1', reconfigure(1, 's1 s4 s3')),
    raft.mustRefuse('s1', reconfigure(1, 's1 s4 s3'), 'notCaughtUp', 3 * TIMEOUT + MOMENT),
  ]),
  check('Treating the joint entry as the end', twoLearners, answerRules, [
    learnersAreReady,
    requests('s1', reconfigure(1, 's1 s3'), 2 * INTERVAL),
  ]),
  check('Treating the joint entry as the end', machines('s1 s2 p1 p2', configuration('s1 s2 p1')), jointRules, [
    leaderOf('p1', 1, [change(1, 's1 s2 p1 + s1 s2')])(0, 1, 1),
    takesOffice,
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
    leads,
    expect(
      output('s1', { type: 'applied', command: { type: 'configuration', next: null } }),
      raft.JOINT,
      's1 inherited a joint configuration, but did not finish the change.',
    ),
  ]),
  check('When the quorum shrinks', voters('s1 s2'), jointRules, [takesOffice, makes('s1', reconfigure(1, 's1'))]),
  check(
    'When the quorum shrinks',
    voters('s1 s2'),
    [...jointRules, raft.leadsUntilCommitted],
    [
      takesOffice,
      ask('s1', reconfigure(1, 's2')),
      expect(becomes('s1', 'follower'), raft.JOINT, 'The new voters do not include s1, but it did not step down.'),
    ],
  ),
]);

// ── E ★. Configurations in snapshots ────────────────────────────────────────────────────────────────────────────────

const compacting = voters('s1 p1 p2', { s1: { compactAfter: 1 } });
const snapshotRules = [raft.snapshotConfiguration, raft.snapshotInForce, ...inForceRules];
const changesApart = [1, 1, change(1, 's1 p1'), 1, 1, 1, change(1, 's1 p1', 'p2'), change(1, 's1 p1 + p1', 'p2')];
const compactingLeader = leaderOf('p1', 1, changesApart);
const snapshotArrives = says('p1', raft.messagesOf(1, [1, 1, 1], ['s1', 'p1']).snapshot(3));

const storeConfiguration = lessonStep('E1', 'Store the configuration', 'server.ts', [
  ...[3, 8].map((last) =>
    check(
      'What the snapshot gets',
      compacting,
      [raft.snapshotConfiguration, raft.logCompacted],
      [compactingLeader(0, last, last), wait(MOMENT)],
    ),
  ),
  check(
    'Storing your latest configuration',
    compacting,
    [raft.snapshotConfiguration],
    [compactingLeader(0, 7, 3), wait(MOMENT)],
  ),
  check('Falling back to the options', compacting, snapshotRules, [
    compactingLeader(0, 3, 3),
    reboot('s1'),
    compactingLeader(3, 7, 6),
    leaderOf('p1', 2, [...changesApart.slice(0, 6), 2])(6, 7),
  ]),
  check('Not looking again after an installation', compacting, snapshotRules, [snapshotArrives, reboot('s1'), wait(1)]),
  check('Not looking again after an installation', compacting, snapshotRules, [
    compactingLeader(0, 7),
    snapshotArrives,
  ]),
]);

export const stepChecks = [
  [defineQuorum, findConfiguration, countVoters, refuse, makeChange, promoteLearner],
  [handOver, takeOver],
  [removeYourself, finishRemoval, stickWithLeader, checkQuorum],
  [countBothLists, startReconfiguring, leaveJoint],
  [storeConfiguration],
].flat(2);
