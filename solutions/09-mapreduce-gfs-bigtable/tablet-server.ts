import { Node, type NodeId } from '#contract';
import type {
  Entry,
  FileMessage,
  Manifest,
  Of,
  Pair,
  TabletMessage,
  TabletOptions,
  TabletOutput,
  TabletRequest,
  TabletStatus,
} from './messages.ts';

/** What to do with the reply to a call. */
type Step =
  | { readonly type: 'nothing' | 'manifest' | 'table' | 'log' | 'drained' }
  | { readonly type: 'logged'; readonly id: string; readonly entry: Entry }
  | { readonly type: 'ok'; readonly id: string };

type Call<Message = FileMessage> = Message extends unknown ? Omit<Message, 'id' | 'generation'> : never;

/** Everything that belongs to one generation of one lock. */
export interface Tablet {
  /** Also the name of its lock and its directory. */
  readonly name: string;
  readonly generation: number;
  leaseEndsAt: number;
  isLoaded: boolean;
  manifest: Manifest;
  /** Oldest first, as in the manifest. They are small and in memory, so unlike real SSTables they need no order. */
  tables: Entry[][];
  /** The log's entries after the redo point. */
  memtable: Entry[];
  seq: number;
  filesCreated: number;
  /** One for each unanswered call. The file system answers in order. */
  readonly steps: Step[];
}

/** Keeps the entries that nothing newer hides. Deletions stay, because they may hide entries in other tables. */
export function merge(entries: readonly Entry[]): Entry[] {
  const newest: Entry[] = [];
  const hides = (newer: Entry, older: Entry) =>
    newer.row === older.row && (newer.type === 'delete' || (older.type === 'put' && newer.column === older.column));
  for (const entry of [...entries].sort((a, b) => b.seq - a.seq))
    if (!newest.some((it) => hides(it, entry))) newest.push(entry);
  return newest;
}

/** Part C. Serves the tablet while it holds its lock, and keeps no durable state of its own (Bigtable §5.2–5.4). */
export class TabletServer extends Node<TabletMessage, TabletRequest, TabletOutput, TabletOptions> {
  protected tablet: Tablet | undefined;

  override onStart(): void {
    this.onTimer();
  }

  override onTimer(): void {
    const { tablet } = this;
    const { chubby, period } = this.options;
    const sentAt = this.now();
    if (tablet === undefined) this.send(chubby, { type: 'acquire', lock: this.wantedLock(), sentAt });
    else this.send(chubby, { type: 'keepAlive', lock: tablet.name, generation: tablet.generation, sentAt });
    this.setTimer('tick', period);
  }

  override onMessage(_from: NodeId, message: TabletMessage): void {
    if (message.type === 'granted') return this.load(message);
    const { tablet } = this;
    if (tablet === undefined) return;
    if (message.type === 'reply' && message.id === `${tablet.generation}`) this.onReply(tablet, message);
    else if (message.type === 'extended' && message.generation === tablet.generation)
      tablet.leaseEndsAt = this.endOfLease(message.sentAt);
    else if (message.type === 'denied' && message.generation === tablet.generation) this.tablet = undefined;
  }

  override onRequest(request: TabletRequest): void {
    const { tablet } = this;
    const { id } = request;
    if (tablet === undefined || !this.accepts(tablet, request)) return this.output({ type: 'refused', id });
    if (request.type === 'get') this.output({ type: 'row', id, cells: this.cellsOf(tablet, request.row) });
    else if (request.type === 'compact') this.compactAll(tablet, id);
    else if (request.type === 'split') this.split(tablet, request);
    else {
      const { id: _, ...change } = request;
      const entry = { ...change, seq: ++tablet.seq };
      this.call(tablet, { type: 'append', file: tablet.manifest.log, records: [entry] }, { type: 'logged', id, entry });
    }
  }

  /** Chubby started the lease after `sentAt`, and this clock may be slow. */
  private endOfLease(sentAt: number): number {
    return sentAt + this.options.lease * (1 - this.options.drift);
  }

  protected accepts(tablet: Tablet, request: TabletRequest): boolean {
    if (!tablet.isLoaded || this.now() >= tablet.leaseEndsAt) return false;
    // Writes in flight add to the log that a successor may have to replay.
    const inFlight = tablet.steps.filter(({ type }) => type === 'logged').length;
    return request.type === 'get' || inFlight < this.options.memtableSize;
  }

  private cellsOf({ tables, memtable }: Tablet, row: string): Pair[] {
    const entries = [...tables.flat(), ...memtable].filter((it) => it.row === row);
    return merge(entries).flatMap((it): Pair[] => (it.type === 'put' ? [[it.column, it.value]] : []));
  }

  protected call({ generation, steps }: Tablet, call: Call, step: Step = { type: 'nothing' }): void {
    steps.push(step);
    this.send(this.options.fileSystem, {
      ...call,
      id: `${generation}`,
      ...(call.type !== 'read' && { generation }),
    } as FileMessage);
  }

