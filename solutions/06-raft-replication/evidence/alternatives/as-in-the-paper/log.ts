import type { Log, Storage } from '#contract';
import type { Entry, Snapshot } from '../../../messages.ts';

/** Figure 2's log[], whose prefix may have been replaced by a snapshot (§7). */
export class RaftLog {
  snapshot: Snapshot | undefined;
  private readonly storage: Storage;
  private readonly entries: Log<Entry>;

  constructor(storage: Storage) {
    this.storage = storage;
    this.entries = storage.log<Entry>('log');
    this.snapshot = storage.get<Snapshot>('snapshot');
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
    return this.entries.append(entry);
  }

  truncateFrom(index: number): void {
    this.entries.truncateFrom(index);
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
  }
}
