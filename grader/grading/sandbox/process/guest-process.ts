/**
 * Starts a guest process, confines and monitors it, and makes sure that it exits. This file knows nothing about the
 * messages on the channel, which `lendChannel` hands to the judge's thread.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import type { Readable } from 'node:stream';
import { guestFlags } from './flags.ts';
import { watchMemory, watchSilence } from './guest-watch.ts';
import { type MainChannel, openMainChannel } from './main-channel.ts';
import { guardOrphan, type OrphanGuard } from './orphan-guard.ts';
import { type ExitKind, GuestStatus } from './status.ts';

export interface GuestOptions {
  /** A file made by `bundleEntry`: the only file that the guest may read. */
  readonly bundle: string;
  /** The heap limit. The whole process may use `overheadMb` more. Default 512. */
  readonly memoryMb?: number;
  /** How long a guest may compute in silence while the judge waits for it (see `watchSilence`). Default 10. */
  readonly silentSecondsMax?: number;
  /** Default: 'socket' if the platform lets a thread read it, else 'ring'. Only tests set it. */
  readonly transport?: 'socket' | 'ring';
}

export interface Exit {
  readonly kind: ExitKind;
  /** "exit code 1", "signal SIGABRT": for the terminal, never for a report. */
  readonly detail: string;
  /** The last 8 KiB that it wrote to stderr: for the terminal, never for a report. */
  readonly stderrTail: string;
}

export interface Guest {
  readonly pid: number;
  readonly exited: Promise<Exit>;
  /** For `lendChannel`. */
  readonly channel: MainChannel;
  /** Sends a command from the main thread. Only allowed while the channel is not lent to a worker. */
  send(command: object): void;
  /** Closes the channel. The guest should then exit on its own, and is killed if it does not. */
  release(): void;
  kill(): void;
}

/** Memory outside the heap's limit: Node itself, code, young generation, and pages not yet returned. */
const overheadMb = 256;
/** How long a released guest has to exit before it is killed. It only has to notice the end of its input. */
const releaseMs = 1000;
const stderrTailBytes = 8 * 1024;

/** The running guests of this process, by pid. None may outlive it. */
const living = new Map<number, OrphanGuard>();
let exitHooked = false;

export function startGuest(options: GuestOptions): Guest {
  hookExit();
  const memoryMb = options.memoryMb ?? 512;
  const child = spawnNode(options, memoryMb);
  const pid = pidOf(child);
  const guard = guardOrphan(pid);
  living.set(pid, guard);

  // `stdio` in `spawnNode` makes index 2 readable and index 3 a duplex socket.
  const stderr = child.stdio[2] as Readable;
  const socket = child.stdio[3] as Socket;
  const status = new GuestStatus();
  const channel = openMainChannel(socket, status, options.transport);
  const tail = keepTail(stderr);

  /** Why this process killed the guest; undefined if it did not. */
  let reason: ExitKind | undefined;
  const stop = (kind: ExitKind) => {
    if (!living.has(pid)) return; // another process may have this pid by now
    reason ??= kind;
    killGroup(pid);
  };
  const watches = [
    watchSilence(pid, status, options.silentSecondsMax ?? 10, () => stop('stalled')),
    watchMemory(pid, memoryMb + overheadMb, () => stop('out-of-memory')),
  ];

  const exited = new Promise<Exit>((resolve) => {
    child.once('exit', async (code, signal) => {
      living.delete(pid);
      guard.dismiss();
      killGroup(pid); // in case the guest found a way to start children
      for (const watch of watches) watch.end();
      await Promise.all([tail.ended, channel.drained]);
      const kind = reason ?? kindOf(code, signal, tail.text());
      status.exit(kind);
      resolve({ kind, detail: signal === null ? `exit code ${code}` : `signal ${signal}`, stderrTail: tail.text() });
    });
  });

  return {
    pid,
    exited,
    channel,
    send: channel.send,
    release() {
      channel.close();
      const timer = setTimeout(() => stop('killed'), releaseMs);
      void exited.then(() => clearTimeout(timer));
    },
    kill() {
      stop('killed');
      channel.abandon();
    },
  };
}

function spawnNode(options: GuestOptions, memoryMb: number): ChildProcess {
  const flags = guestFlags({ bundle: options.bundle, memoryMb });
  return spawn(process.execPath, [...flags, options.bundle], {
    stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
    env: emptyEnvironment(),
    // Use a separate session: the main thread handles Ctrl-C, which must not look like a crash of the guest.
    detached: process.platform !== 'win32',
    windowsHide: true,
  });
}

function emptyEnvironment(): Record<string, string> {
  // Without SystemRoot, Node on Windows has neither random numbers nor sockets.
  const root = process.platform === 'win32' ? process.env.SystemRoot : undefined;
  return root === undefined ? {} : { SystemRoot: root };
}

function pidOf(child: ChildProcess): number {
  if (child.pid !== undefined) return child.pid;
  child.on('error', () => {}); // reports the same failure later
  throw new Error(
    `Could not start the process for the student's program (${child.spawnfile}). ` +
      'Usual causes: this user has hit the limit on processes or open files (ulimit -u, ulimit -n), or ' +
      'Node was removed.',
  );
}

function killGroup(pid: number): void {
  try {
    process.kill(process.platform === 'win32' ? pid : -pid, 'SIGKILL');
  } catch {
    // it has already ended
  }
}

function hookExit(): void {
  if (exitHooked) return;
  exitHooked = true;
  process.on('exit', () => {
    for (const [pid, guard] of living) {
      killGroup(pid);
      guard.dismiss();
    }
  });
}

function keepTail(stderr: Readable) {
  let tail: Buffer = Buffer.alloc(0);
  stderr.on('data', (chunk: Buffer) => {
    tail = Buffer.concat([tail, chunk.subarray(-stderrTailBytes)]).subarray(-stderrTailBytes);
  });
  const ended = new Promise((resolve) => stderr.once('close', resolve));
  return { ended, text: () => tail.toString() };
}

function kindOf(code: number | null, signal: NodeJS.Signals | null, stderr: string): ExitKind {
  if (stderr.includes('JavaScript heap out of memory')) return 'out-of-memory'; // V8 prints this before it aborts
  return code === 0 && signal === null ? 'closed' : 'crashed';
}
