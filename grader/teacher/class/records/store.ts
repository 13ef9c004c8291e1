/**
 * The records of a folder: everything that `class`, `gradebook`, `quiz` and `exam` know and cannot compute again. A
 * cache may be lost (`grading/judge/cache.ts`); these may not.
 *
 * They are one JSON file, so that a change to several parts is atomic, and there is a spare copy to recover from. A
 * command writes both before any table or feedback, so nobody ever sees a grade that either copy lacks.
 */
import { join } from 'node:path';
import { UsageError } from '../../../grading/course/errors.ts';
import { describeFileError } from '../../../grading/loader/save.ts';
import { contentAt } from '../../../student/hand-in/files.ts';
import { quoted } from '../../../views/reports/commands.ts';
import { setAside, writeDurably } from './durable.ts';
import { decode, encode } from './format.ts';
import { readOldRecords, retireOldRecords } from './old-format.ts';
import type { Records } from './records.ts';
import { hadRecords, KEPT } from './traces.ts';

export const RECORDS = 'lockstep-records.json';
export const SPARE = `${KEPT}/${RECORDS}`;

/**
 * Undefined if the folder has never had any. Throws a UsageError that says how to recover if they are damaged or
 * missing. Writes nothing.
 */
export function readRecords(folder: string): Records | undefined {
  const inspection = snapshot?.get(folder) ?? inspect(folder);
  snapshot?.set(folder, inspection);
  const { records, problems, isComplete } = inspection;
  if (problems.length === 0) return records;
  const advice = isComplete
    ? 'The spare copy is intact, so nothing is lost. Restore it with this command, and then try again:'
    : 'There is no intact spare copy. Restore the folder from a backup, including its hidden files. If you have ' +
      'none, this command gives up the lost records, but deletes no table, history or feedback:';
  throw new UsageError(
    [
      ...problems,
      'Lockstep has stopped, because without its records it could lower grades or replace results unnoticed. ' +
        'The usual causes are an edit, an incomplete copy and a conflict in a shared folder.',
      advice,
      `  npx lockstep gradebook --recover ${quoted(folder)}`,
    ].join('\n'),
  );
}

/** By folder, while `withSnapshot` runs. */
let snapshot: Map<string, Inspection> | undefined;

/**
 * Calls `read`, which must be synchronous and write nothing, and reads each folder's records only once meanwhile. So a
 * reader without the lock sees one version of them, even if a command is replacing it.
 */
export function withSnapshot<T>(read: () => T): T {
  const outer = snapshot;
  snapshot = outer ?? new Map();
  try {
    return read();
  } finally {
    snapshot = outer;
  }
}

/** Replaces these parts, all at once and durably. Throws an `Unwritten`, or as `readRecords` does. */
export function writeRecords(folder: string, parts: Records): void {
  store(folder, { ...readRecords(folder), ...parts });
}

/**
 * Makes the folder usable again, with as much of its records as is left. Damaged files go to .kept/damaged/. Throws a
 * UsageError.
 */
export function recoverRecords(folder: string): 'none' | 'intact' | 'restored' | 'lost' {
  const { records, problems, isComplete } = inspect(folder);
  if (problems.length === 0) return records === undefined ? 'none' : 'intact';
  for (const path of isComplete ? [RECORDS] : [RECORDS, SPARE]) {
    const damaged = bytesAt(folder, path);
    if (damaged !== undefined) setAside(join(folder, KEPT, 'damaged'), RECORDS, damaged);
  }
  // The results may now be the only evidence. Without `written` they count as the teacher's, and are never deleted.
  store(folder, isComplete ? { ...records } : { ...records, written: undefined });
  return isComplete ? 'restored' : 'lost';
}

function store(folder: string, records: Records): void {
  const bytes = encode(records);
  // In this order, a spare copy without an original always means that the original was lost.
  for (const path of [RECORDS, SPARE])
    if (!bytesAt(folder, path)?.equals(bytes)) writeDurably(join(folder, path), bytes);
  retireOldRecords(folder);
}

interface Inspection {
  /** As much as can be read, and whether that is everything. */
  readonly records: Records | undefined;
  readonly isComplete: boolean;
  /** Sentences. A bad spare copy is not a problem, because the next write replaces it. */
  readonly problems: readonly string[];
}

function inspect(folder: string): Inspection {
  // In the reverse order of `store`, so that a reader without the lock never finds the spare copy ahead.
  const hadAny = hadRecords(folder);
  const spare = copyAt(folder, SPARE);
  const original = copyAt(folder, RECORDS);
  if (typeof original === 'object') {
    if (typeof spare !== 'object' || !isBehind(original, spare))
      return { records: original, isComplete: true, problems: [] };
    const problem =
      `${join(folder, RECORDS)} is older than its spare copy. ` +
      `If you went back to it on purpose, delete ${join(folder, SPARE)}.`;
    return { records: spare, isComplete: true, problems: [problem] };
  }
  const problems = [`${join(folder, RECORDS)} is ${original}.`];
  if (typeof spare === 'object') return { records: spare, isComplete: true, problems };
  if (original === 'missing' && spare === 'missing') {
    const old = readOldRecords(folder);
    if (old !== undefined) return { ...old, isComplete: old.problems.length === 0 };
    if (!hadAny) return { records: undefined, isComplete: true, problems: [] };
  }
  return { records: undefined, isComplete: false, problems };
}

/** Histories only grow, and the original is written first, so no crash can cause this. */
const isBehind = (original: Records, spare: Records): boolean =>
  Object.entries(spare.ledgers ?? {}).some(
    ([file, { history }]) => history.length > (original.ledgers?.[file]?.history.length ?? 0),
  );

/** By folder. A command reads the same bytes many times, and comparing them is far faster than decoding them. */
const lastRead = new Map<string, { readonly bytes: Buffer; readonly decoded: ReturnType<typeof decode> }>();

function copyAt(folder: string, path: string): Records | 'damaged' | 'missing' {
  const file = join(folder, path);
  const bytes = bytesAt(folder, path);
  if (bytes === undefined) return 'missing';
  const last = lastRead.get(folder);
  const decoded = last?.bytes.equals(bytes) ? last.decoded : decode(bytes);
  lastRead.set(folder, { bytes, decoded });
  if (decoded === 'newer')
    throw new UsageError(`${file} was written by a newer version of Lockstep. Upgrade, and run the command again.`);
  return decoded;
}

function bytesAt(folder: string, path: string): Buffer | undefined {
  try {
    return contentAt(folder, path);
  } catch (error) {
    throw new UsageError(
      `${join(folder, path)} cannot be read: ${describeFileError(error)}. Fix this and run the command again.`,
    );
  }
}
