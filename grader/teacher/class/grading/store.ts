/**
 * The cache that lets grading resume where it stopped: one file per student in the results' .kept/, written
 * atomically.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { writeFile } from '../../../student/hand-in/files.ts';

/** More than a cache: it also has the history for `--diff`, and records which results the teacher has edited. */
export const STATE = '.kept';

const fileOf = (results: string, name: string): string => join(results, STATE, `${name}.json.gz`);

/** Undefined if it is missing or damaged: gzip has a checksum. */
export function readCache<T>(results: string, name: string): T | undefined {
  try {
    return JSON.parse(gunzipSync(readFileSync(fileOf(results, name))).toString());
  } catch {
    return undefined;
  }
}

export const writeCache = (results: string, name: string, value: unknown): void =>
  writeFile(fileOf(results, name), gzipSync(JSON.stringify(value)));
