/** The three-way merge of a student's file, the version that it is based on, and the teacher's new version. */
import { merge } from 'node-diff3';
import type { Texts } from './lab.ts';

export interface Revision {
  /** Equal for equal contents, such as a hash. Undefined if the file does not exist. */
  readonly id: string | undefined;
  /** With LF line endings. Undefined if the file is binary, or only its hash is known. */
  readonly text: string | undefined;
}

/**
 * `kept`: the student's file lacks nothing. `taken`: it holds no work, so the teacher's version replaces it, even if
 * that is a deletion. `conflict`: the changes cannot be combined, so it must stay as it is.
 */
export type Merge =
  { readonly kind: 'kept' | 'taken' | 'conflict' } | { readonly kind: 'merged'; readonly text: string };

export function mergeFile(mine: Revision, base: Revision, theirs: Revision): Merge {
  if (mine.id === theirs.id) return { kind: 'kept' };
  if (mine.id === base.id || mine.id === undefined) return { kind: 'taken' };
  if (theirs.id === base.id || theirs.id === undefined) return { kind: 'kept' };
  if (mine.text === undefined || base.text === undefined || theirs.text === undefined) return { kind: 'conflict' };
  const options = { excludeFalseConflicts: true };
  const merged = merge(mine.text.split('\n'), base.text.split('\n'), theirs.text.split('\n'), options);
  if (merged.conflict) return { kind: 'conflict' };
  const text = merged.result.join('\n');
  return text === mine.text ? { kind: 'kept' } : { kind: 'merged', text };
}

/** A student's files, and the skeleton that they are based on. */
export interface BasedFiles {
  readonly files: Texts;
  readonly skeleton: Texts;
}

/** The files as they are with the new `skeleton`, and the names of those that the student should look at. */
export function mergeSkeleton(work: BasedFiles, skeleton: Texts) {
  const files = { ...work.files };
  const merged: string[] = [];
  const conflicts: string[] = [];
  for (const name of Object.keys({ ...work.skeleton, ...skeleton })) {
    const revisionIn = (texts: Texts): Revision => ({ id: texts[name], text: texts[name] });
    const outcome = mergeFile(revisionIn(work.files), revisionIn(work.skeleton), revisionIn(skeleton));
    if (outcome.kind === 'conflict') conflicts.push(name);
    else if (outcome.kind === 'merged') {
      files[name] = outcome.text;
      merged.push(name);
    } else if (outcome.kind === 'taken') {
      const theirs = skeleton[name];
      if (theirs === undefined) delete files[name];
      else files[name] = theirs;
    }
  }
  return { files, merged, conflicts };
}
