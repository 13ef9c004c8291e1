/** What a grading of the student's own program adds to the logbook, and what there is to cheer. */
import { failedBefore, type Logbook, type LogbookEntry, partsDone, withEntries } from '../course/logbook.ts';
import type { Manifest } from '../course/manifest.ts';
import type { GradeReport, TestResult } from '../judge/report.ts';
import type { Cheer } from '../reports/index.ts';

/** The tests in which the program did something wrong, or never came to rest. */
export const failedIn = (report: GradeReport | undefined): readonly TestResult[] =>
  report?.tests.filter(({ verdict, failure }) => failure !== null || verdict === 'stopped') ?? [];

/** Notes what quick gradings must look for. They run all of a scenario or a law anyway, and the first seed of a storm. */
export const failureEntries = (lab: string, failed: readonly TestResult[]): LogbookEntry[] =>
  failed
    .filter(
      ({ kind, why, verdict, failure }) =>
        kind !== 'scenario' && kind !== 'law' && why !== 'not-run' && (verdict !== 'todo' || (failure?.seed ?? 1) > 1),
    )
    .map(({ id, kind, failure }) => ({
      kind: 'failed',
      lab,
      test: id,
      seed: kind === 'storm' ? (failure?.seed ?? null) : null,
    }));

export function achievementsOf(
  report: GradeReport,
  lab: Manifest,
  labs: readonly Manifest[],
  logbook: Logbook,
): { readonly entries: readonly LogbookEntry[]; readonly cheer: Cheer } {
  const before = partsDone(logbook, lab.id);
  const { only, perStorm, perExploration, perMeasure } = report.seeds;
  const isWhole = [report.asked.test, only, perStorm, perExploration, perMeasure].every((limit) => limit === null);
  const parts = (isWhole ? report.parts : []).flatMap(({ id, points, of, properties }) => {
    const isDone = points === of;
    // A file that does not compile for a moment undoes nothing.
    const isKnown = isDone || properties.some(({ verdict }) => !['passed', 'rejected', 'stopped'].includes(verdict));
    return isKnown && isDone !== before.includes(id) ? [{ kind: 'done', lab: lab.id, part: id, isDone } as const] : [];
  });
  const mended = failedBefore(logbook, lab.id)
    .filter(({ test }) => report.tests.some(({ id, verdict }) => id === test && verdict === 'passed'))
    .map(({ test }): LogbookEntry => ({ kind: 'failed', lab: lab.id, test }));
  // Only a quick grading has tried the seed that was noted.
  const failures = !isWhole ? [] : report.seeds.kind === 'quick' ? mended : failureEntries(lab.id, failedIn(report));
  const entries = [...parts, ...failures];
  const fresh = parts.filter(({ isDone }) => isDone).map(({ part }) => part);
  const done = partsDone(withEntries(logbook, entries), lab.id);
  return { entries, cheer: { lab, fresh, done, nextLab: labs.find(({ id }) => id > lab.id) } };
}
