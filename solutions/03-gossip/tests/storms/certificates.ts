/** Lab 03 D, hidden: random updates and deletions, and copies that return at any age of their certificates. */

import { filters, type NodeId, typed, unscored, within } from '#course';
import * as gossip from '#lab/03-gossip';
import { cycles } from '../scenarios/certificates.ts';

const { whereMessage } = typed<gossip.CertificateTypes>();

const { storm } = gossip.partD;
const two = ['n2', 'n10'];

/** The other storms rarely give two changes the same time. */
export const tiedChanges = storm({
  id: 'tied-changes',
  title: 'two sites update and delete the same keys at the same instants, and first exchange before or after τ₁',
  properties: [unscored(gossip.converges)],
  features: [...gossip.exchangeForms, 'world cycles', 'retention sites'],
  seeds: 8,
  world(draw) {
    const keys = ['x', 'y', 'z'];
    const requests = keys.flatMap((key, i) => {
      const deleter = draw.pick(two, 'deleter', i);
      const at = 10 * (i + 1);
      return two.map((site) =>
        site === deleter ? gossip.deletion(at, site, key) : gossip.update(at, site, key, `v${i + 1}`),
      );
    });
    const meetAt = draw.pick([100, 800, 1100], 'meet at');
    // Only the start of an exchange is duplicated. A design may trade checksums for many rounds, and copies of each
    // would multiply.
    const copies = filters.duplicate(
      { type: 'checksum', where: whereMessage(({ reply }) => reply === false) },
      [0, 5],
      2,
    );
    return gossip.calm(
      two,
      { ...gossip.lifetimes, exchange: draw.pick(gossip.exchangeForms, 'exchange') },
      { network: { delay: [1, 4], filters: [copies] }, requests, until: meetAt + 1460 },
      [...cycles(meetAt, 35, ...two), ...gossip.askAll(meetAt + 1450, two, keys)],
    );
  },
});

/** The other storms end before any certificate is dormant. Here every certificate state meets every kind of event. */
export const lateStorm = storm({
  id: 'late-storm',
  title:
    'updates, deletions and crashes over many multiples of τ₁; duplicates arrive when certificates are dormant or gone',
  properties: [gossip.certificatesAreKept, gossip.certificatesAreCounted, gossip.nothingInvented, gossip.stampsRise],
  features: ['push-pull', 'world cycles', 'retention sites', 'most retention sites'],
  seeds: 14,
  world(draw) {
    const nodes = draw.chance('three') < 0.3 ? [...two, 'n1'] : two;
    const tau1 = gossip.promises.tau1.from;
    const until = 12_000;
    const tau2 = draw.pick([1, 4], 'tau2') * tau1;
    const retention = within(draw, gossip.promises.retention, 'retention');
    const some = <T>(count: number, kind: string, make: (at: number, node: NodeId, i: number) => T): T[] =>
      Array.from({ length: count }, (_, i) =>
        make(draw.integer(1, until, kind, 'at', i), draw.pick(nodes, kind, 'site', i), i),
      );
    const changes = some(8, 'change', (at, node, i) => {
      const key = draw.pick(['x', 'y', 'z'], 'key', i);
      const deleter = draw.pick(nodes, 'deleter', i);
      return [gossip.update(at, node, key, `v${i + 1}`), gossip.deletion(at + tau1, deleter, key)];
    });
    const networkFaults = [
      filters.drop({ chance: draw.pick([0, 0.3], 'loss') }),
      filters.duplicate({ type: 'contents' }, [0, 6 * tau1], 3),
    ];
    return gossip.calm(
      nodes,
      { exchange: 'push-pull', tau1, tau2, retention },
      {
        network: { delay: 5, filters: networkFaults },
        requests: [...changes.flat(), ...some(100, 'cycle', (at, node, i) => gossip.cycle(at, node, i + 1))],
        faults: some(30, 'crash', (at, node, i) => ({
          kind: 'crash',
          node,
          at,
          u: draw.chance('effects', i),
          restartAfter: 5,
        })),
        until,
      },
    );
  },
});

export const certificateStorm = gossip.certificateStorm({
  id: 'certificate-storm',
  sites: [5, 8],
  seeds: 16,
  features: ['shortest τ₂'],
});
