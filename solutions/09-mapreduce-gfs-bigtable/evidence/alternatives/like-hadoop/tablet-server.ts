import { Node, type NodeId } from '#contract';
import type {
  Entry,
  FileRecord,
  Manifest,
  Of,
  Pair,
  TabletMessage,
  TabletOptions,
  TabletOutput,
  TabletRequest,
  TabletStatus,
} from '../../../messages.ts';

export const LEFT = 'left';
export const RIGHT = 'right';
export type Reply = Of<TabletMessage, 'reply'>;
export type Queued = Exclude<TabletRequest, { type: 'get' }>;

/** Everything that belongs to one generation of one lock. */
export interface Tablet {
  name: string;
  generation: number;
  leaseEnd: number;
  isOpen: boolean;
  /** Oldest first. */
  tables: { file: string; entries: Entry[] }[];
  /** Each memtable has its own log, and holds exactly its entries. */
  log: string;
  memtable: Entry[];
  seq: number;
  nextFile: number;
  /** The boundary, and the tables that must be kept for the other tablet. */
  split: { row: string; tables: string[] } | null;
  /** Requests that have not been sent to the file system. */
  queue: Queued[];
  /** The one group commit or checkpoint in flight. */
  job: { replies: number; entries: Entry[]; ids: string[] } | null;
}

const entriesOf = (records: FileRecord[]): Entry[] =>
  records.filter((record): record is Entry => !Array.isArray(record) && record.type !== 'manifest');

export const lastManifest = (records: FileRecord[]): Manifest | undefined =>
  records.findLast((record): record is Manifest => !Array.isArray(record) && record.type === 'manifest');

/** The visible cells, and each row's last deletion unless there is nothing older for it to hide. */
function merge(entries: Entry[], isBottom: boolean): Entry[] {
  const rows = new Map<string, Entry[]>();
  for (const entry of [...entries].sort((a, b) => a.seq - b.seq)) {
    if (entry.type === 'delete') rows.set(entry.row, isBottom ? [] : [entry]);
    else {
      const rest = (rows.get(entry.row) ?? []).filter((old) => old.type === 'delete' || old.column !== entry.column);
      rows.set(entry.row, [...rest, entry]);
    }
  }
  return [...rows].sort((a, b) => (a[0] < b[0] ? -1 : 1)).flatMap(([, kept]) => kept);
}

const filesOf = (t: Tablet): string[] => [
  ...new Set([`${t.name}/manifest`, t.log, ...t.tables.map(({ file }) => file), ...(t.split?.tables ?? [])]),
];
const isOwn = (t: Tablet, file: string): boolean => file.startsWith(`${t.name}/`);
const hasRow = (t: Tablet, row: string): boolean => !t.split || (t.name === LEFT) === row < t.split.row;

/** Part C. Group commit, one log for each memtable, size-tiered merges, and garbage collection after a recovery. */
export class TabletServer extends Node<TabletMessage, TabletRequest, TabletOutput, TabletOptions> {
  protected tablet: Tablet | null = null;

  override onStart(): void {
    this.onTimer();
  }

  override onTimer(): void {
    this.setTimer('tick', this.options.period);
    const { tablet: t, options } = this;
    if (t) this.send(options.chubby, { type: 'keepAlive', lock: t.name, generation: t.generation, sentAt: this.now() });
    else this.send(options.chubby, { type: 'acquire', lock: this.nextLock(), sentAt: this.now() });
  }

  protected nextLock(): string {
    return LEFT;
  }

  override onMessage(_from: NodeId, message: TabletMessage): void {
    const t = this.tablet;
    const span = this.options.lease * (1 - this.options.drift);
    if (message.type === 'granted') {
      // A second lock is left to run out.
      if (!t || t.name === message.lock) this.load(message.lock, message.generation, message.sentAt + span);
    } else if (!t) return;
    else if (message.type === 'extended' && message.generation === t.generation)
      t.leaseEnd = Math.max(t.leaseEnd, message.sentAt + span);
    else if (message.type === 'denied' && message.generation === t.generation) this.drop();
    else if (message.type === 'reply' && message.id.startsWith(`${t.generation}:`))
      this.onReply(t, message.id.slice(message.id.indexOf(':') + 1), message);
  }

  override onRequest(request: TabletRequest): void {
    const t = this.tablet;
    const { id } = request;
    if (!t?.isOpen || this.now() >= t.leaseEnd) return this.output({ type: 'refused', id });
    if (request.type !== 'compact' && request.type !== 'split' && !hasRow(t, request.row))
      return this.output({ type: 'refused', id });
    if (request.type === 'get') {
      const all = [...t.tables.flatMap(({ entries }) => entries), ...t.memtable];
      const cells: Pair[] = [];
      for (const entry of merge(
        all.filter(({ row }) => row === request.row),
        true,
      ))
        if (entry.type === 'put') cells.push([entry.column, entry.value]);
      return this.output({ type: 'row', id, cells });
    }
    t.queue.push(request);
    this.pump(t);
  }

  private load(name: string, generation: number, leaseEnd: number): void {
    this.drop();
    const t: Tablet = {
      name,
      generation,
      leaseEnd,
      isOpen: false,
      tables: [],
      log: `${name}/log-0`,
      memtable: [],
      seq: 0,
      nextFile: 0,
      split: null,
      queue: [],
      job: null,
    };
    this.tablet = t;
    this.send(this.options.fileSystem, { type: 'fence', id: `${generation}:fence`, file: name, generation });
    this.read(t, 'manifest', `${name}/manifest`);
  }

