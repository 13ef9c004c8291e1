/**
 * Lab 03, hidden: two disturbances hit the exchange that carries an update, old messages return, and the application
 * then falls silent. In a busier world, the next update would start the repair that a site has forgotten.
 */
import {
  type AnyProperty,
  crashOf,
  type Disturbance,
  drawTwoDisturbances,
  type MessageFilter,
  type testsOf,
  typed,
  unscored,
  withOldMessages,
} from '#course';
import * as gossip from '#lab/03-gossip';
import { endsWhenReconciled, reconciled, reconciledWithin, turn, two } from './reconciled.ts';

const { whereMessage } = typed<gossip.GossipTypes>();

const keys = ['x', 'y', 'z'];

/** In ms. The disturbed exchange begins at `start`. */
const period = 10;
const delay = 2;
const start = 25 * period;
const healAt = start + 6 * period;
const end = healAt + 30 * period;

const disturbances = two.flatMap((site): Disturbance[] => [
  crashOf([site], delay / 4),
  crashOf([site], period),
  ...['y', 'z'].map((key) => (at: number) => ({ requests: [gossip.update(at, site, key, 'last', `u-${at}`)] })),
]);

function stormOf(tests: ReturnType<typeof testsOf>, id: string, rule: AnyProperty, backup?: gossip.RumourOptions) {
  return tests.storm({
    id,
    title: 'crashes or further updates interrupt one exchange twice; old messages return; then nothing is updated',
    properties: [...gossip.databaseRules.map(unscored), rule],
    features: [...gossip.exchangeForms, 'timer cycles', ...(backup ? ['blind', 'anti-entropy'] : [])],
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
        until: end + period,
      };
      const world = gossip.calm(two, options, plan, gossip.askAll(end, two, keys));
      // An old checksum starts an exchange, so in some runs the replay is over before the disturbances are.
      const arrive = [start, draw.pick([start + delay, healAt], 'replay ends')] as const;
      return gossip.whileConverging(withOldMessages(draw, world, { sent: [0, start], arrive }));
    },
  });
}

/** Every way for a second update to overlap the exchange that follows a first. Each waits for equal copies. */
const overlaps = two
  .flatMap((first) => two.map((second) => ({ first, second })))
  .flatMap((sites) => [0.5, 1.5, 2.5, 3.5].map((hop) => ({ ...sites, hop })))
  .flatMap((it) => ['x', 'y'].map((key) => ({ ...it, key })))
  .flatMap(({ first, second, hop, key }, i) => [
    [
      gossip.update(0, first, 'x', `a${i + 1}`),
      gossip.cycle(1, two[0], i + 1),
      gossip.update(1 + hop * delay, second, key, `b${i + 1}`),
    ],
    // The sites find their sums equal, and one makes an update just before the old contents return.
    [gossip.cycle(0, two[0], i + 1), gossip.update(1.5 * delay, first, key, `c${i + 1}`)],
  ]);

/** Contents arrive again in the next turn, except for those whose answer would repair a copy by accident. */
const oldContents: MessageFilter = {
  where: whereMessage((it) => it.type === 'contents' && !it.reply),
  then: { kind: 'duplicate', copies: 1, spread: turn },
};

const updateInExchange = (exchange: gossip.Exchange) =>
  gossip.partB.scenario({
    id: `update-during-${exchange}`,
    title: `updates at each hop of an exchange, or before old contents return, each followed by silence: ${exchange}`,
    properties: [...gossip.databaseRules.map(unscored), gossip.converges],
    ownRule: gossip.converges,
    world: {
      ...gossip.calm(
        two,
        { exchange },
        { network: { delay, filters: [oldContents] }, until: period + reconciledWithin, endsWhen: endsWhenReconciled },
      ),
      workload: reconciled(period, overlaps, ['x', 'y']),
    },
    script: [],
  });

/** Each rumour is told once, and lost, so only an exchange can carry an update. */
const backed = gossip.table1(1, { antiEntropy: 1, lose: { feedback: false, by: 'counter', k: 1 } });

export const lastUpdates = {
  contents: [...gossip.exchangeForms.map(updateInExchange), stormOf(gossip.partB, 'last-updates', gossip.converges)],
  rumours: stormOf(gossip.partC, 'last-rumours', gossip.everywhereInTheEnd, backed),
};
