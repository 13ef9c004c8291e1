/**
 * Fails every write of a command in turn, in this process, for tests of crash safety. It intercepts the synchronous
 * functions of `node:fs`, and `createWriteStream`.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join, relative, resolve, sep } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import fc from 'fast-check';
import { Disk, type Fate, restore, type Snapshot } from './disk.ts';

/**
 * `full disk`: this write and all later ones fail with ENOSPC, but files can still be removed.
 * `kill`: nothing changes on disk from this write on, so no cleanup happens and temporary files stay.
 * In both, the write that is struck leaves half of its data behind.
 */
export type WriteFault = 'full disk' | 'kill';

export interface Interrupted<T> {
  readonly root: string;
  readonly fault: WriteFault;
  /** For the message of an assertion: "kill at write 3 (renameSync labs/a.ts)". */
  readonly where: string;
  /** What the command returned or threw. It means nothing after a kill. */
  readonly outcome: PromiseSettledResult<T>;
}

/**
 * For each fault and each n: makes a fresh folder with `prepare`, runs `command` while its nth write below that folder
 * fails, and yields what is left, with a working disk again. Throws if the command writes nothing there.
 *
 *     for await (const { root, where } of failingEveryWrite(prepare, command)) {
 *       await command(root);
 *       expect(contentsOf(root), where).toEqual(uninterrupted);
 *     }
 */
export async function* failingEveryWrite<T>(
  prepare: () => string | Promise<string>,
  command: (root: string) => T | Promise<T>,
  faults: readonly WriteFault[] = ['full disk', 'kill'],
): AsyncGenerator<Interrupted<T>> {
  for (const fault of faults)
    for (let nth = 1; ; nth++) {
      const root = await prepare();
      let count = 0;
      let struck: string | undefined;
      const stop = intercept(root, (name, path, begin) => {
        if (syncs.includes(name) || ++count < nth) return undefined;
        if (count === nth) {
          struck = `${name} ${path}`;
          begin?.();
        } else if (fault === 'full disk' && removals.includes(name)) return undefined;
        return Object.assign(new Error(`${fault}: ${name} ${path}`), { code: fault === 'kill' ? 'EKILLED' : 'ENOSPC' });
      });
      const [outcome] = await Promise.allSettled([(async () => command(root))()]);
      stop();
      if (struck !== undefined) yield { root, fault, where: `${fault} at write ${nth} (${struck})`, outcome };
      else if (outcome.status === 'rejected') throw outcome.reason;
      else if (nth === 1) throw new Error(`The command wrote nothing below ${root}.`);
      else break;
    }
}

export interface PowerFailure<Progress> {
  /** For the message of an assertion: "before write 3 (renameSync a.csv), everything survives". */
  readonly where: string;
  /** Whether the command had returned. */
  readonly isFinished: boolean;
  readonly progress: Progress | undefined;
}

interface PowerOptions<Progress> {
  /** What the command has acknowledged so far. */
  readonly progress?: () => Progress;
  /** Yields only every nth failure during the command, and all of those after it. Default: 1. */
  readonly stride?: number;
}

/**
 * Runs `command` once on a `Disk`. Then puts into `root`, one after the other, what a power failure might have left
 * before each write or sync and after the end. That includes the case in which all survives, as after a kill.
 */
export async function* losingPowerAtEveryWrite<Progress>(
  root: string,
  command: (root: string) => unknown,
  { progress, stride = 1 }: PowerOptions<Progress> = {},
): AsyncGenerator<PowerFailure<Progress>> {
  const disk = new Disk(root);
  const fates = Object.entries(makeFates());
  const failures: { where: string; state: Omit<PowerFailure<Progress>, 'where'>; remains: Snapshot }[] = [];
  const fail = (when: string, isFinished: boolean) => {
    const state = { isFinished, progress: progress?.() };
    for (const [words, fate] of fates) {
      const remains = disk.afterPowerFailure(fate);
      const recent = failures.slice(-2 * fates.length);
      if (!recent.some((it) => isDeepStrictEqual([it.state, it.remains], [state, remains])))
        failures.push({ where: `${when}, ${words}`, state, remains });
    }
  };
  let count = 0;
  const stop = intercept(root, (name, path) => void fail(`before write ${++count} (${name} ${path})`, false), disk);
  try {
    await command(root);
  } finally {
    stop();
  }
  if (count === 0) throw new Error(`The command wrote nothing below ${root}.`);
  fail('after the end', true);
  for (const [nth, { where, state, remains }] of failures.entries()) {
    if (!state.isFinished && (nth + 1) % stride !== 0) continue;
    restore(root, remains);
    yield { where, ...state };
  }
}

