/**
 * A report is a function of source, suite and seeds. These tests vary everything else that could leak into it:
 * - repeated runs, several workers and the process boundary: for the skeleton and the solution in every test (in the
 *   short form, of labs 00 and 01), and for one variant of each kind in the test that catches it (in the exhaustive
 *   form every variant in every test);
 * - time zone, locale, load on the machine and the Node version: for one correct and one wrong program.
 *
 * They compare bytes, not verdicts: a few seeds, states and runs go through the same code as many.
 */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { Worker } from 'node:worker_threads';
import { afterAll, describe, expect, test } from 'vitest';
import { isExhaustive, isLong } from '#dev/form';
import { comparedMajors, otherNode } from '#dev/other-node';
import type { GradeOutcome } from '#grading';
import {
  allTests,
  gradeLocally,
  listLabs,
  loadSuite,
  loadVariants,
  openJudge,
  type ProgramSource,
  readProgram,
  type Test,
} from '#grading';

const LIMITS = isLong ? { seeds: 8, states: 5000, runs: 2 } : { seeds: 2, states: 1000, runs: 1 };
const bin = fileURLToPath(new URL('../../cli/bin.mjs', import.meta.url));
const judge = openJudge({ warm: true, workers: 2 });
afterAll(() => judge.close());

const bytes = (outcome: GradeOutcome): string =>
  outcome.kind === 'graded' ? JSON.stringify(outcome.report) : JSON.stringify(outcome);

interface Case {
  readonly name: string;
  readonly source: ProgramSource;
  /** Default: all tests. */
  readonly test?: string;
}

async function casesOf(lab: string): Promise<readonly Case[]> {
  const { variants } = loadVariants(lab);
  const tests = allTests(await loadSuite(lab));
  const whole: readonly Case[] = [
    { name: 'handed-in', source: { kind: 'handed-in' } },
    { name: 'solution', source: { kind: 'solution' } },
  ];
  const wrong = variants.map(({ id, caughtBy, breaks }) => ({
    name: `variant ${id}`,
    source: { kind: 'variant', id } as const,
    test: caughtBy,
    kind: kindOf(
      tests.find((it) => it.id === caughtBy),
      breaks,
    ),
  }));
  if (isExhaustive) return [...whole, ...wrong.map(({ name, source }) => ({ name, source }))];
  const kinds = wrong.filter(({ kind }, place) => wrong.findIndex((it) => it.kind === kind) === place);
  return isLong || lab < '02' ? [...whole, ...kinds] : kinds;
}

/** Kind of the test that catches it, its protocol, kind of the rule: "storm mutex always". */
function kindOf(test: Test | undefined, breaks: string): string {
  if (test === undefined || !('properties' in test) || !isLong) return test?.kind ?? '';
  const rule = test.properties.find(({ id }) => id === breaks);
  return `${test.kind} ${test.protocol.id} ${rule?.kind ?? 'own rule'}`;
}

describe.each(listLabs().map((lab) => lab.id))('%s', async (lab) => {
  test.each(await casesOf(lab))(
    '$name: two workers, the same again, and grading in this process give the same bytes',
    async (it) => {
      const { source, test: one } = it;
      const request = {
        lab,
        program: readProgram(lab, source),
        ...LIMITS,
        ...(one === undefined ? {} : { test: one }),
      };
      const first = bytes(await judge.grade(request));
      expect(bytes(await judge.grade(request))).toBe(first);
      expect(bytes(await gradeLocally(request))).toBe(first);
    },
  );
});

const run = async (node: string, env: NodeJS.ProcessEnv, lab: string, ...which: string[]): Promise<string> => {
  const limits = Object.entries(LIMITS).flatMap(([name, most]) => [`--${name}`, String(most)]);
  const args = [bin, 'grade', lab, ...which, ...limits, '--format', 'json'];
  // Exit code 1 says "points missing", which is not a failure here.
  const done = await promisify(execFile)(node, args, {
    env: { PATH: process.env.PATH, ...env },
    maxBuffer: 1e9,
  }).catch((error: { stdout: string }) => error);
  return done.stdout;
};

describe('the same report, on any machine', async () => {
  const cases = [
    ['00', '--solution'],
    ['01', '--variant', loadVariants('01-lamport-clock').variants[0]?.id ?? ''],
  ] as const;
  const nodes = comparedMajors(isLong).map((major) => ({ major, program: otherNode(major) }));

  test.each(cases)('lab %s %s %s', async (...which) => {
    const [lab, ...rest] = which as [string, ...string[]];
    const baseline = await run(process.execPath, {}, lab, ...rest);
    expect(JSON.parse(baseline)).toMatchObject({ format: 6 });
    expect(
      await run(
        process.execPath,
        { TZ: 'Pacific/Kiritimati', LANG: 'tr_TR.UTF-8', LC_ALL: 'tr_TR.UTF-8' },
        lab,
        ...rest,
      ),
    ).toBe(baseline);
    for (const { major, program } of nodes)
      expect(await run(program, {}, lab, ...rest), `Node ${major}`).toBe(baseline);
    const spin = [0, 1].map(() => new Worker('for (;;) {}', { eval: true }));
    const busy = await run(process.execPath, {}, lab, ...rest);
    await Promise.all(spin.map((worker) => worker.terminate()));
    expect(busy, 'with both cores busy').toBe(baseline);
  });
});
