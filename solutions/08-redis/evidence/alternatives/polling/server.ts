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

interface Wait {
  command: CommandOf<'wait'>;
  offset: number;
  deadline: number;
}

/** Part A. A Redis server, which keeps its data only in memory. Its one timer drives `cron`. */
export class Server<Options extends ServerOptions = ServerOptions> extends Node<Message, Command, Reply, Options> {
  /** The server that this one follows, or null if it is a master. */
  protected master: NodeId | null = null;
  protected replId: string | null = null;
  protected offset = 0;
  protected data = new Map<string, string>();
  protected marks = new Map<number, Mark>();
  /** The latest entries, ending at `offset`. */
  private backlog: Entry[] = [];
  private nextRound = 0;

  // The remaining fields belong to one reign.
  private promotedAt: Position = { replId: null, offset: 0 };
  private followers = new Set<NodeId>();
  /** The highest offset that each replica has reported with our ID, and when it last reported. */
  private reports = new Map<NodeId, { offset: number; at: number }>();
  private lastWrites = new Map<string, number>();
  private waits: Wait[] = [];

  override onStart(): void {
    this.takeRole(this.configuredMaster());
    this.nextRound = this.now() + this.options.period;
    this.scheduleTick();
  }

  /** Whom to follow after a boot. */
  protected configuredMaster(): NodeId | null {
    const stored = this.storage.get('master') as NodeId | null | undefined;
    return stored === undefined ? this.options.master : stored;
  }

  override onTimer(): void {
    this.scheduleTick();
    this.cron();
    if (this.now() < this.nextRound) return;
    // Keep the rhythm, but skip any rounds that were missed during a pause.
    const { period } = this.options;
    this.nextRound = Math.max(this.nextRound + period, this.now() + period / 2);
    this.everyPeriod();
  }

  /** Ticks are P/8 to P/4 apart. The jitter keeps nodes from acting in step. */
  private scheduleTick(): void {
    this.setTimer('tick', ((1 + this.random()) * this.options.period) / 8);
  }

  /** Polls the deadlines, on every tick. */
  protected cron(): void {
    this.answerWaits();
  }

  protected everyPeriod(): void {
    this.report('psync');
  }

  override onRequest(command: Command): void {
    if (command.type === 'takeover' || command.type === 'setSlot') return;
    const { id, client } = command;
    if (command.type === 'get') {
      this.output({ type: 'value', id, value: this.data.get(command.key) ?? null });
    } else if (this.master !== null) {
      this.output({ type: 'error', id, code: 'READONLY' });
    } else if (command.type === 'wait') {
      this.waits.push({ command, offset: this.lastWrites.get(client) ?? 0, deadline: this.now() + command.timeout });
      this.answerWaits();
    } else if (!this.hasEnoughReplicas()) {
      this.output({ type: 'error', id, code: 'NOREPLICAS' });
    } else {
      this.append({ type: 'set', key: command.key, value: command.value });
      this.lastWrites.set(client, this.offset);
      this.output({ type: 'ok', id });
    }
  }

  override onMessage(from: NodeId, message: Message): void {
    switch (message.type) {
      case 'psync':
      case 'ack':
        if (this.master !== null) break;
        this.followers.add(from);
        if (message.type === 'psync') this.resync(from, { replId: message.replId, offset: message.offset });
        if (message.replId === this.replId) this.noteReport(from, message.offset);
        break;
      case 'fullResync':
        if (from === this.master) this.loadSnapshot(message);
        break;
      case 'partialResync':
        if (from === this.master) this.extend(message.asked, message.replId, message.entries);
        break;
      case 'stream':
        if (from !== this.master) break;
        if (message.replId !== this.replId || message.offset > this.offset) this.report('psync');
        else this.extend(message, message.replId, message.entries);
        break;
      case 'ping':
        this.send(from, { type: 'pong', master: this.master, offset: this.offset, priority: this.options.priority });
        break;
      case 'replicaOf':
        this.storage.set('master', message.master);
        if (message.master !== this.master) this.takeRole(message.master);
        break;
    }
  }

