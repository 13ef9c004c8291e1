/** Derives logbook entries and milestones from a report on the student's own program. */

import type { GradeReport, Manifest, TestResult } from '#grading';
import { failedBefore, type Logbook, type LogbookEntry, partsDone, withEntries } from '#grading';
import type { Milestone } from '#views';

/** The tests in which the program did something wrong, or never became idle. */
export const failedIn = (report: GradeReport | undefined): readonly TestResult[] =>
  report?.tests.filter(({ verdict, counterexample }) => counterexample !== null || verdict === 'stopped') ?? [];

/**
 * Records the failures that quick runs must retry. Quick runs always include every scenario and property test in full,
 * and the first seed of each storm.
 */
export const failureEntries = (lab: string, failed: readonly TestResult[]): LogbookEntry[] =>
  failed
    .filter(
      ({ kind, why, verdict, counterexample }) =>
        kind !== 'scenario' &&
        kind !== 'property-test' &&
        why !== 'not-run' &&
        (verdict !== 'todo' || (counterexample?.seed ?? 1) > 1),
    )
    .map(({ id, kind, counterexample }) => ({
      kind: 'failed',
      lab,
      test: id,
      seed: kind === 'storm' ? (counterexample?.seed ?? null) : null,
    }));

export function achievementsOf(
  report: GradeReport,
  lab: Manifest,
  labs: readonly Manifest[],
  logbook: Logbook,
): { readonly entries: readonly LogbookEntry[]; readonly milestone: Milestone } {
  const before = partsDone(logbook, lab.id);
  const { only, perStorm, perModelCheck, perStatisticalTest } = report.seeds;
  const isWhole = [report.asked.test, only, perStorm, perModelCheck, perStatisticalTest].every(
    (limit) => limit === null,
  );
  const parts = (isWhole ? report.parts : []).flatMap(({ id, points, of, properties }) => {
    const isDone = points === of;
    // A file that briefly fails to compile does not undo a finished part.
    const isKnown =
      isDone ||
      !properties.some(({ verdict }) => verdict === 'rejected' || verdict === 'stopped') ||
      properties.some(({ verdict }) => !['passed', 'remark', 'rejected', 'stopped'].includes(verdict));
    return isKnown && isDone !== before.includes(id) ? [{ kind: 'done', lab: lab.id, part: id, isDone } as const] : [];
  });
  const fixed = failedBefore(logbook, lab.id)
    .filter(({ test }) => report.tests.some(({ id, verdict }) => id === test && verdict === 'passed'))
    .map(({ test }): LogbookEntry => ({ kind: 'failed', lab: lab.id, test }));
  // Only a quick run retries the recorded seed.
  const failures = !isWhole ? [] : report.seeds.kind === 'quick' ? fixed : failureEntries(lab.id, failedIn(report));
  const entries = [...parts, ...failures];
  const fresh = parts.filter(({ isDone }) => isDone).map(({ part }) => part);
  const done = partsDone(withEntries(logbook, entries), lab.id);
  return { entries, milestone: { lab, fresh, done, nextLab: labs.find(({ id }) => id > lab.id) } };
}
