/** Lab 03 A, hidden: mail that crosses. */
import * as gossip from '#lab/03-gossip';

const three = ['n2', 'n10', 'n3'];

/** The two writers' messages cross: each arrives after the receiver has made its own update at the same instant. */
export const sameInstant = gossip.partA.scenario({
  id: 'same-instant',
  title: 'two sites update one key at the same instant',
  properties: [gossip.mailToAll, gossip.mailArrives],
  ownRule: gossip.mailArrives,
  world: {
    plan: {
      nodes: gossip.sites(three),
      network: { delay: 5 },
      requests: [gossip.update(10, 'n2', 'x', 'a'), gossip.update(10, 'n10', 'x', 'b')],
      until: 100,
    },
    workload: gossip.owed(gossip.askAll(80, three, ['x'])),
  },
  script: [],
});
