/**
 * Lab 01 B, hand-written schedules, each aimed at one common mistake. An ordering rule says nothing about a grant that
 * never happens. In the middle of a script such a grant is assumed, and at the end another rule reports it.
 */

import { type NodeId, script, type Test, typed, violationKind } from '#course';
import * as clocks from '#lab/01-lamport-clock';

const { calm, calmFifo, named, partB, releaseOf, requestOf } = clocks;
const { ask, assume, delivered, expect, heal, hold, never, output, pause, release, resume, wait } = script;

const turn = { think: 2, hold: 3 };

/** The workload for scripts that make the requests themselves. It releases whatever is granted. */
const releasing = typed<clocks.MutexTypes>().workload<null>({
  init: () => ({ state: null }),
  onOutput: (state, node, output) => ({
    state,
    requests: [{ node, after: 3, request: { type: 'release', id: output.id } }],
  }),
});

/** The picture has room for only a few of these scenarios' processes, and must show the silent one. */
const entersUnheard = violationKind(
  ({ node, silent }: { node: NodeId; silent: NodeId }) =>
    `${node} was granted the resource although it had received nothing from ${silent}, so an earlier request from ` +
    `${silent} could still have been in flight (rule 5, ii).`,
);
const grantedInSilence = violationKind(
  ({ silent }: { silent: NodeId }) =>
    `The resource was granted while ${silent} was silent, so an earlier request from ${silent} could still ` +
    'have been in flight (rule 5, ii).',
);

export const mutexScenarios: readonly Test[] = [
  /**
   * Neither process has heard from the other when it makes its request, so p1 comes first even though p3 is already
   * waiting. p1's request is still in flight to p3 long after p2 has answered p3.
   */
  partB.scenario({
    id: 'request-in-flight',
    title: 'two processes request the resource, and the link from one to the other stalls',
    properties: [clocks.gc1OneHolder, clocks.gc3EveryRequestGranted],
    ownRule: clocks.grantOrder,
    world: calmFifo(named(5), 1000, clocks.mutexWorkload({ p1: [{ ...turn, think: 3 }], p3: [turn] })),
    script: [
      hold({ from: 'p1', to: 'p3' }),
      assume(delivered({ from: 'p3', to: 'p5', type: 'request' }), 100, "p3's request never reached p5."),
      never(output('p3'), 300, entersUnheard({ node: 'p3', silent: 'p1' })),
      heal('late'),
    ],
  }),

  /** p2 makes its request after receiving p1's. p3 has answered p2, but has not yet heard from p1. */
  partB.scenario({
    id: 'asked-later',
    title: 'a process makes a request after receiving another process’s request',
    properties: [clocks.gc1OneHolder, clocks.gc2RequestOrder, clocks.grantOrder, clocks.gc3EveryRequestGranted],
    ownRule: clocks.gc2RequestOrder,
    world: calmFifo(['p3', 'p2', 'p1'], 1000, releasing),
    script: [
      hold({ from: 'p1', to: 'p3' }),
      ask('p1', requestOf('a')),
      assume(delivered({ from: 'p1', to: 'p2', type: 'request' }), 100, "p1's request never reached p2."),
      ask('p2', requestOf('b')),
      wait(300),
      heal('late'),
    ],
  }),

  /** Only p2's acknowledgement tells p3 that p1 has made a request, so it must advance p3's clock. */
  partB.scenario({
    id: 'heard-through-another',
    title: 'a process can learn of an earlier request only through a third process',
    properties: [clocks.gc1OneHolder, clocks.gc2RequestOrder, clocks.gc3EveryRequestGranted],
    ownRule: clocks.gc2RequestOrder,
    world: calmFifo(['p3', 'p2', 'p1'], 1000, clocks.mutexWorkload({ p3: [turn, turn], p1: [{ ...turn, think: 50 }] })),
    script: [
      hold({ from: 'p3', to: 'p2' }),
      wait(40),
      hold({ from: 'p1', to: 'p3' }),
      assume(delivered({ from: 'p1', to: 'p2', type: 'request' }), 150, "p1's request never reached p2."),
      release({ from: 'p3', to: 'p2' }),
      wait(100),
      heal('late'),
    ],
  }),

  /**
   * While a process is silent, no grant to another process is required or allowed, whether it is the last of ten or the
   * first.
   */
  partB.scenario({
    id: 'silent-process',
    title: 'one of ten processes is silent for a long time',
    properties: [clocks.gc1OneHolder, clocks.gc3EveryRequestGranted],
    ownRule: clocks.grantOrder,
    world: calmFifo(named(10), 3000, releasing),
    script: [['p10', 'p4', 'p7'] as const, ['p1', 'p5', 'p8'] as const].map(([silent, first, second]) => [
      pause(silent),
      ask(first, requestOf(`${first}-asks`)),
      ask(second, requestOf(`${second}-asks`)),
      assume(
        delivered({ from: first, to: second, type: 'request' }),
        100,
        `${first}'s request never reached ${second}.`,
      ),
      never({ kind: 'output' }, 1000, grantedInSilence({ silent })),
      resume(silent),
      wait(100),
    ]),
  }),

  /**
   * An old release from p2 arrives after p1's request. It is stamped earlier than T_m, so it says nothing about what p2
   * did since.
   */
  partB.scenario({
    id: 'old-message',
    title: 'the messages from an earlier holder are held back until a process has made its request',
    properties: [clocks.gc3EveryRequestGranted],
    ownRule: clocks.grantOrder,
    world: calm(named(3), 1000, { network: { delay: 5, fifo: true } }),
    script: [
      ask('p2', requestOf('b')),
      assume(output('p2'), 100, 'p2, which made the first and only request, was never granted the resource.'),
      hold({ from: 'p2', to: 'p1' }),
      ask('p2', releaseOf('b')),
      wait(20),
      // p3 has seen the release, so its events from now on have later times, and p1 hears about them.
      ask('p3', requestOf('c')),
      assume(output('p3'), 100, 'p3 requested the resource after p2 had released it, but was never granted it.'),
      ask('p3', releaseOf('c')),
      wait(20),
      ask('p1', requestOf('a')),
      wait(50),
      release({ from: 'p2', to: 'p1', type: 'release' }),
      never(
        output('p1'),
        200,
        'p1 was granted the resource, but since its request the test has held back every message from p2 except ' +
          'the release of an older request (rule 5, ii).',
      ),
      heal('late'),
    ],
  }),

  partB.scenario({
    id: 'alone',
    title: 'a single process on its own',
    properties: [],
    ownRule: clocks.gc3EveryRequestGranted,
    world: calmFifo(['p1'], 500, releasing),
    script: [
      ask('p1', requestOf('a')),
      expect(
        output('p1', { type: 'granted' }),
        50,
        'p1 has no other process to wait for, but was not granted the resource.',
      ),
      wait(10),
      ask('p1', requestOf('b')),
      expect(
        output('p1', { type: 'granted' }),
        50,
        'p1 released the resource and requested it again, but was not granted it.',
      ),
    ],
  }),
];
