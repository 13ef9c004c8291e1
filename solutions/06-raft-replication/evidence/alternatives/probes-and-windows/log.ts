import type { Log } from '#contract';
import type { Entry, Snapshot } from '../../../messages.ts';
import type { Server } from './server.ts';

/** The snapshot and the entries, which may overlap it. All entries are durable when a method returns. */
export class RaftLog {
  snapshot: Snapshot | null = null;
  private readonly server: Server;

  constructor(server: Server) {
    this.server = server;
  }

  private get stored(): Log {
    return this.server.storage.log('log');
  }

  get base(): number {
    return this.snapshot?.lastIncludedIndex ?? 0;
  }

  get last(): number {
    return this.stored.length;
  }

  load(): void {
    this.snapshot = (this.server.storage.get('snapshot') as Snapshot | undefined) ?? null;
    this.trim();
  }

  termAt(index: number): number | undefined {
    if (index === this.base) return this.snapshot?.lastIncludedTerm ?? 0;
    return (this.stored.read(index) as Entry | undefined)?.term;
  }

  slice(after: number, count: number): Entry[] {
    const length = Math.min(count, this.last - after);
    return Array.from({ length }, (_, i) => this.stored.read(after + 1 + i) as Entry);
  }

  append(entries: Entry[]): void {
    for (const [i, entry] of entries.entries()) this.stored.append(entry, { lazy: i < entries.length - 1 });
  }

  merge(after: number, entries: Entry[]): void {
    const held = entries.findIndex((entry, i) => this.termAt(after + 1 + i) !== entry.term);
    if (held < 0) return;
    this.cut(after + 1 + held);
    this.append(entries.slice(held));
  }

  /** A durable write must follow. */
  cut(from: number): void {
    if (from <= this.last) this.stored.truncateFrom(from, { lazy: true });
  }

  saveSnapshot(snapshot: Snapshot): void {
    this.snapshot = snapshot;
    this.server.storage.set('snapshot', snapshot);
    this.trim();
  }

  /** Keeps some entries for slow followers, if they lead up to the snapshot. */
  private trim(): void {
    const trailing = this.last < this.base ? 0 : (this.server.options.compactAfter ?? 0);
    const first = this.base + 1 - trailing;
    if (first > this.stored.first) this.stored.discardBefore(first, { lazy: true });
  }
}
