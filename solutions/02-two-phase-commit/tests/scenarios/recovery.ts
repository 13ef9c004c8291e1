/** Lab 02 C, hand-written schedules: who may decide what without the coordinator. */
import { filters, type Instruction, type NodeId, type Scenario, type Script, script, testsOf, times } from '#course';
import * as lab from '#lab/02-two-phase-commit';

const { ask, assume, crash, discard, expect, heal, hold, never, reboot, restart, sends, sendsMatching, wait } = script;
const { assumeCommit, assumeYes, begins, calm, delay, expectDecided, settle, transfer } = lab;
const { scenario } = testsOf('C', lab.commitProtocol);
const t1 = begins('t1', transfer(30, 'p1.a', 'p2.a'));

/**
 * c decides, only one of three participants hears about it, and c crashes. Answers are held too, so the others learn
 * nothing.
 */
const toldOnly = (told: NodeId): Script => {
  const others = ['p1', 'p2', 'p3'].filter((node) => node !== told);
  return [
    hold({ from: 'c', to: others, type: ['decision', 'answer'] }),
    hold({ from: told, to: others }),
    begins('t1', transfer(30, 'p1.a', 'p2.a', 'p3.a')),
    assumeCommit(told, 't1', 20),
    crash('c'),
  ];
};

const staysInDoubt = (node: NodeId): Instruction =>
  never(
    lab.decides(node, 't1'),
    25 * delay,
    `${node} decided t1, although no process that knows the outcome has told it.`,
  );

/** In this test and the next, any decision before the repair is wrong, even if it happens to be the right one. */
const allUncertain = scenario({
  id: 'all-uncertain',
  title: 'the two processes that know of the commit crash while the other two are in doubt; then both restart',
  properties: [lab.ac5EverybodyDecides],
  ownRule: lab.waitsInDoubt,
  world: calm(3, 150),
  script: [
    toldOnly('p1'),
    crash('p1'),
    heal(),
    staysInDoubt('p2'),
    staysInDoubt('p3'),
    // p1 alone may not be enough: it has not acknowledged, so it may have recorded the outcome lazily, and lost it.
    restart('p1'),
    restart('c'),
  ],
});

/** No participant knows the outcome until the coordinator restarts. */
const coordinatorGone = scenario({
  id: 'coordinator-gone',
  title: 'all participants are in doubt until the coordinator restarts',
  properties: [lab.ac5EverybodyDecides],
  ownRule: lab.waitsInDoubt,
  world: calm(2, 150),
  script: [
    hold({ from: 'c', type: ['decision', 'answer'] }),
    t1,
    assumeCommit('c', 't1', 20),
    crash('c'),
    heal(),
    staysInDoubt('p1'),
    staysInDoubt('p2'),
    // A restart changes nothing about what p1 has promised.
    reboot('p1'),
    staysInDoubt('p1'),
    restart('c'),
  ],
});

/**
 * p2 is down, so a program that asks only one other participant, or only the next in a ring, gets no answer in one of
 * these two tests.
 */
const askedByOne = ({
  id,
  told,
  asks,
}: {
  readonly id: string;
  readonly told: NodeId;
  readonly asks: NodeId;
}): Scenario =>
  scenario({
    id,
    title: `the coordinator tells only ${told} and never restarts; ${asks} can reach ${told}, and p2 is down at first`,
    properties: [lab.ac1Agreement, lab.acknowledgedIsRecorded, lab.acknowledgesToCoordinator],
    ownRule: lab.cooperativeTermination,
    world: calm(3, 150),
    script: [
      toldOnly(told),
      crash('p2'),
      discard({ from: 'c' }),
      heal('late'),
      expectDecided(`${told} has committed t1 and can be asked`, [asks], 't1', settle, 'commit'),
      restart('p2'),
      expectDecided('p2 has restarted and the others have committed t1', ['p2'], 't1', settle, 'commit'),
    ],
  });

interface Refusal extends Pick<Scenario, 'id' | 'title'> {
  /** Why p1 can abort. */
  readonly why: string;
  /** What happens before t1 begins with this `work`. */
  readonly before: Script;
  readonly work: lab.Work;
}

/**
 * c crashes before deciding t1, on which only p1 has voted yes. p2 refuses, and need not report that to the
 * application, so a second transaction provides a decision for all to agree on.
 */
const refuses = ({ why, before, work, ...test }: Refusal): Scenario =>
  scenario({
    ...test,
    properties: [lab.ac1Agreement, lab.ac2NoReversal, lab.refusalIsRecorded],
    ownRule: lab.cooperativeTermination,
    world: calm(2, 150),
    script: [
      hold({ to: 'c', type: 'vote' }),
      before,
      begins('t1', work),
      assume(sendsMatching({ from: 'p1', type: 'vote', where: lab.isYes }), 20 * delay, 'p1 did not vote yes.'),
      wait(delay), // p2 has voted too, and c waits at least 2Δ for votes
      crash('c'),
      discard({ to: 'c' }),
      expectDecided(why, ['p1'], 't1', settle, 'abort'),
      heal('late'),
      restart('c'),
      wait(40 * delay),
      begins('t2', transfer(30, 'p1.b', 'p2.b')),
      expectDecided('All processes have been up for 40Δ', ['c', 'p1', 'p2'], 't2', 20, 'commit'),
    ],
  });

