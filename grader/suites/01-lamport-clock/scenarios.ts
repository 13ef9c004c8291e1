/**
 * Lab 01, hand-written schedules: each is one way in which programs go wrong. A promise about order says nothing of a
 * grant or delivery that never comes: in the middle of a script that is `given`, and at the end another rule reports
 * it.
 */
import { steps, type Test, typed } from '#course';
import * as clocks from '#lab/01-lamport-clock';

const { asks, broadcastAndReach, calm, calmFifo, expectReceipt, named, partA, partB, partC } = clocks;
const { expect, given, hold, never, release, releaseAll, wait } = steps;

const clockScenarios: readonly Test[] = [
  /** Both sides have had the same number of events, so the receiver's clock shows the time of the message. */
  partA.scenario({
    id: 'equal-clocks',
    title: 'messages between processes whose clocks are equal',
    properties: [clocks.clockCondition],
    ownRule: clocks.oneOutputPerEvent,
    world: calm(named(2), 200),
    script: [
      asks('p1', 'local', 'e1'),
      asks('p2', 'local', 'e2'),
      asks('p2', 'local', 'e3'),
      asks('p1', 'send', 'm1', 'p2'),
      expectReceipt('p2', 'm1'),
      asks('p1', 'local', 'e4'),
      asks('p2', 'send', 'm2', 'p1'),
      expectReceipt('p1', 'm2'),
    ],
  }),

  /** The receiver has long passed the time of the message: its clock must not fall back. */
  partA.scenario({
    id: 'late-message',
    title: 'a message arrives long after its time',
    properties: [clocks.clockCondition],
    ownRule: clocks.oneOutputPerEvent,
    world: calm(named(3), 500),
    script: [
      hold({ from: 'p1', to: 'p2' }),
      asks('p1', 'send', 'm1', 'p2'),
      ...['e1', 'e2', 'e3', 'e4', 'e5', 'e6', 'e7', 'e8'].map((id) => asks('p2', 'local', id)),
      asks('p3', 'local', 'e9'),
      asks('p3', 'send', 'm2', 'p2'),
      expectReceipt('p2', 'm2'),
      releaseAll,
      expectReceipt('p2', 'm1'),
      asks('p2', 'send', 'm3', 'p1'),
      expectReceipt('p1', 'm3'),
    ],
  }),
];

const turn = { think: 2, hold: 3 };

/** The application when the script itself makes the requests: it releases whatever is granted. */
const releasing = typed<clocks.MutexTypes>().environment<null>({
  init: () => ({ state: null }),
  onOutput: (state, node, output) => ({
    state,
    requests: [{ node, after: 3, request: { type: 'release', id: output.id } }],
  }),
});

