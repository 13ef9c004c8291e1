/** Checks that the skeleton earns nothing, and that the solution and every alternative earn everything. */

import type { Manifest } from '../../grading/course/manifest.ts';
import { messagesMaxOf } from '../../grading/judge/kinds/message-budget.ts';
import { affectedTests } from '../../grading/judge/lab/affected.ts';
import { EXTRA_BATCHES } from '../../grading/judge/lab/lab-job.ts';
import type { GradeReport, TestResult } from '../../grading/judge/report.ts';
import { type ProgramSource, readProgram } from '../../grading/loader/read-program.ts';
import type { Alternative } from '../../grading/loader/variants.ts';
import { gradeCommand } from '../../views/reports/commands.ts';
import { capSentences } from '../../views/reports/deductions.ts';
import { scoreWords } from '../../views/reports/text.ts';
import { type LabCheck, rulesIn } from './lab-check.ts';
import { correctLine, skeletonLine } from './verdicts.ts';

/** The minimum deliveries and faults that make a storm a meaningful test, as medians over this many runs or more. */
const intensityMin = { deliveries: 200, faults: 2, runs: 100 } as const;

/** A test's message budget is at least this many times what a correct program sends in one run. */
const margins = { solution: 10, alternative: 4 } as const;

/** How many cases of each sweep an alternative runs, unless this is `check --full`. */
const SAMPLED_CASES = 20;

/** A skeleton fails with a Todo or because of one, never with an exception. Returns its line of verdicts.txt. */
export async function checkSkeleton(check: LabCheck): Promise<string[]> {
  if (check.isFull) await skeletonRun(check, 'full');
  return skeletonRun(check, 'quick');
}

async function skeletonRun({ grade, say }: LabCheck, run: 'quick' | 'full'): Promise<string[]> {
  const report = await grade({ kind: 'handed-in' }, { quick: run === 'quick' });
  if (typeof report === 'string') {
    say(false, `skeleton: ${report}`);
    return [];
  }
  say(report.points + report.bonus === 0, `skeleton: ${scoreWords(report)} (it should get none)`);
  for (const { id, verdict, because } of report.tests) {
    if (['todo', 'violated', 'not-established'].includes(verdict)) continue;
    say(false, `skeleton: ${id} should name the next step, but its verdict is "${verdict}". ${because ?? ''}`.trim());
  }
  return [skeletonLine(report)];
}

/** Gives it a quick run and a full one. Returns its line of verdicts.txt. */
export async function checkSolution(check: LabCheck): Promise<string[]> {
  const quick = await reportIfAccepted(check, { kind: 'solution' }, undefined, 'quick');
  if (quick === undefined) return [];
  const full = await reportIfAccepted(check, { kind: 'solution' }, undefined, 'full');
  for (const test of full?.tests ?? []) {
    if (test.kind === 'storm') await checkIntensity(check, test);
    if (test.kind === 'storm' && check.isFull) await checkExtraRuns(check, test);
    if (test.explored === null) continue;
    const { restriction, states, transitions, depth } = test.explored;
    const exhausted = test.explored.exhausted && restriction === undefined;
    const size = `${states} states, ${transitions} steps, depth ${depth}`;
    check.say(exhausted, `model check ${test.id}: ${size}${exhausted ? '' : whyIncomplete(test)}`);
  }
  return [correctLine(quick)];
}

const whyIncomplete = ({ why, because }: TestResult): string =>
  why === 'undecided'
    ? `, and one of its rules is undecided. ${because} Leave that rule to a storm or a scenario`
    : ', and the search did not finish';

/** Returns its line of verdicts.txt. */
export async function checkAlternative(check: LabCheck, { id, files }: Alternative): Promise<string[]> {
  const source = { kind: 'alternative', id } as const;
  // In all other tests it is identical to the solution.
  const affected = affectedTests(check.tests, readProgram(check.manifest.id, source).files, files);
  const tests = affected.map((it) => it.id);
  if (tests.length === 0) check.say(false, `alternative ${id}: no test uses the files that it changes`);
  const quick = await reportIfAccepted(check, source, tests, 'quick');
  if (quick === undefined) return [];
  const sweeps = affected.filter(({ kind }) => kind === 'sweep').map((it) => it.id);
  if (check.isFull) await reportIfAccepted(check, source, tests, 'full');
  else if (sweeps.length > 0) await checkSweeps(check, source, sweeps);
  return [correctLine(quick)];
}

