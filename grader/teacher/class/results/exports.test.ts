/** Which rows an export has, after a series of runs and downloads. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Grade } from '../gradebook/grade.ts';
import { gradeWith } from '../gradebook/work.fixture.ts';
import type { ExportHistory } from '../records/records.ts';
import type { Entry, Sheet } from '../roster/roster.ts';
import type { Collected } from '../submissions/collect.ts';
import { exportOf, gradesByHand } from './exports.ts';
import type { Result } from './result.ts';

/** Returns a function that exports these grades, given what the roster shows. A row is "id grade+bonus comment". */
function exporter(platform: Sheet['platform'], maximum = 100, score?: object) {
  const csvOf: Sheet['csvOf'] = (rows) =>
    rows.map(({ keys, grade = 'EX', bonus, comment }) => `${keys} ${grade}+${bonus} ${comment}`.trim()).join('; ');
  const sheet = { platform, maximum, isDownloaded: true, csvOf };
  let history: ExportHistory | undefined;
  return (grades: Record<string, Grade | number | Grade['status']>, roster: Record<string, Partial<Entry>> = {}) => {
    const listed = Object.entries(grades).map(([id, grade]) => ({
      id,
      score,
      grade: typeof grade === 'object' ? grade : gradeWith(grade),
      entry: { keys: [id], ...roster[id] },
    }));
    const results = [...listed, { id: 'stranger', grade: gradeWith(1) }] as unknown as Result[];
    const byHand = gradesByHand(history, { submissions: results, sheet } as unknown as Collected);
    const exported = exportOf(history, { sheet, results, byHand, decisions: new Map([['a', '70']]) });
    history = exported.history;
    return {
      ...exported,
      rows: exported.files.get(`${platform}.csv`),
      all: exported.files.get(`${platform}-all.csv`),
      byHand: Object.fromEntries(byHand),
    };
  };
}
const noted = (cell: number | Grade['status'], ...notes: string[]) => gradeWith(cell, { notes });

test('grades are scaled, and a student without one gets no row', () => {
  const grades = { a: gradeWith(80, { bonus: 10 }), b: 'excused', c: 'missing', d: 'pending' } as const;
  expect(exporter('canvas', 20)(grades)).toMatchObject({
    rows: 'a 16+2; b EX+0',
    changed: undefined,
    isRepeated: false,
  });
});

test("Moodle's comment has the grade if the tests' points and the notes do not show it", () => {
  const score = { points: 80, of: 100, bonus: 0, bonusOf: 0 };
  const grades = {
    a: 80,
    b: noted(72, 'Late.'),
    c: gradeWith(90, { isOverridden: true }),
    d: noted('excused', 'Ill.'),
  };
  expect(String(exporter('moodle', 100, score)(grades).rows).split('; ')).toEqual([
    'a 80+0 80 of 100 points.',
    'b 72+0 80 of 100 points. Late. Grade: 72 of 100.',
    'c 90+0 80 of 100 points.',
    'd EX+0 Ill.',
  ]);
  expect(exporter('moodle', 20, score)({ a: 80 }).rows).toBe('a 16+0 80 of 100 points. Grade: 16 of 20.');
});

test('a changed row is exported until a roster shows that it has arrived', () => {
  const run = exporter('canvas');
  run({ a: 10, b: 20 });
  expect(run({ a: 10, b: 20 })).toMatchObject({ rows: 'a 10+0; b 20+0', isRepeated: true });
  expect(run({ a: 11, b: 20 })).toMatchObject({ rows: 'a 11+0', all: 'a 11+0; b 20+0', changed: 1, isRepeated: false });
  const grades = { a: 10, b: 20, c: 'excused' } as const;
  for (let again = 0; again < 2; again++) expect(run(grades).rows).toBe('a 10+0; c EX+0');
  const roster = { a: { grade: '10.00' }, b: { grade: '20' }, c: { grade: 'EX' } };
  expect(run(grades, { a: roster.a }).rows).toBe('b 20+0; c EX+0');
  expect(run(grades, roster)).toMatchObject({ rows: '', changed: 0, isRepeated: false });
  run({ ...grades, b: 'pending' }, roster);
  expect(run(grades, roster).rows).toBe('');
  expect(run({ a: 1, b: 2, c: 3 })).toMatchObject({ changed: undefined, isRepeated: false });
  expect(run(grades, roster).rows).toBe('a 10+0; b 20+0; c EX+0');
});

test("a grade that we did not export is somebody's, until the platform and Lockstep agree", () => {
  const run = exporter('canvas');
  const showing = (grade: string) => ({ a: { grade } });
  const theirs = (grade: string) => ({ a: { grade, maximum: 100, decision: '70' } });
  run({ a: 10 });
  run({ a: 'excused' });
  run({ a: 20 });
  expect(run({ a: 20, b: 5 }, showing('20')).byHand).toEqual({});
  expect(run({ a: 'pending' }, showing('10')).byHand).toEqual(theirs('10'));
  expect(run({ a: 'excused' }).byHand).toEqual(theirs('10'));
  expect(run({ a: 15 }, showing('15')).byHand).toEqual(theirs('15'));
  expect(run({ a: 15 }, showing('15')).byHand).toEqual({});
});

