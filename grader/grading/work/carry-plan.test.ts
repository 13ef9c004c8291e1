import { expect, test } from 'vitest';
import type { Problem } from '../loader/program.ts';
import { type EarlierProgram, planCarryOver } from './carry-plan.ts';
import { readerOf, type Texts } from './lab.ts';

const skeleton = { a: 'todo', b: 'todo', log: 'todo' };
const lab = { id: '02-b', handIn: Object.keys(skeleton), skeleton, isOwnPath: (path: string) => !(path in skeleton) };
const program = { a: 'A', b: 'B', util: 'U' };
const earlierOf = (texts: Texts): EarlierProgram => ({
  files: new Map(Object.entries(texts)),
  isOwnPath: (path) => path.length > 1,
});
const plan = (present: Texts, earlier = earlierOf(program), unchanged = false) =>
  planCarryOver({ ...lab, continues: { lab: '01-a', files: ['a', 'b'], unchanged } }, earlier, readerOf(present));

test.each<Texts>([{}, skeleton, { ...skeleton, a: 'A', util: 'U' }])('the whole program replaces %j', (present) => {
  expect(plan(present)).toMatchObject({
    kind: 'carried',
    files: Object.entries(program).map(([name, text]) => ({ name, text, replacesWork: false })),
  });
});

test('work is replaced only in a lab that uses the program unchanged, and then needs a backup', () => {
  const present = { ...skeleton, b: 'mine' };
  expect(plan(present)).toEqual({ kind: 'edited', name: 'b', waiting: ['a'] });
  expect(plan(present, undefined, true)).toMatchObject({
    files: [false, true, false].map((replacesWork) => ({ replacesWork })),
  });
});

test('nothing is carried over unless all of it can be', () => {
  const problems = [{ file: 'a' }, { file: 'util' }] as Problem[];
  expect(plan({}, earlierOf({ a: 'A' }))).toEqual({ kind: 'missing', name: 'b' });
  expect(plan({}, earlierOf({ ...program, log: 'L' }))).toEqual({ kind: 'reserved', name: 'log' });
  expect(plan({}, { ...earlierOf(program), problems })).toEqual({
    kind: 'unreadable',
    name: 'util',
    problem: problems[1],
  });
  expect(plan({ util: 'mine' })).toEqual({ kind: 'differs', name: 'util' });
  expect(planCarryOver(lab, earlierOf(program), readerOf({}))).toEqual({ kind: 'carried', files: [] });
});
