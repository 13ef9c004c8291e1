/** What the judge is asked, and what becomes of its answer. `cpu-limit.test.ts` has a real judge. */
import { expect, test, vi } from 'vitest';
import { sampleReport } from '#dev/sample-reports';
import { CourseError, UsageError } from '../../../grading/course/errors.ts';
import type { CachedResult, GradeOutcome } from '../../../grading/judge/api.ts';
import { cacheKeyOf } from '../../../grading/loader/cache-key.ts';
import { sourceHash, suiteHash } from '../../../grading/loader/hash.ts';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { wholeFile } from '../../../grading/loader/program.ts';
import { fakeJudge } from '../../../student/watch/fakes.fixture.ts';
import { localGraders, type Task } from './graders.ts';
import { versionOf } from './version.ts';

vi.mock(import('../../../grading/loader/cache-key.ts'), () => ({ cacheKeyOf: vi.fn() }));
vi.mock(import('../../../grading/loader/hash.ts'), () => ({ sourceHash: vi.fn(), suiteHash: vi.fn() }));

const lab = loadManifest('00-warm-up');
const task: Task = {
  id: '',
  lab: lab.id,
  parts: ['A'],
  version: versionOf(lab),
  handIn: { files: [['client.ts', 'mine']], problems: [wholeFile('server.ts', 'missing', '')] },
  official: { key: 'key', student: 'ada' },
  testKeys: { hello: 'hash' },
  cpuLimit: 100,
  results: [],
};
const graded: GradeOutcome = { kind: 'graded', report: sampleReport({}), engineNotes: [] };

function gradersWith(answer: Parameters<typeof fakeJudge>[0] = () => graded) {
  const judge = fakeJudge(answer);
  const open = vi.fn(async () => judge);
  const graders = localGraders(open, 1);
  const grade = (changes: Partial<Task> = {}, signal = new AbortController().signal) =>
    graders.grade({ ...task, ...changes }, signal);
  return { judge, open, grade, close: graders.close };
}

test("the judge gets the secret seeds, the parts and the solution's nodes, and never keeps a guest", async () => {
  const { judge, open, grade, close } = gradersWith();
  await grade();
  await close();
  const { official, parts, testKeys, handIn } = task;
  expect(judge).toMatchObject({
    closed: true,
    requests: [{ official, parts, testKeys, program: { problems: handIn.problems } }],
  });
  expect(judge.requests[0]?.program.files.get('client.ts')).toBe('mine');
  expect(judge.requests[0]?.program.files.get('reference-client.ts')).toContain('class');
  expect(open).toHaveBeenCalledWith({ workers: 1, silentSecondsMax: 10 });
});

test("a test's result is kept for the student, and offered to the next one", async () => {
  const result = { failures: [] } as unknown as CachedResult;
  const offered: string[][] = [];
  const { grade } = gradersWith(({ cached }) => {
    offered.push(['old', 'new'].filter((key) => cached?.get(key)));
    cached?.set('new', result);
    return graded;
  });
  expect(await grade({ results: [['old', result]] })).toMatchObject({ results: [['new', result]] });
  await grade();
  expect(offered).toEqual([['old'], ['new']]);
});

test.each([cacheKeyOf, suiteHash, sourceHash])('no report counts if the course has changed (%#)', async (hash) => {
  vi.mocked(hash).mockReturnValueOnce('changed');
  await expect(gradersWith().grade()).rejects.toThrow('changed during grading');
});

test("neither Ctrl-C nor a fault of the grader's becomes a grade", async () => {
  expect(await gradersWith().grade({}, AbortSignal.abort())).toEqual({ kind: 'interrupted' });
  for (const kind of ['interrupted', 'course-bug'] as const)
    expect(await gradersWith(() => ({ kind, text: '' })).grade()).toMatchObject({ kind: 'failed' });
  const throwing = (error: Error) => gradersWith(() => Promise.reject(error)).grade();
  expect(await throwing(new RangeError('Too deep.'))).toMatchObject({ kind: 'failed' });
  for (const error of [new UsageError(''), new CourseError(''), Object.assign(new Error(), { syscall: 'spawn' })])
    await expect(throwing(error)).rejects.toBe(error);
});
