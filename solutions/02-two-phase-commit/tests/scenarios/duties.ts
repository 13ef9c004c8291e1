/**
 * Lab 02, the simplest situation for each duty in `lab.json`. A program that fails all the scenarios of a duty is
 * capped, so these allow far more time than any other test, and assume little about the order of its messages.
 */
import {
  type Instruction,
  type MessageFilter,
  type NodeId,
  type Rule,
  type Scenario,
  script,
  testsOf,
  typed,
  violationKind,
} from '#course';
import * as lab from '#lab/02-two-phase-commit';

const { begins, delay, transfer } = lab;

/** In Δ. */
const eventually = 500;

interface Situation extends Pick<Scenario, 'id' | 'title' | 'script'> {
  readonly ownRule?: Rule;
  /** The first message that matches is lost. */
  readonly lost?: Pick<MessageFilter, 'from' | 'to' | 'type'>;
}

function situation(part: 'B' | 'C', { lost, script, ...test }: Situation): Scenario {
  const filters: MessageFilter[] = lost === undefined ? [] : [{ ...lost, nth: 1, then: { kind: 'drop' } }];
  return testsOf(part, lab.commitProtocol).scenario({
    ownRule: lab.ac5EverybodyDecides,
    ...test,
    properties: [],
    // Messages are fast, so that a timeout that is a little too short does not count as giving up.
    world: lab.calm(2, 3 * eventually, { network: { delay: delay / 10, filters } }),
    script: [...script, { kind: 'end' }],
  });
}

const decides = (node: NodeId, why: string, outcome?: lab.Outcome): Instruction[] =>
  lab.expectDecided(why, [node], 't1', eventually, outcome);

const t1 = begins('t1', transfer(30, 'p1.a', 'p2.a'));

const given = (what: Parameters<typeof script.assume>[0], sentence: string): Instruction =>
  script.assume(what, eventually * delay, sentence);

const hasOutcome = typed<lab.CommitTypes>().whereMessage(({ outcome }) => outcome === 'abort' || outcome === 'commit');

/** t1 is decided, and everything that would tell p1 is held back. */
const p1MissesOutcome: readonly Instruction[] = [
  script.hold({ to: 'p1', where: hasOutcome }),
  t1,
  given(script.sendsMatching({ to: 'p1', where: hasOutcome }), 'Nothing failed, but nobody sent p1 the outcome of t1.'),
];

/** p1 has voted yes on t1, and c crashes before it has heard any vote. */
const crashBeforeVotes: readonly Instruction[] = [
  script.hold({ type: 'vote' }),
  t1,
  given(script.sendsMatching({ from: 'p1', type: 'vote', where: lab.isYes }), 'p1 did not vote yes on t1.'),
  script.wait(delay / 2),
  script.crash('c'),
];

/** The likely causes need the transaction, which a watch without fields does not name. */
const silentAfterRestart = violationKind(
  ({ tx }: { tx: lab.Tx }) =>
    `c crashed before any vote on ${tx} reached it. Since its restart, it has sent nobody an outcome.`,
);

const loseHeld: readonly Instruction[] = [script.discard({}), script.releaseAll];

/** In ms. */
const answerWithin = 100 * lab.cleanupEvery;

const answers = (request: lab.StableRequest): Instruction[] => [
  script.ask('d1', request),
  script.expect(script.output('d1', { id: request.id }), answerWithin, `The request ${request.id} was not answered.`),
];

export const dutyScenarios = [
  testsOf('A', lab.stableProtocol).scenario({
    id: 'storage-returns',
    title: 'a put, a restart and a get, on disks that never fail',
    properties: [],
    ownRule: lab.everyRequestAnswered,
    world: { plan: { nodes: [lab.storage({ pairs: 2 })], network: { delay: 1 }, until: 3 * answerWithin } },
    script: [
      ...answers(lab.put('r1', 1, 'a')),
      script.crash('d1'),
      script.restart('d1'),
      ...answers(lab.get('r2', 1)),
      { kind: 'end' },
    ],
  }),

  situation('B', {
    id: 'plain-commit',
    title: 'one transfer on a fast network',
    ownRule: lab.ac4NoFailuresCommit,
    script: [t1, ...decides('p1', 'Nothing failed', 'commit')],
  }),

  situation('B', {
    id: 'vote-lost',
    title: 'one vote is lost',
    lost: { from: 'p2', type: 'vote' },
    script: [t1, ...decides('p1', 'Only one vote from p2 was lost')],
  }),

  situation('B', {
    id: 'prepare-lost',
    title: 'one prepare is lost',
    lost: { to: 'p2', type: 'prepare' },
    script: [t1, ...decides('c', 'Only one prepare for p2 was lost')],
  }),

  situation('B', {
    id: 'decision-lost',
    title: 'one participant misses the decision',
    script: [...p1MissesOutcome, ...loseHeld, ...decides('p1', 'The outcome was lost on its way to p1 only at first')],
  }),

  situation('C', {
    id: 'participant-returns',
    title: 'a participant crashes while it is in doubt, and restarts',
    script: [
      ...p1MissesOutcome,
      script.crash('p1'),
      ...loseHeld,
      script.restart('p1'),
      ...decides('p1', 'p1 missed the outcome and has since restarted'),
    ],
  }),

  situation('C', {
    id: 'returns-decided',
    title: 'the coordinator crashes while its decision is on the way, and restarts',
    script: [
      script.hold({ from: 'c', type: ['decision', 'answer'] }),
      t1,
      given(script.sendsMatching({ from: 'c', type: ['decision', 'answer'] }), 'c told nobody the outcome of t1.'),
      script.crash('c'),
      ...loseHeld,
      script.restart('c'),
      ...decides('p1', 'c has restarted'),
    ],
  }),

  situation('C', {
    id: 'returns-undecided',
    title: 'the coordinator crashes while the votes are on the way, and restarts',
    ownRule: lab.presumedAbort,
    script: [
      ...crashBeforeVotes,
      ...loseHeld,
      script.restart('c'),
      script.expect(
        script.sendsMatching({ from: 'c', where: hasOutcome }),
        eventually * delay,
        silentAfterRestart({ tx: 't1' }),
      ),
    ],
  }),

  situation('C', {
    id: 'other-writer-knows',
    title: 'the coordinator tells one of two participants, and never restarts',
    ownRule: lab.cooperativeTermination,
    script: [
      script.hold({ to: 'p2', where: hasOutcome }),
      t1,
      given(lab.decides('p1', 't1'), 'Nothing failed at p1, but it did not decide t1.'),
      script.crash('c'),
      ...loseHeld,
      ...decides('p2', 'p1 knows the outcome and can be asked'),
    ],
  }),

  situation('C', {
    id: 'other-writer-refuses',
    title: 'only one of two participants gets its prepare, and the coordinator never restarts',
    ownRule: lab.cooperativeTermination,
    script: [
      script.hold({ from: 'c', to: 'p2' }),
      ...crashBeforeVotes,
      ...loseHeld,
      ...decides('p1', 'p2 never received its prepare and can refuse'),
    ],
  }),
];
