/** A students' copy knows how it was handed out, so that an update can tell a student's changes from the teacher's. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { suiteHash, UsageError } from '../../course/catalogue.ts';
import { type HandoutRecord, recordIn, recordPath, type Selection } from '../../course/handout.ts';
import { makeTempFolder, removeTempFolder } from '../../sandbox/process/temp-folder.ts';
import { type Files, hashOfFile, textOf, writeFiles } from '../files.ts';
import { readTree } from '../submissions/tree.ts';

const originalsPath = 'grader/originals.json.gz';

/** The course's version of these replaces a student's: half an update would not run. */
export const isOfTheGrader = (path: string): boolean => /^(grader\/|lectures\/|package-lock\.json$)/.test(path);

/** Adds the record, which stands last, and the texts of the files that students may change. */
export function withRecord(given: Files, selection: Selection, root: string): Files {
  const files = new Map([...given].sort(([a], [b]) => (a < b ? -1 : 1)));
  const originals = [...files].flatMap(([path, content]) => (isOfTheGrader(path) ? [] : [[path, textOf(content)]]));
  files.set(originalsPath, gzipSync(JSON.stringify(Object.fromEntries(originals))));
  const draft = makeTempFolder();
  try {
    writeFiles(draft, new Map([...files].filter(([path]) => !path.startsWith('lectures/'))));
    const record: HandoutRecord = {
      ...selection,
      suites: Object.fromEntries(selection.labs.map((lab) => [suiteHash(lab, draft), suiteHash(lab, root)])),
      files: Object.fromEntries([...files].map(([path, content]) => [path, hashOfFile(content) ?? ''])),
    };
    return files.set(recordPath, `${JSON.stringify(record, null, 2)}\n`);
  } finally {
    removeTempFolder(draft);
  }
}

/** Path → text. Empty if the file is lost: then nothing can be merged, and nothing of the student's is touched. */
export function readOriginals(root: string): { readonly [path: string]: string } {
  try {
    return JSON.parse(gunzipSync(readFileSync(join(root, originalsPath))).toString());
  } catch {
    return {};
  }
}

export interface Copy {
  readonly record: HandoutRecord;
  /** Those that the record names, as far as they are there; the record stands last. */
  readonly files: Files;
}

const FILE_MAX = 50_000_000;

/** From a folder or an archive, also one folder down. Undefined if it is no students' copy. Throws a UsageError. */
export async function readCopy(path: string, shown: string): Promise<Copy | undefined> {
  const entries = await readTree(path, shown, (_, size) => size <= FILE_MAX);
  const all = new Map(entries.flatMap(({ path, bytes }) => (bytes ? [[path.join('/'), bytes] as const] : [])));
  const top = ['', `${entries[0]?.path[0]}/`].find((it) => all.has(it + recordPath));
  if (top === undefined) return undefined;
  const record = recordIn(String(all.get(top + recordPath)));
  if (record === undefined) throw new UsageError(`${recordPath} in ${shown} is damaged.`);
  const files = [...Object.keys(record.files), recordPath].flatMap((name) => {
    const bytes = all.get(top + name); // no path that leaves the folder has any
    return bytes === undefined ? [] : [[name, bytes] as const];
  });
  return { record, files: new Map(files) };
}
