/** Finds out how far a program has got in the lesson. No points depend on it. */
import { partOfStep, stepsOf } from '../../course/lesson-steps.ts';
import { allTests, filesOf, type StepCheck, type Suite } from '../../course/suite.ts';
import type { Shown, TestFailure } from '../kinds/test-failure.ts';
import type { LessonResult, NextStep, PartResult } from '../report.ts';
import { isQuick, type LabJob, withImported } from './lab-job.ts';
import type { JudgedTest } from './score.ts';

export interface StepJudge {
  judge(check: StepCheck): JudgedTest;
  show(check: StepCheck, failure: TestFailure): Shown | undefined;
}

interface JudgedLesson {
  readonly nextSteps: NextStep[];
  /** Undefined if the lab has no steps, or the job does not ask about them. */
  readonly lesson?: LessonResult;
}

/** `judged`: the lab's own tests. */
export function judgeLesson(
  job: LabJob,
  suite: Suite,
  parts: readonly PartResult[],
  judged: readonly JudgedTest[],
  judge: StepJudge,
): JudgedLesson {
  const { stepChecks = [] } = suite;
  const isWanted =
    job.official === undefined && job.test === undefined && job.tests === undefined && job.show !== 'none';
  // A program that hangs would only hang again.
  const hangs = judged.some(({ result }) => result.verdict === 'stopped');
  if (!(isWanted || job.onlySteps) || hangs || stepChecks.length === 0) return { nextSteps: [] };

  const nextSteps: NextStep[] = [];
  const steps: LessonResult['steps'] = [];
  for (const part of parts) {
    const tests = judged.filter(({ result }) => result.part === part.id);
    const checks = stepChecks.filter((check) => check.part === part.id);
    const isChecked = job.onlySteps || needsChecks(job, part, tests) || isLatestWork(job, part, stepChecks);
    const failed = isChecked ? firstFailed(checks, judge) : undefined;
    if (failed !== undefined && failed.result.verdict !== 'rejected')
      nextSteps.push(nextStep(job, checks, failed, part, nextSteps, judge));
    const verdicts = tests.map(({ result }) => result.verdict);
    const works = isChecked || (verdicts.includes('passed') && !verdicts.includes('rejected'));
    for (const { id } of stepsOf(checks)) {
      const isDone = failed === undefined ? works : id < failed.check.step.id;
      const passed = checks.find(({ step, kind }) => step.id === id && kind === 'scenario');
      steps.push({ id, bonus: part.bonus, isDone, ...(isDone && isChecked && passed && { passedCheck: passed.id }) });
    }
  }
  const waiting = isQuick(job) ? waitingParts(job, suite, parts, judged, nextSteps) : [];
  return { nextSteps, lesson: { steps, waiting } };
}

const hasTodos = ({ todos }: LabJob, part: string): boolean => todos.some(({ step }) => partOfStep(step) === part);

const isUnsuccessful = ({ failures, result }: JudgedTest): boolean =>
  failures.length > 0 || result.why === 'script-unfinished' || result.why === 'never-happened';

/** A part that passes its tests needs no guidance, whatever its design. */
const needsChecks = (job: LabJob, { id, points, of }: PartResult, tests: readonly JudgedTest[]): boolean =>
  points < of && (hasTodos(job, id) || tests.some(isUnsuccessful));

/**
 * Whether the next part is required, and still has all of its todos. Until the student moves on to it, this part's
 * steps are checked even if it passes its tests, because some mistakes show only in a full run or in a later part.
 */
function isLatestWork(job: LabJob, part: PartResult, checks: readonly StepCheck[]): boolean {
  const following = job.manifest.parts.find(({ id }) => id > part.id);
  if (following === undefined || following.bonus || job.parts?.includes(following.id) === false) return false;
  const steps = stepsOf(checks.filter((check) => check.part === following.id));
  return steps.length > 0 && steps.every(({ id }) => job.todos.some(({ step }) => step === id));
}

type FailedCheck = Pick<JudgedTest, 'result' | 'failures'> & { readonly check: StepCheck };

/** A property that the run never puts to the test does not fail a check. */
function firstFailed(checks: readonly StepCheck[], judge: StepJudge): FailedCheck | undefined {
  for (const check of checks) {
    const { result, failures, ruleVerdicts } = judge.judge(check);
    if (failures.length > 0 || ruleVerdicts.get(check.ownRule.id)?.verdict !== 'passed')
      return { check, result, failures };
  }
  return undefined;
}

