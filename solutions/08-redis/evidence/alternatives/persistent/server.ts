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

type Dataset = Position & { data: [string, string][]; marks: Mark[] };
type Wait = { id: number; offset: number; replicas: number };

/** Part A. A Redis server, which stores its data together with their position. Part C extends this class. */
export class Server<Options extends ServerOptions = ServerOptions> extends Node<Message, Command, Reply, Options> {
  /** The server that this one follows, or null if it is a master. */
  protected master: NodeId | null = null;
  protected replId: string | null = null;
  protected offset = 0;
  protected data = new Map<string, string>();
  protected marks = new Map<number, Mark>();
  /** The latest entries, ending at `offset`. */
  private backlog: Entry[] = [];
  /** Where this reign's history branched off the previous one. */
  private promotedAt: Position = { replId: null, offset: 0 };
  private followers = new Set<NodeId>();
  /** Each replica's latest report with this reign's ID. */
  private reports = new Map<NodeId, { offset: number; at: number }>();
  private lastWrites = new Map<string, number>();
  /** The unanswered waits, by the names of their timers. */
  private waits = new Map<string, Wait>();

  override onStart(): void {
    const stored = this.storage.get('dataset') as Dataset | undefined;
    if (stored) this.load(stored);
    this.assumeRole(this.configuredMaster());
  }

  /** Whom to follow after a boot. Part C overrides this. */
  protected configuredMaster(): NodeId | null {
    const stored = this.storage.get('master') as NodeId | null | undefined;
    return stored === undefined ? this.options.master : stored;
  }

  override onRequest(command: Command): void {
    if (command.type === 'get') {
      this.output({ type: 'value', id: command.id, value: this.data.get(command.key) ?? null });
    } else if (command.type === 'set' || command.type === 'wait') {
      if (this.master !== null) this.output({ type: 'error', id: command.id, code: 'READONLY' });
      else if (command.type === 'set') this.write(command);
      else this.startWait(command);
    }
  }

  override onMessage(from: NodeId, message: Message): void {
    switch (message.type) {
      case 'psync':
      case 'ack':
        if (this.master === null) this.onReport(from, message);
        break;
      case 'fullResync':
      case 'partialResync':
      case 'stream':
        if (from === this.master) this.copy(from, message);
        break;
      case 'ping':
        this.send(from, { type: 'pong', master: this.master, offset: this.offset, priority: this.options.priority });
        break;
      case 'replicaOf':
        this.storage.set('master', message.master);
        if (message.master !== this.master) this.assumeRole(message.master);
        break;
    }
  }

  override onTimer(name: string): void {
    const wait = this.waits.get(name);
    if (wait) this.endWait(name, { type: 'waited', id: wait.id, replicas: this.replicasAt(wait.offset).length });
    else if (name === 'psync') this.requestSync();
  }

  /** Starts a reign, or starts to follow another master. The data stay. */
  protected assumeRole(master: NodeId | null): void {
    this.master = master;
    this.followers.clear();
    this.reports.clear();
    this.lastWrites.clear();
    for (const [name, { id }] of this.waits) this.endWait(name, { type: 'error', id, code: 'UNBLOCKED' });
    if (master === null) {
      this.promotedAt = this.position;
      this.replId = `${this.self}-${this.randomWord()}${this.randomWord()}`;
      this.persist();
    } else {
      this.requestSync();
    }
  }

  private randomWord(): string {
    return Math.floor(this.random() * 0x1_0000_0000)
      .toString(16)
      .padStart(8, '0');
  }

  private write({ id, client, key, value }: CommandOf<'set'>): void {
    const recent = [...this.reports.values()].filter(({ at }) => this.now() - at <= this.options.maxLag);
    if (recent.length < this.options.minReplicas) {
      this.output({ type: 'error', id, code: 'NOREPLICAS' });
      return;
    }
    this.append({ type: 'set', key, value });
    this.lastWrites.set(client, this.offset);
    this.output({ type: 'ok', id });
  }

