import type { Log, Node } from '#contract';
import type { Configuration, Entry, Message, Options, Output, Request, Snapshot } from './messages.ts';

export type RaftNode = Node<Message, Request, Output, Options>;

/** A configuration, and the index of the entry or snapshot that holds it. */
interface Found {
  readonly index: number;
  readonly configuration: Configuration;
}

/** The log in stable storage: a snapshot (§7), and the entries after it. */
export class RaftLog {
  private readonly node: RaftNode;
  private readonly entries: Log;
  snapshot: Snapshot | undefined;
  /** Thesis §4.1: the latest configuration is in force, committed or not. */
  private latest: Found;

  constructor(node: RaftNode) {
    this.node = node;
    this.entries = node.storage.log('log');
    this.snapshot = node.storage.get('snapshot') as Snapshot | undefined;
    if (this.entries.first <= this.snapshotIndex) this.discardCovered(); // a crash interrupted `saveSnapshot`
    this.latest = this.configurationAt(this.lastIndex);
  }

  get configuration(): Configuration {
    return this.latest.configuration;
  }

  get configurationIndex(): number {
    return this.latest.index;
  }

  /** The latest one up to this index. */
  configurationAt(last: number): Found {
    for (let index = last; index > this.snapshotIndex; index--) {
      const { command } = this.at(index);
      if (command.type !== 'configuration') continue;
      return { index, configuration: { voters: command.voters, next: command.next, learners: command.learners } };
    }
    const { configuration } = this.snapshot ?? this.node.options;
    return { index: this.snapshotIndex, configuration };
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
    return index < this.snapshotIndex || (index <= this.lastIndex && this.termAt(index) === term);
  }

  slice(from: number, most: number): Entry[] {
    const entries: Entry[] = [];
    for (let index = from; index <= this.lastIndex && entries.length < most; index++) entries.push(this.at(index));
    return entries;
  }

  append(entry: Entry): number {
    const index = this.entries.append(entry);
    if (entry.command.type === 'configuration') this.latest = this.configurationAt(index);
    return index;
  }

  private truncateFrom(index: number): void {
    this.entries.truncateFrom(index);
    if (index <= this.latest.index) this.latest = this.configurationAt(index - 1);
  }

  /** Figure 2, steps 3 and 4. The message may be an old one, so only a conflict deletes anything. */
  merge(prevLogIndex: number, entries: readonly Entry[]): void {
    let index = prevLogIndex;
    for (const entry of entries) {
      index++;
      if (this.matches(index, entry.term)) continue;
      if (index <= this.lastIndex) this.truncateFrom(index);
      this.append(entry);
    }
  }

  /** Writes the snapshot first, so a crash at any point loses no entries. */
  saveSnapshot(snapshot: Snapshot): void {
    this.snapshot = snapshot;
    this.node.storage.set('snapshot', snapshot);
    this.discardCovered();
    this.latest = this.configurationAt(this.lastIndex);
  }

  /** Figure 13, steps 6 and 7. The conflicting entry is removed last, so it is still visible after a restart. */
  private discardCovered(): void {
    const index = this.snapshotIndex;
    if (this.storedTerm(index) !== this.termAt(index)) this.entries.truncateFrom(index + 1);
    this.entries.discardBefore(index + 1);
  }
}
