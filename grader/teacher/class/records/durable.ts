/** Changes to files that are on the disk when the function returns. All throw an `Unwritten`. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describeFileError, save, syncFolder } from '../../../grading/loader/save.ts';
import { type Content, contentAt, removeFile, Unwritten } from '../../../student/hand-in/files.ts';

export function writeDurably(path: string, content: Content): void {
  const saved = save(path, content, { makeFolder: true, isDurable: true });
  if (saved.kind === 'refused') throw new Unwritten(path, saved.why);
}

/** Also removes any folders below `folder` that this leaves empty. */
export function removeDurably(folder: string, path: string): void {
  removeFile(folder, path);
  let parent = dirname(join(folder, path));
  while (!existsSync(parent)) parent = dirname(parent);
  try {
    syncFolder(parent);
  } catch (error) {
    throw new Unwritten(parent, describeFileError(error));
  }
}

/**
 * Writes to the first free one of `pathOf(1)`, `pathOf(2)`, … in the folder. Does nothing if one of them already has
 * this content, as it may after an interrupted run.
 */
export function keepCopy(folder: string, pathOf: (nth: number) => string, content: Buffer): void {
  let nth = 1;
  while (existsSync(join(folder, pathOf(nth)))) {
    if (contentAt(folder, pathOf(nth))?.equals(content)) return;
    nth++;
  }
  writeDurably(join(folder, pathOf(nth)), content);
}

/** Keeps a copy as `path` in the folder, or if that is taken, as `2/path`, `3/path`, … */
export const setAside = (folder: string, path: string, content: Buffer): void =>
  keepCopy(folder, (nth) => (nth === 1 ? path : `${nth}/${path}`), content);
