import fc from 'fast-check';
import { expect, test } from 'vitest';
import { smallestSet } from './smallest-set.ts';

const suite = ['a', 'b', 'c', 'd', 'e'];
const setOf = (programs: string, stepsMax?: number) => {
  const { tests, smallest } = smallestSet(
    suite,
    programs.split(' ').map((catchers) => [...catchers]),
    stepsMax,
  );
  return `${tests.join('')}${smallest ? '' : ' (greedy)'}`;
};

// Each word is a program: the tests that catch it.
test.each([
  ['', ''],
  ['a', 'a'],
  ['ab bc', 'b'],
  ['ab cd', 'ac'], // four sets of two: the first in the suite
  ['de ec cb', 'be'], // "ce" would do as well
  ['ac ac ad be be bd', 'ab'],
])('"%s": %s', (programs, smallest) => {
  expect(setOf(programs)).toBe(smallest);
});

test('out of steps: the greedy set, which may be larger', () => {
  expect(setOf('bd ad ae ce')).toBe('de');
  expect(setOf('bd ad ae ce', 1)).toBe('abc (greedy)');
});

test('no set is smaller, and none of the same size comes first', () => {
  const sets = Array.from({ length: 2 ** suite.length }, (_, bits) => suite.filter((_, i) => bits & (16 >> i)))
    .reverse() // "a" before "b"
    .sort((a, b) => a.length - b.length);
  const programs = fc.array(fc.subarray(suite, { minLength: 1 }), { maxLength: 12 });
  const agrees = fc.property(programs, (catchers) => {
    const first = sets.find((set) => catchers.every((tests) => tests.some((test) => set.includes(test))));
    expect(smallestSet(suite, catchers)).toEqual({ tests: first, smallest: true });
  });
  fc.assert(agrees, { seed: 1, numRuns: 2000 });
});