  /** The job in flight may have been stored, so its requests stay unanswered. */
  protected drop(): void {
    for (const { id } of this.tablet?.queue ?? []) this.output({ type: 'refused', id });
    this.tablet = null;
  }

  protected read(t: Tablet, step: string, file: string): void {
    this.send(this.options.fileSystem, { type: 'read', id: `${t.generation}:${step}`, file });
  }

  protected onReply(t: Tablet, step: string, reply: Reply): void {
    if (reply.error !== null && (reply.error !== 'missing' || step === 'table')) return this.drop();
    if (step === 'manifest') {
      const manifest = lastManifest(reply.records);
      if (manifest) {
        t.log = manifest.log;
        t.seq = manifest.seq;
        t.split = manifest.split ?? null;
      }
      this.readData(t, manifest?.tables ?? []);
    } else if (step === 'table') t.tables.push({ file: reply.file, entries: entriesOf(reply.records) });
    else if (step === 'log') {
      t.memtable = entriesOf(reply.records);
      for (const { seq } of t.memtable) t.seq = Math.max(t.seq, seq);
    } else if (step === 'list') {
      const { generation } = t;
      const needed = filesOf(t);
      for (const file of reply.files)
        if (!needed.includes(file))
          this.send(this.options.fileSystem, { type: 'remove', id: `${generation}:garbage`, file, generation });
      t.isOpen = true;
      this.pump(t);
    } else if (step === 'job' && t.job && --t.job.replies === 0) {
      const { entries, ids } = t.job;
      t.job = null;
      t.memtable.push(...entries);
      for (const id of ids) this.output({ type: 'ok', id });
      this.pump(t);
    }
  }

  protected readData(t: Tablet, tables: string[]): void {
    for (const file of tables) this.read(t, 'table', file);
    this.read(t, 'log', t.log);
    this.send(this.options.fileSystem, { type: 'list', id: `${t.generation}:list`, file: t.name });
  }

  /** Starts the next job, if there is none. */
  private pump(t: Tablet): void {
    while (!t.job) {
      const head = t.queue[0];
      if (t.memtable.length >= this.options.memtableSize) this.checkpoint(t, [], 'minor');
      else if (!head) return;
      else if (head.type === 'compact') {
        t.queue.shift();
        this.checkpoint(t, [head.id], 'major');
      } else if (head.type === 'split') {
        t.queue.shift();
        this.onSplit(t, head);
      } else this.commitGroup(t);
    }
  }

  protected onSplit(_t: Tablet, { id }: Of<TabletRequest, 'split'>): void {
    this.output({ type: 'refused', id });
  }

  private commitGroup(t: Tablet): void {
    const entries: Entry[] = [];
    const ids: string[] = [];
    while (entries.length < this.options.memtableSize) {
      const next = t.queue[0];
      if (next?.type !== 'put' && next?.type !== 'delete') break;
      t.queue.shift();
      const { id, row } = next;
      if (!hasRow(t, row)) {
        this.output({ type: 'refused', id });
        continue;
      }
      const seq = ++t.seq;
      entries.push(
        next.type === 'put'
          ? { type: 'put', row, column: next.column, value: next.value, seq }
          : { type: 'delete', row, seq },
      );
      ids.push(id);
    }
    if (entries.length === 0) return;
    const { generation } = t;
    t.job = { replies: 1, entries, ids };
    this.send(this.options.fileSystem, {
      type: 'append',
      id: `${generation}:job`,
      file: t.log,
      generation,
      records: entries,
    });
  }

  /**
   * Writes out the memtable and starts a new log. The calls arrive in order, and once one is fenced so are the rest.
   * `split` replaces the tablet's; without `tables`, it pins all tables of the new manifest.
   */
  protected checkpoint(
    t: Tablet,
    ids: string[],
    kind: 'minor' | 'major',
    split?: { row: string; tables?: string[] },
  ): void {
    const before = filesOf(t);
    const isMajor = kind === 'major' || t.tables.some(({ file }) => !isOwn(t, file));
    let input = t.memtable;
    for (let top = t.tables.at(-1); top; top = t.tables.at(-1)) {
      if (!isMajor && t.tables.length < this.options.tablesMax && top.entries.length > input.length) break;
      input = [...top.entries, ...input];
      t.tables.pop();
    }
    const entries = merge(
      input.filter(({ row }) => hasRow(t, row)),
      t.tables.length === 0,
    );

    const { generation } = t;
    const call = { id: `${generation}:job`, generation };
    const suffix = `${generation}-${t.nextFile++}`;
    const calls: TabletMessage[] = [];
    if (entries.length > 0) {
      const file = `${t.name}/table-${suffix}`;
      t.tables.push({ file, entries });
      calls.push({ type: 'create', ...call, file, records: entries });
    }
    t.memtable = [];
    t.log = `${t.name}/log-${suffix}`;
    const tables = t.tables.map(({ file }) => file);
    if (split) t.split = { row: split.row, tables: split.tables ?? [...tables] };
    const manifest: Manifest = { type: 'manifest', tables, log: t.log, redo: 0, seq: t.seq };
    if (t.split) manifest.split = { row: t.split.row, tables: [...t.split.tables] };
    calls.push({ type: 'append', ...call, file: `${t.name}/manifest`, records: [manifest] });
    const after = filesOf(t);
    for (const file of before)
      if (isOwn(t, file) && !after.includes(file)) calls.push({ type: 'remove', ...call, file });

    t.job = { replies: calls.length, entries: [], ids };
    for (const message of calls) this.send(this.options.fileSystem, message);
  }

  get status(): TabletStatus {
    const t = this.tablet;
    return t?.isOpen ? { tablet: t.name, memtable: t.memtable.length } : { tablet: null, memtable: 0 };
  }
}
