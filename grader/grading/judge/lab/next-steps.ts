/** Finds the next step of the lesson in each part that does not work yet. No points depend on it. */
import { partOfStep, stepsOf } from '../../course/lesson-steps.ts';
import type { StepCheck, Suite } from '../../course/suite.ts';
import type { Shown, TestFailure } from '../kinds/test-failure.ts';
import type { NextStep, PartResult } from '../report.ts';
import type { LabJob } from './lab-job.ts';
import type { JudgedTest } from './score.ts';

export interface StepJudge {
  judge(check: StepCheck): JudgedTest;
  show(check: StepCheck, failure: TestFailure): Shown | undefined;
}

/** `judged`: the lab's own tests. A part that passes them needs no guidance, whatever its design. */
export function nextSteps(
  job: LabJob,
  { stepChecks = [] }: Suite,
  parts: readonly PartResult[],
  judged: readonly JudgedTest[],
  judge: StepJudge,
): NextStep[] {
  const isWanted =
    job.official === undefined && job.test === undefined && job.tests === undefined && job.show !== 'none';
  // A program that hangs would only hang again.
  if (!(isWanted || job.onlySteps) || judged.some(({ result }) => result.verdict === 'stopped')) return [];
  return parts.flatMap(({ id, points, of }) => {
    const tests = judged.filter(({ result }) => result.part === id);
    if (!job.onlySteps && (points === of || !tests.some(isUnsuccessful))) return [];
    const checks = stepChecks.filter(({ part }) => part === id);
    const hasTodos = job.todos.some(({ step }) => partOfStep(step) === id);
    return nextStep(job, checks, hasTodos, judge) ?? [];
  });
}

const isUnsuccessful = ({ failures, result }: JudgedTest): boolean =>
  failures.length > 0 || result.why === 'script-unfinished' || result.why === 'never-happened';

function nextStep(
  job: LabJob,
  checks: readonly StepCheck[],
  hasTodos: boolean,
  judge: StepJudge,
): NextStep | undefined {
  const failed = firstFailed(checks, judge);
  if (failed === undefined) return undefined;
  const { check, result, failures } = failed;
  if (result.verdict === 'rejected') return undefined;
  const [failure] = failures.toSorted((a, b) => a.length - b.length);
  const shown = failure && judge.show(check, failure);
  const rule = failure?.verdict === 'violated' && failure.id !== check.ownRule.id ? failure.id : check.testRule;
  const ids = stepsOf(checks).map(({ id }) => id);
  return {
    ...check.step,
    part: check.part,
    done: ids.slice(0, ids.indexOf(check.step.id)),
    comesFirst: hasTodos,
    todos: job.todos.flatMap(({ step, ...todo }) => (step === check.step.id ? todo : [])),
    ...(rule && { rule }),
    check: result,
    failure: {
      id: failure?.id ?? check.ownRule.id,
      verdict: failure?.verdict ?? 'not-established',
      test: check.id,
      part: check.part,
      because: shown?.counterexample.because ?? failure?.because ?? result.because ?? '',
      where: failure?.where ?? null,
      counterexample: shown?.counterexample ?? null,
    },
  };
}

/** A property that the run never puts to the test does not fail a check. */
function firstFailed(checks: readonly StepCheck[], judge: StepJudge) {
  for (const check of checks) {
    const { result, failures, ruleVerdicts } = judge.judge(check);
    if (failures.length > 0 || ruleVerdicts.get(check.ownRule.id)?.verdict !== 'passed')
      return { check, result, failures };
  }
  return undefined;
}

/** Whether the program shows any work on the step's part. */
export const isUnderWay = ({ done, comesFirst, todos, failure }: NextStep): boolean =>
  done.length > 0 || (comesFirst && todos.length === 0) || failure.verdict === 'threw';

/**
 * A part that is still being written waits until the parts before it work, and so do the parts after it. This is the
 * number of such parts up to the given one.
 */
export const unfinishedUpTo = (part: string, steps: readonly NextStep[] = []): number =>
  steps.filter((it) => it.comesFirst && it.part <= part).length;
