import { expect, test } from 'vitest';
import type { StudentExam } from '../records/records.ts';
import type { MarkedExam, MarkedFlaw } from './mark-answers.ts';
import { fillMarks } from './marks-table.ts';
import { ada, bob, cy } from './record.fixture.ts';

const HEAD =
  'id,name,run 1 (of 3),cause 1 (of 2),run 2 (of 3),cause 2 (of 2),mark,out of,to check,version,automatic remarks';

const absent = (exam: StudentExam): MarkedExam => ({ exam, version: 0, files: [], hash: '', flaws: [], remarks: [] });

/** The first run has won, and the first cause needs the examiner. */
const present = (exam: StudentExam, secondRun = 0, hash = 'first'): MarkedExam => ({
  ...absent(exam),
  hash,
  files: ['a.json'],
  flaws: [{ runMark: 3 }, { runMark: secondRun, causeMark: 0 }] as MarkedFlaw[],
});

/** Fills in these rows, which the examiner has edited since `earlier` was marked. */
function refill(lines: string[], all: MarkedExam[], earlier = all, head = HEAD) {
  const rows = lines.map((line, nth) => ({ line: nth + 2, cells: line.split(',') }));
  return fillMarks({ shown: 'marks.csv', head: head.split(','), rows }, all, fillMarks(undefined, earlier, []).marked);
}

test('a new table has a row for everybody, and no 0 for a student without a hand-in', () => {
  const all = [{ ...present(ada), remarks: ['One.', 'Two.'] }, absent(bob)];
  const { rows, pending, marked } = fillMarks(undefined, all, []);
  expect(rows.map(String)).toEqual([HEAD, 'ada,ada,3,,0,0,,10,,A,One. Two.', 'bob,Sam,,,,,,10,,A,']);
  expect(pending).toEqual(all);
  expect(fillMarks(undefined, all, marked).rows).toEqual(rows);
});

test.each([
  ['a complete row', '3,2,0,0,', present(ada), '3,2,0,0,', false, /^$/],
  ['a cleared mark', ',,0,0,', present(ada), '3,,0,0,', true, /^$/],
  ['a total', '3,,0,0,7', present(ada), '3,,0,0,7', false, /^$/],
  ['an excuse', '3,,0,0,Excused', present(ada), '3,,0,0,Excused', false, /only if you clear "Excused"/],
  ['a changed lab', '3,2,0,0,', present(ada, 3), '3,2,0,0,', false, /has 0 for "run 2 \(of 3\)".*would give 3/],
  ['new answers', '3,,0,0,', present(ada, 3, 'new'), '3,,3,0,', true, /^$/],
  ['new answers after marking', '3,2,0,0,', present(ada, 3, 'new'), '3,2,3,0,', true, /may have changed.*"to check"/],
  ['new answers after a total', '3,,0,0,7', present(ada, 3, 'new'), '3,,3,0,7', true, /may have changed/],
])("the examiner's entries stay: %s", (_, before, marked, after, isPending, remarks) => {
  const { rows, pending, exams } = refill([`ada,ada,${before},10,,A,`], [marked], [present(bob, 1, ''), present(ada)]);
  expect([rows[1]?.slice(2, 7).join(), pending.length > 0]).toEqual([after, isPending]);
  expect(exams[0]?.remarks.join()).toMatch(remarks);
});

test('rows may be sorted, added and given new ids', () => {
  const lines = ['new-id,Sam', 'eve,Eve', 'fay,Fay', 'bob,Robert', 'ada,ada'].map((it) => `${it},,,,,missing,9,,A,`);
  const { rows, exams } = refill(lines, [ada, bob, cy].map(absent));
  expect(rows.slice(1).map(String)).toEqual(lines);
  expect(exams).toEqual([cy, bob, ada].map(absent));
});

test('a deleted row comes back only with a hand-in, and a newcomer gets one', () => {
  const { rows } = refill([], [absent(ada), present(bob), absent(cy)], [absent(ada), absent(bob)]);
  expect(rows.map(([id]) => id)).toEqual(['id', 'bob', 'cy']);
});

test('a table whose rows or columns are unclear is refused', () => {
  const all = [bob, cy].map(absent);
  expect(() => refill(['x,Sam'], all)).toThrow('could be for bob or cy');
  expect(() => refill(['bob', 'BOB'], all)).toThrow('also listed at marks.csv:2');
  expect(() => refill([], all, all, 'id')).toThrow(/"name" is missing.*a new one/);
});

test("a new row has empty cells in the examiner's own columns", () => {
  const { rows } = refill([], [present(ada)], [], `notes,${HEAD},more notes`);
  expect(rows[1]).toEqual(['', 'ada', 'ada', '3', '', '0', '0', '', '10', '', 'A', '', '']);
});
