/** Lab 03 B, hidden: many sites that exchange, and one that keeps crashing. */

import { unscored } from '#course';
import * as gossip from '#lab/03-gossip';

/** A design that occasionally compacts its storage has a moment when an entry is only half written. */
export const oneBusySite = gossip.partB.storm({
  id: 'one-busy-site',
  title: 'one site, twelve keys, seventy updates; many crashes, each at any point of an update',
  properties: [gossip.nothingRolledBack, unscored(gossip.stampsRise), gossip.converges, gossip.accurateReports],
  features: ['pull', 'world cycles'],
  seeds: 40,
  world(draw) {
    const keys = Array.from({ length: 12 }, (_, i) => `k${i}`);
    const times = Array.from({ length: 70 }, (_, i) => 10 * (i + 1));
    return gossip.calm(
      ['n2'],
      { exchange: 'pull' },
      {
        requests: times.flatMap((at, i) => {
          const key = draw.pick(keys, 'key', i);
          // The get comes first, or the update would hide that the entry was lost.
          return [...gossip.askAll(at - 2, ['n2'], [key]), gossip.update(at, 'n2', key, `v${i}`)];
        }),
        faults: times
          .filter((_, i) => draw.chance('crash', i) < 0.6)
          .map((at) => ({
            kind: 'crash',
            node: 'n2',
            at: at - 1,
            u: draw.chance('effects', at),
            waitMs: 5,
            restartAfter: 3,
          })),
        until: 750,
      },
      gossip.askAll(730, ['n2'], keys),
    );
  },
});

export const antiEntropyStorm = gossip.exchangeStorm({
  id: 'anti-entropy-storm',
  title: 'one to 24 sites update the same keys; crashes inside handlers, partitions, one-way too, loss, duplicates',
  sites: [3, 9],
  updates: 24,
  crashes: 5,
  partitions: 3,
  seeds: 40,
});
