import { rmSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { GAVE_UP } from '../../../grading/compiler/source-file.ts';
import type { CachedResult } from '../../../grading/judge/api.ts';
import type { GradeReport } from '../../../grading/judge/report.ts';
import { gradeLocally } from '../../../grading/judge/workers/grade-locally.ts';
import { testKeysOf } from '../../../grading/loader/cache-key.ts';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { readProgram } from '../../../grading/loader/read-program.ts';
import { makeTempFolder } from '../../../grading/sandbox/process/temp-folder.ts';
import { underFolder, writeFiles } from '../../../student/hand-in/files.ts';
import { gradeOf, type Work } from '../gradebook/grade.ts';
import { collect } from '../submissions/collect.ts';
import { overLimit } from './cpu-limit.ts';
import { type ClassRequest, gradeClass } from './grade-class.ts';
import type { Graders } from './graders.ts';

const lab = loadManifest('00-warm-up');
const assignment = { name: '00', lab, weight: 1 };
const program = readProgram(lab.id, { kind: 'solution' });
const outcome = await gradeLocally({ lab: lab.id, program, tests: ['hello'] });
if (outcome.kind !== 'graded') throw new Error(outcome.kind);
const problem = (text: string) => ({ file: 'client.ts', line: 0, column: 0, text, fix: '', source: '' });

async function requestFor(grade: Graders['grade']) {
  const folder = makeTempFolder();
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFiles(folder, underFolder('class/ada', program.files));
  const { submissions } = await collect([{ path: `${folder}/class`, shown: 'class' }], { assignment });
  return {
    assignment,
    submissions,
    policy: (work: Work) => gradeOf(work, assignment, []),
    key: 'key',
    seeds: { sameSeeds: true },
    out: `${folder}/results`,
    graders: { capacity: 1, grade, close: async () => {} },
    signal: new AbortController().signal,
    onProgress: () => {},
    onUnwritten: (error: Error) => expect.unreachable(error.message),
  };
}

test.each<[string, number, Partial<GradeReport>]>([
  ['a syntax error', 1, { problems: [problem('not valid TypeScript')] }],
  ['a compiler that gave up', 2, { problems: [problem(GAVE_UP)] }],
  ['a program that was stopped', 2, { tests: outcome.report.tests.map((it) => ({ ...it, verdict: 'stopped' })) }],
])('after %s, two runs of a class grade the student %i times', async (_, times, found) => {
  let gradings = 0;
  const grade = async () => {
    gradings++;
    return { kind: 'graded', report: { ...outcome.report, ...found }, results: [] } as const;
  };
  const request = await requestFor(grade);
  await gradeClass(request);
  await gradeClass(request);
  expect(gradings).toBe(times);
});

test('a slow program is named while it runs, gets no grade, and runs again only with a higher limit', async () => {
  const limits: number[] = [];
  const waitedFor = new Set<string>();
  const request = await requestFor(async ({ cpuLimit }) => {
    limits.push(cpuLimit);
    expect([...waitedFor]).toEqual(['ada']);
    return cpuLimit < 100 ? overLimit(cpuLimit, 'hello') : { kind: 'graded', report: outcome.report, results: [] };
  });
  const kinds = [];
  for (const cpuLimit of [10, 10, 5, 100, 10]) {
    const [ada] =
      (await gradeClass({
        ...request,
        cpuLimit,
        onProgress: (it) => it.waitingFor.map((name) => waitedFor.add(name)),
      })) ?? [];
    kinds.push(ada?.score === undefined ? ada?.concerns[0]?.kind : 'graded');
  }
  expect(kinds).toEqual(['slow', 'slow', 'slow', 'graded', 'graded']);
  expect(limits).toEqual([10, 100]);
});

test("other seeds or parts need a new report, which starts from the student's cached tests", async () => {
  const results = [['key', {} as CachedResult]] as const;
  const grade = vi.fn<Graders['grade']>(async () => ({ kind: 'graded', report: outcome.report, results }));
  let request: ClassRequest = await requestFor(grade);
  const partB = { ...assignment, parts: ['B'] };
  for (const change of [{}, { key: 'other' }, { seeds: { sameSeeds: false } }, { assignment: partB }]) {
    request = { ...request, ...change };
    await gradeClass(request);
  }
  const [ada] = (await gradeClass(request)) ?? [];
  expect(grade).toHaveBeenCalledTimes(4);
  expect(grade.mock.lastCall?.[0]).toMatchObject({ parts: ['A', 'B'], results, testKeys: await testKeysOf(lab) });
  expect(ada?.score?.parts).toMatchObject([{ id: 'B' }]); // part A is tested, but does not count
});

test('a group is graded once, even with seeds for each student', async () => {
  const grade = vi.fn<Graders['grade']>(async () => ({ kind: 'graded', report: outcome.report, results: [] }));
  const request = await requestFor(grade);
  const submissions = request.submissions.flatMap((ada) => [ada, { ...ada, id: 'bob' }]);
  const results = await gradeClass({ ...request, submissions, seeds: { sameSeeds: false } });
  expect([grade.mock.calls.length, results?.map((it) => it.grade.status)]).toEqual([1, ['graded', 'graded']]);
});

test('an error that would affect every student is not taken for an interruption', async () => {
  await expect(gradeClass(await requestFor(() => Promise.reject(new Error('No judge.'))))).rejects.toThrow('No judge.');
});
