/**
 * Updates a student copy, or undoes an update. Each file gets a three-way merge of the version that was handed out, the
 * student's version and the new one. A journal saves what each update replaced.
 *
 * Planning changes nothing. `carryOut` saves the whole plan in one write before it touches a file, and from then on the
 * next command finishes an interrupted update (see `write-steps.mjs`).
 */
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { UsageError } from '../../grading/course/errors.ts';
import { describeFileError } from '../../grading/loader/save.ts';
import { pendingUpdatePath, readRecord, recordPath } from '../../grading/loader/student-copy.ts';
import { mergeFile, type Revision } from '../../grading/work/merge.ts';
import { type Content, contentAt, hashOfFile, normalisedText, writeFile } from '../hand-in/files.ts';
import { type Breakage, breakagesOf, type CheckOptions } from './breakage.ts';
import { isGraderFile, readCopy, readOriginals } from './record.ts';
import { digestAt, type Step, writeSteps } from './write-steps.mjs';

export interface Change {
  readonly path: string;
  /**
   * `taken`: the student had not changed it. `merged`: both changes are in it. `replaced`: the student had changed a
   * grader file. `conflict`: both changed the same lines, so the other version is written next to the student's.
   * `unmerged`: likewise, because the merged program would not compile.
   */
  readonly kind: 'taken' | 'merged' | 'replaced' | 'conflict' | 'unmerged';
  /** Undefined means that the file is deleted. */
  readonly content: Content | undefined;
}

export interface Plan {
  readonly isUndo: boolean;
  readonly changes: readonly Change[];
  /** The programs that will have new type errors, or that could not be checked. */
  readonly breakages: readonly Breakage[];
  readonly steps: readonly Step[];
}

interface Versions {
  readonly baseHash: string | undefined;
  readonly base: Content | undefined;
  readonly theirs: Content | undefined;
}

const revisionOf = (content: Content | undefined): Revision => ({
  id: hashOfFile(content),
  text: content === undefined ? undefined : normalisedText(content),
});

/** `ending` is the extension of the file that is written next to the student's in a conflict. */
function changeOf(root: string, path: string, { baseHash, base, theirs }: Versions, ending: string): Change | [] {
  const mine = contentAt(root, path);
  const own = revisionOf(mine);
  const next = revisionOf(theirs);
  const outcome = mergeFile(own, { ...revisionOf(base), id: baseHash }, next);
  if (outcome.kind === 'taken') return { path, kind: 'taken', content: theirs };
  if (isGraderFile(path) && theirs !== undefined && own.id !== next.id)
    return { path, kind: 'replaced', content: theirs };
  if (outcome.kind === 'conflict') return { path: `${path}.${ending}`, kind: 'conflict', content: theirs };
  if (outcome.kind !== 'merged') return [];
  const content = mine?.includes('\r\n') ? outcome.text.replaceAll('\n', '\r\n') : outcome.text;
  return { path, kind: 'merged', content };
}

const JOURNAL = '.lockstep/updates';

/** Path, and its content before and after, in base64. */
type Journal = readonly (readonly [path: string, before: string | null, after: string | null])[];

const journalPath = (number: number): string => `${JOURNAL}/${number}.json.gz`;

const readJournal = (root: string, number: number): Journal =>
  JSON.parse(gunzipSync(readFileSync(join(root, journalPath(number)))).toString());

const journalNumbers = (root: string): number[] =>
  (existsSync(join(root, JOURNAL)) ? readdirSync(join(root, JOURNAL)) : [])
    .flatMap((name) => (/^\d+\.json\.gz$/.test(name) ? Number.parseInt(name, 10) : []))
    .sort((a, b) => a - b);

const toBase64 = (content: Content | undefined) =>
  content === undefined ? null : Buffer.from(content).toString('base64');

const fromBase64 = (text: string | null) => (text === null ? undefined : Buffer.from(text, 'base64'));

const stepOf = (root: string, { path, content }: Pick<Change, 'path' | 'content'>): Step => ({
  path,
  before: digestAt(join(root, path)),
  after: toBase64(content),
});

