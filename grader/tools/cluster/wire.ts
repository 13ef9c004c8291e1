/**
 * TCP connections to a node, from its peers and from gateways. A frame is a 32-bit length and that many bytes of JSON.
 * The first frame is a `Hello`, and the node answers it with `null` or with its reason for refusing. With a secret, the
 * connection uses TLS with a pre-shared key, which authenticates both ends.
 */
import { connect, createServer, type Server, type Socket } from 'node:net';
import type { Json, NodeId } from '#contract';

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

export interface Hello {
  readonly cluster: string;
  /** null: a gateway. */
  readonly from: NodeId | null;
  readonly to: NodeId;
}

/** What a node sends to a gateway. */
export type Report = { readonly output: Json } | { readonly status: Json };

/** In bytes. A snapshot travels as one message. */
export const FRAME_MAX = 64 << 20;
const HELLO_MAX = 1024;
const HELLO_MS = 5000;
/** In bytes. Frames for a receiver that is this far behind are dropped, as a congested network would drop them. */
const BACKLOG_MAX = 8 << 20;

export class Connection {
  private readonly socket: Socket;
  private chunks: Buffer[] = [];
  private buffered = 0;
  /** How many bytes must be buffered before another frame can be complete. */
  private needed = 4;
  private limit = HELLO_MAX;
  private unsent: string[] = [];
  private unsentSize = 0;
  private readonly helloTimer = setTimeout(() => this.close(`did not respond within ${HELLO_MS / 1000} s`), HELLO_MS);
  private problem: string | undefined;
  onFrame: (frame: unknown) => void = () => {};

  /** `onClose` receives what the other end did wrong, such as "sent …", if anything. */
  constructor(socket: Socket, onClose: (problem: string | undefined) => void) {
    this.socket = socket.setNoDelay(true).setKeepAlive(true, 1000);
    socket.on('data', (chunk) => this.receive(chunk));
    socket.on('error', () => {}); // 'close' follows
    socket.on('close', () => {
      clearTimeout(this.helloTimer);
      onClose(this.problem);
    });
  }

  /** The greeting is over: frames may be large from now on. */
  accept(): void {
    clearTimeout(this.helloTimer);
    this.limit = FRAME_MAX;
  }

  /** Queues a frame until `flush`. */
  send(value: unknown): void {
    if (this.socket.writableLength + this.unsentSize > BACKLOG_MAX) return;
    const json = JSON.stringify(value);
    this.unsent.push(json);
    this.unsentSize += json.length;
  }

  flush(): void {
    if (this.unsent.length === 0) return;
    const bytes = Buffer.allocUnsafe(this.unsent.reduce((sum, json) => sum + 4 + Buffer.byteLength(json), 0));
    let at = 0;
    for (const json of this.unsent) {
      const length = bytes.write(json, at + 4);
      at = bytes.writeUInt32BE(length, at) + length;
    }
    [this.unsent, this.unsentSize] = [[], 0];
    this.socket.write(bytes);
  }

  close(problem?: string): void {
    this.problem ??= problem;
    this.socket.destroy();
  }

  private receive(chunk: Buffer): void {
    this.chunks.push(chunk);
    this.buffered += chunk.length;
    if (this.buffered < this.needed) return;
    let bytes = this.chunks.length === 1 ? chunk : Buffer.concat(this.chunks);
    while (!this.socket.destroyed) {
      this.needed = 4 + (bytes.length < 4 ? 0 : bytes.readUInt32BE(0));
      if (this.needed - 4 > this.limit)
        return this.close(
          this.limit === HELLO_MAX ? 'does not speak this protocol' : `sent more than ${FRAME_MAX >> 20} MiB at once`,
        );
      if (bytes.length < this.needed) break;
      let frame: unknown;
      try {
        frame = JSON.parse(bytes.toString('utf8', 4, this.needed));
      } catch {
        return this.close('sent something that is not JSON');
      }
      bytes = bytes.subarray(this.needed);
      this.onFrame(frame);
    }
    [this.chunks, this.buffered] = [bytes.length === 0 ? [] : [bytes], bytes.length];
  }
}

/** Loaded on demand, since a cluster on one machine starts faster without it. */
const tls = () => process.getBuiltinModule('node:tls');

/** TLS 1.3 would also accept a certificate in place of the key. */
const pskOnly = { ciphers: 'ECDHE-PSK-CHACHA20-POLY1305', maxVersion: 'TLSv1.2' } as const;
const keyOf = (secret: string) => process.getBuiltinModule('node:crypto').createHash('sha256').update(secret).digest();

/** Frames may be sent immediately. `onFrame` receives those that follow the greeting. */
export function dial(
  { host, port }: Address,
  { cluster, secret }: Credentials,
  route: Omit<Hello, 'cluster'>,
  onFrame: (frame: unknown) => void,
  onClose: (problem: string | undefined) => void,
): Connection {
  const socket =
    secret === undefined
      ? connect(port, host)
      : tls().connect(port, host, {
          ...pskOnly,
          pskCallback: () => ({ psk: keyOf(secret), identity: 'lockstep' }),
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
    onClose(problem ?? (isInHandshake ? 'broke off the handshake: check that it has the same secret' : undefined)),
  );
  connection.onFrame = (refusal) => {
    if (refusal !== null) return connection.close(`refused the connection: ${String(JSON.stringify(refusal))}`);
    connection.accept();
    connection.onFrame = onFrame;
  };
  connection.send({ cluster, ...route } satisfies Hello);
  connection.flush();
  return connection;
}

/** A server that is not listening yet. `onStranger` is called for a connection that does not know the secret. */
export function serverFor({ secret }: Credentials, onSocket: (socket: Socket) => void, onStranger: () => void): Server {
  if (secret === undefined) return createServer(onSocket);
  return tls()
    .createServer({ ...pskOnly, pskCallback: () => keyOf(secret), handshakeTimeout: HELLO_MS }, onSocket)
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
    server.listen(port, host, () => resolve((server.address() as Address & { address: string; family: string }).port));
  });
