import { Node, type NodeId } from '#contract';
import type {
  Command,
  CommandOf,
  Entry,
  Mark,
  Message,
  MessageOf,
  Position,
  Reply,
  ServerOptions,
  ServerStatus,
} from '../../../messages.ts';

/** The reign number in one of our own IDs, if it is one. */
function reignOf(replId: string): number | undefined {
  const match = /~reign~(\d+)$/.exec(replId);
  return match ? Number(match[1]) : undefined;
}

/** Part A. A Redis server, which keeps its data only in memory. Part C extends this class. */
export class Server<Options extends ServerOptions = ServerOptions> extends Node<Message, Command, Reply, Options> {
  protected master: NodeId | null = null;
  protected replId: string | null = null;
  protected offset = 0;
  protected data = new Map<string, string>();
  protected marks = new Map<number, Mark>();
  /** The position just before the latest promotion. */
  protected promotedAt: Position = { replId: null, offset: 0 };
  /** Entries by the offset that they lead to. */
  private recent = new Map<number, Entry>();
  /** Everybody who has reported in this reign. `best` is its highest offset with our ID, or -1. */
  private followers = new Map<NodeId, { at: number; best: number }>();
  private lastWrite = new Map<string, number>();
  private waits = new Map<string, { id: number; replicas: number; target: number }>();
  /** How far we have got with each master in this boot. */
  private furthest = new Map<NodeId, { reign: number; offset: number }>();

  override onStart(): void {
    this.master = this.configuredMaster();
    this.enterRole();
  }

  protected configuredMaster(): NodeId | null {
    const orders = this.storage.log('orders');
    return orders.length === 0 ? this.options.master : (orders.read(orders.length) as { to: NodeId | null }).to;
  }

  protected follow(master: NodeId | null): void {
    if (master === this.master) return;
    this.master = master;
    this.followers.clear();
    this.lastWrite.clear();
    for (const [timer, { id }] of this.waits) {
      this.cancelTimer(timer);
      this.output({ type: 'error', id, code: 'UNBLOCKED' });
    }
    this.waits.clear();
    this.enterRole();
  }

  protected enterRole(): void {
    if (this.master === null) {
      this.cancelTimer('report');
      this.promotedAt = { replId: this.replId, offset: this.offset };
      this.replId = `${this.self}~reign~${this.storage.log('reigns').append(true)}`;
    } else {
      this.report('psync');
      this.setTimer('report', this.options.period);
    }
  }

  private report(type: 'psync' | 'ack'): void {
    if (this.master !== null) this.send(this.master, { type, replId: this.replId, offset: this.offset });
  }

  private apply(entry: Entry): void {
    if (entry.type === 'set') this.data.set(entry.key, entry.value);
    else if (entry.type === 'delete') this.data.delete(entry.key);
    else this.marks.set(entry.slot, entry);
    this.recent.set(++this.offset, entry);
    this.recent.delete(this.offset - 2 * this.options.backlog - 1);
  }

  /** A master adds an entry to its history. */
  protected commit(entry: Entry): void {
    const offset = this.offset;
    this.apply(entry);
    for (const to of this.followers.keys())
      this.send(to, { type: 'stream', replId: this.replId!, offset, entries: [entry] });
  }

  protected hasReached(replica: NodeId, offset: number): boolean {
    return (this.followers.get(replica)?.best ?? -1) >= offset;
  }

  private count(target: number): number {
    return [...this.followers.values()].filter(({ best }) => best >= target).length;
  }

  override onRequest(command: Command): void {
    if (command.type === 'get')
      this.output({ type: 'value', id: command.id, value: this.data.get(command.key) ?? null });
    else if (command.type !== 'set' && command.type !== 'wait') return;
    else if (this.master !== null) this.output({ type: 'error', id: command.id, code: 'READONLY' });
    else if (command.type === 'set') this.write(command);
    else this.startWait(command);
  }

  private write({ id, client, key, value }: CommandOf<'set'>): void {
    const { maxLag, period, minReplicas } = this.options;
    const alive = [...this.followers.values()].filter(({ at }) => this.now() - at < maxLag + 1.99 * period);
    if (alive.length < minReplicas) return this.output({ type: 'error', id, code: 'NOREPLICAS' });
    this.lastWrite.set(client, this.offset + 1);
    this.commit({ type: 'set', key, value });
    this.output({ type: 'ok', id });
  }

