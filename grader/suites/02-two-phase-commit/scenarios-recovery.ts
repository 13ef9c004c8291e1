/** Lab 02 C, hand-written schedules: who may decide what without the coordinator. */
import { type NodeId, type Scenario, type Step, steps, testsOf } from '#course';
import * as lab from '#lab/02-two-phase-commit';

const { begins, calm, delay, expectDecided, givenCommit, givenYes, transfer } = lab;
const { scenario } = testsOf('C', lab.commitProtocol);
const t1 = begins('t1', transfer(30, 'p1.a', 'p2.a'));

/** c decides; one of three alone hears of it, and c crashes. Answers are held too, so that the others hear nothing at all. */
const toldOnly = (told: NodeId): Step[] => {
  const others = ['p1', 'p2', 'p3'].filter((node) => node !== told);
  return [
    steps.hold({ from: 'c', to: others, type: ['decision', 'answer'] }),
    steps.hold({ from: told, to: others }),
    begins('t1', transfer(30, 'p1.a', 'p2.a', 'p3.a')),
    givenCommit(told, 't1', 20),
    steps.crash('c'),
  ];
};

const staysInDoubt = (node: NodeId): Step =>
  steps.never(
    lab.decides(node, 't1'),
    25 * delay,
    `${node} voted yes to t1 and can reach no process that knows the outcome, but it decided.`,
  );

/** This test and the next are about decisions before the repair, right or wrong: no other rule may end the run earlier. */
const allUncertain = scenario({
  id: 'all-uncertain',
  title: 'the two processes that know of the commit crash, the other two are in doubt; then both come back',
  properties: [],
  ownRule: lab.waitsInDoubt,
  world: calm(3, 150),
  script: [
    ...toldOnly('p1'),
    steps.crash('p1'),
    steps.discard({}),
    steps.releaseAll,
    staysInDoubt('p2'),
    staysInDoubt('p3'),
    // p1 alone may not be enough: it has not acknowledged, so it may have recorded the outcome lazily, and lost it.
    steps.restart('p1'),
    steps.restart('c'),
    ...expectDecided('p1, which committed t1, and c are back', ['p2', 'p3'], 't1', 25, 'commit'),
  ],
});

/** Here no participant knows, until the coordinator comes back. */
const coordinatorGone = scenario({
  id: 'coordinator-gone',
  title: 'all participants are in doubt until the coordinator comes back',
  properties: [],
  ownRule: lab.waitsInDoubt,
  world: calm(2, 150),
  script: [
    steps.hold({ from: 'c', type: ['decision', 'answer'] }),
    t1,
    givenCommit('c', 't1', 20),
    steps.crash('c'),
    steps.discard({}),
    steps.releaseAll,
    staysInDoubt('p1'),
    staysInDoubt('p2'),
    // A restart changes nothing about what p1 has promised.
    steps.crash('p1'),
    steps.restart('p1'),
    staysInDoubt('p1'),
    steps.restart('c'),
    ...expectDecided('c, which committed t1, is back', ['p1', 'p2'], 't1', 25, 'commit'),
  ],
});

/** p2 is down: who asks only one of the others, or one after the other in a ring, hears nothing in one of these two tests. */
const askedByOne = (id: string, told: NodeId, asks: NodeId): Scenario =>
  scenario({
    id,
    title: `the coordinator tells only ${told} and never comes back; ${asks} can reach ${told}, and p2 is down for a while`,
    properties: [lab.ac1Agreement, lab.acknowledgedIsRecorded],
    ownRule: lab.cooperativeTermination,
    world: calm(3, 150),
    script: [
      ...toldOnly(told),
      steps.crash('p2'),
      steps.discard({ from: 'c' }),
      steps.releaseAll,
      ...expectDecided(`${told} has committed t1 and can be asked`, [asks], 't1', 30, 'commit'),
      steps.restart('p2'),
      ...expectDecided('p2 is back, and the others have committed t1', ['p2'], 't1', 30, 'commit'),
    ],
  });

/**
 * c crashes before it has decided t1, for which only p1 has said yes. p2 refuses, and need not report that to the application. So
 * there is another transaction on which all agree.
 */
const refuses = (id: string, title: string, before: readonly Step[], work: lab.Work): Scenario =>
  scenario({
    id,
    title,
    properties: [lab.ac1Agreement, lab.ac2NoReversal, lab.presumedAbort],
    ownRule: lab.cooperativeTermination,
    world: calm(2, 150),
    script: [
      steps.hold({ to: 'c', type: 'vote' }),
      ...before,
      begins('t1', work),
      steps.given(steps.sent({ from: 'p1', type: 'vote', where: lab.isYes }), 20 * delay, 'p1 did not vote yes.'),
      steps.wait(delay), // p2 has voted, too; and c waits for votes for 2Δ at least
      steps.crash('c'),
      steps.discard({ to: 'c' }),
      ...expectDecided('p2 has not voted yes and can refuse', ['p1'], 't1', 25, 'abort'),
      steps.releaseAll,
      steps.restart('c'),
      steps.wait(40 * delay),
      begins('t2', transfer(30, 'p1.b', 'p2.b')),
      ...expectDecided('t1 has been over for 40Δ', ['c', 'p1', 'p2'], 't2', 20, 'commit'),
    ],
  });

