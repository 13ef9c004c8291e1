/**
 * Updates a student copy, or undoes an update. Each file gets a three-way merge of the version that was handed out, the
 * student's version and the new one. A journal saves what each update replaced.
 */
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { merge } from 'node-diff3';
import { readRecord, recordPath, UsageError } from '#grading';
import { type Content, contentAt, hashOfFile, removeFile, textOf, writeFile } from '../files.ts';
import { isGraderFile, readCopy, readOriginals } from './record.ts';

export interface Change {
  readonly path: string;
  /**
   * `taken`: the student had not changed it. `merged`: both changes are in it. `replaced`: the student had changed a
   * grader file. `conflict`: both changed the same lines, so the other version is written next to the student's.
   */
  readonly kind: 'taken' | 'merged' | 'replaced' | 'conflict';
  /** Undefined means that the file is deleted. */
  readonly content: Content | undefined;
}

interface Versions {
  readonly baseHash: string | undefined;
  readonly base: Content | undefined;
  readonly theirs: Content | undefined;
}

/** `ending` is the extension of the file that is written next to the student's in a conflict. */
function changeOf(root: string, path: string, { baseHash, base, theirs }: Versions, ending: string): Change | [] {
  const mine = contentAt(root, path);
  const [ownHash, newHash] = [mine, theirs].map(hashOfFile);
  if (ownHash === newHash) return [];
  if (ownHash === baseHash || mine === undefined) return { path, kind: 'taken', content: theirs };
  if (isGraderFile(path) && theirs !== undefined) return { path, kind: 'replaced', content: theirs };
  if (newHash === baseHash || theirs === undefined) return [];
  const [a, o, b] = [mine, base, theirs].map((it) => (it === undefined ? undefined : textOf(it)?.split('\n')));
  const merged = a && o && b && merge(a, o, b, { excludeFalseConflicts: true });
  if (!merged || merged.conflict) return { path: `${path}.${ending}`, kind: 'conflict', content: theirs };
  const content = merged.result.join(mine.includes('\r\n') ? '\r\n' : '\n');
  return hashOfFile(content) === ownHash ? [] : { path, kind: 'merged', content };
}

function apply(root: string, changes: readonly Change[]): void {
  for (const { path, content } of changes)
    if (content === undefined) removeFile(root, path);
    else writeFile(join(root, path), content);
}

const JOURNAL = '.lockstep/updates';

/** Path, and its content before and after, in base64. */
type Journal = readonly (readonly [path: string, before: string | null, after: string | null])[];

const journalFile = (root: string, number: number): string => join(root, JOURNAL, `${number}.json.gz`);

const readJournal = (root: string, number: number): Journal =>
  JSON.parse(gunzipSync(readFileSync(journalFile(root, number))).toString());

const numbersIn = (root: string): number[] =>
  (existsSync(join(root, JOURNAL)) ? readdirSync(join(root, JOURNAL)) : [])
    .flatMap((name) => (/^\d+\.json\.gz$/.test(name) ? Number.parseInt(name, 10) : []))
    .sort((a, b) => a - b);

/**
 * `source`: a folder or an archive. Throws a UsageError. If it is interrupted, running it again finishes the update.
 */
export async function update(root: string, source: string, shown: string): Promise<readonly Change[]> {
  const copy = await readCopy(source, shown);
  if (copy === undefined)
    throw new UsageError(
      `${shown} is not a copy of the course. Pass the zip archive or folder that your teacher handed out.`,
    );
  const missing = Object.keys(copy.record.files).find((path) => !copy.files.has(path));
  if (missing !== undefined)
    throw new UsageError(`${shown} is missing ${missing}, so nothing was changed. Download it again.`);
  const [recorded, originals] = [readRecord(root)?.files ?? {}, readOriginals(root)];
  const gone = Object.keys(recorded).filter((path) => !copy.files.has(path) && !path.split(/[/\\]/).includes('..'));
  const changes = [...gone, ...copy.files.keys()].flatMap((path) => {
    const baseHash = path === recordPath ? hashOfFile(contentAt(root, path)) : recorded[path];
    return changeOf(root, path, { baseHash, base: originals[path], theirs: copy.files.get(path) }, 'new');
  });
  if (changes.length === 0) return [];
  const coded = (content: Content | undefined) =>
    content === undefined ? null : Buffer.from(content).toString('base64');
  const journal: Journal = changes.map(({ path, content }) => [path, coded(contentAt(root, path)), coded(content)]);
  // An interrupted update leaves the record unchanged. Continue its journal, so that one undo reverts both attempts.
  const last = numbersIn(root).at(-1) ?? 0;
  const earlier = last === 0 ? [] : readJournal(root, last);
  const isResumed = earlier.some(([path, before]) => path === recordPath && before === coded(contentAt(root, path)));
  const whole = new Map((isResumed ? earlier : []).map((entry) => [entry[0], entry]));
  for (const [path, before, after] of journal) whole.set(path, [path, (whole.get(path) ?? [path, before])[1], after]);
  writeFile(journalFile(root, isResumed ? last : last + 1), gzipSync(JSON.stringify([...whole.values()])));
  // Write the record and the originals last, so that a retry still knows how the copy was handed out.
  const isLast = ({ path }: Change) => Number(/^grader\/[^/]+$/.test(path));
  apply(
    root,
    changes.toSorted((a, b) => isLast(a) - isLast(b)),
  );
  return changes;
}

/** Reverts the last update, keeping what the student has written since. Throws a UsageError. */
export function undoUpdate(root: string): readonly Change[] {
  const number = numbersIn(root).at(-1);
  if (number === undefined) throw new UsageError('There is no update to undo.');
  const changes = readJournal(root, number).flatMap(([path, ...coded]) => {
    const [theirs, base] = coded.map((it) => (it === null ? undefined : Buffer.from(it, 'base64')));
    return changeOf(root, path, { baseHash: hashOfFile(base), base, theirs }, 'old');
  });
  apply(root, changes);
  rmSync(journalFile(root, number));
  return changes;
}
