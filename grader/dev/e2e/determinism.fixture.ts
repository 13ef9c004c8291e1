/**
 * A report is a function of source, suite and seeds. These tests vary everything else that could leak into it: repeated
 * runs, several workers, the process boundary, the time zone, the locale, the load on the machine and the Node version.
 *
 * They compare bytes, not verdicts: a few seeds, states and runs go through the same code as many.
 */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { Worker } from 'node:worker_threads';
import { afterAll, expect, test } from 'vitest';
import { type Major, otherNode } from '#dev/other-node';
import { allTests, type Test } from '../../grading/course/suite.ts';
import type { Asked, GradeOutcome } from '../../grading/judge/api.ts';
import { gradeLocally } from '../../grading/judge/workers/grade-locally.ts';
import { openJudge } from '../../grading/judge/workers/open-judge.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import { type ProgramSource, readProgram } from '../../grading/loader/read-program.ts';
import type { Variant } from '../../grading/loader/variants.ts';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';

type Effort = Pick<Asked, 'seeds' | 'states' | 'runs'>;

const LITTLE: Effort = { seeds: 2, states: 1000, runs: 1 };

/** Throws unless the program was graded, because equal errors would prove nothing. */
function bytesOf(outcome: GradeOutcome): string {
  if (outcome.kind !== 'graded') throw new Error(JSON.stringify(outcome));
  expect(outcome.report.problems).toEqual([]);
  expect(outcome.report.tests).not.toEqual([]);
  return JSON.stringify(outcome.report);
}

interface Case {
  readonly name: string;
  readonly source: ProgramSource;
  /** Default: all tests. */
  readonly test?: string;
}

export const skeletonAndSolution: readonly Case[] = [
  { name: 'handed-in', source: { kind: 'handed-in' } },
  { name: 'solution', source: { kind: 'solution' } },
];

/** One variant of each kind, in the test that catches it. By default, its kind is the kind of that test. */
export async function variantCases(
  lab: string,
  kindOf: (caughtBy: Test, variant: Variant) => string = ({ kind }) => kind,
): Promise<Case[]> {
  const tests = allTests(await loadSuite(lab));
  const cases = new Map<string, Case>();
  for (const variant of loadVariants(lab).variants) {
    const { id, caughtBy } = variant;
    const kind = kindOf(tests.find((it) => it.id === caughtBy)!, variant);
    if (!cases.has(kind)) cases.set(kind, { name: `variant ${id}`, source: { kind: 'variant', id }, test: caughtBy });
  }
  return [...cases.values()];
}

/** Declares a test for each case. */
export function repeatedRunTests(lab: string, cases: readonly Case[], effort = LITTLE): void {
  const judge = openJudge({ warm: true, workers: 2 });
  afterAll(() => judge.close());
  test.each(cases)(
    '$name: two workers, the same again, and grading in this process give the same bytes',
    async (it) => {
      const request = { lab, program: readProgram(lab, it.source), test: it.test, ...effort };
      const first = bytesOf(await judge.grade(request));
      expect(bytesOf(await judge.grade(request))).toBe(first);
      expect(bytesOf(await gradeLocally(request))).toBe(first);
    },
  );
}

const bin = fileURLToPath(new URL('../../cli/bin.mjs', import.meta.url));

/** Declares a test for one correct and one wrong program, which also run on these versions of Node. */
export function otherMachineTests(majors: readonly Major[], effort = LITTLE): void {
  const limits = Object.entries(effort).flatMap(([name, most]) => [`--${name}`, String(most)]);
  test.each(['00 --solution', '01 --variant queue-by-arrival'])('the same report on any machine: %s', async (which) => {
    const reportOn = async (node: string, env: NodeJS.ProcessEnv = {}): Promise<string> => {
      const args = [bin, 'grade', ...which.split(' '), ...limits, '--format', 'json'];
      // In the same folder, every run after the first would only read cached results.
      const options = { cwd: makeTempFolder(), env: { PATH: process.env.PATH, ...env }, maxBuffer: 1e9 };
      // Exit code 1 says "points missing", which is not a failure here.
      return (await promisify(execFile)(node, args, options).catch((error: { stdout: string }) => error)).stdout;
    };
    const baseline = await reportOn(process.execPath);
    expect(JSON.parse(baseline)).toMatchObject({ format: 7 });
    const abroad = { TZ: 'Pacific/Kiritimati', LANG: 'tr_TR.UTF-8', LC_ALL: 'tr_TR.UTF-8' };
    expect(await reportOn(process.execPath, abroad)).toBe(baseline);
    for (const major of majors) expect(await reportOn(otherNode(major)), `Node ${major}`).toBe(baseline);
    const spinning = [0, 1].map(() => new Worker('for (;;) {}', { eval: true }));
    const busy = await reportOn(process.execPath);
    await Promise.all(spinning.map((worker) => worker.terminate()));
    expect(busy, 'with both cores busy').toBe(baseline);
  });
}
