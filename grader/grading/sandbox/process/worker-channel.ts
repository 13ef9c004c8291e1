/**
 * The judge's end of the channel, in a worker thread. It sends commands to a guest and reads its frames.
 *
 * Where the platform allows it, the worker reads and writes the guest's socket directly. A round trip then takes two
 * system calls and bypasses the main thread (25 µs instead of 90, and four times the throughput). Elsewhere (Windows),
 * the main thread copies the guest's bytes into a ring and forwards the commands.
 */
import { readSync, writeSync } from 'node:fs';
import type { MessagePort } from 'node:worker_threads';
import { type ByteSource, FrameSource } from './frames.ts';
import { RingReader } from './ring.ts';
import { GuestStatus } from './status.ts';

export type Transport =
  /** A blocking descriptor. The main thread keeps it open until the port closes or `revoke` succeeds. */
  { readonly kind: 'socket'; readonly fd: number } | { readonly kind: 'ring'; readonly ring: SharedArrayBuffer };

/** Sent to the worker in `workerData` or in a message, with `port` in the transfer list. */
export interface ChannelData {
  readonly transport: Transport;
  readonly status: SharedArrayBuffer;
  readonly port: MessagePort;
}

/** A command for the guest, or null to signal that the ring has space again. */
export type ChannelMessage = object | null;

export interface WorkerChannel {
  /** A single command never blocks, but a backlog of unread commands does. */
  send(command: object): void;
  readonly frames: FrameSource;
  /** Ends sending and reading. Also happens when `GuestGone` is thrown and when the worker ends. */
  close(): void;
}

export function openWorkerChannel(data: ChannelData): WorkerChannel {
  const status = new GuestStatus(data.status);
  const { transport, port } = data;
  const io = transport.kind === 'socket' ? overSocket(transport.fd, status) : overRing(transport.ring, port);
  let open = true;
  const close = () => {
    open = false;
    port.close();
  };
  /** Marks the call as waiting for the guest. Returns 0 if there is no guest to wait for. */
  const wait = (call: () => number): number => {
    if (!open || !status.enter()) return 0;
    try {
      return call();
    } finally {
      status.leave();
    }
  };
  const source: ByteSource = {
    read: (target) => wait(() => io.read(target)),
    exitKind() {
      close(); // everything has been read: the main thread may close the channel
      return status.waitForExit();
    },
  };
  return { frames: new FrameSource(source), send: (command) => void wait(() => io.send(command)), close };
}

interface TransportIo {
  read(target: Uint8Array): number;
  send(command: object): number;
}

function overSocket(fd: number, status: GuestStatus): TransportIo {
  return {
    read(target) {
      const count = orWhenGone(() => readSync(fd, target, 0, target.length, null));
      status.count(count);
      return count;
    },
    send(command) {
      const bytes = Buffer.from(`${JSON.stringify(command)}\n`);
      let at = 0;
      while (at < bytes.length) {
        const count = orWhenGone(() => writeSync(fd, bytes, at));
        if (count === 0) break; // the guest is gone: the next read reports it
        at += count;
      }
      return at;
    },
  };
}

/** Returns 0 if the guest's end is closed, whichever error the platform throws. */
function orWhenGone(call: () => number): number {
  for (;;) {
    try {
      return call();
    } catch (error) {
      const code = (error as NodeJS.ErrnoException).code;
      if (code === 'EPIPE' || code === 'ECONNRESET') return 0;
      if (code !== 'EINTR') throw error;
    }
  }
}

function overRing(memory: SharedArrayBuffer, port: MessagePort): TransportIo {
  const post = (message: ChannelMessage) => port.postMessage(message);
  const ring = new RingReader(memory, () => post(null));
  return {
    read: (target) => ring.read(target),
    send(command) {
      post(command);
      return 1;
    },
  };
}
