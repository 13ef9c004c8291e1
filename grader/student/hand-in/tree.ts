/** Lists the contents of a folder or an archive on disk. */
import { statSync } from 'node:fs';
import { UsageError } from '../../grading/course/errors.ts';
import { describeFileError } from '../../grading/loader/save.ts';
import { type Entry, entriesOf, needing, type Wants, withNfcPath } from '../../grading/work/entries.ts';
import { inArchive, inFolder } from './archives.ts';

/** `typedPath`: the path as the user typed it. Throws a UsageError if it cannot be read at all. */
export async function readTree(path: string, typedPath: string, wants: Wants): Promise<Entry[]> {
  return (await readRawTree(path, typedPath, wants)).map(withNfcPath);
}

/** Like `readTree`, but keeps apart the names that differ only in their Unicode normalisation. */
export async function readRawTree(path: string, typedPath: string, wants: Wants): Promise<Entry[]> {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) throw new UsageError(`There is no folder or archive ${typedPath}.`);
  const needs = needing(wants);
  try {
    if (!stats.isDirectory() && !stats.isFile()) throw new Error('a pipe or a device');
    const members = stats.isDirectory() ? inFolder(Buffer.from(path), needs) : inArchive(path, needs);
    return await entriesOf(members, (archive) => inArchive(archive, needs));
  } catch (error) {
    throw new UsageError(
      (error as NodeJS.ErrnoException).syscall === undefined // only system errors have this field
        ? `${typedPath} is neither a folder nor a valid zip or tar archive. Was the download interrupted?`
        : `${typedPath} cannot be read: ${describeFileError(error)}.`,
    );
  }
}