/** A quick run leaves the sweeps out, so it would not notice one that refuses a correct design. */
async function checkSweeps({ grade, say }: LabCheck, source: Extract<ProgramSource, { id: string }>, tests: string[]) {
  const report = await grade(source, { tests, runs: SAMPLED_CASES });
  if (typeof report === 'string') return say(false, `alternative ${source.id}: ${report}`);
  for (const { id, because } of report.tests.filter(({ runs }) => runs.failed > 0))
    say(false, `${report.program}: it fails ${id} (${because}); see ${gradeCommand(report, `--test ${id}`)}`);
}

/** The report, if these tests (default: all) give the program full points for the rules that they test. */
async function reportIfAccepted(
  { manifest, grade, say }: LabCheck,
  source: ProgramSource,
  tests: readonly string[] | undefined,
  run: 'quick' | 'full',
): Promise<GradeReport | undefined> {
  const report = await grade(source, { tests, quick: run === 'quick' });
  if (typeof report === 'string') {
    say(false, `${'id' in source ? `${source.kind} ${source.id}` : source.kind}: ${report}`);
    return undefined;
  }
  const denied = rulesIn(report).filter(({ points, of, why }) => points < of && (why !== 'not-run' || !tests));
  const problems = [
    ...capSentences(report.parts),
    ...denied.map(
      ({ id, because }) => `a ${run} run gives no points for ${id} (${because}); see ${gradeCommand(report, '')}`,
    ),
  ];
  for (const problem of problems) say(false, `${report.program}: ${problem}`);
  if (problems.length > 0) return undefined;
  const margin = source.kind === 'solution' ? margins.solution : margins.alternative;
  // Only a quick run stops at a flood. A student's may try more seeds, so the solution's full run counts too.
  if (run === 'quick' || source.kind === 'solution')
    for (const problem of budgetProblems(report.tests, manifest, margin)) say(false, `${report.program}: ${problem}`);
  say(true, `${report.program}: passes a ${run} run`);
  return report;
}

/** The message budgets that are less than `margin` times what these tests needed. */
function budgetProblems(tests: readonly TestResult[], manifest: Manifest, margin: number): string[] {
  return tests.flatMap(({ id, mostMessages = 0 }) => {
    const budget = messagesMaxOf(manifest, id);
    if (budget === undefined || margin * mostMessages <= budget) return [];
    return (
      `a run of ${id} has ${mostMessages} messages, which is too close to its budget of ${budget}. In lab.json, set ` +
      `"${id}" under messageBudget.tests to at least ${margin * mostMessages}`
    );
  });
}

/** A false alarm in an extra run would hit every program that has an unrelated bug. */
async function checkExtraRuns({ grade, say }: LabCheck, { id, runs }: TestResult): Promise<void> {
  const seeds = (1 + EXTRA_BATCHES) * runs.tried;
  const report = await grade({ kind: 'solution' }, { test: id, seeds });
  const problem = typeof report === 'string' ? report : report.failures[0]?.because;
  say(problem === undefined, `storm ${id}, with the solution and ${seeds} seeds: ${problem ?? 'no false alarm'}`);
}

const activityOf = ({ intensity: { deliveries, events } }: TestResult) =>
  deliveries === 0 ? { amount: events, unit: 'events' } : { amount: deliveries, unit: 'deliveries' };

const isIntense = (storm: TestResult): boolean =>
  activityOf(storm).amount >= intensityMin.deliveries && storm.intensity.faults >= intensityMin.faults;

async function checkIntensity({ grade, isFull, say }: LabCheck, graded: TestResult): Promise<void> {
  let storm = graded;
  // The median of a few runs says more about their seeds than about the storm, so measure a weak one again.
  if (storm.runs.tried < intensityMin.runs && (isFull || !isIntense(storm))) {
    const more = await grade({ kind: 'solution' }, { test: storm.id, seeds: intensityMin.runs });
    if (typeof more === 'string') return say(false, `storm ${storm.id}: ${more}`);
    storm = more.tests[0] ?? storm;
  }
  const { amount, unit } = activityOf(storm);
  say(
    isIntense(storm),
    `storm ${storm.id}: median over ${storm.runs.tried} runs: ${amount} ${unit} (needs ${intensityMin.deliveries}), ` +
      `${storm.intensity.faults} disruptive faults (needs ${intensityMin.faults})`,
  );
}
