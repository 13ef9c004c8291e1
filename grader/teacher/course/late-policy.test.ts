import { expect, test } from 'vitest';
import type { Entries } from './entries.ts';
import { lastDayFor, lastMinuteFor, latePolicyOf } from './late-policy.ts';

function read(late: object | undefined) {
  const mistakes: string[] = [];
  const at =
    (...path: string[]) =>
    (text: string) =>
      mistakes.push(`${path.join('.')}: ${text}`);
  return { policy: latePolicyOf({ given: { late }, at } as unknown as Entries), mistakes };
}
const usual = { percentPerDay: 10, days: 3, graceMinutes: 0, freeDays: 0 };

test.each([
  { percentPerDay: 0, days: 0 },
  { percentPerDay: 1, days: 200, freeDays: 200 },
  { percentPerDay: 100, days: 1, graceMinutes: 1439 },
])('%j is a policy', (late) => {
  expect(read(late)).toEqual({ policy: { ...usual, ...late }, mistakes: [] });
});

test.each([
  [{ percentPerDay: 0.1 }, /^late.percentPerDay: .*write 10/],
  [{ percentPerDay: 101 }, /^late.percentPerDay: /],
  [{ days: 201 }, /^late.days: .*at most 200\./],
  [{ freeDays: 201 }, /^late.freeDays: /],
  [{ graceMinutes: 1440 }, /^late.graceMinutes: .*less than a day/],
  [{ freeDays: 1, days: 0 }, /^late.freeDays: Nobody can use/],
])('%j is a mistake', (changes, words) => {
  expect(read({ ...usual, ...changes }).mistakes).toEqual([expect.stringMatching(words)]);
});

test('work earns points until the late days or the grace period end, whichever is later', () => {
  const due = Date.UTC(2027, 2, 1, 23, 59);
  expect(lastMinuteFor(due, read(undefined).policy)).toBe(due);
  expect(lastMinuteFor(due, { ...usual, days: 0, graceMinutes: 5 })).toBe(Date.UTC(2027, 2, 2, 0, 4));
  expect(lastDayFor(due, { ...usual, graceMinutes: 5 })).toBe('2027-03-04');
});
