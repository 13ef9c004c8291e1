import type { Log } from '#contract';
import type { Configuration, Entry, Snapshot } from '../../../messages.ts';
import type { Server } from './server.ts';

type Placed = { index: number; configuration: Configuration };

/** The log and its snapshot. All writes are lazy; `flush` makes a group of them durable at once. */
export class RaftLog {
  snapshot: Snapshot | undefined;
  private readonly server: Server;
  /** The configurations after the snapshot, in order. */
  private configurations: Placed[] = [];
  private dirty = false;

  constructor(server: Server) {
    this.server = server;
    this.snapshot = server.storage.get('snapshot') as Snapshot | undefined;
  }

  private get entries(): Log {
    return this.server.storage.log('log');
  }

  get base(): number {
    return this.snapshot?.lastIncludedIndex ?? 0;
  }

  get last(): number {
    return Math.max(this.base, this.entries.length);
  }

  get lastTerm(): number {
    return this.termAt(this.last) ?? 0;
  }

  /** The configuration in force. */
  get configuration(): Configuration {
    return this.configurationAt(this.last);
  }

  /** Its index; `base` if it is older than the entries. */
  get configurationIndex(): number {
    return this.configurations.at(-1)?.index ?? this.base;
  }

  /** The configuration that was in force at an index from `base` on. */
  configurationAt(index: number): Configuration {
    const latest = this.configurations.findLast((placed) => placed.index <= index) ?? this.snapshot;
    return (latest ?? this.server.options).configuration;
  }

  termAt(index: number): number | undefined {
    return index === this.base ? (this.snapshot?.lastIncludedTerm ?? 0) : this.read(index)?.term;
  }

  /** The entries after `index`, up to `end`. */
  slice(index: number, end: number): Entry[] {
    return Array.from({ length: end - index }, (_, i) => this.read(index + 1 + i) as Entry);
  }

  /** Writes the entry in place of all from `index` on. */
  put(entry: Entry, index = this.last + 1): void {
    if (index <= this.last) {
      this.entries.truncateFrom(index, { lazy: true });
      this.configurations = this.configurations.filter((placed) => placed.index < index);
    }
    this.entries.append(entry, { lazy: true });
    this.register(entry, index);
    this.dirty = true;
  }

  flush(): void {
    if (this.dirty) this.server.storage.set('flush', true);
    this.dirty = false;
  }

  install(snapshot: Snapshot): void {
    this.snapshot = snapshot;
    this.server.storage.set('snapshot', snapshot, { lazy: true });
    this.dirty = true;
    this.trim();
  }

  /** Drops what the snapshot covers or contradicts, and finds the configurations in the rest. */
  trim(): void {
    if (this.entries.first <= this.base) {
      const entry = this.read(this.base);
      if (entry && entry.term !== this.termAt(this.base)) this.entries.truncateFrom(this.base, { lazy: true });
      this.entries.discardBefore(this.base + 1, { lazy: true });
      this.dirty = true;
    }
    this.configurations = [];
    for (const [i, entry] of this.slice(this.base, this.last).entries()) this.register(entry, this.base + 1 + i);
    this.flush();
  }

  private register({ command }: Entry, index: number): void {
    if (command.type !== 'configuration') return;
    const { voters, next, learners } = command;
    this.configurations.push({ index, configuration: { voters, next, learners } });
  }

  private read(index: number): Entry | undefined {
    return this.entries.read(index) as Entry | undefined;
  }
}
