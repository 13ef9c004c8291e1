/**
 * The hand-in files as they were shipped. Students edit the originals, so `reset` and `start` need a copy of each. A
 * lab that is still being written may have no copies yet: `handout` adds them to the student copy.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CourseError, UsageError } from '../course/errors.ts';
import type { Manifest } from '../course/manifest.ts';
import type { Program } from './program.ts';
import { isEdited } from './program-files.ts';
import { readText } from './read-text.ts';
import { courseRoot } from './root.ts';
import { isStudentCopy } from './student-copy.ts';

const skeletonFolder = (lab: string): string => `labs/${lab}/tests/skeleton`;

/** The extension is not `.ts`, or editors would offer the copy instead of the student's file. */
export const skeletonPath = (lab: string, file: string): string => `${skeletonFolder(lab)}/${file}.txt`;

const hasCopies = (lab: string, root: string): boolean =>
  isStudentCopy(root) || existsSync(join(root, skeletonFolder(lab)));

/** Reads the copy. Throws a UsageError if the lab has no copies, and a CourseError if this one is missing. */
export function readSkeleton(lab: string, file: string, root = courseRoot): string {
  if (!hasCopies(lab, root))
    throw new UsageError(
      `Lab ${lab} has no copy of its skeleton in ${skeletonFolder(lab)}/. ` +
        `If you have committed the lab, Git has one: git restore labs/${lab}/${file}`,
    );
  const copy = readText(join(root, skeletonPath(lab, file)));
  if (copy.kind !== 'text') throw new CourseError(`${skeletonPath(lab, file)} is missing or cannot be read.`);
  return copy.text;
}

/** Like `readSkeleton`, but reads the original if the lab has no copies. */
export function shippedSkeleton(lab: string, file: string, root = courseRoot): string {
  const original = hasCopies(lab, root) ? undefined : readText(join(root, 'labs', lab, file));
  return original?.kind === 'text' ? original.text : readSkeleton(lab, file, root);
}

/** One sentence for each copy that differs from its original. */
export function staleSkeletons({ id, handIn }: Manifest, root = courseRoot): string[] {
  if (!hasCopies(id, root)) return [];
  return handIn.flatMap((file) => {
    const original = `labs/${id}/${file}`;
    const copy = skeletonPath(id, file);
    const contentsOf = (path: string) => JSON.stringify(readText(join(root, path)));
    if (contentsOf(original) === contentsOf(copy)) return [];
    return `${copy} differs from ${original}. If the original is still the skeleton, run: cp ${original} ${copy}`;
  });
}

/**
 * The hand-in files of a program that differ from their copies, apart from white space. Empty if there are no copies.
 */
export function editedFiles({ id, handIn }: Manifest, { files }: Program, root = courseRoot): string[] {
  return handIn.filter((file) => {
    const copy = readText(join(root, skeletonPath(id, file)));
    return copy.kind === 'text' && isEdited(copy.text, files.get(file));
  });
}
