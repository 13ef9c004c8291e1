/** Marking exams and quizzes. Each flaw is won by one list of moves; `desk.browser.test.ts` has real ones. */
import '../class/quiz/fake-quiz.fixture.ts';
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import fc from 'fast-check';
import { unzipSync } from 'fflate';
import { describe, expect, test, vi } from 'vitest';
import { losingPowerAtEveryWrite } from '#dev/failing-writes';
import { winningHandIn } from '#dev/hand-in';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import type { Marking, RubricItem } from '../../web/desk/api.ts';
import type { HandIn } from '../../web/exam/page-data.ts';
import { flawsWith } from '../class/exam/flaws.fixture.ts';
import { markExam } from '../class/exam/mark-exam.ts';
import { openExam } from '../class/exam/open-exam.ts';
import { setExam } from '../class/exam/set-exam.ts';
import { courseWith, graded, termIn, uploads, write } from '../class/gradebook/fake-class.fixture.ts';
import { quizzed } from '../class/quiz/fake-quiz.fixture.ts';
import { Conflict } from '../class/records/lock.ts';
import { readRecords } from '../class/records/store.ts';
import { deskAt } from './desk.fixture.ts';

vi.mock(import('../check/flaws.ts'), () => ({
  hasExam: () => true,
  loadFlaws: async () => flawsWith('election'),
  examWorkerCode: async () => '',
}));
vi.mock(import('../../web/page/bundle.ts'), () => ({ bundle: async () => '' }));

const assessment = join('results', 'exam-05');
const blank = { moves: [], cause: '' };
const SENTENCE = 'It forgets its vote when it restarts, and so it votes twice';

/** `handIns` and `ids` are in the order of the seats, so the first and the third have the same version. */
async function newExam() {
  const root = courseWith({
    'course.yaml': 'results: results\nroster: roster.csv\nlabs: [{ lab: 05, weight: 1 }]',
    'roster.csv': 'id,name\nxq1,Ada Lovelace\nxq2,Bob Kahn\nxq3,Cy Young\nxq4,Di Cook\n',
  });
  const open = () => openExam(loadManifest('05-raft-election'), {}, { root, cwd: root });
  const { record } = await setExam(open(), 'the key');
  const exams = record.exams.toSorted((a, b) => a.seat - b.seat);
  const handIns = exams.map((it) => winningHandIn(it, record, flawsWith('election'))) as [
    HandIn,
    HandIn,
    HandIn,
    HandIn,
  ];
  const desk = deskAt(root);
  const addressOf = (nth: number) => ({
    assessment,
    question: desk.assessment({ assessment }).questions[nth]?.id ?? '',
  });
  return {
    root,
    desk,
    exams,
    handIns,
    addressOf,
    rowOf: ({ student }: HandIn) => desk.assessment({ assessment }).rows.find(({ id }) => id === student),
    read: (path: string) => readFileSync(join(root, assessment, path), 'utf8'),
    async handIn(files: Record<string, unknown>, folder = 'in') {
      for (const [name, it] of Object.entries(files))
        write(root, { [`${folder}/${name}`]: typeof it === 'string' ? it : JSON.stringify(it) });
      await markExam(open(), folder);
    },
    /** Gives it to every answer to that question. */
    markAll: (nth: number, to: Marking) =>
      desk.mark({ ...addressOf(nth), answers: desk.question(addressOf(nth)).answers, to }),
  };
}

const withFirst = (it: HandIn, answer: Partial<HandIn['answers'][number]>): HandIn => ({
  ...it,
  answers: [{ ...blank, ...answer }, blank],
});

