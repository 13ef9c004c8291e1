import type { Log, Node } from '#contract';
import type { Configuration, Entry, Message, Options, Output, Request, Snapshot } from '../../../messages.ts';

export type RaftNode = Node<Message, Request, Output, Options>;

/** The log in stable storage: a snapshot (§7), and the entries after it. */
export class RaftLog {
  private readonly node: RaftNode;
  private readonly entries: Log;
  /** The configuration entries after the snapshot, oldest first. */
  private configurations: { readonly index: number; readonly configuration: Configuration }[] = [];
  snapshot: Snapshot | undefined;

  constructor(node: RaftNode) {
    this.node = node;
    this.entries = node.storage.log('log');
    this.snapshot = node.storage.get('snapshot') as Snapshot | undefined;
    if (this.entries.first <= this.snapshotIndex) this.discardCovered(); // a crash interrupted `saveSnapshot`
    for (let index = this.snapshotIndex + 1; index <= this.lastIndex; index++) this.noteEntry(index, this.at(index));
  }

  /** Thesis §4.1: the latest configuration is in force, committed or not. */
  get configuration(): Configuration {
    return this.configurationAt(this.lastIndex);
  }

  /** The index of its entry; if there is none, the end of the snapshot, which is committed. */
  get configurationIndex(): number {
    return this.configurations.at(-1)?.index ?? this.snapshotIndex;
  }

  /** For an index from the end of the snapshot on. */
  configurationAt(index: number): Configuration {
    const latest = this.configurations.findLast((it) => it.index <= index);
    return latest?.configuration ?? this.snapshot?.configuration ?? this.node.options.configuration;
  }

  private noteEntry(index: number, { command }: Entry): void {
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

  /** For an index after the snapshot, up to `lastIndex`. */
  at(index: number): Entry {
    return this.entries.read(index) as Entry;
  }

  /** 0 if there is no such entry. */
  termAt(index: number): number {
    if (index === this.snapshot?.lastIncludedIndex) return this.snapshot.lastIncludedTerm;
    return this.storedTerm(index);
  }

  private storedTerm(index: number): number {
    return (this.entries.read(index) as Entry | undefined)?.term ?? 0;
  }

  /** Whether I have the leader's entry. A snapshot holds only committed entries, which every leader has too (§5.4). */
  matches(index: number, term: number): boolean {
    return index < this.snapshotIndex || this.termAt(index) === term;
  }

  slice(from: number, most: number): Entry[] {
    const entries: Entry[] = [];
    for (let index = from; index <= this.lastIndex && entries.length < most; index++) entries.push(this.at(index));
    return entries;
  }

  /** The last write makes all of them durable. */
  append(entries: readonly Entry[]): void {
    for (const [i, entry] of entries.entries())
      this.noteEntry(this.entries.append(entry, { lazy: i < entries.length - 1 }), entry);
  }

  /** Figure 2, steps 3 and 4. The message may be an old one, so only a conflict deletes anything. */
  merge(prevLogIndex: number, entries: readonly Entry[]): void {
    const known = entries.findIndex((entry, i) => !this.matches(prevLogIndex + 1 + i, entry.term));
    if (known === -1) return;
    if (prevLogIndex + known < this.lastIndex) this.truncateFrom(prevLogIndex + known + 1);
    this.append(entries.slice(known));
  }

  private truncateFrom(index: number): void {
    this.entries.truncateFrom(index);
    this.configurations = this.configurations.filter((it) => it.index < index);
  }

  /** Writes the snapshot first, so a crash at any point loses no entries. */
  saveSnapshot(snapshot: Snapshot): void {
    this.snapshot = snapshot;
    this.node.storage.set('snapshot', snapshot);
    this.discardCovered();
  }

  /** Figure 13, steps 6 and 7. The conflicting entry is removed last, so it is still visible after a restart. */
  private discardCovered(): void {
    const index = this.snapshotIndex;
    if (this.storedTerm(index) !== this.termAt(index)) this.truncateFrom(index + 1);
    this.entries.discardBefore(index + 1);
    this.configurations = this.configurations.filter((it) => it.index > index);
  }
}
