import type { Log } from '#contract';
import type { Configuration, Entry, Snapshot } from '../../../messages.ts';
import type { Server } from './server.ts';

/** The snapshot and the entries, which may overlap it. All entries are durable when a method returns. */
export class RaftLog {
  snapshot: Snapshot | null = null;
  /** The configuration entries after the snapshot, oldest first. */
  private configurations: { index: number; configuration: Configuration }[] = [];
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

  /** The index from which the latest configuration is known to be in force. */
  get configurationIndex(): number {
    return this.configurations.at(-1)?.index ?? this.base;
  }

  load(): void {
    this.snapshot = (this.server.storage.get('snapshot') as Snapshot | undefined) ?? null;
    this.trim();
    for (const [i, entry] of this.slice(this.base, Infinity).entries()) this.track(this.base + 1 + i, entry);
  }

  /** The configuration in force at an index that is not before the end of the snapshot. */
  configurationAt(index: number): Configuration {
    const latest = this.configurations.findLast((entry) => entry.index <= index);
    return latest?.configuration ?? this.snapshot?.configuration ?? this.server.options.configuration;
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
    for (const [i, entry] of entries.entries()) {
      this.track(this.stored.append(entry, { lazy: i < entries.length - 1 }), entry);
    }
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
    this.configurations = this.configurations.filter(({ index }) => index < from);
  }

  saveSnapshot(snapshot: Snapshot): void {
    this.snapshot = snapshot;
    this.server.storage.set('snapshot', snapshot);
    this.configurations = this.configurations.filter(({ index }) => index > this.base);
    this.trim();
  }

  private track(index: number, { command }: Entry): void {
    if (command.type !== 'configuration') return;
    const { voters, next, learners } = command;
    this.configurations.push({ index, configuration: { voters, next, learners } });
  }

  /** Keeps some entries for slow followers, if they lead up to the snapshot. */
  private trim(): void {
    const trailing = this.last < this.base ? 0 : (this.server.options.compactAfter ?? 0);
    const first = this.base + 1 - trailing;
    if (first > this.stored.first) this.stored.discardBefore(first, { lazy: true });
  }
}
