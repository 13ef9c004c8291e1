/**
 * Writes results without losing the teacher's edits, such as a remark in a feedback file or a changed score in a table.
 */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { listFolder } from '../../../grading/loader/clutter.ts';
import { isDraft } from '../../../grading/loader/save.ts';
import { isAlive } from '../../../grading/sandbox/process/temp-folder.ts';
import { contentAt, type Files, hashOfFile, remove } from '../../../student/hand-in/files.ts';
import { removeDurably, setAside, writeDurably } from '../records/durable.ts';
import type { Written } from '../records/records.ts';
import { readRecords, writeRecords } from '../records/store.ts';

export const EDITED = 'edited';
export const EARLIER = 'earlier';

export const writtenIn = (out: string): Written => readRecords(out)?.written ?? {};

interface Replacing {
  /** Which other files of earlier runs to remove. Default: none. */
  readonly removes?: (path: string) => boolean;
  /** Which files go to earlier/ when they are replaced or removed. Default: none. */
  readonly keeps?: (path: string) => boolean;
}

/**
 * An edited file stays as long as its results are unchanged. When they change, it moves to edited/. Every file is
 * synced, because one that a power failure has torn would look edited. `out`: the folder of results. Throws an
 * `Unwritten`.
 */
export function replaceFiles(out: string, files: Files, { removes, keeps }: Replacing = {}): void {
  const before = writtenIn(out);
  const paths = new Set([...Object.keys(before).filter((path) => removes?.(path)), ...files.keys()]);
  const during = { ...before };
  const after = { ...before };
  for (const path of paths) {
    const hash = hashOfFile(files.get(path));
    if (hash === undefined) delete after[path];
    else after[path] = [hash];
    if (!isDeepStrictEqual(before[path], after[path])) during[path] = [...(before[path] ?? [null]), hash ?? null];
  }
  const isSame = isDeepStrictEqual(before, after);
  if (!isSame) writeRecords(out, { written: during });
  for (const path of paths) {
    const present = contentAt(out, path);
    const content = files.get(path);
    const hash = hashOfFile(present);
    if (hash === after[path]?.[0]) continue;
    if (present !== undefined) {
      const isEdited = !during[path]?.includes(hash ?? null);
      if (isEdited && isDeepStrictEqual(before[path], after[path])) continue;
      if (isEdited || keeps?.(path)) setAside(join(out, isEdited ? EDITED : EARLIER), path, present);
    }
    if (content === undefined) removeDurably(out, path);
    else writeDurably(join(out, path), content);
  }
  if (!isSame) writeRecords(out, { written: after });
}

/** The files that differ from what Lockstep wrote. Only the teacher can tell an edit from damage. */
export const editedIn = (out: string): string[] =>
  Object.entries(writtenIn(out)).flatMap(([path, hashes]) => {
    const hash = hashOfFile(contentAt(out, path));
    return hash === undefined || hashes.includes(hash) ? [] : path;
  });

/** Whether there is no such folder, or it has nothing but these files and what an interrupted write has left. */
export const isUnused = (folder: string, allowed: readonly string[] = []): boolean =>
  !existsSync(folder) ||
  (statSync(folder).isDirectory() && listFolder(folder).every((name) => allowed.includes(name) || isDraft(name)));

/** Removes the temporary files left by a process that was killed while writing. */
export function removeDrafts(out: string): void {
  for (const path of readdirSync(out, { recursive: true, encoding: 'utf8' })) {
    const pid = /\.\w+\.(\d+)\.tmp$/.exec(path)?.[1];
    if (pid !== undefined && !isAlive(Number(pid)) && contentAt(out, path) !== undefined) remove(join(out, path));
  }
}
