/** The term's table, from saved work. `term.test.ts` starts from the uploads. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { courseOf, type Files } from '#dev/tiny-course';
import { refusalOf } from '#dev/transcript';
import { writeFile } from '../../../student/hand-in/files.ts';
import type { CourseFile } from '../../course/course-file.ts';
import { RECORDS, writeRecords } from '../records/store.ts';
import { recordGrades, recordPlaceIn } from './record.ts';
import { saveClass } from './saved.fixture.ts';
import { termOf } from './term.ts';
import { termExports } from './term-exports.ts';
import { writeGradebook } from './term-table.ts';
import { adjustmentsFile, afterDue, assignmentNamed, courseFileWith, late, scoreOf, workOf } from './work.fixture.ts';

const first = assignmentNamed('00');

function newTerm(files: Files = {}) {
  const results = courseOf(files);
  const column = (name: string, weight = 1) => ({ name, weight, file: join(results, `${name}.csv`), outOf: 10 });
  const term = (changes: Partial<CourseFile> = {}) =>
    termOf([results], courseFileWith({ results, marks: [column('exam')], ...changes }), results);
  return {
    results,
    column,
    term,
    giveAda: (points: number) => saveClass(results, first, [workOf('ada', { score: scoreOf(points) })]),
    save: (name = 'all.csv', allowLower?: boolean) => writeGradebook(join(results, name), name, term(), allowLower),
    linesOf: (name: string) => readFileSync(join(results, name), 'utf8').trimEnd().split('\r\n'),
  };
}

test('the total is the weighted mean of what counts, once all of that is known', () => {
  const { results, column, term, linesOf } = newTerm({
    'adjustments.csv': adjustmentsFile('0,bob,excuse,,Ill', '0,bob,comment,Get well,'),
    'practice.csv': 'id,mark\nada@x,1',
  });
  const second = assignmentNamed('01B', { weight: 3, parts: ['B'] });
  saveClass(results, first, [
    workOf('di'),
    workOf('cy', { score: 'missing' }),
    workOf('bob'),
    workOf('ada', { aliases: ['ada@x'], score: scoreOf(100, 20) }),
  ]);
  saveClass(results, second, [
    workOf('ada'),
    workOf('bob', { submitted: afterDue(1) }),
    workOf('cy'),
    workOf('di', { isLate: true }),
    workOf('ed'),
  ]);
  const whole = term({
    assignments: [first, second, assignmentNamed('02'), assignmentNamed('03', { weight: 0 })],
    marks: [column('practice', 0), column('exam'), column('survey', 0)],
    late: { ...late, freeDays: 2 },
  });
  expect(whole).toMatchObject({
    columns: [{ id: '00-warm-up A' }, { id: '01-lab B' }, { id: 'practice' }],
    ungraded: ['lab 02', 'exam (exam.csv)'],
    pendingIn: [join('01B', 'review.txt'), 'practice.csv'],
    stale: ['lab 00', 'lab 01B'],
  });
  writeGradebook(join(results, 'all.csv'), 'all.csv', whole);
  expect(linesOf('all.csv')).toEqual([
    '\ufeffname,id,lab 00 (25 %),lab 01B (75 %),practice (0 %),total,bonus,free late days left,notes',
    'ADA,ada,100,80,10,85,5,2,',
    expect.stringMatching(
      /^BOB,bob,excused,80,pending,80,0,1,"Lab 00: Excused.*Ill. Comment: Get well. Lab 01B: Handed/,
    ),
    'CY,cy,missing,80,pending,60,0,2,',
    'DI,di,80,pending,pending,,,,',
    'ED,ed,unlisted,80,pending,,,2,',
  ]);
});

test('there is no total if nothing counts, and without a course file every lab does', () => {
  const { results, term, giveAda } = newTerm();
  giveAda(70);
  expect(term({ assignments: [{ ...first, weight: 0 }] })).toMatchObject({
    columns: [{ percent: 0 }],
    rows: [{ total: undefined }],
  });
  expect(termOf([results], undefined, results)).toMatchObject({
    rows: [{ total: 70 }],
    stale: [],
    ungraded: [],
    inputs: [join(results, '00/adjustments.csv')],
  });
});

test('before any lab is graded, marks need the roster', () => {
  const { results, column, term } = newTerm({ 'exam.csv': 'id,mark\nada,5\nbob,6', 'roster.csv': 'id\nbob\nada' });
  const roster = join(results, 'roster.csv');
  expect(term({ roster, marks: [column('exam'), column('oral')] }).rows.map(({ total }) => total)).toEqual([50, 60]);
  expect(() => term()).toThrow(/set "roster".*class 00 SUBMISSIONS/);
  expect(() => term({ roster, marks: [column('oral')] })).toThrow(/^No lab has results in \S+ To grade/);
  expect(() => termOf([join(results, 'a'), join(results, 'b')], undefined, results)).toThrow(/in a, b\..*class LAB/);
});

test('no export replaces another, and Moodle gets ids unless every student has an email address', () => {
  const marks = 'id,mark\nada@x,5\nbob,6';
  const { results, column, term } = newTerm({ 'total.csv': marks, 'a b.csv': marks, 'a-b.csv': marks });
  saveClass(results, first, [workOf('ada', { aliases: ['ada@x'] }), workOf('bob')]);
  const whole = term({ marks: ['total', 'a b', 'a-b'].map((name) => column(name)) });
  const files = termExports({ ...whole, platforms: ['moodle', 'canvas'] }, 'gradebook.csv');
  expect([...files.keys()]).toEqual(
    ['moodle', 'canvas'].flatMap((it) =>
      ['total-2', 'a-b', 'a-b-2', 'total'].map((name) => `exports/${it}-${name}.csv`),
    ),
  );
  expect(files.get('exports/moodle-a-b.csv')).toBe(
    'ID number,Full name,a b,a b (feedback)\r\nada,ADA,50,\r\nbob,BOB,60,\r\n',
  );
  expect(files.get('exports/canvas-a-b.csv'), 'nobody is known to be on Canvas').toMatch(/Possible,+100\r\n$/);
});

test('a grade falls only on request, and both histories show it', () => {
  const { giveAda, save, linesOf } = newTerm();
  giveAda(90);
  save();
  giveAda(30);
  expect(refusalOf(save)).toMatch(/1 recorded grade.*from 90 to 30/s);
  expect(linesOf('all.csv')).toEqual(['\ufeffname,id,lab 00 (100 %),total,bonus,notes', 'ADA,ada,90,90,0,']);
  save('all.csv', true);
  for (const name of ['all-history.csv', '00/history.csv']) expect(linesOf(name)[2]).toContain('ada,lab 00,90,30');
});

test('it accepts a grade that `class` has lowered, but not the loss of a folder or of marks', () => {
  const { results, term, giveAda, save } = newTerm({ 'exam.csv': 'id,mark\nada,5' });
  giveAda(90);
  save();
  giveAda(30);
  for (const [out, grades] of term().classes) recordGrades(recordPlaceIn(out), grades);
  save();
  for (const name of ['00', 'exam.csv']) rmSync(join(results, name), { recursive: true });
  giveAda(20);
  expect(refusalOf(save)).toMatch(/lab 00: from 30 to 20.*exam: from 50 to unlisted/s);
});

test('the table replaces only an earlier table', () => {
  const { results, giveAda, save } = newTerm({ 'mine.csv': 'mine' });
  const expectRefusal = (name: string) => expect(() => save(name), name).toThrow('is not a table');
  giveAda(90);
  for (const name of ['mine.csv', 'exam.csv', 'adjustments.csv', RECORDS]) expectRefusal(name);
  for (const name of ['all.csv', 'other.txt', 'other.txt']) save(name);
  writeFile(join(results, 'all.xlsx'), 'mine');
  for (const name of ['all.xlsx', 'all-history.csv']) expectRefusal(name);
  writeRecords(results, { written: undefined });
  save();
});