const mutexScenarios: readonly Test[] = [
  /**
   * Neither has heard of the other when it asks, so p1 comes first, though p3 is waiting already. The request of p1 is still on
   * its way to p3, while p2 has long answered p3.
   */
  partB.scenario({
    id: 'request-in-flight',
    title: 'an earlier request is on its way to a process that all others have answered',
    properties: [clocks.gc1OneHolder, clocks.gc3EveryRequestGranted],
    ownRule: clocks.grantOrder,
    world: calmFifo(named(5), 1000, clocks.application({ p1: [{ ...turn, think: 3 }], p3: [turn] })),
    script: [
      hold({ from: 'p1', to: 'p3' }),
      given(steps.delivered({ from: 'p3', to: 'p5', type: 'request' }), 100, "p3's request never reached p5."),
      never(
        steps.output('p3'),
        300,
        'p3 was granted the resource although nothing from p1 had reached it: an earlier request of p1 was on its way (rule 5, ii).',
      ),
      releaseAll,
    ],
  }),

  /** p2 asks after p1's request has reached it. p3 has answered p2, and has not yet heard of p1. */
  partB.scenario({
    id: 'asked-later',
    title: 'a process asks after it has heard of the request of another',
    properties: [clocks.gc1OneHolder, clocks.grantOrder, clocks.gc3EveryRequestGranted],
    ownRule: clocks.gc2RequestOrder,
    world: calmFifo(['p3', 'p2', 'p1'], 1000, releasing),
    script: [
      hold({ from: 'p1', to: 'p3' }),
      asks('p1', 'request', 'a'),
      given(steps.delivered({ from: 'p1', to: 'p2', type: 'request' }), 100, "p1's request never reached p2."),
      asks('p2', 'request', 'b'),
      never(
        steps.output('p2'),
        300,
        'p2 was granted the resource before p1, although it knew of p1’s request when it asked.',
      ),
      releaseAll,
    ],
  }),

  /** While a process is silent, no rule demands a grant to another, and none is allowed: be it the last of ten or the first. */
  partB.scenario({
    id: 'silent-process',
    title: 'one of ten processes says nothing for a long time',
    properties: [clocks.gc1OneHolder, clocks.gc3EveryRequestGranted],
    ownRule: clocks.grantOrder,
    world: calmFifo(named(10), 3000, releasing),
    script: [['p10', 'p4', 'p7'] as const, ['p1', 'p5', 'p8'] as const].flatMap(([silent, first, second]) => [
      { kind: 'pause', node: silent },
      asks(first, 'request', `${first}-asks`),
      asks(second, 'request', `${second}-asks`),
      given(
        steps.delivered({ from: first, to: second, type: 'request' }),
        100,
        `${first}'s request never reached ${second}.`,
      ),
      never(
        { kind: 'output' },
        1000,
        `The resource was granted while ${silent} was silent: nobody could know that no earlier request of ${silent} was on its way (rule 5, ii).`,
      ),
      { kind: 'resume', node: silent },
      wait(100),
    ]),
  }),

  /** An old release of p2 arrives after p1 has asked. Stamped earlier than T_m, it says nothing of what p2 did since. */
  partB.scenario({
    id: 'old-message',
    title: 'a message from before the request arrives after it',
    properties: [clocks.gc3EveryRequestGranted],
    ownRule: clocks.grantOrder,
    world: calm(named(3), 1000, { network: { delay: 5, fifo: true } }),
    script: [
      asks('p2', 'request', 'b'),
      given(steps.output('p2'), 100, 'p2, which asked first and alone, was never granted the resource.'),
      hold({ from: 'p2', to: 'p1' }),
      asks('p2', 'release', 'b'),
      wait(20),
      // p3 has seen the release: what it does from now on is later, and p1 hears of that.
      asks('p3', 'request', 'c'),
      given(steps.output('p3'), 100, 'p3, which asked after p2 had released the resource, was never granted it.'),
      asks('p3', 'release', 'c'),
      wait(20),
      asks('p1', 'request', 'a'),
      wait(50),
      release({ from: 'p2', to: 'p1', type: 'release' }),
      never(
        steps.output('p1'),
        200,
        'p1 was granted the resource, but all it had heard from p2 was stamped earlier than its own request (rule 5, ii).',
      ),
      releaseAll,
    ],
  }),

  partB.scenario({
    id: 'alone',
    title: 'a process that is alone',
    properties: [],
    ownRule: clocks.gc3EveryRequestGranted,
    world: calmFifo(['p1'], 500, releasing),
    script: [
      asks('p1', 'request', 'a'),
      expect(steps.output('p1'), 50, 'There is nobody to wait for, and p1 was not granted the resource.'),
      wait(10),
      asks('p1', 'request', 'b'),
      expect(steps.output('p1'), 50, 'p1 released the resource and asked again, and was not granted it.'),
    ],
  }),
];

const nothingYet = never(
  steps.output('p3', { type: 'deliver' }),
  200,
  'p3 delivered something before b1, on which everything else depends.',
);

