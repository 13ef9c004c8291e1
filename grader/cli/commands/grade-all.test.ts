import { expect, test } from 'vitest';
import { sampleReport } from '#dev/sample-reports';
import { courseOf } from '#dev/tiny-course';
import type { GradeOutcome } from '../../grading/judge/api.ts';
import { fakeContext, fakeJudge, graded, sampleCourse, sampleManifest } from '../fakes.fixture.ts';
import { main } from '../main.ts';

const labs = [sampleManifest, { ...sampleManifest, id: '02-next', title: 'The next lab' }];

async function run(line: string, ...outcomes: GradeOutcome[]) {
  const judge = fakeJudge(() => outcomes.shift() as GradeOutcome);
  const root = courseOf({ 'labs/logbook.txt': 'failed 02-next rare-storm 77\n' });
  const context = fakeContext({ judge, course: async () => ({ ...sampleCourse, root, labs: async () => labs }) });
  return { code: await main(line.split(' '), context), printed: context.terminal.printed, asked: judge.requests };
}

const passing = sampleReport({});
const failing = sampleReport({ 'grant-cost': { verdict: 'violated' } });

test('grades each lab, adds up, and names the first that lacks points', async () => {
  const { code, printed, asked } = await run(
    'grade all --solution',
    graded(passing),
    graded({ ...failing, lab: { ...failing.lab, id: '02-next' } }),
  );
  expect(asked).toMatchObject(labs.map(({ id }) => ({ lab: id, quick: true, program: { label: 'solution' } })));
  expect(printed).toContain(`${passing.points + failing.points} of ${passing.of + failing.of} points`);
  expect(printed).toContain('npx lockstep grade 02 --solution\n');
  expect(code).toBe(1);
});

test('succeeds only if every lab does', async () => {
  const { code, asked } = await run('grade all --full', graded(passing), graded(passing));
  expect([code, ...asked.map(({ quick }) => quick)]).toEqual([0, false, false]);
});

test('a quick run retries what only a full run has found', async () => {
  const { asked } = await run('grade all', graded(passing), graded(passing));
  expect(asked.map(({ failedBefore }) => failedBefore)).toEqual([undefined, [{ test: 'rare-storm', seed: 77 }]]);
});

test('keeps the lines so far when it is interrupted', async () => {
  const { code, printed } = await run('grade all', graded(passing), { kind: 'interrupted' });
  expect([code, printed]).toEqual([130, expect.stringMatching(/01 .*\n! Interrupted/)]);
});

test.each(['--part A', '--path here', '--format json', '--out a.txt'])('%s requires a single lab', async (flag) => {
  const { code, printed, asked } = await run(`grade all ${flag}`);
  expect([code, asked, printed]).toEqual([
    2,
    [],
    expect.stringContaining(`${flag.split(' ')[0]} requires a single lab`),
  ]);
});
