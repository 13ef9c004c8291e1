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

/** `repl-timeout`, in periods. */
const LINK_TIMEOUT = 2;

/** Part A. A Redis server without persistence. Quoted headings are from the page "Redis replication". */
export class Server<Options extends ServerOptions = ServerOptions> extends Node<Message, Command, Reply, Options> {
  /** The server that this one follows, or null if it is a master. */
  protected master: NodeId | null = null;
  protected replId: string | null = null;
  protected offset = 0;
  protected data = new Map<string, string>();
  protected marks = new Map<number, Mark>();
  /** "Replication ID explained": the secondary ID, and the offset at which the ID was switched. */
  private secondary: Position | null = null;
  private backlog: Entry[] = [];
  /** As a replica: when it was last in step with its master, or null while the link is down. */
  private linkedAt: number | null = null;
  /** As a master: each replica's last report, and the highest offset that it has confirmed under our ID, or -1. */
  private replicas = new Map<NodeId, { at: number; offset: number }>();
  private lastWrites = new Map<string, number>();
  /** Blocked WAITs, by the name of their timer. */
  private waits = new Map<string, { id: number; replicas: number; offset: number }>();

  override onStart(): void {
    this.master = this.configuredMaster();
    if (this.master === null) this.startHistory();
    this.replicationCron();
  }

  protected configuredMaster(): NodeId | null {
    const saved = this.storage.get<NodeId | null>('master');
    return saved === undefined ? this.options.master : saved;
  }

  override onRequest(command: Command): void {
    if (command.type === 'get') {
      this.output({ type: 'value', id: command.id, value: this.data.get(command.key) ?? null });
    } else if (command.type === 'set' || command.type === 'wait') {
      // "Read-only replica"
      if (this.master !== null) this.output({ type: 'error', id: command.id, code: 'READONLY' });
      else if (command.type === 'set') this.onSet(command);
      else this.onWait(command);
    }
  }

  override onMessage(from: NodeId, message: Message): void {
    switch (message.type) {
      case 'psync':
      case 'ack':
        if (this.master === null) this.onReport(from, message);
        break;
      case 'stream':
        if (from === this.master) this.onStream(message.replId, message.offset, message.entries);
        break;
      case 'partialResync':
        if (from !== this.master) break;
        if (this.isAt(message.asked)) this.replId = message.replId;
        if (this.replId === message.replId) this.onStream(message.replId, message.asked.offset, message.entries);
        break;
      case 'fullResync':
        if (from === this.master) this.onSnapshot(message);
        break;
      case 'ping':
        this.send(from, { type: 'pong', master: this.master, offset: this.offset, priority: this.options.priority });
        break;
      case 'replicaOf':
        this.storage.set('master', message.master);
        this.follow(message.master);
        break;
    }
  }

  override onTimer(name: string): void {
    if (name === 'replication') this.replicationCron();
    else this.answerWait(name);
  }

  /** A master pings through the stream. A replica acknowledges its offset, or reconnects with PSYNC. */
  private replicationCron(): void {
    const { period } = this.options;
    if (this.master === null) this.stream([]);
    else this.report(this.linkedAt !== null && this.now() - this.linkedAt < LINK_TIMEOUT * period ? 'ack' : 'psync');
    this.setTimer('replication', period);
  }

  /** REPLICAOF. "Partial sync after restarts and failovers": the data, the offset and the backlog stay. */
  protected follow(master: NodeId | null): void {
    if (master === this.master) return;
    this.master = master;
    for (const [name, { id }] of this.waits) {
      this.cancelTimer(name);
      this.output({ type: 'error', id, code: 'UNBLOCKED' });
    }
    this.waits.clear();
    this.replicas.clear();
    this.lastWrites.clear();
    if (master === null) this.startHistory();
    else this.report('psync');
  }

  /** "Replication ID explained": a master that restarts or is promoted generates a pseudo-random ID. */
  private startHistory(): void {
    this.secondary = { replId: this.replId, offset: this.offset };
    this.replId = `${this.self}-${this.random().toString(16).slice(2)}`;
  }

  /** "Allow writes only with N attached replicas" */
  private onSet({ id, client, key, value }: CommandOf<'set'>): void {
    const good = [...this.replicas.values()].filter(({ at }) => this.now() - at <= this.options.maxLag);
    if (good.length < this.options.minReplicas) {
      this.output({ type: 'error', id, code: 'NOREPLICAS' });
      return;
    }
    this.propagate({ type: 'set', key, value });
    this.lastWrites.set(client, this.offset);
    this.output({ type: 'ok', id });
  }

