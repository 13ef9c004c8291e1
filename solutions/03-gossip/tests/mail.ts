/** Lab 03 A, hidden: random stamps, and mail in a world that loses it. */
import { fc, type Json, propertyTest } from '#course';
import * as gossip from '#lab/03-gossip';
import { oneUpdate } from './duties.ts';

/** Deliberately not in string order. */
const sites = ['n2', 'n10', 'n1', 'n11', '10', 'n20', 'n3', 'n12', 'n5', '9', 'n13', 'n7'];

const newerTest = propertyTest({
  id: 'newer-law',
  title: 'newer(a, b, nodes) for any two stamps',
  part: 'A',
  ownRule: gossip.lastWriterWins,
  call: { file: 'replica.ts', export: 'newer' },
  cases: {
    arbitrary: fc
      .tuple(fc.nat(3), fc.nat(3), fc.nat(11), fc.nat(11))
      .map(([a, b, i, j]): Json[] => [{ time: a, site: sites[i] ?? '' }, { time: b, site: sites[j] ?? '' }, sites]),
    runs: 500,
  },
  check: gossip.checkNewer,
});

const three = ['n2', 'n10', 'n3'];

/** The two writers' messages cross: each arrives after the receiver has made its own update at the same instant. */
const sameInstant = gossip.partA.scenario({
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

/** Lost mail need not arrive. Even so, no site may resend it, forward it, or ask for it. */
const mailStorm = gossip.partA.storm({
  id: 'mail-storm',
  title: 'five to twelve sites; mail is lost, duplicated and delayed; sites crash; links are cut',
  properties: [...gossip.databaseRules, ...gossip.databaseConventions, gossip.mailToAll],
  seeds: 20,
  world(draw) {
    const nodes = gossip.crowd(draw, 5, 12);
    const keys = gossip.someKeys(draw);
    const requests = gossip.updates(draw, nodes, keys, Math.ceil(420 / nodes.length), 280);
    const plan = { nodes: gossip.withClocks(draw, gossip.sites(nodes)), requests, healAt: 400, until: 500 };
    return gossip.faulty(draw, plan, { crashes: 4, partitions: 2, before: 250, period: 20, keys, askedAt: 490 });
  },
});

export const mailTests = [newerTest, oneUpdate, sameInstant, mailStorm];
