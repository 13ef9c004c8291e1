/**
 * Reads and writes the logbook (`grading/loader/logbook.ts`), and finds the default lab for commands that do not
 * specify one.
 */
import { join } from 'node:path';
import { UsageError } from '../grading/course/errors.ts';
import type { Manifest } from '../grading/course/manifest.ts';
import {
  currentLab,
  type Logbook,
  type LogbookEntry,
  logbookPath,
  partsDone,
  withEntries,
} from '../grading/loader/logbook.ts';
import { readText } from '../grading/loader/read-text.ts';
import { save } from '../grading/loader/save.ts';
import { reasonOf } from '../grading/loader/text-file.ts';
import { isLabDone } from '../views/reports/milestone.ts';
import type { Course } from './context.ts';

export function readLogbook(root: string): Logbook {
  const file = readText(join(root, logbookPath));
  return file.kind === 'text' ? file.text : '';
}

/**
 * Reads the file again first, since another terminal may have written it. Returns an error message if it cannot be
 * written.
 */
export function writeLogbook(root: string, entries: readonly LogbookEntry[]): string | undefined {
  if (entries.length === 0) return undefined;
  const path = join(root, logbookPath);
  const file = readText(path);
  if (file.kind === 'unusable')
    return `${logbookPath} ${reasonOf(file)}. Until this is fixed, your progress will not be recorded.`;
  const before = file.kind === 'text' ? file.text : '';
  const after = withEntries(before, entries);
  const saved = after === before ? undefined : save(path, after);
  return saved?.kind === 'refused'
    ? `${logbookPath} cannot be written: ${saved.why}. Your points do not depend on it.`
    : undefined;
}

/** The lab that was typed, or else the current one, or else the first. */
export async function labOrCurrent(course: Course, typed: string | undefined): Promise<Manifest> {
  if (typed !== undefined) return course.lab(typed);
  const labs = await course.labs();
  const current = currentLab(readLogbook(course.root));
  const lab = labs.find(({ id }) => id === current) ?? labs[0];
  if (lab === undefined) throw new UsageError('There are no labs here: no folder in labs/ contains a lab.json.');
  return lab;
}

/** The first lab that is not done, from the current one on. */
export const labToWorkOn = (labs: readonly Manifest[], current: Manifest, logbook: Logbook): Manifest | undefined =>
  labs.find((lab) => lab.id >= current.id && !isLabDone(lab, partsDone(logbook, lab.id)));
