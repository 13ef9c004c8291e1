/**
 * The public tests. Their rules are in `rules/`. `npx lockstep grade 01` also runs hidden tests, which check the same
 * rules with more schedules.
 */

import { propertyTest, script, type Test } from '#course';
import * as clocks from './index.ts';

const { ask, expect, heal, hold, never, output } = script;

const { broadcast, broadcastAndReach, calm, calmFifo, expectReceipt, named, partA, partB, partC, partD } = clocks;

// ── A. Logical clock ────────────────────────────────────────────────────────────────────────────────────────────────

/** p1 is far ahead. p3 learns this only through p2, which just passes the news on. */
const relay = partA.scenario({
  id: 'relay',
  title: 'what p1 did reaches p3 via p2',
  properties: [clocks.clockCondition],
  ownRule: clocks.everyEventStamped,
  world: calm(named(3), 100, {
    requests: [
      ...[1, 2, 3, 4, 5, 6].map((at) => ({ at, node: 'p1', request: { type: 'local', id: `e${at}` } })),
      { at: 10, node: 'p1', request: { type: 'send', id: 'm1', to: 'p2' } },
      { at: 20, node: 'p2', request: { type: 'send', id: 'm2', to: 'p3' } },
      { at: 30, node: 'p3', request: { type: 'local', id: 'e7' } },
    ],
  }),
  script: [expectReceipt('p2', 'm1'), expectReceipt('p3', 'm2')],
});

const beforeTable = propertyTest({
  ...clocks.totalOrder,
  id: 'before-table',
  title: 'a ⇒ b, case by case',
  cases: {
    table: [
      [{ time: 1, process: 'p1' }, { time: 2, process: 'p1' }, ['p1', 'p2']],
      [{ time: 2, process: 'p1' }, { time: 1, process: 'p2' }, ['p1', 'p2']],
      [{ time: 9, process: 'p1' }, { time: 10, process: 'p1' }, ['p1']], // as strings, 10 < 9
    ],
  },
});

const tiesTable = propertyTest({
  ...clocks.tiesByNodes,
  id: 'ties-table',
  title: 'a ⇒ b for equal times, case by case',
  cases: {
    table: [
      [{ time: 3, process: 'p1' }, { time: 3, process: 'p2' }, ['p1', 'p2']],
      [{ time: 3, process: 'p2' }, { time: 3, process: 'p1' }, ['p1', 'p2']],
      [{ time: 3, process: 'n2' }, { time: 3, process: 'n10' }, ['n2', 'n10']], // as strings, n10 < n2
      [{ time: 3, process: 'a' }, { time: 3, process: 'z' }, ['z', 'a']],
      [{ time: 3, process: 'p1' }, { time: 3, process: 'p1' }, ['p1', 'p2']], // no event comes before itself
    ],
  },
});

// ── B. Mutual exclusion ─────────────────────────────────────────────────────────────────────────────────────────────

/** All three request at the same moment. Compared as strings, their ids have the opposite order. */
const turn = { think: 1, hold: 3 };
const equalTimes = partB.scenario({
  id: 'equal-times',
  title: 'three requests made at the same moment',
  properties: [clocks.gc1OneHolder, clocks.grantOrder, clocks.messagesPerEntry],
  ownRule: clocks.gc3EveryRequestGranted,
  world: calmFifo(
    ['n10', 'n2', 'n1'],
    500,
    clocks.mutexWorkload({ n10: [turn], n2: [turn], n1: [turn] }, { optional: false }),
  ),
  script: ['n10', 'n2', 'n1'].map((node) =>
    expect(
      output(node, { type: 'granted' }),
      200,
      `${node} requested the resource but was not granted it within 200 ms.`,
    ),
  ),
});

const gentleMutex = partB.storm({
  id: 'gentle-mutex',
  title: 'three processes take turns; links stall and processes pause briefly',
  seeds: 200,
  properties: clocks.mutexRules,
  world: (draw) => ({
    plan: {
      nodes: clocks.processes(named(3)),
      network: { delay: [1, 4], fifo: true, filters: clocks.holds(draw, named(3), 4, 30) },
      faults: clocks.pauses(draw, named(3), 3, 300, 20),
      healAt: 600,
      until: 3000,
    },
    workload: clocks.mutexWorkload(clocks.drawTurns(draw, named(3), [12, 12, 12], 15)),
  }),
});

// ── C. Vector clock and causal broadcast ────────────────────────────────────────────────────────────────────────────

/**
 * b2 is a reply to b1, and overtakes it on the way to p3. `delivered-everywhere` checks that both are eventually
 * delivered.
 */
const overtaken = partC.scenario({
  id: 'overtaken',
  title: 'a broadcast is held back on its way to one process, but the reply to it is not',
  properties: [clocks.deliveredEverywhere],
  ownRule: clocks.causalDelivery,
  world: clocks.unhurried(named(3)),
  script: [
    hold({ from: 'p1', to: 'p3' }),
    broadcastAndReach('p1', 'b1', 'p2'),
    ask('p2', broadcast('b2')),
    never(
      output('p3', { type: 'deliver', id: 'b2' }),
      100,
      'p2 had delivered b1 before it broadcast b2, but p3 delivered b2 while all messages from p1 were held back.',
    ),
    heal('late'),
  ],
});

/** '1 0 | 1 1' is the case (u, v) with u = [1, 0] and v = [1, 1]. */
const pairs = (...rows: readonly string[]) =>
  rows.map((row) => row.split(' | ').map((vector) => vector.split(' ').map(Number)));

const happenedBeforeTable = propertyTest({
  ...clocks.happenedBefore,
  id: 'happened-before-table',
  title: 'happenedBefore(u, v), case by case',
  cases: {
    table: pairs(
      '1 0 | 1 1',
      '1 1 | 1 0',
      '1 0 | 0 1',
      '0 1 | 1 0',
      '2 1 | 2 1', // the same event
      '0 0 | 9 9',
      '1 2 3 | 1 2 4',
      '3 0 0 | 2 9 9',
      '9 0 | 10 0', // as strings, 10 < 9
    ),
  },
});

const concurrentTable = propertyTest({
  ...clocks.concurrent,
  id: 'concurrent-table',
  title: 'concurrent(u, v), case by case',
  cases: { table: pairs('1 0 | 0 1', '0 1 | 1 0', '1 0 | 1 1', '1 1 | 1 0', '2 0 1 | 1 5 1', '1 2 3 | 1 2 4') },
});

// ── D ★. Physical clock ─────────────────────────────────────────────────────────────────────────────────────────────

const gentlePhysical = partD.storm({
  id: 'gentle-physical',
  title: 'four clocks in a line, or in a one-way ring',
  seeds: 100,
  properties: clocks.physicalRules,
  world: (draw) => ({
    plan: clocks.drifting(draw, named(4), draw.pick([clocks.line, clocks.ring], 'graph')(named(4))),
  }),
});

/** In the order of the parts. */
export const publicTests: readonly Test[] = [
  relay,
  beforeTable,
  tiesTable,
  equalTimes,
  gentleMutex,
  overtaken,
  happenedBeforeTable,
  concurrentTable,
  gentlePhysical,
];
