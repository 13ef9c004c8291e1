/** Every state of the two copies of the records. `store.test.ts` follows them through the commands. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { unzipSync } from 'fflate';
import { expect, test } from 'vitest';
import { contentsOf } from '#dev/commands';
import { courseOf, type Files } from '#dev/tiny-course';
import { decode, encode } from './format.ts';
import type { Records } from './records.ts';
import { RECORDS, readRecords, recoverRecords, SPARE, withSnapshot, writeRecords } from './store.ts';
import { hadRecords, namesIn } from './traces.ts';

const empty = { grades: [], history: [] };
const states = {
  blank: {},
  older: { ledgers: { a: empty } },
  newer: { ledgers: { a: empty, b: { grades: [], history: [[]] } }, written: { a: ['hash'] } },
} satisfies Record<string, Records>;
type State = keyof typeof states | 'missing' | 'damaged';

function copyIn(path: string, state: State): Files {
  if (state === 'missing') return {};
  return { [path]: state === 'damaged' ? `Once ${path}` : encode(states[state]) };
}
const folderWith = (original: State, spare: State) =>
  courseOf({ ...copyIn(RECORDS, original), ...copyIn(SPARE, spare) });

test.each<State>(['newer', 'older', 'blank', 'missing', 'damaged'])(
  'the original counts if the spare copy is %s',
  (spare) => {
    const folder = folderWith('newer', spare);
    expect(recoverRecords(folder)).toBe('intact');
    writeRecords(folder, { revisions: {} });
    for (const path of ['lockstep-records.json', '.kept/lockstep-records.json'])
      expect(decode(readFileSync(join(folder, path)))).toEqual({ ...states.newer, revisions: {} });
  },
);

test.each<[State, State, RegExp, string, number]>([
  [
    'missing',
    'newer',
    /is missing.\n.*has stopped.*usual causes.*\nThe spare copy is intact.*\n.*--recover/,
    'restored',
    0,
  ],
  ['damaged', 'newer', /is damaged/, 'restored', 1],
  ['older', 'newer', /older than its spare copy.*on purpose/, 'restored', 1],
  ['blank', 'newer', /older than its spare copy/, 'restored', 1],
  ['missing', 'damaged', /no intact spare copy.*gives up/, 'lost', 1],
  ['damaged', 'missing', /no intact spare copy/, 'lost', 1],
  ['damaged', 'damaged', /no intact spare copy/, 'lost', 2],
])('if they are %s and %s, nothing works until they are recovered', (original, spare, advice, outcome, setAside) => {
  const folder = folderWith(original, spare);
  expect(() => writeRecords(folder, {})).toThrow(advice);
  expect(recoverRecords(folder)).toBe(outcome);
  expect(readRecords(folder)).toEqual(outcome === 'lost' ? {} : states.newer);
  expect(namesIn(join(folder, '.kept/damaged'))).toHaveLength(setAside);
});

test('records that are edited or from a later version are not used', () => {
  expect(decode(Buffer.from(String(encode(states.newer)).replace('hash', 'edit')))).toBe('damaged');
  expect(() => recoverRecords(courseOf({ [RECORDS]: encode({}, 99) }))).toThrow('a newer version');
});

test.each([
  [['.kept/a'], true],
  [['history.csv', 'grades.csv'], true],
  [['all-history.csv', 'all.csv'], true],
  [['key.html', 'sheets.html'], true],
  [['key.html', 'seating.csv'], true],
  [['key.html', 'history.csv', 'all-history.csv'], false],
  [['seating.csv', 'prehistory.csv', 'history.csv.bak'], false],
])('whether a folder with %j has lost its records: %s', (names, isLost) => {
  const folder = courseOf(Object.fromEntries(names.map((name) => [name, 'revision,name,id,column,before,after,why'])));
  expect(recoverRecords(folder)).toBe(isLost ? 'lost' : 'none');
});

test("a teacher's own history.csv is no trace of records", () => {
  expect(hadRecords(courseOf({ 'history.csv': 'mine', 'grades.csv': 'mine' }))).toBe(false);
});

test('of records in the old format, only the damaged one is given up', () => {
  const archive = readFileSync(join(import.meta.dirname, 'golden/abab82fd.zip'));
  const files = unzipSync(archive, { filter: ({ name }) => name.startsWith('results/00/.kept/') });
  const intact = readRecords(join(courseOf(files), 'results/00'));
  const folder = join(courseOf({ ...files, 'results/00/.kept/work.json.gz': '' }), 'results/00');
  expect(recoverRecords(folder)).toBe('lost');
  expect(readRecords(folder)).toEqual({ ...intact, work: undefined, written: undefined });
  expect(Object.keys(contentsOf(join(folder, '.kept')))).not.toContain('work.json.gz');
});

test('a reader sees one version of the records until its outermost snapshot ends', () => {
  const folder = folderWith('older', 'older');
  const seen = withSnapshot(() => {
    const first = readRecords(folder);
    writeFileSync(join(folder, RECORDS), encode(states.newer)); // as another command would
    return [first, withSnapshot(() => readRecords(folder)), readRecords(folder)];
  });
  expect(seen).toEqual([states.older, states.older, states.older]);
  expect(readRecords(folder)).toEqual(states.newer);
});
