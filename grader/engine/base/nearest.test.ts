import { expect, test } from 'vitest';
import { nearest } from './nearest.ts';

const words = ['--part', '--path', '--seed', '--seeds', '--solution', 'A', 'lamport-clock'];

test.each([
  ['--seeed', '--seed'],
  ['--sede', '--seed'], // two neighbours swapped are one mistake
  ['--SOLUTION', '--solution'],
  ['--solutoin', '--solution'],
  ['lamport', undefined], // too much is missing: part of a word is not a misspelling
  ['--verbose', undefined],
  ['', undefined], // one letter from "A", but that is all its letters
])('%s → %s', (typed, meant) => expect(nearest(typed, words)).toBe(meant));

test('picks the first of two equally close words', () =>
  expect(nearest('--pait', ['--part', '--pait2', '--paid'])).toBe('--part'));
