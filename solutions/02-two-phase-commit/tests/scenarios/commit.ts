/** Lab 02 B, hand-written schedules: missing, duplicated and late votes, and "no" votes. */
import { filters, type Instruction, type NodeId, type Script, testsOf, typed, unscored } from '#course';
import * as lab from '#lab/02-two-phase-commit';

const { ask, assume, delivered, expect, heal, hold, never, wait } = typed<lab.CommitTypes>().script;
const { add, begins, calm, delay, expectDecided, read, transfer } = lab;
const { scenario } = testsOf('B', lab.commitProtocol);

const prepared = (node: NodeId, tx: string) => delivered({ from: 'c', to: node, type: 'prepare', where: lab.isOf(tx) });

/** p1's vote arrives four times, well within 2Δ, and p3's never arrives. */
const doubledVote = scenario({
  id: 'doubled-vote',
  title: 'one vote arrives repeatedly, and another participant receives no prepare',
  properties: [lab.ac1Agreement, lab.ac5EverybodyDecides],
  ownRule: lab.ac3AllVotedYes,
  world: calm(3, 200, {
    network: {
      delay: lab.brisk,
      filters: [
        filters.drop({ from: 'p3', type: 'vote', window: [0, 40 * delay] }),
        filters.duplicate({ from: 'p1', type: 'vote' }, [0, delay / 4], 3),
      ],
    },
    healAt: 60 * delay,
  }),
  script: [
    hold({ to: 'p3', type: 'prepare' }),
    begins('t1', transfer(30, 'p1.a', 'p2.a', 'p3.a')),
    assume(delivered({ from: 'p1', type: 'vote' }), 5 * delay, 'p1 did not vote.'),
    never(lab.decides('p1', 't1', 'commit'), 30 * delay, 'p1 has committed t1, although no prepare has reached p3.'),
    heal('late'),
  ],
});

/** p1's yes arrives late, but the timeout for p2 still counts from the start of the transaction. */
const voteMissing = scenario({
  id: 'vote-missing',
  title: 'one vote arrives late; another participant never receives its prepare',
  properties: [lab.ac1Agreement],
  ownRule: lab.noLongWaits,
  world: calm(2, 60, {
    network: { delay: lab.brisk, filters: [filters.delay({ from: 'p1', type: 'vote', nth: 1 }, 7 * delay)] },
  }),
  script: [
    hold({ to: 'p2', type: 'prepare' }),
    begins('t1', transfer(30, 'p1.a', 'p2.a')),
    expectDecided('No prepare reaches p2', ['c'], 't1', 15.5, 'abort'),
    expectDecided('c has aborted t1', ['p1'], 't1', 20, 'abort'),
  ],
});

/** The first yes is lost. The application's refusal comes too late to change the vote. */
const preparedTwice = scenario({
  id: 'prepared-twice',
  title: 'a vote is lost, the application refuses too late, and the prepare arrives again before anything is decided',
  properties: [lab.ac3AllVotedYes, lab.sameVoteAgain],
  ownRule: lab.sameVoteAgain,
  world: calm(2, 60, {
    network: {
      delay: 0.4 * delay,
      filters: [
        filters.duplicate({ to: 'p1', type: 'prepare' }, 0.4 * delay),
        filters.drop({ from: 'p1', type: 'vote', nth: 1 }),
      ],
    },
    healAt: 30 * delay,
  }),
  script: [
    begins('t1', transfer(30, 'p1.a', 'p2.a')),
    assume(prepared('p1', 't1'), 2 * delay, 'c sent no prepare to p1.'),
    ask('p1', { type: 'refuse', tx: 't1' }),
    assume(prepared('p1', 't1'), 2 * delay, 'The prepare of t1 did not arrive again.'),
    expect(
      { kind: 'sent', match: { from: 'p1', to: 'c', type: 'vote', nth: 2 }, fields: { type: 'vote', tx: 't1' } },
      delay,
      lab.doesNotVoteAgain({ node: 'p1', tx: 't1' }),
    ),
    expectDecided('p1 has voted again in time', ['c', 'p1', 'p2'], 't1', 20, 'commit'),
  ],
});

/** p3 has only read, and may reconsider. By now t2 has locked its account, so most designs vote no. */
const lateNo = scenario({
  id: 'late-no',
  title: 'a reader receives its prepare again after the commit, when another transaction has locked the account',
  properties: [lab.ac1Agreement],
  ownRule: lab.ac2NoReversal,
  world: calm(3, 60, {
    network: { delay: lab.brisk, filters: [filters.duplicate({ to: 'p3', type: 'prepare', nth: 1 }, 4 * delay)] },
  }),
  script: [
    hold({ to: 'c', type: 'acknowledge' }),
    hold({ from: 'c', to: 'p3', type: ['decision', 'answer'] }),
    begins('t1', { ...transfer(30, 'p1.a', 'p2.a'), p3: [read('p3.a')] }),
    assume(prepared('p3', 't1'), 2 * delay, 'c sent no prepare to p3.'),
    lab.assumeCommit('c', 't1', 5),
    begins('t2', { p3: [add('p3.a', -10)], p2: [add('p2.b', 10)] }),
    assume(prepared('p3', 't2'), 2 * delay, 'c sent no prepare to p3.'),
    assume(prepared('p3', 't1'), 5 * delay, 'The prepare of t1 did not arrive again.'),
    never(
      lab.decides('c', 't1', 'abort'),
      20 * delay,
      'c has committed t1, but aborts it after p3 has received its prepare again.',
    ),
  ],
});

