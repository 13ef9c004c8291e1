/** How far a student has got in a lesson, as far as the reports so far can tell. */

import { partOfStep } from '../../grading/course/lesson-steps.ts';
import type { GradeReport, PartResult } from '../../grading/judge/report.ts';
import type { Request } from './page-data.ts';

export interface LessonProgress {
  /** The steps that work, and the parts that have all their points: "A1", "A". */
  readonly done: readonly string[];
  /** The step to work on. */
  readonly next?: string | undefined;
}

/** `steps`: the ids of the lesson's steps. A part that the report says nothing about keeps its ticks. */
export function progressAfter(before: LessonProgress, report: GradeReport, steps: readonly string[]): LessonProgress {
  if (report.asked.test !== null) return before;
  let { done } = before;
  for (const part of report.parts) {
    const own = steps.filter((id) => partOfStep(id) === part.id);
    const now = doneIn(part, report, own);
    if (now !== undefined) done = [...done.filter((id) => partOfStep(id) !== part.id), ...now];
  }
  return { done, next: report.nextSteps?.[0]?.id ?? steps.find((id) => !done.includes(id)) };
}

function doneIn(part: PartResult, report: GradeReport, steps: readonly string[]): readonly string[] | undefined {
  const tests = report.tests.filter((test) => test.part === part.id);
  // A file that briefly fails to compile does not undo a step.
  if (tests.some(({ verdict }) => verdict === 'rejected' || verdict === 'stopped')) return undefined;
  const next = report.nextSteps?.find((it) => it.part === part.id);
  if (next !== undefined) return next.done;
  const isSkipped = tests.some(({ why }) => why === 'skipped');
  if (part.points === part.of) return isSkipped ? steps : [...steps, part.id];
  // The judge tries the steps of a part only if one of its tests fails.
  return tests.some(({ verdict }) => ['violated', 'threw', 'todo'].includes(verdict)) ? steps : undefined;
}

/** The failures of a full run that a quick run could miss, so that it must retry them. */
export const failedBeforeIn = ({ tests }: GradeReport): NonNullable<Request['failedBefore']> =>
  tests
    .filter(({ kind }) => kind !== 'scenario' && kind !== 'property-test')
    .filter(({ verdict, why }) => verdict === 'violated' || verdict === 'threw' || why === 'endless')
    .map(({ id, kind, failingSeed }) => ({ test: id, seed: kind === 'storm' ? failingSeed : null }));
