/** `class` and `gradebook` from the command line to the files, with programs that are just their points. */
import '../../teacher/class/gradebook/fake-class.fixture.ts';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { testKey } from '#dev/commands';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { adjustments, courseWith, graders, uploads, write } from '../../teacher/class/gradebook/fake-class.fixture.ts';
import { localGraders } from '../../teacher/class/grading/graders.ts';
import { hashOf, versionOf } from '../../teacher/class/grading/version.ts';
import { RECORDS, writeRecords } from '../../teacher/class/records/store.ts';
import type { Context } from '../context.ts';
import { exit } from '../exit.ts';
import { fakeContext, sampleCourse } from '../fakes.fixture.ts';
import { main } from '../main.ts';

vi.mock(import('../../teacher/class/grading/graders.ts'), async (original) => ({
  ...(await original()),
  localGraders: vi.fn(),
}));

function newCourse(due = '2020-01-01') {
  const root = courseWith({
    'course.yaml': `results: results\nlabs: [{ lab: 00, weight: 1, due: ${due} }]`,
    ...uploads('lab', { ada: 90, bob: 50 }),
  });
  const grade = vi.fn(graders.grade);
  const close = vi.fn(graders.close);
  vi.mocked(localGraders).mockReturnValue({ ...graders, grade, close });
  const course = async () => ({ ...sampleCourse, root, lab: async () => loadManifest('00-warm-up') });
  const run = async (line: string, code: number = exit.ok, changes: Partial<Context> = {}) => {
    const context = fakeContext({ cwd: root, env: { LOCKSTEP_KEY: testKey }, course, ...changes });
    expect(await main(line.split(' '), context), context.terminal.printed).toBe(code);
    return context.terminal.printed.replace(/\s+(! )?/g, ' ');
  };
  const has = (path: string) => existsSync(join(root, 'results', path));
  const read = (path: string) => readFileSync(join(root, 'results', path), 'utf8');
  return { root, run, has, read, grade, close };
}

test('`class` grades everybody with the course key and the same seeds', async () => {
  const { run, grade, close } = newCourse();
  await run('class 00 lab --cpu-limit 77');
  expect(grade.mock.calls.map(([task]) => task)).toMatchObject(
    ['everybody', 'everybody'].map((student) => ({ official: { key: testKey, student }, cpuLimit: 77 })),
  );
  expect(close).toHaveBeenCalled();
  await run('class 00 lab', exit.usage, { env: { LOCKSTEP_KEY: `another-${testKey}` } });
});

test.each(['--seeds-per-student', '--same-seeds'])('%s is refused before anything is written', async (flag) => {
  const { run, has } = newCourse();
  expect(await run(`class 00 lab ${flag}`, exit.usage)).toContain(`${flag} no longer exists`);
  expect(has('00')).toBe(false);
});

test('an older folder in which each student has their own seeds keeps them, and says so', async () => {
  const { root, run, grade } = newCourse();
  writeRecords(join(root, 'results/00'), { grading: { lab: '00-warm-up', sameSeeds: false, key: hashOf(testKey) } });
  expect(await run('class 00 lab')).toMatch(/each student has their own seeds.*appeal ID 00/s);
  expect(grade.mock.calls.map(([task]) => task.official.student)).toEqual(['ada', 'bob']);
});

test('reports wait for the deadline, or for --full-feedback', async () => {
  const report = '00/feedback/ada/report.json';
  const open = newCourse('2099-01-01');
  expect(await open.run('class 00 lab')).toContain('The feedback for 2 students has no report yet');
  expect(open.has(report)).toBe(false);
  await open.run('class 00 lab --full-feedback');
  const closed = newCourse();
  await closed.run('class 00 lab');
  expect([open.has(report), closed.has(report)]).toEqual([true, true]);
});

test('neither command lowers a grade without --allow-lower', async () => {
  const { root, run, read } = newCourse();
  await run('class 00 lab');
  write(root, uploads('lab', { ada: 30 }));
  expect(await run('class 00 lab', exit.usage)).toContain('from 90 to 30');
  await run('class 00 lab --allow-lower');
  const head = read('adjustments.csv');
  write(root, { 'results/adjustments.csv': `${head}0,ada,override,70 + 5,Appeal` });
  expect(await run('gradebook')).toMatch(/ada 70 70 5 bob 50 50 0 .*Run `class` again/);
  write(root, { 'results/adjustments.csv': head });
  expect(await run('gradebook', exit.usage)).toContain('from 70 + 5 to 30');
  await run('gradebook --allow-lower');
  expect(read('gradebook.csv')).toContain('ada,ada,30,30,0');
});

test('an interrupted run records no grades, and one that cannot write its results fails', async () => {
  const { root, run, has } = newCourse();
  await run('class 00 lab', exit.interrupted, { signal: AbortSignal.abort() });
  expect(has('00/grades.csv')).toBe(false);
  write(root, { 'results/00/feedback': 'in the way' });
  expect(await run('class 00 lab', exit.usage)).toContain('is incomplete');
});

test('damaged records stop the gradebook until --recover restores them', async () => {
  const { root, run, read } = newCourse();
  await run('class 00 lab');
  write(root, { [`results/00/${RECORDS}`]: '' });
  await run('gradebook', exit.usage);
  await run('gradebook --recover lab', exit.usage);
  expect(await run('gradebook --recover results/00')).toContain('have been restored');
  await run('gradebook --out results/all.csv');
  expect(read('all.csv')).toContain('ada,ada,90');
});

