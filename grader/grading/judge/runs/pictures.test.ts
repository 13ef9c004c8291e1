import { expect, test } from 'vitest';
import type { TraceEvent } from '../../../engine/trace/events.ts';
import { picturesOf } from './pictures.ts';

const plans = [{ id: 'a', role: 'r' }];
const cause = { kind: 'timer', name: 't' } as const;
/** The status changes at every `period`th event. */
const run = (length: number, period: number) =>
  Array.from(
    { length },
    (_, n): TraceEvent => ({
      n,
      at: n,
      kind: 'handler',
      node: 'a',
      cause,
      effects: [],
      status: Math.floor(n / period),
    }),
  );
const eventsOf = (events: readonly TraceEvent[]) => picturesOf(plans, events).pictures?.map(({ event }) => event);

test('a counterexample has a picture for each change near the end of its run', () => {
  expect(eventsOf(run(7, 3))).toEqual([0, 3, 6]);
  expect(eventsOf(run(1050, 100))).toEqual([850, 900, 1000]);
  expect(eventsOf(run(1000, 1))).toEqual(Array.from({ length: 50 }, (_, i) => 950 + i));
});

test('it has none if there is nothing to draw', () => {
  expect(eventsOf([{ n: 0, at: 0, kind: 'handler', node: 'a', cause, effects: [] }])).toBeUndefined();
});
