/**
 * The channel carries commands from the judge to a guest, and frames back. It is a duplex socket, which the main thread
 * owns (this file) and lends to the judge's thread (`worker-channel.ts`). The guest's end is in `guest-channel.ts`.
 *
 * There are two transports. With `socket`, the judge's thread uses the socket directly, as a blocking file descriptor.
 * With `ring`, it reads from a ring in shared memory that the main thread fills.
 */
import type { Socket } from 'node:net';
import { createRing, RingWriter } from './ring.ts';
import type { GuestStatus } from './status.ts';
import type { Transport } from './worker-channel.ts';

export interface MainChannel {
  readonly status: GuestStatus;
  readonly transport: Transport;
  /** Resolves when the reader can get everything that the guest wrote. */
  readonly drained: Promise<unknown>;
  readonly closed: Promise<unknown>;
  /** Sends a command from the main thread. Only allowed while the channel is not lent. */
  send(command: object): void;
  /** Hands the channel to the judge's thread. */
  lend(): void;
  /** Call it when the reader has freed space in the ring. */
  resume(): void;
  /** Closes the channel. Call it when its user has finished. */
  close(): void;
  /** For a killed guest: closes the channel as soon as the judge's thread no longer uses it. */
  abandon(): void;
}

export function openMainChannel(
  socket: Socket,
  status: GuestStatus,
  wanted: 'socket' | 'ring' | undefined,
): MainChannel {
  socket.on('error', () => {}); // EPIPE, ECONNRESET: the exit status is more informative
  const closed = new Promise<void>((resolve) => void socket.once('close', resolve));
  const fd = wanted === 'ring' ? undefined : blockingFd(socket);
  return fd === undefined ? ringChannel(socket, status, closed) : socketChannel(socket, fd, status, closed);
}

/** Fields of a stream handle that Node has had since 0.12 but does not document. Without them, the ring is used. */
interface StreamHandle {
  readonly fd?: number;
  readStop?(): number;
  setBlocking?(yes: boolean): number;
}

/** Call it in the same turn as `spawn`, before the event loop can read a byte. */
function blockingFd(socket: Socket): number | undefined {
  const { _handle: handle } = socket as Socket & { readonly _handle?: StreamHandle };
  if (process.platform === 'win32' || handle?.fd === undefined || handle.fd < 0) return undefined;
  if (handle.readStop?.() !== 0 || handle.setBlocking?.(true) !== 0) return undefined;
  return handle.fd;
}

/**
 * The delay between attempts to take the channel back. Short, because a reader returns as soon as its guest is killed.
 */
const revokeAgainMs = 5;

function socketChannel(socket: Socket, fd: number, status: GuestStatus, closed: Promise<unknown>): MainChannel {
  let lent = false;

  function close(): void {
    status.revoke();
    socket.destroy();
  }

  /** Never closes the descriptor while the judge's thread uses it: its number could be reused for another guest. */
  function abandon(): void {
    if (!lent || status.revoke()) close();
    else setTimeout(abandon, revokeAgainMs);
  }

  return {
    status,
    transport: { kind: 'socket', fd },
    drained: Promise.resolve(),
    closed,
    send(command) {
      // Commands from two writers would interleave, and a failed write would close the descriptor.
      if (lent) throw new Error('the channel is lent to a worker, so only that worker may send commands');
      write(socket, command);
    },
    lend() {
      lent = true;
    },
    resume() {},
    close,
    abandon,
  };
}

/** When the ring is full, the main thread stops reading, the socket fills, and then the guest waits. */
function ringChannel(socket: Socket, status: GuestStatus, closed: Promise<unknown>): MainChannel {
  const ring = createRing();
  const writer = new RingWriter(ring);
  /** Bytes that did not fit into the ring. */
  let rest: Buffer | undefined;
  let open = true;

  function put(chunk: Buffer): void {
    rest = pushAll(writer, chunk);
    if (rest === undefined) socket.resume();
    else socket.pause();
  }

  function close(): void {
    open = false;
    rest = undefined;
    socket.destroy();
  }

  socket.on('data', (chunk: Buffer) => {
    status.count(chunk.length);
    if (open) put(chunk);
  });
  return {
    status,
    transport: { kind: 'ring', ring },
    drained: closed.then(() => writer.close()),
    closed,
    send: (command) => write(socket, command),
    lend() {},
    resume() {
      if (rest !== undefined) put(rest);
    },
    close,
    abandon: close,
  };
}

function write(socket: Socket, command: object): void {
  if (socket.writable) socket.write(`${JSON.stringify(command)}\n`);
}

/** Returns undefined if everything fits. Otherwise it requests a wake-up and returns the remaining bytes. */
function pushAll(ring: RingWriter, chunk: Buffer): Buffer | undefined {
  let left = chunk.subarray(ring.push(chunk));
  if (left.length === 0) return undefined;
  ring.requestSpace();
  left = left.subarray(ring.push(left));
  return left.length === 0 ? undefined : left;
}
