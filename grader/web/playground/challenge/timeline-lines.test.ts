import { expect, test } from 'vitest';
import { bendBetween, stretchesOf } from './timeline-lines.ts';

test('an arrow bends only around an event that is in its way', () => {
  const from = { move: 1, lane: 0 };
  const to = { move: 3, lane: 2 };
  expect(bendBetween(from, to, [from, { move: 2, lane: 0 }, to])).toBeUndefined();
  expect(bendBetween(from, to, [from, { move: 2, lane: 1 }, to])).toEqual({ move: 2, lane: 1.7 });
});

test('a node that the opening has crashed is down until it restarts', () => {
  const history = [
    { kind: 'crash', node: 'a' },
    { kind: 'restart', node: 'b' },
  ] as const;
  expect(stretchesOf(history, 'b', true)).toEqual([
    { from: 0.5, to: 2, isUp: false },
    { from: 2, to: 2.5, isUp: true },
  ]);
});
