import fc from 'fast-check';
import { expect, test } from 'vitest';
import { numbersIn, renaming } from './renaming.ts';

const rename = renaming(['s1', 's2', 'p1'], ['012', '147', '283', '305']);

test('replaces whole names of nodes, in strings and in keys', () => {
  const before = { s1: ['deliver p1 s2 accept 2', "s1's (1, s2) s1→s2", 's3 s12 xs1 s1x', 1, null] };
  const after = { s147: ['deliver p147 s283 accept 2', "s147's (1, s283) s147→s283", 's3 s12 xs1 s1x', 1, null] };
  expect(rename(before)).toEqual(after);
  expect([...numbersIn(['deliver p147 s283 accept 2'])]).toEqual(['147', '283']);
});

test('is its own inverse', () => {
  const text = fc.string({ unit: fc.constantFrom('s1', 's2', 's147', 'p147', 's', '47', ' ', ' ', '\n', '"') });
  fc.assert(
    fc.property(fc.dictionary(text, fc.array(fc.oneof(text, fc.jsonValue()))), (value) => {
      expect(JSON.stringify(rename(rename(value)))).toBe(JSON.stringify(value));
    }),
  );
});
