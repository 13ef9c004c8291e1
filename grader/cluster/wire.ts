/**
 * TCP connections to a node, from its peers and from gateways. A frame is a 32-bit length and that many bytes of JSON.
 * The first frame is a `Hello`, and the node answers it with a `Welcome` or with its reason for refusing. With a
 * secret, the connection uses TLS with a pre-shared key, which authenticates both ends.
 */
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import type { Json, NodeId } from '#contract';
import type { StoredWrite } from '../engine/simulator/standalone.ts';
import type { Position } from './node/wal.ts';

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** What the members of one cluster have in common. */
export interface Credentials {
  /** Identifies the cluster, so that two clusters never mix. */
  readonly cluster: string;
  readonly secret: string | undefined;
}

/** Each end of a connection between peers says where it last saw the other's log, if it has met the other before. */
export interface Welcome {
  readonly remembers?: Position | undefined;
}

export interface Hello extends Welcome {
  readonly cluster: string;
  /** null: a gateway or a launcher. */
  readonly from: NodeId | null;
  readonly to: NodeId;
}

/** What a node sends to a peer. `amnesia`: its log lacks what the peer remembers, so it is about to stop. */
export type PeerFrame = { readonly message: Json } | { readonly position: Position } | { readonly amnesia: true };

/** What a launcher or a gateway sends to a node. `replacing` asks for a `Donation`. */
export type ClientFrame = { readonly request: Json } | { readonly replacing: NodeId; readonly wantsStorage: boolean };

/** What a node sends to a launcher or a gateway. */
export type Report = { readonly output: Json } | { readonly status: Json } | { readonly donation: Donation };

/** What a node contributes to the new log of a peer that is being replaced. */
export interface Donation extends Welcome {
  readonly status: Json;
  /** Whether the peer is still connected to it. */
  readonly isConnected: boolean;
  /** Its whole storage, or nothing if that was not wanted. */
  readonly writes: readonly StoredWrite[];
}

/** Undefined if the value is not a valid position. */
export function positionIn(value: unknown): Position | undefined {
  const { boot, nth, records } = Object(value);
  const isValid = typeof boot === 'string' && /^[\da-f]{12}$/.test(boot) && [nth, records].every(Number.isSafeInteger);
  return isValid ? { boot, nth, records } : undefined;
}

/** In bytes. A snapshot travels as one message. */
export const FRAME_MAX = 64 << 20;
/** The size of the length that starts each frame. */
const PREFIX_BYTES = 4;
/** An empty frame. */
const PING = Buffer.alloc(PREFIX_BYTES);
const HELLO_MAX = 1024;
/** How long the other end may be silent during the greeting, or at any time if it may be on another machine. */
const SILENCE_MS = 5000;
/** In bytes. Frames for a receiver that is this far behind are dropped, as a congested network would drop them. */
const BACKLOG_MAX = 8 << 20;

export class Connection {
  private readonly socket: Socket;
  private chunks: Buffer[] = [];
  private buffered = 0;
  /** How many bytes must be buffered before another frame can be complete. */
  private needed = PREFIX_BYTES;
  private unsent: string[] = [];
  private unsentSize = 0;
  private isAccepted = false;
  private readonly watchdog = setTimeout(() => this.close(`did not respond within ${SILENCE_MS / 1000} s`), SILENCE_MS);
  private pings: NodeJS.Timeout | undefined;
  private problem: string | undefined;
  onFrame: (frame: unknown) => void = () => {};

  /** `onClose` receives what the other end did wrong, such as "sent …", if anything. */
  constructor(socket: Socket, onClose: (problem: string | undefined) => void) {
    this.socket = socket.setNoDelay(true);
    socket.on('data', (chunk) => this.receive(chunk));
    socket.on('error', () => {}); // 'close' follows
    socket.on('close', () => {
      clearTimeout(this.watchdog);
      clearInterval(this.pings);
      onClose(this.problem);
    });
  }

  /** Sends this side's part of the greeting, ahead of all queued frames. */
  greet(value: Hello | Welcome | PeerFrame | string): void {
    this.write([JSON.stringify(value)]);
  }

  /** The greeting is over: queued frames leave, and frames may be large from now on. */
  accept(): void {
    this.isAccepted = true;
    this.flush();
    // After a laptop has lost its network for a while, TCP may wait for minutes before it tries again.
    if ('encrypted' in this.socket) this.pings = setInterval(() => this.socket.write(PING), SILENCE_MS / 5);
    else clearTimeout(this.watchdog);
  }

  /** Queues a frame until `flush`. Returns false if the value is too large for a frame. */
  send(value: unknown): boolean {
    if (this.socket.writableLength + this.unsentSize > BACKLOG_MAX) return true;
    const json = JSON.stringify(value);
    // A code unit takes at most three bytes in UTF-8, so most frames need not be measured.
    if (3 * json.length > FRAME_MAX && Buffer.byteLength(json) > FRAME_MAX) return false;
    this.unsent.push(json);
    this.unsentSize += json.length;
    return true;
  }

  flush(): void {
    if (this.unsent.length === 0 || !this.isAccepted) return;
    this.write(this.unsent);
    this.unsent = [];
    this.unsentSize = 0;
  }

