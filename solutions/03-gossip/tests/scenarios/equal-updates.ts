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

interface Updates {
  readonly title: string;
  readonly keys: readonly string[];
  readonly rounds: readonly (readonly Writes[])[];
}

/** Each pattern is repeated, so that it also replaces entries that are alike. */
const ofTwoKeys: Updates = {
  title: 'whenever two sites have equal copies, they make similar updates at the same instant, and exchange again',
  keys: ['x', 'y'],
  rounds: patterns.flatMap((pattern) => [1, 2, 3, 4, 5, 6].map((value) => pattern(`${value}`, `${value + 1}`))),
};

/**
 * If a design has a sum for each part of its copy, only changes within one part can collide. With up to eight parts,
 * two of nine keys must share one. The ninth is q, whose character code equals a's modulo 16, so that these two also
 * share a part in a design that picks one of 16 parts by that code.
 */
const nine = [...'abcdefghq'];
const pairs = nine.flatMap((left, i) => nine.slice(i + 1).map((right) => [left, right] as const));

/** A slow but correct design would run out of turns if one scenario had all 36 pairs. */
const ofPairs = [0, 12, 24].map(
  (from, i): Updates => ({
    title:
      `for the ${['first', 'second', 'last'][i]} 12 of the 36 pairs of nine keys, ` +
      'two sites make the same change to one key each, and exchange again',
    keys: nine,
    rounds: pairs
      .slice(from, from + 12)
      .flatMap(([left, right]) => ['1', '2'].map((value): Writes[] => [[[left, value]], [[right, value]]])),
  }),
);

const requestsOf = (writes: readonly Writes[], n: number) =>
  ids.flatMap((site, index) =>
    (writes[index] ?? []).map(([key, value], at) => gossip.update(at, site, key, value, `u${n + 1}-${site}-${key}`)),
  );

interface EqualUpdates {
  readonly tests: ReturnType<typeof testsOf>;
  readonly id: string;
  readonly ownRule: AnyProperty;
  readonly options?: { readonly [name: string]: Json };
  readonly updates?: Updates;
}

const scenarioOf = ({ tests, id, ownRule, options, updates: { title, keys, rounds } = ofTwoKeys }: EqualUpdates) =>
  tests.scenario({
    id,
    title,
    properties: [ownRule],
    ownRule,
    world: {
      plan: {
        nodes: gossip.sites(ids, { ...options, exchange: 'push-pull', cycles: 'world', period: turn }),
        network: { ...gossip.rumoursLost, delay: 2 },
        until: start + reconciledWithin,
        endsWhen: endsWhenReconciled,
      },
      workload: reconciled(start, rounds.map(requestsOf), keys, ids),
    },
    script: [],
  });

const backed = gossip.table1(1, { antiEntropy: 1 });

export const equalUpdates = {
  contents: scenarioOf({ tests: gossip.partB, id: 'equal-updates', ownRule: gossip.converges }),
  pairs: ofPairs.map((updates, i) =>
    scenarioOf({ tests: gossip.partB, id: `equal-updates-in-pairs-${i + 1}`, ownRule: gossip.converges, updates }),
  ),
  rumours: scenarioOf({
    tests: gossip.partC,
    id: 'equal-updates-behind',
    ownRule: gossip.everywhereInTheEnd,
    options: backed,
  }),
  certificates: scenarioOf({
    tests: gossip.partD,
    id: 'equal-items',
    ownRule: gossip.converges,
    options: gossip.lifetimes,
  }),
};
