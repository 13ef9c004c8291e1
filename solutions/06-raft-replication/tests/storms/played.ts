/** Lab 06, all parts: storms in which the test plays all the peers of s1. */
import { type Draw, type Mixture, pinned, type Test, within } from '#course';
import * as raft from '#lab/06-raft-replication';

const features = ['small batches', 'large counters'];

const peers = (draw: Draw, has: Mixture, played: Pick<raft.Played, 'leads'> & Partial<raft.Played>) =>
  raft.playedPeers(draw, {
    options: {},
    crashes: true,
    replies: false,
    reads: has('reads'),
    hasSmallBatches: has('small batches'),
    ...played,
  });

const installStorm = raft.partD.storm({
  id: 'install-storm',
  title: 'a server exchanges entries and snapshots with simulated peers, and crashes between any two effects',
  properties: raft.stormRules.peersD,
  seeds: 75,
  features: [...features, 'reads', 'snapshots'],
  world(draw, has) {
    const options = {
      compactAfter: draw.pick([1, 2, 3, within(draw, raft.promises.compactAfter, 'rarely')], 'compact'),
    };
    return peers(draw, has, { leads: draw.pick([0.03, 0.9], 'leads'), replies: true, options });
  },
});

export const playedTests: readonly Test[] = [
  raft.partA.storm({
    id: 'rival-storm',
    title: 'a server takes turns as leader with simulated peers, whose messages may arrive many terms late',
    properties: raft.stormRules.peersA,
    seeds: 22,
    features,
    world: (draw, has) => peers(draw, has, { leads: draw.pick([0.1, 0.9], 'leads'), crashes: false }),
  }),

  raft.partB.storm({
    id: 'follower-storm',
    title:
      'a server follows simulated leaders whose logs conflict, sometimes leads, and crashes between any two effects',
    properties: raft.stormRules.peersB,
    seeds: 60,
    features,
    world: (draw, has) => peers(draw, has, { leads: draw.pick([0.03, 0.9], 'leads') }),
  }),

  raft.partC.storm({
    id: 'peer-storm',
    title: 'a server leads simulated followers in several terms, and old replies arrive while its clients wait',
    properties: raft.stormRules.peersC,
    seeds: 70,
    features: [...features, 'reads'],
    world: (draw, has) => peers(draw, has, { leads: 0.9, replies: true }),
  }),

  installStorm,
  pinned(installStorm, 123), // refuses-before-its-snapshot: our leader backs up into the snapshot, and stays there
];
