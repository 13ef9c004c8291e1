/**
 * Lab 02 C, hand-written schedules: what is on disk before a message is sent, and what must still be there after a
 * crash.
 */
import { type AnyProperty, type Scenario, type Step, steps, testsOf } from '#course';
import * as lab from '#lab/02-two-phase-commit';

const { begins, calm, delay, expectDecided, givenCommit, givenYes, transfer } = lab;
const { scenario } = testsOf('C', lab.commitProtocol);
const t1 = begins('t1', transfer(30, 'p1.a', 'p2.a'));

/**
 * Tests one record rule in isolation. The model checks try crashing between the record and the message. There are two
 * transactions because an acknowledgement may wait until something else is forced.
 */
const recorded = (id: string, title: string, property: AnyProperty): Scenario =>
  scenario({
    id,
    title,
    properties: [property],
    ownRule: lab.ac5EverybodyDecides,
    world: calm(2, 100),
    script: ['t1', 't2'].flatMap((tx) => [
      begins(tx, transfer(30, 'p1.a', 'p2.a')),
      ...expectDecided('Nothing failed', ['c', 'p1', 'p2'], tx, 20),
      steps.wait(10 * delay),
    ]),
  });

/**
 * The handler of the nth decision crashes after n effects. Whatever the design, one decision ends up on disk without
 * having been reported to the application.
 */
const outputCutOff = scenario({
  id: 'output-cut-off',
  title: 'a participant crashes at every point of a commit, and its application must still hear about it',
  properties: [],
  ownRule: lab.ac5EverybodyDecides,
  world: calm(2, 200),
  script: [1, 2, 3].flatMap((keep): Step[] => [
    begins(`t${keep}`, transfer(30, 'p1.a', 'p2.a')),
    givenYes('p1'),
    { kind: 'crash-inside', node: 'p1', keep },
    steps.wait(5 * delay),
    steps.restart('p1'),
    ...expectDecided('p1 has restarted', ['p1'], `t${keep}`, 25, 'commit'),
  ]),
});

/** A process that compacts its log must keep every open transaction, however old. */
const leftBehind = scenario({
  id: 'left-behind',
  title: 'one participant is in doubt while later transactions are committed and acknowledged; then it crashes',
  properties: [lab.commitIsRecorded, lab.locksUntilDecided, lab.trueBalances],
  ownRule: lab.ac5EverybodyDecides,
  world: calm(2, 200),
  script: [
    steps.hold({ from: ['c', 'p1'], to: 'p2', type: ['decision', 'answer'], where: lab.isOf('t1') }),
    t1,
    givenCommit('p1', 't1', 20),
    ...['t2', 't3', 't4', 't5'].flatMap((tx) => [
      begins(tx, transfer(1, 'p1.b', 'p2.b')),
      ...expectDecided('Nothing failed', ['c', 'p1', 'p2'], tx, 20, 'commit'),
      steps.wait(3 * delay),
    ]),
    begins('t6', transfer(1, 'p1', 'p2')),
    givenCommit('c', 't6', 20),
    steps.crash('p2'),
    steps.discard({}),
    steps.releaseAll,
    steps.restart('p2'),
    ...expectDecided('p2 has restarted and can hear from every process', ['p2'], 't1', lab.settle, 'commit'),
  ],
});

/** In the meantime no transaction was open, and c, which has all the acknowledgements, may have forgotten t1. */
const lateCopy = scenario({
  id: 'late-copy',
  title: 'a participant commits, prepares another transaction and crashes; then the first prepare arrives again',
  properties: [lab.ac1Agreement],
  ownRule: lab.ac2NoReversal,
  world: calm(2, 150, {
    network: {
      delay: lab.brisk,
      filters: [
        { to: 'p1', type: 'prepare', nth: 1, then: { kind: 'duplicate', copies: 1, spread: [60 * delay, 60 * delay] } },
      ],
    },
  }),
  script: [
    t1,
    givenCommit('p1', 't1', 20),
    steps.wait(10 * delay),
    begins('t2', transfer(1, 'p1.b', 'p2.b')),
    givenYes('p1'),
    steps.crash('p1'),
    steps.restart('p1'),
    steps.never(
      lab.decides('p1', 't1', 'abort'),
      70 * delay,
      'p1 has committed t1, but a late prepare makes it abort t1.',
    ),
  ],
});

export const recordScenarios = [
  recorded('yes-after-its-record', 'a yes is sent only once its record is durable', lab.yesIsRecorded),
  recorded('commit-after-its-record', 'a commit is announced only once its record is durable', lab.commitIsRecorded),
  recorded(
    'acknowledgement-after-its-record',
    'a commit is acknowledged only once it is durable',
    lab.acknowledgedIsRecorded,
  ),
  outputCutOff,
  leftBehind,
  lateCopy,
];
