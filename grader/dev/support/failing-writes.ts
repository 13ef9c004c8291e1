/**
 * Fails every write of a command in turn, in this process, for tests of crash safety. It intercepts the synchronous
 * functions of `node:fs` that take a path, and `createWriteStream`.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join, relative, resolve, sep } from 'node:path';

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
      const stop = intercept(root, fault, nth);
      const [outcome] = await Promise.allSettled([(async () => command(root))()]);
      const struck = stop();
      if (struck !== undefined) yield { root, fault, where: `${fault} at write ${nth} (${struck})`, outcome };
      else if (outcome.status === 'rejected') throw outcome.reason;
      else if (nth === 1) throw new Error(`The command wrote nothing below ${root}.`);
      else break;
    }
}

const removals = ['rmSync', 'rmdirSync', 'unlinkSync'];
/** The second argument of these is the path that they change. */
const transfers = ['renameSync', 'linkSync', 'symlinkSync', 'copyFileSync', 'cpSync'];
const writes = ['writeFileSync', 'appendFileSync'];

type Call = (...args: unknown[]) => unknown;

/** Returns a function that restores `node:fs`, and describes the write that was struck, if any. */
function intercept(root: string, fault: WriteFault, nth: number): () => string | undefined {
  const real = { ...fs };
  const tops = [root, real.realpathSync(root)];
  let count = 0;
  let isOn = true;
  let struck: string | undefined;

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
  /** The error that this call fails with, if any. `begin` does the part of its work that precedes the fault. */
  const failureOf = (name: string, path: unknown, begin?: () => void): Error | undefined => {
    const top = typeof path === 'string' ? tops.find((it) => (resolve(path) + sep).startsWith(it + sep)) : undefined;
    if (!isOn || top === undefined || ++count < nth) return undefined;
    if (count === nth) {
      struck = `${name} ${relative(top, String(path))}`;
      if (begin) unobserved(begin);
    } else if (fault === 'full disk' && removals.includes(name)) return undefined;
    return Object.assign(new Error(`${fault}: ${name} ${path}`), { code: fault === 'kill' ? 'EKILLED' : 'ENOSPC' });
  };
  const halfOf = (data: unknown) => Buffer.from(data as string).subarray(0, Buffer.byteLength(data as string) >> 1);
  const removeHalf = (folder: string) => {
    const names = real.lstatSync(folder).isDirectory() ? real.readdirSync(folder) : [];
    for (const name of names.slice(0, (names.length + 1) >> 1)) real.rmSync(join(folder, name), { recursive: true });
  };

  const patches: Record<string, unknown> = {};
  for (const name of [...removals, ...transfers, ...writes, 'mkdirSync', 'chmodSync']) {
    const call = real[name as keyof typeof real] as Call;
    patches[name] = (...args: unknown[]) => {
      const [path, data, options] = args;
      const begin = () => {
        if (writes.includes(name)) call(path, halfOf(data), options);
        if (name === 'rmSync' && (data as fs.RmOptions | undefined)?.recursive) removeHalf(String(path));
      };
      const exists = real.existsSync(path as string);
      const changesNothing = name === 'mkdirSync' ? exists : removals.includes(name) && !exists;
      const failure = changesNothing ? undefined : failureOf(name, transfers.includes(name) ? data : path, begin);
      if (failure !== undefined) throw failure;
      return unobserved(() => call(...args));
    };
  }
  // A stream counts as two writes however its data is chunked: opening it, and its first chunk.
  patches.createWriteStream = (path: string, options: object = {}) => {
    let isFirst = true;
    const open = (name: string, flags: string, mode: number, done: (error: Error | null, fd?: number) => void) => {
      const failure = failureOf('open', path);
      return failure ? done(failure) : real.open(name, flags, mode, done);
    };
    const write = (fd: number, data: Buffer, ...rest: unknown[]) => {
      const begin = () => void real.writeSync(fd, halfOf(data));
      const failure = isFirst || struck !== undefined ? failureOf('write', path, begin) : undefined;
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
    return struck;
  };
}
