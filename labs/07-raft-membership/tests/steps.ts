/** The checks of the lesson's steps. They earn no points, and tell you which step is next. */
import { type AnyProperty, lessonStep, type NodePlan, type Step, steps, testNamed } from '#course';
import { publicTests } from './public.suite.ts';
import * as raft from './rules/index.ts';

const { ask, crash, expect, hold, never, output, releaseAll, restart, sends, wait } = steps;
const { addLearner, becomes, change, configuration, machines, makes, promote, remove, says, serves, transfer } = raft;
const { INTERVAL, MOMENT, PATIENCE } = raft;

/** The election timeout of s1, in ms. */
const TIMEOUT = 200;

const named = (id: string) => testNamed(publicTests, id);

const check = (nodes: readonly NodePlan[], properties: readonly AnyProperty[], script: Step[]) => ({
  protocol: raft.protocol,
  world: raft.calm(nodes, 100_000, { network: { delay: raft.DELAY, fifo: true } }),
  properties,
  script,
});

/** Two property tests of `isQuorum`: one looks for a wrong yes, and the other for a wrong no. */
const quorumChecks = (part: string, isJoint: boolean) =>
  [raft.quorumIsMajority, raft.quorumSuffices].map((ownRule) =>
    raft.quorumTest({ id: ownRule.id, title: 'isQuorum is called with arbitrary servers', part, ownRule }, isJoint),
  );

const leads = expect(becomes('s1', 'leader'), PATIENCE, 'A quorum of the voters was up, but s1 did not become leader.');
const takesOffice = [leads, ...serves('s1', 'ann')];

const refuses = (request: raft.OperatorRequest, reason: raft.Reason, node = 's1'): Step[] => [
  ask(node, request),
  raft.mustRefuse(node, request, reason),
];

// ── A. One server at a time ─────────────────────────────────────────────────────────────────────────────────────────

/** s1 and s2 vote, s3 is a learner, and s4 is not a member. */
const withLearner = machines('s1 s2 s3 s4', configuration('s1 s2', 's3'));
const quorumRules = [raft.electedByQuorum, raft.commitByQuorum];

const oneAtATime = [
  ...lessonStep('A1', 'Define a quorum', 'configuration.ts', quorumChecks('A', false)),
  ...lessonStep('A2', 'Find your configuration', 'server.ts', [
    named('configurations-arrive'),
    check(
      machines('s1 p1 p2', configuration('s1 p1 p2')),
      [raft.inForceWhenAppended, raft.rolledBack],
      [...raft.leaderOf('p1', 1, [1, change(1, 's1 p1')])(0, 2), ...raft.leaderOf('p2', 2, [1, 2])(1, 2)],
    ),
  ]),
  ...lessonStep('A3', 'Count only voters', 'server.ts', [
    check(withLearner, quorumRules, [
      crash('s3'),
      crash('s4'),
      ...takesOffice,
      ...raft.gets('s1', raft.read('ann', 2)),
      restart('s3'),
      expect(output('s3', { type: 'applied' }), raft.REPAIR, 'The learner s3 came back, but applied no entry.'),
      crash('s2'),
      ...raft.tries('s1', raft.put('bob', 1, 'b')),
    ]),
    check(
      machines('s1 p1', configuration('p1', 's1')),
      [],
      [never(becomes('s1', 'candidate'), 2 * TIMEOUT, 's1 is only a learner, but stood for election.')],
    ),
  ]),
  ...lessonStep('A4', 'Refuse', 'server.ts', [
    check(
      withLearner,
      [],
      [
        ...takesOffice,
        ...refuses(addLearner(1, 's4'), 'notLeader', 's2'),
        ...[addLearner(2, 's2'), promote(3, 's4')].flatMap((it) => refuses(it, 'invalid')),
      ],
    ),
    check(
      withLearner,
      [],
      [
        hold({ type: 'appendReply' }),
        leads,
        ask('s1', addLearner(1, 's4')),
        expect(
          output('s1', { type: 'refused', reason: 'busy' }),
          MOMENT,
          'No appendReply had reached the new leader s1, but it did not refuse a change with `busy`.',
        ),
      ],
    ),
  ]),
  ...lessonStep('A5', 'Make a change', 'server.ts', [
    check(
      withLearner,
      [...quorumRules, raft.changeAsAsked, raft.oneChangeAtATime, raft.answersTrue],
      [
        ...takesOffice,
        ...makes('s1', addLearner(1, 's4')),
        expect(
          output('s4', { type: 'applied' }),
          raft.REPAIR,
          's1 said that it had added s4, but s4 applied no entry.',
        ),
        hold({ from: 's2' }),
        ...raft.requests('s1', remove(2, 's3')),
        ...refuses(remove(3, 's4'), 'busy'),
        releaseAll,
        wait(INTERVAL),
        ...makes('s1', remove(4, 's2')),
      ],
    ),
  ]),
  ...lessonStep('A6', 'Promote', 'server.ts', [
    named('replace-a-server'),
    check(
      withLearner,
      [],
      [
        ...takesOffice,
        raft.learnersKeepUp,
        crash('s3'),
        ask('s1', promote(1, 's3')),
        expect(
          output('s1', { type: 'refused', reason: 'notCaughtUp' }),
          2 * TIMEOUT,
          'The learner s3 was down, but s1 did not refuse to promote it with `notCaughtUp`.',
        ),
      ],
    ),
  ]),
];

// ── B. Leadership transfer ──────────────────────────────────────────────────────────────────────────────────────────

