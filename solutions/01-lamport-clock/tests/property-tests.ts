/** Lab 01, property tests of the exported functions. The numbers are close, to make ties and equal counts common. */

import { fc, type Json, propertyTest } from '#course';
import * as clocks from '#lab/01-lamport-clock';

const { to: most } = clocks.promises.processes;
/** As many as the domain allows, deliberately not in string order. */
const processes = ['n2', 'n10', 'n1', 'b', 'a', 'B', 'db:7001', 'node 4', '12', 'a,b'];

/** Often 0. The others put two close numbers on either side of a limit: of digits, or of 8 to 32 bits. */
const bases = fc.oneof(fc.constant(0), fc.constantFrom(95, 250, 995, 2 ** 16 - 5, 2 ** 31 - 5, 2 ** 32 - 5, 10 ** 12));

/** The arguments of `before`. */
const pairs = fc.tuple(fc.shuffledSubarray(processes, { minLength: 1 }), bases).chain(([nodes, base]) => {
  const time = fc.oneof({ weight: 9, arbitrary: fc.nat(12).map((it) => base + it) }, fc.maxSafeNat());
  const event = fc.record({ time, process: fc.constantFrom(...nodes) });
  return fc.tuple(event, event, fc.constant(nodes));
});

const totalOrderTest = propertyTest({
  ...clocks.totalOrder,
  id: 'total-order-law',
  title: 'a ⇒ b for any times',
  cases: {
    arbitrary: pairs.filter(([a, b]) => a.time !== b.time).map((args): Json[] => args),
    runs: 700,
  },
});

const tiesTest = propertyTest({
  ...clocks.tiesByNodes,
  id: 'ties-law',
  title: 'a ⇒ b for equal times and any order of processes',
  cases: {
    arbitrary: pairs.map(([a, b, nodes]): Json[] => [a, { ...b, time: a.time }, nodes]),
    runs: 300,
  },
});

/** Two vectors of equal length that differ in at most three entries, so a single entry often decides the result. */
const vectors = fc.oneof(fc.integer({ min: 1, max: most }), fc.constant(most)).chain((size) => {
  const count = fc.tuple(bases, fc.nat(11)).map(([base, more]) => base + more);
  const vector = fc.array(count, { minLength: size, maxLength: size });
  const change = fc.record({ index: fc.nat(size - 1), by: fc.constantFrom(-2, -1, 1, 2) });
  return fc.tuple(vector, fc.array(change, { maxLength: 3 })).map(([u, changes]) => {
    const v = [...u];
    for (const { index, by } of changes) v[index] = Math.max(0, (u[index] ?? 0) + by);
    return [u, v] as const;
  });
});

const happenedBeforeTest = propertyTest({
  ...clocks.happenedBefore,
  id: 'happened-before-law',
  title: 'happenedBefore(u, v) for any two vectors',
  cases: { arbitrary: vectors.map(([u, v]): Json[] => [u, v]), runs: 1000 },
});

const concurrentTest = propertyTest({
  ...clocks.concurrent,
  id: 'concurrent-law',
  title: 'concurrent(u, v) for any two vectors that differ',
  cases: {
    arbitrary: vectors.filter(([u, v]) => u.some((count, i) => count !== v[i])).map(([u, v]): Json[] => [u, v]),
    runs: 1000,
  },
});

export const propertyTests = [totalOrderTest, tiesTest, happenedBeforeTest, concurrentTest];
