import { Node, type NodeId } from '#contract';
import type { Command, Entry, Mark, Message, Position, Reply, ServerOptions, ServerStatus } from '../../../messages.ts';

interface Wait {
  readonly id: number;
  readonly offset: number;
  readonly replicas: number;
  /** The reign has ended: only the reply is outstanding. */
  unblocked: boolean;
}

/** What a replica has reported with this reign's ID. */
interface Report {
  /** The offset in its latest report, or -1 if that had another ID. */
  latest: number;
  highest: number;
  at: number;
  /** The start of its current run of reports. */
  since: number;
}

/** Part A. A Redis server, which keeps its data only in memory. Part C extends this class. */
export class Server<Options extends ServerOptions = ServerOptions> extends Node<Message, Command, Reply, Options> {
  /** The server that this one follows, or null if it is a master. */
  protected master: NodeId | null = null;
  protected replId: string | null = null;
  protected offset = 0;
  protected data = new Map<string, string>();
  protected marks = new Map<number, Mark>();
  protected reports = new Map<NodeId, Report>();
  /** The position just before the latest promotion. */
  protected previous: Position = { replId: null, offset: 0 };
  private backlog: Entry[] = [];
  private followers = new Set<NodeId>();
  private lastWrite = new Map<string, number>();
  private waits = new Map<string, Wait>();
  private reigns = 0;
  /** For each master, the number of its newest history that we have copied. */
  private newest = new Map<NodeId, number>();

  override onStart(): void {
    this.reigns = (this.storage.get('reigns') as number | undefined) ?? 0;
    this.master = this.configuredMaster();
    if (this.master === null) this.beginReign();
    this.report('psync');
    this.setTimer('psync', 1.4 * this.options.period);
  }

  protected configuredMaster(): NodeId | null {
    const stored = this.storage.get('master') as NodeId | null | undefined;
    return stored === undefined ? this.options.master : stored;
  }

  private beginReign(): void {
    this.reigns++;
    this.storage.set('reigns', this.reigns);
    this.previous = { replId: this.replId, offset: this.offset };
    this.replId = `${this.self}#${this.reigns}`;
  }

  /** Takes a role. Returns whether it is a new one. */
  protected follow(master: NodeId | null): boolean {
    if (master === this.master) return false;
    this.master = master;
    this.lastWrite.clear();
    this.reports.clear();
    this.followers.clear();
    for (const [name, wait] of this.waits) {
      if (wait.unblocked) continue;
      wait.unblocked = true;
      this.setTimer(name, 0.1 * this.options.period);
    }
    if (master === null) this.beginReign();
    return true;
  }

  override onRequest(command: Command): void {
    if (command.type === 'takeover' || command.type === 'setSlot') return;
    const { id } = command;
    if (command.type === 'get') return this.output({ type: 'value', id, value: this.data.get(command.key) ?? null });
    if (this.master !== null) return this.output({ type: 'error', id, code: 'READONLY' });
    if (command.type === 'set') {
      if (this.goodReplicas() < this.options.minReplicas) return this.output({ type: 'error', id, code: 'NOREPLICAS' });
      this.append({ type: 'set', key: command.key, value: command.value });
      this.lastWrite.set(command.client, this.offset);
      return this.output({ type: 'ok', id });
    }
    const name = `wait:${id}`;
    const offset = this.lastWrite.get(command.client) ?? 0;
    this.waits.set(name, { id, offset, replicas: command.replicas, unblocked: false });
    this.setTimer(name, command.timeout + 0.8 * this.options.period);
    this.settleWaits();
  }

  private get silenceLimit(): number {
    return this.options.maxLag + 1.8 * this.options.period;
  }

  private goodReplicas(): number {
    const now = this.now();
    return [...this.reports.values()].filter(
      ({ at, since }) => now - at < this.silenceLimit && now - since >= 0.9 * this.options.period,
    ).length;
  }

  private reached(offset: number): number {
    const now = this.now();
    const maxAge = this.options.maxLag + 0.1 * this.options.period;
    return [...this.reports.values()].filter(({ latest, at }) => latest >= offset && now - at <= maxAge).length;
  }

  private settleWaits(): void {
    for (const [name, wait] of this.waits) {
      if (!wait.unblocked && this.reached(wait.offset) >= wait.replicas) this.endWait(name, wait);
    }
  }