  /** Adds an entry to this master's history, and streams it. */
  protected append(entry: Entry): void {
    const message: Message = { type: 'stream', replId: this.replId!, offset: this.offset, entries: [entry] };
    this.apply(entry);
    this.persist();
    for (const follower of this.followers) this.send(follower, message);
  }

  private onReport(from: NodeId, { type, replId, offset }: MessageOf<'psync' | 'ack'>): void {
    if (type === 'psync') this.resync(from, { replId, offset });
    if (replId !== this.replId) return;
    this.reports.set(from, { offset, at: this.now() });
    this.answerWaits();
  }

  private resync(replica: NodeId, asked: Position): void {
    this.followers.add(replica);
    const replId = this.replId!;
    const missing = this.offset - asked.offset;
    const leadsTo = (end: Position) => end.replId !== null && asked.replId === end.replId && asked.offset <= end.offset;
    if ((leadsTo(this.position) || leadsTo(this.promotedAt)) && missing <= this.backlog.length) {
      const entries = this.backlog.slice(this.backlog.length - missing);
      this.send(replica, { type: 'partialResync', asked, replId, entries });
    } else {
      this.send(replica, { type: 'fullResync', asked, ...this.dataset, replId });
    }
  }

  /** The replicas that have confirmed this reign's history up to `offset`. */
  protected replicasAt(offset: number): NodeId[] {
    return [...this.reports].filter(([, report]) => report.offset >= offset).map(([replica]) => replica);
  }

  private startWait({ id, client, replicas, timeout }: CommandOf<'wait'>): void {
    this.waits.set(`wait-${id}`, { id, replicas, offset: this.lastWrites.get(client) ?? 0 });
    this.setTimer(`wait-${id}`, timeout);
    this.answerWaits();
  }

  private answerWaits(): void {
    for (const [name, wait] of this.waits) {
      const replicas = this.replicasAt(wait.offset).length;
      if (replicas >= wait.replicas) this.endWait(name, { type: 'waited', id: wait.id, replicas });
    }
  }

  private endWait(name: string, reply: Reply): void {
    this.waits.delete(name);
    this.cancelTimer(name);
    this.output(reply);
  }

  private requestSync(): void {
    if (this.master === null) return;
    this.send(this.master, { type: 'psync', ...this.position });
    this.setTimer('psync', this.options.period);
  }

  /** Applies what the master has sent, provided that it starts exactly where we are. */
  private copy(master: NodeId, message: MessageOf<'fullResync' | 'partialResync' | 'stream'>): void {
    const start = message.type === 'stream' ? message : message.asked;
    if (start.replId !== this.replId || start.offset !== this.offset) return;
    if (message.type === 'fullResync') {
      this.load(message);
    } else {
      this.replId = message.replId;
      for (const entry of message.entries) this.apply(entry);
    }
    if (start.replId !== this.replId || start.offset !== this.offset) this.persist();
    this.send(master, { type: 'ack', ...this.position });
  }

  private apply(entry: Entry): void {
    if (entry.type === 'set') this.data.set(entry.key, entry.value);
    else if (entry.type === 'delete') this.data.delete(entry.key);
    else this.marks.set(entry.slot, entry);
    this.offset++;
    this.backlog.push(entry);
    if (this.backlog.length > this.options.backlog) this.backlog.shift();
  }

  private load({ replId, offset, data, marks }: Dataset): void {
    this.backlog = [];
    this.replId = replId;
    this.offset = offset;
    this.data = new Map(data);
    this.marks = new Map(marks.map((mark) => [mark.slot, mark]));
  }

  /** A single write, so that no crash can separate the data from their position. */
  private persist(): void {
    this.storage.set('dataset', this.dataset);
  }

  private get position(): Position {
    return { replId: this.replId, offset: this.offset };
  }

  private get dataset(): Dataset {
    return { ...this.position, data: [...this.data], marks: [...this.marks.values()] };
  }

  get status(): ServerStatus {
    return { master: this.master, ...this.position, data: [...this.data] };
  }
}
