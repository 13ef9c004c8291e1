/** What a report establishes about the parts of a lab, for the logbook and for the history. */
import type { GradeReport, PartResult, PropertyResult } from '../judge/report.ts';

/** Whether the report has all tests of its parts, with their usual seeds and limits. */
export const isWhole = ({ asked, seeds }: Pick<GradeReport, 'asked' | 'seeds'>): boolean =>
  [asked.test, seeds.only, seeds.perStorm, seeds.perModelCheck, seeds.perStatisticalTest].every((it) => it === null);

/** Whether the part is done; undefined if the report cannot tell. `done`: the parts that were done before. */
export function isPartDone(report: GradeReport, part: PartResult, done: readonly string[]): boolean | undefined {
  const { id, points, of, properties, buildsOn, cap, charges } = part;
  const hasNextStep = report.nextSteps?.some((step) => step.part === id);
  if (report.lesson?.waiting.includes(id)) return hasNextStep ? false : undefined;
  if (points === of) {
    if (hasNextStep) return undefined;
    // The tests that were left out might have lowered its points.
    const hasOpenBase = report.parts.some((it) => buildsOn.includes(it.id) && it.points < it.of);
    const isSkipped = report.tests.some(
      (test) => test.part === id && (test.why === 'skipped' || (test.why === 'waiting' && hasOpenBase)),
    );
    return isSkipped || (report.asked.part !== null && !buildsOn.every((it) => done.includes(it))) ? undefined : true;
  }
  // A file that briefly fails to compile does not undo a finished part.
  const isUnjudged = ({ verdict, why }: PropertyResult) =>
    verdict === 'rejected' || verdict === 'stopped' || why === 'skipped' || why === 'waiting' || why === 'cut-short';
  const missing = properties.filter((rule) => rule.points < rule.of);
  const isCertain = charges.length > 0 || (cap !== null && cap.cause !== 'endless');
  return !isCertain && missing.length > 0 && missing.every(isUnjudged) ? undefined : false;
}