const noPrepare = hold({ to: 'p2', type: 'prepare' });
const small = transfer(30, 'p1.a', 'p2.a');

const notPutOff = scenario({
  id: 'not-put-off',
  title: 'a participant is in doubt while new work keeps arriving',
  properties: [lab.ac1Agreement],
  ownRule: lab.cooperativeTermination,
  world: calm(2, 70, {
    // There is never a gap of 2Δ, so a timer that new work resets never fires.
    requests: times(50, (i) => ({
      at: (2 + 1.2 * i) * delay,
      node: 'c',
      request: lab.begin(`t${i + 2}`, transfer(0, i % 2 === 0 ? 'p1.b' : 'p1')),
    })),
  }),
  script: [
    hold({ from: 'c', to: 'p1', type: ['decision', 'answer'], where: lab.isOf('t1') }),
    t1,
    assumeYes('p1'),
    expect(
      sends('p1', 'p2', { type: 'inquire', tx: 't1' }),
      settle * delay,
      'p1 voted yes on t1, and no outcome from c reaches it. Other work keeps arriving, and p1 has not asked p2 ' +
        'since its vote.',
    ),
  ],
});

/** The wait for t2 begins only when the wait for t1 is over. */
const asksAboutBoth = (why: string, since: string): Script =>
  Object.entries({ t1: 'p2', t2: 'p3' }).map(([tx, to]) =>
    expect(
      sends('p1', to, { type: 'inquire', tx }),
      settle * delay,
      `${why}, but has not asked ${to} about ${tx} ${tx === 't1' ? since : 'since its inquiry to p2'}.`,
    ),
  );

const twoDoubts = scenario({
  id: 'two-doubts',
  title: 'a participant is in doubt about two transactions with different writers, before and after a restart',
  properties: [lab.asksWriters],
  ownRule: lab.cooperativeTermination,
  world: calm(3, 100),
  script: [
    hold({ to: 'p1', type: ['decision', 'answer'] }),
    t1,
    assumeYes('p1'),
    begins('t2', transfer(30, 'p1.b', 'p3.b')),
    assumeYes('p1'),
    asksAboutBoth('p1 voted yes on t1 and t2', 'since the second of those votes'),
    reboot('p1'),
    asksAboutBoth('p1 restarted before it was told the outcome of t1 or t2', 'since the restart'),
  ],
});

const noRecord = scenario({
  id: 'no-record',
  title: 'the coordinator crashes before any vote reaches it, and restarts',
  properties: [lab.ac1Agreement, lab.ac2NoReversal],
  ownRule: lab.presumedAbort,
  world: calm(2, 150, {
    // p1 and p2 cannot hear each other, so everything depends on what c says.
    network: { delay: lab.brisk, filters: [filters.drop({ from: ['p1', 'p2'], to: ['p1', 'p2'] })] },
  }),
  script: [
    hold({ to: 'c', type: 'vote' }),
    t1,
    assume(sendsMatching({ from: 'p1', type: 'vote' }), 5 * delay, 'p1 did not vote.'),
    assume(sendsMatching({ from: 'p2', type: 'vote' }), 5 * delay, 'p2 did not vote.'),
    crash('c'),
    heal(),
    wait(10 * delay),
    restart('c'),
    expectDecided('c crashed before any vote reached it, and has restarted', ['p1', 'p2'], 't1', settle),
  ],
});

export const recoveryScenarios = [
  allUncertain,
  coordinatorGone,
  askedByOne({ id: 'told-one', told: 'p1', asks: 'p3' }),
  askedByOne({ id: 'told-last', told: 'p3', asks: 'p1' }),
  refuses({
    id: 'not-voted',
    title: 'the coordinator is gone, and one participant never receives its prepare',
    why: 'c is down and p2 never received its prepare',
    before: [noPrepare],
    work: small,
  }),
  refuses({
    id: 'not-wanted',
    title: 'the coordinator is gone, and the application of one participant refused before the prepare arrived',
    why: 'c is down and p2 was told to refuse',
    before: [noPrepare, ask('p2', { type: 'refuse', tx: 't1' })],
    work: small,
  }),
  refuses({
    id: 'voted-no',
    title: 'the coordinator is gone, and one participant cannot pay',
    why: 'c is down and p2 cannot pay',
    before: [],
    work: transfer(500, 'p2.a', 'p1.a'),
  }),
  notPutOff,
  twoDoubts,
  noRecord,
];
