/** Sets of files, and writing them to a folder. Every function that writes throws an `Unwritten` on failure. */
import { isUtf8 } from 'node:buffer';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, realpathSync, rmSync, statSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, sep } from 'node:path';
import { UsageError } from '../../grading/course/errors.ts';
import { describeFileError, removeBelow, save } from '../../grading/loader/save.ts';

export type Content = string | Buffer;
/** Path, with `/` as the separator → content. */
export type Files = ReadonlyMap<string, Content>;

export class Unwritten extends UsageError {
  /** "the disk is full" */
  readonly why: string;
  constructor(path: string, why: string) {
    super(`${path} cannot be written: ${why}. Fix this and run the command again.`);
    this.why = why;
  }
}

/** Returns undefined if a write fails, and passes the error to `onUnwritten`. */
export async function tryWriting<T>(
  write: () => T | Promise<T>,
  onUnwritten: (error: Unwritten) => void,
): Promise<T | undefined> {
  try {
    return await write();
  } catch (error) {
    if (!(error instanceof Unwritten)) throw error;
    onUnwritten(error);
    return undefined;
  }
}

/** Undefined for binary content. Line endings are normalised, because Git on Windows changes them. */
export function normalisedText(content: Content): string | undefined {
  return typeof content === 'string' || isUtf8(content) ? content.toString().replace(/\r\n/g, '\n') : undefined;
}

export const hashOfFile = (content: Content | undefined): string | undefined =>
  content === undefined
    ? undefined
    : createHash('sha256')
        .update(normalisedText(content) ?? content)
        .digest('hex')
        .slice(0, 16);

/** Undefined if there is no such file. */
export const contentAt = (folder: string, path: string): Buffer | undefined =>
  existsSync(join(folder, path)) && statSync(join(folder, path)).isFile()
    ? readFileSync(join(folder, path))
    : undefined;

/** A path for a message: relative, unless that is longer. */
export function shownFrom(cwd: string, path: string): string {
  const relativePath = relative(cwd, path) || '.';
  return relativePath.length <= path.length ? relativePath : path;
}

/** Whether `inner` is `outer` or is inside it, even through links. Both are absolute, and need not exist. */
export function isWithin(outer: string, inner: string): boolean {
  const way = relative(realPathOf(outer), realPathOf(inner));
  return way.split(sep)[0] !== '..' && !isAbsolute(way);
}

/** Resolves the links in a path, which need not exist. */
export function realPathOf(path: string): string {
  if (existsSync(path)) return realpathSync.native(path);
  return dirname(path) === path ? path : join(realPathOf(dirname(path)), basename(path));
}

export const isScript = (content: Content): boolean => String(content.slice(0, 2)) === '#!';

export function writeFile(path: string, content: Content): void {
  const saved = save(path, content, { makeFolder: true, mode: isScript(content) ? 0o777 : 0o666 });
  if (saved.kind === 'refused') throw new Unwritten(path, saved.why);
}

export function writeFiles(folder: string, files: Files): void {
  for (const [path, content] of files) writeFile(join(folder, path), content);
}

/** Removes a file, or a folder with its contents. */
export function remove(path: string): void {
  try {
    rmSync(path, { recursive: true, force: true });
  } catch (error) {
    throw new Unwritten(path, describeFileError(error));
  }
}

/** Also removes any folders below `folder` that this leaves empty. */
export function removeFile(folder: string, path: string): void {
  try {
    removeBelow(folder, path);
  } catch (error) {
    throw new Unwritten(join(folder, path), describeFileError(error));
  }
}

export const underFolder = (folder: string, files: Files): Files =>
  new Map([...files].map(([path, content]) => [`${folder}/${path}`, content]));
