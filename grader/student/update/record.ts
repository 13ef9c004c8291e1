/** A student copy records how it was handed out, so that an update can tell a student's changes from the teacher's. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { UsageError } from '../../grading/course/errors.ts';
import { suiteHash } from '../../grading/loader/hash.ts';
import { recordIn, recordPath, type Selection, type StudentCopyRecord } from '../../grading/loader/student-copy.ts';
import { makeTempFolder, removeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { type Files, hashOfFile, normalisedText, writeFile, writeFiles } from '../hand-in/files.ts';
import { readTree } from '../hand-in/tree.ts';

const originalsPath = 'grader/originals.json.gz';

/** Exists in a folder while `handout` is writing to it. See `destination.ts`. */
export const attemptsPath = '.handout-unfinished.json';

/** An update overwrites these files even if the student changed them, because a half-updated grader would not run. */
export const isGraderFile = (path: string): boolean =>
  /^(grader\/|lectures\/|package-lock\.json$|labs\/[^/]+\/tests\/(hidden\.js$|skeleton\/))/.test(path);

/** Adds the record, as the last file, and the original contents of the files that students may change. */
export function withRecord(given: Files, selection: Selection, root: string): Files {
  const files = new Map([...given].sort(([a], [b]) => (a < b ? -1 : 1)));
  const originals = [...files].flatMap(([path, content]) =>
    isGraderFile(path) ? [] : [[path, normalisedText(content)]],
  );
  files.set(originalsPath, gzipSync(JSON.stringify(Object.fromEntries(originals))));
  const draft = makeTempFolder();
  try {
    writeFiles(draft, new Map([...files].filter(([path]) => !path.startsWith('lectures/'))));
    const hashes = Object.fromEntries([...files].map(([path, content]) => [path, hashOfFile(content) ?? '']));
    const unfinished: StudentCopyRecord = { ...selection, suites: {}, files: hashes };
    writeFile(join(draft, recordPath), JSON.stringify(unfinished)); // the record decides which files a suite has
    const suites = Object.fromEntries(selection.labs.map((lab) => [suiteHash(lab, draft), suiteHash(lab, root)]));
    const record: StudentCopyRecord = { ...unfinished, suites };
    return files.set(recordPath, `${JSON.stringify(record, null, 2)}\n`);
  } finally {
    removeTempFolder(draft);
  }
}

/**
 * Path → text. Empty if the file is lost, in which case nothing can be merged and the student's edits are left alone.
 */
export function readOriginals(root: string): { readonly [path: string]: string } {
  try {
    return JSON.parse(gunzipSync(readFileSync(join(root, originalsPath))).toString());
  } catch {
    return {};
  }
}

export interface Copy {
  readonly record: StudentCopyRecord;
  /** Where the copy is within the folder or archive: '', or a name followed by `/`. */
  readonly top: string;
  /** The files in the record that exist, followed by the record itself. */
  readonly files: Files;
  /** `handout` was interrupted, so the files may be a mixture of two versions. */
  readonly isUnfinished: boolean;
}

const FILE_MAX = 50_000_000;

/**
 * Reads from a folder or an archive, or from one level below it. Undefined if it is not a student copy. Throws a
 * UsageError.
 */
export async function readCopy(path: string, typedPath: string): Promise<Copy | undefined> {
  const entries = await readTree(path, typedPath, (_, size) => size <= FILE_MAX);
  const all = new Map(
    entries.flatMap(({ path, bytes }) => (bytes ? [[path.join('/'), Buffer.from(bytes)] as const] : [])),
  );
  const top = ['', `${entries[0]?.path[0]}/`].find((it) => all.has(it + recordPath));
  if (top === undefined) return undefined;
  const record = recordIn(String(all.get(top + recordPath)));
  if (record === undefined) throw new UsageError(`${recordPath} in ${typedPath} is damaged.`);
  const files = [...Object.keys(record.files), recordPath].flatMap((name) => {
    const bytes = all.get(top + name); // a path outside the folder never has any content
    return bytes === undefined ? [] : [[name, bytes] as const];
  });
  return { record, top, files: new Map(files), isUnfinished: all.has(top + attemptsPath) };
}