/** Merges each file, except where that would break a program. */
async function checkedChanges(root: string, all: ReadonlyMap<string, Versions>, ending: string, options: CheckOptions) {
  const wanted = [...all].flatMap(([path, versions]) => changeOf(root, path, versions, ending));
  const merged = wanted.flatMap(({ path, kind }) => (kind === 'merged' ? path : []));
  const found = await breakagesOf(
    root,
    new Map(wanted.map((change) => [change.path, change.content])),
    merged,
    options,
  );
  const changes = wanted.map(
    (change): Change =>
      found.some(({ kept }) => kept.includes(change.path))
        ? { path: `${change.path}.${ending}`, kind: 'unmerged', content: all.get(change.path)?.theirs }
        : change,
  );
  return { changes, breakages: found.filter(({ errors }) => errors?.length !== 0) };
}

/** `source`: a folder or an archive. Throws a UsageError. */
export async function planUpdate(
  root: string,
  source: string,
  typedPath: string,
  options: CheckOptions,
): Promise<Plan> {
  const copy = await readCopy(source, typedPath);
  if (copy === undefined)
    throw new UsageError(
      `${typedPath} is not a copy of the course. Pass the zip archive or folder that your teacher handed out.`,
    );
  const missing = Object.keys(copy.record.files).find((path) => !copy.files.has(path));
  if (missing !== undefined)
    throw new UsageError(`${typedPath} is missing ${missing}, so nothing was changed. Download it again.`);
  if (copy.isUnfinished)
    throw new UsageError(
      `${typedPath} is only partly written, so nothing was changed. Ask your teacher for a new copy.`,
    );
  const recorded = readRecord(root)?.files ?? {};
  const originals = readOriginals(root);
  const gone = Object.keys(recorded).filter((path) => !copy.files.has(path) && !path.split(/[/\\]/).includes('..'));
  const versions = [...gone, ...copy.files.keys()].map((path) => {
    const baseHash = path === recordPath ? hashOfFile(contentAt(root, path)) : recorded[path];
    return [path, { baseHash, base: originals[path], theirs: copy.files.get(path) }] as const;
  });
  const { changes, breakages } = await checkedChanges(root, new Map(versions), 'new', options);
  const journal: Journal = changes.map(({ path, content }) => [
    path,
    toBase64(contentAt(root, path)),
    toBase64(content),
  ]);
  const entry = {
    path: journalPath((journalNumbers(root).at(-1) ?? 0) + 1),
    content: gzipSync(JSON.stringify(journal)),
  };
  const steps = changes.length === 0 ? [] : [entry, ...changes].map((it) => stepOf(root, it));
  return { isUndo: false, changes, breakages, steps };
}

/** Reverts the last update, keeping what the student has written since. Throws a UsageError. */
export async function planUndo(root: string, options: CheckOptions): Promise<Plan> {
  const number = journalNumbers(root).at(-1);
  if (number === undefined) throw new UsageError('There is no update to undo.');
  // Deletions come first, in case a file has given way to a folder of the same name.
  const versions = readJournal(root, number)
    .toSorted(([, a], [, b]) => Number(a !== null) - Number(b !== null))
    .map(([path, before, after]) => {
      // To undo is to merge in the other direction.
      const base = fromBase64(after);
      const theirs = fromBase64(before);
      return [path, { baseHash: hashOfFile(base), base, theirs }] as const;
    });
  const { changes, breakages } = await checkedChanges(root, new Map(versions), 'old', options);
  const steps = [...changes, { path: journalPath(number), content: undefined }].map((it) => stepOf(root, it));
  return { isUndo: true, changes, breakages, steps };
}

/**
 * `report`: what to tell the student if a later command has to finish the work. Returns what `writeSteps` returns.
 * Throws a UsageError.
 */
export function carryOut(root: string, { isUndo, steps: planned }: Plan, report: string): string[] {
  // The other version may have its command elsewhere. This one goes last, so that it can finish the work.
  const removesCommand = ({ path, after }: Step) => after === null && /^grader\/cli\/(bin\.mjs$|command\/)/.test(path);
  const steps = [...planned.filter((it) => !removesCommand(it)), ...planned.filter(removesCommand)];
  const script = join(root, pendingUpdatePath);
  const code = readFileSync(new URL('./write-steps.mjs', import.meta.url), 'utf8');
  writeFile(script, `${code}\nexport const plan = ${JSON.stringify({ isUndo, report, steps })};\n`);
  try {
    const beside = writeSteps(root, steps);
    rmSync(script, { force: true });
    return beside;
  } catch (error) {
    const { path = pendingUpdatePath } = error as NodeJS.ErrnoException; // both calls throw only file system errors
    throw new UsageError(
      `${path} cannot be written: ${describeFileError(error)}. ` +
        'Nothing is lost. Fix this and run the command again to finish it.',
    );
  }
}
