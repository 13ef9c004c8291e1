/**
 * A node's connections. It checks everything that arrives against the lab's schemas before the program sees it.
 *
 * It also keeps out a node with **amnesia**: one whose log lacks something that it once had. Nodes tell all their peers
 * the position of their logs. In the greeting, each end is told the position that the other remembers, and no message
 * passes unless both logs contain it.
 */
import type { Server, Socket } from 'node:net';
import type { Json, NodeId } from '#contract';
import { type Codec, REFUSED } from '../../engine/base/codec.ts';
import { inOriginalOrder } from '../../engine/base/key-order.ts';
import { type CallKind, MESSAGE, REQUEST } from '../../engine/simulator/effects.ts';
import { typeOf } from '../../engine/trace/short.ts';
import type { Network, NodeSetup } from '../control.ts';
import {
  Connection,
  type Donation,
  dial,
  FRAME_MAX,
  type Hello,
  type PeerFrame,
  positionIn,
  type Report,
  serverFor,
  type Welcome,
} from '../wire.ts';
import type { Outgoing } from './runtime.ts';
import type { Position, Wal } from './wal.ts';

/** After a connection to a peer has failed, messages for it are dropped for this long. */
const REDIAL_MS = 50;
const CONNECTIONS_MAX = 256;
/** How long after its last request a client gets the replies of a store. */
const LISTENING_MS = 10_000;

const AMNESIA = 'it has lost some of its data';

interface Handlers {
  readonly message: Codec;
  readonly request: Codec;
  readonly wal: Pick<Wal, 'synced' | 'contains' | 'positionOf'>;
  readonly deliver: (kind: CallKind, subject: Json, from?: number) => void;
  readonly remember: (peer: NodeId, position: Position) => void;
  /** This peer has seen more of the node's log than it contains now. The node must stop. */
  readonly onAmnesia: (witness: NodeId, position: Position) => void;
  readonly donate: (wantsStorage: boolean) => Promise<Pick<Donation, 'status' | 'writes'>>;
  readonly notice: (text: string) => void;
}

/** The connection on which a node sends to a peer. */
interface Peer {
  readonly connection: Connection;
  /** Resolves when the greeting has ended, one way or another. */
  readonly greeting: Promise<void>;
  isWelcome: boolean;
  /** The latest position that was sent on it. */
  told?: Position;
}

export class Sockets {
  readonly server: Server;
  private readonly setup: NodeSetup;
  private readonly handlers: Handlers;
  private readonly ids: readonly NodeId[];
  private network: Omit<Network, 'kind'> = { addresses: {}, blocked: [], paused: [] };
  private readonly peers = new Map<NodeId, Peer>();
  private readonly failedAt = new Map<NodeId, number>();
  /** The launchers and gateways, and when each last sent a request. */
  private readonly clients = new Map<Connection, number>();
  private status: Report | undefined;
  private state: 'joining' | 'member' | 'refused' = 'joining';

  constructor(setup: NodeSetup, handlers: Handlers) {
    this.setup = setup;
    this.handlers = handlers;
    this.ids = setup.nodes.map(({ id }) => id);
    const onStranger = () => handlers.notice('refused a connection that does not have the same secret.');
    this.server = serverFor(setup, (socket) => this.accept(socket), onStranger);
    this.server.maxConnections = CONNECTIONS_MAX;
  }

  /** Connects to all peers, so that even those that exchange no messages remember each other. */
  reconfigure(network: Network): void {
    this.network = network;
    this.failedAt.clear();
    for (const id of this.ids) if (id !== this.setup.self) this.peer(id);
  }

  /** Waits for every peer that can answer, and resolves to whether the node may boot. */
  async join(): Promise<boolean> {
    const awake = [...this.peers].filter(([id]) => !this.network.paused.includes(id));
    await Promise.all(awake.map(([, { greeting }]) => greeting));
    if (this.state === 'refused') return false;
    this.state = 'member';
    for (const peer of this.peers.values()) this.tellPosition(peer);
    this.flush();
    return true;
  }

  reaches(peer: NodeId): boolean {
    return this.peers.get(peer)?.isWelcome === true && !this.network.blocked.includes(peer);
  }

  release(effects: readonly Outgoing[]): void {
    if (effects.length === 0 || this.state === 'refused') return;
    const since = this.setup.repliesOnly ? performance.now() - LISTENING_MS : Number.NEGATIVE_INFINITY;
    const listeners = [...this.clients].filter(([, askedAt]) => askedAt >= since).map(([client]) => client);
    for (const effect of effects) {
      if (effect.kind === 'send') this.send(effect.to, effect.message);
      else if (effect.kind === 'status') this.reportStatus(effect.value);
      else if (!this.setup.unsent.includes(typeOf(effect.value)))
        for (const client of listeners) this.transmit(client, { output: effect.value });
    }
    this.flush();
  }

  private flush(): void {
    for (const { connection } of this.peers.values()) connection.flush();
    for (const client of this.clients.keys()) client.flush();
  }

  private reportStatus(status: Json): void {
    this.status = { status };
    for (const client of this.clients.keys()) this.transmit(client, this.status);
  }

  private transmit(connection: Connection, frame: PeerFrame | Report): void {
    if (!connection.send(frame))
      this.handlers.notice(`dropped a message or reply of over ${FRAME_MAX >> 20} MiB. The store has grown too large.`);
  }

