/** A node's connections. It checks everything that arrives against the lab's schemas before the program sees it. */
import type { Server, Socket } from 'node:net';
import type { Json, NodeId } from '#contract';
import { type CallKind, type Codec, MESSAGE, REFUSED, REQUEST, typeOf } from '#engine';
import type { Network, NodeSetup } from '../control.ts';
import { Connection, dial, FRAME_MAX, type Hello, type Report, serverFor } from '../wire.ts';
import type { Outgoing } from './runtime.ts';

/** After a connection to a peer has failed, messages for it are dropped for this long. */
const REDIAL_MS = 50;
const CONNECTIONS_MAX = 256;

interface Handlers {
  readonly message: Codec;
  readonly request: Codec;
  readonly deliver: (kind: CallKind, subject: Json, from?: number) => void;
  readonly notice: (text: string) => void;
}

export class Sockets {
  readonly server: Server;
  private readonly setup: NodeSetup;
  private readonly handlers: Handlers;
  private readonly ids: readonly NodeId[];
  private network: Omit<Network, 'kind'> = { addresses: {}, blocked: [] };
  private readonly peers = new Map<NodeId, Connection>();
  private readonly failedAt = new Map<NodeId, number>();
  private readonly gateways = new Set<Connection>();
  private status: Report | undefined;

  constructor(setup: NodeSetup, handlers: Handlers) {
    this.setup = setup;
    this.handlers = handlers;
    this.ids = setup.nodes.map(({ id }) => id);
    const onStranger = () => handlers.notice('refused a connection that does not have the same secret.');
    this.server = serverFor(setup, (socket) => this.accept(socket), onStranger);
    this.server.maxConnections = CONNECTIONS_MAX;
  }

  reconfigure(network: Network): void {
    this.network = network;
    this.failedAt.clear();
  }

  release(effects: readonly Outgoing[]): void {
    if (effects.length === 0) return;
    for (const effect of effects) {
      if (effect.kind === 'send') this.send(effect.to, effect.message);
      else if (effect.kind === 'status') this.report({ status: effect.value });
      else if (!this.setup.unsent.includes(typeOf(effect.value))) this.report({ output: effect.value });
    }
    for (const connection of [...this.peers.values(), ...this.gateways]) connection.flush();
  }

  private report(report: Report): void {
    if ('status' in report) this.status = report;
    for (const gateway of this.gateways) this.transmit(gateway, report);
  }

  private transmit(connection: Connection | undefined, value: unknown): void {
    if (connection?.send(value) === false)
      this.handlers.notice(`dropped a message or reply of over ${FRAME_MAX >> 20} MiB. The store has grown too large.`);
  }

  private send(place: number, message: Json): void {
    const to = this.ids[place] as NodeId; // the port has checked it
    if (to === this.setup.self) return void setImmediate(() => this.handlers.deliver(MESSAGE, message, place));
    if (!this.network.blocked.includes(to)) this.transmit(this.peers.get(to) ?? this.connect(to), message);
  }

  private connect(to: NodeId): Connection | undefined {
    const address = this.network.addresses[to];
    if (address === undefined || performance.now() < (this.failedAt.get(to) ?? -REDIAL_MS) + REDIAL_MS) return;
    const onClose = () => {
      this.peers.delete(to);
      this.failedAt.set(to, performance.now());
    };
    const connection = dial(address, this.setup, { from: this.setup.self, to }, () => {}, onClose);
    this.peers.set(to, connection);
    return connection;
  }

  private accept(socket: Socket): void {
    let name = `a client at ${socket.remoteAddress}`;
    const connection = new Connection(socket, (problem) => {
      this.gateways.delete(connection);
      if (problem !== undefined) this.handlers.notice(`disconnected ${name}, which ${problem}.`);
    });
    connection.onFrame = (frame) => {
      const { from, ...hello } = (frame ?? {}) as Hello; // `refusalOf` checks it
      const refusal = this.refusalOf({ from, ...hello });
      connection.send(refusal);
      connection.flush();
      if (refusal !== null) return connection.close(`was refused: ${refusal}`);
      connection.accept();
      name = from ?? name;
      connection.onFrame = (value) => this.receive(connection, from, value);
      if (from !== null) return;
      this.gateways.add(connection);
      if (this.status !== undefined) connection.send(this.status);
      connection.flush();
    };
  }

  private refusalOf({ cluster, from, to }: Hello): string | null {
    if (cluster !== this.setup.cluster) return 'the two ends belong to different clusters';
    if (to !== this.setup.self) return `this is the address of ${this.setup.self}`;
    return from === null || (from !== to && this.ids.includes(from)) ? null : 'the sender is not a peer';
  }

  private receive(connection: Connection, from: NodeId | null, value: unknown): void {
    const { message, request, deliver } = this.handlers;
    const codec = from === null ? request : message;
    const checked = codec.copy(value);
    if (checked === REFUSED) connection.close(`sent an invalid value: ${codec.refusal(value)}`);
    else if (from === null) deliver(REQUEST, checked);
    else if (!this.network.blocked.includes(from)) deliver(MESSAGE, checked, this.ids.indexOf(from));
  }
}
