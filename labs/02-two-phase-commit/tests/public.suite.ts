/**
 * The public tests. Their rules are in `rules/`. `npx lockstep grade 02` also runs hidden tests, which check the same
 * rules with more schedules.
 */
import { filters, type Script, script, type Test, testsOf, unscored } from '#course';
import * as lab from './index.ts';

const { ask, crash, discard, expect, heal, hold, output, reboot, restart, wait } = script;
const { delay } = lab;

// ── A. Stable storage ───────────────────────────────────────────────────────────────────────────────────────────────

const storage = testsOf('A', lab.stableProtocol);

/** The first write leaves the page bad, and the next one changes nothing. Then the first read of a get fails. */
const badLuck = storage.scenario({
  id: 'bad-luck',
  title: 'a put whose first two writes fail, and a get whose first read fails',
  properties: lab.withNoBadCopy([lab.bothCopiesWritten, lab.oneCopyAtATime]),
  ownRule: lab.everyRequestAnswered,
  world: {
    plan: { nodes: [lab.storage({ pairs: 2, softReads: 2, badWrites: 3 })], network: { delay: 1 }, until: 300 },
  },
  script: [
    lab.roundTrip(lab.put('r1', 1, 'a')),
    lab.diskOutcomes({ puts: ['bad', 'null', 'good', 'good'] }),
    lab.roundTrip(lab.put('r2', 1, 'b')),
    lab.diskOutcomes({ softGets: [true] }),
    ask('d1', lab.get('r3', 1)),
    expect(output('d1', { data: 'b' }), 10, 'r2 put "b" on page 1, but r3 does not return it.'),
  ],
});

const gentleDisks = storage.storm({
  id: 'gentle-disks',
  title: 'a few writes and reads fail, pages decay, and the node occasionally crashes; some runs have no faults',
  seeds: 34,
  features: ['the most soft read errors', 'the most bad writes'],
  properties: lab.stableRules.filter((rule) => rule !== lab.disastersAreLost),
  world: (draw, has) =>
    lab.served(draw, has, { softRead: 0.2, nullWrite: 0.1, badWrite: 0.1, torn: 0.5, crashes: 12, decays: 12 }),
});

// ── B. Commit ───────────────────────────────────────────────────────────────────────────────────────────────────────

const commit = testsOf('B', lab.commitProtocol);

/** Without faults, the votes are in after 2Δ, and every process has the decision after 3Δ. */
const firstTransfer = commit.scenario({
  id: 'first-transfer',
  title: 'one transfer, without faults',
  properties: [lab.ac3AllVotedYes, lab.trueBalances, lab.messagesPerTransaction, lab.forcedPerTransaction],
  ownRule: lab.ac4NoFailuresCommit,
  world: lab.calm(2, 30),
  script: [
    lab.begins('t1', lab.transfer(30, 'p1.a', 'p2.a')),
    lab.expectDecided('Nothing failed and p1 can pay', ['c', 'p1', 'p2'], 't1', lab.patience, 'commit'),
  ],
});

const gentleCommit = commit.storm({
  id: 'gentle-commit',
  title:
    'conflicting transfers; messages are lost, duplicated and reordered, and nodes pause; some runs have no faults',
  seeds: 12,
  features: ['an extreme Δ', 'readers', 'refusals'],
  properties: lab.commitRules,
  world: (draw) => lab.busy(draw, { lost: 0.1, doubled: 0.3, late: 0.3, pauses: 6 }, { transactions: 27 }),
});

/** p1 has to ask for the outcome. Copies of its yes and of its inquiry arrive long after it has acknowledged. */
const withLateCopies = (coordinator: 'yours' | 'played', meanwhile: Script = []) => {
  const manner = { timeout: lab.patience * delay, asksWriters: false, forgetsCommits: true, lockedAt: {} };
  const mannerOf = (node: string) => (node === 'c' && coordinator === 'played' ? manner : undefined);
  const late = [lab.settle * delay, lab.settle * delay] as const;
  return {
    properties: [lab.ac1Agreement, lab.ac2NoReversal, lab.trueBalances].map(unscored),
    ownRule: lab.ac5EverybodyDecides,
    world: lab.calm(1, 3 * lab.settle, {
      nodes: lab.castOf(['p1'], { 'p1.a': 100 }, delay, mannerOf),
      network: {
        delay: lab.brisk,
        filters: [
          filters.drop({ type: 'decision', window: [0, (lab.patience + 2) * delay] }),
          filters.duplicate({ type: ['vote', 'inquire'], nth: 1 }, late),
        ],
      },
    }),
    script: [
      lab.begins('t1', { p1: [lab.add('p1.a', 30)] }),
      lab.expectDecided('Decisions were lost only at the start', ['p1'], 't1', lab.patience + 2 + lab.settle),
      meanwhile,
    ],
  };
};

const lateQuestions = commit.scenario({
  id: 'late-questions',
  title: 'decisions are lost at first; copies of the first vote and inquiry arrive much later',
  ...withLateCopies('yours'),
});

const commitForgotten = testsOf('B', lab.playedProtocol).scenario({
  id: 'commit-forgotten',
  title: 'copies of a yes and of an inquiry reach a played coordinator that has forgotten the commit',
  ...withLateCopies('played'),
});

// ── C. Recovery ─────────────────────────────────────────────────────────────────────────────────────────────────────

const recovery = testsOf('C', lab.commitProtocol);

/** A decision stands even if the coordinator is down for a while. */
const coordinatorReturns = recovery.scenario({
  id: 'coordinator-returns',
  title: 'the coordinator crashes after deciding, before any participant hears the decision',
  properties: [lab.ac1Agreement, lab.ac2NoReversal, lab.commitIsRecorded],
  ownRule: lab.ac5EverybodyDecides,
  world: lab.calm(2, 120),
  script: [
    hold({ from: 'c', type: ['decision', 'answer'] }),
    lab.begins('t1', lab.transfer(30, 'p1.a', 'p2.a')),
    lab.assumeCommit('c', 't1', 10),
    crash('c'),
    discard({}),
    wait(5 * delay),
    heal('late'),
    restart('c'),
    lab.expectDecided('c committed t1 and has since restarted', ['c', 'p1', 'p2'], 't1', 60, 'commit'),
  ],
});

/** The second commit forces whatever the coordinator has logged lazily about the first. */
const questionsAfterRestart = recovery.scenario({
  id: 'questions-after-restart',
  title: 'decisions are lost at first; copies of the first vote and inquiry reach a restarted coordinator',
  ...withLateCopies('yours', [
    wait(5 * delay),
    lab.begins('t2', { p1: [lab.add('p1.a', 1)] }),
    wait(10 * delay),
    reboot('c'),
  ]),
});

const gentleCrashes = recovery.storm({
  id: 'gentle-crashes',
  title: 'nodes occasionally crash inside a handler and restart; some runs have no faults',
  seeds: 12,
  features: ['an extreme Δ', 'readers', 'refusals'],
  properties: lab.recoveryRules,
  world: (draw) => lab.busy(draw, { lost: 0.05, doubled: 0.1, late: 0.1, crashes: 10 }, { transactions: 32 }),
});

/** In the order of the parts. */
export const publicTests: readonly Test[] = [
  badLuck,
  gentleDisks,
  firstTransfer,
  gentleCommit,
  lateQuestions,
  commitForgotten,
  coordinatorReturns,
  questionsAfterRestart,
  gentleCrashes,
];