const broadcastScenarios: readonly Test[] = [
  /** Four broadcasts, each an answer to the one before. p3 gets them in the order b2, b4, b3, b1. */
  partC.scenario({
    id: 'chain',
    title: 'a chain of answers arrives in the wrong order',
    properties: [clocks.deliveredEverywhere, clocks.vectorExactness],
    ownRule: clocks.causalDelivery,
    world: calm(named(3), 1000, { healAt: 900 }),
    script: [
      hold({ from: 'p1', to: 'p3' }),
      ...broadcastAndReach('p1', 'b1', 'p2'),
      ...broadcastAndReach('p2', 'b2', 'p1'),
      ...broadcastAndReach('p1', 'b3', 'p2'),
      asks('p2', 'broadcast', 'b4'),
      nothingYet,
      release({ from: 'p1', to: 'p3', where: typed<clocks.VectorTypes>().whereMessage(({ id }) => id === 'b3') }),
      nothingYet,
      releaseAll,
    ],
  }),

  /** Written without a space, the 11th of `n` and the first of `n1` are one text; so are 11 of `n` and 1 of `1n`. */
  partC.scenario({
    id: 'ids-alike',
    title: 'processes with similar ids broadcast many times',
    properties: [],
    ownRule: clocks.deliveredEverywhere,
    world: calm(['n', 'n1', '1n'], 500, { healAt: 400 }),
    script: [
      ...[...Array(12).keys()].map((i) => asks('n', 'broadcast', `b${i + 1}`)),
      wait(50),
      ...['n1', '1n', 'n1', '1n'].flatMap((node, i) => [
        asks(node, 'broadcast', `c${i + 1}`),
        ...['n', node === 'n1' ? '1n' : 'n1'].map((other) => {
          const sentence = `${other} did not deliver c${i + 1} of ${node}, though all that came before it was delivered.`;
          return expect(steps.output(other, { type: 'deliver', id: `c${i + 1}` }), 50, sentence);
        }),
      ]),
    ],
  }),

  /** The same, while all of them wait at p3 for the first one. */
  partC.scenario({
    id: 'ids-alike-waiting',
    title: 'many broadcasts of processes with similar ids wait at one process',
    properties: [],
    ownRule: clocks.deliveredEverywhere,
    world: calm(['n', 'n1', 'p3'], 500, { healAt: 400 }),
    script: [
      hold({ from: 'n', to: 'p3', nth: 1 }),
      ...[...Array(12).keys()].flatMap((i) => [asks('n', 'broadcast', `b${i + 1}`), wait(1)]),
      wait(50),
      asks('n1', 'broadcast', 'c1'),
      wait(10),
      releaseAll,
      expect(
        steps.output('p3', { type: 'deliver', id: 'c1' }),
        300,
        'All has arrived at p3, and it did not deliver c1.',
      ),
    ],
  }),

  /** A process that waits until nothing arrives any more waits for ever. */
  partC.scenario({
    id: 'never-quiet',
    title: 'messages of both kinds keep arriving',
    properties: [],
    ownRule: clocks.deliveredEverywhere,
    world: calm(named(2), 100, {
      healAt: 90,
      requests: [...Array(120).keys()].map((i) => ({
        at: 0.45 * i + 1,
        node: 'p1',
        request: i % 2 === 0 ? { type: 'send', id: `m${i + 1}`, to: 'p2' } : { type: 'broadcast', id: `m${i + 1}` },
      })),
    }),
    script: [
      wait(2),
      asks('p1', 'broadcast', 'b1'),
      expect(
        steps.output('p2', { type: 'deliver', id: 'b1' }),
        50,
        'b1 reached p2, and p2 did not deliver it while other messages kept coming.',
      ),
    ],
  }),

  /** Stamps count events that no delivery matches. */
  partC.scenario({
    id: 'busy-sender',
    title: 'a broadcast that comes after many other events',
    properties: [clocks.vectorExactness],
    ownRule: clocks.deliveredEverywhere,
    world: calm(named(3), 500, { healAt: 400 }),
    script: [
      hold({ type: 'event', to: 'p3' }),
      ...['e1', 'e2', 'e3'].map((id) => asks('p1', 'local', id)),
      asks('p1', 'send', 'm1', 'p3'),
      asks('p1', 'send', 'm2', 'p2'),
      given(steps.output('p2', { kind: 'receive', id: 'm2' }), 50, 'p2 never output the receipt of m2.'),
      asks('p2', 'broadcast', 'b1'),
      asks('p1', 'broadcast', 'b2'),
      ...['p1', 'p2', 'p3'].flatMap((node) =>
        ['b1', 'b2'].map((id) => {
          const sentence = `${node} did not deliver ${id}, though no broadcast came before it.`;
          return expect(steps.output(node, { type: 'deliver', id }), 100, sentence);
        }),
      ),
    ],
  }),
];

export const scenarios = [...clockScenarios, ...mutexScenarios, ...broadcastScenarios];
