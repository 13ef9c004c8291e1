/** Lab 03 A, hidden: every short sequence of updates and restarts. */

import { conditions, sequencesOf } from '#course';
import * as gossip from '#lab/03-gossip';
import { inTurn, restarts, two, updates, withParts } from './steps.ts';

export const mailSequences = gossip.partA.sweep({
  id: 'mail-sequences',
  title: 'up to three updates and restarts at two sites, with mail that is prompt or held back',
  properties: [...gossip.databaseRules, ...gossip.databaseConventions, gossip.mailToAll, gossip.mailArrives],
  dimensions: {
    steps: sequencesOf([updates('n2', 'x'), updates('n10', 'x'), updates('n2', 'y'), restarts('n2')], 1, 3),
    'ms between steps': [0.25, 20],
    condition: [conditions.idle, conditions.silent('n2', 'late')],
  },
  world({ steps, 'ms between steps': gap, condition }) {
    const { parts, end } = inTurn(steps, 1, gap);
    const world = gossip.calm(two, {}, { until: end + 40 }, gossip.askAll(end + 30, two, ['x', 'y']));
    return withParts(world, ...parts, condition.during(0, end + 1));
  },
});
