/** How far a student has got in a lesson, as far as the reports so far can tell. */

import { partOfStep } from '../../grading/course/lesson-steps.ts';
import { retriesOneSeed } from '../../grading/judge/kinds/quick.ts';
import type { GradeReport, PartResult } from '../../grading/judge/report.ts';
import { isWaiting, nextStepOf } from '../../views/reports/next-step.ts';
import { isBlocked } from '../../views/reports/problems.ts';
import type { Request } from './page-data.ts';

export interface LessonProgress {
  /** The steps that work, and the parts that have all their points: "A1", "A". */
  readonly done: readonly string[];
  /** The step to work on. */
  readonly next?: string | undefined;
}

/** `steps`: the ids of the assigned steps. A part that the report says nothing about keeps its ticks. */
export function progressAfter(before: LessonProgress, report: GradeReport, steps: readonly string[]): LessonProgress {
  if (report.asked.test !== null) return before;
  let { done } = before;
  for (const part of report.parts) {
    const now = doneIn(part, report, before.done.includes(part.id));
    if (now !== undefined) done = [...done.filter((id) => partOfStep(id) !== part.id), ...now];
  }
  // A report skips the steps of a file that does not compile.
  const reported = isBlocked(report) ? undefined : report.nextSteps?.find(({ id }) => steps.includes(id))?.id;
  return { done, next: reported ?? steps.find((id) => !done.includes(id)) };
}

function doneIn(part: PartResult, report: GradeReport, wasDone: boolean): readonly string[] | undefined {
  const tests = report.tests.filter((test) => test.part === part.id);
  // A file that briefly fails to compile, or hangs, does not undo a step.
  if (tests.some(({ verdict }) => verdict === 'rejected')) return undefined;
  if (report.tests.some(({ verdict }) => verdict === 'stopped')) return undefined;
  const next = nextStepOf(report, part.id);
  if (next !== undefined) return next.done;
  if (tests.every(({ why }) => why === 'skipped')) return undefined;
  const steps = (report.lesson?.steps ?? []).flatMap(({ id, isDone }) =>
    isDone && partOfStep(id) === part.id ? id : [],
  );
  const isComplete = part.points === part.of && !tests.some(({ why }) => why === 'skipped');
  return (isWaiting(report, part.id) ? wasDone : isComplete) ? [...steps, part.id] : steps;
}

/** The failures of a full run that a quick run could miss, so that it must retry them. */
export const failedBeforeIn = ({ tests }: GradeReport): NonNullable<Request['failedBefore']> =>
  tests
    .filter(({ kind }) => kind !== 'scenario' && kind !== 'property-test')
    .filter(({ verdict, why }) => verdict === 'violated' || verdict === 'threw' || why === 'endless')
    .map(({ id, kind, failingSeed }) => ({ test: id, seed: retriesOneSeed(kind) ? failingSeed : null }));
