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
  [() => (('text' as unknown as string[])[0] = 'x'), false],
])('only a change to a frozen value gets advice on constants: %s', (act, isAdvised) => {
  const notes: string[] = [];
  try {
    act();
  } catch (error) {
    describeThrown(error, (note) => notes.push(note));
  }
  expect(notes.map((note) => note.includes('structuredClone'))).toEqual([isAdvised]);
});

test.each([
  ['s2.s2 is not a function', 's.s2 is not a function'],
  ['s2 is not iterable', 's is not iterable'],
  ["Cannot access 's2' before initialization", "Cannot access 's' before initialization"],
  ["Cannot destructure property 's2' of 's2' as it is null.", "Cannot destructure property 's2' of 's' as it is null."],
  ['can\'t access property "s2", s2 is undefined', 'can\'t access property "s2", s is undefined'],
  ["Cannot read properties of undefined (reading 's2')", "Cannot read properties of undefined (reading 's2')"],
  ['unknown peer s2', 'unknown peer s2'],
])('a renamed variable gets its name back, but a node id stays: %s', (message, shown) => {
  const notes: string[] = [];
  describeThrown(new TypeError(message), (note) => notes.push(note), { s2: 's' });
  expect(notes).toEqual([`TypeError: ${shown}`]);
});
