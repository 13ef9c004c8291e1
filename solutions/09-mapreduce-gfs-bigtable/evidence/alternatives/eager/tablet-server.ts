import { Node, type NodeId } from '#contract';
import type {
  Entry,
  FileRecord,
  Of,
  Pair,
  TabletMessage,
  TabletOptions,
  TabletOutput,
  TabletRequest,
  TabletStatus,
} from '../../../messages.ts';

export type Put = Of<Entry, 'put'>;
export type Reply = Of<TabletMessage, 'reply'>;
/** A call's id. It may carry the answer that is due if the call succeeds, so any boot can give that answer. */
export interface Tag {
  generation: number;
  step: string;
  answer?: TabletOutput;
  from?: number;
}
export interface Tablet {
  name: string;
  generation: number;
  isReady: boolean;
  /** The reads of the recovery that are still open. */
  reads: number;
  tables: string[];
  garbage: string[];
  /** How many log entries the tables cover. An entry's `seq` is its position in the log. */
  redo: number;
  memtable: Entry[];
  /** The live cells, including the writes in flight. */
  cells: Put[];
  /** Part D: the rows are `low <= row < high`. */
  low: string;
  high: string | null;
}

export const entriesOf = (records: FileRecord[]): Entry[] =>
  records.filter((each): each is Entry => !Array.isArray(each) && each.type !== 'manifest');

function apply(cells: Put[], entry: Entry): Put[] {
  if (entry.type === 'delete') return cells.filter(({ row }) => row !== entry.row);
  return [...cells.filter(({ row, column }) => row !== entry.row || column !== entry.column), entry];
}

/** There is no manifest: a tablet is its newest `base-0-TO`, the chain of `delta-FROM-TO` after it, and its log. */
function chainOf(files: string[]): { tables: string[]; redo: number } {
  const parsed = files.map((file) => {
    const [kind, from, to] = (file.split('/')[1] ?? '').split('-');
    return { file, kind, from: Number(from), to: Number(to) };
  });
  const base = parsed.filter(({ kind }) => kind === 'base').sort((a, b) => b.to - a.to)[0];
  const tables = base ? [base.file] : [];
  let redo = base?.to ?? 0;
  for (const delta of parsed.filter(({ kind }) => kind === 'delta').sort((a, b) => a.from - b.from)) {
    if (delta.from !== redo) continue;
    tables.push(delta.file);
    redo = delta.to;
  }
  return { tables, redo };
}

/**
 * Never looks at a clock. The link is FIFO and a fence only rises, so the calls of one generation that succeed are a
 * prefix of those sent. Hence everything is pipelined, and each answer waits for the success of one call.
 */
export class TabletServer extends Node<TabletMessage, TabletRequest, TabletOutput, TabletOptions> {
  protected tablet: Tablet | null = null;
  /** What a standby has seen of `left/log`, which only ever grows. */
  private tail: { from: number; entries: Entry[] } = { from: 0, entries: [] };

  override onStart(): void {
    this.onTimer('tick');
  }

  override onTimer(_name: string): void {
    const { chubby, period } = this.options;
    const { tablet } = this;
    if (tablet) this.send(chubby, { type: 'keepAlive', lock: tablet.name, generation: tablet.generation, sentAt: 0 });
    else this.standBy();
    this.setTimer('tick', period);
  }

  protected standBy(): void {
    this.send(this.options.chubby, { type: 'acquire', lock: 'left', sentAt: 0 });
    this.call({ type: 'list', id: this.tag({ generation: 0, step: 'peek' }), file: 'left' });
  }

  protected tag(tag: Tag): string {
    return JSON.stringify(tag);
  }

  protected call(message: TabletMessage): void {
    this.send(this.options.fileSystem, message);
  }

  override onMessage(_from: NodeId, message: TabletMessage): void {
    if (message.type === 'granted') this.open(message.lock, message.generation);
    else if (message.type === 'denied' && message.generation === this.tablet?.generation) this.tablet = null;
    else if (message.type === 'reply') this.onReply(JSON.parse(message.id) as Tag, message);
  }

  protected open(name: string, generation: number): void {
    this.tablet = {
      name,
      generation,
      isReady: false,
      reads: 0,
      tables: [],
      garbage: [],
      redo: 0,
      memtable: [],
      cells: [],
      low: '',
      high: null,
    };
    this.call({ type: 'fence', id: this.tag({ generation, step: 'fence' }), file: name, generation });
    this.call({ type: 'list', id: this.tag({ generation, step: 'list' }), file: name });
  }

