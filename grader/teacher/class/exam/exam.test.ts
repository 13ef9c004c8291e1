/** Sets and marks exams on disk. Each flaw is won by one list of moves; `exam.browser.test.ts` has real ones. */

import { readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { zipSync } from 'fflate';
import { beforeEach, expect, test, vi } from 'vitest';
import { contentsOf } from '#dev/commands';
import { winningHandIn } from '#dev/hand-in';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import type { HandIn } from '../../../web/exam/page-data.ts';
import type { ProvenFlaw } from '../../check/flaws.ts';
import { csvOf, readTable } from '../csv.ts';
import { courseWith, termIn, worksheet, write } from '../gradebook/fake-class.fixture.ts';
import { gradeCell } from '../gradebook/grade.ts';
import { readMarks } from '../gradebook/marks.ts';
import { readAssessment } from '../marking/assessment.ts';
import { readEvidence } from '../records/evidence.ts';
import type { StudentExam } from '../records/records.ts';
import { writeRecords } from '../records/store.ts';
import { replaceFiles } from '../results/own-files.ts';
import { flawsWith } from './flaws.fixture.ts';
import type { ExamAnswers } from './kept-answers.ts';
import { markExam } from './mark-exam.ts';
import { type ExamOptions, openExam } from './open-exam.ts';
import { setExam } from './set-exam.ts';

let flaws: ProvenFlaw[] = [];
vi.mock(import('../../check/flaws.ts'), () => ({
  hasExam: (lab: string) => /^0[45]/.test(lab),
  loadFlaws: async () => flaws,
  examWorkerCode: async () => '',
}));
vi.mock(import('../../../web/page/bundle.ts'), () => ({ bundle: async () => '' }));

beforeEach(() => {
  flaws = flawsWith('election');
});

const lab = loadManifest('05-raft-election');
const ROSTER = 'id,name,email\nada,Ada Lovelace,s1@example.invalid\nbob,Bob Kahn,s2@example.invalid\ncy,Cy Young,\n';

async function newExam(roster = ROSTER) {
  const root = courseWith({ 'roster.csv': roster });
  const open = (options?: ExamOptions) => openExam(lab, { out: 'exam', ...options }, { root, cwd: root });
  const { record } = await setExam(open({ roster: 'roster.csv' }), 'the key');
  const examOf = (firstName: string) =>
    record.exams.find(({ name }) => name.toLowerCase().startsWith(firstName)) as StudentExam; // it is on the roster
  const file = join(root, 'exam/marks.csv');
  return {
    root,
    record,
    open,
    ada: winningHandIn(examOf('ada'), record, flaws),
    bob: winningHandIn(examOf('bob'), record, flaws),
    cy: winningHandIn(examOf('cy'), record, flaws),
    read: (path: string) => readFileSync(join(root, 'exam', path), 'utf8'),
    async mark(folder: string, files: Record<string, unknown> = {}, options?: ExamOptions) {
      for (const [name, it] of Object.entries(files))
        write(root, { [`${folder}/${name}`]: typeof it === 'string' ? it : JSON.stringify(it) });
      const { exams, pending, rejected } = await markExam(open(options), folder);
      return {
        rejected: rejected.map(({ label, why }) => `${label}: ${why}`),
        pending: pending.map(({ exam }) => exam.id).sort(),
        remarks: exams.flatMap(({ remarks }) => remarks).join(' '),
      };
    },
    answers: () => readAssessment(join(root, 'exam'), root).questions.flatMap((it) => it.answers),
    /** The cells for run 1, cause 1, run 2 and cause 2. */
    rowOf(id: string) {
      const row = readTable(file, '').rows.find(({ cells }) => cells[0] === id);
      return row?.cells.slice(2, 6).join();
    },
    enter(id: string, values: Record<string, string>) {
      const { head, rows } = readTable(file, '');
      const edit = (cells: readonly string[]) => head.map((it, nth) => values[it.replace(/ \(.*/, '')] ?? cells[nth]);
      write(root, {
        'exam/marks.csv': csvOf([head, ...rows.map(({ cells }) => (cells[0] === id ? edit(cells) : cells))]),
      });
    },
    grades() {
      const column = { name: 'exam 05', file, weight: 1, outOf: undefined };
      return readMarks(column, 'marks.csv', ['ada', 'bob', 'cy'].map(examOf)).map(gradeCell);
    },
  };
}

const blank = { moves: [], cause: '' };
const emptied = (handIn: HandIn): HandIn => ({ ...handIn, answers: [blank, blank] });

test('errors name the labs that have flaws, and the option that is missing or wrong', async () => {
  const { root, open, mark, ada } = await newExam();
  const where = { root, cwd: root };
  expect(() => openExam(loadManifest('00-warm-up'), {}, where)).toThrow('These labs have some: 04, 05.');
  expect(() => openExam(lab, {}, where)).toThrow('--out ../exam-05');
  expect(() => open({ round: 2 })).toThrow('has exam 05, not exam 05 round 2');
  await expect(setExam(open({ out: 'new' }), 'the key')).rejects.toThrow('needs a roster');
  await expect(mark('in', { ada }, { out: 'new' })).rejects.toThrow('No exam has been set');
  await expect(mark('other', { 'notes.txt': '' })).rejects.toThrow('no file in other counts');
});

test('setting it again, with another key and a changed lab, only adds files', async () => {
  const { root, open, read } = await newExam();
  const before = read('students/Ada-Lovelace-ada.html');
  write(root, { 'roster.csv': ROSTER.replace('cy,Cy Young', 'di,Di Cook').replace('ada,', 'new-id,') });
  flaws = flawsWith('renamed');
  const again = await setExam(open(), 'another key');
  expect(again).toMatchObject({ written: [{ id: 'di', seat: 4 }], unlisted: [{ id: 'cy' }], hasChanged: true });
  expect(read('students/Ada-Lovelace-ada.html')).toBe(before);
});

test("no other file costs a student a mark, and only a student's own moves earn one", async () => {
  const { root, mark, rowOf, ada, bob, cy } = await newExam();
  const keyAnswers = flaws.map(({ answer }) => ({ moves: answer, cause: 'From the key.' }));
  const answer = fc.oneof(
    fc.constantFrom(blank, ...ada.answers, ...keyAnswers),
    fc.record({ moves: fc.array(fc.string()), cause: fc.string() }),
  );
  const forged = fc
    .tuple(fc.constantFrom(ada, bob, cy), fc.constantFrom({}, { student: 'ada' }), answer, answer)
    .map(([handIn, edit, ...answers]) => ({ ...handIn, ...edit, answers }));
  const names = fc.constantFrom('a.json', 'z.json', 'ada/x', 'x.zip', 'x_1_2_3_y', 'X_1_assignsubmission_file_y');
  const others = fc.dictionary(names, fc.oneof(forged, forged, fc.jsonValue()));
  const property = fc.asyncProperty(others, async (files) => {
    rmSync(join(root, 'in'), { recursive: true, force: true });
    await mark('in', { ...files, 'own.json': ada });
    expect(rowOf('ada')).toBe('3,,3,');
    expect(`${rowOf('bob')} ${rowOf('cy')}`).not.toContain('3');
  });
  await fc.assert(property, { numRuns: 40 });
});

test('every irregular file is named', async () => {
  const { mark, read, rowOf, ada, bob, cy } = await newExam();
  const { rejected, remarks } = await mark('in', {
    ada,
    again: ada,
    bob: { ...bob, answers: [ada.answers[0], { moves: ['<i>'], cause: '<i>' }] },
    cut: JSON.stringify(cy).slice(0, -9),
    edited: { ...ada, student: 'cy' },
    huge: JSON.stringify(cy).padEnd(3_000_000),
    round: { ...cy, exam: 'exam 05 round 2' },
    unknown: { ...ada, student: '<i>', code: '0' },
  });
  const traced = 'Its moves have the node numbers from the exam of Ada Lovelace (ada).';
  expect(rejected).toEqual([
    'in/cut: It is damaged, or is not a hand-in.',
    'in/edited: It has the id "cy", but it comes from the exam of Ada Lovelace (ada).',
    'in/huge: It is too large to be a hand-in.',
    'in/round: It is for "exam 05 round 2", not for exam 05.',
    `in/unknown: It has the id "<i>", but its code matches no exam that was set here. ${traced}`,
  ]);
  expect(remarks).toContain('2 files have the same answers: in/ada, in/again.');
  expect(remarks).toContain('A run for flaw 1 does not win. Move 1 is not possible.');
  expect(['ada', 'bob', 'cy'].map(rowOf)).toEqual(['3,,3,', ',,,', ',,,']);
  for (const id of ['ada', 'bob'])
    expect(read('marks.csv')).toMatch(new RegExp(`^${id},.*in/bob, from Bob.* node numbers of Ada`, 'm'));
});

const metadata = [1, 2].map((nth) => `submission_${nth}:\n  :submitters:\n  - :email: s${nth}@example.invalid\n`);

test.each([
  ['Moodle', 'Ada Lovelace_1_assignsubmission_file/a.json', 'Bob Kahn_2_assignsubmission_file/a.json'],
  ["Moodle's worksheet", 'Augusta King_1_assignsubmission_file_a.json', 'Bob Kahn_2_assignsubmission_file_a.json'],
  ['Canvas', 'lovelaceada_11_901_a.json', 'kahnbob_LATE_12_902_a.json'],
  ['Gradescope', 'submission_1/a.json', 'submission_2/a.json'],
  ['folders', 'ada/a.json', 'bob/a.json'],
])('with %s, a file counts only if its own student uploaded it', async (platform, fromAda, fromBob) => {
  const { root, mark, rowOf, ada, cy } = await newExam();
  const files = { [fromAda]: Buffer.from(JSON.stringify(ada)), [fromBob]: Buffer.from(JSON.stringify(cy)) };
  if (platform === 'Gradescope') files['submission_metadata.yml'] = Buffer.from(metadata.join(''));
  const participants = ['Augusta King', 'Bob Kahn'].map((name, nth) => ({ name, id: nth + 1 }));
  write(root, { 'export.zip': Buffer.from(zipSync({ wrapper: files })), 'sheet.csv': worksheet(participants) });
  if (platform.endsWith('worksheet')) await mark('export.zip', {}, { roster: 'sheet.csv' });
  const { rejected } = await mark('export.zip');
  expect(rejected).toEqual([
    expect.stringMatching(/Its uploader is .*, but it comes from the exam of Cy Young \(cy\).$/),
  ]);
  expect(['ada', 'bob', 'cy'].map(rowOf)).toEqual(['3,,3,', ',,,', ',,,']);
});

test("a row is pending until it is complete, and a late batch keeps the examiner's entries", async () => {
  const { root, mark, enter, grades, rowOf, ada, bob, cy } = await newExam();
  await mark('in', { ada, bob: emptied(bob) });
  enter('ada', { 'cause 1': '3' });
  expect(grades).toThrow('"3" is not a mark for "cause 1 (of 2)"');
  enter('ada', { 'cause 1': '1,5' });
  expect(grades()).toEqual(['pending', 0, 'pending']);
  enter('ada', { 'run 2': '1', 'cause 2': '0' });
  enter('cy', { mark: 'missing' });
  expect((await mark('in')).remarks).toBe('marks.csv has 1 for "run 2 (of 3)", where Lockstep would give 3.');
  expect(grades()).toEqual([55, 0, 'missing']);

  await mark('late', { bob, cy });
  expect((await mark('in')).remarks).toContain('The hand-in may have changed since this row was filled in.');
  expect(rowOf('bob')).toBe('3,,3,');
  expect(grades()).toEqual([55, 'pending', 'pending']);
  enter('cy', { mark: 'Missing', 'to check': '', 'cause 1': '2', 'cause 2': '2' });
  expect(grades).toThrow('says "missing", but has marks');
  expect((await mark('in')).remarks).toContain('only if you clear "Missing"');
  enter('cy', { mark: '' });
  renameSync(join(root, 'late'), join(root, 'in/late'));
  await expect(mark('in')).rejects.toThrow('late, which is gone');
  await mark('in', {}, { replace: true });
  expect(grades()).toEqual([55, 'pending', 100]);
});

test.each([
  ['changes', flawsWith('renamed')],
  ['is removed', []],
])('if a flaw %s, marks stay, and a run that no longer wins is left to the examiner', async (_, changed) => {
  const { mark, rowOf, ada, bob } = await newExam();
  await mark('in', { ada });
  flaws = changed;
  expect((await mark('late', { bob })).remarks).toContain('has changed since the exam was set');
  expect(['ada', 'bob'].map(rowOf)).toEqual(['3,,3,', ',,,']);
});

test('only the flaws of assigned parts are set, and never those of a bonus part', async () => {
  flaws = flawsWith('election', 'AAAABBCCDD');
  const root = courseWith({ 'roster.csv': ROSTER });
  const set = async (assignments: readonly string[], options: ExamOptions) => {
    const labs = assignments.map((parts) => `  - { lab: 05, weight: 1, parts: [${[...parts]}] }\n`);
    write(root, { 'course.yaml': `results: results\nroster: roster.csv\nlabs:\n${labs.join('')}` });
    const { record } = await setExam(openExam(lab, options, { root, cwd: root }), 'the key');
    const parts = record.versions.flat().map(({ variant }) => variant[0]);
    return `${record.name}: ${parts.sort().join('')}`;
  };
  expect(await set(['ABCD'], {})).toBe('exam 05: AAAABBCC');
  await expect(set(['AB'], {})).rejects.toThrow('whose part C is no longer required');
  expect(await set(['A', 'B'], { out: 'other' })).toBe('exam 05: AAAABB');
  expect(await set(['A', 'BCD'], { part: 'C' })).toBe('exam 05BCD: BBCC');
  await expect(set(['A', 'B'], { part: 'B' })).rejects.toThrow('have 2. The lab has 4 in part A, 2 in part B');
});

test("a newcomer with a classmate's former email address gets their own exam", async () => {
  const { root, open } = await newExam();
  write(root, { 'roster.csv': `${ROSTER.replace('s1@', 'ada@')}di,Di Cook,s1@example.invalid\n` });
  expect((await setExam(open(), 'the key')).written).toMatchObject([{ id: 'di' }]);
});

test("lost records are made again only if they fit the students' files", async () => {
  const { root, open, record } = await newExam();
  writeRecords(join(root, 'exam'), { exam: { ...record, exams: [] } });
  await expect(setExam(open(), 'another key')).rejects.toThrow("is not in the exam's records");
  expect((await setExam(open(), 'the key')).record).toEqual(record);
});

test('marks stay with their students when a spreadsheet sorts the rows and rewrites the numbers', async () => {
  const { root, mark, read, enter, grades, ada, bob, cy } = await newExam('id,name\n007,Ada\n070,Bob\n700,Cy\n');
  await mark('in', { ada, bob });
  const head = `note;${read('marks.csv').trim().split('\r\n')[0]?.replaceAll(',', ';')}`;
  const rows = [';700;Cy;;;;;;10;', 'vague;70;Bob;3;0,5;3;0;;10;', ';7;Ada;3,0;2;3;2;9,5;10;'];
  write(root, { 'exam/marks.csv': [head, ...rows].join('\n') });
  expect(grades()).toEqual([95, 65, 'pending']);
  expect((await mark('late', { cy: emptied(cy) })).remarks).toBe('');
  expect(grades()).toEqual([95, 65, 0]);
  expect(read('marks.csv').match(/Ada|Bob|Cy/g)).toEqual(['Cy', 'Bob', 'Ada']);

  enter('vague', { id: 'a new id' });
  const edited = read('marks.csv');
  await mark('in');
  expect(read('marks.csv').trim()).toBe(edited.trim());
  enter('vague', { id: '7' });
  await expect(mark('in')).rejects.toThrow('Ada is also listed at');
});

test('an early download earns no zeros if a later one is damaged', async () => {
  const { mark, rowOf, ada, bob, cy } = await newExam();
  await mark('in', { a: emptied(ada), b: emptied(bob), c: emptied(cy) });
  const { remarks } = await mark('in', { cut: JSON.stringify(ada).slice(0, -9), 'bob/empty.json': '' });
  expect(remarks).toContain('in/cut may be theirs');
  expect(['ada', 'bob', 'cy'].map(rowOf)).toEqual([',,,', ',,,', '0,0,0,0']);
});

test('the zeros of an interrupted first marking do not stand against a later hand-in', async () => {
  const { root, record, mark, grades, ada } = await newExam();
  await mark('in', { early: emptied(ada) });
  writeRecords(join(root, 'exam'), { exam: record });
  await mark('in', { ada });
  expect(grades()[0]).toBe('pending');
});

test('a flood of runs is left to the examiner', async () => {
  const { mark, rowOf, ada } = await newExam();
  const flood = Array.from({ length: 10 }, (_, nth) => ({ ...ada, answers: [{ ...blank, moves: [`${nth}`] }, blank] }));
  await mark('in', { ...Object.fromEntries(flood.entries()), last: ada });
  expect(rowOf('ada')).toBe(',,3,');
});

test('a changed sentence needs another look, and a cause of only spaces earns nothing', async () => {
  const { mark, enter, grades, rowOf, ada, bob } = await newExam();
  const withCause = (it: HandIn, cause: string) => ({ ...it, answers: it.answers.map((own) => ({ ...own, cause })) });
  await mark('in', { ada, bob: withCause(bob, ' \n') });
  enter('ada', { 'cause 1': '0', 'cause 2': '0' });
  await mark('in', { copy: ada, early: { ...ada, answers: [ada.answers[0], blank] } });
  expect(grades()).toEqual([60, 60, 'pending']);
  await mark('in', { better: withCause(ada, 'A better cause.') });
  expect([rowOf('ada'), grades()[0]]).toEqual(['3,0,3,0', 'pending']);
});

test('a deleted row returns only with a hand-in, and a renamed column is refused', async () => {
  const { root, mark, read, grades, rowOf, ada, bob } = await newExam();
  await mark('in', { ada: emptied(ada), bob });
  write(root, { 'exam/marks.csv': read('marks.csv').replace(/^(bob|cy),.*/gm, '') });
  await mark('in');
  expect(['bob', 'cy'].map(rowOf)).toEqual(['3,,3,', undefined]);
  write(root, { 'exam/marks.csv': read('marks.csv').replace('cause 2 (of 2)', 'why') });
  expect(grades).toThrow('Was a column renamed?');
  await expect(mark('in')).rejects.toThrow('the column "cause 2 (of 2)" is missing');
});

test('an exam counts before any lab is graded, for the students on the roster', async () => {
  const { root, mark, enter, ada } = await newExam();
  const course = `results: results
labs: [{ lab: 05, weight: 1 }]
marks: [{ name: exam 05, weight: 1, file: exam/marks.csv }]`;
  await mark('in', { ada });
  enter('ada', { 'cause 1': '2', 'cause 2': '1' });
  write(root, { 'course.yaml': course });
  expect(() => termIn(root, 'results')).toThrow(/set "roster".*class 05 SUBMISSIONS/);
  write(root, { 'course.yaml': `${course}\nroster: roster.csv` });
  expect(() => termIn(root, 'mistyped')).toThrow('No lab has results in mistyped');
  expect(termIn(root, 'results')).toMatchObject({
    rows: [{ id: 'ada', total: 90 }, { total: undefined }, { total: undefined }],
    ungraded: ['lab 05'],
    pendingIn: ['exam/marks.csv'],
  });
});

test('a later win replaces a zero even if the causes are the same, and the row then needs a check', async () => {
  const { mark, enter, rowOf, ada } = await newExam();
  await mark('in', { early: { ...ada, answers: ada.answers.map((it) => ({ ...it, moves: [] })) } });
  enter('ada', { 'cause 1': '1', 'cause 2': '2' });
  expect((await mark('in')).pending).toEqual(['bob', 'cy']);
  const { pending } = await mark('late', { ada });
  expect(rowOf('ada')).toBe('3,1,3,2');
  expect(pending).toEqual(['ada', 'bob', 'cy']);
});

test('a byte order mark does no harm, and a file that lacks an answer earns no zeros', async () => {
  const { mark, rowOf, ada, bob, cy } = await newExam();
  await mark('in', { ada: `\uFEFF${JSON.stringify(ada)}`, bob: { ...bob, answers: bob.answers.slice(0, 1) }, cy });
  expect(['ada', 'bob'].map(rowOf)).toEqual(['3,,3,', ',,,']);
});

test('the examiner sees the causes from all files, whose order does not matter', async () => {
  const { mark, answers, enter, grades, ada } = await newExam();
  const withCause = (cause: string) => ({ ...ada, answers: [{ ...blank, cause }, blank] });
  const draft = withCause('A draft.');
  const final = withCause('Final.');
  await mark('in', { a: draft, b: final });
  expect(answers().flatMap(({ texts }) => texts)).toEqual(['A draft.', 'Final.']);
  enter('ada', { 'cause 1': '2' });
  await mark('in', { a: final, b: draft });
  expect(grades()[0]).toBe(20);
});

test('a file does not count if somebody without an exam uploaded it', async () => {
  const { mark, rowOf, ada, bob } = await newExam();
  await mark('in', { 'lovelaceada_11_901_a.json': ada, 'strangersam_12_902_a.json': bob });
  expect(['ada', 'bob'].map(rowOf)).toEqual(['3,,3,', ',,,']);
});

test("a student's file has their own code, numbers and flaws, and nothing from the key", async () => {
  flaws = flaws.map((it, nth) => ({ ...it, flaw: `Flaw number ${nth}.` }));
  const { record, read } = await newExam();
  for (const exam of record.exams) {
    const page = read(`students/${exam.file}.html`);
    const version = (exam.seat - 1) % record.versions.length;
    expect(page.match(/Flaw number \d\./g)).toEqual(record.versions[version]?.map(({ flaw }) => flaw));
    expect(record.exams.filter(({ code }) => page.includes(code))).toEqual([exam]);
    expect(page).toContain(JSON.stringify(exam.numbers));
    expect(page).not.toMatch(/The cause\.|fire s1|"A-\d"/);
    expect(read('seating.csv')).toContain(`${exam.seat},${exam.name},${exam.id},${'AB'[version]},`);
  }
  expect(read('key.html')).toContain('The cause.');
});

test('the flaws are paired by the course key, and a resit has other flaws than the first round', async () => {
  flaws = flawsWith('election', 'AAAAAAAA');
  const { open } = await newExam('id,name\nada,Ada\nbob,Bob\ncy,Cy\n4\n5\n6');
  const set = async (out: string, key: string, round = 1) =>
    (await setExam(open({ out, round, roster: 'roster.csv' }), key)).record;
  const first = await set('exam-05', 'the key');
  expect((await set('other', 'another key')).versions).not.toEqual(first.versions);
  const resit = await set('exam-05-round-2', 'the key', 2);
  const seen = [first, resit].flatMap(({ exams, versions }) =>
    exams.flatMap(({ id, seat }) => versions[(seat - 1) % versions.length]?.map(({ variant }) => `${id} ${variant}`)),
  );
  expect(seen).toEqual([...new Set(seen)]);
});

test("a roster without lasting ids is refused, and so are hand-ins that include the exam's own folder", async () => {
  const { root, open, mark } = await newExam();
  const before = contentsOf(join(root, 'exam'));
  write(root, { 'sheet.csv': worksheet([{ id: 1, name: 'Ada' }]).replace('s1@example.invalid', '') });
  await expect(setExam(open({ roster: 'sheet.csv' }), 'the key')).rejects.toThrow('participant numbers');
  await expect(mark('exam')).rejects.toThrow('is inside the submissions folder');
  expect(contentsOf(join(root, 'exam'))).toEqual(before);
});

test('every key and every set of answers that is replaced is kept, as evidence for appeals', async () => {
  const { root, open, mark, read, ada, bob, cy } = await newExam();
  const replaced = [read('key.html'), 'The marking page of version 1.0.'];
  replaceFiles(join(root, 'exam'), new Map([['marking.html', replaced[1] ?? '']]));
  await mark('in', { ada });
  await mark('in');
  await mark('late', { bob });
  await mark('other', { cy }, { replace: true });
  flaws = flaws.map((it) => ({ ...it, cause: 'Another cause.' }));
  await setExam(open(), 'the key');
  const kept = Object.keys(contentsOf(join(root, 'exam/earlier'))).map((name) => read(`earlier/${name}`));
  expect(kept.sort()).toEqual(replaced.sort());
  const handedIn = open().record?.answers?.map((hash) => {
    const exams = readEvidence<ExamAnswers>(join(root, 'exam'), hash)?.exams ?? [];
    return exams.flatMap(({ exam, files }) => (files.length > 0 ? exam.id : [])).sort();
  });
  expect(handedIn).toEqual([['ada'], ['ada', 'bob'], ['cy']]);
});

test('setting or marking it again passes the remembered options on to the next run', async () => {
  const { root, open, mark, ada } = await newExam();
  write(root, { 'uploaders.csv': ROSTER });
  await mark('in', { 'ada/a.json': ada }, { roster: 'uploaders.csv', layout: 'folders' });
  await mark('in');
  await setExam(open(), 'the key');
  expect(open().record).toMatchObject({
    roster: join('..', 'roster.csv'),
    batches: [{ path: join('..', 'in'), roster: join('..', 'uploaders.csv'), layout: 'folders' }],
  });
});
