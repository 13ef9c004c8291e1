/** The course's records note how long each lab's history is, so that a lost folder never looks like a first run. */
import { relative } from 'node:path';
import { UsageError } from '../../../grading/course/errors.ts';
import { isWithin, shownFrom } from '../../../student/hand-in/files.ts';
import type { OpenUploads } from '../open-uploads.ts';
import { readRecords, writeRecords } from '../records/store.ts';
import { recordPlaceIn, revisionAt } from './record.ts';

const portablePath = (results: string, out: string): string => relative(results, out).replaceAll('\\', '/');

/** Call it after recording the grades. Ignores a trial run outside the course's results. Throws an `Unwritten`. */
export function noteRevision({ course, out }: OpenUploads): void {
  if (course === undefined || !isWithin(course.results, out)) return;
  const { results } = course;
  const revisions = {
    ...readRecords(results)?.revisions,
    [portablePath(results, out)]: revisionAt(recordPlaceIn(out)),
  };
  writeRecords(results, { revisions });
}

/** Throws a UsageError if the lab's folder lacks grades that `class` has recorded there. */
export function refuseLostRevisions({ course, out }: OpenUploads, cwd: string): void {
  if (course === undefined) return;
  const noted = readRecords(course.results)?.revisions?.[portablePath(course.results, out)] ?? 0;
  if (revisionAt(recordPlaceIn(out)) >= noted) return;
  throw new UsageError(
    `Nothing was changed, because grades that were recorded in ${shownFrom(cwd, out)} are gone, so this run could ` +
      'lower them unnoticed. Usually the folder has been deleted, moved or replaced with an older copy. Put it back, ' +
      'or run the command again with --allow-lower to do without those grades.',
  );
}
