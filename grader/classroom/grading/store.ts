/** What lets a grading go on where it was: in .kept/ of the results, one file for each student, written whole or not at all. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { writeFile } from '../files.ts';

export const KEPT = '.kept';

const fileOf = (results: string, name: string): string => join(results, KEPT, `${name}.json.gz`);

/** Undefined if it is missing or damaged: gzip has a checksum. */
export function readKept<T>(results: string, name: string): T | undefined {
  try {
    return JSON.parse(gunzipSync(readFileSync(fileOf(results, name))).toString());
  } catch {
    return undefined;
  }
}

export const writeKept = (results: string, name: string, value: unknown): void =>
  writeFile(fileOf(results, name), gzipSync(JSON.stringify(value)));
