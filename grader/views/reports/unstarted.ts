/** Detects parts that have not been started. Such a part fails too, but only in the ways that an idle node fails. */
import type { GradeReport, PartResult, TestResult, Verdict } from '#grading';

export const testsOfPart = (report: GradeReport, part: PartResult): readonly TestResult[] =>
  report.tests.filter((test) => test.part === part.id);

/**
 * The verdicts for a node that does nothing: it reaches a Todo, never answers, or never reaches the situation under
 * test.
 */
const silent: readonly Verdict[] = ['todo', 'violated', 'not-established'];

/**
 * True if a Todo was reached and the part has no points. If the part was requested by name, its other failures are
 * shown too.
 */
export function isUnstarted(report: GradeReport, part: PartResult): boolean {
  const tests = testsOfPart(report, part);
  const asked = report.asked.part !== null || report.asked.test !== null;
  const quiet: readonly Verdict[] = asked ? ['todo'] : silent;
  return (
    part.points === 0 &&
    tests.some((test) => test.verdict === 'todo') &&
    tests.every((test) => quiet.includes(test.verdict) || test.why === 'quick')
  );
}

/** Detects the unmodified skeleton: the first part has not been started, and no other part shows an attempt. */
export function isUntouched(report: GradeReport): boolean {
  const first = report.parts.find((part) => testsOfPart(report, part).length > 0);
  if (first === undefined || report.points + report.bonus > 0) return false;
  return isUnstarted(report, first) && report.tests.every((test) => silent.includes(test.verdict));
}

/** "Still to do: part A: the rules IR1 and IR2." → "the rules IR1 and IR2" */
export const todoText = (because: string): string =>
  because
    .replace(/^Still to do:\s*/, '')
    .replace(/^part [A-Z]\s*[:,]\s*/i, '')
    .replace(/\.$/, '');
