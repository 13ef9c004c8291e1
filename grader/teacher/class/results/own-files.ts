/**
 * Writes results without losing the teacher's edits, such as a remark in a feedback file or a changed score in a table.
 */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { isAlive } from '../../../grading/sandbox/process/temp-folder.ts';
import { contentAt, type Files, hashOfFile, remove, removeFile, writeFile } from '../../../student/hand-in/files.ts';
import { readCache, writeCache } from '../grading/store.ts';
import { hashOf } from '../grading/version.ts';

export const EDITED = 'edited';

/**
 * Path → the hashes that a file may have if it is unchanged since Lockstep wrote it. There are two while it is being
 * replaced.
 */
type Written = Record<string, readonly (string | undefined)[]>;

const recordFor = (name: string): string => `written-${hashOf(name).slice(0, 32)}`;

/** Whether `replaceFiles` has written anything under this `name`. */
export const wasWritten = (out: string, name: string): boolean => readCache(out, recordFor(name)) !== undefined;

/**
 * Replaces the files that were written under this `name` before. An edited file stays as long as its results are
 * unchanged. When they change, it moves to edited/. `out`: the folder of results. Throws an `Unwritten`.
 */
export function replaceFiles(out: string, name: string, files: Files): void {
  const record = recordFor(name);
  const before = readCache<Written>(out, record) ?? {};
  const after: Written = Object.fromEntries([...files].map(([path, content]) => [path, [hashOfFile(content)]]));
  const paths = Object.keys({ ...before, ...after });
  const both = Object.fromEntries(paths.map((path) => [path, [...(before[path] ?? []), ...(after[path] ?? [])]]));
  const isSame = isDeepStrictEqual(before, after);
  if (!isSame) writeCache(out, record, both);
  for (const path of paths) {
    const present = contentAt(out, path);
    const content = files.get(path);
    const hash = hashOfFile(present);
    if (hash === hashOfFile(content)) continue;
    if (present !== undefined && !both[path]?.includes(hash)) {
      if (isDeepStrictEqual(before[path], after[path])) continue;
      let place = join(out, EDITED, path);
      for (let nth = 2; existsSync(place); nth++) place = join(out, EDITED, `${nth}`, path);
      writeFile(place, present);
    }
    if (content === undefined) removeFile(out, path);
    else writeFile(join(out, path), content);
  }
  if (!isSame) writeCache(out, record, after);
}

/** Removes the temporary files left by a process that was killed while writing. */
export function removeDrafts(out: string): void {
  for (const path of readdirSync(out, { recursive: true, encoding: 'utf8' })) {
    const pid = /\.\w+\.(\d+)\.tmp$/.exec(path)?.[1];
    if (pid !== undefined && !isAlive(Number(pid)) && contentAt(out, path) !== undefined) remove(join(out, path));
  }
}