test('a run that is one move short is shown, and can earn partial credit', async () => {
  const { desk, handIns, handIn, addressOf, markAll, rowOf } = await newExam();
  const [first] = handIns;
  const [start = ''] = first.answers[0]?.moves ?? [];
  await handIn({ a: withFirst(first, { history: ['wrong', 0, start] }) });
  const [answer] = desk.question(addressOf(0)).answers;
  const address = { ...addressOf(0), answer: answer?.key ?? '' };
  expect([answer?.mark, desk.attempts(address).map(({ moves }) => moves)]).toEqual(['', [['wrong'], [start]]]);
  expect(await desk.position({ ...address, moves: [start] })).toMatchObject({ moves: [start] });
  await markAll(0, { mark: '1,5', comment: 'Close.' });
  expect(rowOf(first)).toMatchObject({ result: '1.5', remarks: [] });
});

test('nothing that a student did is discarded, and a remark is on the row of everyone whom it concerns', async () => {
  const { root, desk, exams, handIns, handIn, rowOf } = await newExam();
  const student = fc.nat(3);
  const file = fc.record({
    owner: student,
    idOf: student,
    movesOf: student,
    hasWon: fc.boolean(),
    isCut: fc.boolean(),
  });
  let round = 0;
  const property = fc.asyncProperty(fc.array(file, { minLength: 1, maxLength: 3 }), async (files) => {
    const folder = `in-${++round}`;
    const texts = files.map(({ owner, idOf, movesOf, hasWon, isCut }, nth) => {
      const { moves = [] } = handIns[movesOf]?.answers[0] ?? {};
      const answer = {
        moves: hasWon ? moves : [],
        history: [...moves, 0, `try ${folder}/${nth}`],
        cause: `cause ${folder}/${nth}`,
      };
      const text = JSON.stringify({ ...withFirst(handIns[owner] as HandIn, answer), student: exams[idOf]?.id });
      return isCut ? text.slice(0, -3) : text;
    });
    await handIn({ ...texts, valid: handIns[0] }, folder);
    const evidence = join(root, assessment, '.kept/evidence');
    const kept = readdirSync(evidence)
      .map((it) => readFileSync(join(evidence, it), 'utf8'))
      .join();
    for (const [nth, { owner, idOf, movesOf, isCut }] of files.entries()) {
      const label = `${folder}/${nth}`;
      expect(kept).toContain(`cause ${label}`);
      expect(kept).toContain(`try ${label}`);
      const isRegular = !isCut && idOf === owner && movesOf === owner;
      const concerned = isCut ? [owner] : [owner, idOf, movesOf];
      for (const it of isRegular ? [] : concerned)
        expect(rowOf(handIns[it] as HandIn)?.remarks.join()).toContain(label);
    }
  });
  await fc.assert(property, { numRuns: 12 });
  const { href = '' } = desk.assessment({ assessment }).rejected[0] ?? {};
  expect(desk.rejectedText(assessment, href.replace(/.*text=/, ''))).toContain('"answers"');
});

test('a damaged file is linked to the student whose name it has', async () => {
  const { exams, handIns, handIn, rowOf } = await newExam();
  await handIn({ a: handIns[0], [`exam-05-${exams[1]?.file} (1).json`]: '{"ex' });
  expect(handIns.map((it) => rowOf(it)?.remarks.join().includes('may be theirs'))).toEqual([false, true, false, false]);
});

test('a forged hand-in cannot make the marking large', async () => {
  const { desk, handIns, handIn, addressOf } = await newExam();
  const history = Array.from({ length: 20_000 }, (_, nth) => (nth % 2 === 0 ? 'move' : 0));
  await handIn({
    a: withFirst(handIns[0], { history, cause: 'x'.repeat(100_000) }),
    b: `"answers"${'\x01'.repeat(100_000)}`,
  });
  const page = desk.question(addressOf(1));
  expect(JSON.stringify([page, desk.assessment({ assessment })]).length).toBeLessThan(10_000);
  expect(desk.attempts({ ...addressOf(1), answer: page.answers[0]?.key ?? '' })).toHaveLength(500);
});