function nextStep(
  job: LabJob,
  checks: readonly StepCheck[],
  { check, result, failures }: FailedCheck,
  { buildsOn }: PartResult,
  earlier: readonly NextStep[],
  judge: StepJudge,
): NextStep {
  const [failure] = failures.toSorted((a, b) => a.length - b.length);
  const isNext = earlier.length === 0;
  const ids = stepsOf(checks).map(({ id }) => id);
  const done = ids.slice(0, ids.indexOf(check.step.id));
  const todos = job.todos.flatMap(({ step, ...todo }) => (step === check.step.id ? todo : []));
  // A student may do a step elsewhere, and leave its todo in a method that nothing calls. So passing one of its checks
  // counts as an attempt, and so does an exception, unless a step that it needs is missing. An error without a line is
  // about something that has not been written, such as a field of the status.
  const isReady = !earlier.some(({ part, file }) => buildsOn.includes(part) || file === check.step.file);
  const passesSome = check !== checks.find(({ step }) => step.id === check.step.id);
  const throws = failure?.verdict === 'threw' && failure.where != null;
  const isAttempted = failure?.verdict !== 'todo' && (todos.length === 0 || (isReady && (passesSome || throws)));
  // Nobody looks at the run of a part that has not been started.
  const isShown = job.show !== 'none' && (isNext || isAttempted || done.length > 0);
  const shown = failure !== undefined && isShown ? judge.show(check, failure) : undefined;
  return {
    ...check.step,
    part: check.part,
    done,
    isNext,
    isAttempted,
    comesFirst: job.todos.some(({ step }) => partOfStep(step) >= check.part),
    todos,
    ...(isAttempted && check.about !== undefined && { about: check.about }),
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

/** Whether the program shows any work on the step's part. */
const isUnderWay = ({ done, isAttempted }: NextStep): boolean => done.length > 0 || isAttempted;

/** Whether the part shows no sign of work. `idle`: the parts of which the tests alone say so (`unstartedParts`). */
export function isUnstarted(
  part: PartResult,
  steps: readonly NextStep[],
  idle: readonly string[],
  job: LabJob,
): boolean {
  const isIdle = idle.includes(part.id);
  const step = steps.find((it) => it.part === part.id);
  if (step === undefined) return isIdle;
  // A student may delete the todos of a bonus part without attempting it.
  if (!step.comesFirst && part.bonus) return isIdle && step.done.length === 0 && step.failure.verdict !== 'threw';
  if (isUnderWay(step)) return false;
  // A full run explains whatever points a required part has, and every failure of a part that was asked for.
  return isIdle || isQuick(job) || (job.part === undefined && (part.points === 0 || part.bonus));
}

/** See `LessonResult.waiting`. */
function waitingParts(
  job: LabJob,
  suite: Suite,
  parts: readonly PartResult[],
  judged: readonly JudgedTest[],
  nextSteps: readonly NextStep[],
): string[] {
  const unfinished = nextSteps.filter(({ part }) => hasTodos(job, part));
  // A bonus part may never be finished, so it must not hide what it costs the others.
  const halfWritten = nextSteps.filter(
    (step) =>
      step.comesFirst && isUnderWay(step) && parts.some((it) => it.id === step.part && !it.bonus && it.points < it.of),
  );
  const runsCodeOf = (part: string, step: NextStep) => {
    const entries = allTests(suite).flatMap((test) => (test.part === part ? filesOf(test) : []));
    const files = withImported(entries, job.imports);
    const written = (suite.stepChecks ?? []).filter((check) => check.part === step.part && check.step.id <= step.id);
    return written.some((check) => files.includes(check.step.file));
  };
  const waits = ({ id, buildsOn, points, of }: PartResult): boolean => {
    if (unfinished.some(({ part }) => part === id)) return true;
    const fails = judged.some((test) => test.result.part === id && isUnsuccessful(test));
    if (points === of && !fails) return false;
    if (unfinished.some(({ part }) => buildsOn.includes(part))) return true;
    const passesChecks = !nextSteps.some(({ part }) => part === id);
    return passesChecks && halfWritten.some((step) => step.part > id && runsCodeOf(id, step));
  };
  return parts.filter(waits).map(({ id }) => id);
}
