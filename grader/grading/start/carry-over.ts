/** Reads the earlier program that a lab continues, and checks that it replaces no work. Nothing here writes to disk. */
import { join } from 'node:path';
import { UsageError } from '../course/errors.ts';
import type { Manifest } from '../course/manifest.ts';
import { loadManifest } from '../loader/load-manifest.ts';
import { ownPathsOf } from '../loader/own-files.ts';
import type { Program } from '../loader/program.ts';
import { readProgram } from '../loader/read-program.ts';
import { readText } from '../loader/read-text.ts';
import { courseRoot } from '../loader/root.ts';
import { readSkeleton } from '../loader/skeletons.ts';
import { type CarriedFile, carriedFile, stepsIn } from '../work/carried-file.ts';

/**
 * The files that the lab starts with; none if it does not continue another lab. Throws a UsageError if the earlier
 * program cannot be read, or if one of the files is neither the skeleton nor what an interrupted attempt has written.
 * Files that the lab uses `unchanged` may be copied again, so the caller must back those up.
 */
export function carryOver(lab: Manifest, from: 'handed-in' | 'solution', root = courseRoot): CarriedFile[] {
  const { id, continues } = lab;
  if (continues === undefined) return [];
  const earlier = readProgram(continues.lab, { kind: from }, root, root);
  const files = continues.files.map((name): CarriedFile => {
    const skeleton = readSkeleton(id, name, root);
    const own = earlier.files.get(name);
    if (own === undefined)
      throw new UsageError(
        `labs/${continues.lab}/${name} is missing or cannot be read, so nothing was changed. ` +
          `Restore it, or start from the reference solution: npx lockstep start ${id.slice(0, 2)} --from reference`,
      );
    return carriedFile(continues.lab, name, own, skeleton);
  });
  const [edited] = continues.unchanged ? [] : editedAmong(files, lab, root);
  if (edited === undefined) return [...files, ...ownFilesOf(earlier, loadManifest(continues.lab, root), lab, root)];
  const waiting = files
    .filter(({ name, text }) => isSkeleton(id, name, root) && !holds(id, name, text, root))
    .map(({ name }) => name);
  const path = `labs/${id}/${edited}`;
  const number = id.slice(0, 2);
  throw new UsageError(
    `${path} no longer matches the skeleton, so nothing was changed. ` +
      (waiting.length === 0
        ? `To continue your work, run: npx lockstep watch ${number}. To start over, first run: `
        : `Not carried over yet: ${waiting.join(', ')}. To back up your work and start over, first run: `) +
      `npx lockstep reset ${number}`,
  );
}

/** True if the file is missing too, because then nothing can be lost. */
function holds(lab: string, name: string, text: string, root: string): boolean {
  const present = readText(join(root, 'labs', lab, name));
  return present.kind === 'missing' || (present.kind === 'text' && present.text === text);
}

const isSkeleton = (lab: string, name: string, root: string): boolean =>
  holds(lab, name, readSkeleton(lab, name, root), root);

/** The names of those files that would replace somebody's work if they were written to the lab. */
export const editedAmong = (files: readonly CarriedFile[], { id }: Manifest, root: string): string[] =>
  files.filter(({ name, text }) => !holds(id, name, text, root) && !isSkeleton(id, name, root)).map(({ name }) => name);

/** Throws a UsageError if one of them cannot be read, or would replace another file. */
function ownFilesOf({ files, problems = [] }: Program, earlier: Manifest, lab: Manifest, root: string): CarriedFile[] {
  const wasOwn = ownPathsOf(earlier, root);
  const isFree = ownPathsOf(lab, root);
  const refusal = (what: string, fix: string) =>
    new UsageError(`${what}, so nothing was changed. ${fix} Then run: npx lockstep start ${lab.id.slice(0, 2)}`);
  const unread = problems.find(({ file }) => wasOwn(file));
  if (unread !== undefined) throw refusal(`labs/${earlier.id}/${unread.file}: ${unread.text}`, unread.fix);
  const carried = [...files].filter(([name]) => wasOwn(name)).map(([name, own]) => carriedFile(earlier.id, name, own));
  for (const { name, text } of carried) {
    const source = `labs/${earlier.id}/${name}`;
    if (!isFree(name))
      throw refusal(
        `Lab ${lab.id.slice(0, 2)} comes with a file called ${name}`,
        `Rename ${source}, and update your imports.`,
      );
    if (!holds(lab.id, name, text, root))
      throw refusal(`labs/${lab.id}/${name} exists and differs from ${source}`, 'Rename or delete it.');
  }
  return carried;
}

/** Describes anything that prevents `carryOver` from working with the shipped skeletons. */
export function skeletonProblems({ id, continues }: Manifest, root = courseRoot): string[] {
  if (continues === undefined || continues.unchanged) return [];
  const paths = continues.files.map((name) => `labs/${id}/${name}`);
  // A missing hand-in file is reported as such.
  const lacksSteps = (path: string) => {
    const skeleton = readText(join(root, path));
    return skeleton.kind === 'text' && stepsIn(skeleton.text) === undefined;
  };
  if (!paths.every(lacksSteps)) return [];
  return [`No exported class in ${paths.join(', ')} has a line "// ── New in lab NN".`];
}
