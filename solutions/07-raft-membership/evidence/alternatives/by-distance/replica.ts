import type { AppendEntries, AppendReply, Entry, InstallSnapshot } from '../../../messages.ts';
import type { RaftLog } from './log.ts';
import type { Server } from './server.ts';
import { Store } from './store.ts';

type Verdict = Omit<AppendReply, 'type' | 'term' | 'round'>;

/** What every server does: accept entries, apply them, and take snapshots. */
export class Replica {
  commitIndex = 0;
  store = new Store();
  /** The latest `seq` for which each client waits here. */
  readonly waiting = new Map<string, number>();
  private readonly server: Server;
  private readonly log: RaftLog;

  constructor(server: Server, log: RaftLog) {
    this.server = server;
    this.log = log;
  }

  load(): void {
    this.log.load();
    this.restore();
    const stored = (this.server.storage.get('commit') as number | undefined) ?? 0;
    this.commitUpTo(Math.min(stored, this.log.last));
  }

  acceptEntries({ prevLogIndex, prevLogTerm, entries, leaderCommit }: AppendEntries): Verdict {
    const matchIndex = prevLogIndex + entries.length;
    if (prevLogIndex < this.commitIndex) return { success: true, matchIndex: this.commitIndex };
    if (prevLogIndex > 0 && this.log.termAt(prevLogIndex) !== prevLogTerm) return this.refuse(prevLogIndex);
    const commit = Math.min(leaderCommit, matchIndex);
    this.log.merge(prevLogIndex, entries);
    this.commitUpTo(commit);
    return { success: true, matchIndex };
  }

  acceptSnapshot({ lastIncludedIndex, lastIncludedTerm, configuration, data }: InstallSnapshot): number {
    if (this.log.termAt(lastIncludedIndex) === lastIncludedTerm) this.commitUpTo(lastIncludedIndex);
    else if (lastIncludedIndex > this.commitIndex) {
      this.log.cut(lastIncludedIndex);
      this.log.saveSnapshot({ lastIncludedIndex, lastIncludedTerm, configuration, data });
      this.restore();
    }
    return this.commitIndex;
  }

  commitUpTo(index: number): void {
    if (index <= this.commitIndex) return;
    for (const entry of this.log.slice(this.commitIndex, index - this.commitIndex)) this.apply(entry);
    this.server.storage.set('commit', index, { lazy: true });
    const { compactAfter } = this.server.options;
    if (compactAfter === null || index - this.log.base < compactAfter) return;
    this.log.saveSnapshot({
      lastIncludedIndex: index,
      lastIncludedTerm: this.log.termAt(index) ?? 0,
      configuration: this.log.configurationAt(index),
      data: this.store.dump(),
    });
  }

  /** Replies if the sessions know the result. */
  answer(client: string, seq: number): boolean {
    const result = this.store.resultOf(client, seq);
    if (result !== undefined) this.server.output({ type: 'reply', client, seq, result });
    return result !== undefined;
  }

  private apply({ term, command }: Entry): void {
    this.server.output({ type: 'applied', index: ++this.commitIndex, term, command });
    if (command.type !== 'client') return;
    const { client, seq, op } = command;
    this.store.execute(client, seq, op);
    if (this.waiting.get(client) !== seq) return;
    this.waiting.delete(client);
    this.answer(client, seq);
  }

  private refuse(index: number): Verdict {
    const conflictTerm = this.log.termAt(index);
    if (conflictTerm === undefined) return { success: false, matchIndex: 0, conflictIndex: this.log.last + 1 };
    let conflictIndex = index;
    while (conflictIndex > 1 && this.log.termAt(conflictIndex - 1) === conflictTerm) conflictIndex--;
    return { success: false, matchIndex: 0, conflictIndex, conflictTerm };
  }

  private restore(): void {
    this.commitIndex = this.log.base;
    this.store = new Store(this.log.snapshot?.data);
  }
}
