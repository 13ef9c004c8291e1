import { Node, type NodeId } from '#figure';

export type ServerMessage =
  | { type: 'write'; key: string; offset: number }
  | { type: 'ack'; offset: number }
  | { type: 'sync' }
  | { type: 'snapshot'; data: string[] }
  | { type: 'ping' }
  | { type: 'pong'; master: NodeId }
  | { type: 'info' }
  | { type: 'infoReply'; offset: number }
  | { type: 'promote' }
  | { type: 'promoted' }
  | { type: 'replicaOf'; master: NodeId };

type Wait = { type: 'wait'; client: string; replicas: number };
type Request = { type: 'set'; client: string; key: string } | Wait;

/** `keys`: what this client has written, so that the rules can check it. */
export type Reply = { type: 'ok'; key: string } | { type: 'waited'; client: string; replicas: number; keys: string[] };

/** A master names itself as `master`. */
export type ServerStatus = { master: NodeId; data: string[] };

const WAIT_TIMEOUT_MS = 10;

/**
 * A Redis server whose offset counts writes. It has no values, disk, replication IDs or partial resynchronisation, and
 * handles one WAIT at a time.
 */
export class Server extends Node<ServerMessage, Request, Reply, { servers: NodeId[] }> {
  status: ServerStatus = { master: 'a', data: [] };
  /** The offset that each replica has acknowledged. */
  acked = new Map(this.self === 'a' ? this.options.servers.filter((id) => id !== 'a').map((id) => [id, 0]) : []);
  written = new Map<string, { offset: number; keys: string[] }>();
  waiting: Wait | undefined;

  override onRequest(request: Request) {
    if (this.status.master !== this.self) return;
    if (request.type === 'wait') {
      this.waiting = request;
      this.setTimer('timeout', WAIT_TIMEOUT_MS);
      this.maybeEndWait(request.replicas);
      return;
    }
    const { client, key } = request;
    const offset = this.status.data.push(key);
    this.written.set(client, { offset, keys: [...(this.written.get(client)?.keys ?? []), key] });
    this.output({ type: 'ok', key });
    for (const replica of this.acked.keys()) this.send(replica, { type: 'write', key, offset });
  }

  override onTimer() {
    this.maybeEndWait(0);
  }

  override onMessage(from: NodeId, message: ServerMessage) {
    const { status } = this;
    switch (message.type) {
      case 'write':
        if (from !== status.master) return;
        if (message.offset !== status.data.length + 1) return this.send(from, { type: 'sync' });
        return this.send(from, { type: 'ack', offset: status.data.push(message.key) });
      case 'ack':
        this.acked.set(from, message.offset);
        return this.maybeEndWait(this.waiting?.replicas ?? 0);
      case 'sync':
        this.acked.set(from, 0);
        return this.send(from, { type: 'snapshot', data: status.data });
      case 'snapshot':
        if (from !== status.master) return;
        status.data = message.data;
        return this.send(from, { type: 'ack', offset: status.data.length });
      case 'ping':
        return this.send(from, { type: 'pong', master: status.master });
      case 'info':
        return this.send(from, { type: 'infoReply', offset: status.data.length });
      case 'promote':
        status.master = this.self;
        return this.send(from, { type: 'promoted' });
      case 'replicaOf':
        status.master = message.master;
        this.acked.clear();
        return this.send(message.master, { type: 'sync' });
      default: // the rest is for sentinels
    }
  }

  maybeEndWait(needed: number) {
    if (this.waiting === undefined) return;
    const { client } = this.waiting;
    const { offset, keys } = this.written.get(client) ?? { offset: 0, keys: [] };
    const replicas = [...this.acked.values()].filter((acked) => acked >= offset).length;
    if (replicas < needed) return;
    this.waiting = undefined;
    this.cancelTimer('timeout');
    this.output({ type: 'waited', client, replicas, keys });
  }
}
