/** For tests: a guest that misbehaves on command, and a worker that reads its answers. */
import { bundleEntry } from './bundle.ts';
import { type Exit, type GuestOptions, startGuest } from './guest-process.ts';
import { lendChannel } from './lend-channel.ts';
import { isZombie } from './proc.ts';
import { startWorker } from './start-worker.ts';
import type { ExitKind } from './status.ts';

export type Command =
  | { readonly kind: 'echo'; readonly text: string }
  /** `frames` frames of `size` bytes, each filled with its ordinal. */
  | { readonly kind: 'flood'; readonly frames: number; readonly size: number }
  | { readonly kind: 'done' }
  | { readonly kind: 'flush' }
  | { readonly kind: 'exit'; readonly code: number }
  | { readonly kind: 'throw' }
  | { readonly kind: 'half a frame' }
  | { readonly kind: 'absurd length' }
  | { readonly kind: 'spin' }
  | { readonly kind: 'regex' }
  | { readonly kind: 'allocate' }
  | { readonly kind: 'allocate outside the heap' }
  | { readonly kind: 'print'; readonly fd: 1 | 2; readonly megabytes: number }
  /** Acts as if SES had leaked the host's `Function`. */
  | { readonly kind: 'escape' }
  | { readonly kind: 'kill yourself' };

const guestEntry = `
  import { writeSync } from 'node:fs';
  import { exit, kill, pid } from 'node:process';
  import { openGuestChannel } from './guest-channel.ts';
  import { withdrawHost } from './withdraw-host.ts';
  const channel = openGuestChannel();
  const { from, alloc } = Buffer;
  withdrawHost();
  const kept = [];
  const actions = {
    echo: ({ text }) => channel.write(1, from(text)),
    flood({ frames, size }) {
      for (let nth = 0; nth < frames; nth++) channel.write(2, new Uint8Array(size).fill(nth));
    },
    done: () => channel.write(0, new Uint8Array()),
    flush: () => channel.flush(),
    exit({ code }) {
      channel.flush();
      exit(code);
    },
    throw() {
      throw new Error('the test wants this');
    },
    'half a frame'() {
      writeSync(3, Uint8Array.of(100, 0, 0, 0, 1, 2, 3));
      exit(0);
    },
    'absurd length'() {
      writeSync(3, Uint8Array.of(255, 255, 255, 255, 1));
    },
    spin() {
      for (;;);
    },
    regex: () => /^(a+)+$/.test('a'.repeat(60) + 'b'),
    allocate() {
      for (let n = 0; ; n++) kept.push({ n, text: 'x' + n });
    },
    'allocate outside the heap'() {
      for (;;) kept.push(alloc(8 * 1024 * 1024, 1));
    },
    print({ fd, megabytes }) {
      for (let n = 0; n < megabytes * 16; n++) writeSync(fd, 'y'.repeat(64 * 1024));
    },
    escape() {
      const found = Function('return Object.getOwnPropertyNames(globalThis).join(" ")')();
      Function('return import("node:fs")')().then(({ writeSync }) => writeSync(3, 'escaped'));
      channel.write(1, from(found));
    },
    'kill yourself': () => kill(pid, 'SIGKILL'),
  };
  for (;;) {
    const command = channel.readCommand();
    actions[command.kind](command);
  }
`;

const workerEntry = `
  import { parentPort, workerData } from 'node:worker_threads';
  import { GuestGone } from './frames.ts';
  import { openWorkerChannel } from './worker-channel.ts';
  const channel = openWorkerChannel(workerData.channel);
  for (const command of workerData.commands) channel.send(command);
  const received = { frames: 0, bytes: 0, wrong: 0, text: '', gone: undefined, message: undefined };
  const sleeper = new Int32Array(new SharedArrayBuffer(4));
  let flooded = 0;
  try {
    for (;;) {
      const { kind, body } = channel.frames.next();
      received.frames++;
      received.bytes += body.length;
      if (kind === 0) break;
      if (kind === 1) received.text += Buffer.from(body).toString();
      if (kind === 2) {
        const ordinal = flooded++ & 255;
        if (body.some((byte) => byte !== ordinal)) received.wrong++;
        if (workerData.sleepMs > 0) Atomics.wait(sleeper, 0, 0, workerData.sleepMs);
      }
    }
    channel.close();
  } catch (error) {
    if (!(error instanceof GuestGone)) throw error;
    received.gone = error.kind;
    received.message = error.message;
  }
  parentPort.postMessage(received);
`;

export interface Received {
  readonly frames: number;
  readonly bytes: number;
  /** Frames with wrong bytes. */
  readonly wrong: number;
  readonly text: string;
  readonly gone: ExitKind | undefined;
  readonly message: string | undefined;
}

export const testGuest = () =>
  bundleEntry({ entry: guestEntry, resolveDir: import.meta.dirname, outFile: 'test-guest.cjs' });
export const testWorker = () =>
  bundleEntry({ entry: workerEntry, resolveDir: import.meta.dirname, outFile: 'test-worker.cjs' });

export interface GuestRun {
  readonly received: Received;
  readonly exit: Exit;
  readonly pid: number;
}

/** Starts a guest, sends it all commands, reads its answers, and waits until it has ended. */
export async function runGuest(
  commands: readonly Command[],
  options: Omit<GuestOptions, 'bundle'> & { readonly sleepMs?: number; readonly killAfterMs?: number } = {},
): Promise<GuestRun> {
  const [guestBundle, workerBundle] = await Promise.all([testGuest(), testWorker()]);
  const guest = startGuest({ ...options, bundle: guestBundle.file });
  if (options.killAfterMs !== undefined) setTimeout(() => guest.kill(), options.killAfterMs);
  const { channel, transfer } = lendChannel(guest);
  const messages: Received[] = [];
  const worker = startWorker<never, Received>({
    file: workerBundle.file,
    data: { channel, commands, sleepMs: options.sleepMs ?? 0 },
    transfer,
    onMessage: (message) => messages.push(message),
  });
  const end = await worker.ended;
  if (end.kind === 'threw') throw end.error;
  const exit = await guest.exited;
  return { received: messages[0]!, exit, pid: guest.pid }; // the worker posts once before it ends
}

/** Waits until the process is gone, or a zombie. False if it still runs after `withinMs`. */
export async function isGone(pid: number, withinMs: number): Promise<boolean> {
  for (let waited = 0; waited <= withinMs; waited += 20) {
    if (!runs(pid)) return true;
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  return false;
}

function runs(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return !isZombie(pid);
  } catch {
    return false;
  }
}
