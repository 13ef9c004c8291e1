/** The logbook on disk (`course/logbook.ts`), and the lab that a command means when it names none. */
import { join } from 'node:path';
import { UsageError } from '../course/errors.ts';
import { currentLab, type Logbook, type LogbookEntry, logbookPath, withEntries } from '../course/logbook.ts';
import type { Manifest } from '../course/manifest.ts';
import { readText, reasonOf } from '../course/read-text.ts';
import { save } from '../course/save.ts';
import type { Course } from './context.ts';

export function readLogbook(root: string): Logbook {
  const file = readText(join(root, logbookPath));
  return file.kind === 'text' ? file.text : '';
}

/** Reads the file again first, since another terminal may have written it. Returns a sentence if it cannot be written. */
export function log(root: string, entries: readonly LogbookEntry[]): string | undefined {
  if (entries.length === 0) return undefined;
  const path = join(root, logbookPath);
  const file = readText(path);
  if (file.kind === 'unusable') return `${logbookPath} ${reasonOf(file)}. Until then nothing is noted there.`;
  const before = file.kind === 'text' ? file.text : '';
  const after = withEntries(before, entries);
  const saved = after === before ? undefined : save(path, after);
  return saved?.kind === 'refused'
    ? `${logbookPath} cannot be written: ${saved.why}. Your points do not depend on it.`
    : undefined;
}

/** The lab that was typed, or else the current one, or else the first. */
export async function labOf(course: Course, typed: string | undefined): Promise<Manifest> {
  if (typed !== undefined) return course.lab(typed);
  const [labs, current] = [await course.labs(), currentLab(readLogbook(course.root))];
  const lab = labs.find(({ id }) => id === current) ?? labs[0];
  if (lab === undefined) throw new UsageError('There are no labs here: labs/ holds no folder with a lab.json.');
  return lab;
}