test('a grade on the platform keeps the decision that preceded it, whatever else is downloaded', () => {
  const run = exporter('canvas');
  for (const grade of ['1', '2'])
    expect(run({ a: 70, b: 1 }, { a: { grade: '5' }, b: { grade } }).byHand.a?.decision).toBe('');
});

test("the comment shows which row has arrived, and an assistant's remark in it is kept", () => {
  const run = exporter('moodle');
  const short = { a: noted(10), b: noted('excused', 'Ill.') };
  const long = { ...short, a: noted(10, 'Good.') };
  const showing = (comment: string, excuse = 'Ill.') => ({ a: { grade: '10', comment }, b: { comment: excuse } });
  run(short);
  expect(run(long, showing('Grade: 10 of 100.\n See me.')).rows).toBe('a 10+0 Good. Grade: 10 of 100. See me.');
  expect(run(long, showing('Good.\n Grade: 10 of 100.')).rows).toBe('');
  expect(run(short, showing('Good. Grade: 10 of 100.')).rows).toBe('a 10+0 Grade: 10 of 100.');
  expect(run(short, showing('Grade: 10 of 100.', '')).rows).toBe('b EX+0 Ill.');
  expect(exporter('moodle')(short, showing('Rewritten.')).rows).toBe('');
});

test('without a platform, nothing is exported and the history stays', () => {
  const history = { roster: 'hash', rows: [] };
  expect(exportOf(history, { sheet: undefined, results: [], byHand: new Map(), decisions: new Map() })).toEqual({
    files: new Map(),
    isRepeated: false,
    history,
  });
});

test('a corrected grade is exported if the platform has none, or has only its comment', () => {
  const run = exporter('moodle');
  run({ a: 10, b: 5 });
  const b = { grade: '5' };
  for (const a of [{}, { grade: '7', comment: 'Grade: 20 of 100.' }])
    expect(run({ a: 20, b: 5 }, { a, b }).changed).toBe(1);
});

test("a newcomer's row is exported until it is known to have arrived", () => {
  const run = exporter('canvas');
  run({ a: 10 });
  for (const b of [1, 2]) expect(run({ a: 10, b }).rows).toBe(`b ${b}+0`);
});

test("Moodle's comment has the bonus that counts if it differs from the tests'", () => {
  const run = exporter('moodle', 100, { points: 80, of: 100, bonus: 10, bonusOf: 20 });
  const { rows } = run({ a: gradeWith(72, { bonus: 9 }), b: gradeWith(80, { bonus: 10 }), c: 'excused' });
  expect(String(rows).match(/Bonus points that count: \d+/g)).toEqual(['Bonus points that count: 9']);
});

test.each<[string, (string | undefined)[], string | undefined]>([
  ['stays is ours', ['10', '10', '10'], undefined],
  ['changes was given by hand', ['10', '15'], '15'],
  ['goes back to one that we once exported was given by hand', ['10', '100'], '100'],
  ['is cleared and entered again was given by hand', ['10', undefined, '10'], '10'],
])('beside an excuse on Moodle, a grade that %s', (_, downloads, byHand) => {
  const run = exporter('moodle');
  const excused = { a: noted('excused', 'Ill.'), b: 5 };
  for (const grades of [{ a: 100 }, { a: 10 }, excused]) run(grades);
  const found = downloads.map((grade, nth) => {
    const a = { ...(grade !== undefined && { grade }), comment: 'Ill.' };
    return run(excused, { a, b: { grade: '5', comment: `Remark ${nth}.` } }).byHand.a?.grade;
  });
  expect(found).toEqual([...downloads.slice(1).map(() => undefined), byHand]);
});

test('if nobody grades on Moodle, no series of exports, imports and downloads finds a grade by hand', () => {
  const step = fc.record({
    cell: fc.constantFrom(...([10, 20, 'excused', 'pending'] as const)),
    isImported: fc.boolean(),
    isDownloaded: fc.boolean(),
  });
  const property = fc.property(fc.array(step, { maxLength: 12, size: 'max' }), (steps) => {
    const run = exporter('moodle');
    let onMoodle: Partial<Entry> = {};
    let roster: Record<string, Partial<Entry>> = {};
    for (const [nth, { cell, isImported, isDownloaded }] of steps.entries()) {
      // Another student's comment makes each download a fresh one.
      if (isDownloaded) roster = { a: onMoodle, b: { grade: '5', comment: `Remark ${nth}.` } };
      const { all, byHand } = run({ a: cell === 'excused' ? noted(cell, 'Ill.') : cell, b: 5 }, roster);
      expect(byHand.a).toBeUndefined();
      const [, grade, comment = ''] = /^a (\w+)\+0 ([^;]*)/.exec(String(all)) ?? [];
      // An excuse is only a comment, so its import leaves the grade as it is.
      if (isImported && grade !== undefined) onMoodle = { ...onMoodle, ...(grade !== 'EX' && { grade }), comment };
    }
  });
  fc.assert(property, { numRuns: 300 });
});

test('a student who has left the roster no longer has a grade by hand', () => {
  const run = exporter('canvas');
  run({ a: 10, b: 20 });
  const { history, byHand } = run({ a: 10, b: 20 }, { a: { grade: '15' } });
  const submissions = [{ id: 'a' }, { id: 'b', entry: { grade: '20' } }];
  expect(Object.keys(byHand)).toEqual(['a']);
  expect(gradesByHand(history, { submissions, sheet: { maximum: 100 } } as unknown as Collected).size).toBe(0);
});
