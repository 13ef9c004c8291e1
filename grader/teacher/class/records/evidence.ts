/**
 * What a grade rests on: the programs that were graded, the answers that were handed in, and the like. It is too large
 * for the records, which refer to it by its hash. No such file is ever changed or removed.
 */
import { join } from 'node:path';
import { contentAt } from '../../../student/hand-in/files.ts';
import { hashOf } from '../grading/version.ts';
import { writeDurably } from './durable.ts';
import { KEPT } from './traces.ts';

const pathOf = (hash: string): string => `${KEPT}/evidence/${hash}.json`;

const nameOf = (value: unknown): string => hashOf(value).slice(0, 32);

/** `value`: JSON data. Returns its hash, which you can then record. Throws an `Unwritten`. */
export function keepEvidence<T>(folder: string, value: T): string {
  const hash = nameOf(value);
  if (readEvidence(folder, hash) === undefined)
    writeDurably(join(folder, pathOf(hash)), `${JSON.stringify(value, null, 1)}\n`);
  return hash;
}

/** Undefined if it is missing or damaged, or if the records are from a version of Lockstep that kept none. */
export function readEvidence<T>(folder: string, hash: string | undefined): T | undefined {
  if (hash === undefined) return undefined;
  try {
    const value = JSON.parse(String(contentAt(folder, pathOf(hash))));
    return nameOf(value) === hash ? value : undefined;
  } catch {
    return undefined;
  }
}
