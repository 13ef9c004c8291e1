/** Lab 03 A, hidden: mail in a world that loses it. */
import * as gossip from '#lab/03-gossip';

/** Lost mail need not arrive. Even so, no site may resend it, forward it, or ask for it. */
export const mailStorm = gossip.partA.storm({
  id: 'mail-storm',
  title: 'five to twelve sites; mail is lost, duplicated and delayed; sites crash; links are cut',
  properties: [...gossip.databaseRules, ...gossip.databaseConventions, gossip.mailToAll],
  seeds: 15,
  world(draw) {
    const nodes = gossip.crowd(draw, 5, 12);
    const keys = gossip.someKeys(draw);
    const requests = gossip.updates(draw, nodes, keys, Math.ceil(420 / nodes.length), 280);
    const plan = { nodes: gossip.withClocks(draw, gossip.sites(nodes)), requests, healAt: 400, until: 500 };
    return gossip.faulty(draw, plan, { crashes: 4, partitions: 2, before: 250, period: 20, keys, askedAt: 490 });
  },
});
