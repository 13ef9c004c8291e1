/** Several workers judge in parallel: the report, progress and cancellation. */
import { afterAll, expect, test } from 'vitest';
import { scaledToMachine } from '#dev/machine-speed';
import type { Program } from '../../compiler/program.ts';
import { readProgram } from '../../loader/read-program.ts';
import type { GradeOutcome, Progress } from '../api.ts';
import { openJudge } from './open-judge.ts';

const LAB = '00-warm-up';
const seeds = 3;
const silentSecondsMax = scaledToMachine(1);
const one = openJudge({ silentSecondsMax });
const four = openJudge({ workers: 4, silentSecondsMax });
afterAll(() => Promise.all([one.close(), four.close()]));

/** Stops answering at every request, inside a regular expression, where the guest cannot count steps. */
async function stalling(): Promise<Program> {
  const { files } = readProgram(LAB, { kind: 'solution' });
  const client = (files.get('client.ts') ?? '').replace(
    /override onRequest\([^)]*\)[^{]*\{/,
    (head) => `${head}\n    /^(a+)+$/.test('a'.repeat(64) + 'b');`,
  );
  return { label: 'stalling', files: new Map([...files, ['client.ts', client]]) };
}

const verdicts = (outcome: GradeOutcome) =>
  outcome.kind === 'graded' ? outcome.report.tests.map(({ id, verdict, because }) => [id, verdict, because]) : outcome;

test('a program that is stopped repeatedly gets the same report from four workers as from one', async () => {
  const request = { lab: LAB, program: await stalling(), seeds };
  const alone = await one.grade(request);
  expect(await four.grade(request)).toEqual(alone);
  expect(verdicts(alone)).toContainEqual([
    'lossy-storm',
    'stopped',
    'Not run: the grader already had to stop your program 2 times.',
  ]);
});

test('if no failure is shown, the report is the same, without counterexamples and steps', async () => {
  const program = readProgram('01-lamport-clock', { kind: 'variant', id: 'majority-is-enough' });
  const request = { lab: '01-lamport-clock', program, seeds, states: 2000 };
  const whole = await four.grade(request);
  const brief = await four.grade({ ...request, show: 'none' });
  if (whole.kind !== 'graded') throw new Error(whole.kind);
  const [first, ...others] = whole.report.failures;
  expect([first?.counterexample?.events.length, others.map((it) => it.counterexample)]).toEqual([
    expect.any(Number),
    others.map(() => null),
  ]);
  const failures = [{ ...first, because: expect.any(String), counterexample: null }, ...others];
  expect(brief).toEqual({ ...whole, report: { ...whole.report, failures, nextSteps: undefined, lesson: undefined } });
});

test('progress counts the tests that ended, each once, and never goes back', async () => {
  const told: Progress[] = [];
  const program = readProgram(LAB, { kind: 'solution' });
  const outcome = await four.grade({ lab: LAB, program, seeds, onProgress: (progress) => told.push(progress) });
  const done = told.map(({ testsDone }) => testsDone);
  expect(done).toEqual(done.toSorted((a, b) => a - b));
  const ended = told.filter((it) => it.ended !== undefined).map((it) => it.test);
  expect(ended.toSorted()).toEqual(
    outcome.kind === 'graded' ? outcome.report.tests.map(({ id }) => id).toSorted() : outcome,
  );
  expect(told.at(-1)).toMatchObject({ testsDone: ended.length, tests: ended.length });
});

test('all workers stop when a job is cancelled, and the next job is complete', async () => {
  const program = readProgram(LAB, { kind: 'solution' });
  const off = new AbortController();
  const request = { lab: LAB, program, seeds: 500, signal: off.signal };
  expect(await four.grade({ ...request, onProgress: () => off.abort() })).toEqual({ kind: 'interrupted' });
  const again = await four.grade({ lab: LAB, program, seeds });
  expect(again).toEqual(await one.grade({ lab: LAB, program, seeds }));
});
