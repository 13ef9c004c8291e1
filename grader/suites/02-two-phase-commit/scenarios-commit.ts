/** Lab 02 B, hand-written schedules: votes that are missing, doubled, late, or no. */
import { type NodeId, type Step, testsOf, typed } from '#course';
import * as lab from '#lab/02-two-phase-commit';

const { steps } = typed<lab.CommitTypes>();

const { add, begins, calm, delay, expectDecided, read, transfer } = lab;
const { scenario } = testsOf('B', lab.commitProtocol);

const prepared = (node: NodeId, tx: string) =>
  steps.delivered({ from: 'c', to: node, type: 'prepare', where: lab.isOf(tx) });

/** p1's vote comes four times, well before 2Δ are over, and p3's never. */
const doubledVote = scenario({
  id: 'doubled-vote',
  title: 'one vote comes again and again, another is lost',
  properties: [lab.ac1Agreement, lab.ac5EverybodyDecides],
  ownRule: lab.ac3AllVotedYes,
  world: calm(3, 200, {
    network: {
      delay: lab.brisk,
      filters: [
        { from: 'p3', type: 'vote', window: [0, 40 * delay], then: { kind: 'drop' } },
        { from: 'p1', type: 'vote', then: { kind: 'duplicate', copies: 3, spread: [0, delay / 4] } },
      ],
    },
    healAt: 60 * delay,
  }),
  script: [
    steps.hold({ to: 'p3', type: 'prepare' }),
    begins('t1', transfer(30, 'p1.a', 'p2.a', 'p3.a')),
    steps.given(steps.delivered({ from: 'p1', type: 'vote' }), 5 * delay, 'p1 did not vote.'),
    steps.never(
      steps.sent({ type: 'decision', where: ({ outcome }) => outcome === 'commit' }),
      30 * delay,
      'A commit was sent, although p3, which takes part, has not even heard of the transaction.',
    ),
    steps.releaseAll,
  ],
});

/** The yes of p1 comes late: the patience with p2 counts from the beginning. */
const voteMissing = scenario({
  id: 'vote-missing',
  title: 'one vote comes late; another participant never hears of the transaction, and does not vote',
  properties: [lab.ac1Agreement],
  ownRule: lab.ac5EverybodyDecides,
  world: calm(2, 60, {
    network: {
      delay: lab.brisk,
      filters: [{ from: 'p1', type: 'vote', nth: 1, then: { kind: 'deliver', delay: 7 * delay } }],
    },
  }),
  script: [
    steps.hold({ to: 'p2', type: 'prepare' }),
    begins('t1', transfer(30, 'p1.a', 'p2.a')),
    ...expectDecided('p2 does not vote', ['c'], 't1', 15.5, 'abort'),
    ...expectDecided('c has aborted t1, for which p1 voted', ['p1'], 't1', 20, 'abort'),
  ],
});

/** The first yes is lost. What the application wants by then comes too late. */
const preparedTwice = scenario({
  id: 'prepared-twice',
  title: 'a vote is lost, the application refuses too late, and the prepare comes again before anything is decided',
  properties: [lab.ac3AllVotedYes],
  ownRule: lab.locksUntilDecided,
  world: calm(2, 60, {
    network: {
      delay: 0.4 * delay,
      filters: [
        { to: 'p1', type: 'prepare', then: { kind: 'duplicate', copies: 1, spread: 0.4 * delay } },
        { from: 'p1', type: 'vote', nth: 1, then: { kind: 'drop' } },
      ],
    },
    healAt: 30 * delay,
  }),
  script: [
    begins('t1', transfer(30, 'p1.a', 'p2.a')),
    steps.given(prepared('p1', 't1'), 2 * delay, 'c sent no prepare to p1.'),
    steps.ask('p1', { type: 'refuse', tx: 't1' }),
    steps.given(prepared('p1', 't1'), 2 * delay, 'The prepare of t1 did not come again.'),
    steps.expect(
      steps.sent({ from: 'p1', to: 'c', type: 'vote', nth: 2 }),
      delay,
      'p1 is in doubt about t1, the prepare came again, and p1 did not say yes again.',
    ),
    ...expectDecided('The second yes of p1 came in time', ['c', 'p1', 'p2'], 't1', 20, 'commit'),
  ],
});

