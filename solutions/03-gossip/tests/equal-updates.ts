/**
 * Lab 03, hidden: two copies change in the same way, which a checksum must not mistake for the same change. These are
 * scenarios, so that whether a weak hash collides does not depend on the seeds.
 */
import type { AnyProperty, Json, testsOf } from '#course';
import * as gossip from '#lab/03-gossip';
import { endsWhenReconciled, reconciled, reconciledWithin, turn } from './reconciled.ts';

/** Ids, keys, values and times each have one length, because a linear hash weighs a character by its position. */
const ids = ['n1', 'n2'] as const;
const start = 1000;

type Writes = readonly (readonly [key: string, value: string])[];

/** What n1 and n2 write at the same time, given two values. */
const patterns: readonly ((a: string, b: string) => readonly Writes[])[] = [
  // Each site assigns the same value to a key of its own.
  (a) => [[['x', a]], [['y', a]]],
  // Both assign it to the same key.
  (a) => [[['x', a]], [['x', a]]],
  // One site makes the same change twice, which cancels under XOR.
  (a) => [Object.entries({ x: a, y: a }), []],
  // The copies have the same keys and the same values, but paired differently.
  (a, b) => [Object.entries({ x: a, y: b }), Object.entries({ x: b, y: a })],
];

/** Each pattern is repeated, so that it also replaces entries that are alike. */
const changes = patterns
  .flatMap((pattern) => [1, 2, 3, 4, 5, 6].map((value) => pattern(`${value}`, `${value + 1}`)))
  .map((writes, n) =>
    ids.flatMap((site, place) =>
      (writes[place] ?? []).map(([key, value], at) => gossip.update(at, site, key, value, `u${n + 1}-${site}-${key}`)),
    ),
  );

const scenarioOf = (
  tests: ReturnType<typeof testsOf>,
  id: string,
  rule: AnyProperty,
  options: { readonly [name: string]: Json },
) =>
  tests.scenario({
    id,
    title: 'whenever two sites have equal copies, they make similar updates at the same instant, and exchange again',
    properties: [rule],
    ownRule: rule,
    world: {
      plan: {
        nodes: gossip.sites(ids, { ...options, exchange: 'push-pull', cycles: 'world', period: turn }),
        network: { ...gossip.rumoursLost, delay: 2 },
        until: start + reconciledWithin,
        endsWhen: endsWhenReconciled,
      },
      workload: reconciled(start, changes, ['x', 'y'], ids),
    },
    script: [],
  });

const backed = gossip.table1(1, { antiEntropy: 1 });

export const equalUpdates = {
  contents: scenarioOf(gossip.partB, 'equal-updates', gossip.converges, {}),
  rumours: scenarioOf(gossip.partC, 'equal-updates-behind', gossip.everywhereInTheEnd, backed),
  certificates: scenarioOf(gossip.partD, 'equal-items', gossip.converges, gossip.lifetimes),
};
