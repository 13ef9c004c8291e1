/**
 * Brings a students' copy to a newer version, or back. Three versions decide about each file: the one that was handed out, the
 * student's, and the new one. A journal keeps what every update has replaced.
 */
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { merge } from 'node-diff3';
import { UsageError } from '../../course/errors.ts';
import { readRecord, recordPath } from '../../course/handout.ts';
import { type Content, contentAt, hashOfFile, removeFile, textOf, writeFile } from '../files.ts';
import { isOfTheGrader, readCopy, readOriginals } from './record.ts';

export interface Change {
  readonly path: string;
  /**
   * `taken`: the student had not changed it. `merged`: both changes are in it. `replaced`: the student had changed a file of the
   * grader. `beside`: both have changed the same lines, so the other version is written beside the student's.
   */
  readonly kind: 'taken' | 'merged' | 'replaced' | 'beside';
  /** Undefined: the file goes. */
  readonly content: Content | undefined;
}

interface Versions {
  readonly baseHash: string | undefined;
  readonly base: Content | undefined;
  readonly theirs: Content | undefined;
}

/** `ending`: of a file that is written beside the student's. */
function changeOf(root: string, path: string, { baseHash, base, theirs }: Versions, ending: string): Change | [] {
  const mine = contentAt(root, path);
  const [ownHash, newHash] = [mine, theirs].map(hashOfFile);
  if (ownHash === newHash) return [];
  if (ownHash === baseHash || mine === undefined) return { path, kind: 'taken', content: theirs };
  if (isOfTheGrader(path) && theirs !== undefined) return { path, kind: 'replaced', content: theirs };
  if (newHash === baseHash || theirs === undefined) return [];
  const [a, o, b] = [mine, base, theirs].map((it) => (it === undefined ? undefined : textOf(it)?.split('\n')));
  const merged = a && o && b && merge(a, o, b, { excludeFalseConflicts: true });
  if (!merged || merged.conflict) return { path: `${path}.${ending}`, kind: 'beside', content: theirs };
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

/** `source`: a folder or an archive. Throws a UsageError. If it is cut short, the same command finishes it. */
export async function update(root: string, source: string, shown: string): Promise<readonly Change[]> {
  const copy = await readCopy(source, shown);
  if (copy === undefined)
    throw new UsageError(
      `${shown} is no copy of the course. Name the zip archive or the folder that your teacher has handed out.`,
    );
  const missing = Object.keys(copy.record.files).find((path) => !copy.files.has(path));
  if (missing !== undefined)
    throw new UsageError(`${shown} lacks ${missing}, so nothing was changed. Download it again.`);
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
  // An update that was cut short has left the record as it was. Its journal goes on, so that one undoing takes back both.
  const last = numbersIn(root).at(-1) ?? 0;
  const earlier = last === 0 ? [] : readJournal(root, last);
  const goesOn = earlier.some(([path, before]) => path === recordPath && before === coded(contentAt(root, path)));
  const whole = new Map((goesOn ? earlier : []).map((entry) => [entry[0], entry]));
  for (const [path, before, after] of journal) whole.set(path, [path, (whole.get(path) ?? [path, before])[1], after]);
  writeFile(journalFile(root, goesOn ? last : last + 1), gzipSync(JSON.stringify([...whole.values()])));
  // What says how the copy was handed out changes last, so that a second try still knows.
  const isLast = ({ path }: Change) => Number(/^grader\/[^/]+$/.test(path));
  apply(
    root,
    changes.toSorted((a, b) => isLast(a) - isLast(b)),
  );
  return changes;
}

/** Takes back the last update, and keeps what the student has written since. Throws a UsageError. */
export function undoUpdate(root: string): readonly Change[] {
  const number = numbersIn(root).at(-1);
  if (number === undefined) throw new UsageError('There is no update to take back.');
  const changes = readJournal(root, number).flatMap(([path, ...coded]) => {
    const [theirs, base] = coded.map((it) => (it === null ? undefined : Buffer.from(it, 'base64')));
    return changeOf(root, path, { baseHash: hashOfFile(base), base, theirs }, 'old');
  });
  apply(root, changes);
  rmSync(journalFile(root, number));
  return changes;
}
