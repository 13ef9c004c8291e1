import fc from 'fast-check';
import { expect, test } from 'vitest';
import { attemptsIn, stepsBetween } from './attempts.ts';

const historyOf = (positions: readonly string[][]) =>
  positions.flatMap((moves, nth) => stepsBetween(positions[nth - 1] ?? [], moves));

test('an attempt ends where the student goes back', () => {
  const history = historyOf([['a'], ['a', 'b'], ['a', 'b'], ['a'], [], ['c'], ['d']]);
  expect(history).toEqual(['a', 'b', 1, 0, 'c', 0, 'd']);
  expect(attemptsIn(history)).toEqual([['a', 'b'], ['c'], ['d']]);
  expect(attemptsIn(history, 2)).toEqual([['c'], ['d']]);
});

test('every position that the student reached is the start of an attempt, and every attempt was reached', () => {
  const positions = fc.array(fc.array(fc.constantFrom('a', 'b'), { maxLength: 4 }));
  const property = fc.property(positions, (all) => {
    const attempts = attemptsIn(historyOf(all)).map(String);
    const reached = all.map(String).filter((it) => it !== '');
    expect(reached.filter((it) => !attempts.some((attempt) => attempt.startsWith(it)))).toEqual([]);
    expect(attempts.filter((it) => !reached.includes(it))).toEqual([]);
  });
  fc.assert(property);
});
