/** Lab 03 A, hidden: every pair of times at which a comparison of stamps may go wrong. */

import * as gossip from '#lab/03-gossip';
import { boundaries } from '../storms/scripted-draws.ts';

const own = 'n1';

const mailOf = (at: number, site: string, time: number) =>
  gossip.scriptedSend(at, site, own, { type: 'mail', entry: { key: 'x', value: site, stamp: { time, site } } });

export const distantStamps = gossip.scriptedA.sweep({
  id: 'distant-stamps',
  title: 'a site receives mail about one key from two others, with stamps from all over their range',
  properties: gossip.unscoredOfOwnSites(...gossip.databaseRules, gossip.newsIsStored(gossip.mailArrives)),
  dimensions: { 'time of the first': boundaries, 'time of the second': boundaries },
  // Only `last-writer-wins` judges ties.
  skips: (it) => it['time of the first'] === it['time of the second'],
  world: ({ 'time of the first': first, 'time of the second': second }) => ({
    plan: {
      nodes: gossip.mixedSites([own, 'p1', 'p2']),
      network: { delay: 1 },
      requests: [mailOf(1, 'p1', first), mailOf(10, 'p2', second)],
      healAt: 20,
      until: 170,
    },
    workload: gossip.owed(gossip.askAll(150, [own], ['x'])),
  }),
});
