/** A message budget decides how much is simulated. It is not a rule. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { floodingProgram, floods } from '#dev/floods';
import { buildProgram } from '../../compiler/build-program.ts';
import { loadManifest } from '../../loader/load-manifest.ts';
import { loadSuite } from '../../loader/load-suite.ts';
import { loadVariants } from '../../loader/load-variants.ts';
import type { Program } from '../../loader/program.ts';
import { loadUnsandboxed } from '../../sandbox/guest/load.ts';
import type { Asked } from '../api.ts';
import { localRunner } from '../workers/guest-runner.ts';
import { judgeTests } from './judge-tests.ts';
import { entriesIn } from './lab-files.ts';
import { usablePart } from './lab-job.ts';
import { reportOf } from './lab-report.ts';

const LAB = '00-warm-up';
const suite = await loadSuite(LAB);
const { programOf } = gradingOf(LAB);

/** Grades with the same budget for every test. */
async function graded({ files, given }: Program, messages: number, asked: Asked, safetyCap = 50) {
  const manifest = { ...loadManifest(LAB), safetyCap, messageBudget: { default: messages } };
  const { program, ...usable } = usablePart(await buildProgram({ files, given, entries: entriesIn(suite) }));
  const job = { manifest, program: '', sourceHash: '', suiteHash: '', edited: [], todos: [], ...usable, ...asked };
  const runner = localRunner(program, manifest, loadUnsandboxed);
  const session = { runner: () => runner, cancelled: () => false, progress: () => {} };
  return reportOf(job, suite, judgeTests(job, suite, session), session).report;
}

test('whatever the budget, a full run has the same report if its runs end', async () => {
  const variants = loadVariants(LAB).variants.map(({ id }) => programOf({ kind: 'variant', id }));
  const asked = { seeds: 3, states: 100, show: 'none' } as const;
  await fc.assert(
    fc.asyncProperty(fc.constantFrom(...variants), fc.integer({ min: 1, max: 300 }), async (program, messages) => {
      expect(await graded(program, messages, asked)).toEqual(await graded(program, 1e9, asked));
    }),
    { numRuns: 6, examples: [[programOf({ kind: 'solution' }), 1]] },
  );
});

test('a quick run neither awards nor caps what a flood has kept it from judging', async () => {
  const solution = programOf({ kind: 'solution' });
  const quick = { quick: true, failFast: true, part: 'B' };
  const { failures, parts, points, of } = await graded(solution, 30, quick);
  expect(failures.map(({ id }) => id)).toEqual(['flood']);
  expect(points).toBeLessThan(of);
  expect(parts[0]?.cap).toBeNull();
  const named = await graded(solution, 30, { ...quick, test: failures[0]?.test, seeds: 2 });
  expect(named.tests).toMatchObject([{ verdict: 'passed' }]);
  const shown = await graded(solution, 30, { ...quick, test: failures[0]?.test, show: { id: 'flood' } });
  expect(shown.failures[0]?.because).toBe(failures[0]?.because);
});

test('a storm stops after five failing floods, but only if its part is capped', async () => {
  const givesUp = programOf({ kind: 'solution' }, { 'client.ts': [['this.setTimer(id, this.options.resendMs);', '']] });
  const stormWith = async (others: readonly string[]) => {
    const { tests } = await graded(givesUp, 1, { tests: ['lossy-storm', ...others], seeds: 10, show: 'none' });
    return tests.find(({ id }) => id === 'lossy-storm');
  };
  const duties = loadManifest(LAB).parts.flatMap((part) => part.duties ?? []);
  expect(await stormWith(duties.flatMap((it) => it.scenarios))).toMatchObject({
    runs: { failed: 5 },
    isFlooded: true,
  });
  expect((await stormWith([]))?.runs.failed).toBeGreaterThan(5);
});

test('a full run stops repeating an endless run, and gives the points that it would without a budget', async () => {
  const spin = "if (id === 'spin') return this.setTimer(id, 0);\nif (this.waiting.size > 5) this.setTimer('spin', 0);";
  const program = programOf({ kind: 'solution' }, { 'client.ts': [['this.note(', `${spin}\nthis.note(`]] });
  const asked = { part: 'B', seeds: 3, show: 'none' } as const;
  const limited = await graded(program, 2000, asked);
  // The second storm is finished because it is the first with a limit on costs.
  const storms = limited.tests.filter(({ kind }) => kind === 'storm');
  expect(storms.map(({ why }) => why)).toEqual(['endless', 'endless', 'flood']);
  expect(limited.parts[0]?.cap?.cause).toBe('endless');
  const whole = await graded(program, 1e9, asked);
  expect(limited.parts).toEqual(whole.parts);
  const uncapped = await graded(program, 2000, asked, 100);
  expect(uncapped.tests.map(({ why }) => why)).toEqual(whole.tests.map(({ why }) => why));
});

test.each([
  ['04', /keeps sending prepare, most often when it receives refused/, "type: 'prepare'"],
  ['05', /keeps sending appendEntries, most often when its timer heartbeat fires/, "type: 'appendEntries'"],
])('a quick run of lab %s names the loop and the line that sends, and skips the rest', async (lab, loop, code) => {
  const flood = floods.find((it) => it.lab.startsWith(lab))!;
  const program = floodingProgram(flood);
  const report = await gradingOf(flood.lab).reportOf({ program, quick: true, failFast: true, longTests: [] });
  const { id, because, where } = report.failures[0]!;
  expect(id).toBe('flood');
  expect(because).toMatch(loop);
  expect(program.files.get(where!.file)?.split('\n')[where!.line - 1]).toContain(code);
  expect(report.tests.filter(({ isFlooded }) => isFlooded)).toHaveLength(1);
});
