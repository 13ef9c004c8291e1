/** Lab 02 B, hand-written schedules for your participant and a played coordinator. */
import { testsOf, unscored } from '#course';
import * as lab from '#lab/02-two-phase-commit';

const { delay } = lab;

const manner = { timeout: lab.patience * delay, asksWriters: false, forgetsCommits: true, lockedAt: {} };

/** With presumed abort, a coordinator answers a yes that it knows nothing about with "abort". */
const lateAbort = testsOf('B', lab.playedProtocol).scenario({
  id: 'late-abort',
  title: 'a copy of a yes arrives after the coordinator has forgotten the commit',
  properties: [unscored(lab.ac2NoReversal)],
  ownRule: lab.ac5EverybodyDecides,
  world: lab.calm(1, 2 * lab.settle, {
    nodes: lab.castOf(['p1'], { 'p1.a': 100 }, delay, (node) => (node === 'c' ? manner : undefined)),
    network: {
      delay: lab.brisk,
      filters: [{ type: 'vote', nth: 1, then: { kind: 'duplicate', copies: 1, spread: [30 * delay, 30 * delay] } }],
    },
  }),
  script: [
    lab.begins('t1', { p1: [lab.add('p1.a', 30)] }),
    ...lab.expectDecided('Nothing failed', ['p1'], 't1', lab.settle),
  ],
});

export const playedScenarios = [lateAbort];
