/** The results that need not be judged again (`judge/lab/kept-results.ts`), in .lockstep/kept/. Nothing is lost without them. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { save } from '../course/save.ts';
import type { KeptResults } from '../judge/api.ts';

/** Results per lab: the quick and full gradings of the last few versions. */
const RESULTS_MAX = 600;
/** In characters. Failing runs can be long, and the file is written after every grading. */
const SIZE_MAX = 4_000_000;

const fileOf = (folder: string, lab: string): string => join(folder, '.lockstep', 'kept', `${lab}.txt`);
const checksumOf = (text: string): string => createHash('sha256').update(text).digest('hex');

/** Empty if the file is missing or damaged. */
export function readKept(folder: string, lab: string): KeptResults {
  try {
    const [checksum, results = ''] = readFileSync(fileOf(folder, lab), 'utf8').split('\n');
    return new Map(checksum === checksumOf(results) ? JSON.parse(results) : []);
  } catch {
    return new Map();
  }
}

/** Forgets the results that were not used for the longest time. A folder that cannot be written only costs time. */
export function writeKept(folder: string, lab: string, kept: KeptResults): void {
  const entries: string[] = [];
  let size = 0;
  for (const entry of [...kept].reverse()) {
    const text = JSON.stringify(entry);
    size += text.length;
    if (entries.length < RESULTS_MAX && size < SIZE_MAX) entries.push(text);
    else kept.delete(entry[0]);
  }
  if (entries.length === 0) return;
  const results = `[${entries.reverse().join(',')}]`;
  save(fileOf(folder, lab), `${checksumOf(results)}\n${results}\n`, { makeFolder: true });
}
