/** The hand-in files as they were shipped. The course keeps a copy of each, for `reset` and `start`: the student edits the original. */
import { join } from 'node:path';
import { CourseError, UsageError } from './errors.ts';
import type { Manifest } from './manifest.ts';
import { readText } from './read-text.ts';
import { projectRoot } from './root.ts';
import { isShort } from './short-form.ts';

/** Not `.ts`, or editors would offer it in place of the student's file. */
export const skeletonPath = (lab: string, file: string): string => `grader/suites/${lab}/skeleton/${file}.txt`;

/** Throws a CourseError if the copy is missing. */
export function readSkeleton(lab: string, file: string, root = projectRoot): string {
  const copy = readText(join(root, skeletonPath(lab, file)));
  if (copy.kind === 'missing' && isShort(lab, root))
    throw new UsageError(
      `Lab ${lab} is in the short form, so only the students' copy keeps its skeleton apart. Here only Git can have it, if you have committed the lab: git restore labs/${lab}/${file}`,
    );
  if (copy.kind !== 'text') throw new CourseError(`${skeletonPath(lab, file)} is missing or cannot be read.`);
  return copy.text;
}

/** As `readSkeleton`; for a short lab, which keeps no copy, the file in its folder. */
export function shippedSkeleton(lab: string, file: string, root = projectRoot): string {
  const original = isShort(lab, root) ? readText(join(root, 'labs', lab, file)) : undefined;
  return original?.kind === 'text' ? original.text : readSkeleton(lab, file, root);
}

/** A sentence for each copy that differs from its original. */
export function staleSkeletons({ id, handIn }: Manifest, root = projectRoot): string[] {
  return handIn.flatMap((file) => {
    const [original, copy] = [`labs/${id}/${file}`, skeletonPath(id, file)];
    const [one, other] = [original, copy].map((path) => JSON.stringify(readText(join(root, path))));
    return one === other ? [] : `${copy} differs from ${original}. If that is the skeleton: cp ${original} ${copy}`;
  });
}
