import fc from 'fast-check';
import { expect, test } from 'vitest';
import { micros } from '../base/time.ts';
import type { TraceEvent } from '../trace/events.ts';
import { neededEvents } from './needed-events.ts';

const LENGTH = 60;
const events = Array.from(
  { length: LENGTH },
  (_, n): TraceEvent => ({
    n,
    at: micros(n),
    kind: 'handler',
    node: `n${n % 3}`,
    cause: { kind: 'timer', name: n % 2 ? 'odd' : 'even' },
    effects: [],
  }),
);
const someEvents = fc.uniqueArray(fc.nat(LENGTH - 1), { maxLength: 8 });

function search(fails: (numbers: readonly number[]) => boolean, fixed: readonly number[], budget: number) {
  let replayed = 0;
  const needed = neededEvents({
    events,
    budget,
    isFixed: ({ n }) => fixed.includes(n),
    replay(numbers) {
      replayed += numbers.length;
      return { done: new Map(numbers.map((n) => [n, null])), failsAlike: fails(numbers) };
    },
  });
  return { needed, replayed };
}

/** The failure comes about if all the events of any one cause happen. */
const failing = (causes: readonly number[][]) => (numbers: readonly number[]) =>
  causes.some((cause) => cause.every((n) => numbers.includes(n)));

test('the result fails, has the fixed events, and fails no longer without any other', () => {
  fc.assert(
    fc.property(fc.array(someEvents, { minLength: 1, maxLength: 3 }), someEvents, (causes, fixed) => {
      const fails = failing(causes);
      const { needed = [] } = search(fails, fixed, Number.POSITIVE_INFINITY);
      expect(fails(needed)).toBe(true);
      expect(needed).toEqual(expect.arrayContaining(fixed));
      const superfluous = needed.filter((n) => !fixed.includes(n) && fails(needed.filter((other) => other !== n)));
      expect(superfluous).toEqual([]);
    }),
  );
});

test('with any budget, the result fails, and at most one replay goes beyond the budget', () => {
  fc.assert(
    fc.property(someEvents, fc.nat(1000), (cause, budget) => {
      const { needed, replayed } = search(failing([cause]), [], budget);
      expect(needed).toEqual(expect.arrayContaining(cause));
      expect(replayed).toBeLessThanOrEqual(budget + LENGTH);
    }),
  );
});

test('nothing is claimed about a failure that does not recur', () => {
  expect(search(() => false, [], 1000).needed).toBeUndefined();
});
