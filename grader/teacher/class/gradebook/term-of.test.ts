/** The term's table, from saved work. `term.test.ts` starts from the uploads. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { courseOf, type Files } from '#dev/tiny-course';
import { refusalOf } from '#dev/transcript';
import { writeFile } from '../../../student/hand-in/files.ts';
import type { CourseFile } from '../../course/course-file.ts';
import { readTable } from '../csv.ts';
import type { ExamRecord, Saved, SavedStudent } from '../records/records.ts';
import { RECORDS, writeRecords } from '../records/store.ts';
import { recordedAt, recordGrades, recordPlaceIn } from './record.ts';
import { saveClass } from './saved.fixture.ts';
import { savedIn } from './saved.ts';
import {
  assessmentsOfTerm,
  awaitsRegrade,
  foldersOfTerm,
  labNamed,
  labsSoFar,
  studentNamed,
  type Term,
  termOf,
  termSoFar,
} from './term.ts';
import { termExports } from './term-exports.ts';
import { isTableStale, tablePathOf, writeGradebook } from './term-table.ts';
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
    adjust: (...lines: string[]) => writeFile(join(results, 'adjustments.csv'), adjustmentsFile(...lines)),
    /** Adds to what `saveClass` has saved. `byId`: further fields for these students. */
    amend(name: string, changes: Partial<Saved>, byId: Record<string, Partial<SavedStudent>> = {}) {
      const saved = savedIn(join(results, name)) as Saved;
      const students = saved.students.map((it) => ({ ...it, ...byId[it.work.id] }));
      writeRecords(join(results, name), { work: { ...saved, ...changes, students } });
    },
  };
}

const sourceOf = (folders: string[], course?: CourseFile) => ({ folders, isTyped: true, course, cwd: '/' });
const waitingIn = ({ rows, labs }: Term) =>
  rows.filter((row) => labs.some((lab) => awaitsRegrade(row, lab))).map(({ id }) => id);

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

test('the table is stale until it and all its exports have the current grades', () => {
  const { results, term, giveAda, save, amend } = newTerm();
  const isStale = () => isTableStale(join(results, 'all.csv'), term());
  giveAda(80);
  expect(isStale()).toBe(true);
  save();
  expect(isStale()).toBe(false);
  giveAda(90);
  expect(isStale()).toBe(true);
  save();
  amend('00', { platform: 'moodle' });
  expect(isStale(), 'an export is missing').toBe(true);
});

test("an export that is no longer needed is removed, but not another table's", () => {
  const { results, giveAda, save, amend } = newTerm();
  const files = ['all-exports/moodle-total.csv', 'exports/moodle-total.csv', 'gradebook.csv'];
  const existing = () => files.filter((it) => existsSync(join(results, it)));
  giveAda(80);
  amend('00', { platform: 'moodle' });
  for (const name of ['gradebook.csv', 'all.csv']) save(name);
  expect(existing()).toEqual(files);
  amend('00', { platform: 'canvas' });
  save();
  expect(existing()).toEqual(files.slice(1));
});

test("the table goes into a folder with several labs' results, or else next to the first folder", () => {
  const root = courseOf({});
  const both = join(root, 'both');
  const single = join(root, 'single');
  for (const name of ['00', '01']) saveClass(both, assignmentNamed(name), []);
  saveClass(single, first, []);
  expect(tablePathOf(sourceOf([both]))).toBe(join(both, 'gradebook.csv'));
  expect(tablePathOf(sourceOf([join(both, '00')]))).toBe(join(both, 'gradebook.csv'));
  expect(tablePathOf(sourceOf([single]))).toBe(join(root, 'gradebook.csv'));
  expect(tablePathOf(sourceOf([both, single]))).toBe(join(root, 'gradebook.csv'));
  expect(tablePathOf({ ...sourceOf([single]), isTyped: false }), "the course's").toBe(join(single, 'gradebook.csv'));
});

test('a note starts with the title of its column, which keeps its spelling unless it is a lab', () => {
  const { results, column, term, giveAda, linesOf } = newTerm({
    'collab.csv': 'id,mark,essay (of 10),essay comment\nada,5,5,Brief',
  });
  giveAda(80);
  writeGradebook(join(results, 'all.csv'), 'all.csv', term({ marks: [column('collab')] }));
  expect(linesOf('all.csv')[1]).toBe('ADA,ada,80,50,65,0,collab: On essay: Brief.');
});

