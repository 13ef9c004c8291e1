/** Goes through a lab's lesson as a student does: one step at a time, and by way of each common mistake. */

import { partOfStep, stepsOf } from '../../grading/course/lesson-steps.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { loadMistakes, loadVariants, type Mistake } from '../../grading/loader/load-variants.ts';
import type { ProgramSource } from '../../grading/loader/read-program.ts';
import type { Alternative } from '../../grading/loader/variants.ts';
import { standingOfPart } from '../../views/reports/overview.ts';
import { isDone, topicsOf } from '../../views/reports/topics.ts';
import { causeLines } from './causes.ts';
import type { LabCheck } from './lab-check.ts';

type StepsCheck = Omit<LabCheck, 'tests'>;

/** What a student's own grading asks for. */
const asStudent = { quick: true, failFast: true, show: undefined };

/**
 * `check --full` grades as a student does. Otherwise only the checks of the steps run. Returns the common mistakes'
 * lines of causes.txt.
 */
export async function checkSteps(check: StepsCheck): Promise<string[]> {
  const lab = check.manifest.id;
  const ids = stepsOf((await loadSuite(lab)).stepChecks ?? []).map(({ id }) => id);
  if (ids.length === 0) return [];
  await checkAccepted(check);
  for (const alternative of loadVariants(lab).alternatives) await checkAccepted(check, alternative);
  for (let count = 0; count <= ids.length; count++) await checkProgress(check, ids, count);
  const causes: string[] = [];
  for (const mistake of loadMistakes(lab)) {
    causes.push(...(await checkMistake(check, mistake)));
    // Until its last step, a part has todos, so its checks run whatever its tests find.
    const isLast = mistake.step === ids.findLast((id) => partOfStep(id) === partOfStep(mistake.step));
    if (check.isFull && isLast) await checkMistakeAsStudent(check, mistake);
  }
  return causes;
}

function nextWords({ nextSteps: [next] = [] }: GradeReport): string {
  return next === undefined ? 'no step is next.' : `${next.id} is next (${next.check.id}). ${next.failure.because}`;
}

/** The checks accept a correct program. Default: the solution. */
export async function checkAccepted({ grade, say }: StepsCheck, alternative?: Alternative): Promise<void> {
  const label = alternative === undefined ? 'solution' : `alternative ${alternative.id}`;
  const source: ProgramSource = alternative ? { kind: 'alternative', id: alternative.id } : { kind: 'solution' };
  const report = await grade(source, { onlySteps: true });
  if (typeof report === 'string') return say(false, `${label}: ${report}`);
  const failed = (report.nextSteps ?? []).filter(({ id }) => !alternative?.skips.includes(id));
  for (const { check, failure } of failed) say(false, `${label}: it fails ${check.id}. ${failure.because}`);
  if (failed.length === 0) say(true, `${label}: the checks of the steps accept it.`);
}

/** After the first `count` steps, exactly those are done, the following one is next, and nothing looks wrong. */
export async function checkProgress(check: StepsCheck, ids: readonly string[], count: number): Promise<void> {
  const { grade, say, isFull } = check;
  const last = ids[count - 1];
  const label = last === undefined ? 'before the first step' : `after step ${last}`;
  const source: ProgramSource =
    last === undefined ? { kind: 'before-step', id: ids[0] ?? '' } : { kind: 'after-step', id: last };
  const report = await grade(source, isFull ? asStudent : { onlySteps: true });
  if (typeof report === 'string') return say(false, `${label}: ${report}`);
  const problem = progressProblem(report, ids[count]) ?? (isFull ? shownProblem(report) : undefined);
  say(problem === undefined, `${label}: ${problem ?? nextWords(report)}`);
}

function progressProblem(report: GradeReport, wanted: string | undefined): string | undefined {
  const { nextSteps = [], lesson } = report;
  if (nextSteps[0]?.id !== wanted) return `${wanted ?? 'no step'} should be next, but ${nextWords(report)}`;
  const early = lesson?.steps.find((step) => step.isDone && wanted !== undefined && step.id > wanted);
  if (early !== undefined) return `step ${early.id} is ticked too early.`;
  const tried = nextSteps.find(({ isAttempted }) => isAttempted);
  if (tried === undefined) return undefined;
  return (
    `step ${tried.id} looks like a failed attempt (${tried.check.id}). It must still have its todo, and fail its ` +
    `first check without an exception. ${tried.failure.because}`
  );
}

/** A student who has followed the lesson sees one thing to do, and no failure. */
function shownProblem(report: GradeReport): string | undefined {
  const other = topicsOf(report).find((topic) => topic.kind !== 'next-step' || !topic.step.isNext);
  if (other !== undefined) {
    const why = other.kind === 'failure' ? `${other.failure.test}: ${other.failure.because}` : '';
    return `the report also shows ${other.id}. ${why}`;
  }
  const failing = report.parts.find((part) => !['passed', 'todo', 'not-yet'].includes(standingOfPart(report, part)));
  return failing && `part ${failing.id} is shown as failing.`;
}

/** A common mistake fails its own step, and the first hint is about it. Returns its lines of causes.txt. */
export async function checkMistake({ grade, say }: StepsCheck, mistake: Mistake): Promise<string[]> {
  const { id, step } = mistake;
  const report = await grade({ kind: 'mistake', id }, { onlySteps: true, part: partOfStep(step), show: undefined });
  sayOfMistake(say, mistake, report);
  return typeof report === 'string' ? [] : causeLines(`mistake ${id}`, report.nextSteps?.[0]?.failure);
}

/** The same holds when all tests run, and the report starts with that step. */
async function checkMistakeAsStudent({ grade, say }: StepsCheck, mistake: Mistake): Promise<void> {
  const { id, step } = mistake;
  let report = await grade({ kind: 'mistake', id }, asStudent);
  // At the end of a lab, a part is checked only if it loses points, and that can take the full run that follows.
  if (typeof report !== 'string' && isDone(report))
    report = await grade({ kind: 'mistake', id }, { part: partOfStep(step), show: undefined });
  sayOfMistake(say, mistake, report);
  if (typeof report === 'string') return;
  const [first] = topicsOf(report);
  const [next] = report.nextSteps ?? [];
  if (next?.id === step && next.comesFirst && first?.id !== step)
    say(false, `mistake "${id}": the report starts with ${first?.id}, not with ${step}.`);
}

function sayOfMistake(say: StepsCheck['say'], { id, step, title }: Mistake, report: GradeReport | string): void {
  const label = `mistake "${id}"`;
  if (typeof report === 'string') return say(false, `${label}: ${report}`);
  const [next] = report.nextSteps ?? [];
  if (next?.id !== step) return say(false, `${label}: ${step} should be next, but ${nextWords(report)}`);
  const hint = next.about === title ? '' : `its first hint is "${next.about ?? 'the usual one'}". `;
  say(hint === '', `${label}: ${hint}${nextWords(report)}`);
}