const threeVoters = machines('s1 s2 s3', configuration('s1 s2 s3'));
const tellsSuccessor = sends('s1', 's3', { type: 'timeoutNow' });

const transfers = [
  ...lessonStep('B1', 'Hand over', 'server.ts', [
    check(
      threeVoters,
      [raft.successorLevel, raft.transferQuiet],
      [
        hold({ type: 'timeoutNow' }),
        ...takesOffice,
        wait(MOMENT),
        ask('s1', transfer(1, 's3')),
        expect(tellsSuccessor, MOMENT, 's1 was asked to hand over to s3, but sent it no `timeoutNow`.'),
        ask('s1', raft.put('bob', 1, 'b')),
        raft.mustRefuse('s1', transfer(1, 's3'), 'timedOut'),
        ...serves('s1', 'cy'),
      ],
    ),
    check(
      threeVoters,
      [raft.successorLevel],
      [
        hold({ to: 's3' }),
        ...takesOffice,
        ...raft.requests('s1', transfer(1, 's3')),
        releaseAll,
        expect(tellsSuccessor, INTERVAL, 'The successor s3 became reachable, but s1 sent it no `timeoutNow`.'),
      ],
    ),
  ]),
  ...lessonStep('B2', 'Take over', 'server.ts', [named('hands-over')]),
];

// ── C. Leaving gracefully ───────────────────────────────────────────────────────────────────────────────────────────

const sticky = machines('s1 p1 p2', configuration('s1 p1 p2'), { all: { checkQuorum: true } });

// Until C3, `checkQuorum` is off.
const leaving = [
  ...lessonStep('C1', 'Remove yourself', 'server.ts', [
    check(
      threeVoters,
      [raft.outsiderCommits, raft.leadsUntilCommitted],
      [
        ...takesOffice,
        ...makes('s1', remove(1, 's1')),
        expect(becomes('s1', 'follower'), PATIENCE, 's1 said that it had removed itself, but did not step down.'),
      ],
    ),
  ]),
  ...lessonStep('C2', 'Finish your removal', 'server.ts', [
    check(
      machines('s1 s2', configuration('s1 s2'), { s1: { log: [1, change(1, 's2')] }, s2: { log: [1] } }),
      [raft.outsiderElected],
      [
        expect(
          becomes('s1', 'candidate'),
          2 * TIMEOUT,
          's1 booted with its own removal in its log, uncommitted, but did not stand for election.',
        ),
        leads,
        expect(becomes('s1', 'follower'), PATIENCE, 's1 won, but did not commit its removal and step down.'),
        never(becomes('s1', 'candidate', 3), 2 * TIMEOUT, 's1 won and stepped down, but then stood again.'),
      ],
    ),
  ]),
  ...lessonStep('C3', 'Stick with a live leader', 'server.ts', [
    check(
      sticky,
      [],
      [
        ...says('p1', raft.heartbeat(1)),
        ...says('p2', raft.requestVote(2)),
        never(becomes('s1', 'follower', 2), 1, 's1 had just received a heartbeat, but adopted a candidate’s term.'),
        ...says('p2', { type: 'requestVote', term: 3, lastLogIndex: 0, lastLogTerm: 0, transfer: true }),
        expect(
          sends('s1', 'p2', { type: 'voteReply', granted: true }),
          MOMENT,
          's1 did not grant its vote to a candidate with `transfer: true`.',
        ),
      ],
    ),
    check(
      machines('s1 s2', configuration('s1 s2'), { all: { checkQuorum: true } }),
      [],
      [
        ...takesOffice,
        never(becomes('s1', 'follower'), 2 * TIMEOUT, 's1 stepped down although s2 was up and reachable.'),
        crash('s2'),
        expect(becomes('s1', 'follower'), 3 * TIMEOUT, 'The only other voter crashed, but s1 did not step down.'),
      ],
    ),
  ]),
];

// ── D ★. Joint consensus ────────────────────────────────────────────────────────────────────────────────────────────

const inJoint = machines('s1 s2 s3', configuration('s1 s2', 's3'), { all: { log: [1, change(1, 's1 s2 + s1 s3')] } });

const joint = [
  ...lessonStep('D1', 'Count both lists', 'configuration.ts', [
    ...quorumChecks('D', true),
    check(
      inJoint,
      [raft.jointElected],
      [
        expect(
          sends('s1', 's3', { type: 'requestVote' }),
          PATIENCE,
          's3 is in `next`, but s1 did not ask for its vote.',
        ),
        expect(sends('s1', 's3', { type: 'appendEntries' }), PATIENCE, 's3 is in `next`, but s1 sent it no heartbeat.'),
      ],
    ),
  ]),
  ...lessonStep('D2', 'Reconfigure', 'server.ts', [
    named('three-to-five-at-once'),
    check(
      inJoint,
      [raft.jointSteps, raft.jointCommits],
      [
        leads,
        ask('s1', raft.put('ann', 1, 'a')),
        expect(
          output('s1', { type: 'applied', command: { type: 'configuration', next: null } }),
          raft.JOINT,
          's1 inherited a joint configuration, but did not finish the change.',
        ),
      ],
    ),
  ]),
];

// ── E ★. Configurations in snapshots ────────────────────────────────────────────────────────────────────────────────

const snapshots = lessonStep('E1', 'Store the configuration', 'server.ts', [named('boots-from-snapshot')]);

export const stepChecks = [...oneAtATime, ...transfers, ...leaving, ...joint, ...snapshots];
