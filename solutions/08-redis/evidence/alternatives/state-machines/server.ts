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

/** Everything that a master knows lasts for one reign. */
export interface Master {
  readonly kind: 'master';
  readonly replId: string;
  /** Where this history branched off the previous one. */
  readonly fork: Position;
  /** How far each replica has got in this history, or null if it is in another. */
  readonly progress: Map<NodeId, number | null>;
  /** The replicas whose `lag` timer is running. */
  readonly inTouch: Set<NodeId>;
  readonly lastWrites: Map<string, number>;
  readonly waits: Map<number, { offset: number; replicas: number }>;
}

interface Replica {
  readonly kind: 'replica';
  readonly master: NodeId;
  /** Stream messages that have arrived before their turn. */
  early: MessageOf<'stream'>[];
}

type Role = { readonly kind: 'booting' } | Master | Replica;

/** Whatever does not fit in the buffer is fetched by the next psync. */
const MAX_EARLY = 64;

/** A timer is called either `kind` or `kind:subject`. */
export function parseTimer(name: string): [kind: string, subject: string] {
  const colon = name.indexOf(':');
  return colon < 0 ? [name, ''] : [name.slice(0, colon), name.slice(colon + 1)];
}

/** Part A. A Redis server, which keeps its data only in memory. Part C extends this class. */
export class Server<Options extends ServerOptions = ServerOptions> extends Node<Message, Command, Reply, Options> {
  protected role: Role = { kind: 'booting' };
  protected replId: string | null = null;
  protected offset = 0;
  protected data = new Map<string, string>();
  protected marks = new Map<number, Mark>();
  /** The entries that lead up to `offset`. */
  private backlog: Entry[] = [];

  override onStart(): void {
    this.follow(this.configuredMaster());
  }

  /** Whom to follow after a boot. */
  protected configuredMaster(): NodeId | null {
    const stored = this.storage.get('master') as NodeId | null | undefined;
    return stored === undefined ? this.options.master : stored;
  }

  override onRequest(command: Command): void {
    if (command.type === 'get') {
      this.output({ type: 'value', id: command.id, value: this.data.get(command.key) ?? null });
    } else if (command.type === 'set' || command.type === 'wait') {
      if (this.role.kind !== 'master') this.output({ type: 'error', id: command.id, code: 'READONLY' });
      else if (command.type === 'set') this.onSet(this.role, command);
      else this.onWait(this.role, command);
    }
  }