  close(problem?: string): void {
    this.problem ??= problem;
    this.socket.destroy();
  }

  private write(frames: readonly string[]): void {
    const bytes = Buffer.allocUnsafe(frames.reduce((sum, json) => sum + PREFIX_BYTES + Buffer.byteLength(json), 0));
    let at = 0;
    for (const json of frames) {
      const length = bytes.write(json, at + PREFIX_BYTES);
      at = bytes.writeUInt32BE(length, at) + length;
    }
    this.socket.write(bytes);
  }

  private receive(chunk: Buffer): void {
    if (this.pings !== undefined) this.watchdog.refresh();
    this.chunks.push(chunk);
    this.buffered += chunk.length;
    if (this.buffered < this.needed) return;
    let bytes = this.chunks.length === 1 ? chunk : Buffer.concat(this.chunks);
    while (!this.socket.destroyed) {
      const length = bytes.length < PREFIX_BYTES ? 0 : bytes.readUInt32BE(0);
      this.needed = PREFIX_BYTES + length;
      if (length > (this.isAccepted ? FRAME_MAX : HELLO_MAX))
        return this.close(
          this.isAccepted ? `sent more than ${FRAME_MAX >> 20} MiB at once` : 'does not speak this protocol',
        );
      if (bytes.length < this.needed) break;
      const json = bytes.toString('utf8', PREFIX_BYTES, this.needed);
      bytes = bytes.subarray(this.needed);
      if (json === '') continue;
      let frame: unknown;
      try {
        frame = JSON.parse(json);
      } catch {
        return this.close('sent something that is not JSON');
      }
      this.onFrame(frame);
    }
    this.chunks = bytes.length === 0 ? [] : [bytes];
    this.buffered = bytes.length;
  }
}

/** Loaded on demand, since a cluster on one machine starts faster without it. */
const tls = () => process.getBuiltinModule('node:tls');

/** TLS 1.3 would also accept a certificate in place of the key. */
const pskOnly = { ciphers: 'ECDHE-PSK-CHACHA20-POLY1305', maxVersion: 'TLSv1.2' } as const;
const preSharedKey = (secret: string) =>
  process.getBuiltinModule('node:crypto').createHash('sha256').update(secret).digest();

interface Listeners {
  /** Returns whether to go on. Default: true. */
  readonly onWelcome?: (welcome: Welcome) => boolean;
  /** Receives the frames that follow the greeting. */
  readonly onFrame?: (frame: unknown) => void;
  readonly onClose: (problem: string | undefined) => void;
}

/** Frames may be queued immediately. They leave after the greeting. */
export function dial(
  { host, port }: Address,
  { cluster, secret }: Credentials,
  hello: Omit<Hello, 'cluster'>,
  { onWelcome = () => true, onFrame = () => {}, onClose }: Listeners,
): Connection {
  const socket =
    secret === undefined
      ? connect(port, host)
      : tls().connect(port, host, {
          ...pskOnly,
          pskCallback: () => ({ psk: preSharedKey(secret), identity: 'lockstep' }),
          checkServerIdentity: () => undefined, // there is no certificate: knowing the key is the proof
        });
  let isInHandshake = false;
  socket.on('connect', () => {
    isInHandshake = secret !== undefined;
  });
  socket.on('secureConnect', () => {
    isInHandshake = false;
  });
  const connection = new Connection(socket, (problem) =>
    onClose(problem ?? (isInHandshake ? 'aborted the handshake: check that it has the same secret' : undefined)),
  );
  connection.onFrame = (answer) => {
    if (typeof answer !== 'object' || answer === null)
      return connection.close(`refused the connection: ${String(JSON.stringify(answer))}`);
    if (!onWelcome(answer)) return;
    connection.accept();
    connection.onFrame = onFrame;
  };
  connection.greet({ cluster, ...hello });
  return connection;
}

/** A server that is not listening yet. `onStranger` is called for a connection that does not know the secret. */
export function serverFor({ secret }: Credentials, onSocket: (socket: Socket) => void, onStranger: () => void): Server {
  if (secret === undefined) return createServer(onSocket);
  return tls()
    .createServer({ ...pskOnly, pskCallback: () => preSharedKey(secret), handshakeTimeout: SILENCE_MS }, onSocket)
    .on('tlsClientError', ({ code }: NodeJS.ErrnoException, socket) => {
      socket.destroy();
      if (code?.startsWith('ERR_SSL')) onStranger();
    });
}

/** Resolves to the port. Rejects with a sentence for the user, which lacks the advice on choosing another port. */
export const listen = (server: Server, { host, port }: Address): Promise<number> =>
  new Promise((resolve, reject) => {
    const reasons: Record<string, string> = {
      EADDRINUSE: 'another program is using that port',
      EACCES: 'that port is reserved',
      EADDRNOTAVAIL: 'that is not an address of this machine',
    };
    // The listener stays: an error in accepting one connection must not end the process.
    server.on('error', ({ code = 'unknown error' }: NodeJS.ErrnoException) =>
      reject(new Error(`cannot listen on ${host}:${port}: ${reasons[code] ?? code}.`)),
    );
    server.listen(port, host, () => resolve((server.address() as AddressInfo).port)); // it listens on TCP
  });
