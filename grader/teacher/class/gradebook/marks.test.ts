import { join } from 'node:path';
import { expect, test } from 'vitest';
import { courseOf } from '#dev/tiny-course';
import { gradeCell } from './grade.ts';
import { commentTitle, markIn, QUIZ_QUESTION, questionTitle, readMarks, rowFinderOf, studentAmong } from './marks.ts';
import { gradeWith, workOf } from './work.fixture.ts';

const students = [workOf('ada'), workOf('0012', { name: 'Sam' }), workOf('cy', { name: 'Sam' })];
const read = (text: string, outOf?: number) =>
  readMarks({ name: 'Oral', weight: 1, outOf, file: join(courseOf({ 'm.csv': text }), 'm.csv') }, 'm.csv', students);
const exam = (row: string) => `id,a (of 12),b (of 8),mark,out of,to check,a (of 12) notes\nada,${row}`;
const quiz = (row: string) =>
  `id,${[1, 2, 3].map((nth) => questionTitle(`${QUIZ_QUESTION} ${nth}`, 2))},mark,out of,to check\nada,${row}`;

test('marks are scaled to 100 and count as decisions, and a student without one is pending', () => {
  expect(read('id,mark\n12,Excused\nada,1', 3)).toEqual([
    gradeWith(33.33, { isOverridden: true, overrides: ['1'] }),
    gradeWith('excused', { isOverridden: true, overrides: ['excused'] }),
    gradeWith('pending', { overrides: ['pending'] }),
  ]);
});

test.each([
  ['mark,student\n10,ada', 100],
  ['email,mark,oral\nada,1,2', 20],
  ['name,mark,out of\nada,2,4', 50],
  ['id,mark,out of\nada,2,', 20],
  ['id,mark\nada,', 'pending'],
  ['id,mark,my notes (of 5),out of\nada,,4,5', 'pending'],
  ['to check,id,mark\nWhy?,ada,5', 'pending'],
  ['id,mark,to check\nada,,', 'pending'],
  [exam('12,3,,20'), 75],
  [exam('12,,,20'), 'pending'],
  [exam('12,3,10,20'), 50],
  [exam('12,3,,20,It has changed.'), 'pending'],
  [exam('0,,missing,20'), 'missing'],
  [exam('12,,,12'), 'pending'],
  [quiz('2,1,0,,6'), 50],
  [quiz('2,1,,,4'), 75],
  [quiz('2,1,,,6'), 'pending'],
  [quiz('2,,,,4'), 'pending'],
])('%j gives %s', (text, cell) => {
  expect(gradeCell(read(text, 10)[0])).toBe(cell);
});

test.each([
  ['who,mark', 'needs a column'],
  ['id,points', 'needs a column'],
  ['id,mark', 'The maximum mark is unknown'],
  ['out of,id,mark\n0,ada,0', 'greater than 0'],
  ['out of,id,mark\n5,ada,6', '"6" is not a mark'],
  ['out of,id,mark\n5,ada,-1', '"-1" is not a mark'],
  ['out of,id,mark\n5,adda,1', /no student "adda". Did you mean "ada".*have left, delete the line/i],
  ['out of,id,mark\n5,Sam,1', 'could be 0012 or cy'],
  ['out of,id,mark\n5,ada,1\n5,ADA,2', 'also listed at m.csv:2'],
  [exam('13,3,,20'), 'not a mark for "a (of 12)"'],
  [exam('1,x,,20'), 'not a mark for "b (of 8)"'],
  [exam('1,0,Missing,20'), /has marks for its questions.*write 0/],
  [exam('1,1,,25'), 'worth 20 marks'],
  [quiz('2,1,1,,4'), 'worth 6 marks'],
])('%j is refused', (text, words) => {
  expect(() => read(text)).toThrow(words);
});

test('only the leading zeros of a number may be missing, and an exact id comes first', () => {
  const find = rowFinderOf(['07', '7', '102', '03a'].map((id) => workOf(id)));
  expect(['7', '12', '3a'].flatMap(find).map(({ id }) => id)).toEqual(['7']);
});

test('the maximum of a question is read as the exam writes it', () => {
  expect(gradeCell(read(`id,${questionTitle('a', 4)},mark,out of,to check\nada,1,,4`)[0])).toBe(25);
});

test("the student gets the examiner's comments, each with its question", () => {
  const questions = ['Run 1', 'Run 2', 'Run 3', 'Run 4'].map((name) => questionTitle(name, 1));
  const head = `id,mark,${questions},Run 3 comment,${commentTitle('Run 1')},${commentTitle('Run 2')},my comment`;
  const [grade] = read(`${head}\nada,2,,,,,Why?,Too  long,,Private`, 4);
  expect(grade?.notes).toEqual(['On Run 1: Too long.', 'On Run 3: Why?']);
});

test('the mark of a row is in the column "mark", unless another is given', () => {
  const table = { shown: 'm.csv', head: ['oral', 'Mark'], rows: [] };
  expect([markIn(table, ['1', '2']), markIn(table, ['1', '2'], 0)]).toEqual(['2', '1']);
});

test('outside a file, an unknown student is refused without advice about a line', () => {
  expect(() => studentAmong('zebedee', students)).toThrow(/^The class has no student "zebedee"\.$/);
});
