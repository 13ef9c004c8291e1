/** What a grading of the student's own program adds to the logbook, and what there is to cheer. */
import { type Logbook, type LogbookEntry, partsDone, withEntries } from '../course/logbook.ts';
import type { Manifest } from '../course/manifest.ts';
import type { GradeReport } from '../judge/report.ts';
import type { Cheer } from '../reports/index.ts';

export function achievementsOf(
  report: GradeReport,
  lab: Manifest,
  labs: readonly Manifest[],
  logbook: Logbook,
): { readonly entries: readonly LogbookEntry[]; readonly cheer: Cheer } {
  const before = partsDone(logbook, lab.id);
  const { only, perStorm, perExploration, perMeasure } = report.seeds;
  const isWhole = [report.asked.test, only, perStorm, perExploration, perMeasure].every((limit) => limit === null);
  const entries = (isWhole ? report.parts : []).flatMap(({ id, points, of, properties }) => {
    const isDone = points === of;
    // A file that does not compile for a moment undoes nothing.
    const isKnown = isDone || properties.some(({ verdict }) => !['passed', 'rejected', 'stopped'].includes(verdict));
    return isKnown && isDone !== before.includes(id) ? [{ kind: 'done', lab: lab.id, part: id, isDone } as const] : [];
  });
  const fresh = entries.filter(({ isDone }) => isDone).map(({ part }) => part);
  const done = partsDone(withEntries(logbook, entries), lab.id);
  return { entries, cheer: { lab, fresh, done, nextLab: labs.find(({ id }) => id > lab.id) } };
}
