/** Lab 01: the plainest scenarios of the duties in lab.json. They ask whether a job gets done at all, not how soon. */

import { script, type Test } from '#course';
import * as clocks from '#lab/01-lamport-clock';

const { read } = clocks;
const { ask, expect, output } = script;

const two = clocks.named(2);

/** In ms. */
const PATIENCE = 5000;

const takingTurns = (id: string, title: string, turns: Parameters<typeof clocks.mutexWorkload>[0]) =>
  clocks.partB.scenario({
    id,
    title,
    properties: [clocks.gc3EveryRequestGranted],
    ownRule: clocks.gc3EveryRequestGranted,
    world: clocks.calmFifo(two, PATIENCE, clocks.mutexWorkload(turns)),
    script: [],
  });

const turn = { think: 1, hold: 100 };

export const dutyScenarios: readonly Test[] = [
  takingTurns('hand-over', 'a process requests the resource soon after the other, which keeps it for a while', {
    p1: [turn],
    p2: [{ ...turn, think: 50 }],
  }),
  takingTurns('one-after-another', 'a process requests the resource long after the other', {
    p1: [turn],
    p2: [{ ...turn, think: 500 }],
  }),
  takingTurns('tie', 'two processes make their first requests at the same moment', { p1: [turn], p2: [turn] }),
  takingTurns('second-turn', 'one of two processes uses the resource twice', { p1: [turn, turn] }),
  clocks.partD.scenario({
    id: 'one-reading',
    title: 'a single clock is read once',
    properties: [],
    ownRule: clocks.everyReadAnswered,
    world: clocks.calm(['p1'], PATIENCE + 100, {
      nodes: clocks.processes(['p1']).map((node) => ({
        ...node,
        options: { neighbours: [], tau: 1000, mu: {}, xi: 1, kappa: 0.01 },
      })),
    }),
    script: [
      ask('p1', read('r1')),
      expect(output('p1', { type: 'reading' }), PATIENCE, 'p1 never answered the read request r1.'),
    ],
  }),
];
