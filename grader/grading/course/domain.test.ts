import { expect, test } from 'vitest';
import { drawFrom } from '../../engine/base/draw.ts';
import { coverageOf, domain, domainTable, textsOf, within } from './domain.ts';
import type { PlannedWorld } from './suite.ts';

const promises = domain({
  delay: { what: 'Δ', from: 5, to: 50, unit: 'ms', seen: ({ network }) => [network.delay as number] },
  keys: {
    what: 'keys',
    forms: { empty: '', 'with a slash': 'user/7' },
    seen: ({ requests = [] }) => requests.map(({ request }) => request as string),
  },
});

const world = (delay: number, ...keys: readonly string[]): PlannedWorld => ({
  plan: { nodes: [], network: { delay }, until: 1, requests: keys.map((request) => ({ at: 0, node: 'n', request })) },
});

test('both ends come up often, and nothing outside them', () => {
  const drawn = (from: number, to: number) =>
    Array.from({ length: 200 }, (_, seed) => within(drawFrom(seed), { from, to }, 'x'));
  const whole = drawn(5, 50);
  for (const end of [5, 50]) expect(whole.filter((value) => value === end).length).toBeGreaterThan(30);
  expect(whole.every((value) => Number.isInteger(value) && value >= 5 && value <= 50)).toBe(true);
  expect(new Set(drawn(0, 0.002)).size).toBeGreaterThan(5);
});

test('strings differ from each other, and half of them have an odd form', () => {
  const texts = textsOf(drawFrom(1), promises.keys, 4, (place) => `k${place}`);
  expect(texts.toSorted()).toEqual(['', 'k0', 'k1', 'user/7']);
});

test('an end or a form that no world of a part reaches is named', () => {
  const missing = (...worlds: readonly PlannedWorld[]) =>
    coverageOf(
      promises,
      worlds.map((it) => ({ part: 'A', world: it })),
    ).map(({ name, seen, missing }) => [name, seen, ...missing]);
  expect(missing(world(5, '', 'a'), world(50, 'user/7'))).toEqual([
    ['delay', '5 to 50 ms'],
    ['keys', '3 strings'],
  ]);
  expect(missing(world(5), world(60))).toEqual([['delay', '5 to 60 ms', '60, above the range']]);
  expect(missing(world(10, ''))).toEqual([
    ['delay', '10 ms', '5', '50'],
    ['keys', '1 strings', 'with a slash'],
  ]);
});

test('the table for the handout', () => {
  expect(domainTable(promises)).toBe(`| what to expect | range |
| --- | --- |
| Δ | 5 to 50 ms |
| keys | any string, for example empty, with a slash |`);
});