test("the term has its labs' platforms, unless the ids are participant numbers, and the latest keys for Canvas", () => {
  const { results, term, amend } = newTerm();
  const assignments = ['00', '01', '02', '03'].map((name) => assignmentNamed(name));
  saveClass(results, first, [workOf('ada')], false);
  amend('00', { platform: 'moodle' });
  expect(term().platforms).toEqual([]);
  for (const it of assignments) saveClass(results, it, [workOf('ada'), workOf('bob')]);
  amend('00', { platform: 'canvas' }, { ada: { canvasKeys: ['old'] } });
  amend('01', { platform: 'canvas' }, { ada: { canvasKeys: ['new'] } });
  amend('02', { platform: 'moodle' });
  expect(term({ assignments })).toMatchObject({
    platforms: ['canvas', 'moodle'],
    rows: [{ canvasKeys: ['new'] }, { canvasKeys: undefined }],
  });
});

test('before any lab is graded, the roster says which platform gets the marks', () => {
  const { results, term } = newTerm({
    'exam.csv': 'id,mark\nAda,5',
    'canvas.csv': 'Student,ID,SIS User ID,SIS Login ID,Section\nAda,7,s7,ada,One',
    'moodle.csv':
      'Identifier,Full name,Email address,Status,Grade,Maximum Grade,Grade can be changed,' +
      'Last modified (submission),Last modified (grade)\nParticipant 7,Ada,ada@x,No submission,,100,Yes,-,-',
    'plain.csv': 'id\nAda',
  });
  const withRoster = (name: string) => term({ roster: join(results, name) });
  expect(withRoster('canvas.csv')).toMatchObject({
    platforms: ['canvas'],
    rows: [{ canvasKeys: ['Ada', '7', 's7', 'ada', 'One'] }],
  });
  expect(withRoster('moodle.csv')).toMatchObject({ platforms: ['moodle'], rows: [{ canvasKeys: undefined }] });
  expect(withRoster('plain.csv')).toMatchObject({ platforms: [], rows: [{ canvasKeys: undefined }] });
});

test('dismissing an upload, or undoing that, makes the lab stale, and those without an upload await a regrade', () => {
  const { results, term, adjust, amend } = newTerm();
  const state = () => ({ stale: term().stale, waiting: waitingIn(term()) });
  saveClass(results, first, [workOf('ada')]);
  adjust('0,nobody,upload,stray.zip,Spam');
  expect(state()).toEqual({ stale: ['lab 00'], waiting: [] });
  saveClass(results, first, [workOf('ada'), workOf('bob', { score: 'missing', upload: undefined })]);
  expect(state()).toEqual({ stale: ['lab 00'], waiting: ['bob'] });
  amend('00', { dismissed: ['stray.zip'] });
  expect(state()).toEqual({ stale: [], waiting: [] });
  adjust();
  expect(state()).toEqual({ stale: ['lab 00'], waiting: ['bob'] });
});

test('a student awaits a regrade until `class` has seen which upload was chosen', () => {
  const { results, term, adjust, amend } = newTerm();
  saveClass(results, first, [workOf('ada'), workOf('bob')]);
  adjust('0,ada,upload,new.zip,Asked');
  expect(waitingIn(term()), 'version 1.0 did not save the choice').toEqual([]);
  amend('00', { review: 'hash' });
  expect(waitingIn(term())).toEqual(['ada']);
  amend('00', {}, { ada: { claim: 'new.zip' } });
  expect(waitingIn(term())).toEqual([]);
  adjust();
  expect(waitingIn(term())).toEqual(['ada']);
  expect(term().stale).toEqual(['lab 00']);
});

