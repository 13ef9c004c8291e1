import { expect, test } from 'vitest';
import type { OverviewRow } from './api.ts';
import { lastNameOf, matching, type SortKey, sorted } from './class-order.ts';

const row = (name: string, cell: string | number, ...isUrgent: boolean[]): OverviewRow => ({
  id: `s-${name.length}`,
  name,
  aliases: [],
  cells: [cell],
  total: undefined,
  bonus: undefined,
  flags: isUrgent.map((it) => ({ column: 'lab 00', label: it ? 'draft' : 'near-copy', isUrgent: it })),
});

const rows = [row('Al Young', 90, false), row('Zoë Müller', 9), row('Stone, Bob', 'pending', true), row('Di Cook', 10)];
const names = (some: readonly OverviewRow[]) => some.map(({ name }) => lastNameOf(name)).join(' ');

test.each([
  ['van Dyke, Ann', 'van Dyke'],
  ['Martin Luther King, Jr.', 'King'],
  ['王小明', '王小明'],
])('the last name of %s is %s', (name, last) => expect(lastNameOf(name)).toBe(last));

test.each<[SortKey, boolean, string]>([
  ['attention', false, 'Stone Young Cook Müller'],
  ['name', false, 'Cook Müller Stone Young'],
  ['name', true, 'Young Stone Müller Cook'],
  [0, false, 'Stone Müller Cook Young'],
])('sorted by %s, reversed: %s', (key, isReversed, expected) => {
  expect(names(sorted(rows, { key, isReversed }))).toBe(expected);
});

test('a search ignores accents, case and the order of the words', () => {
  expect(['muller ZOE', 'bob stone', 'copy', 's-7', 'x'].map((it) => names(matching(rows, it)))).toEqual([
    'Müller',
    'Stone',
    'Young',
    'Cook',
    '',
  ]);
});
