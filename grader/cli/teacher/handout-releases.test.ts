/** What `handout` selects, scans and writes. Its slow steps are replaced, and have tests of their own. */
import { cpSync, existsSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { testKey } from '#dev/commands';
import { courseOf, type Files } from '#dev/tiny-course';
import { resolveLab } from '../../grading/loader/labs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { readRecord } from '../../grading/loader/student-copy.ts';
import { writeFile } from '../../student/hand-in/files.ts';
import { carryOut, planUpdate } from '../../student/update/update.ts';
import { adjustmentsFile } from '../../teacher/class/gradebook/work.fixture.ts';
import { releasesIn } from '../../teacher/class/similarity/released.ts';
import { courseFiles } from '../../teacher/handout/contents.ts';
import { tryCopy } from '../../teacher/handout/trial.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { fakeContext, sampleCourse } from '../fakes.fixture.ts';
import { type HandoutArguments, handout } from './handout.ts';
import { builtSite } from './lectures.ts';

vi.mock(import('./lectures.ts'), () => ({ builtSite: vi.fn() }));
vi.mock(import('../../teacher/handout/trial.ts'), () => ({ tryCopy: vi.fn() }));
vi.mock(import('../../web/playground/load-lab.ts'), () => ({ graphFiles: async () => new Map() }));
vi.mock(import('../../grading/loader/hash.ts'), async (original) => ({ ...(await original()), suiteHash: () => '' }));
vi.mock(import('../../teacher/handout/contents.ts'), () => ({
  courseFiles: vi.fn(),
  filesOfCourse: () => ['solutions/00-warm-up/client.ts'],
  leftOut: () => new Map(),
}));

const plan = {
  'course.yaml': `results: results
labs:
  - { lab: 00, weight: 1, release: 2099-03-01, due: 2099-03-07, solution: 2099-03-10 }
  - { lab: 01, weight: 1, release: 2099-03-08 }`,
};

function newCourse(files: Files = {}) {
  const root = courseOf(files);
  symlinkSync(join(courseRoot, 'labs'), join(root, 'labs'), 'junction');
  const copy = join(root, 'students');
  const lab = async (typed: string) => loadManifest(resolveLab(typed));
  const course = async () => ({ ...sampleCourse, root, lab, labs: () => Promise.all(['00', '01', '02'].map(lab)) });
  /** Returns "LABS / SOLUTIONS", as the copy records them. */
  const run = async (flags: Partial<HandoutArguments> = {}, { readme = 'Hello', page = '' } = {}) => {
    vi.mocked(courseFiles).mockResolvedValue(new Map([['README.md', readme]]));
    vi.mocked(builtSite).mockResolvedValue({ files: new Map([['index.html', page]]), chapters: { all: 0 } } as never);
    await handout({ folder: 'students', ...flags }, fakeContext({ cwd: root, env: { LOCKSTEP_KEY: testKey }, course }));
    const { labs = [], solutions = [] } = readRecord(copy) ?? {};
    expect(vi.mocked(courseFiles).mock.lastCall?.[0]).toMatchObject({ labs, solutions });
    expect(vi.mocked(builtSite).mock.lastCall?.[0]).toEqual({ edition: 'students', date: flags.date, labs });
    return `${labs.map(shortLab)} / ${solutions.map(shortLab)}`;
  };
  return { root, copy, run };
}

test('a forgotten flag releases nothing more, and takes nothing back', async () => {
  const { run } = newCourse();
  expect(await run({ upTo: '00' })).toBe('00 / ');
  await expect(run({ solutions: ['01'] })).rejects.toThrow('Add --up-to 01');
  expect(await run({ upTo: '01', solutions: ['00'] })).toBe('00,01 / 00');
  expect(await run()).toBe('00,01 / 00');
  expect(await run({ solutions: ['none'] })).toBe('00,01 / ');
});

test('the course file releases each lab and solution on its day, and that day is noted for `class`', async () => {
  const { root, copy, run } = newCourse(plan);
  await expect(run()).rejects.toThrow('releases no lab');
  expect(await run({ date: '2099-03-07' })).toBe('00 / ');
  expect(await run({ date: '2099-03-08' })).toBe('00,01 / ');
  expect(await run({ date: '2099-03-09' })).toBe('00,01 / ');
  expect(await run({ date: '2099-03-10' })).toBe('00,01 / 00');
  expect([...releasesIn(root)]).toEqual([['00-warm-up', '2099-03-10']]);
  expect(await run({ date: '2099-03-01' })).toBe('00,01 / 00');
  expect(readFileSync(join(copy, 'README.md'), 'utf8')).toMatch(/^Hello\n## Schedule/);
});

test('a new title and a new deadline reach a student with the next update', async () => {
  const { root, copy, run } = newCourse({ ...plan, 'lectures/index.md': '# CS 1\n' });
  await run({ date: '2099-03-01' });
  const student = courseOf({});
  cpSync(copy, student, { recursive: true });
  expect(readRecord(student)?.overview).toMatchObject({ title: 'CS 1', deadlines: [{ due: '2099-03-07 23:59' }] });

  writeFile(join(root, 'course.yaml'), `title: CS 2\n${plan['course.yaml'].replace('03-07', '03-09')}`);
  await run({ date: '2099-03-01' });
  expect(vi.mocked(courseFiles).mock.lastCall?.[0].overview?.title).toBe('CS 2');
  carryOut(student, await planUpdate(student, copy, 'students', { labs: [], signal: fakeContext().signal }), '');
  expect(readRecord(student)?.overview).toMatchObject({ title: 'CS 2', deadlines: [{ due: '2099-03-09 23:59' }] });
});

test('an extension holds a solution back', async () => {
  const { run } = newCourse({ ...plan, 'results/adjustments.csv': adjustmentsFile('0,ada,extension,4 days,Ill') });
  expect(await run({ date: '2099-03-11' })).toBe('00,01 / ');
  expect(await run({ date: '2099-03-12' })).toBe('00,01 / 00');
});

test('a copy that leaks or does not work is not written', async () => {
  const { copy, run } = newCourse();
  const solution = readFileSync(join(courseRoot, 'solutions/00-warm-up/client.ts'), 'utf8');
  await expect(run({}, { readme: solution })).rejects.toThrow('repeats solutions/00-warm-up/client.ts');
  await expect(run({}, { page: testKey })).rejects.toThrow('lectures/index.html contains the course key');
  vi.mocked(tryCopy).mockRejectedValueOnce(new Error('It does not compile.'));
  await expect(run()).rejects.toThrow('It does not compile.');
  expect(existsSync(copy)).toBe(false);
});

test("the teacher's edit in a copy is not overwritten", async () => {
  const { copy, run } = newCourse();
  await run();
  writeFile(join(copy, 'README.md'), 'Edited');
  await expect(run({}, { readme: 'New' })).rejects.toThrow('README.md');
  expect(readFileSync(join(copy, 'README.md'), 'utf8')).toBe('Edited');
});