test("a grade that awaits a regrade stays as it was in the lab's record, while the others change", () => {
  const { results, term, adjust, amend } = newTerm();
  const second = assignmentNamed('01');
  const save = () => writeGradebook(join(results, 'all.csv'), 'all.csv', term({ assignments: [first, second] }));
  saveClass(results, first, [workOf('ada'), workOf('bob')]);
  saveClass(results, second, [workOf('cy')]);
  amend('00', { review: 'hash' });
  save();
  adjust('0,ada,upload,new.zip,Asked', '0,cy,upload,cy.zip,Joined late', '0,*,points,+5,Unclear task');
  save();
  const recorded = recordedAt(recordPlaceIn(join(results, '00')));
  expect(recorded.map(({ work, grade }) => `${work.id} ${grade.points}`)).toEqual(['ada 80', 'bob 85']);
});

test('the term so far leaves out a lab whose first grading has not finished, and can try out an edit', () => {
  const { results, giveAda } = newTerm();
  const course = courseFileWith({ results, assignments: [first, assignmentNamed('01')] });
  const source = sourceOf([results], course);
  giveAda(80);
  writeRecords(join(results, '01'), { grading: { lab: '01-lab', key: '', sameSeeds: true } });
  expect(() => termOf([results], course, results)).toThrow('The grading in 01 did not finish.');
  expect(termSoFar(source)).toMatchObject({ ungraded: ['lab 01'], rows: [{ total: 80 }] });
  expect(labsSoFar(source).map(({ assignment }) => assignment)).toEqual([first]);
  const draft = join(courseOf({ 'draft.csv': adjustmentsFile('0,ada,override,95,Appeal') }), 'draft.csv');
  const edited = { file: join(results, 'adjustments.csv'), table: readTable(draft, 'draft.csv') };
  expect(termSoFar(source, edited).rows).toMatchObject([{ total: 95 }]);
});

test('a student is found by the exact id first, and otherwise by name', () => {
  const { results, term } = newTerm();
  saveClass(results, first, [workOf('ada', { name: 'Ada King' }), workOf('Ada'), workOf('b7', { name: 'Bob' })]);
  const whole = term();
  expect(['ada', 'Ada', 'bob'].map((word) => studentNamed(word, whole).id)).toEqual(['ada', 'Ada', 'b7']);
  expect(() => studentNamed('zoe', whole)).toThrow('The class has no student "zoe".');
});

test('a lab is found by its name, its number or its id, and a refusal lists those that have results', () => {
  const { results, term } = newTerm();
  const assignments = [first, assignmentNamed('09B', { parts: ['B'] }), assignmentNamed('10')];
  for (const it of assignments) saveClass(results, it, []);
  const { labs } = term({ assignments });
  const names = ['00', '0', '00-warm-up', '9b', '09B', '10'].map((word) => labNamed(word, labs).assignment.name);
  expect(names).toEqual(['00', '00', '00', '09B', '09B', '10']);
  expect(() => labNamed('1', labs)).toThrow('There are no results for lab "1". These labs have some: 00, 09B, 10.');
  expect(() => labNamed('1', [])).toThrow('These labs have some: none.');
});

test("recording the term locks each lab's folder, and the course's results if there is a course file", () => {
  const { results, giveAda } = newTerm();
  giveAda(80);
  expect(foldersOfTerm(sourceOf([results]))).toEqual([join(results, '00')]);
  expect(foldersOfTerm(sourceOf([results], courseFileWith({ results })))).toEqual([results, join(results, '00')]);
});

test("the term's quizzes and exams are those among the results, and those elsewhere that the course counts", () => {
  const { results, column, giveAda } = newTerm();
  const elsewhere = courseOf({ 'oral/marks.csv': 'id,mark' });
  const folders = [join(results, 'quiz-1'), join(elsewhere, 'quiz-2'), join(elsewhere, 'exam')] as const;
  const exam: ExamRecord = { name: 'exam', material: '', versions: [], exams: [], batches: [], marked: [] };
  giveAda(80);
  for (const folder of folders.slice(0, 2)) writeRecords(folder, { quiz: { name: 'quiz', codes: [] } });
  writeRecords(folders[2], { exam });
  const marks = [...folders, join(elsewhere, 'oral')].map((it) => ({ ...column(it), file: join(it, 'marks.csv') }));
  expect(assessmentsOfTerm(sourceOf([results]))).toEqual([folders[0]]);
  expect(assessmentsOfTerm(sourceOf([results], courseFileWith({ results, marks })))).toEqual(folders);
});
