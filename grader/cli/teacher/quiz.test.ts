/** `quiz` from the command line to the files, with made-up questions. `teacher/class/exam/` tests the exam's files. */
import '../../teacher/class/quiz/fake-quiz.fixture.ts';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { testKey } from '#dev/commands';
import { KEY_FILE } from '../../grading/loader/course-key.ts';
import { resolveLab } from '../../grading/loader/labs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { markExam } from '../../teacher/class/exam/mark-exam.ts';
import { setExam } from '../../teacher/class/exam/set-exam.ts';
import { courseWith, graded, uploads, write } from '../../teacher/class/gradebook/fake-class.fixture.ts';
import { versionOf } from '../../teacher/class/grading/version.ts';
import { makeQuiz } from '../../teacher/class/quiz/make-quiz.ts';
import { writeRecords } from '../../teacher/class/records/store.ts';
import type { Context } from '../context.ts';
import { exit } from '../exit.ts';
import { fakeContext, sampleCourse } from '../fakes.fixture.ts';
import { main } from '../main.ts';

vi.mock(import('../../teacher/check/flaws.ts'), () => ({ hasExam: () => true }));
vi.mock(import('../../teacher/class/exam/set-exam.ts'), () => ({ setExam: vi.fn() }));
vi.mock(import('../../teacher/class/exam/mark-exam.ts'), () => ({ markExam: vi.fn() }));

function newCourse() {
  vi.clearAllMocks();
  const root = courseWith({
    'course.yaml': 'results: results\nroster: roster.csv\nlabs: [{ lab: 0, parts: [A], weight: 1 }]',
    'roster.csv': 'id,group\nada,Team\nbob,Team\ncy',
    ...uploads('lab', { Team: 'ours', 'cy/new': 1, 'cy/old': 2, stranger: 3 }),
  });
  const course = async () => ({ ...sampleCourse, root, lab: async (typed: string) => loadManifest(resolveLab(typed)) });
  const run = async (line: string, code: number = exit.ok, changes: Partial<Context> = {}) => {
    const context = fakeContext({ cwd: root, env: { LOCKSTEP_KEY: testKey }, course, ...changes });
    expect(await main(line.split(' '), context), context.terminal.printed).toBe(code);
    return context.terminal.printed.replace(/\s+(! )?/g, ' ');
  };
  return { root, run, read: (path: string) => readFileSync(join(root, 'results/quiz-00', path), 'utf8') };
}

const requests = () => vi.mocked(makeQuiz).mock.calls.map(([request]) => request);

test("a sheet has neither answers nor another student's questions, and needs a program that is certain", async () => {
  const { run, read } = newCourse();
  expect(await run('quiz 00 lab')).toMatch(
    /2 sheets for 3 students. Not counted: 1 upload .*cy: The program could be .*stranger: Not on the roster/,
  );
  const secrets = [...requests().map(({ seed }) => String(seed)), 'THE ANSWER'];
  const shownIn = (path: string) => secrets.map((it) => read(path).includes(it));
  expect(shownIn('sheets/ada.html')).toEqual([true, false, false]);
  expect(shownIn('sheets.html')).toEqual([true, true, false]);
  expect(shownIn('key.html')).toEqual([true, true, true]);
  expect(read('marks.csv').trim().split('\r\n').slice(1)).toEqual(['ada,ada,,2', 'bob,bob,,2', 'cy,cy,,6']);
  expect(requests()[0]?.parts).toEqual(['A']);
});

test('`gradebook` says that a quiz does not count until the course file lists it', async () => {
  const { root, run, read } = newCourse();
  const course = 'results: results\nlabs: [{ lab: 0, weight: 1 }]';
  write(root, { 'course.yaml': course, ...uploads('one', { ada: 70 }) });
  await graded(root, { submissions: 'one' });
  await run('quiz 00 one');
  write(root, { 'results/quiz-00/marks.csv': 'id,mark,out of\nada,1,2' });
  const entry = '{ name: quiz 00, weight: 5, file: "results/quiz-00/marks.csv" }';
  expect(await run('gradebook')).toMatch(new RegExp(`totals leave out quiz 00\\. To count .* - ${entry}`));
  expect(read('feedback/ada/feedback.txt')).toMatch(/Question 1\.\s+We asked: \d+: 70/);
  write(root, { 'course.yaml': `${course}\nmarks: [${entry}]` });
  expect(await run('gradebook')).not.toContain('leave out');
});

test('the questions differ between the members of a group, between rounds and between course keys', async () => {
  const { run } = newCourse();
  await run('quiz 00 lab');
  await run('quiz 00 lab --round 2');
  await run('quiz 00 lab --replace', exit.ok, { env: { LOCKSTEP_KEY: `another-${testKey}` } });
  expect(new Set(requests().map(({ seed }) => seed)).size).toBe(6);
  expect(await run('quiz 00 lab --round 2 --out results/quiz-00', exit.usage)).toContain('contains other files');
});

test('questions are made again only if the program or the lab has changed, and a mark keeps its maximum', async () => {
  const { root, run, read } = newCourse();
  await run('quiz 00 lab');
  await run('quiz 00 lab');
  expect(requests()).toHaveLength(2);
  write(root, {
    ...uploads('lab', { Team: 'better' }),
    'results/quiz-00/marks.csv': 'id,mark,out of\nada,5,6\nbob,,6',
  });
  expect(await run('quiz 00 lab')).toContain('These sheets have changed');
  expect(read('marks.csv')).toContain('ada,5,6\r\nbob,,2');
  vi.mocked(versionOf).mockReturnValueOnce('another version');
  await run('quiz 00 lab');
  expect(requests()).toHaveLength(6);
});

test('an interruption writes no sheets, and an error in one program costs only its own', async () => {
  const { run, read } = newCourse();
  await run('quiz 00 lab', exit.interrupted, { signal: AbortSignal.abort() });
  expect(() => read('sheets.html')).toThrow('ENOENT');
  vi.mocked(makeQuiz).mockRejectedValueOnce(new Error('Too deep.'));
  expect(await run('quiz 00 lab')).toMatch(/1 sheet .*Too deep/);
});

const record = { name: 'exam 00', material: '', versions: [], exams: [], batches: [], marked: [] };

test('an exam is set with the course key, and marked without it', async () => {
  const { run } = newCourse();
  vi.mocked(setExam).mockResolvedValue({ record, written: [], unlisted: [], hasChanged: false });
  vi.mocked(markExam).mockResolvedValue({ exams: [], pending: [], rejected: [], sources: [] });
  expect(await run('quiz 00 --exam --replace', exit.usage)).toContain('never replaced');
  expect(await run('quiz 00 --exam --round 2 --roster resit.csv')).toContain('--exam HAND-INS --round 2');
  await run('quiz 00 --exam in --replace', exit.ok, { env: {} });
  expect(vi.mocked(setExam).mock.calls).toMatchObject([[{ name: 'exam 00 round 2', roster: 'resit.csv' }, testKey]]);
  expect(vi.mocked(markExam).mock.calls).toMatchObject([[{ name: 'exam 00', replace: true }, 'in']]);
});

test('a lost course key is not replaced with a new one', async () => {
  const { root, run } = newCourse();
  await run('quiz 00 lab --out quiz');
  writeRecords(join(root, 'exam'), { exam: record });
  for (const line of ['quiz 00 lab --out quiz', 'quiz 00 --exam --out exam'])
    expect(await run(line, exit.usage, { env: {} })).toContain('was made with a course key');
  expect(existsSync(join(root, KEY_FILE))).toBe(false);
});