  private endWait(name: string, { id, offset, unblocked }: Wait): void {
    this.waits.delete(name);
    this.cancelTimer(name);
    if (unblocked) this.output({ type: 'error', id, code: 'UNBLOCKED' });
    else this.output({ type: 'waited', id, replicas: this.reached(offset) });
  }

  private apply(entry: Entry): void {
    if (entry.type === 'set') this.data.set(entry.key, entry.value);
    else if (entry.type === 'delete') this.data.delete(entry.key);
    else this.marks.set(entry.slot, entry);
    this.offset++;
    this.backlog.push(entry);
    if (this.backlog.length > this.options.backlog) this.backlog.shift();
  }

  /** A master adds an entry, and streams it together with the last few unconfirmed ones. */
  protected append(entry: Entry): void {
    this.apply(entry);
    for (const to of this.followers) {
      const unconfirmed = this.offset - (this.reports.get(to)?.highest ?? this.offset);
      const count = Math.max(1, Math.min(unconfirmed, this.backlog.length, 8));
      const entries = count === 1 ? [entry] : this.backlog.slice(-count);
      this.send(to, { type: 'stream', replId: this.replId!, offset: this.offset - count, entries });
    }
  }

  protected report(type: 'psync' | 'ack'): void {
    if (this.master !== null) this.send(this.master, { type, replId: this.replId, offset: this.offset });
  }

  private onReport(from: NodeId, { replId, offset }: Position): void {
    const old = this.reports.get(from);
    if (replId !== this.replId) {
      if (old) old.latest = -1;
      return;
    }
    const at = this.now();
    const since = old && at - old.at < this.silenceLimit ? old.since : at;
    this.reports.set(from, { latest: offset, highest: Math.max(offset, old?.highest ?? 0), at, since });
    this.settleWaits();
  }

  private resync(to: NodeId, asked: Position): void {
    const replId = this.replId!;
    const missing = this.offset - asked.offset;
    this.followers.add(to);
    if (asked.replId === replId && missing === 0) return;
    const inPrevious =
      asked.replId !== null && asked.replId === this.previous.replId && asked.offset <= this.previous.offset;
    if ((asked.replId === replId || inPrevious) && missing >= 0 && missing <= this.backlog.length) {
      const entries = this.backlog.slice(this.backlog.length - missing);
      return this.send(to, { type: 'partialResync', asked, replId, entries });
    }
    const { offset } = this;
    this.send(to, { type: 'fullResync', asked, replId, offset, data: [...this.data], marks: [...this.marks.values()] });
  }

  /** Whether to apply a resync. If so, notes its history. */
  private admit(from: NodeId, asked: Position, replId: string): boolean {
    if (from !== this.master || asked.replId !== this.replId || asked.offset !== this.offset) return false;
    const reign = replId.startsWith(`${from}#`) ? Number(replId.slice(from.length + 1)) : NaN;
    if (reign < (this.newest.get(from) ?? 0)) return false;
    if (!Number.isNaN(reign)) this.newest.set(from, reign);
    return true;
  }

  override onMessage(from: NodeId, message: Message): void {
    switch (message.type) {
      case 'psync':
      case 'ack':
        if (this.master !== null) return;
        this.onReport(from, message);
        if (message.type === 'psync') this.resync(from, { replId: message.replId, offset: message.offset });
        return;
      case 'fullResync':
        if (!this.admit(from, message.asked, message.replId)) return;
        if (message.replId === this.replId && message.offset < this.offset) return;
        this.replId = message.replId;
        this.offset = message.offset;
        this.data = new Map(message.data);
        this.marks = new Map(message.marks.map((mark) => [mark.slot, mark]));
        this.backlog = [];
        return this.report('ack');
      case 'partialResync':
        if (!this.admit(from, message.asked, message.replId)) return;
        this.replId = message.replId;
        for (const entry of message.entries) this.apply(entry);
        return this.report('ack');
      case 'stream':
        if (from !== this.master || message.replId !== this.replId || message.offset > this.offset) return;
        for (const entry of message.entries.slice(this.offset - message.offset)) this.apply(entry);
        return this.report('ack');
      case 'ping':
        return this.send(from, {
          type: 'pong',
          master: this.master,
          offset: this.offset,
          priority: this.options.priority,
        });
      case 'replicaOf':
        this.storage.set('master', message.master);
        this.follow(message.master);
        return;
    }
  }

  override onTimer(name: string): void {
    if (name === 'psync') {
      this.report('psync');
      return this.setTimer('psync', 1.4 * this.options.period);
    }
    const wait = this.waits.get(name);
    if (wait) this.endWait(name, wait);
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
