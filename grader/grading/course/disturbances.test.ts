import fc from 'fast-check';
import { expect, test } from 'vitest';
import { drawFrom } from '../../engine/base/draw.ts';
import { down, silent, steadyLoad } from './conditions.ts';
import { crashOf, type DisturbedOperation, disturbed, drawTwoDisturbances, stalled } from './disturbances.ts';
import { drop } from './filters.ts';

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

test('a stall holds back the messages of exactly one hop', () => {
  const size = fc.integer({ min: 1, max: 50 });
  fc.assert(
    fc.property(fc.nat(50), size, size, (start, delay, hop) => {
      const { filters, from, to } = stalled({ start, delay, hop, match: { to: 'b' }, for: 200 });
      const [first = 0, end = 0] = filters[0]?.window ?? [];
      const isHeld = (nth: number) => first <= start + (nth - 1) * delay && start + (nth - 1) * delay < end;
      expect([hop > 1 && isHeld(hop - 1), isHeld(hop), isHeld(hop + 1)]).toEqual([false, true, false]);
      expect(filters[0]).toMatchObject({ to: 'b', then: { kind: 'hold', until: to } });
      expect(to - from).toBe(200);
    }),
  );
});

test('what disturbs a plan is added to it, and its filters win', () => {
  const own = drop({ type: 'vote' });
  const plan = { nodes: [], network: { delay: 1, filters: [own] }, until: 100 };
  const load = steadyLoad(10, (nth) => ({ node: 'a', request: nth }));
  const { network, faults, requests } = disturbed(
    plan,
    ...[silent('b', 'late'), down('c'), load].map((it) => it.during(20, 45)),
  );
  const held = { window: [20, 45], then: { kind: 'hold', until: 45 } };
  expect(network.filters).toEqual([{ from: 'b', ...held }, { to: 'b', ...held }, own]);
  expect(faults).toEqual([{ kind: 'crash', node: 'c', at: 20, restartAfter: 25 }]);
  expect(requests).toEqual([20, 30, 40].map((at, request) => ({ at, node: 'a', request })));
});
