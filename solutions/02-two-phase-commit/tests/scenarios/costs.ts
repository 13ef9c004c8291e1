/** Lab 02 B, hand-written schedules: what a transaction costs. */
import { filters, type NodeId, type Scenario, type Script, script, testsOf } from '#course';
import * as lab from '#lab/02-two-phase-commit';

const { discard, heal, hold, never, sendsMatching, wait } = script;
const { add, begins, calm, delay, expectDecided, read, transfer } = lab;
const { scenario } = testsOf('B', lab.commitProtocol);

type Cost = Pick<Scenario, 'id' | 'title' | 'ownRule'> & {
  readonly script: Script;
  /** Besides the two rules about costs. */
  readonly properties?: Scenario['properties'];
  /** The length of the run, in Δ. */
  readonly delays: number;
  /** The participant whose vote arrives last, when the others are already in doubt. */
  readonly late?: NodeId;
};

/**
 * One transaction at a time in a world without faults, while the rules count messages and forced writes. p1 votes
 * immediately and the others much later, so p1 waits almost 3Δ for the decision.
 */
const cost = ({ delays, late, properties = [], ...test }: Cost): Scenario => {
  const delayed = [
    filters.delay({ to: 'p1', type: 'prepare' }, 0.05 * delay),
    ...(late === undefined ? [] : [filters.delay({ from: late }, delay)]),
  ];
  return scenario({
    ...test,
    properties: [lab.messagesPerTransaction, lab.forcedPerTransaction, ...properties],
    world: calm(4, delays, { network: { delay: lab.brisk, filters: delayed } }),
  });
};

const committed = (tx: string, work: lab.Work, writers: readonly NodeId[]): Script => [
  begins(tx, work),
  expectDecided('Nothing failed', ['c', ...writers], tx, lab.patience, 'commit'),
  wait(10 * delay),
];

const costOfCommits = cost({
  id: 'cost-of-commits',
  title: 'messages and forced writes of commits: two, three and four writers',
  ownRule: lab.ac4NoFailuresCommit,
  delays: 50,
  script: [
    committed('t1', transfer(100, 'p1.a', 'p2.a'), ['p1', 'p2']), // exactly the balance of p1.a
    committed('t2', transfer(5, 'p1.b', 'p2.b', 'p3.a'), ['p1', 'p2', 'p3']),
    committed('t3', transfer(5, 'p4.a', 'p3.a', 'p2.b', 'p1.b'), ['p1', 'p2', 'p3', 'p4']),
  ],
});

const costOfReading = cost({
  id: 'cost-of-reading',
  title: 'messages and forced writes when some participants only read',
  ownRule: lab.ac4NoFailuresCommit,
  delays: 24,
  script: committed('t1', { ...transfer(7, 'p1.a', 'p2.a'), p3: [read('p3.a')] }, ['p1', 'p2']),
});

const costOfOnlyReading = cost({
  id: 'cost-of-only-reading',
  title: 'messages and forced writes when all participants only read, between two transfers',
  ownRule: lab.ac4NoFailuresCommit,
  properties: [lab.trueBalances],
  delays: 50,
  script: [
    committed('t1', transfer(7, 'p1.a', 'p2.a'), ['p1', 'p2']),
    begins('t2', { p1: [read('p1.a')], p2: [read('p2.b'), read('p2.a')] }),
    expectDecided('Nothing failed', ['c'], 't2', lab.patience, 'commit'),
    wait(10 * delay),
    committed('t3', transfer(7, 'p1.a', 'p2.a'), ['p1', 'p2']), // the readers hold no locks
  ],
});

const costOfAborts = cost({
  id: 'cost-of-aborts',
  title: 'messages and forced writes of aborts: a participant that cannot pay is the last to vote, or the first',
  ownRule: lab.ac5EverybodyDecides,
  delays: 125,
  late: 'p4',
  script: [
    begins('t1', transfer(500, 'p4.a', 'p1.a', 'p2.a')),
    expectDecided('p4 cannot pay', ['c', 'p1', 'p2'], 't1', 20, 'abort'),
    wait(10 * delay),
    begins('t2', { ...transfer(500, 'p4.a', 'p1.a'), p3: [read('p3.a')] }),
    expectDecided('p4 cannot pay', ['c', 'p1'], 't2', 20, 'abort'),
    wait(10 * delay),
    begins('t3', { ...transfer(500, 'p1.a', 'p2.a'), p4: [read('p4.a')] }),
    expectDecided('p1 cannot pay', ['c', 'p2'], 't3', 20, 'abort'),
    wait(10 * delay),
    begins('t4', { ...transfer(500, 'p1.a', 'p2.a'), p4: [add('p4.a', -500)] }),
    expectDecided('p1 and p4 cannot pay', ['c', 'p2'], 't4', 20, 'abort'),
    wait(10 * delay),
  ],
});

/**
 * p1 votes no immediately, and c tells p2 before p2 has heard of the transaction. A participant that forgets the abort
 * votes yes, and then has to inquire.
 */
const abortFirst = scenario({
  id: 'abort-first',
  title: 'one participant cannot pay, and the prepare for the other is slow',
  properties: [lab.messagesPerTransaction, lab.forcedPerTransaction],
  ownRule: lab.ac5EverybodyDecides,
  world: calm(2, 60, {
    network: { delay: 0.1 * delay, filters: [filters.delay({ to: 'p2', type: 'prepare' }, delay)] },
  }),
  script: [
    begins('t1', transfer(500, 'p1.a', 'p2.a')),
    expectDecided('p1 cannot pay', ['c'], 't1', lab.patience, 'abort'),
    wait(40 * delay),
  ],
});

/** No program needs to repeat anything, but one that does must stop, although the reader never acknowledges. */
const fallsSilent = scenario({
  id: 'falls-silent',
  title: 'the first acknowledgements of a commit are lost; after that there are no faults',
  properties: [],
  ownRule: lab.messagesPerTransaction,
  world: calm(2, 150),
  script: [
    hold({ to: 'c', type: 'acknowledge' }),
    begins('t1', { p1: [add('p1.a', -30)], p2: [read('p2.a')] }),
    lab.assumeCommit('p1', 't1', 20),
    wait(delay),
    heal(),
    wait(40 * delay),
    discard({}), // an action, so the `never` counts from here rather than from the previous action
    never(
      sendsMatching({ type: ['decision', 'inquire'] }),
      40 * delay,
      `p1 has committed t1 and nothing was lost in the last 40Δ (${40 * delay} ms), but some process still sends ` +
        'messages about it.',
      { blames: ['c', 'p1'] }, // c repeats its decision until p1 acknowledges it
    ),
  ],
});

export const costScenarios = [costOfCommits, costOfReading, costOfOnlyReading, costOfAborts, abortFirst, fallsSilent];
