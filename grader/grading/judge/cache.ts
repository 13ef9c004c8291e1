/**
 * The files in .lockstep/cache/: test results (`grading/judge/lab/cached-results.ts`), earlier versions of a student's
 * program (`grading/work/history.ts`), the outcomes of whole steps of `check` and `handout`, and the reports and quiz
 * questions of a class. They are safe to delete, and are never synced. Whatever must not be lost belongs in the records
 * (`teacher/class/records/`).
 */
import { createHash } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Saved, save } from '../loader/save.ts';
import type { CachedResults } from './api.ts';

export interface Capacity {
  readonly results: number;
  readonly characters: number;
}

/**
 * Enough for the quick and full runs of the last few versions of one program. Counterexamples can be long, and the file
 * is rewritten every time the lab is graded.
 */
const ONE_PROGRAM: Capacity = { results: 600, characters: 4_000_000 };

const cacheFolderIn = (folder: string): string => join(folder, '.lockstep', 'cache');
const fileOf = (folder: string, name: string): string => join(cacheFolderIn(folder), `${name}.txt`);
const checksumOf = (text: string): string => createHash('sha256').update(text).digest('hex');

/** Undefined if the file is missing or damaged. */
export function readCached<T>(folder: string, name: string): T | undefined {
  try {
    const [checksum, json = ''] = readFileSync(fileOf(folder, name), 'utf8').split('\n');
    return checksum === checksumOf(json) ? JSON.parse(json) : undefined;
  } catch {
    return undefined;
  }
}

function write(folder: string, name: string, json: string): Saved {
  return save(fileOf(folder, name), `${checksumOf(json)}\n${json}\n`, { makeFolder: true });
}

/** `value`: JSON data. Most callers ignore a write error, since it only costs time. */
export const writeCached = (folder: string, name: string, value: unknown): Saved =>
  write(folder, name, JSON.stringify(value));

/** Empty if the file is missing or damaged. */
export const readCache = (folder: string, name: string): CachedResults => new Map(readCached(folder, name) ?? []);

/** Evicts the least recently used results. */
export function writeCache(folder: string, name: string, cached: CachedResults, capacity = ONE_PROGRAM): void {
  const entries: string[] = [];
  let size = 0;
  for (const entry of [...cached].reverse()) {
    const text = JSON.stringify(entry);
    size += text.length;
    if (entries.length < capacity.results && size < capacity.characters) entries.push(text);
    else cached.delete(entry[0]);
  }
  if (entries.length > 0) write(folder, name, `[${entries.reverse().join(',')}]`);
}

/** Deletes the caches whose names start with `${group}/`. */
export function deleteCaches(folder: string, group: string): void {
  rmSync(join(cacheFolderIn(folder), group), { recursive: true, force: true });
}

/** The outcome that was last written under this name, if it was written with this key. */
export function readOutcome<T>(folder: string, name: string, key: string): T | undefined {
  const stored = readCached<{ key: string; outcome: T }>(folder, name);
  return stored?.key === key ? stored.outcome : undefined;
}

/** `key`: a hash of everything that the outcome depends on. `outcome`: JSON data. */
export function writeOutcome(folder: string, name: string, key: string, outcome: unknown): void {
  writeCached(folder, name, { key, outcome });
}
