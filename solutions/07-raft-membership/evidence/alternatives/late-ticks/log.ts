import type { Storage } from '#contract';
import type { Configuration, Entry, Options, Snapshot } from '../../../messages.ts';

type LogHost = { readonly storage: Storage; readonly options: Options };

/** The log as an array, written through to storage. `entries[0]` has the index `base + 1`. */
export class RaftLog {
  snapshot: Snapshot | undefined;
  private entries: Entry[] = [];
  /** The configurations among `entries`, oldest first. */
  private changes: { index: number; configuration: Configuration }[] = [];
  private readonly host: LogHost;

  constructor(host: LogHost) {
    this.host = host;
  }

  private get disk() {
    return this.host.storage.log('log');
  }

  get base(): number {
    return this.snapshot?.lastIncludedIndex ?? 0;
  }

  get last(): number {
    return this.base + this.entries.length;
  }

  /** The latest configuration, committed or not. */
  get configuration(): Configuration {
    return this.configurationAt(this.last);
  }

  /** The index of its entry; 0 if it comes from the snapshot or the options. */
  get configurationIndex(): number {
    return this.changes.at(-1)?.index ?? 0;
  }

  /** The configuration before it. Known only while the latest one is an entry. */
  get previousConfiguration(): Configuration {
    return this.configurationAt(this.configurationIndex - 1);
  }

  /** For an index from `base` on. */
  configurationAt(index: number): Configuration {
    const source = this.changes.findLast((change) => change.index <= index) ?? this.snapshot ?? this.host.options;
    return source.configuration;
  }

  load(): void {
    this.snapshot = this.host.storage.get('snapshot') as Snapshot | undefined;
    if (this.disk.first <= this.base) this.disk.discardBefore(this.base + 1);
    for (let i = this.base + 1; i <= this.disk.length; i++) this.remember(this.disk.read(i) as Entry);
  }

  /** 0 where the log holds nothing. */
  termAt(index: number): number {
    return (index === this.base ? this.snapshot?.lastIncludedTerm : this.entries[index - this.base - 1]?.term) ?? 0;
  }

  has(index: number, term: number): boolean {
    return index === 0 || (index <= this.last && this.termAt(index) === term);
  }

  slice(from: number, count: number): Entry[] {
    const start = from - this.base - 1;
    return this.entries.slice(start, start + count);
  }

  firstOf(term: number): number {
    return this.base + 1 + this.entries.findIndex((entry) => entry.term === term);
  }

  lastOf(term: number): number | undefined {
    for (let i = this.last; i > this.base; i--) if (this.termAt(i) === term) return i;
    return undefined;
  }

  /** The last write makes the whole batch durable. */
  append(entries: Entry[]): void {
    for (const [i, entry] of entries.entries()) this.disk.append(entry, { lazy: i < entries.length - 1 });
    for (const entry of entries) this.remember(entry);
  }

  merge(from: number, entries: Entry[]): void {
    const known = entries.findIndex((entry, i) => !this.has(from + i, entry.term));
    if (known < 0) return;
    this.truncate(from + known);
    this.append(entries.slice(known));
  }

  compact(snapshot: Snapshot): void {
    const index = snapshot.lastIncludedIndex;
    const matches = this.has(index, snapshot.lastIncludedTerm);
    if (!matches) this.truncate(index);
    this.host.storage.set('snapshot', snapshot);
    this.disk.discardBefore(index + 1);
    this.entries = this.entries.slice(index - this.base);
    this.changes = this.changes.filter((change) => change.index > index);
    this.snapshot = snapshot;
  }

  private remember(entry: Entry): void {
    this.entries.push(entry);
    if (entry.command.type !== 'configuration') return;
    const { voters, next, learners } = entry.command;
    this.changes.push({ index: this.last, configuration: { voters, next, learners } });
  }

  private truncate(from: number): void {
    if (from > this.last) return;
    this.disk.truncateFrom(from);
    this.entries.length = from - this.base - 1;
    this.changes = this.changes.filter((change) => change.index < from);
  }
}