  protected onReply(tag: Tag, reply: Reply): void {
    const { tablet } = this;
    const { step, answer } = tag;
    if (answer) this.output(reply.error === null ? answer : { type: 'refused', id: answer.id });
    if (step === 'peek' && !tablet && reply.files.includes('left/log')) {
      const from = chainOf(reply.files).redo;
      this.call({ type: 'read', id: this.tag({ generation: 0, step: 'tail', from }), file: 'left/log', from });
    }
    if (step === 'tail' && reply.error === null) this.tail = { from: tag.from ?? 0, entries: entriesOf(reply.records) };
    if (!tablet || tag.generation !== tablet.generation) return;
    if (reply.error !== null) {
      this.tablet = null;
      return;
    }
    if (step === 'list') this.load(tablet, reply.files);
    else if (step === 'read') {
      this.loaded(tablet, reply);
      tablet.reads--;
    } else return;
    if (tablet.reads === 0) this.finishRecovery(tablet);
  }

  protected read(tablet: Tablet, file: string, from: number): void {
    tablet.reads++;
    this.call({ type: 'read', id: this.tag({ generation: tablet.generation, step: 'read' }), file, from });
  }

  protected load(tablet: Tablet, files: string[]): void {
    const { tables, redo } = chainOf(files);
    const log = `${tablet.name}/log`;
    tablet.tables = tables;
    tablet.redo = redo;
    tablet.garbage = files.filter((file) => file.includes('-') && !tables.includes(file));
    if (tablet.name === 'left' && this.tail.from <= redo)
      tablet.memtable = this.tail.entries.slice(redo - this.tail.from);
    for (const table of tables) this.read(tablet, table, 0);
    if (files.includes(log)) this.read(tablet, log, redo + tablet.memtable.length);
  }

  /** The replies come in order: the oldest table first. */
  protected loaded(tablet: Tablet, reply: Reply): void {
    const entries = entriesOf(reply.records);
    if (reply.file === `${tablet.name}/log`) tablet.memtable.push(...entries);
    else for (const entry of entries) tablet.cells = apply(tablet.cells, entry);
  }

  private finishRecovery(tablet: Tablet): void {
    for (const entry of tablet.memtable) tablet.cells = apply(tablet.cells, entry);
    this.remove(tablet, tablet.garbage);
    tablet.garbage = [];
    tablet.isReady = true;
    this.flushIfFull(tablet);
  }

  private remove({ generation }: Tablet, files: string[]): void {
    for (const file of files)
      this.call({ type: 'remove', id: this.tag({ generation, step: 'change' }), file, generation });
  }

  private flushIfFull(tablet: Tablet): void {
    if (tablet.memtable.length >= this.options.memtableSize)
      this.flush(tablet, tablet.tables.length >= this.options.tablesMax);
  }

  private flush(tablet: Tablet, isMajor: boolean): void {
    const { name, generation, redo } = tablet;
    const end = redo + tablet.memtable.length;
    const id = this.tag({ generation, step: 'change' });
    const file = `${name}/tmp-${generation}`;
    const to = isMajor ? `${name}/base-0-${end}` : `${name}/delta-${redo}-${end}`;
    const records = isMajor ? tablet.cells : tablet.memtable;
    this.call({ type: 'create', id, file, generation, records });
    this.call({ type: 'rename', id, file, to, generation });
    if (isMajor)
      this.remove(
        tablet,
        tablet.tables.filter((table) => table !== to),
      );
    tablet.tables = isMajor ? [to] : [...tablet.tables, to];
    tablet.redo = end;
    tablet.memtable = [];
  }

  /** Answers once the file system has confirmed the generation, and with it all earlier calls. */
  protected confirm({ name, generation }: Tablet, answer: TabletOutput): void {
    this.call({ type: 'fence', id: this.tag({ generation, step: 'change', answer }), file: name, generation });
  }

  override onRequest(request: TabletRequest): void {
    const { tablet } = this;
    const { id } = request;
    if (!tablet?.isReady || request.type === 'split') return this.output({ type: 'refused', id });
    if (request.type === 'compact') {
      this.flush(tablet, true);
      return this.confirm(tablet, { type: 'ok', id });
    }
    const { row } = request;
    if (row < tablet.low || (tablet.high !== null && row >= tablet.high)) return this.output({ type: 'refused', id });
    if (request.type === 'get') {
      const cells = tablet.cells.filter((cell) => cell.row === row).map(({ column, value }): Pair => [column, value]);
      return this.confirm(tablet, { type: 'row', id, cells });
    }
    const { name, generation } = tablet;
    const seq = tablet.redo + tablet.memtable.length + 1;
    const entry: Entry =
      request.type === 'put'
        ? { type: 'put', row, column: request.column, value: request.value, seq }
        : { type: 'delete', row, seq };
    const tag = this.tag({ generation, step: 'change', answer: { type: 'ok', id } });
    this.call({ type: 'append', id: tag, file: `${name}/log`, generation, records: [entry] });
    tablet.memtable.push(entry);
    tablet.cells = apply(tablet.cells, entry);
    this.flushIfFull(tablet);
  }

  get status(): TabletStatus {
    return { tablet: this.tablet?.isReady ? this.tablet.name : null, memtable: this.tablet?.memtable.length ?? 0 };
  }
}
