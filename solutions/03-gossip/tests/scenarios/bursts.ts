/** Lab 03, hidden: a site restarts after a burst of updates, while its stamps are still ahead of its clock. */

import { type Fault, type NodeId, script, unscored } from '#course';
import * as gossip from '#lab/03-gossip';

const { assume } = script;

const two = ['n2', 'n10'];

export const briefCrash = (node: NodeId, at: number): Fault => ({ kind: 'crash', node, at, restartAfter: 1 });

/** The entry that n2 stores last before its crash is not its latest one. */
export const olderMailLast = gossip.partA.scenario({
  id: 'older-mail-last',
  title: 'a site updates x eight times at once, receives older mail about y, restarts, and updates x again',
  properties: [unscored(gossip.stampsRise)],
  ownRule: unscored(gossip.stampsRise),
  world: {
    plan: {
      nodes: gossip.sites(two),
      network: { delay: 1 },
      requests: [
        gossip.update(10, 'n10', 'y', 'old'),
        ...gossip.burst(10, 'n2', 'x', 8),
        gossip.update(14, 'n2', 'x', 'again'),
      ],
      faults: [briefCrash('n2', 12)],
      until: 30,
    },
  },
  script: [],
});

interface DeletedAfterBurst {
  readonly id: string;
  /** For the title. */
  readonly when: string;
  readonly retention: number;
  readonly at: number;
  readonly faults?: readonly Fault[];
}

/**
 * The certificate's stamp is still ahead of the clocks when its life ends: it is active until 520, and dormant until
 * 720. At `at`, a get lets each site check its clock. Then both restart and update the item.
 */
const deletedAfterBurst = ({ id, when, retention, at, faults = [] }: DeletedAfterBurst) =>
  gossip.partD.scenario({
    id,
    title: `an item is updated 1,000 times and deleted; the sites restart ${when}, and update it again`,
    properties: [unscored(gossip.stampsRise)],
    ownRule: unscored(gossip.stampsRise),
    world: gossip.calm(
      two,
      { exchange: 'push-pull', tau1: 500, tau2: 200, retention },
      { faults: [...faults, ...two.map((site) => briefCrash(site, at + 10))], until: at + 30 },
      [
        ...gossip.burst(10, 'n2', 'x', 1000),
        gossip.deletion(20, 'n2', 'x'),
        gossip.cycle(30, 'n2', 1),
        gossip.cycle(50, 'n10', 1),
        ...gossip.askAll(at, two, ['x']),
        ...two.map((site) => gossip.cycle(at + 2, site, 2)),
        // At a whole ms, the stamp would repeat one from the burst, and the report would show that, not the deletion.
        ...two.map((site) => gossip.update(at + 20.5, site, 'x', 'again', `u-${site}`)),
      ],
    ),
    script: [assume(gossip.stores('n10', null), 500, 'n10 never stored the death certificate for x.')],
  });

const betweenTwoWrites = two.map(
  (node): Fault => ({ kind: 'crash', node, at: 500, beforeWriteAfter: 'write', u: 0, waitMs: 155, restartAfter: 1 }),
);

export const deletionsAfterBursts = [
  deletedAfterBurst({
    id: 'burst-then-dormant',
    when: 'when only one still has the certificate',
    retention: 1,
    at: 650,
  }),
  deletedAfterBurst({
    id: 'burst-then-expired',
    when: 'when the dormant certificate has expired',
    retention: 2,
    at: 850,
  }),
  deletedAfterBurst({
    id: 'crash-in-discard',
    when: 'while they discard the certificate',
    retention: 0,
    at: 650,
    faults: betweenTwoWrites,
  }),
];
