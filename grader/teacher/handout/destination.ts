/**
 * Writes a student copy to its folder or archive. Before it changes a folder, it lists there what it is about to write.
 * After an interruption, the next attempt can then tell those files from manual edits, and remove the ones that are no
 * longer wanted.
 */
import { join } from 'node:path';
import { UsageError } from '../../grading/course/errors.ts';
import { removeDrafts } from '../../grading/loader/save.ts';
import { recordPath, type Selection } from '../../grading/loader/student-copy.ts';
import {
  contentAt,
  type Files,
  hashOfFile,
  remove,
  removeFile,
  underFolder,
  writeFile,
  writeFiles,
} from '../../student/hand-in/files.ts';
import { attemptsPath, type Copy } from '../../student/update/record.ts';
import { writeZip } from './zip.ts';

export const isZip = (path: string): boolean => /\.zip$/i.test(path);

/** The one folder in the archive. */
export const ZIP_FOLDER = 'lockstep';

interface Attempts {
  /** Of the latest attempt. */
  readonly selection: Selection;
  /** A path appears once for each version that may have been written. */
  readonly files: readonly (readonly [path: string, hash: string])[];
}

/** What the interrupted attempts since the last complete copy were writing, if there were any. */
export function attemptsAt(folder: string): Attempts | undefined {
  try {
    const attempts: Attempts = JSON.parse(String(contentAt(folder, attemptsPath)));
    return { ...attempts, files: attempts.files.filter(([path]) => !path.split(/[/\\]/).includes('..')) };
  } catch {
    return undefined;
  }
}

export interface Destination {
  readonly path: string;
  readonly shown: string;
  /** The last complete copy there. */
  readonly earlier: Copy | undefined;
  readonly selection: Selection;
}

/** Manual edits in the destination must be neither lost nor handed out. */
export function assertUntouched({ path, shown, earlier }: Destination, files: Files): void {
  if (isZip(path)) return;
  const ours = [...Object.entries(earlier?.record.files ?? {}), ...(attemptsAt(path)?.files ?? [])];
  const known = new Set(ours.map((it) => it.join(' ')));
  const edited = [...new Set([...ours.map(([name]) => name), ...files.keys()])].filter((name) => {
    const hash = hashOfFile(contentAt(path, name));
    return (
      name !== recordPath && hash !== undefined && !known.has(`${name} ${hash}`) && hash !== hashOfFile(files.get(name))
    );
  });
  if (edited.length > 0)
    throw new UsageError(
      `Files in ${shown} have been edited, so nothing was written:\n  ${edited.slice(0, 10).join('\n  ')}\n` +
        'Move these files away, or choose another folder. Anything meant for students belongs in the course itself.',
    );
}

/** Returns how many files were written or removed, or may have been by an interrupted attempt. Throws a UsageError. */
export async function writeCopy({ path, earlier, selection }: Destination, files: Files): Promise<number> {
  const attempted = attemptsAt(path)?.files ?? [];
  const inDoubt = new Set(attempted.map(([name]) => name));
  const gone = [...new Set([...(earlier?.files.keys() ?? []), ...inDoubt])].filter((name) => !files.has(name));
  const changed = new Map(
    [...files].filter(([name, it]) => inDoubt.has(name) || hashOfFile(it) !== hashOfFile(earlier?.files.get(name))),
  );
  if (isZip(path)) await writeZip(path, underFolder(ZIP_FOLDER, files));
  else {
    // The new record will not list the files that are gone, so the next attempt has to find them here.
    const listed = [...gone.map((name) => [name, earlier?.files.get(name)] as const), ...changed];
    const hashes = listed.map(([name, content]) => [name, hashOfFile(content) ?? ''] as const);
    const attempts: Attempts = { selection, files: [...attempted, ...hashes] };
    writeFile(join(path, attemptsPath), JSON.stringify(attempts));
    for (const name of gone) {
      removeDrafts(join(path, name));
      removeFile(path, name);
    }
    writeFiles(path, changed);
    remove(join(path, attemptsPath));
  }
  return changed.size + gone.length;
}
