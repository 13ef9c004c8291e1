import { Node, type NodeId } from '#contract';
import type {
  Command,
  CommandOf,
  Entry,
  Mark,
  Message,
  Position,
  Reply,
  ServerOptions,
  ServerStatus,
} from './messages.ts';

/** A Redis server without persistence: after a crash it remembers only which server it follows. */
export class Server<Options extends ServerOptions = ServerOptions> extends Node<Message, Command, Reply, Options> {
  protected master: NodeId | null = null;
  protected replId: string | null = null;
  protected offset = 0;
  protected data = new Map<string, string>();
  protected marks = new Map<number, Mark>();
  /** The latest entries. A replica keeps them too, because it may be promoted. */
  private backlog: Entry[] = [];
  /** Where this master's history branched off from the one before it. */
  private branch: Position = { replId: null, offset: 0 };
  /** The replicas that have reported a position in this master's history. */
  protected readonly reports = new Map<NodeId, { offset: number; at: number }>();
  /** The replicas that get the stream. */
  private readonly replicas = new Set<NodeId>();
  /** The offset after each client's latest write. */
  private readonly written = new Map<string, number>();
  /** By the name of their timer. */
  private readonly waits = new Map<string, { id: number; replicas: number; offset: number }>();

  override onStart(): void {
    this.takeRole(this.configuredMaster());
  }

  protected configuredMaster(): NodeId | null {
    const stored = this.storage.get('master') as NodeId | null | undefined;
    return stored === undefined ? this.options.master : stored;
  }

  /** Follows `master`, or becomes a master if that is null. Keeps the data either way. */
  protected follow(master: NodeId | null): void {
    if (master !== this.master) this.takeRole(master);
  }

  private takeRole(master: NodeId | null): void {
    this.master = master;
    for (const [timer, { id }] of this.waits) this.endWait(timer, { type: 'error', id, code: 'UNBLOCKED' });
    this.reports.clear();
    this.replicas.clear();
    this.written.clear();
    if (master !== null) return this.psync();
    // The old master may still be adding other entries under the old ID.
    const histories = ((this.storage.get('histories') as number | undefined) ?? 0) + 1;
    this.storage.set('histories', histories);
    this.branch = { replId: this.replId, offset: this.offset };
    this.replId = `${this.self}#${histories}`;
  }

  override onRequest(command: Command): void {
    if (command.type === 'get')
      this.output({ type: 'value', id: command.id, value: this.data.get(command.key) ?? null });
    else if (command.type === 'takeover') return;
    else if (this.master !== null) this.output({ type: 'error', id: command.id, code: 'READONLY' });
    else if (command.type === 'set') this.onSet(command);
    else if (command.type === 'wait') this.onWait(command);
  }

  private onSet({ id, client, key, value }: CommandOf<'set'>): void {
    const recent = [...this.reports.values()].filter(({ at }) => this.now() - at <= this.options.maxLag);
    if (recent.length < this.options.minReplicas) return this.output({ type: 'error', id, code: 'NOREPLICAS' });
    this.append({ type: 'set', key, value });
    this.written.set(client, this.offset);
    this.output({ type: 'ok', id });
  }

  /** Adds an entry to this master's history. */
  protected append(entry: Entry): void {
    const replId = this.replId as string; // a master always has one
    for (const to of this.replicas) this.send(to, { type: 'stream', replId, offset: this.offset, entries: [entry] });
    this.apply(entry);
  }

  private apply(entry: Entry): void {
    if (entry.type === 'set') this.data.set(entry.key, entry.value);
    else if (entry.type === 'delete') this.data.delete(entry.key);
    else this.marks.set(entry.slot, entry);
    this.offset++;
    this.backlog.push(entry);
    if (this.backlog.length > this.options.backlog) this.backlog.shift();
  }

  private onWait({ id, client, replicas, timeout }: CommandOf<'wait'>): void {
    this.waits.set(`wait ${id}`, { id, replicas, offset: this.written.get(client) ?? 0 });
    this.setTimer(`wait ${id}`, timeout);
    this.answerWaits();
  }

  private answerWaits(expired?: string): void {
    for (const [timer, wait] of this.waits) {
      const replicas = [...this.reports.values()].filter(({ offset }) => offset >= wait.offset).length;
      if (replicas >= wait.replicas || timer === expired)
        this.endWait(timer, { type: 'waited', id: wait.id, replicas });
    }
  }

  private endWait(timer: string, reply: Reply): void {
    this.waits.delete(timer);
    this.cancelTimer(timer);
    this.output(reply);
  }

  override onTimer(name: string): void {
    if (name === 'psync') this.psync();
    else this.answerWaits(name);
  }

  /** This one periodic message connects, reports, and recovers from lost messages. */
  private psync(): void {
    if (this.master === null) return;
    this.send(this.master, { type: 'psync', replId: this.replId, offset: this.offset });
    this.setTimer('psync', this.options.period);
  }

  override onMessage(from: NodeId, message: Message): void {
    if (message.type === 'ping') {
      this.send(from, { type: 'pong', master: this.master, offset: this.offset, priority: this.options.priority });
    } else if (message.type === 'replicaOf') {
      this.storage.set('master', message.master);
      this.follow(message.master);
    } else if (this.master === null) {
      if (message.type === 'psync') this.resync(from, { replId: message.replId, offset: message.offset });
      if (message.type === 'psync' || message.type === 'ack') this.onReport(from, message);
    } else if (from === this.master) this.copy(from, message);
  }

  private onReport(from: NodeId, { replId, offset }: Position): void {
    if (replId !== this.replId) return;
    this.reports.set(from, { offset, at: this.now() });
    this.answerWaits();
  }

  private resync(to: NodeId, asked: Position): void {
    const { offset, branch, backlog } = this;
    const replId = this.replId as string; // a master always has one
    this.replicas.add(to);
    const missing = offset - asked.offset;
    if (asked.replId === replId && missing === 0) return;
    const isPrefix = asked.replId === replId || (asked.replId === branch.replId && asked.offset <= branch.offset);
    if (isPrefix && missing <= backlog.length)
      this.send(to, { type: 'partialResync', asked, replId, entries: backlog.slice(backlog.length - missing) });
    else
      this.send(to, {
        type: 'fullResync',
        asked,
        replId,
        offset,
        data: [...this.data],
        marks: [...this.marks.values()],
      });
  }

  /** Each message fits exactly one position, so a duplicate or a late one changes nothing. */
  private copy(from: NodeId, message: Message): void {
    if (message.type !== 'stream' && message.type !== 'partialResync' && message.type !== 'fullResync') return;
    const start = message.type === 'stream' ? message : message.asked;
    if (start.replId !== this.replId || start.offset !== this.offset) return;
    this.replId = message.replId;
    if (message.type === 'fullResync') {
      this.offset = message.offset;
      this.data = new Map(message.data);
      this.marks = new Map(message.marks.map((mark) => [mark.slot, mark]));
      this.backlog = [];
    } else for (const entry of message.entries) this.apply(entry);
    this.send(from, { type: 'ack', replId: this.replId, offset: this.offset });
  }

  get status(): ServerStatus {
    return { master: this.master, replId: this.replId, offset: this.offset, data: [...this.data] };
  }
}