/** The rule on locks judges the votes, so either outcome will do here. */
const decided = (tx: string): Instruction => assume(lab.decides('c', tx), 20 * delay, `c did not decide ${tx}.`);

/** t1 is prepared at p1 and p2, and its decision is on the way; t2 wants one of its accounts. */
const inDoubt: Script = [
  hold({ from: 'c', type: ['decision', 'answer'] }),
  begins('t1', { p1: [add('p1.a', -30), read('p1.b')], p2: [add('p2.a', 30)] }),
  expectDecided('Every prepare and vote is delivered', ['c'], 't1', 20, 'commit'),
  begins('t2', { p1: [add('p1.a', 10)], p3: [add('p3.a', -10)] }),
  decided('t2'),
];

/** Other transactions want accounts that t1 has locked, by reading or writing them. */
const locked = scenario({
  id: 'locked',
  title: 'other transactions want the accounts of one that is in doubt',
  properties: [lab.locksUntilDecided, lab.trueBalances, lab.trueStatus],
  ownRule: lab.ac4NoFailuresCommit,
  world: calm(3, 200),
  script: [
    inDoubt,
    begins('t3', { p1: [add('p1.b', 10)], p3: [add('p3.b', -10)] }),
    decided('t3'),
    begins('t4', { p2: [read('p2.a')], p3: [read('p3.b')] }),
    decided('t4'),
    begins('t5', { p1: [add('p1', 10)], p3: [add('p3', -10)] }),
    expectDecided('No other transaction touches the accounts named "p1" and "p3"', ['c'], 't5', 20, 'commit'),
    heal('late'),
  ],
});

/** t2 is refused while t1 is in doubt. Once t1 is decided, t3 can lock the account that t2 could not. */
const unlocked = scenario({
  ...locked,
  id: 'unlocked',
  title: 'other transactions want the accounts of one that was in doubt and is now decided',
  script: [
    inDoubt,
    heal('late'),
    wait(20 * delay),
    begins('t3', { p1: [add('p1.a', 10), read('p1.b')], p3: [add('p3.a', -10)] }),
    expectDecided('The earlier transactions have had 20Δ to finish', ['c'], 't3', 20, 'commit'),
  ],
});

/** Several ops on one account. Each starts from the balance that the previous ones left. */
const opsInOrder = scenario({
  id: 'ops-in-order',
  title: 'a read after an add, two adds that together overdraw an account, and money that arrives too late',
  properties: [lab.trueBalances, lab.readsAreReported],
  ownRule: lab.ac5EverybodyDecides,
  world: calm(2, 110),
  script: [
    begins('t1', { p1: [add('p1.a', -30), read('p1.a')], p2: [read('p2.a'), add('p2.a', 10), add('p2.a', 20)] }),
    expectDecided('Nothing failed', ['c'], 't1', 20, 'commit'),
    expectDecided('Nothing failed', ['p1'], 't1', 20, 'commit'),
    wait(5 * delay),
    begins('t2', { p1: [add('p1.a', -60), add('p1.a', -60)], p2: [add('p2.a', 120)] }),
    expectDecided('Nothing failed', ['c'], 't2', 20),
    wait(10 * delay),
    begins('t3', { p1: [add('p1.a', -80), add('p1.a', 80)], p2: [read('p2.a')] }),
    expectDecided('Nothing failed', ['c'], 't3', 20),
    wait(10 * delay),
  ],
});

const manner = { timeout: lab.patience * delay, asksWriters: false, forgetsCommits: true, lockedAt: {} };

/** With presumed abort, a coordinator answers a yes that it knows nothing about with "abort". */
const lateAbort = testsOf('B', lab.playedProtocol).scenario({
  id: 'late-abort',
  title: 'a copy of a yes arrives after the coordinator has forgotten the commit',
  properties: [unscored(lab.ac2NoReversal)],
  ownRule: lab.ac5EverybodyDecides,
  world: lab.calm(1, 2 * lab.settle, {
    nodes: lab.castOf(['p1'], { 'p1.a': 100 }, delay, (node) => (node === 'c' ? manner : undefined)),
    network: { delay: lab.brisk, filters: [filters.duplicate({ type: 'vote', nth: 1 }, [30 * delay, 30 * delay])] },
  }),
  script: [
    lab.begins('t1', { p1: [lab.add('p1.a', 30)] }),
    lab.expectDecided('Nothing failed', ['p1'], 't1', lab.settle),
  ],
});

export const commitScenarios = [
  doubledVote,
  voteMissing,
  preparedTwice,
  lateNo,
  locked,
  unlocked,
  opsInOrder,
  lateAbort,
];