function makeFates(): Record<string, Fate> {
  const coins = fc.sample(fc.boolean(), { seed: 1, numRuns: 1009 });
  let tosses = 0;
  const toss = () => coins[tosses++ % coins.length] === true;
  return {
    'nothing unsynced survives': { keepsName: () => false, contentsOf: (synced) => synced },
    'everything survives': { keepsName: () => true, contentsOf: (_, current) => current },
    'only the names survive': { keepsName: () => true, contentsOf: (synced) => synced },
    'some names survive, and writes are torn': {
      keepsName: toss,
      contentsOf: (synced, current) => spliced(current, synced, middleOfChange(synced, current)),
    },
    'some files survive': { keepsName: () => true, contentsOf: (synced, current) => (toss() ? current : synced) },
    'writes reach the disk out of order': {
      keepsName: () => true,
      contentsOf: (synced, current) => spliced(synced, current, middleOfChange(synced, current)),
    },
  };
}

/** The offset halfway between the first and the last byte that have changed. */
function middleOfChange(synced: Buffer, current: Buffer): number {
  const differs = (byte: number, at: number) => byte !== (synced[at] ?? 0);
  return Math.max(0, current.findIndex(differs) + current.findLastIndex(differs)) >> 1;
}

/** `start` up to the offset, with zeros if it is shorter, and `end` from there on. */
const spliced = (start: Buffer, end: Buffer, offset: number): Buffer =>
  Buffer.concat([Buffer.concat([start], offset), end.subarray(offset)]);

const syncs = ['fsyncSync', 'fdatasyncSync'];
const removals = ['rmSync', 'rmdirSync', 'unlinkSync'];
/** The second argument of these is the path that they change. */
const transfers = ['renameSync', 'linkSync', 'symlinkSync', 'copyFileSync', 'cpSync'];
const writes = ['writeFileSync', 'appendFileSync'];

type Call = (...args: unknown[]) => unknown;

/**
 * Called before each write or sync, with a path relative to the root. Returns the error that the call fails with, if
 * any. `begin` does the part of its work that precedes a fault.
 */
type OnWrite = (name: string, path: string, begin?: () => void) => Error | undefined;

