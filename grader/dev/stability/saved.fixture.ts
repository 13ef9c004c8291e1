/** Unpacks the archives that `save.ts` has written. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { unzipSync } from 'fflate';
import { expect } from 'vitest';
import { linkKit } from '#dev/course-folder';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { writeFiles } from '../../student/hand-in/files.ts';
import { savedFolder } from './observe.ts';

export const savedVersions = readdirSync(savedFolder).map((name) => basename(name, '.zip'));

export function unpack(version: string) {
  const top = makeTempFolder();
  const files = unzipSync(readFileSync(join(savedFolder, `${version}.zip`)));
  writeFiles(top, new Map(Object.entries(files).map(([path, bytes]) => [path, Buffer.from(bytes)])));
  const at = (path: string) => join(top, path);
  const text = (path: string) => readFileSync(at(path), 'utf8');
  linkKit(at('term'));
  return {
    at,
    text,
    list: (folder: string) => readdirSync(at(folder)),
    json: (path: string) => JSON.parse(text(path)),
    /** Some columns of a table in the results. The others have wording, which may change. */
    columns(path: string, ...names: string[]) {
      const rows = parse<Record<string, string>>(text(`term/results/${path}`), { columns: true, bom: true });
      return rows.map((row) => names.map((name) => row[name] ?? expect.fail(`${path} has no column "${name}".`)));
    },
  };
}