test('a program is graded again only if the grader has failed on it, or the lab has changed', async () => {
  const { run, read, grade } = newCourse();
  grade.mockResolvedValueOnce({ kind: 'failed', why: 'The grader crashed.' });
  await run('class 00 lab', exit.course);
  expect(read('00/history.csv')).toContain('ada,lab 00,,pending');
  await run('class 00 lab');
  expect(grade).toHaveBeenCalledTimes(2 + 1);
  vi.mocked(versionOf).mockReturnValueOnce('another version');
  await run('class 00 lab');
  expect(grade).toHaveBeenCalledTimes(2 + 1 + 2);
});

test("results never go into a folder that has the teacher's own files", async () => {
  const { root, run } = newCourse();
  write(root, { 'mine/grades.csv': 'mine' });
  expect(await run('class 00 lab --out mine', exit.usage)).toContain('contains other files');
});

test.each([
  ['lab --out lab/results', 'is inside the submissions folder'],
  ['lab --out out --roster out/grades.csv', 'also one of its inputs'],
  ['lab --add', 'has no results to add'],
  ['lab --due 2020-01-02', 'remove --due'],
  ['lab --adjustments mistyped.csv', 'mistyped.csv cannot be read'],
  ['old', 'is this the right export?'],
])('`class 00 %s` is refused before anything is graded', async (rest, words) => {
  const { root, run, grade } = newCourse();
  write(root, {
    'out/grades.csv': 'id\nada\nbob',
    'old/submission_metadata.yml': "submission_1: { ':submitters': [{}], ':created_at': 2019-01-01 12:00 }",
    ...uploads('old', { submission_1: 1 }),
  });
  expect(await run(`class 00 ${rest}`, exit.usage)).toContain(words);
  expect(grade).not.toHaveBeenCalled();
});

test('a later run remembers the roster and the adjustments, and refuses to read an upload twice', async () => {
  const { root, run, read } = newCourse();
  write(root, {
    ...uploads('groups', { Team: 90 }),
    'roster.csv': 'id,group,submitted\nada,Team,2020-01-02\nbob,Team,2020-01-02',
    'mine.csv': adjustments('0,bob,extension,2 days,Ill'),
  });
  await run('class 00 groups --roster roster.csv --adjustments mine.csv');
  await run('class 00 groups');
  expect(read('00/review.txt')).toContain('on time for bob');
  expect(await run('class 00 groups/Team --add', exit.usage)).toContain('read twice');
});

test('every student of a large class gets their own report and their own source', async () => {
  const { root, run, read } = newCourse();
  const numbers = Array.from({ length: 52 }, (_, nth) => nth + 10);
  write(root, uploads('many', Object.fromEntries(numbers.map((it) => [`s${it}`, `${it}+0+source-${it}`]))));
  await run('class 00 many');
  for (const number of numbers) {
    expect(JSON.parse(read(`00/feedback/s${number}/report.json`)).points).toBe(number);
    expect(read(`00/feedback/s${number}/feedback.html`).match(/source-\d+/g)).toEqual([`source-${number}`]);
  }
});

function withMisspelledName() {
  const course = newCourse('2099-01-01');
  write(course.root, {
    ...uploads('named', { 'Ada Lee': 90, 'Bob Stone': 70, 'Zoe Mueller': 100 }),
    'roster.csv': 'id,name\ns1,Ada Lee\ns2,Bob Stone\ns3,Gus Olsen\ns4,Zoë Müller',
  });
  return course;
}

test('an upload with a misspelled name is offered to the closest name first, and does not count', async () => {
  const { run, read } = withMisspelledName();
  const printed = await run('class 00 named --roster roster.csv');
  expect(printed).toMatch(
    /No name on the roster is closer to Zoe Mueller than theirs.* 00,s4,upload,Zoe Mueller,REASON/,
  );
  expect(read('00/review.txt').match(/00,s\d,upload/g)).toEqual(['00,s4,upload', '00,s3,upload']);
  expect(read('00/review.txt')).toContain('the name is closest to Zoë Müller (s4).');
  expect(await run('gradebook')).toMatch(/Gus Olsen pending .* pending/);
});

test('an upload with a misspelled name is not counted as another student', async () => {
  const { root, run, read } = withMisspelledName();
  const printed = await run('class 00 named --roster roster.csv');
  const mention = 'Not counted: 1 upload not matched to anyone on the roster.';
  expect(printed).toContain(`2 students in named, and 4 in roster.csv. ${mention}`);
  expect(printed).toContain(`Graded: 2 of 4 (2 pending). Median: 80 points. Full marks: 0 students. ${mention}`);
  expect(printed).toContain('2 students and 1 unmatched upload to review');
  expect(printed).toContain('The feedback for 4 students has no report yet');
  expect(read('00/class.html')).toContain('2 students graded, and 2 not. The median test score is <b>80 of');
  write(root, { 'results/adjustments.csv': adjustments('00,s4,upload,Zoe Mueller,Misspelled') });
  expect(await run('class 00 named --diff')).toContain('Gained: 1. Lost: 0.');
});

test('results are refused if their folder is for another lab', async () => {
  const { root, run } = newCourse();
  await run('class 00 lab --out out');
  write(root, uploads('lab', { ada: 1 }, '01'));
  const course = async () => ({ ...sampleCourse, root: join(root, 'lab') });
  expect(await run('class 01 lab --out out', exit.usage, { course })).toContain('the results of lab 00');
});