  private send(place: number, message: Json): void {
    const to = this.ids[place] as NodeId; // the program's `send` accepts only known nodes
    if (to === this.setup.self) return void setImmediate(() => this.handlers.deliver(MESSAGE, message, place));
    const peer = this.network.blocked.includes(to) ? undefined : this.peer(to);
    if (peer === undefined) return;
    this.tellPosition(peer);
    this.transmit(peer.connection, { message: inOriginalOrder(message) });
  }

  /** A node that may still be refused tells nobody, or its peers would refuse its real log afterwards. */
  private tellPosition(peer: Peer): void {
    const { synced } = this.handlers.wal;
    if (this.state !== 'member' || peer.told === synced) return;
    peer.told = synced;
    this.transmit(peer.connection, { position: synced });
  }

  /** Connects if necessary. Undefined if that is pointless at the moment. */
  private peer(id: NodeId): Peer | undefined {
    const existing = this.peers.get(id);
    const address = this.network.addresses[id];
    if (existing !== undefined || address === undefined) return existing;
    const failedAt = this.failedAt.get(id);
    if (failedAt !== undefined && performance.now() < failedAt + REDIAL_MS) return undefined;
    let endGreeting = () => {};
    const greeting = new Promise<void>((resolve) => {
      endGreeting = resolve;
    });
    const hello = { from: this.setup.self, to: id, remembers: this.handlers.wal.positionOf(id) };
    const connection = dial(address, this.setup, hello, {
      onWelcome: (welcome) => {
        peer.isWelcome = this.isIntact(id, welcome, () => connection.greet({ amnesia: true }));
        endGreeting();
        return peer.isWelcome;
      },
      onClose: (problem) => {
        this.peers.delete(id);
        this.failedAt.set(id, performance.now());
        if (problem?.includes(AMNESIA)) this.noticeAmnesia(id);
        endGreeting();
      },
    });
    const peer: Peer = { connection, greeting, isWelcome: false };
    this.peers.set(id, peer);
    this.tellPosition(peer);
    return peer;
  }

  /** Whether the log contains what this peer remembers. If not, it calls `tellPeer`, and the node stops. */
  private isIntact(peer: NodeId, { remembers }: Welcome, tellPeer: () => void): boolean {
    const position = positionIn(remembers);
    if (position !== undefined && !this.handlers.wal.contains(position)) {
      tellPeer();
      this.state = 'refused';
      this.handlers.onAmnesia(peer, position);
    }
    return this.state !== 'refused';
  }

  private noticeAmnesia(peer: NodeId): void {
    this.handlers.notice(`refused ${peer}, because ${AMNESIA}.`);
  }

  private accept(socket: Socket): void {
    let name = `a client at ${socket.remoteAddress}`;
    const connection = new Connection(socket, (problem) => {
      this.clients.delete(connection);
      if (problem !== undefined) this.handlers.notice(`disconnected ${name}, which ${problem}.`);
    });
    connection.onFrame = (frame) => {
      const hello: Hello = Object(frame); // `refusalOf` checks it
      const { from } = hello;
      const refusal = this.refusalOf(hello);
      if (refusal !== undefined) {
        connection.greet(refusal);
        return connection.close(`was refused: ${refusal}`);
      }
      name = from ?? name;
      if (from === null) this.acceptClient(connection);
      else if (this.isIntact(from, hello, () => connection.greet(AMNESIA))) this.acceptPeer(connection, from);
      else connection.close();
    };
  }

  private refusalOf({ cluster, from, to }: Hello): string | undefined {
    if (cluster !== this.setup.cluster) return 'the two ends belong to different clusters';
    if (to !== this.setup.self) return `this is the address of ${this.setup.self}`;
    return from === null || (from !== to && this.ids.includes(from)) ? undefined : 'the sender is not a peer';
  }

  private acceptPeer(connection: Connection, from: NodeId): void {
    const { message: codec, wal, deliver, remember } = this.handlers;
    const place = this.ids.indexOf(from);
    connection.greet({ remembers: wal.positionOf(from) });
    connection.accept();
    connection.onFrame = (frame) => {
      const { message, position, amnesia } = Object(frame);
      if (amnesia === true) return this.noticeAmnesia(from);
      const reported = position && positionIn(position);
      if (reported) return remember(from, reported);
      const checked = codec.copyWithOrder(message);
      if (checked === REFUSED) connection.close(`sent an invalid value: ${codec.refusal(message)}`);
      else if (!this.network.blocked.includes(from)) deliver(MESSAGE, checked, place);
    };
    // The peer may have started after this node, and must get to know it too.
    this.failedAt.delete(from);
    this.peer(from);
  }

  private acceptClient(connection: Connection): void {
    const { request: codec, wal, deliver, donate } = this.handlers;
    connection.greet({});
    if (this.status !== undefined) connection.send(this.status);
    connection.accept();
    this.clients.set(connection, Number.NEGATIVE_INFINITY);
    const sendDonation = async (replacing: NodeId, wantsStorage: boolean) => {
      const own = await donate(wantsStorage);
      const isConnected = this.peers.get(replacing)?.isWelcome === true;
      const donation = { ...own, isConnected, remembers: wal.positionOf(replacing) };
      this.transmit(connection, { donation });
      connection.flush();
    };
    connection.onFrame = (frame) => {
      const { request, replacing, wantsStorage } = Object(frame);
      if (this.ids.includes(replacing)) return void sendDonation(replacing, wantsStorage === true);
      const checked = codec.copy(request);
      if (checked === REFUSED) return connection.close(`sent an invalid value: ${codec.refusal(request)}`);
      this.clients.set(connection, performance.now());
      deliver(REQUEST, checked);
    };
  }
}
