/**
 * Lets one command at a time change a folder of results. A command locks every folder that it writes before it reads
 * them, and unlocks them when it ends (strict two-phase locking), so commands that overlap take effect one by one.
 *
 * The locks are the operating system's. It releases them when a process dies, so there is no stale lock to detect, and
 * no timeout that a slow or suspended machine could miss.
 */
import { closeSync, constants, existsSync, fchmodSync, fstatSync, openSync, rmdirSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { UsageError } from '../../../grading/course/errors.ts';
import { describeFileError, discard, makeFolderDurably } from '../../../grading/loader/save.ts';
import { realPathOf, Unwritten } from '../../../student/hand-in/files.ts';
import { namesIn } from './traces.ts';

/** It exists only while a command runs, or after one was killed. Only the lock on it matters. */
export const LOCK = '.lockstep-lock';

const RETRY_MS = 50;

export interface Waiting {
  /** Ends the wait. It has no effect once the locks are held. */
  readonly signal: AbortSignal;
  /** Called once, if another command has one of the folders. */
  readonly onWait?: (folder: string) => void;
}

/** The wait for a folder was ended, and nothing was changed. */
export class Busy extends UsageError {
  constructor(folder: string) {
    super(`Nothing was changed, because another Lockstep command is using ${folder}. Try again when it has finished.`);
  }
}

/** Somebody else has changed what an edit was based on, so the edit was not made. */
export class Conflict extends UsageError {}

/**
 * Calls `act` while no other command can lock any of the folders that `foldersNow` returns. They are absolute, and need
 * not exist. Throws `Busy`, an `Unwritten`, a UsageError if one has a conflicted copy, or what the two functions throw.
 */
export async function exclusively<T>(
  foldersNow: () => readonly string[],
  { signal, onWait }: Waiting,
  act: () => T | Promise<T>,
): Promise<T> {
  const needed = () => [...new Set(foldersNow().map(realPathOf))].sort();
  let folders = needed();
  let hasWaited = false;
  while (true) {
    const held = tryLocking(folders);
    if (typeof held === 'string') {
      if (signal.aborted) throw new Busy(held);
      if (!hasWaited) onWait?.(held);
      hasWaited = true;
      await setTimeout(RETRY_MS);
      continue;
    }
    try {
      // The command before us may have added a folder.
      folders = needed();
      if (!folders.every((it) => held.some(({ folder }) => folder === it))) continue;
      folders.forEach(refuseConflicts);
      return await act();
    } finally {
      release(held);
    }
  }
}

interface Held {
  readonly folder: string;
  readonly fd: number;
  /** The folders that were made for the lock, innermost first. */
  readonly made: readonly string[];
}

/** All of the locks, or none and the folder that is taken. Nobody waits while holding one, so there is no deadlock. */
function tryLocking(folders: readonly string[]): Held[] | string {
  const held: Held[] = [];
  try {
    for (const folder of folders) {
      const lock = tryLockingOne(folder);
      if (lock === undefined) return folder;
      held.push(lock);
    }
    return held.splice(0);
  } finally {
    release(held);
  }
}

/** It is a native module, so it is loaded only when it is needed, and a system without it can still read results. */
function loadTryLock(): (fd: number) => boolean {
  try {
    return createRequire(import.meta.url)('fs-native-extensions').tryLock;
  } catch {
    throw new UsageError(
      'Lockstep cannot lock the results, because the package fs-native-extensions does not load. Run `npm ci`. ' +
        'If that does not help, use macOS, Windows or a Linux with glibc, on a 64-bit machine.',
    );
  }
}

function tryLockingOne(folder: string): Held | undefined {
  const tryLock = loadTryLock();
  const path = join(folder, LOCK);
  const made: string[] = [];
  for (let up = folder; !existsSync(up) && up !== dirname(up); up = dirname(up)) made.push(up);
  const fd = openLockFile(folder);
  if (fd === undefined) return undefined;
  let isOurs = false;
  try {
    // The last holder removes the file, perhaps after we opened it. A lock on a removed file excludes nobody.
    isOurs = tryLock(fd) && isSameFile(fd, path);
    return isOurs ? { folder, fd, made } : undefined;
  } catch (error) {
    throw new UsageError(
      `${folder} cannot be locked (${describeFileError(error)}), so two commands could overwrite each other. ` +
        'Some network drives have no locks. Move the results to a local disk, and run the command again.',
    );
  } finally {
    if (!isOurs) closeSync(fd);
  }
}

/** Undefined if another command has just removed the folder, which it had made for its own lock. */
function openLockFile(folder: string): number | undefined {
  try {
    makeFolderDurably(folder);
    const fd = openSync(join(folder, LOCK), constants.O_RDWR | constants.O_CREAT | constants.O_NOFOLLOW);
    // If we are killed, a colleague with another account must be able to lock the file that we leave behind.
    // A link could make us open up some other file instead.
    if (fstatSync(fd).nlink === 1) ignoringErrors(() => fchmodSync(fd, 0o666));
    return fd;
  } catch (error) {
    const isGone = (error as NodeJS.ErrnoException).code === 'ENOENT' && canBeMade(folder);
    if (isGone) return undefined;
    throw new Unwritten(join(folder, LOCK), describeFileError(error));
  }
}

const canBeMade = (folder: string): boolean => ignoringErrors(() => makeFolderDurably(folder)) && existsSync(folder);

function isSameFile(fd: number, path: string): boolean {
  return statSync(path, { bigint: true, throwIfNoEntry: false })?.ino === fstatSync(fd, { bigint: true }).ino;
}

/** A command that has refused its arguments leaves no empty folder behind. */
function release(held: readonly Held[]): void {
  for (const { folder, fd, made } of held.toReversed()) {
    discard(join(folder, LOCK));
    closeSync(fd);
    for (const it of made) ignoringErrors(() => rmdirSync(it));
  }
}

/** Returns whether it succeeded. */
function ignoringErrors(act: () => void): boolean {
  try {
    act();
    return true;
  } catch {
    return false;
  }
}

/**
 * Dropbox, OneDrive and the like do not copy locks. If two machines change a file, they keep one version under another
 * name, and nothing would ever read that.
 */
function refuseConflicts(folder: string): void {
  const copy = namesIn(folder).find((it) =>
    /^lockstep-records.+\.json$|^(adjustments|marks)(.*conflict.*| ?\(\d+\))\.csv$/i.test(it),
  );
  if (copy === undefined) return;
  throw new UsageError(
    `Nothing was changed, because ${join(folder, copy)} looks like a conflicted copy. Usually two machines have ` +
      'changed a synchronised folder at once, and the work of one is now only in that copy. Move it out of the ' +
      'folder, and then repeat the commands or changes that it has. In future, use one machine at a time.',
  );
}
