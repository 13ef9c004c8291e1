/** Lab 03 B, hidden: every schedule of a small world. */
import * as gossip from '#lab/03-gossip';

const two = ['n2', 'n10'];

export const everyMerge = gossip.partB.modelCheck({
  id: 'every-merge',
  title:
    'two sites update one key and exchange, one of them may crash; messages arrive any number of times: every schedule',
  nodes: gossip.sites(two, { exchange: 'push-pull', cycles: 'world', period: 10 }),
  network: 'set',
  requests: [
    gossip.update(1, 'n2', 'x', 'a1'),
    gossip.cycle(2, 'n2', 1),
    gossip.update(1, 'n10', 'x', 'b1'),
    gossip.update(2, 'n10', 'x', 'b2'),
    gossip.cycle(3, 'n10', 2),
  ],
  crashes: { most: 1 },
  properties: gossip.databaseRules,
  bounds: { states: 200_000 },
});