  /** Ends the current reign, if any, and then follows `master` or starts a new history. */
  protected takeRole(master: NodeId | null): void {
    this.master = master;
    this.followers.clear();
    this.reports.clear();
    this.lastWrites.clear();
    for (const { command } of this.waits.splice(0)) this.output({ type: 'error', id: command.id, code: 'UNBLOCKED' });
    if (master !== null) {
      this.report('psync');
      return;
    }
    const reign = Number(this.storage.get('reign') ?? 0) + 1;
    this.storage.set('reign', reign);
    this.promotedAt = { replId: this.replId, offset: this.offset };
    this.replId = `${this.self}#${reign}`;
  }

  private apply(entry: Entry): void {
    if (entry.type === 'set') this.data.set(entry.key, entry.value);
    else if (entry.type === 'delete') this.data.delete(entry.key);
    else this.marks.set(entry.slot, entry);
    this.offset++;
    this.backlog.push(entry);
    if (this.backlog.length > this.options.backlog) this.backlog.shift();
  }

  /** Adds an entry to this master's history, and streams it. */
  protected append(entry: Entry): void {
    const message: Message = { type: 'stream', replId: this.replId!, offset: this.offset, entries: [entry] };
    this.apply(entry);
    for (const replica of this.followers) this.send(replica, message);
  }

  private resync(replica: NodeId, asked: Position): void {
    const { offset, promotedAt, backlog } = this;
    const replId = this.replId!;
    const missing = offset - asked.offset;
    const inCurrent = asked.replId === replId && missing >= 0;
    const inPrevious = asked.replId !== null && asked.replId === promotedAt.replId && asked.offset <= promotedAt.offset;
    if (inCurrent && missing === 0) return;
    if ((inCurrent || inPrevious) && missing <= backlog.length) {
      this.send(replica, { type: 'partialResync', asked, replId, entries: backlog.slice(backlog.length - missing) });
    } else {
      const marks = [...this.marks.values()];
      this.send(replica, { type: 'fullResync', asked, replId, offset, data: [...this.data], marks });
    }
  }

  private noteReport(replica: NodeId, offset: number): void {
    this.reports.set(replica, { offset: Math.max(offset, this.reports.get(replica)?.offset ?? 0), at: this.now() });
    this.answerWaits();
  }

  /** Whether the replica has confirmed this reign's history up to `offset`. */
  protected hasReached(replica: NodeId, offset: number): boolean {
    return (this.reports.get(replica)?.offset ?? -1) >= offset;
  }

  private hasEnoughReplicas(): boolean {
    const { maxLag, minReplicas } = this.options;
    return [...this.reports.values()].filter(({ at }) => this.now() - at <= maxLag).length >= minReplicas;
  }

  private answerWaits(): void {
    this.waits = this.waits.filter(({ command, offset, deadline }) => {
      const replicas = [...this.followers].filter((replica) => this.hasReached(replica, offset)).length;
      if (replicas < command.replicas && this.now() < deadline) return true;
      this.output({ type: 'waited', id: command.id, replicas });
      return false;
    });
  }

  private report(type: 'psync' | 'ack'): void {
    if (this.master !== null) this.send(this.master, { type, replId: this.replId, offset: this.offset });
  }

  private isAt({ replId, offset }: Position): boolean {
    return replId === this.replId && offset === this.offset;
  }

  /** Applies the entries after `start`. Within our own history, they may overlap what we already have. */
  private extend(start: Position, replId: string, entries: Entry[]): void {
    const known = this.offset - start.offset;
    const usable = replId === this.replId ? known >= 0 : this.isAt(start);
    if (!usable) return;
    this.replId = replId;
    for (const entry of entries.slice(known)) this.apply(entry);
    this.report('ack');
  }

  /** A snapshot must either take us forward in our own history, or answer exactly our position. */
  private loadSnapshot({ asked, replId, offset, data, marks }: MessageOf<'fullResync'>): void {
    const usable = replId === this.replId ? offset > this.offset : this.isAt(asked);
    if (!usable) return;
    this.replId = replId;
    this.offset = offset;
    this.data = new Map(data);
    this.marks = new Map(marks.map((mark) => [mark.slot, mark]));
    this.backlog = [];
    this.report('ack');
  }

  get status(): ServerStatus {
    return { master: this.master, replId: this.replId, offset: this.offset, data: [...this.data] };
  }
}