/** p3 has only read, and may look again. By now t2 holds its account, so that most designs vote no. */
const lateNo = scenario({
  id: 'late-no',
  title: 'a reader gets its prepare again after the commit, when another transaction holds the account',
  properties: [lab.ac1Agreement],
  ownRule: lab.ac2NoReversal,
  world: calm(3, 60, {
    network: {
      delay: lab.brisk,
      filters: [{ to: 'p3', type: 'prepare', nth: 1, then: { kind: 'duplicate', copies: 1, spread: 4 * delay } }],
    },
  }),
  script: [
    steps.hold({ to: 'c', type: 'acknowledge' }),
    steps.hold({ from: 'c', to: 'p3', type: ['decision', 'answer'] }),
    begins('t1', { ...transfer(30, 'p1.a', 'p2.a'), p3: [read('p3.a')] }),
    steps.given(prepared('p3', 't1'), 2 * delay, 'c sent no prepare to p3.'),
    lab.givenCommit('c', 't1', 5),
    begins('t2', { p3: [add('p3.a', -10)], p2: [add('p2.b', 10)] }),
    steps.given(prepared('p3', 't2'), 2 * delay, 'c sent no prepare to p3.'),
    steps.given(prepared('p3', 't1'), 5 * delay, 'The prepare of t1 did not come again.'),
    steps.never(lab.decides('c', 't1', 'abort'), 20 * delay, 't1 is committed, and a late no makes c abort it.'),
  ],
});

/** t1 is prepared at p1 and p2, and its decision is on the way; t2 wants one of its accounts. */
const inDoubt: readonly Step[] = [
  steps.hold({ from: 'c', type: ['decision', 'answer'] }),
  begins('t1', { p1: [add('p1.a', -30), read('p1.b')], p2: [add('p2.a', 30)] }),
  ...expectDecided('Nothing failed', ['c'], 't1', 5, 'commit'),
  begins('t2', { p1: [add('p1.a', 10)], p3: [add('p3.a', -10)] }),
  ...expectDecided('t1 holds p1.a, so that p1 votes no to t2', ['c'], 't2', 20, 'abort'),
];

/** Others want accounts that t1 holds, has read, or writes. */
const locked = scenario({
  id: 'locked',
  title: 'others want the accounts of a transaction that is in doubt',
  properties: [lab.locksUntilDecided, lab.trueBalances],
  ownRule: lab.ac5EverybodyDecides,
  world: calm(3, 200),
  script: [
    ...inDoubt,
    begins('t3', { p1: [add('p1.b', 10)], p3: [add('p3.b', -10)] }),
    ...expectDecided('t1 has read p1.b and holds it', ['c'], 't3', 20, 'abort'),
    begins('t4', { p2: [read('p2.a')], p3: [read('p3.b')] }),
    ...expectDecided('t1 holds p2.a, so that p2 votes no to t4, which reads it', ['c'], 't4', 20, 'abort'),
    begins('t5', { p1: [add('p1', 10)], p3: [add('p3', -10)] }),
    ...expectDecided('Nobody holds the accounts p1 and p3', ['c'], 't5', 5, 'commit'),
    steps.releaseAll,
  ],
});

/** t2 is refused while t1 is in doubt. When t1 is decided, t3 gets what t2 did not. */
const unlocked = scenario({
  ...locked,
  id: 'unlocked',
  title: 'others want the accounts of a transaction that was in doubt, and is decided',
  script: [
    ...inDoubt,
    steps.releaseAll,
    steps.wait(20 * delay),
    begins('t3', { p1: [add('p1.a', 10), read('p1.b')], p3: [add('p3.a', -10)] }),
    ...expectDecided('t1 is decided everywhere, t3 wants the same accounts', ['c'], 't3', 20, 'commit'),
  ],
});

/** Several ops on one account: each one begins with what those before it have left. */
const opsInOrder = scenario({
  id: 'ops-in-order',
  title: 'a read after an add, two adds that are too much together, and money that comes too late',
  properties: [lab.trueBalances],
  ownRule: lab.ac5EverybodyDecides,
  world: calm(2, 110),
  script: [
    begins('t1', { p1: [add('p1.a', -30), read('p1.a')], p2: [read('p2.a'), add('p2.a', 10), add('p2.a', 20)] }),
    ...expectDecided('Nothing failed', ['c'], 't1', 5, 'commit'),
    ...expectDecided('Nothing failed', ['p1'], 't1', 20, 'commit'),
    steps.wait(5 * delay),
    begins('t2', { p1: [add('p1.a', -60), add('p1.a', -60)], p2: [add('p2.a', 120)] }),
    ...expectDecided('p1.a holds 70, t2 takes 60 twice', ['c'], 't2', 20, 'abort'),
    steps.wait(10 * delay),
    begins('t3', { p1: [add('p1.a', -80), add('p1.a', 80)], p2: [read('p2.a')] }),
    ...expectDecided('p1.a holds 70, t3 takes 80 before it gives them back', ['c'], 't3', 20, 'abort'),
    steps.wait(10 * delay),
  ],
});

export const commitScenarios = [doubledVote, voteMissing, preparedTwice, lateNo, locked, unlocked, opsInOrder];