const noPrepare = steps.hold({ to: 'p2', type: 'prepare' });
const small = transfer(30, 'p1.a', 'p2.a');

const notPutOff = scenario({
  id: 'not-put-off',
  title: 'a participant is in doubt, and new work comes all the time',
  properties: [lab.ac1Agreement],
  ownRule: lab.cooperativeTermination,
  world: calm(2, 60, {
    // There is never a pause of 2Δ: a timer that new work sets anew does not fire.
    requests: Array.from({ length: 13 }, (_, i) => ({
      at: (2 + 1.2 * i) * delay,
      node: 'c',
      request: lab.begin(`t${i + 2}`, transfer(0, i % 2 === 0 ? 'p1.b' : 'p1')),
    })),
  }),
  script: [
    steps.hold({ from: 'c', to: 'p1', type: ['decision', 'answer'], where: lab.isOf('t1') }),
    t1,
    givenYes('p1'),
    steps.expect(
      steps.sent({ from: 'p1', to: 'p2', type: 'inquire', where: lab.isOf('t1') }),
      15.5 * delay,
      'p1 voted yes to t1 and hears no more of it; other work comes all the time, and in 15Δ it has not asked p2.',
    ),
  ],
});

/** Who asks one process after the other comes back to each of them too late. */
const asksEverybody = scenario({
  id: 'asks-everybody',
  title: 'one of four participants is in doubt: how often does it ask the last one?',
  properties: [lab.ac1Agreement],
  ownRule: lab.cooperativeTermination,
  world: calm(4, 60),
  script: [
    steps.hold({ to: 'p1', type: ['decision', 'answer'] }),
    begins('t1', transfer(30, 'p1.a', 'p2.a', 'p3.a', 'p4.a')),
    givenYes('p1'),
    ...['', ' again'].map((again) =>
      steps.expect(
        steps.sent({ from: 'p1', to: 'p4', type: 'inquire' }),
        15.5 * delay,
        `p1 voted yes to t1 and hears no more of it, and in 15Δ it has not asked p4${again}.`,
      ),
    ),
  ],
});

const asksAboutBoth = (why: string): Step[] =>
  Object.entries({ t1: 'p2', t2: 'p3' }).map(([tx, to]) =>
    steps.expect(
      steps.sends('p1', to, { type: 'inquire', tx }),
      15.5 * delay,
      `${why}, and in 15Δ it has not asked ${to} about ${tx}.`,
    ),
  );

const twoDoubts = scenario({
  id: 'two-doubts',
  title: 'a participant is in doubt about two transactions with different writers, before and after a restart',
  properties: [lab.asksInDoubt],
  ownRule: lab.asksInDoubt,
  world: calm(3, 100),
  script: [
    steps.hold({ to: 'p1', type: ['decision', 'answer'] }),
    t1,
    givenYes('p1'),
    begins('t2', transfer(30, 'p1.b', 'p3.b')),
    givenYes('p1'),
    ...asksAboutBoth('p1 voted yes to t1 and t2'),
    steps.crash('p1'),
    steps.restart('p1'),
    ...asksAboutBoth('p1 is back, in doubt about t1 and t2'),
  ],
});

const noRecord = scenario({
  id: 'no-record',
  title: 'the coordinator crashes before it has decided, and comes back with an empty log',
  properties: [lab.ac1Agreement, lab.ac2NoReversal],
  ownRule: lab.presumedAbort,
  world: calm(2, 150, {
    // p1 and p2 cannot hear each other, so that all depends on what c says.
    network: { delay: lab.brisk, filters: [{ from: ['p1', 'p2'], to: ['p1', 'p2'], then: { kind: 'drop' } }] },
  }),
  script: [
    steps.hold({ to: 'c', type: 'vote' }),
    t1,
    steps.given(steps.sent({ from: 'p1', type: 'vote' }), 5 * delay, 'p1 did not vote.'),
    steps.given(steps.sent({ from: 'p2', type: 'vote' }), 5 * delay, 'p2 did not vote.'),
    steps.crash('c'),
    steps.discard({}),
    steps.releaseAll,
    steps.wait(10 * delay),
    steps.restart('c'),
    ...expectDecided('c is back and has no record of t1', ['p1', 'p2'], 't1', 25),
  ],
});

export const recoveryScenarios = [
  allUncertain,
  coordinatorGone,
  askedByOne('told-one', 'p1', 'p3'),
  askedByOne('told-last', 'p3', 'p1'),
  refuses(
    'not-voted',
    'the coordinator is gone, and one participant has never heard of the transaction',
    [noPrepare],
    small,
  ),
  refuses(
    'not-wanted',
    'the coordinator is gone, and the application of one participant refused before the prepare came',
    [noPrepare, steps.ask('p2', { type: 'refuse', tx: 't1' })],
    small,
  ),
  refuses('voted-no', 'the coordinator is gone, and one participant has voted no', [], transfer(500, 'p2.a', 'p1.a')),
  notPutOff,
  asksEverybody,
  twoDoubts,
  noRecord,
];