  private startWait({ id, client, replicas, timeout }: CommandOf<'wait'>): void {
    const target = this.lastWrite.get(client) ?? -1;
    if (this.count(target) >= replicas) return this.output({ type: 'waited', id, replicas: this.count(target) });
    this.waits.set(`wait/${id}`, { id, replicas, target });
    this.setTimer(`wait/${id}`, timeout);
  }

  private endWait(timer: string): void {
    const wait = this.waits.get(timer);
    if (!wait) return;
    this.waits.delete(timer);
    this.cancelTimer(timer);
    this.output({ type: 'waited', id: wait.id, replicas: this.count(wait.target) });
  }

  override onMessage(from: NodeId, message: Message): void {
    switch (message.type) {
      case 'psync':
      case 'ack': {
        if (this.master !== null) return;
        const known = this.followers.get(from)?.best ?? -1;
        const best = message.replId === this.replId ? Math.max(known, message.offset) : known;
        this.followers.set(from, { at: this.now(), best });
        if (message.type === 'psync') this.resync(from, { replId: message.replId, offset: message.offset });
        for (const [timer, wait] of [...this.waits]) if (this.count(wait.target) >= wait.replicas) this.endWait(timer);
        return;
      }
      case 'fullResync':
      case 'partialResync':
      case 'stream':
        if (from === this.master) this.copy(from, message);
        return;
      case 'ping':
        return this.send(from, {
          type: 'pong',
          master: this.master,
          offset: this.offset,
          priority: this.options.priority,
        });
      case 'replicaOf':
        if (message.master !== this.master) this.storage.log('orders').append({ to: message.master });
        return this.follow(message.master);
    }
  }

  private resync(to: NodeId, asked: Position): void {
    const replId = this.replId!;
    const shared =
      asked.replId === replId
        ? this.offset
        : asked.replId !== null && asked.replId === this.promotedAt.replId
          ? this.promotedAt.offset
          : -1;
    if (asked.offset <= shared && (asked.offset === this.offset || this.recent.has(asked.offset + 1))) {
      const entries: Entry[] = [];
      for (let at = asked.offset + 1; at <= this.offset; at++) entries.push(this.recent.get(at)!);
      this.send(to, { type: 'partialResync', asked, replId, entries });
    } else {
      this.send(to, {
        type: 'fullResync',
        asked,
        replId,
        offset: this.offset,
        data: [...this.data],
        marks: this.snapshotMarks(),
      });
    }
  }

  protected snapshotMarks(): Mark[] {
    return [...this.marks.values()];
  }

  private copy(from: NodeId, message: MessageOf<'fullResync' | 'partialResync' | 'stream'>): void {
    const sameHistory = message.replId === this.replId;
    const start = message.type === 'stream' ? message.offset : message.asked.offset;
    const end = message.type === 'fullResync' ? message.offset : start + message.entries.length;
    if (sameHistory) {
      if (end <= this.offset) return this.report('ack');
      if (message.type !== 'fullResync' && start > this.offset) return this.report('psync');
    } else {
      if (message.type === 'stream') return this.report('psync');
      if (message.asked.replId !== this.replId || start !== this.offset) return;
    }
    const reign = reignOf(message.replId);
    if (reign !== undefined) {
      const seen = this.furthest.get(from);
      if (seen && (reign < seen.reign || (reign === seen.reign && end < seen.offset))) return;
      this.furthest.set(from, { reign, offset: end });
    }
    this.replId = message.replId;
    if (message.type === 'fullResync') {
      this.offset = message.offset;
      this.data = new Map(message.data);
      this.marks = new Map(message.marks.map((mark) => [mark.slot, mark]));
      this.recent.clear();
    } else {
      for (const entry of message.entries.slice(this.offset - start)) this.apply(entry);
    }
    this.report('ack');
  }

  override onTimer(name: string): void {
    if (name !== 'report') return this.endWait(name);
    if (this.master === null) return;
    this.report('psync');
    this.setTimer('report', this.options.period);
  }

  get status(): ServerStatus {
    return { master: this.master, replId: this.replId, offset: this.offset, data: [...this.data] };
  }
}

/** CLUSTER KEYSLOT: 0 to 16383. */
export function keySlot(key: string): number {
  const open = key.indexOf('{');
  const close = open < 0 ? -1 : key.indexOf('}', open + 1);
  const text = close > open + 1 ? key.slice(open + 1, close) : key;
  let crc = 0;
  for (let i = 0; i < text.length; i++) {
    crc ^= text.charCodeAt(i) << 8;
    for (let bit = 0; bit < 8; bit++) crc = (crc & 0x8000 ? (crc << 1) ^ 0x1021 : crc << 1) & 0xffff;
  }
  return crc % 16384;
}
