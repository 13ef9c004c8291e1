import fc from 'fast-check';
import { expect, test } from 'vitest';
import { micros } from '../../engine/base/time.ts';
import { refOf, type TraceEvent } from '../../engine/trace/events.ts';
import { keyEvents } from './key-events.ts';

const LENGTH = 200;
const last = { ref: refOf(LENGTH - 1, 0), event: LENGTH - 1, atMicros: 0, text: '' };

/** `a` has the odd events, and the played node `p` the even ones. */
function runWith(crashes: readonly number[]) {
  const events = Array.from({ length: LENGTH }, (_, n): TraceEvent => {
    if (crashes.includes(n)) return { n, at: micros(n), kind: 'crash', node: 'b', inHandler: false };
    return {
      n,
      at: micros(n),
      kind: 'handler',
      node: n % 2 ? 'a' : 'p',
      cause: { kind: 'timer', name: 't' },
      effects: [],
    };
  });
  return { events, facts: [last], nodes: ['a', 'b', 'p'], played: ['p'] };
}

test('faults and cited events are drawn, and a diagram that lacks a needed event does not claim otherwise', () => {
  const numbers = [...Array(LENGTH).keys()];
  fc.assert(
    fc.property(fc.subarray(numbers, { maxLength: 20 }), fc.subarray(numbers), (crashes, needed) => {
      const drawn = keyEvents({ ...runWith(crashes), needed });
      expect([...drawn.numbers]).toEqual(expect.arrayContaining([...crashes, last.event]));
      if (drawn.kind === 'needed') expect(drawn.numbers).toEqual(new Set([...needed, ...crashes, last.event]));
      else expect(needed.length + crashes.length).toBeGreaterThanOrEqual(80);
    }),
  );
});

test('the events of played nodes are left out', () => {
  const run = runWith([]);
  expect(keyEvents({ ...run, events: run.events.slice(-4) })).toEqual({ kind: 'all', numbers: new Set([197, 199]) });
});
