import fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Effect, MESSAGE, REQUEST, TIMER } from '../../engine/simulator/effects.ts';
import { withoutDuplicates } from './duplicates.ts';

const WINDOW_MS = 600;
const ids = ['g1a', 'g1b', 'g2a', 'g2b'];
const write = { kind: 'write', op: { kind: 'set', key: 'k', value: 1 }, lazy: false } as Effect;

const events = fc.array(
  fc.record({
    source: fc.constantFrom(
      { kind: TIMER, from: -1, isFromOutside: false } as const,
      { kind: MESSAGE, from: ids.indexOf('g1b'), isFromOutside: false } as const,
      { kind: MESSAGE, from: ids.indexOf('g2a'), isFromOutside: true } as const,
      { kind: MESSAGE, from: ids.indexOf('g2b'), isFromOutside: true } as const,
      { kind: REQUEST, from: -1, isFromOutside: true } as const,
    ),
    seq: fc.nat(1),
    afterMs: fc.constantFrom(0, 1, 150, WINDOW_MS - 1),
    isLeader: fc.boolean(),
  }),
  { minLength: 40 },
);

test('an event is dropped exactly if it comes from outside the group, and its copy was stored within the window', () => {
  const property = fc.property(events, (steps) => {
    let effects: Effect[] = [];
    let handled = 0;
    const handle = () => {
      handled++;
      return effects;
    };
    const filter = { windowMs: WINDOW_MS, group: ['g1a', 'g1b'] };
    const node = withoutDuplicates({ handle, readStatus: () => ({ status: null }) }, ids, filter);
    const stored: { source: unknown; seq: number; atMs: number }[] = [];
    let nowMs = 0;
    for (const { source, seq, afterMs, isLeader } of steps) {
      nowMs += afterMs;
      effects = isLeader ? [write] : [];
      handled = 0;
      const isCopy = stored.some((it) => it.source === source && it.seq === seq && nowMs < it.atMs + WINDOW_MS);
      const isDropped = source.isFromOutside && isCopy;
      expect(node.handle(source.kind, { seq }, source.from, 1000 * nowMs)).toEqual(isDropped ? [] : effects);
      expect(handled).toBe(isDropped ? 0 : 1);
      if (!isDropped && isLeader) stored.push({ source, seq, atMs: nowMs });
    }
  });
  fc.assert(property);
});
