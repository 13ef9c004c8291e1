/** Hand-written schedules for causal broadcast. */

import { filters, type Test, times, typed, unscored, violationKind } from '#course';
import * as clocks from '#lab/01-lamport-clock';

const { broadcast, broadcastAndReach, calm, local, named, partC, PATIENCE, send, unhurried } = clocks;
const { ask, assume, expect, heal, hold, never, output, release, wait } = typed<clocks.VectorTypes>().script;

const { workload } = typed<clocks.VectorTypes>();

const nothingYet = never(
  output('p3', { type: 'deliver' }),
  200,
  'p3 delivered something before b1, on which everything else depends.',
);

/** When p1 broadcasts b1 to b4, in ms. b2 overtakes b1, and b4 overtakes b3. */
const twoPairs = [1, 1.1, 30, 30.1];

/** The picture has room for only a few of the broadcasts, and must show these two. */
const waitsForQuiet = violationKind(
  ({ prompt, late }: { prompt: string; late: string }) =>
    `p2 delivered ${prompt} promptly on a quiet network. In the 85 ms after that, p1 was asked to broadcast ${late}, ` +
    'but p2 did not deliver it.',
);

/**
 * A process that waits for messages to stop arriving may wait forever. No run can tell that from a long but fixed
 * delay, so the scenario judges only a process that has just delivered the same pattern promptly on a quiet network.
 */
const neverQuiet = partC.scenario({
  id: 'never-quiet',
  title: 'two broadcasts arrive on a quiet network, and two more while messages of both kinds keep arriving',
  properties: [],
  ownRule: unscored(clocks.deliveredEverywhere),
  world: {
    ...calm(named(2), 120, {
      network: { delay: 5, filters: [filters.reorder({ type: 'broadcast', nth: [1, 3] }, 0.2)] },
      healAt: 110,
      requests: times(170, (i) => ({
        at: 0.45 * i + 30.4,
        node: 'p1',
        request: i % 2 === 0 ? { type: 'send', id: `m${i + 1}`, to: 'p2' } : { type: 'broadcast', id: `m${i + 1}` },
      })),
    }),
    // The script waits for these, so they come from a workload, where the shrinker cannot remove them.
    workload: workload({
      init: () => ({
        state: null,
        requests: twoPairs.map((after, i) => ({ node: 'p1', after, request: { type: 'broadcast', id: `b${i + 1}` } })),
      }),
    }),
  },
  script: [
    assume(output('p2', { type: 'deliver', id: 'b2' }), 25, 'p2 was slow to deliver b2 even on a quiet network.'),
    expect(output('p2', { type: 'deliver', id: 'b4' }), 85, waitsForQuiet({ prompt: 'b2', late: 'b4' })),
  ],
});

export const broadcastScenarios: readonly Test[] = [
  /** Four broadcasts, each a reply to the previous one. p3 receives them in the order b2, b4, b3, b1. */
  partC.scenario({
    id: 'chain',
    title: 'a chain of replies arrives in the wrong order',
    properties: [clocks.deliveredEverywhere, clocks.vectorExactness],
    ownRule: clocks.causalDelivery,
    world: unhurried(named(3)),
    script: [
      hold({ from: 'p1', to: 'p3' }),
      broadcastAndReach('p1', 'b1', 'p2'),
      broadcastAndReach('p2', 'b2', 'p1'),
      broadcastAndReach('p1', 'b3', 'p2'),
      ask('p2', broadcast('b4')),
      nothingYet,
      release({ from: 'p1', to: 'p3', where: ({ id }) => id === 'b3' }),
      nothingYet,
      heal('late'),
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
    world: unhurried(['n', 'n1', '1n']),
    script: [
      times(12, (i) => ask('n', broadcast(`b${i + 1}`))),
      wait(50),
      ['n1', '1n', 'n1', '1n'].map((node, i) => [
        ask(node, broadcast(`c${i + 1}`)),
        ['n', node === 'n1' ? '1n' : 'n1'].map((other) => {
          const sentence = `${other} did not deliver c${i + 1} from ${node}, although no message is lost or held back.`;
          return expect(output(other, { type: 'deliver', id: `c${i + 1}` }), PATIENCE, sentence);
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
    world: unhurried(['n', 'n1', 'p3']),
    script: [
      hold({ from: 'n', to: 'p3', nth: 1 }),
      times(12, (i) => [ask('n', broadcast(`b${i + 1}`)), wait(1)]),
      wait(50),
      ask('n1', broadcast('c1')),
      wait(10),
      heal('late'),
      expect(
        output('p3', { type: 'deliver', id: 'c1' }),
        PATIENCE,
        'No message is held back any more, but p3 did not deliver c1.',
      ),
    ],
  }),

  neverQuiet,

  /** Stamps also count events that have no corresponding delivery. */
  partC.scenario({
    id: 'busy-sender',
    title: 'a broadcast that comes after many other events',
    properties: [clocks.vectorExactness],
    ownRule: clocks.deliveredEverywhere,
    world: unhurried(named(3)),
    script: [
      hold({ type: 'event', to: 'p3' }),
      ['e1', 'e2', 'e3'].map((id) => ask('p1', local(id))),
      ask('p1', send('m1', 'p3')),
      ask('p1', send('m2', 'p2')),
      assume(
        output('p2', { type: 'event', kind: 'receive', id: 'm2' }),
        50,
        'p2 never output the receive event for m2.',
      ),
      ask('p2', broadcast('b1')),
      ask('p1', broadcast('b2')),
      ['p1', 'p2', 'p3'].map((node) =>
        ['b1', 'b2'].map((id) => {
          const sentence = `${node} did not deliver ${id}, although no broadcast came before it.`;
          return expect(output(node, { type: 'deliver', id }), PATIENCE, sentence);
        }),
      ),
    ],
  }),
];
