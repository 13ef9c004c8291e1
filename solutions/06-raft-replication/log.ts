import type { Log, Node } from '#contract';
import type { Entry, Message, Options, Output, Request, Snapshot } from './messages.ts';

export type RaftNode = Node<Message, Request, Output, Options>;

/** The log in stable storage: a snapshot (§7), and the entries after it. */
export class RaftLog {
  private readonly node: RaftNode;
  private readonly entries: Log;
  snapshot: Snapshot | undefined;

  constructor(node: RaftNode) {
    this.node = node;
    this.entries = node.storage.log('log');
    this.snapshot = node.storage.get('snapshot') as Snapshot | undefined;
    if (this.entries.first <= this.snapshotIndex) this.discardCovered(); // a crash interrupted `saveSnapshot`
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

  append(entry: Entry): number {
    return this.entries.append(entry);
  }

  /** Figure 2, steps 3 and 4. The message may be an old one, so only a conflict deletes anything. */
  merge(prevLogIndex: number, entries: readonly Entry[]): void {
    let index = prevLogIndex;
    for (const entry of entries) {
      index++;
      if (this.matches(index, entry.term)) continue;
      if (index <= this.lastIndex) this.entries.truncateFrom(index);
      this.entries.append(entry);
    }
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
    if (this.storedTerm(index) !== this.termAt(index)) this.entries.truncateFrom(index + 1);
    this.entries.discardBefore(index + 1);
  }
}
