import { expect, test } from 'vitest';
import { mergeFile, mergeSkeleton, type Revision } from './merge.ts';

const linesOf = (letters: string) => [...letters].join('\n');

/** Each letter is a line. "-" is no file, and "#" is a binary one. */
const revisionOf = (letters: string): Revision => ({
  id: letters === '-' ? undefined : letters,
  text: /\w/.test(letters) ? linesOf(letters) : undefined,
});

test.each([
  ['a', 'a', 'a', 'kept'],
  ['#', 'a', '#', 'kept'],
  ['a', 'a', '-', 'taken'],
  ['-', 'a', 'a', 'taken'],
  ['#', 'a', 'a', 'kept'],
  ['b', 'a', '-', 'kept'],
  ['#', 'a', 'c', 'conflict'],
  ['b', '-', 'c', 'conflict'],
  ['b', 'a', '#', 'conflict'],
  ['b', 'a', 'c', 'conflict'],
  ['AbC', 'abc', 'abC', 'kept'],
  ['Abc', 'abc', 'abC', 'merged'],
])("the student's %s, based on %s, with the teacher's %s: %s", (mine, base, theirs, kind) => {
  expect(mergeFile(revisionOf(mine), revisionOf(base), revisionOf(theirs)).kind).toBe(kind);
});

test('a new skeleton adds, replaces and removes only what holds no work', () => {
  const skeleton = { same: 'old', gone: 'old', edited: 'old', clash: 'old', both: 'one\ntwo\nthree' };
  const own = { edited: 'mine', clash: 'mine', both: 'mine\ntwo\nthree', extra: 'mine' };
  const next = { same: 'new', added: 'new', clash: 'new', both: 'one\ntwo\nnew' };
  expect(mergeSkeleton({ skeleton, files: { ...skeleton, ...own } }, next)).toStrictEqual({
    files: { ...next, ...own, both: 'mine\ntwo\nnew' },
    merged: ['both'],
    conflicts: ['clash'],
  });
});
