/** Lab 03 B, hidden: a second fault strikes while a site catches up after a crash. */

import { drawFaults, type FaultProfile, typed, unscored } from '#course';
import * as gossip from '#lab/03-gossip';

const { whereMessage } = typed<gossip.GossipTypes>();

const ids = ['n2', 'n10', 'n1', 'n11'];
const keys = ['k1', 'k2', 'k3'];
const period = 10;

/** In cycles. One site is down until `restartCycle`, and misses every update. */
const restartCycle = 12;
const healCycle = 26;
const endCycle = healCycle + 30;

const profile: FaultProfile = {
  timeUnit: period,
  secondFaults: {
    shareOfRuns: 1,
    count: 3,
    // Every design repairs a copy with contents.
    triggers: [whereMessage((it) => it.type === 'contents' && gossip.entriesOf(it).length > 0)],
    after: restartCycle,
    nthMax: 2,
    // Before the contents arrive, or just after they have been merged.
    delay: { oneOf: [0, 0.25] },
    duration: [0.5, 4],
  },
};

export const interruptedRepairs = gossip.partB.storm({
  id: 'interrupted-repairs',
  title: 'a site restarts with a stale copy; during its repair, it or its partner crashes, pauses or is cut off',
  properties: [
    gossip.nothingInvented,
    gossip.nothingRolledBack,
    unscored(gossip.stampsRise),
    gossip.accurateReports,
    gossip.converges,
  ],
  features: [...gossip.exchangeForms, 'timer cycles'],
  seeds: 30,
  world(draw) {
    const [stale = '', ...others] = gossip.shuffled(draw, ids);
    const options = { exchange: draw.pick(gossip.exchangeForms, 'exchange'), cycles: 'timer', period };
    const { faults } = drawFaults(draw, profile, { nodes: ids, before: healCycle * period });
    // Without these gets, the next repair would hide that a crash has undone this one.
    const gets = Array.from({ length: healCycle - restartCycle }, (_, i) =>
      gossip.askAll((restartCycle + i + 0.9) * period, [stale], [draw.pick(keys, 'asked', i)]),
    );
    return gossip.whileConverging(
      gossip.calm(
        ids,
        options,
        {
          network: { delay: [1, 2] },
          faults: [{ kind: 'crash', node: stale, at: 1, restartAfter: restartCycle * period - 1 }, ...faults],
          requests: [...gossip.updates(draw, others, keys, 5, 3 * period), ...gets.flat()],
          healAt: healCycle * period,
          until: (endCycle + 1) * period,
        },
        gossip.askAll(endCycle * period, ids, keys),
      ),
    );
  },
});
