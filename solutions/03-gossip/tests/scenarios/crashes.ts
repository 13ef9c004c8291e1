/** Lab 03 B, hidden: what a site has said must still be true after a crash. */

import { script, unscored } from '#course';
import * as gossip from '#lab/03-gossip';

const { ask, assume, crashInside, end, may, reboot, restart, wait } = script;
const { scenario } = gossip.partB;
const two = ['n2', 'n10'];

const alike = ['user/1', 'User/1', 'user/1 ', 'user'];

/** The second update of the nth key is interrupted after n of its effects. */
const crashInUpdate = scenario({
  id: 'crash-in-update',
  title: 'a site crashes at every point of an update: what it said before must still be true',
  properties: [gossip.nothingRolledBack],
  ownRule: gossip.nothingRolledBack,
  world: gossip.calm(['n2'], { exchange: 'pull' }, { until: 500 }),
  script: alike.map((key, i) => [
    gossip.askToUpdate('n2', key, `v${i}`),
    wait(5),
    crashInside('n2', i + 1),
    gossip.askToUpdate('n2', key, `w${i}`),
    wait(5),
    restart('n2'),
    wait(5),
    alike.slice(0, i + 1).map((asked) => ask('n2', { type: 'get', id: `g${i}-${asked}`, key: asked })),
    wait(5),
  ]),
});

const crashAfterRepair = scenario({
  id: 'crash-after-repair',
  title: 'an empty site gets one entry from an exchange, and crashes at once',
  properties: [unscored(gossip.nothingRolledBack)],
  ownRule: unscored(gossip.nothingRolledBack),
  world: gossip.calm(['n2', 'n10'], { exchange: 'push-pull' }, { until: 5100 }),
  script: [
    gossip.askToUpdate('n2', 'x', 'v1'),
    wait(5),
    gossip.askToCycle('n2', 1),
    assume(gossip.stores('n10', 'v1'), 5000, 'The exchange never brought x = v1 to n10.'),
    reboot('n10'),
    gossip.askToGet(['n10'], 'x'),
    wait(5),
    end(),
  ],
});

/** The copy no longer contains any stamp from n2, although n2 has issued one. */
const replacedStamp = scenario({
  id: 'replaced-stamp',
  title: "a site's only update is overwritten by another; the site crashes, and then updates a different key",
  properties: [gossip.stampsRise, gossip.stampsInOrder],
  ownRule: gossip.stampsRise,
  world: gossip.calm(two, { exchange: 'push-pull' }, { until: 500 }),
  script: [
    gossip.askToUpdate('n2', 'x', 'v1'),
    wait(1),
    gossip.askToCycle('n2', 1),
    wait(50),
    gossip.askToUpdate('n10', 'x', 'v2'),
    wait(1),
    gossip.askToCycle('n2', 2),
    wait(50),
    reboot('n2'),
    gossip.askToUpdate('n2', 'y', 'v3'),
    may(gossip.stores('n2', 'v3'), 10),
    // Again, without the clock advancing.
    reboot('n2'),
    gossip.askToUpdate('n2', 'z', 'v4'),
    wait(5),
  ],
});

export const crashScenarios = [crashInUpdate, crashAfterRepair, replacedStamp];
