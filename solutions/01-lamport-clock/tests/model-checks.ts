/**
 * Lab 01, model checks: every schedule of a small world. That exposes most mistakes in the five rules, because three
 * processes are enough for one of them to enter too early.
 */

import type { Json, NodeId } from '#course';
import * as clocks from '#lab/01-lamport-clock';

const { local, named, partA, partB, processes, send } = clocks;

const turn = { think: 1, hold: 1 };
/**
 * Omits gc2, because facts in a model check do not say which send they belong to. Also omits clock-and-status, which is
 * about individual processes and is fully covered by the storms.
 */
const mutexRules = [clocks.gc1OneHolder, clocks.grantOrder, clocks.messagesPerEntry, clocks.gc3EveryRequestGranted];

const requestTo = (node: NodeId, request: Json) => ({ at: 0, node, request });

export const modelChecks = [
  partA.modelCheck({
    id: 'small-traffic',
    title: 'three processes, five sends and two local events: every schedule',
    nodes: processes(named(3)),
    network: 'multiset',
    requests: [
      requestTo('p1', send('m1', 'p2')),
      requestTo('p1', local('e1')),
      requestTo('p1', send('m2', 'p3')),
      requestTo('p2', local('e2')),
      requestTo('p2', send('m3', 'p3')),
      requestTo('p2', send('m4', 'p1')),
      requestTo('p3', send('m5', 'p1')),
    ],
    properties: [clocks.clockCondition],
    bounds: { states: 400_000 },
  }),
  // Small enough for a quick run. It finds the same mistakes as the next one, whose states differ mostly in clock
  // values.
  partB.modelCheck({
    id: 'two-of-three',
    title: 'three processes, two of which make one request: every schedule',
    nodes: processes(named(3)),
    network: 'fifo',
    workload: clocks.mutexWorkload({ p2: [turn], p3: [turn] }),
    properties: mutexRules,
    bounds: { states: 400_000 },
  }),
  partB.modelCheck({
    id: 'three-ask-once',
    title: 'three processes, one request each: every schedule',
    nodes: processes(named(3)),
    network: 'fifo',
    workload: clocks.mutexWorkload({ p1: [turn], p2: [turn], p3: [turn] }),
    properties: mutexRules,
    bounds: { states: 2_500_000 },
  }),
  partB.modelCheck({
    id: 'two-ask-thrice',
    title: 'two processes, three requests each: every schedule',
    nodes: processes(named(2)),
    network: 'fifo',
    workload: clocks.mutexWorkload({ p1: [turn, turn, turn], p2: [turn, turn, turn] }),
    properties: mutexRules,
    bounds: { states: 400_000 },
  }),
];