test("a question has nobody's name, and groups the answers that have the same words", async () => {
  const { desk, exams, handIns, handIn, addressOf, rowOf } = await newExam();
  const [first, , third] = handIns;
  await handIn({
    'Ada-Lovelace.json': withFirst(first, { cause: `s${exams[0]?.numbers[1]}: ${SENTENCE}.` }),
    'Cy-Young.json': withFirst(third, { cause: `S${exams[2]?.numbers[1]} - ${SENTENCE.toLowerCase()}!` }),
  });
  const page = desk.question(addressOf(1));
  expect(page.answers.map(({ group }) => group)).toEqual([page.answers[0]?.group, page.answers[0]?.group]);
  expect(JSON.stringify(page)).not.toMatch(/xq\d|Lovelace|Kahn|Young|Cook/);
  expect(rowOf(first)?.remarks).toEqual([expect.stringContaining(`same words as that of ${exams[2]?.name}`)]);
  expect(rowOf(third)?.remarks).toEqual([expect.stringContaining(`same words as that of ${exams[0]?.name}`)]);
});

test.each([
  ['It commits index + 1', 'It commits index - 1'],
  ['It votes if !voted', 'It votes if voted'],
  ['It needs a && b', 'It needs a || b'],
])('"%s" and "%s" are different answers', async (one, other) => {
  const { desk, handIns, handIn, addressOf } = await newExam();
  const [first, , third] = handIns;
  await handIn({ 'a.json': withFirst(first, { cause: one }), 'c.json': withFirst(third, { cause: other }) });
  expect(new Set(desk.question(addressOf(1)).answers.map(({ group }) => group)).size).toBe(2);
});

describe('a mark', () => {
  test('is refused if another tab has marked that answer, or if the answer has been replaced', async () => {
    const { desk, handIns, handIn, addressOf, rowOf } = await newExam();
    await handIn({ a: withFirst(handIns[0], { cause: 'One.' }), c: withFirst(handIns[2], { cause: 'Two.' }) });
    const [one, two] = desk
      .question(addressOf(1))
      .answers.toSorted((a, b) => (String(a.texts) < String(b.texts) ? -1 : 1));
    const give = (answer: typeof one, mark: string) =>
      desk.mark({ ...addressOf(1), answers: answer ? [answer] : [], to: { mark, comment: '' } });
    expect(await Promise.allSettled([give(one, '2'), give(one, '0'), give(two, '3')])).toMatchObject([
      { status: 'fulfilled' },
      { reason: expect.any(Conflict) },
      { reason: { message: '"3" is not a mark. Write a number from 0 to 2.' } },
    ]);
    await handIn({ c: withFirst(handIns[2], { cause: 'Changed.' }) });
    await expect(give(two, '1')).rejects.toThrow(Conflict);
    expect([handIns[0], handIns[2]].map((it) => rowOf(it)?.result)).toEqual(['2', '']);
  });

  test('is on disk when it is confirmed, and a power failure leaves the old one or the new one', async () => {
    const { root, handIns, handIn, markAll, rowOf } = await newExam();
    await handIn({ a: withFirst(handIns[0], { cause: 'One.' }) });
    for await (const { where, isFinished } of losingPowerAtEveryWrite(root, () =>
      markAll(1, { mark: '2', comment: '' }),
    ))
      expect(isFinished ? ['2'] : ['2', ''], where).toContain(rowOf(handIns[0])?.result);
  });

  test("follows its item of the rubric, with the examiner's own words", async () => {
    const { desk, handIns, handIn, addressOf, markAll } = await newExam();
    await handIn({ a: withFirst(handIns[0], { cause: 'One.' }) });
    const { rubric } = desk.question(addressOf(1));
    await markAll(1, { mark: '1', comment: `${rubric[1]?.text} See me.` });
    const edit = (index: number) =>
      desk.editRubric({ ...addressOf(1), rubric, index, item: { points: 1.5, text: 'Half.' } });
    expect((await edit(1)).answers).toMatchObject([{ mark: '1.5', comment: 'Half. See me.' }]);
    await expect(edit(2)).rejects.toThrow(Conflict);
  });
});