  /** WAIT, "Implementation details": wait for the offset of this client's last write. */
  private onWait({ id, client, replicas, timeout }: CommandOf<'wait'>): void {
    this.waits.set(`wait-${id}`, { id, replicas, offset: this.lastWrites.get(client) ?? 0 });
    this.setTimer(`wait-${id}`, timeout);
    this.releaseWaits();
  }

  private releaseWaits(): void {
    for (const [name, wait] of this.waits) {
      if (this.replicasAt(wait.offset).length >= wait.replicas) this.answerWait(name);
    }
  }

  private answerWait(name: string): void {
    const wait = this.waits.get(name);
    if (wait === undefined) return;
    this.waits.delete(name);
    this.cancelTimer(name);
    this.output({ type: 'waited', id: wait.id, replicas: this.replicasAt(wait.offset).length });
  }

  protected replicasAt(offset: number): NodeId[] {
    return [...this.replicas].filter(([, report]) => report.offset >= offset).map(([replica]) => replica);
  }

  protected propagate(entry: Entry): void {
    this.apply(entry);
    this.stream([entry]);
  }

  private stream(entries: Entry[]): void {
    if (this.replId === null) return;
    for (const replica of this.replicas.keys()) {
      this.send(replica, { type: 'stream', replId: this.replId, offset: this.offset - entries.length, entries });
    }
  }

  private apply(entry: Entry): void {
    if (entry.type === 'set') this.data.set(entry.key, entry.value);
    else if (entry.type === 'delete') this.data.delete(entry.key);
    else this.marks.set(entry.slot, entry);
    this.offset++;
    this.backlog.push(entry);
    if (this.backlog.length > this.options.backlog) this.backlog.shift();
  }

  private onReport(replica: NodeId, { type, replId, offset }: MessageOf<'psync' | 'ack'>): void {
    const confirmed = Math.max(this.replicas.get(replica)?.offset ?? -1, replId === this.replId ? offset : -1);
    this.replicas.set(replica, { at: this.now(), offset: confirmed });
    if (type === 'psync') this.resynchronise(replica, { replId, offset });
    this.releaseWaits();
  }

  /** "How Redis replication works": send just the missing part, unless the history is unknown or too far back. */
  private resynchronise(replica: NodeId, asked: Position): void {
    const { replId, offset } = this;
    if (replId === null) return;
    const entries = this.entriesAfter(asked);
    if (entries !== undefined) {
      this.send(replica, { type: 'partialResync', asked, replId, entries });
    } else {
      const marks = [...this.marks.values()];
      this.send(replica, { type: 'fullResync', asked, replId, offset, data: [...this.data], marks });
    }
  }

  protected entriesAfter(asked: Position): Entry[] | undefined {
    if (asked.replId === null) return undefined;
    const inherited = asked.replId === this.secondary?.replId && asked.offset <= this.secondary.offset;
    const missing = this.offset - asked.offset;
    if ((asked.replId !== this.replId && !inherited) || missing < 0 || missing > this.backlog.length) return undefined;
    return this.backlog.slice(this.backlog.length - missing);
  }

  /** A gap or another ID is the lab's equivalent of a broken connection. */
  private onStream(replId: string, offset: number, entries: Entry[]): void {
    if (replId !== this.replId || offset > this.offset) {
      this.report('psync');
      return;
    }
    for (const entry of entries.slice(this.offset - offset)) this.apply(entry);
    this.linkedAt = this.now();
    this.report('ack');
  }

  private onSnapshot(snapshot: MessageOf<'fullResync'>): void {
    if (snapshot.replId === this.replId && snapshot.offset <= this.offset) return;
    if (!this.isAt(snapshot.asked)) {
      if (snapshot.replId === this.replId) this.report('psync');
      return;
    }
    this.replId = snapshot.replId;
    this.offset = snapshot.offset;
    this.data = new Map(snapshot.data);
    this.marks = new Map(snapshot.marks.map((mark) => [mark.slot, mark]));
    this.backlog = [];
    this.linkedAt = this.now();
    this.report('ack');
  }

  private report(type: 'psync' | 'ack'): void {
    if (type === 'psync') this.linkedAt = null;
    if (this.master !== null) this.send(this.master, { type, replId: this.replId, offset: this.offset });
  }

  private isAt({ replId, offset }: Position): boolean {
    return replId === this.replId && offset === this.offset;
  }

  get status(): ServerStatus {
    return { master: this.master, replId: this.replId, offset: this.offset, data: [...this.data] };
  }
}
