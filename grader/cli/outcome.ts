import { CourseError } from '../grading/course/errors.ts';
import type { GradeOutcome } from '../grading/judge/api.ts';
import type { GradeReport } from '../grading/judge/report.ts';

/**
 * Undefined after Ctrl-C even if there is a report, because a guest that the signal has ended looks like a failure of
 * the program. Throws a CourseError for a mistake in the course.
 */
export function reportUnlessInterrupted(outcome: GradeOutcome, signal: AbortSignal): GradeReport | undefined {
  if (outcome.kind === 'course-bug') throw new CourseError(outcome.text);
  return outcome.kind === 'graded' && !signal.aborted ? outcome.report : undefined;
}
