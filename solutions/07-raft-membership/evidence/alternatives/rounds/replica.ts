import type { AppendEntries, InstallSnapshot } from '../../../messages.ts';
import { RaftLog } from './log.ts';
import type { Server } from './server.ts';
import { Store } from './store.ts';

/** What every server does with its log: accept, apply, compact. */
export class Replica {
  readonly log: RaftLog;
  store: Store;
  commitIndex: number;
  private readonly server: Server;

  constructor(server: Server) {
    this.server = server;
    this.log = new RaftLog(server);
    this.log.trim();
    this.store = new Store(this.log.snapshot?.data);
    this.commitIndex = this.log.base;
  }

  get configurationCommitted(): boolean {
    return this.log.configurationIndex <= this.commitIndex;
  }

  get ownTermCommitted(): boolean {
    return this.log.termAt(this.commitIndex) === this.server.term;
  }

  /** Returns how far the logs agree, or null for a refusal. */
  acceptEntries(m: AppendEntries): number | null {
    if (m.prevLogIndex < this.commitIndex) return this.commitIndex;
    if (m.prevLogIndex > 0 && this.log.termAt(m.prevLogIndex) !== m.prevLogTerm) return null;
    let index = m.prevLogIndex;
    for (const entry of m.entries) if (this.log.termAt(++index) !== entry.term) this.log.put(entry, index);
    this.log.flush();
    this.commit(Math.min(index, m.leaderCommit));
    return index;
  }

  acceptSnapshot({ lastIncludedIndex, lastIncludedTerm, configuration, data }: InstallSnapshot): number {
    if (this.log.termAt(lastIncludedIndex) === lastIncludedTerm) this.commit(lastIncludedIndex);
    else if (lastIncludedIndex > this.commitIndex) {
      this.log.install({ lastIncludedIndex, lastIncludedTerm, configuration, data });
      this.store = new Store(data);
      this.commitIndex = lastIncludedIndex;
    }
    return this.commitIndex;
  }

  commit(index: number): void {
    if (index <= this.commitIndex) return;
    for (const { term, command } of this.log.slice(this.commitIndex, index)) {
      this.server.output({ type: 'applied', index: ++this.commitIndex, term, command });
      if (command.type !== 'client') continue;
      this.store.execute(command.client, command.seq, command.op);
      if (this.server.role === 'leader') this.answer(command.client, command.seq);
    }
    const { compactAfter } = this.server.options;
    if (compactAfter === null || index - this.log.base < compactAfter) return;
    this.log.install({
      lastIncludedIndex: index,
      lastIncludedTerm: this.log.termAt(index) ?? 0,
      configuration: this.log.configurationAt(index),
      data: this.store.dump(),
    });
  }

  /** Replies from the sessions, if they hold this command. */
  answer(client: string, seq: number): boolean {
    const result = this.store.resultOf(client, seq);
    if (result !== undefined) this.server.output({ type: 'reply', client, seq, result });
    return result !== undefined;
  }
}
