/**
 * Lab 02, the simplest situation for each duty in `lab.json`. A program that fails all the scenarios of a duty is
 * capped, so these allow far more time than any other test, and assume little about the order of its messages.
 */
import {
  filters,
  type MessageFilter,
  type NodeId,
  type Rule,
  type Scenario,
  type Script,
  script,
  testsOf,
  typed,
  violationKind,
} from '#course';
import * as lab from '#lab/02-two-phase-commit';

const { ask, assume, crash, end, expect, heal, hold, output, reboot, restart, sendsMatching, wait } = script;
const { begins, delay, transfer } = lab;

/** In Δ. */
const eventually = 500;

interface Situation extends Pick<Scenario, 'id' | 'title'> {
  readonly part: 'B' | 'C';
  readonly script: Script;
  readonly ownRule?: Rule;
  /** The first message that matches is lost. */
  readonly lost?: Pick<MessageFilter, 'from' | 'to' | 'type'>;
}

function situation({ part, lost, ...test }: Situation): Scenario {
  const losses = lost === undefined ? [] : [filters.drop({ ...lost, nth: 1 })];
  return testsOf(part, lab.commitProtocol).scenario({
    ownRule: lab.ac5EverybodyDecides,
    ...test,
    properties: [],
    // Messages are fast, so that a timeout that is a little too short does not count as giving up.
    world: lab.calm(2, 3 * eventually, { network: { delay: delay / 10, filters: losses } }),
    script: [test.script, end()],
  });
}

const finishes = (node: NodeId, why: string, outcome?: lab.Outcome): Script =>
  lab.expectDecided(why, [node], 't1', eventually, outcome);

const t1 = begins('t1', transfer(30, 'p1.a', 'p2.a'));

const hasOutcome = typed<lab.CommitTypes>().whereMessage(({ outcome }) => outcome === 'abort' || outcome === 'commit');

/** t1 is decided, and everything that would tell p1 is held back. */
const p1MissesOutcome: Script = [
  hold({ to: 'p1', where: hasOutcome }),
  t1,
  assume(
    sendsMatching({ to: 'p1', where: hasOutcome }),
    eventually * delay,
    'Nothing failed, but nobody sent p1 the outcome of t1.',
  ),
];

/** p1 has voted yes on t1, and c crashes before it has heard any vote. */
const crashBeforeVotes: Script = [
  hold({ type: 'vote' }),
  t1,
  assume(
    sendsMatching({ from: 'p1', type: 'vote', where: lab.isYes }),
    eventually * delay,
    'p1 did not vote yes on t1.',
  ),
  wait(delay / 2),
  crash('c'),
];

/** The likely causes need the transaction, which a watch without fields does not name. */
const silentAfterRestart = violationKind(
  ({ tx }: { tx: lab.Tx }) =>
    `c crashed before any vote on ${tx} reached it. Since its restart, it has sent nobody an outcome.`,
);

/** In ms. */
const answerWithin = 100 * lab.cleanupEvery;

const answers = (request: lab.StableRequest): Script => [
  ask('d1', request),
  expect(output('d1', { id: request.id }), answerWithin, `The request ${request.id} was not answered.`),
];

export const dutyScenarios = [
  testsOf('A', lab.stableProtocol).scenario({
    id: 'storage-returns',
    title: 'a put, a restart and a get, on disks that never fail',
    properties: [],
    ownRule: lab.everyRequestAnswered,
    world: { plan: { nodes: [lab.storage({ pairs: 2 })], network: { delay: 1 }, until: 3 * answerWithin } },
    script: [answers(lab.put('r1', 1, 'a')), reboot('d1'), answers(lab.get('r2', 1)), end()],
  }),

  situation({
    id: 'plain-commit',
    title: 'one transfer on a fast network',
    part: 'B',
    ownRule: lab.ac4NoFailuresCommit,
    script: [t1, finishes('p1', 'Nothing failed', 'commit')],
  }),

  situation({
    id: 'vote-lost',
    title: 'one vote is lost',
    part: 'B',
    lost: { from: 'p2', type: 'vote' },
    script: [t1, finishes('p1', 'Only one vote from p2 was lost')],
  }),

  situation({
    id: 'prepare-lost',
    title: 'one prepare is lost',
    part: 'B',
    lost: { to: 'p2', type: 'prepare' },
    script: [t1, finishes('c', 'Only one prepare for p2 was lost')],
  }),

  situation({
    id: 'decision-lost',
    title: 'one participant misses the decision',
    part: 'B',
    script: [p1MissesOutcome, heal(), finishes('p1', 'The outcome was lost on its way to p1 only at first')],
  }),

  situation({
    id: 'participant-returns',
    title: 'a participant crashes while it is in doubt, and restarts',
    part: 'C',
    script: [
      p1MissesOutcome,
      crash('p1'),
      heal(),
      restart('p1'),
      finishes('p1', 'p1 missed the outcome and has since restarted'),
    ],
  }),

  situation({
    id: 'returns-decided',
    title: 'the coordinator crashes while its decision is on the way, and restarts',
    part: 'C',
    script: [
      hold({ from: 'c', type: ['decision', 'answer'] }),
      t1,
      assume(
        sendsMatching({ from: 'c', type: ['decision', 'answer'] }),
        eventually * delay,
        'c told nobody the outcome of t1.',
      ),
      crash('c'),
      heal(),
      restart('c'),
      finishes('p1', 'c has restarted'),
    ],
  }),

  situation({
    id: 'returns-undecided',
    title: 'the coordinator crashes while the votes are on the way, and restarts',
    part: 'C',
    ownRule: lab.presumedAbort,
    script: [
      crashBeforeVotes,
      heal(),
      restart('c'),
      expect(sendsMatching({ from: 'c', where: hasOutcome }), eventually * delay, silentAfterRestart({ tx: 't1' })),
    ],
  }),

  situation({
    id: 'other-writer-knows',
    title: 'the coordinator tells one of two participants, and never restarts',
    part: 'C',
    ownRule: lab.cooperativeTermination,
    script: [
      hold({ to: 'p2', where: hasOutcome }),
      t1,
      assume(lab.decides('p1', 't1'), eventually * delay, 'Nothing failed at p1, but it did not decide t1.'),
      crash('c'),
      heal(),
      finishes('p2', 'p1 knows the outcome and can be asked'),
    ],
  }),

  situation({
    id: 'other-writer-refuses',
    title: 'only one of two participants gets its prepare, and the coordinator never restarts',
    part: 'C',
    ownRule: lab.cooperativeTermination,
    script: [
      hold({ from: 'c', to: 'p2' }),
      crashBeforeVotes,
      heal(),
      finishes('p1', 'p2 never received its prepare and can refuse'),
    ],
  }),
];
