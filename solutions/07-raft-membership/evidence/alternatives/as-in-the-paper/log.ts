import type { Log, Storage } from '#contract';
import type { Configuration, Entry, Snapshot } from '../../../messages.ts';

/** Figure 2's log[], whose prefix may have been replaced by a snapshot (§7). */
export class RaftLog {
  snapshot: Snapshot | undefined;
  private readonly storage: Storage;
  private readonly entries: Log<Entry>;
  private readonly initial: Configuration;
  /** The configuration entries that are still in the log, oldest first. */
  private configurations: { index: number; configuration: Configuration }[] = [];

  constructor(storage: Storage, initial: Configuration) {
    this.initial = initial;
    this.storage = storage;
    this.entries = storage.log<Entry>('log');
    this.snapshot = storage.get<Snapshot>('snapshot');
    for (let index = this.entries.first; index <= this.lastIndex; index++) this.track(index, this.at(index));
  }

  /** Thesis §4.1: the latest configuration in the log is in force, committed or not. */
  get configuration(): Configuration {
    return this.configurationAt(Infinity);
  }

  get configurationIndex(): number {
    return this.configurations.at(-1)?.index ?? this.snapshotIndex;
  }

  configurationAt(index: number): Configuration {
    const latest = this.configurations.findLast((entry) => entry.index <= index);
    return latest?.configuration ?? this.snapshot?.configuration ?? this.initial;
  }

  private track(index: number, { command }: Entry): void {
    if (command.type !== 'configuration') return;
    const { voters, next, learners } = command;
    this.configurations.push({ index, configuration: { voters, next, learners } });
  }

  get snapshotIndex(): number {
    return this.snapshot?.lastIncludedIndex ?? 0;
  }

  get lastIndex(): number {
    return this.entries.length;
  }

  get lastTerm(): number {
    return this.termAt(this.lastIndex) ?? 0;
  }

  termAt(index: number): number | undefined {
    if (index === this.snapshotIndex) return this.snapshot?.lastIncludedTerm ?? 0;
    return this.entries.read(index)?.term;
  }

  at(index: number): Entry {
    const entry = this.entries.read(index);
    if (entry === undefined) throw new Error(`no entry at index ${index}`);
    return entry;
  }

  slice(from: number, limit: number): Entry[] {
    const length = Math.min(limit, this.lastIndex - from + 1);
    return Array.from({ length }, (_, offset) => this.at(from + offset));
  }

  append(entry: Entry): number {
    const index = this.entries.append(entry);
    this.track(index, entry);
    return index;
  }

  truncateFrom(index: number): void {
    this.entries.truncateFrom(index);
    this.configurations = this.configurations.filter((entry) => entry.index < index);
  }

  /** Figure 13, step 5: the snapshot is durable before any entry goes. */
  saveSnapshot(snapshot: Snapshot): void {
    this.storage.set('snapshot', snapshot);
    this.snapshot = snapshot;
    this.trimToSnapshot();
  }

  /** Figure 13, steps 6 and 7. Repeated at boot, in case a crash interrupted it. */
  trimToSnapshot(): void {
    const index = this.snapshotIndex;
    if (this.entries.first > index) return;
    if (this.entries.read(index)?.term !== this.snapshot?.lastIncludedTerm) this.truncateFrom(this.entries.first);
    this.entries.discardBefore(index + 1);
    this.configurations = this.configurations.filter((entry) => entry.index > index);
  }
}
