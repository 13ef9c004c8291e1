import { expect, test } from 'vitest';
import { byNameAndId, labColumnOf, lettersOf, studentFinder } from './roster.ts';

const students = [
  { name: 'ada quill', id: 'aq', aliases: ['ada@x', ''] },
  { name: 'Bob', id: 'AQ', aliases: [] },
  { name: 'bob', id: 'cy', aliases: ['CY'] },
  { name: 'Cy', id: '4', aliases: [] },
];

test.each([
  ['AQ', 'AQ'],
  ['Aq', 'aq,AQ'],
  ['ADA@x', 'aq'],
  [' Ada  Quill', 'aq'],
  ['Bob', 'AQ,cy'],
  ['Cy', 'cy'],
  ['', ''],
])('"%s" can mean "%s"', (word, ids) => {
  expect(
    studentFinder(students)(word)
      .map(({ id }) => id)
      .join(),
  ).toBe(ids);
});

test('students are sorted by name, whatever its case, and then by id', () => {
  for (const list of [students, students.toReversed()]) expect(list.toSorted(byNameAndId)).toEqual(students);
});

test('a platform keeps the letters and digits of a name', () => {
  expect(lettersOf("O'Neill, Zoë 2")).toBe('oneillzoë2');
});

test('the most specific column applies to an assignment', () => {
  const head = ['Group', 'group 09A', 'group lab 9', 'group 9, parts CD', 'group 10', 'group 11B'];
  const table = { shown: '', head, rows: [] };
  expect(['01', '09A', '09B', '09', '09CD', '10'].map((name) => labColumnOf(table, 'group', name))).toEqual([
    0, 1, 2, 2, 3, 4,
  ]);
  expect(labColumnOf(table, 'group', '01B')).toBe(0);
  expect(labColumnOf(table, 'submitted', '01')).toBe(-1);
});
