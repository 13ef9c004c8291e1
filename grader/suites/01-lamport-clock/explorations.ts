/**
 * Lab 01, every schedule of a small world. A small world shows most of what can be wrong with five rules: three
 * processes are enough for one to enter too early.
 */
import type { NodeId } from '#course';
import * as clocks from '#lab/01-lamport-clock';

const { named, partA, partB, processes } = clocks;

const turn = { think: 1, hold: 1 };
/**
 * Without gc2: in an exploration no fact says which sending it belongs to. Nor clock-and-status: it is about single
 * processes, and storms show all that they do.
 */
const mutexRules = [clocks.gc1OneHolder, clocks.grantOrder, clocks.messagesPerEntry, clocks.gc3EveryRequestGranted];

const ask = (node: NodeId, type: string, id: string, to?: NodeId) => ({
  at: 0,
  node,
  request: to === undefined ? { type, id } : { type, id, to },
});

export const explorations = [
  partA.exploration({
    id: 'small-traffic',
    title: 'three processes, five sendings and two local events: every schedule',
    nodes: processes(named(3)),
    network: 'multiset',
    requests: [
      ask('p1', 'send', 'm1', 'p2'),
      ask('p1', 'local', 'e1'),
      ask('p1', 'send', 'm2', 'p3'),
      ask('p2', 'local', 'e2'),
      ask('p2', 'send', 'm3', 'p3'),
      ask('p2', 'send', 'm4', 'p1'),
      ask('p3', 'send', 'm5', 'p1'),
    ],
    properties: [clocks.clockCondition],
    bounds: { states: 400_000 },
  }),
  // The world of a quick grading: it shows what the next one shows, whose states differ mostly in the values of clocks.
  partB.exploration({
    id: 'two-of-three',
    title: 'three processes, two of them ask once: every schedule',
    nodes: processes(named(3)),
    network: 'fifo',
    environment: clocks.application({ p2: [turn], p3: [turn] }),
    properties: mutexRules,
    bounds: { states: 400_000 },
  }),
  partB.exploration({
    id: 'three-ask-once',
    title: 'three processes, one request each: every schedule',
    nodes: processes(named(3)),
    network: 'fifo',
    environment: clocks.application({ p1: [turn], p2: [turn], p3: [turn] }),
    properties: mutexRules,
    bounds: { states: 2_500_000 },
  }),
  partB.exploration({
    id: 'two-ask-thrice',
    title: 'two processes, three requests each: every schedule',
    nodes: processes(named(2)),
    network: 'fifo',
    environment: clocks.application({ p1: [turn, turn, turn], p2: [turn, turn, turn] }),
    properties: mutexRules,
    bounds: { states: 400_000 },
  }),
];
