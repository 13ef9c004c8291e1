/**
 * Lab 03, hidden: two disturbances hit the exchange that carries an update, old messages return, and the application
 * then falls silent. In a busier world, the next update would start the repair that a site has forgotten.
 */

import {
  crashOf,
  type Disturbance,
  drawTwoDisturbances,
  type Storm,
  type testsOf,
  unscored,
  withOldMessages,
} from '#course';
import * as gossip from '#lab/03-gossip';
import { two } from '../scenarios/reconciled.ts';

const keys = ['x', 'y', 'z'];

/** In ms. The disturbed exchange begins at `start`. */
const period = 10;
const delay = 2;
const start = 25 * period;
const healAt = start + 6 * period;
const askedAt = healAt + 30 * period;

const disturbances = two.flatMap((site): Disturbance[] => [
  crashOf([site], delay / 4),
  crashOf([site], period),
  ...['y', 'z'].map((key) => (at: number) => ({ requests: [gossip.update(at, site, key, 'last', `u-${at}`)] })),
]);

interface LastUpdates extends Pick<Storm, 'id' | 'properties'> {
  readonly tests: ReturnType<typeof testsOf>;
  readonly backup?: gossip.RumourOptions;
}

function stormOf({ tests, id, properties, backup }: LastUpdates) {
  return tests.storm({
    id,
    title: 'crashes or further updates interrupt one exchange twice; old messages return; then nothing is updated',
    properties: [...gossip.databaseRules.map(unscored), ...properties],
    features: [...gossip.exchangeForms, 'timer cycles', ...(backup ? ['blind', 'anti-entropy', 'smallest k'] : [])],
    seeds: 8,
    world(draw) {
      const options = { ...backup, exchange: draw.pick(gossip.exchangeForms, 'exchange'), cycles: 'timer', period };
      const exchange = { start, delay, hops: 4, stall: period, retry: period, first: disturbances };
      const { faults, filters, requests } = drawTwoDisturbances(draw, exchange);
      const earlier = gossip.busy(two, period, start - period);
      const carried = gossip.update(start - 1, draw.pick(two, 'writer'), 'y', 'carried');
      const plan = {
        network: { delay, filters: [...gossip.rumoursLost.filters, ...filters] },
        faults,
        requests: [...earlier, carried, ...requests],
        healAt,
        until: askedAt + period,
      };
      const world = gossip.calm(two, options, plan, gossip.askAll(askedAt, two, keys));
      // An old checksum starts an exchange, so in some runs the replay is over before the disturbances are.
      const arrive = [start, draw.pick([start + delay, healAt], 'replay ends')] as const;
      return gossip.whileConverging(withOldMessages(draw, world, { sent: [0, start], arrive }));
    },
  });
}

/** Each rumour is told once, and lost, so only an exchange can carry an update. */
const backed = gossip.table1(1, { antiEntropy: 1, lose: { feedback: false, by: 'counter', k: 1 } });

export const lastUpdates = stormOf({ tests: gossip.partB, id: 'last-updates', properties: [gossip.converges] });
export const lastRumours = stormOf({
  tests: gossip.partC,
  id: 'last-rumours',
  properties: [gossip.everywhereInTheEnd],
  backup: backed,
});
