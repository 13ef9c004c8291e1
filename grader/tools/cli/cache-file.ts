/**
 * Stores cached test results (`grading/judge/lab/cached-results.ts`) in .lockstep/cache/. The cache is safe to delete.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CachedResults } from '#grading';
import { save } from '#grading';

/** Results per lab: enough for the quick and full runs of the last few versions. */
const RESULTS_MAX = 600;
/** In characters. Counterexamples can be long, and the file is rewritten every time the lab is graded. */
const SIZE_MAX = 4_000_000;

const fileOf = (folder: string, lab: string): string => join(folder, '.lockstep', 'cache', `${lab}.txt`);
const checksumOf = (text: string): string => createHash('sha256').update(text).digest('hex');

/** Empty if the file is missing or damaged. */
export function readCache(folder: string, lab: string): CachedResults {
  try {
    const [checksum, results = ''] = readFileSync(fileOf(folder, lab), 'utf8').split('\n');
    return new Map(checksum === checksumOf(results) ? JSON.parse(results) : []);
  } catch {
    return new Map();
  }
}

/** Evicts the least recently used results. Write errors are ignored, since they only cost time. */
export function writeCache(folder: string, lab: string, cached: CachedResults): void {
  const entries: string[] = [];
  let size = 0;
  for (const entry of [...cached].reverse()) {
    const text = JSON.stringify(entry);
    size += text.length;
    if (entries.length < RESULTS_MAX && size < SIZE_MAX) entries.push(text);
    else cached.delete(entry[0]);
  }
  if (entries.length === 0) return;
  const results = `[${entries.reverse().join(',')}]`;
  save(fileOf(folder, lab), `${checksumOf(results)}\n${results}\n`, { makeFolder: true });
}
