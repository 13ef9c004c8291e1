/**
 * Lab 03, hidden: bursts of updates push the stamps ahead of every clock. A site that forgets its latest time in a
 * crash can then no longer rely on its clock to hide that. All sites run the program, so no stamp comes from the test.
 */

import { type Draw, drawFaults, type Fault, type Json, type testsOf, unscored } from '#course';
import * as gossip from '#lab/03-gossip';
import { briefCrash } from '../scenarios/bursts.ts';

const three = ['n2', 'n10', 'n1'];
const keys = ['x', 'y', 'z'];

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
    faults: [briefCrash(victim, crashAt)],
  };
}

interface Bursts {
  readonly tests: ReturnType<typeof testsOf>;
  readonly id: string;
  readonly options: { readonly [name: string]: Json };
}

/** Old messages arrive again, which shows whether an update really beats the entry that it replaced. */
const burstStorm = ({ tests, id, options }: Bursts) =>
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

const exchanging = { exchange: 'push-pull', cycles: 'timer', period } as const;

export const burstStorms = {
  mail: burstStorm({ tests: gossip.partA, id: 'mail-bursts', options: {} }),
  contents: burstStorm({ tests: gossip.partB, id: 'exchange-bursts', options: exchanging }),
  rumours: burstStorm({ tests: gossip.partC, id: 'rumour-bursts', options: gossip.table1(2, exchanging) }),
  certificates: burstStorm({
    tests: gossip.partD,
    id: 'item-bursts',
    options: { ...exchanging, ...gossip.lifetimes, retention: 0 },
  }),
};
