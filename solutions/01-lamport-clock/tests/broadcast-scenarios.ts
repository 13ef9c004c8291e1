/** Hand-written schedules for causal broadcast. */
import { steps, type Test, typed } from '#course';
import * as clocks from '#lab/01-lamport-clock';

const { asks, broadcastAndReach, calm, named, partC } = clocks;
const { expect, given, hold, never, release, releaseAll, wait } = steps;

const nothingYet = never(
  steps.output('p3', { type: 'deliver' }),
  200,
  'p3 delivered something before b1, on which everything else depends.',
);

export const broadcastScenarios: readonly Test[] = [
  /** Four broadcasts, each a reply to the previous one. p3 receives them in the order b2, b4, b3, b1. */
  partC.scenario({
    id: 'chain',
    title: 'a chain of replies arrives in the wrong order',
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

  /**
   * If id and count are joined without a separator, (`n`, 11) and (`n1`, 1) give the same string, as do (11, `n`) and
   * (1, `1n`).
   */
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
          const sentence = `${other} did not deliver c${i + 1} from ${node}, although nothing before it was missing.`;
          return expect(steps.output(other, { type: 'deliver', id: `c${i + 1}` }), 50, sentence);
        }),
      ]),
    ],
  }),

  /** The same, but all the broadcasts wait at p3 for the first one. */
  partC.scenario({
    id: 'ids-alike-waiting',
    title: 'many broadcasts from processes with similar ids wait at one process',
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
        'Everything has arrived at p3, but it did not deliver c1.',
      ),
    ],
  }),

  /** A process that waits for messages to stop arriving will wait forever. */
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
        'b1 reached p2, but p2 did not deliver it while other messages kept arriving.',
      ),
    ],
  }),

  /** Stamps also count events that have no corresponding delivery. */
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
      given(steps.output('p2', { kind: 'receive', id: 'm2' }), 50, 'p2 never output the receive event for m2.'),
      asks('p2', 'broadcast', 'b1'),
      asks('p1', 'broadcast', 'b2'),
      ...['p1', 'p2', 'p3'].flatMap((node) =>
        ['b1', 'b2'].map((id) => {
          const sentence = `${node} did not deliver ${id}, although no broadcast came before it.`;
          return expect(steps.output(node, { type: 'deliver', id }), 100, sentence);
        }),
      ),
    ],
  }),
];
