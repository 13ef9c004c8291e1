import { expect, test } from 'vitest';
import { entry, own } from './entry.ts';

test.each(['a', 'toString', '__proto__'])('the key %s is like any other', (key) => {
  const entries: { [key: string]: string[] } = {};
  expect(own(entries, key)).toBe(undefined);
  entry(entries, key, []).push('one');
  entry(entries, key, []).push('two');
  expect(own(entries, key)).toEqual(['one', 'two']);
  expect(Object.keys(entries)).toEqual([key]);
});
