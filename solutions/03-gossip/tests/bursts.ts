/**
 * Lab 03, hidden: bursts of updates push the stamps ahead of every clock. A site that forgets its latest time in a
 * crash can then no longer rely on its clock to hide that. All sites run the program, so no stamp comes from the test.
 */
import { type Draw, drawFaults, type Fault, type Json, type NodeId, script, type testsOf, unscored } from '#course';
import * as gossip from '#lab/03-gossip';

const two = ['n2', 'n10'];
const three = [...two, 'n1'];
const keys = ['x', 'y', 'z'];

const restart = (node: NodeId, at: number): Fault => ({ kind: 'crash', node, at, restartAfter: 1 });

/** The entry that n2 stores last before its crash is not its latest one. */
const olderMailLast = gossip.partA.scenario({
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
      faults: [restart('n2', 12)],
      until: 30,
    },
  },
  script: [],
});

/** In ms. A round leaves time for two cycles before its crash. */
const period = 10;
const roundMs = 30;
const rounds = 10;

/** All sites update at the same instant, one of them many times. Later, one restarts and at once updates that key. */
function roundOf(draw: Draw, n: number): { requests: gossip.Requests; faults: Fault[] } {
  const start = 1 + n * roundMs;
  const writer = draw.pick(three, 'writer', n);
  const key = draw.pick(keys, 'key', n);
  const size = n === 0 ? 2 * roundMs : draw.pick([1, roundMs, 2 * roundMs], 'size', n);
  const victim = draw.pick([writer, ...three], 'victim', n);
  const crashAt = start + draw.integer(1, roundMs - 6, 'crash', n);
  return {
    requests: [
      ...gossip.burst(start, writer, key, size),
      ...three
        .filter((site) => site !== writer)
        .flatMap((site) => gossip.burst(start, site, draw.pick(keys, 'other key', n, site), 1)),
      gossip.update(crashAt + 2, victim, key, `again-${n + 1}`),
      ...gossip.askAll(crashAt + 3, [victim], [key]),
    ],
    faults: [restart(victim, crashAt)],
  };
}

/** Old messages arrive again, which shows whether an update really beats the entry that it replaced. */
const burstStorm = (tests: ReturnType<typeof testsOf>, id: string, options: { readonly [name: string]: Json }) =>
  tests.storm({
    id,
    title: 'three sites make bursts of updates, so stamps may run ahead of the clocks; restarts; old messages return',
    // Nothing is deleted, so all of these hold in part D too.
    properties: gossip.databaseRules.map(unscored),
    features: 'cycles' in options ? ['push-pull', 'timer cycles'] : [],
    // A violation in part A caps every part, so that is where it must not be missed.
    seeds: tests === gossip.partA ? 10 : 4,
    world(draw) {
      const all = Array.from({ length: rounds }, (_, n) => roundOf(draw, n));
      const until = (rounds + 1) * roundMs;
      const duplication = { probability: 0.6, maxDelay: 2 * roundMs, shareOfRuns: 1 };
      const { filters } = drawFaults(draw, { duplication }, { nodes: three, before: until });
      const nodes = gossip.sites(three, options);
      return {
        plan: {
          // Part D promises clocks that start at about 0 and do not drift.
          nodes: 'tau1' in options ? nodes : gossip.withClocks(draw, nodes),
          network: { delay: [0.5, 2], filters },
          requests: all.flatMap(({ requests }) => requests),
          faults: all.flatMap(({ faults }) => faults),
          until,
        },
      };
    },
  });

/**
 * The certificate's stamp is still ahead of the clocks when its life ends: it is active until 520, and dormant until
 * 720. At `at`, a get lets each site check its clock. Then both restart and update the item.
 */
const deletedAfterBurst = (id: string, when: string, retention: number, at: number, faults: readonly Fault[] = []) =>
  gossip.partD.scenario({
    id,
    title: `an item is updated 1,000 times and deleted; the sites restart ${when}, and update it again`,
    properties: [unscored(gossip.stampsRise)],
    ownRule: unscored(gossip.stampsRise),
    world: gossip.calm(
      two,
      { exchange: 'push-pull', tau1: 500, tau2: 200, retention },
      { faults: [...faults, ...two.map((site) => restart(site, at + 10))], until: at + 30 },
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
    script: [script.assume(gossip.stores('n10', null), 500, 'n10 never stored the death certificate for x.')],
  });

const betweenTwoWrites = two.map(
  (node): Fault => ({ kind: 'crash', node, at: 500, beforeWriteAfter: 'write', u: 0, waitMs: 155, restartAfter: 1 }),
);

const exchanging = { exchange: 'push-pull', cycles: 'timer', period } as const;

export const bursts = {
  mail: [olderMailLast, burstStorm(gossip.partA, 'mail-bursts', {})],
  contents: [burstStorm(gossip.partB, 'exchange-bursts', exchanging)],
  rumours: [burstStorm(gossip.partC, 'rumour-bursts', gossip.table1(2, exchanging))],
  certificates: [
    deletedAfterBurst('burst-then-dormant', 'when only one still has the certificate', 1, 650),
    deletedAfterBurst('burst-then-expired', 'when the dormant certificate has expired', 2, 850),
    deletedAfterBurst('crash-in-discard', 'while they discard the certificate', 0, 650, betweenTwoWrites),
    burstStorm(gossip.partD, 'item-bursts', { ...exchanging, ...gossip.lifetimes, retention: 0 }),
  ],
};