  override onMessage(from: NodeId, message: Message): void {
    const { role } = this;
    switch (message.type) {
      case 'psync':
      case 'ack':
        if (role.kind !== 'master') break;
        if (message.type === 'psync') this.resync(role, from, { replId: message.replId, offset: message.offset });
        this.onReport(role, from, message);
        break;
      case 'fullResync':
      case 'partialResync':
      case 'stream':
        if (role.kind !== 'replica' || from !== role.master) break;
        if (message.type === 'stream') this.onStream(role, message);
        else this.onResync(role, message);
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
    const [kind, subject] = parseTimer(name);
    const { role } = this;
    if (role.kind === 'replica' && kind === 'psync') this.requestSync(role);
    if (role.kind === 'master' && kind === 'lag') role.inTouch.delete(subject);
    if (role.kind === 'master' && kind === 'wait') this.endWait(role, Number(subject));
  }

  get status(): ServerStatus {
    return { master: this.master, ...this.position, data: [...this.data] };
  }

  protected get master(): NodeId | null {
    return this.role.kind === 'replica' ? this.role.master : null;
  }

  private get position(): Position {
    return { replId: this.replId, offset: this.offset };
  }

  /** Follows `master`, or becomes a master if that is null. The data and the backlog stay. */
  protected follow(master: NodeId | null): void {
    if (this.role.kind !== 'booting' && master === this.master) return;
    if (this.role.kind === 'master') this.endReign(this.role);
    if (master === null) return this.beginReign();
    this.role = { kind: 'replica', master, early: [] };
    this.requestSync(this.role);
  }

  private applyEntry(entry: Entry): void {
    if (entry.type === 'set') this.data.set(entry.key, entry.value);
    else if (entry.type === 'delete') this.data.delete(entry.key);
    else this.marks.set(entry.slot, entry);
    this.offset++;
    this.backlog.push(entry);
    if (this.backlog.length > this.options.backlog) this.backlog.shift();
  }

  // As a master

  private beginReign(): void {
    const reigns = Number(this.storage.get('reigns') ?? 0) + 1;
    this.storage.set('reigns', reigns);
    this.cancelTimer('psync');
    this.role = {
      kind: 'master',
      replId: `${this.self}/${reigns}`,
      fork: this.position,
      progress: new Map(),
      inTouch: new Set(),
      lastWrites: new Map(),
      waits: new Map(),
    };
    this.replId = this.role.replId;
  }

  protected endReign(role: Master): void {
    for (const replica of role.inTouch) this.cancelTimer(`lag:${replica}`);
    for (const id of role.waits.keys()) {
      this.cancelTimer(`wait:${id}`);
      this.output({ type: 'error', id, code: 'UNBLOCKED' });
    }
  }

  /** Adds an entry to the history, and streams it to every replica that has reported. */
  protected append({ replId, progress }: Master, entry: Entry): void {
    const { offset } = this;
    this.applyEntry(entry);
    for (const replica of progress.keys()) this.send(replica, { type: 'stream', replId, offset, entries: [entry] });
  }

  protected replicasAt(role: Master, offset: number): NodeId[] {
    return [...role.progress].filter(([, reached]) => reached !== null && reached >= offset).map(([node]) => node);
  }

  private onSet(role: Master, { id, client, key, value }: CommandOf<'set'>): void {
    if (role.inTouch.size < this.options.minReplicas) return this.output({ type: 'error', id, code: 'NOREPLICAS' });
    this.append(role, { type: 'set', key, value });
    role.lastWrites.set(client, this.offset);
    this.output({ type: 'ok', id });
  }

  private onWait(role: Master, { id, client, replicas, timeout }: CommandOf<'wait'>): void {
    role.waits.set(id, { offset: role.lastWrites.get(client) ?? 0, replicas });
    this.setTimer(`wait:${id}`, timeout);
    this.endSatisfiedWaits(role);
  }

  private endSatisfiedWaits(role: Master): void {
    for (const [id, { offset, replicas }] of role.waits) {
      if (this.replicasAt(role, offset).length >= replicas) this.endWait(role, id);
    }
  }

  private endWait(role: Master, id: number): void {
    const wait = role.waits.get(id);
    if (wait === undefined) return;
    role.waits.delete(id);
    this.cancelTimer(`wait:${id}`);
    this.output({ type: 'waited', id, replicas: this.replicasAt(role, wait.offset).length });
  }

  private onReport(role: Master, from: NodeId, { replId, offset }: Position): void {
    // Reports can overtake each other, so keep the highest.
    role.progress.set(from, replId === role.replId ? Math.max(offset, role.progress.get(from) ?? 0) : null);
    role.inTouch.add(from);
    this.setTimer(`lag:${from}`, this.options.maxLag + this.options.period);
    this.endSatisfiedWaits(role);
  }

  private resync({ replId, fork }: Master, to: NodeId, asked: Position): void {
    const { offset, backlog } = this;
    const missing = offset - asked.offset;
    if (asked.replId === replId && missing === 0) return;
    const isPrefix = asked.replId === replId || (asked.replId === fork.replId && asked.offset <= fork.offset);
    if (isPrefix && missing >= 0 && missing <= backlog.length) {
      this.send(to, { type: 'partialResync', asked, replId, entries: backlog.slice(backlog.length - missing) });
    } else {
      const snapshot = { data: [...this.data], marks: [...this.marks.values()] };
      this.send(to, { type: 'fullResync', asked, replId, offset, ...snapshot });
    }
  }

  // As a replica

  private requestSync(role: Replica): void {
    this.send(role.master, { type: 'psync', ...this.position });
    this.setTimer('psync', this.options.period);
  }

  private onStream(role: Replica, message: MessageOf<'stream'>): void {
    role.early = [...role.early, message].slice(-MAX_EARLY);
    const before = this.offset;
    this.drain(role);
    if (this.offset > before) this.send(role.master, { type: 'ack', ...this.position });
  }

  private onResync(role: Replica, message: MessageOf<'fullResync' | 'partialResync'>): void {
    if (message.asked.replId !== this.replId || message.asked.offset !== this.offset) return;
    if (message.type === 'partialResync') {
      for (const entry of message.entries) this.applyEntry(entry);
    } else {
      this.data = new Map(message.data);
      this.marks = new Map(message.marks.map((mark) => [mark.slot, mark]));
      this.offset = message.offset;
      this.backlog = [];
    }
    this.replId = message.replId;
    this.drain(role);
    this.send(role.master, { type: 'ack', ...this.position });
  }

  /** Applies the buffered messages whose turn has come, skipping the entries that we already have. */
  private drain(role: Replica): void {
    for (;;) {
      const next = role.early.find(({ replId, offset }) => replId === this.replId && offset <= this.offset);
      if (next === undefined) return;
      role.early = role.early.filter((message) => message !== next);
      for (const entry of next.entries.slice(this.offset - next.offset)) this.applyEntry(entry);
    }
  }
}
