import { expect, test } from 'vitest';
import { describeThrown, isStackOverflow } from './describe-thrown.ts';

const internalError = (message: string) => Object.assign(new Error(message), { name: 'InternalError' });

test.each([
  ['V8', new RangeError('Maximum call stack size exceeded')],
  ['Safari', new RangeError('Maximum call stack size exceeded.')],
  ['Firefox', internalError('too much recursion')],
])('a stack overflow is recognised in %s', (_, error) => {
  expect(isStackOverflow(error)).toBe(true);
});

test('a string that is too long is no stack overflow, and reads the same in every engine', () => {
  for (const error of [new RangeError('Invalid string length'), internalError('allocation size overflow')]) {
    expect(isStackOverflow(error)).toBe(false);
    expect(describeThrown(error, () => {})).toBe('threw a RangeError');
  }
});

test.each([
  [() => Object(Object.freeze({ n: 0 })).n++, true],
  [() => Object(Object.freeze([])).push(1), true],
  [() => Object(Object.freeze([1])).pop(), true],
  [() => Object({}).missing.n, false],
])('only a change to a frozen value gets advice on constants: %s', (act, isAdvised) => {
  const notes: string[] = [];
  try {
    act();
  } catch (error) {
    describeThrown(error, (note) => notes.push(note));
  }
  expect(notes.map((note) => note.includes('structuredClone'))).toEqual([isAdvised]);
});
