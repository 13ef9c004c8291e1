/** The compiler checks each expected error. The assertions show what the mistake would have printed or computed. */
import { expect, test } from 'vitest';
import { timeOf } from '../trace/describe.ts';
import type { Facts } from '../trace/facts.ts';
import { micros, millis, millisBetween, showMs, toMicros, toMillis } from './time.ts';

const first: Facts['crash'] = { ref: 0, node: 's1', at: toMicros(1000) };
const second: Facts['crash'] = { ...first, at: toMicros(2239) };

test('times are converted before they are shown', () => {
  expect(showMs(toMillis(second.at))).toBe('2239 ms');
  expect(showMs(millisBetween(first.at, second.at))).toBe('1239 ms');
  expect(showMs(millis(0.1 + 0.2))).toBe('0.3 ms');
});

test('microseconds do not compile where milliseconds are wanted', () => {
  // @ts-expect-error: the time of a fact
  expect(showMs(second.at)).toBe('2239000 ms');
  // @ts-expect-error: a difference has no unit
  expect(showMs(second.at - first.at)).toBe('1239000 ms');
  // @ts-expect-error: a unit cannot be declared away
  expect(millis(first.at)).toBe(1_000_000);
  // @ts-expect-error: converted twice
  expect(toMicros(first.at)).toBe(1_000_000_000);
});

test('milliseconds do not compile where microseconds are wanted', () => {
  const from = toMillis(first.at);
  const to = toMillis(second.at);
  // @ts-expect-error: converted twice
  expect(toMillis(from)).toBe(1);
  // @ts-expect-error: a difference has no unit
  expect(toMillis(to - from)).toBe(1.239);
  // @ts-expect-error: one of each
  expect(millisBetween(from, second.at)).toBe(2238);
  // @ts-expect-error: a unit cannot be declared away
  expect(micros(from)).toBe(1000);
  // @ts-expect-error: events count in microseconds too
  expect(timeOf(from)).toBe('1.000 ms');
});
