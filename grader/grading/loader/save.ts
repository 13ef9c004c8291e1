/**
 * Writes a file atomically, by writing a temporary file next to it and renaming that. Symbolic links, devices and pipes
 * are not replaced; the data is written through them.
 */
import {
  closeSync,
  constants,
  existsSync,
  fsyncSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  realpathSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { UsageError } from '../course/errors.ts';

export type Saved = { readonly kind: 'saved' } | { readonly kind: 'refused'; readonly why: string };

interface SaveOptions {
  readonly makeFolder?: boolean;
  /** The file's permissions, before the umask is applied. */
  readonly mode?: number;
  /** Whether the file and its name must survive a power failure. Otherwise, that may leave it empty. */
  readonly isDurable?: boolean;
}

/** Synchronous, so that Ctrl-C cannot interrupt it. */
export function save(path: string, data: string | Uint8Array, options: SaveOptions = {}): Saved {
  let temporary: string | undefined;
  try {
    if (options.makeFolder) {
      if (options.isDurable) makeFolderDurably(dirname(path));
      else mkdirSync(dirname(path), { recursive: true });
    }
    const file = replaceable(path);
    if (file === undefined) writeThrough(path, data);
    else {
      temporary = draftFor(file);
      writeFileSync(temporary, data, { flag: 'wx', mode: options.mode ?? 0o666 });
      if (options.isDurable) renameDurably(temporary, file);
      else renameSync(temporary, file);
    }
    return { kind: 'saved' };
  } catch (error) {
    const why = describeFileError(error);
    // Leave another process's file alone.
    if (temporary !== undefined && why !== exists) discard(temporary);
    return { kind: 'refused', why };
  }
}

/** Creates the folder and its missing parents so that they survive a power failure. Throws as `mkdirSync` does. */
export function makeFolderDurably(folder: string): void {
  const parent = dirname(folder);
  if (existsSync(folder) || parent === folder) return;
  makeFolderDurably(parent);
  mkdirSync(folder, { recursive: true }); // another process may have been faster
  syncFolder(parent);
}

/** After a power failure, `file` has its old contents or all of the draft. Throws what the file system throws. */
export function renameDurably(draft: string, file: string): void {
  sync(draft, 'r+');
  renameSync(draft, file);
  syncFolder(dirname(file));
}

/** Makes the names in a folder durable. Windows cannot do that, and neither can some network drives. */
export function syncFolder(folder: string): void {
  if (process.platform === 'win32') return;
  try {
    sync(folder, 'r');
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'EINVAL' && code !== 'ENOTSUP') throw error;
  }
}

function sync(path: string, flags: string): void {
  const fd = openSync(path, flags);
  try {
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}

/** Like `save`, but creates the folder, and throws a UsageError if the file cannot be written. */
export function saveOrThrow(path: string, data: string | Uint8Array, shownPath = path): void {
  const saved = save(path, data, { makeFolder: true });
  if (saved.kind === 'refused')
    throw new UsageError(`${shownPath} cannot be written: ${saved.why}. Fix this and run the command again.`);
}

/** The temporary file in which this process prepares `file`. Calls `removeDrafts` first. */
export function draftFor(file: string): string {
  removeDrafts(file);
  return `${file}.${process.pid}.tmp`;
}

/** Whether this is the name of such a temporary file. */
export const isDraft = (path: string): boolean => /\.\d+\.tmp$/.test(path);

/**
 * Removes the temporary files that a killed process has left for `file`. That process may have had our id, which is
 * usual in a container. Throws if the folder cannot be read.
 */
export function removeDrafts(file: string): void {
  const folder = dirname(file);
  const start = `${basename(file)}.`;
  for (const name of existsSync(folder) ? readdirSync(folder) : []) {
    const pid = name.startsWith(start) ? /^(\d+)\.tmp$/.exec(name.slice(start.length))?.[1] : undefined;
    if (pid !== undefined && !isOtherProcess(Number(pid))) discard(join(folder, name));
  }
}

function isOtherProcess(pid: number): boolean {
  try {
    return pid !== process.pid && process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

/** Removes a temporary file. If that fails, the next attempt to write the same file removes it. */
export function discard(draft: string): void {
  try {
    rmSync(draft, { force: true });
  } catch {}
}

/**
 * The file that a new one may replace. Undefined for anything other than a file, and for a link to a file that does not
 * exist yet.
 */
function replaceable(path: string): string | undefined {
  if (lstatSync(path, { throwIfNoEntry: false }) === undefined) return path;
  return statSync(path, { throwIfNoEntry: false })?.isFile() ? realpathSync(path) : undefined;
}

function writeThrough(path: string, data: string | Uint8Array): void {
  // Opening a pipe blocks until it has a reader, and no signal would interrupt that, so fail if there is none.
  const isPipe = statSync(path, { throwIfNoEntry: false })?.isFIFO();
  const held = isPipe ? openSync(path, constants.O_WRONLY | constants.O_NONBLOCK) : undefined;
  try {
    writeFileSync(path, data);
  } finally {
    if (held !== undefined) closeSync(held);
  }
}

/**
 * Removes the file if it is there, and the folders below `folder` that this leaves empty. Throws what the file system
 * throws.
 */
export function removeBelow(folder: string, path: string): void {
  if (existsSync(join(folder, path))) rmSync(join(folder, path));
  const isEmpty = (at: string) => existsSync(at) && lstatSync(at).isDirectory() && readdirSync(at).length === 0;
  // Even if the file is gone: an earlier attempt may have stopped halfway.
  for (let up = dirname(path); up !== '.'; up = dirname(up)) if (isEmpty(join(folder, up))) rmdirSync(join(folder, up));
}

const exists = 'another process is writing it';

/** Describes a file system error in words that are the same on every version of Node. */
export function describeFileError(error: unknown): string {
  const code = (error as { readonly code?: unknown } | null)?.code; // any thrown value may have a `code` field
  switch (code) {
    case 'EACCES':
    case 'EPERM':
      return 'permission denied';
    case 'EROFS':
      return 'the file system is read-only';
    case 'ENXIO':
      return 'nothing reads from it';
    case 'ENOSPC':
    case 'EDQUOT':
      return 'the disk is full';
    case 'ENOENT':
      return 'no such file or folder';
    case 'ENOTDIR':
      return 'part of the path is a file, not a folder';
    case 'EISDIR':
      return 'it is a folder';
    case 'EEXIST':
      return exists;
    default:
      return typeof code === 'string' ? code : 'it could not be written';
  }
}
