import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testKey } from '#dev/commands';
import { sampleReport } from '#dev/sample-reports';
import { courseOf } from '#dev/tiny-course';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { exit } from '../exit.ts';
import { fakeContext, fakeJudge, graded, sampleCourse } from '../fakes.fixture.ts';
import { main } from '../main.ts';

const report = { ...sampleReport({}), points: 50, of: 100, bonus: 5 };
const uploads = { 'client.ts': 'top', 'submission/client.ts': 'submission', 'student/client.ts': 'student' };

async function run(platform: string, files: Record<string, string> = uploads, outcome = graded(report)) {
  const cwd = courseOf(files);
  const judge = fakeJudge(() => outcome);
  const course = async () => ({ ...sampleCourse, lab: async () => loadManifest('00-warm-up') });
  const context = fakeContext({
    cwd,
    course,
    judge,
    isStudentCopy: true,
    env: { LOCKSTEP_KEY: testKey, OWNER: 'ada' },
  });
  const code = await main(['autograde', '00', platform, '.'], context);
  expect(judge.closed).toBe(true);
  return { cwd, code, request: judge.requests[0], read: (path: string) => readFileSync(join(cwd, path), 'utf8') };
}

const secretSeeds = { key: testKey, student: 'autograder' };

test.each([
  ['gradescope', 'submission', secretSeeds, 'results/results.json', { score: 55 }],
  ['prairielearn', 'student', secretSeeds, 'results/results.json', { score: 0.5 }],
  ['classroom50', 'top', undefined, 'result.json', { score: 50, owner: 'ada' }],
])('%s grades its upload in full, and gets results in its format', async (platform, text, official, file, results) => {
  const { code, request, read } = await run(platform);
  expect([code, request?.official, request?.quick]).toEqual([exit.ok, official, undefined]);
  expect(request?.program.files.get('client.ts')).toBe(text);
  expect(request?.program.files.has('reference-client.ts')).toBe(true);
  expect(JSON.parse(read(file))).toMatchObject(results);
});

test('the student learns which version was graded, or why none was', async () => {
  expect((await run('classroom50')).read('release-body.md')).toContain('client.ts was graded instead of');
  const { request } = await run('classroom50', { 'notes.txt': '' });
  expect(request?.program.problems?.[0]?.fix).toContain('has none of the files');
});

test.each([
  ['interrupted', exit.interrupted],
  ['course-bug', exit.course],
] as const)('the outcome "%s" is an error, and not a grade', async (kind, expected) => {
  const { code, cwd } = await run('gradescope', uploads, { kind, text: '' });
  expect([code, existsSync(join(cwd, 'results'))]).toEqual([expected, false]);
});
