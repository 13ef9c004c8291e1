/** Finds the type errors that an update would cause in a student's programs, before anything is changed. */
import { existsSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import type { Manifest } from '../../grading/course/manifest.ts';
import { diagnoseAll, type TypeProblem } from '../../grading/diagnostics/type-checker.ts';
import { ownPathsOf } from '../../grading/loader/own-files.ts';
import { handInOf, programFiles } from '../../grading/loader/program-files.ts';
import { readRecord } from '../../grading/loader/student-copy.ts';
import type { TextFile } from '../../grading/loader/text-file.ts';
import { makeTempFolder, removeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { type Content, contentAt, hashOfFile, writeFile } from '../hand-in/files.ts';

/** Path → new content. Undefined means that the file is deleted. */
type Contents = ReadonlyMap<string, Content | undefined>;

export interface Breakage {
  readonly lab: string;
  /**
   * The errors that are new, and that remain if the files in `kept` stay as they are. Their paths start at the course.
   * Undefined if there is no type checker.
   */
  readonly errors: readonly TypeProblem[] | undefined;
  /** Hand-in files that should not be merged, because the program has fewer errors without the merge. */
  readonly kept: readonly string[];
}

export interface CheckOptions {
  readonly labs: readonly Manifest[];
  readonly signal: AbortSignal;
}

const affectsTypes = (path: string): boolean => /^(labs|grader)\/.*\.(ts|mjs)$|^(package|tsconfig)\.json$/.test(path);

/** Covers the labs that the student has worked on. `merged`: the paths in `changes` that contain their own lines. */
export async function breakagesOf(
  root: string,
  changes: Contents,
  merged: readonly string[],
  { labs, signal }: CheckOptions,
): Promise<Breakage[]> {
  const recorded = readRecord(root)?.files ?? {};
  const now = (path: string) => contentAt(root, path);
  const next = (path: string) => (changes.has(path) ? changes.get(path) : now(path));
  const begun = labs.filter(
    ({ id, handIn }) =>
      next(`labs/${id}/lab.json`) !== undefined &&
      handIn.some((name) => hashOfFile(now(`labs/${id}/${name}`)) !== recorded[`labs/${id}/${name}`]),
  );
  if (begun.length === 0 || ![...changes.keys()].some(affectsTypes)) return [];
  const updated = makeTempFolder();
  try {
    for (const path of new Set([...Object.keys(recorded), ...changes.keys()])) {
      const content = affectsTypes(path) && !path.split(/[/\\]/).includes('..') ? next(path) : undefined;
      if (content !== undefined) writeFile(join(updated, path), content);
    }
    if (existsSync(join(root, 'node_modules')))
      symlinkSync(join(root, 'node_modules'), join(updated, 'node_modules'), 'junction');
    const found: Breakage[] = [];
    for (const lab of begun) {
      const after = await errorsOf(lab, updated, next, signal);
      if (after?.length === 0) continue;
      const before = (after && (await errorsOf(lab, root, now, signal))) ?? [];
      const errors = after && newErrors(before, after);
      if (errors?.length === 0) continue;
      const kept = merged.filter((path) => lab.handIn.some((name) => path === `labs/${lab.id}/${name}`));
      const unmerged = (path: string) => (kept.includes(path) ? now(path) : next(path));
      const other = errors && kept.length > 0 ? await errorsOf(lab, updated, unmerged, signal) : undefined;
      const fewer = other && newErrors(before, other);
      const isBetter = errors !== undefined && fewer !== undefined && fewer.length < errors.length;
      found.push({ lab: lab.id, errors: isBetter ? fewer : errors, kept: isBetter ? kept : [] });
    }
    return found;
  } finally {
    removeTempFolder(updated);
  }
}

/** The errors in the program that `read` gives, against the course in `root`. */
async function errorsOf(
  lab: Manifest,
  root: string,
  read: (path: string) => Content | undefined,
  signal: AbortSignal,
): Promise<TypeProblem[] | undefined> {
  const { id } = lab;
  const readLabFile = (name: string): TextFile => {
    const content = read(`labs/${id}/${name}`);
    return content === undefined ? { kind: 'missing' } : { kind: 'text', text: String(content) };
  };
  const { files } = handInOf(programFiles(lab, readLabFile, ownPathsOf(lab, root)), () => undefined);
  const options = { signal, secondsMax: 600, warns: false };
  const checked = await diagnoseAll(id, new Map([[id, { label: id, files }]]), root, options).catch(() => undefined);
  signal.throwIfAborted();
  return checked?.typeErrors.map((it) => ({ ...it, file: `labs/${it.file}` }));
}

/** A merge moves lines, so errors are matched by their text, without the folders that it may name. */
function newErrors(old: readonly TypeProblem[], errors: readonly TypeProblem[]): TypeProblem[] {
  const fingerprint = ({ file, text }: TypeProblem) => `${file} ${text.replace(/"[^"]*[/\\]/g, '"')}`;
  const unmatched = old.map(fingerprint);
  return errors.filter((error) => {
    const at = unmatched.indexOf(fingerprint(error));
    if (at >= 0) unmatched.splice(at, 1);
    return at < 0;
  });
}
