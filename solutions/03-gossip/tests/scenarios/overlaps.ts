/** Lab 03 B, hidden: an update overlaps an exchange, and the application then falls silent. */

import { filters, typed, unscored } from '#course';
import * as gossip from '#lab/03-gossip';
import { endsWhenReconciled, reconciled, reconciledWithin, turn, two } from './reconciled.ts';

const { whereMessage } = typed<gossip.GossipTypes>();

/** In ms. */
const period = 10;
const delay = 2;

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
const oldContents = filters.duplicate({ where: whereMessage((it) => it.type === 'contents' && !it.reply) }, turn);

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

export const overlapScenarios = gossip.exchangeForms.map(updateInExchange);
