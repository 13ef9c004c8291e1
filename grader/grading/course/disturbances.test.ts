import fc from 'fast-check';
import { expect, test } from 'vitest';
import { drawFrom } from '../../engine/base/draw.ts';
import { crashOf, type DisturbedOperation, drawTwoDisturbances } from './disturbances.ts';

const operation = { start: 100, delay: 10, hops: 4, first: [crashOf(['a'])], second: [crashOf(['b'], 1)] };

const runs = (more: Partial<DisturbedOperation> = {}) =>
  Array.from({ length: 300 }, (_, seed) => drawTwoDisturbances(drawFrom(seed), { ...operation, ...more }));

test('every pair of hops is hit', () => {
  const pairs = runs().map(({ faults }) => faults.map(({ at }) => Math.ceil((at - 100) / 10)).join());
  for (let first = 1; first <= 4; first++)
    for (let second = first; second <= 4; second++) expect(pairs).toContain(`${first},${second}`);
});

test.each([
  [{}, []],
  [{ stall: 60 }, ['hold']],
  [{ stall: 60, retry: 200 }, ['drop', 'hold']],
])('with %j, the messages in flight meet the filters %j', (more, expected) => {
  const kinds = runs(more).flatMap(({ filters }) => filters.map(({ then }) => then.kind));
  expect([...new Set(kinds)].sort()).toEqual(expected);
});

test('the disturbances come in order, and before the documented time', () => {
  const size = fc.integer({ min: 1, max: 50 });
  const timings = fc.record({ start: size, delay: size, hops: size, stall: size, retry: size });
  fc.assert(
    fc.property(fc.nat(), timings, (seed, timing) => {
      const { start, delay, hops, stall, retry } = timing;
      const { faults } = drawTwoDisturbances(drawFrom(seed), { ...operation, ...timing });
      const [first = 0, second = 0] = faults.map(({ at }) => at);
      expect(first).toBeGreaterThan(start);
      expect(second).toBeGreaterThan(first);
      expect(second).toBeLessThan(start + 2 * hops * delay + Math.max(stall, retry));
    }),
  );
});