/** Keeps `disk` up to date. Returns a function that restores `node:fs`. */
function intercept(root: string, onWrite: OnWrite, disk?: Disk): () => void {
  const real = { ...fs };
  const tops = [root, real.realpathSync(root)];
  const openFiles = new Map<number, string>();
  let isOn = true;
  let hasFailed = false;

  /** Node's functions call each other, and those calls are not writes of their own. */
  const unobserved = <T>(act: () => T): T => {
    const wasOn = isOn;
    isOn = false;
    try {
      return act();
    } finally {
      isOn = wasOn;
    }
  };
  /** For a path or a file descriptor. Undefined if it is not being observed. */
  const pathOf = (target: unknown): string | undefined => {
    const path = typeof target === 'number' ? openFiles.get(target) : target;
    if (!isOn || typeof path !== 'string') return undefined;
    const top = tops.find((it) => (resolve(path) + sep).startsWith(it + sep));
    return top && (relative(top, path) || '.');
  };
  const failureOf = (name: string, target: unknown, begin?: () => void): Error | undefined => {
    const path = pathOf(target);
    const failure = path === undefined ? undefined : unobserved(() => onWrite(name, path, begin));
    hasFailed ||= failure !== undefined;
    return failure;
  };
  const tellDisk = (target: unknown, tell: (disk: Disk, path: string) => void): void => {
    const path = pathOf(target);
    if (disk !== undefined && path !== undefined) unobserved(() => tell(disk, path));
  };
  const halfOf = (data: unknown) => {
    const bytes = Buffer.from(data as string); // or bytes, which `Buffer.from` accepts too
    return bytes.subarray(0, Math.floor(bytes.length / 2));
  };
  const removeHalf = (folder: string) => {
    const names = real.lstatSync(folder).isDirectory() ? real.readdirSync(folder) : [];
    for (const name of names.slice(0, Math.ceil(names.length / 2)))
      real.rmSync(join(folder, name), { recursive: true });
  };

  const patches: Record<string, unknown> = {};
  for (const name of [...removals, ...transfers, ...writes, 'writeSync', 'truncateSync', 'mkdirSync', 'chmodSync']) {
    const call = real[name as keyof typeof real] as Call; // each name is that of a function
    patches[name] = (...args: unknown[]) => {
      // `data` is the destination of a transfer, and the options of a removal.
      const [path, data, options] = args;
      const begin = () => {
        if (writes.includes(name)) call(path, halfOf(data), options);
        if (name === 'rmSync' && (data as fs.RmOptions | undefined)?.recursive) removeHalf(String(path));
      };
      const exists = typeof path !== 'number' && real.existsSync(path as string);
      const changesNothing = name === 'mkdirSync' ? exists : removals.includes(name) && !exists;
      const failure = changesNothing ? undefined : failureOf(name, transfers.includes(name) ? data : path, begin);
      if (failure !== undefined) throw failure;
      if (name === 'renameSync') tellDisk(path, (it, at) => it.changed(at)); // a stream may have written it
      const result = unobserved(() => call(...args));
      const from = name === 'renameSync' ? pathOf(path) : undefined;
      if (from !== undefined) tellDisk(data, (it, to) => it.renamed(from, to));
      else if (!changesNothing) tellDisk(transfers.includes(name) ? data : path, (it, at) => it.changed(at));
      return result;
    };
  }
  patches.openSync = (path: string, flags: fs.OpenMode, mode?: fs.Mode) => {
    const isWrite = /^[wa]/.test(String(flags));
    const failure = isWrite ? failureOf('openSync', path) : undefined;
    if (failure !== undefined) throw failure;
    const fd = real.openSync(path, flags, mode);
    openFiles.set(fd, path);
    if (isWrite) tellDisk(path, (it, at) => it.changed(at));
    return fd;
  };
  patches.closeSync = (fd: number) => {
    openFiles.delete(fd);
    real.closeSync(fd);
  };
  // The real disk need not sync, since only the model loses power.
  for (const name of syncs)
    patches[name] = (fd: number) => {
      const failure = failureOf(name, fd);
      if (failure !== undefined) throw failure;
      tellDisk(fd, (it, at) => {
        if (real.fstatSync(fd).isFile()) it.changed(at); // a stream may have written it
        it.synced(at);
      });
    };
  // A stream counts as two writes however its data is chunked: opening it, and its first chunk.
  patches.createWriteStream = (path: string, options: object = {}) => {
    let isFirst = true;
    const open = (name: string, flags: string, mode: number, done: (error: Error | null, fd?: number) => void) => {
      const failure = failureOf('open', path);
      return failure ? done(failure) : real.open(name, flags, mode, done);
    };
    const write = (fd: number, data: Buffer, ...rest: unknown[]) => {
      const begin = () => void real.writeSync(fd, halfOf(data));
      const failure = isFirst || hasFailed ? failureOf('write', path, begin) : undefined;
      isFirst = false;
      return failure ? (rest.at(-1) as Call)(failure) : (real.write as Call)(fd, data, ...rest);
    };
    return real.createWriteStream(path, { ...options, fs: { open, write, close: real.close } });
  };

  const install = (from: Record<string, unknown>) => {
    for (const name of Object.keys(patches)) Object.assign(fs, { [name]: from[name] });
    syncBuiltinESMExports();
  };
  install(patches);
  return () => {
    isOn = false; // Node's own modules may have kept a patched function
    install(real);
  };
}

/** The names of the calls with which a synchronous command writes or syncs below `root`, in order. */
export function writesOf(root: string, command: () => void): string[] {
  const names: string[] = [];
  const stop = intercept(root, (name) => void names.push(name));
  try {
    command();
  } finally {
    stop();
  }
  return names;
}
