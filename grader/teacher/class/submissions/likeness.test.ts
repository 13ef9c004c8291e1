import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Member } from '../roster/roster.ts';
import { suggestionsFor } from './likeness.ts';

const rosterOf = (names: readonly string[]): Member[] =>
  names.map((name, nth) => ({ name, id: `s${nth}`, aliases: [] }));
const uploadsOf = (names: readonly string[]) => names.map((name) => ({ name, path: `${name}.zip` }));
const closestTo = (name: string, members: readonly Member[]) =>
  suggestionsFor(uploadsOf([name]), members)
    .closestTo(`${name}.zip`)
    .map((it) => it.name);

const names = ['Gus Olsen', 'Zoë Müller', 'Zoe Miller-Ray', 'Ada Lovelace', 'Søren Groß', 'Priya Natarajan', '王小明'];
const roster = rosterOf(names);

test.each([
  ['Zoe Mueller', ['Zoë Müller']],
  ['MUELLER, Zoe', ['Zoë Müller']],
  ['muellerzoe', ['Zoë Müller']],
  ['lab1_zoe_mueller_final', ['Zoë Müller']],
  ['Soren Gross', ['Søren Groß']],
  ['Lovelcae', ['Ada Lovelace']],
  ['王小明明', ['王小明']],
  ['solution', []],
  ['???', []],
])('the closest name to %s is %j', (name, closest) => {
  expect(closestTo(name, roster)).toEqual(closest);
});

test('ids and groups count as names, and equally close students are all suggested', () => {
  const members = [
    { name: 'Ada', id: 'lovelace@example.edu', aliases: [], group: 'Team Rocket' },
    { name: 'Bob', id: 'stone@example.edu', aliases: [], group: 'Team Rocket' },
  ];
  expect(['lovelase', 'Team Roket'].map((it) => closestTo(it, members))).toEqual([['Ada'], ['Ada', 'Bob']]);
});

const anyTypo = fc
  .tuple(fc.nat(), fc.constantFrom(...'abcxyz'), fc.constantFrom('drop', 'add', 'change', 'swap'))
  .map(([nth, letter, kind]) => (name: string) => {
    const place = nth % (name.length - 1);
    const [first = '', second = ''] = name.slice(place);
    const typed = { drop: second, add: first + letter + second, change: letter + second, swap: second + first };
    return name.slice(0, place) + typed[kind] + name.slice(place + 2);
  });

test('a name with a typo, in any order of its words, is suggested for its owner first', () => {
  const latin = roster.slice(0, -1);
  const anyRoster = fc.shuffledSubarray(latin, { minLength: 1 });
  fc.assert(
    fc.property(anyRoster, anyTypo, fc.boolean(), (members, withTypo, isSwapped) => {
      const typed = members.map(({ name }) => withTypo(isSwapped ? name.split(' ').reverse().join(' ') : name));
      const { closestTo, pathsFor } = suggestionsFor(uploadsOf(typed.toSorted()), members);
      for (const [nth, member] of members.entries()) {
        expect(closestTo(`${typed[nth]}.zip`)).toEqual([member]);
        expect(pathsFor(member)[0]).toBe(`${typed[nth]}.zip`);
        expect(pathsFor(member)).toHaveLength(members.length);
      }
    }),
  );
});

test('an upload with several authors is listed once, and is as close as the closest of their names', () => {
  const uploads = ['Ada Lovelase', 'Somebody Else'].map((name) => ({ name, path: 'pair' }));
  const { closestTo, pathsFor } = suggestionsFor(uploads, roster);
  expect([closestTo('pair'), pathsFor(roster[0]!)]).toEqual([[roster[3]], ['pair']]);
});