test('an edit changes what it names and nothing else, and a refused one changes nothing', async () => {
  const { root, desk, handIns, handIn, addressOf, rowOf } = await newExam();
  const [first, , third] = handIns;
  await handIn({
    a: withFirst(first, { history: ['one'], cause: 'One.' }),
    c: withFirst(third, { history: ['two'], cause: 'Two.' }),
  });
  const questions = { run: addressOf(0), cause: addressOf(1) };
  type Name = keyof typeof questions;
  const everything = () => {
    const { rubrics, ...records } = readRecords(join(root, assessment)) ?? {};
    const parts: Record<string, unknown> = { records };
    for (const [name, address] of Object.entries(questions)) {
      const { rubric, answers } = desk.question(address);
      parts[`${name} rubric`] = rubric;
      for (const [nth, { mark, comment }] of answers.entries()) parts[`${name} ${nth}`] = { mark, comment };
    }
    return parts;
  };
  let before = everything();
  const changesBy = async (edit: Promise<unknown>) => {
    const refusal = await edit.then(
      () => undefined,
      (error: Error) => error.message,
    );
    const after = everything();
    const changes = Object.entries(after).filter(([name, it]) => !isDeepStrictEqual(it, before[name]));
    before = after;
    return { refusal, ...Object.fromEntries(changes) };
  };
  const setItem = (name: Name, index: number, item?: RubricItem) =>
    changesBy(desk.editRubric({ ...questions[name], rubric: desk.question(questions[name]).rubric, index, item }));
  const give = (name: Name, nth: number, to: Marking) =>
    changesBy(
      desk.mark({ ...questions[name], answers: desk.question(questions[name]).answers.slice(nth, nth + 1), to }),
    );

  const [run = [], cause = []] = Object.values(questions).map((it) => desk.question(it).rubric);
  const item = { points: 1, text: 'Half.' };
  const half = { mark: '1', comment: 'Half.' };
  const own = { mark: '1', comment: 'My own words.' };
  expect(await setItem('run', run.length, item)).toEqual({ 'run rubric': [...run, item] });
  expect(await setItem('cause', 1, item)).toEqual({ 'cause rubric': cause.with(1, item) });
  expect(await give('run', 0, half)).toEqual({ 'run 0': half });
  expect(await give('cause', 0, half)).toEqual({ 'cause 0': half });
  expect(await give('cause', 1, own)).toEqual({ 'cause 1': own });
  const more = { points: 1.5, text: 'More.' };
  expect(await setItem('cause', 1, more)).toEqual({
    'cause rubric': cause.with(1, more),
    'cause 0': { mark: '1.5', comment: 'More.' },
  });
  for (const [wrong, refusal] of [
    [{ points: 3, text: 'Too much.' }, 'is not a mark'],
    [{ points: 1, text: ' ' }, 'needs a text'],
    [cause[0], 'already has that item'],
  ] as const)
    expect(await setItem('cause', 1, wrong)).toEqual({ refusal: expect.stringContaining(refusal) });
  expect(await setItem('cause', 1)).toEqual({ 'cause rubric': cause.toSpliced(1, 1) });

  const row = { assessment, id: first.student, version: rowOf(first)?.version ?? '' };
  const other = rowOf(third);
  expect(await changesBy(desk.editRow({ ...row, change: { mark: '7' } }))).toEqual({});
  expect(await changesBy(desk.editRow({ ...row, change: { mark: '8' } }))).toEqual({
    refusal: expect.stringContaining('this row has been changed'),
  });
  expect([rowOf(first)?.result, rowOf(third)]).toEqual(['7', other]);
});

test('before the hand-ins have been read, the desk has the command that reads them', async () => {
  const { desk } = await newExam();
  expect(desk.overview().assessments).toMatchObject([{ problem: expect.stringContaining('quiz 05 --exam HAND-INS') }]);
});

