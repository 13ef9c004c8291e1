/**
 * Lab 03, hidden: the plainest scenarios of the duties in lab.json. They need neither `updated` nor a get, so a program
 * that gets those wrong is not said to give up.
 */

import { filters, script } from '#course';
import * as gossip from '#lab/03-gossip';

const { crash, expect, restart, wait } = script;

const two = ['n2', 'n10'];
/** With a third site, a choice of partner that is off by one still connects the first two. */
const three = [...two, 'n1'];
const onTimers = { exchange: 'pull', cycles: 'timer', period: 100 };

/** The receiver is neither first nor last, so a loop that is off by one still reaches it. */
export const oneUpdate = gossip.partA.scenario({
  id: 'one-update',
  title: 'one update, and no mail is lost',
  properties: [],
  ownRule: gossip.mailArrives,
  world: { plan: { nodes: gossip.sites([...three, 'n3']), network: { delay: 5 }, until: 5100 } },
  script: [
    gossip.askToUpdate('n2', 'x', 'v1'),
    expect(gossip.stores('n1', 'v1'), 5000, 'x was updated at n2, but n1 never stored x = v1.'),
  ],
});

export const afterLosses = gossip.partB.scenario({
  id: 'after-losses',
  title: 'three sites with timers, one update; all contents messages are lost for 25 periods',
  properties: [],
  ownRule: gossip.converges,
  world: gossip.calm(three, onTimers, {
    network: { delay: 5, filters: [filters.drop({ type: 'contents', window: [0, 2550] })] },
    until: 7600,
  }),
  script: [
    gossip.askToUpdate('n2', 'x', 'v1'),
    expect(gossip.stores('n10', 'v1'), 7500, 'x was updated at n2, but 7500 ms later n10 has not stored it.'),
  ],
});

export const rumoursLost = gossip.partC.scenario({
  id: 'rumours-lost',
  title: 'three sites have one update each, and every rumour is lost',
  properties: [],
  ownRule: gossip.everywhereInTheEnd,
  world: gossip.calm(three, gossip.table1(1, { cycles: 'timer', period: 100, antiEntropy: 1 }), {
    network: gossip.rumoursLost,
    until: 5100,
  }),
  script: [
    three.map((site, i) => gossip.askToUpdate(site, `k${i + 1}`, `v${i + 1}`)),
    expect(gossip.stores('n10', 'v1'), 5000, 'k1 was updated at n2, but 5000 ms later n10 has not stored it.'),
  ],
});

export const missedDeletion = gossip.partD.scenario({
  id: 'missed-deletion',
  title: 'three sites with timers; one is down while another deletes an item',
  properties: [],
  ownRule: gossip.converges,
  world: gossip.calm(three, { ...onTimers, ...gossip.lifetimes, tau1: 6000 }, { until: 6000 }),
  script: [
    gossip.askToUpdate('n2', 'x', 'v1'),
    wait(350),
    crash('n10'),
    gossip.askToDelete('n2', 'x'),
    wait(200),
    restart('n10'),
    expect(
      gossip.stores('n10', null),
      5000,
      'x was deleted at n2, but 5000 ms after its restart n10 has not stored that.',
    ),
  ],
});

const brief = { tau1: 500, tau2: 500, retention: 1 };
const longAfterDeletion = gossip.longAfter(brief) + 500;

export const oldCertificate = gossip.partD.scenario({
  id: 'old-certificate',
  title: 'two sites with timers; an item is deleted, and τ₁ + τ₂ passes three times',
  properties: [gossip.certificatesExpire],
  ownRule: gossip.certificatesExpire,
  world: gossip.calm(two, { ...onTimers, ...brief }, { observe: [longAfterDeletion], until: longAfterDeletion + 10 }, [
    gossip.update(10, 'n2', 'x', 'v1'),
    gossip.deletion(20, 'n2', 'x'),
  ]),
  script: [],
});
