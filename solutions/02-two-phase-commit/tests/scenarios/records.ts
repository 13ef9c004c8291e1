/**
 * Lab 02 C, hand-written schedules: what is on disk before a message is sent, and what must still be there after a
 * crash.
 */
import {
  type Fault,
  filters,
  type MessageMatch,
  type NodeId,
  type Scenario,
  type Script,
  script,
  testsOf,
  typed,
  unscored,
} from '#course';
import * as lab from '#lab/02-two-phase-commit';

const { crash, crashInside, heal, hold, never, reboot, restart, wait } = script;
const { assumeCommit, assumeYes, begins, calm, delay, expectDecided, transfer } = lab;
const { scenario } = testsOf('C', lab.commitProtocol);
const t1 = begins('t1', transfer(30, 'p1.a', 'p2.a'));

/**
 * Tests one record rule in isolation. The model checks try crashing between the record and the message. There are two
 * transactions because an acknowledgement may wait until something else is forced.
 */
const recorded = (test: Pick<Scenario, 'id' | 'title' | 'properties'>): Scenario =>
  scenario({
    ...test,
    ownRule: lab.ac5EverybodyDecides,
    world: calm(2, 100),
    script: ['t1', 't2'].map((tx) => [
      begins(tx, transfer(30, 'p1.a', 'p2.a')),
      expectDecided('Nothing failed', ['c', 'p1', 'p2'], tx, 20),
      wait(10 * delay),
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
  script: [1, 2, 3].map((keep) => [
    begins(`t${keep}`, transfer(30, 'p1.a', 'p2.a')),
    assumeYes('p1'),
    crashInside('p1', keep),
    wait(5 * delay),
    restart('p1'),
    expectDecided('The test crashed p1 after its yes, and restarted it', ['p1'], `t${keep}`, lab.settle, 'commit'),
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
    hold({ from: ['c', 'p1'], to: 'p2', type: ['decision', 'answer'], where: lab.isOf('t1') }),
    t1,
    assumeCommit('p1', 't1', 20),
    ['t2', 't3', 't4', 't5'].map((tx) => [
      begins(tx, transfer(1, 'p1.b', 'p2.b')),
      expectDecided('Only the outcome of t1 is held back', ['c', 'p1', 'p2'], tx, 20, 'commit'),
      wait(3 * delay),
    ]),
    begins('t6', transfer(1, 'p1', 'p2')),
    assumeCommit('c', 't6', 20),
    crash('p2'),
    heal(),
    restart('p2'),
    expectDecided('p2 has restarted and can hear from every process', ['p2'], 't1', lab.settle, 'commit'),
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
      filters: [filters.duplicate({ to: 'p1', type: 'prepare', nth: 1 }, [60 * delay, 60 * delay])],
    },
  }),
  script: [
    t1,
    assumeCommit('p1', 't1', 20),
    wait(10 * delay),
    begins('t2', transfer(1, 'p1.b', 'p2.b')),
    assumeYes('p1'),
    reboot('p1'),
    never(lab.decides('p1', 't1', 'abort'), 70 * delay, 'p1 committed t1, but aborts it after a restart.'),
  ],
});

const { whereMessage } = typed<lab.CommitTypes>();

/** In Δ. */
const outage = 150;

/** p1 crashes just after it has sent its first acknowledgement. */
const crashAfterAcknowledging: Fault = {
  kind: 'triggered',
  at: 0,
  trigger: whereMessage(({ type }) => type === 'acknowledge'),
  victim: 'sender',
  among: ['p1'],
  fault: 'crash',
  for: outage * delay,
};

interface Forgetting extends Pick<Scenario, 'id' | 'title'> {
  /** What p1 does not receive at first, so that it has to learn of the commit in another way. */
  readonly missed?: readonly MessageMatch[];
  /** What else happens while p1 is down. */
  readonly meanwhile?: Script;
}

/**
 * An early acknowledgement is unsafe if the coordinator forgets the commit. While p1 is down, c gets every reason to:
 * time passes, and other transactions force its log. p1 cannot hear from p2 afterwards, so only c can tell it.
 */
const forgotten = ({ missed = [], meanwhile = [], ...test }: Forgetting): Scenario =>
  scenario({
    ...test,
    properties: [unscored(lab.ac1Agreement), unscored(lab.ac2NoReversal)],
    ownRule: lab.ac5EverybodyDecides,
    world: calm(2, outage + 3 * lab.settle, { faults: [crashAfterAcknowledging] }),
    script: [
      missed.map((match) => hold(match)),
      t1,
      expectDecided('Nothing failed at c', ['c'], 't1', lab.settle),
      wait(lab.settle * delay),
      ['t2', 't3'].map((tx) => [begins(tx, transfer(0, 'p2.b')), wait(20 * delay)]),
      meanwhile,
      heal(),
      hold({ from: 'p2', to: 'p1' }),
    ],
  });

const forgottenCommits = [
  forgotten({ id: 'forgotten-decision', title: 'a participant that acknowledges goes down for a long time' }),
  forgotten({
    id: 'forgotten-in-a-restart',
    title: 'a participant that acknowledges crashes, and is down while the coordinator restarts',
    meanwhile: reboot('c'),
  }),
  forgotten({
    id: 'forgotten-answer',
    title: 'a participant can learn of a commit only by asking the coordinator, and crashes if it acknowledges',
    missed: [
      { to: 'p1', type: 'decision' },
      { from: 'p2', to: 'p1' },
    ],
  }),
  forgotten({
    id: 'forgotten-hearsay',
    title: 'a participant can learn of a commit only by asking another writer, and crashes if it acknowledges',
    missed: [{ from: 'c', to: 'p1', type: ['decision', 'answer'] }],
  }),
];

/** The node crashes, and crashes again after the first effect of its restart, then after the second, and so on. */
const crashesWhileRestarting = (node: NodeId): Script => [
  crash(node),
  [1, 2, 3, 4, 5, 6].map((keep) => [crashInside(node, keep), restart(node), wait(1)]),
  restart(node),
];

/** A process that rewrites its log when it starts must have a complete one at every moment. */
const recoveryCutOff = scenario({
  id: 'recovery-cut-off',
  title: 'one transaction is finished and one is open; the processes crash at every point of their recovery',
  properties: [lab.ac1Agreement, lab.ac2NoReversal, lab.trueBalances],
  ownRule: lab.ac5EverybodyDecides,
  world: calm(2, 120),
  script: [
    t1,
    assumeCommit('p1', 't1', 20),
    wait(10 * delay),
    hold({ from: 'c', type: ['decision', 'answer'] }),
    begins('t2', transfer(1, 'p1.b', 'p2.b')),
    assumeCommit('c', 't2', 20),
    ['c', 'p1'].map(crashesWhileRestarting),
    heal(),
    expectDecided('All processes are up again', ['p1', 'p2'], 't2', lab.settle),
  ],
});

/** Each of these invites a shortcut. p1 is the only writer, if there is one, so nobody else can tell it the outcome. */
const smallest: readonly lab.Work[] = [
  { p1: [lab.read('p1.a')] },
  { p1: [lab.add('p1.a', 0)] },
  { p1: [lab.add('p1.b', 5), lab.add('p1.b', -5)] },
  { p1: [lab.add('p1', 5)], p2: [lab.read('p2.a')] },
];

const everybodyRestarts = ['c', 'p1', 'p2'].map((node) => reboot(node));

const littleToDo = scenario({
  id: 'little-to-do',
  title: 'all processes restart at the start, and again after each of several transactions with at most one writer',
  properties: [lab.ac1Agreement, lab.ac2NoReversal, lab.trueBalances, lab.ac5EverybodyDecides],
  ownRule: lab.ac5EverybodyDecides,
  world: calm(2, 150),
  script: [
    hold({ from: 'c', type: ['decision', 'answer'] }),
    everybodyRestarts,
    smallest.map((work, i) => [
      begins(`t${i + 1}`, work),
      expectDecided('All processes are up', ['c'], `t${i + 1}`, lab.settle),
      everybodyRestarts,
    ]),
    heal(),
    wait(20 * delay),
    begins('t5', transfer(30, 'p1.a', 'p2.a')),
  ],
});

const runs = (tx: lab.Tx, work: lab.Work): Script => [
  begins(tx, work),
  expectDecided('All processes are up', ['c'], tx, lab.settle),
  wait(20 * delay),
];

/**
 * Each transfer needs the money of the one before, so only the order of the log replays them without an overdraft. The
 * ids are in neither string order nor numeric order.
 */
const backAndForth = scenario({
  id: 'back-and-forth',
  title: 'transfers empty two accounts in turn, and all processes restart after every second one',
  properties: [lab.trueBalances],
  ownRule: lab.ac5EverybodyDecides,
  world: calm(2, 4 * (lab.settle + 20) + 1),
  script: [
    runs('9', transfer(100, 'p1.a', 'p2.a')),
    runs('7', transfer(200, 'p2.a', 'p1.a')),
    everybodyRestarts,
    runs('10', transfer(200, 'p1.a', 'p2.a')),
    runs('8', transfer(200, 'p2.a', 'p1.a')),
    everybodyRestarts,
  ],
});

export const recordScenarios = [
  recorded({
    id: 'yes-after-its-record',
    title: 'a yes is sent only once its record is durable',
    properties: [lab.yesIsRecorded],
  }),
  recorded({
    id: 'commit-after-its-record',
    title: 'a commit is announced only once its record is durable',
    properties: [lab.commitIsRecorded],
  }),
  recorded({
    id: 'acknowledgement-after-its-record',
    title: 'a commit is acknowledged only once it is durable',
    properties: [lab.acknowledgedIsRecorded],
  }),
  outputCutOff,
  leftBehind,
  lateCopy,
  ...forgottenCommits,
  recoveryCutOff,
  littleToDo,
  backAndForth,
];
