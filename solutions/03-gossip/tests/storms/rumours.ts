/** Lab 03 C, hidden: storms of rounds, and of rumours that anti-entropy backs up. */

import { filters, unscored, within } from '#course';
import * as gossip from '#lab/03-gossip';

const { storm } = gossip.partC;
const three = ['a', 'b', 'c'];

export const roundsStorms = [
  gossip.roundsStorm({
    id: 'rounds-push',
    title: 'usually three to eight sites that push, in rounds; some messages are lost',
    exchanges: ['push'],
    sites: [3, 8],
    seeds: 18,
  }),
  gossip.roundsStorm({
    id: 'rounds-pull',
    title: 'usually three to six sites in rounds, pull or push-pull; some messages are lost',
    exchanges: ['pull', 'push-pull'],
    sites: [3, 6],
    seeds: 18,
  }),
];

/** Anti-entropy has at least 32 exchanges after healing. */
const rumoursAndAntiEntropy = storm({
  id: 'rumours-and-anti-entropy',
  title: 'usually three to seven sites that back up their rumours with anti-entropy; crashes, partitions, loss',
  properties: [...gossip.databaseRules, ...gossip.databaseConventions, gossip.everywhereInTheEnd],
  features: [
    ...gossip.exchangeForms,
    'timer cycles',
    'blind',
    'coin',
    'anti-entropy',
    'rarest anti-entropy',
    ...gossip.endsOfK,
  ],
  seeds: 50,
  world(draw) {
    const nodes = gossip.crowd(draw, 3, 7);
    const keys = gossip.someKeys(draw);
    const period = within(draw, gossip.promises.period, 'period');
    const antiEntropy = within(draw, gossip.promises.antiEntropy, 'behind');
    const exchange = draw.pick(gossip.exchangeForms, 'exchange');
    const options = { cycles: 'timer', exchange, lose: gossip.loss(draw), period, antiEntropy };
    const healAt = 24 * period;
    const end = healAt + 32 * antiEntropy * period;
    const plan = {
      nodes: gossip.withClocks(draw, gossip.sites(nodes, options)),
      requests: gossip.updates(draw, nodes, keys, 8, healAt),
      healAt,
      until: end + period,
    };
    const before = 20 * period;
    const mix = { crashes: 3, partitions: 2, before, period, keys, askedAt: end };
    return gossip.whileConverging(gossip.faulty(draw, plan, mix));
  },
});

/** Updates are rare, so the copies are often equal while rumours are still hot. */
const roundsWithExchanges = storm({
  id: 'rounds-with-exchanges',
  title: 'three sites in rounds, with an anti-entropy exchange in every cycle; many answers are lost',
  properties: [unscored(gossip.rumourCycles)],
  features: [...gossip.exchangeForms, 'world cycles', 'anti-entropy', ...gossip.endsOfK],
  seeds: 12,
  world(draw) {
    const { period } = gossip;
    const cycles = 48;
    const exchange = draw.pick(gossip.exchangeForms, 'exchange');
    const options = gossip.table1(within(draw, gossip.promises.k, 'k'), { exchange, antiEntropy: 1 });
    const requests = Array.from({ length: cycles / 6 }, (_, i) =>
      gossip.update((6 * i + 0.5) * period, draw.pick(three, 'site', i), `k${i + 1}`, `v${i + 1}`),
    );
    const lost = filters.drop({ type: 'feedback', chance: draw.between(0.2, 0.7, 'loss') });
    return {
      plan: {
        nodes: gossip.sites(three, options),
        network: { delay: gossip.hop(period), filters: [lost] },
        requests,
        until: (cycles + 2) * period,
      },
      workload: gossip.rounds(three, { most: cycles }),
    };
  },
});

export const backedUpStorms = [rumoursAndAntiEntropy, roundsWithExchanges];
