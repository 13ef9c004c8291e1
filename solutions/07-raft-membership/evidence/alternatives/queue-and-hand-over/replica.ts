import type { AppendEntries, AppendReply, Snapshot } from '../../../messages.ts';
import { Store } from '../../../store.ts';
import { RaftLog, type RaftNode } from './log.ts';

/** What every server has, whatever its role: a log, and a store to which it applies the committed entries. */
export class Replica {
  private readonly node: RaftNode;
  readonly log: RaftLog;
  store: Store;
  /** Entries are applied as they are committed, so this is Figure 2's lastApplied too. */
  commitIndex: number;

  constructor(node: RaftNode) {
    this.node = node;
    this.log = new RaftLog(node);
    this.store = new Store(this.log.snapshot?.data);
    this.commitIndex = this.log.snapshotIndex;
  }

  /** Figure 2, AppendEntries RPC, for a request from the current term. */
  appendEntries({ term, round, prevLogIndex, prevLogTerm, entries, leaderCommit }: AppendEntries): AppendReply {
    if (!this.log.matches(prevLogIndex, prevLogTerm))
      return { type: 'appendReply', term, success: false, round, matchIndex: 0, ...this.conflictAt(prevLogIndex) };
    this.log.merge(prevLogIndex, entries);
    const matchIndex = prevLogIndex + entries.length; // my later entries may be from another leader
    this.commit(Math.min(leaderCommit, matchIndex));
    return { type: 'appendReply', term, success: true, round, matchIndex };
  }

  /** §5.3: lets the leader skip a whole term with one refusal. */
  private conflictAt(index: number): Pick<AppendReply, 'conflictIndex' | 'conflictTerm'> {
    if (index > this.log.lastIndex) return { conflictIndex: this.log.lastIndex + 1 };
    const conflictTerm = this.log.termAt(index);
    let conflictIndex = index;
    while (this.log.termAt(conflictIndex - 1) === conflictTerm) conflictIndex--;
    return { conflictIndex, conflictTerm };
  }

  /** Figure 13. */
  installSnapshot({ lastIncludedIndex, lastIncludedTerm, configuration, data }: Snapshot): void {
    if (lastIncludedIndex <= this.commitIndex) return; // it was delayed in transit
    this.log.saveSnapshot({ lastIncludedIndex, lastIncludedTerm, configuration, data });
    this.store = new Store(data);
    this.commitIndex = lastIncludedIndex;
  }

  commit(upTo: number): void {
    while (this.commitIndex < upTo) this.apply(++this.commitIndex);
    const { compactAfter } = this.node.options;
    if (compactAfter !== null && this.commitIndex - this.log.snapshotIndex >= compactAfter) this.compact();
  }

  private apply(index: number): void {
    const { term, command } = this.log.at(index);
    this.node.output({ type: 'applied', index, term, command });
    if (command.type === 'client') this.store.apply(command.client, command.seq, command.op);
  }

  /** §7 */
  private compact(): void {
    this.log.saveSnapshot({
      lastIncludedIndex: this.commitIndex,
      lastIncludedTerm: this.log.termAt(this.commitIndex),
      configuration: this.log.configurationAt(this.commitIndex), // a later one may still be overwritten
      data: this.store.data,
    });
  }
}