test('feedback has the marks and comments of complete rows, and goes back to the platform', async () => {
  const { root, desk, exams, handIns, handIn, markAll, rowOf, read } = await newExam();
  const [first, second, third] = handIns;
  const upload = `${exams[0]?.name}_7_assignsubmission_file`;
  await handIn({
    [`${upload}/a.json`]: withFirst(first, { cause: `${SENTENCE} <b>` }),
    [`${exams[1]?.name}_8_assignsubmission_file/a.json`]: withFirst(second, { cause: `${SENTENCE} <b>` }),
  });
  await markAll(1, { mark: '1', comment: 'Half of it' });
  const setTotal = (it: HandIn, mark: string) =>
    desk.editRow({ assessment, id: it.student, version: rowOf(it)?.version ?? '', change: { mark } });
  await expect(setTotal(first, 'missing')).rejects.toThrow('has marks for its questions');
  expect(await setTotal(third, 'Excused')).toMatchObject({ incomplete: 2, isStale: true });
  expect(await desk.run({ kind: 'feedback', assessment })).toMatchObject({
    output: 'Wrote the feedback for 2 students.',
  });
  const text = read(`feedback/${exams[0]?.file}/feedback.txt`);
  expect(text).toMatch(/mark is 1 out of 10\..*Cause 1: 1 of 2\.\s+You wrote: It forgets.*Comment: Half of it\./s);
  expect(text).not.toContain(exams[1]?.name);
  expect(read(`feedback/${exams[0]?.file}/feedback.html`)).not.toContain('<b>');
  expect(existsSync(join(root, assessment, `feedback/${exams[1]?.file}`))).toBe(false);
  const archive = unzipSync(readFileSync(join(root, assessment, 'moodle-feedback.zip')));
  expect(Object.keys(archive)).toEqual([expect.stringMatching(`^${upload}.feedback.txt`), expect.any(String)]);
  expect(desk.assessment({ assessment }).isStale).toBe(false);
  await markAll(1, { mark: '2', comment: '' });
  expect(desk.assessment({ assessment }).isStale).toBe(true);
});

test("a quiz is marked by its sheets' ids, and its marks survive a spreadsheet and a new sheet", async () => {
  const root = courseWith({
    'course.yaml': `results: results
labs: [{ lab: 00, weight: 1 }]
marks: [{ name: quiz, weight: 1, file: results/quiz-00/marks.csv }]`,
    ...uploads('lab', { '00771': 90, '00882': 80 }),
  });
  await graded(root, { submissions: 'lab' });
  await quizzed(root, { submissions: 'lab' });
  write(root, { 'results/quiz-00/marks.csv': 'id;name;mark;out of\n771;771;;2\n882;882;;2\n' });
  const desk = deskAt(root);
  const address = { assessment: join('results', 'quiz-00'), question: 'question 1' };
  const answers = desk.question(address).answers.slice(0, 1);
  const key = await desk.keyPage({ ...address, answer: answers[0]?.key ?? '' });
  expect([key.includes('THE ANSWER'), key.includes('00771')]).toEqual([true, false]);
  await desk.mark({ ...address, answers, to: { mark: '1.5', comment: '' } });
  await quizzed(root, { submissions: 'lab' });
  expect(readFileSync(join(root, 'results/quiz-00/marks.csv'), 'utf8')).toContain('771;771;;2;1,5;');
  const cells = () => termIn(root, 'results').rows.map(({ grades }) => grades[1]?.points ?? grades[1]?.status);
  expect(cells()).toEqual([75, 'pending']);
  write(root, uploads('lab', { '00771': 95 }));
  await quizzed(root, { submissions: 'lab' });
  expect(cells()).toEqual(['pending', 'pending']);
  const [{ id = '', version = '', toCheck = '' } = {}] = desk.assessment(address).rows;
  expect(toCheck).toContain('has been replaced');
  await desk.editRow({ ...address, id, version, change: 'checked' });
  expect(cells()).toEqual([75, 'pending']);
  rmSync(join(root, 'lab/00771'), { recursive: true });
  write(root, { 'roster.csv': 'id\n00771\n00882' });
  await quizzed(root, { submissions: 'lab', roster: 'roster.csv', replace: true });
  expect(desk.assessment(address).rows[0]?.toCheck).toContain('removed');
});