  /** The fence comes first: what the previous holder adds before it is read below, and after it nothing is added. */
  private load({ lock: name, generation, sentAt }: Of<TabletMessage, 'granted'>): void {
    const tablet: Tablet = {
      name,
      generation,
      leaseEndsAt: this.endOfLease(sentAt),
      isLoaded: false,
      manifest: this.firstManifest(name),
      tables: [],
      memtable: [],
      seq: 0,
      filesCreated: 0,
      steps: [],
    };
    this.tablet = tablet;
    this.call(tablet, { type: 'fence', file: name });
    this.call(tablet, { type: 'read', file: `${name}/manifest` }, { type: 'manifest' });
  }

  private onReply(tablet: Tablet, { error, records }: Of<FileMessage, 'reply'>): void {
    const step = tablet.steps.shift() as Step;
    // A new tablet has no manifest and no log. Any other error means that a successor has taken over.
    if (error !== null && step.type !== 'manifest' && step.type !== 'log') this.tablet = undefined;
    else if (step.type === 'manifest') {
      tablet.manifest = (records.at(-1) as Manifest | undefined) ?? tablet.manifest;
      const { tables, log, redo } = tablet.manifest;
      for (const file of tables) this.call(tablet, { type: 'read', file }, { type: 'table' });
      this.call(tablet, { type: 'read', file: log, from: redo }, { type: 'log' });
    } else if (step.type === 'table') tablet.tables.push(records as Entry[]);
    else if (step.type === 'log') {
      tablet.seq = (records.at(-1) as Entry | undefined)?.seq ?? tablet.manifest.seq;
      tablet.isLoaded = true;
      this.apply(tablet, records as Entry[]);
    } else if (step.type === 'logged') this.apply(tablet, [step.entry]);
    else if (step.type === 'drained') this.drained(tablet);
    if (error === null && 'id' in step) this.output({ type: 'ok', id: step.id });
  }

  private apply(tablet: Tablet, entries: readonly Entry[]): void {
    tablet.memtable.push(...entries);
    if (tablet.memtable.length < this.options.memtableSize) return;
    const kept = Math.min(tablet.tables.length, this.options.tablesMax - 1);
    this.compact(tablet, kept, merge([...tablet.tables.slice(kept).flat(), ...tablet.memtable]));
  }

  /** A major compaction. No older table is left, so the deletions have nothing to hide. */
  private compactAll(tablet: Tablet, id: string): void {
    const live = merge([...tablet.tables.flat(), ...tablet.memtable]).filter(({ type }) => type === 'put');
    this.compact(tablet, 0, live);
    this.call(tablet, { type: 'fence', file: tablet.name }, { type: 'ok', id });
  }

  /**
   * Replaces the memtable, and all but the `kept` oldest tables, with one table. A crash may cut this short at any
   * point: the table is created before a manifest names it, and the old ones are removed after that.
   */
  private compact(tablet: Tablet, kept: number, entries: Entry[]): void {
    const { manifest, memtable, name } = tablet;
    this.commit(tablet, {
      tables: [...manifest.tables.slice(0, kept), this.create(tablet, entries)],
      redo: manifest.redo + memtable.length,
      seq: memtable.at(-1)?.seq ?? manifest.seq,
    });
    // The fence protects only this tablet's own directory.
    const replaced = manifest.tables.slice(kept).filter((file) => file.startsWith(`${name}/`));
    for (const file of replaced) this.call(tablet, { type: 'remove', file });
    tablet.tables = [...tablet.tables.slice(0, kept), entries];
    tablet.memtable = [];
  }

  /** The generation keeps the name apart from any table that a predecessor created but never committed. */
  protected create(tablet: Tablet, records: Entry[]): string {
    const file = `${tablet.name}/table-${tablet.generation}-${++tablet.filesCreated}`;
    this.call(tablet, { type: 'create', file, records });
    return file;
  }

  protected commit(tablet: Tablet, changes: Partial<Manifest>, step?: Step): void {
    tablet.manifest = { ...tablet.manifest, ...changes };
    this.call(tablet, { type: 'append', file: `${tablet.name}/manifest`, records: [tablet.manifest] }, step);
  }

  // Part D overrides these.

  protected wantedLock(): string {
    return 'left';
  }

  protected firstManifest(name: string): Manifest {
    return { type: 'manifest', tables: [], log: `${name}/log`, redo: 0, seq: 0 };
  }

  protected split(_tablet: Tablet, { id }: Of<TabletRequest, 'split'>): void {
    this.output({ type: 'refused', id });
  }

  protected drained(_tablet: Tablet): void {}

  get status(): TabletStatus {
    const { tablet } = this;
    return { tablet: tablet?.isLoaded ? tablet.name : null, memtable: tablet?.memtable.length ?? 0 };
  }
}
