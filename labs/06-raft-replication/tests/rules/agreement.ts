import {
  type AppendEntries,
  type Entry,
  entryAt,
  isFromLeader,
  lastIndexOf,
  type RaftMessage,
  type StoredLog,
  termAt,
} from '#lab/shared/raft';
import { sameEntry } from './entries.ts';
import { fits, type Unwritten } from './unwritten.ts';

/** What a follower can know from the messages that the leader of `term` has sent it since its boot. */
export class Agreement {
  term = 0;
  /** How far its log matches the leader's, once it has stored what it was sent. */
  agreed = 0;
  /** How far the leader, or an earlier one, has committed. Every later leader has those entries too. */
  told = 0;
  /** The requests that did not match its log when they arrived. It may keep them until they do, as braft can. */
  private early: AppendEntries[] = [];

  /** `server` is as it was before the message. */
  receive(message: RaftMessage, server: Unwritten): void {
    const { log } = server;
    if (message.term > this.term && isFromLeader(message))
      Object.assign(this, { term: message.term, agreed: 0, early: [] });
    if (message.term !== this.term) return;
    if (message.type === 'installSnapshot') this.learn(message.lastIncludedIndex, message.lastIncludedIndex);
    if (message.type === 'appendEntries') {
      const { prevLogIndex, entries, leaderCommit } = message;
      const matches = fits(message, server);
      this.learn(matches ? prevLogIndex + entries.length : 0, leaderCommit);
      if (!matches) this.early.push(message);
    }
    // An entry from the leader's own term came from that leader, and so did all earlier entries.
    if (termAt(log, lastIndexOf(log)) === this.term) this.learn(lastIndexOf(log));
  }

  /** Takes account of the early requests that continue what is agreed by now, as far as the log has their entries. */
  review(log: StoredLog): void {
    for (const { prevLogIndex, entries } of this.early.sort((a, b) => a.prevLogIndex - b.prevLogIndex)) {
      // The term at prevLogIndex would prove nothing, because this very handler may have stored that entry wrongly.
      if (prevLogIndex > this.agreed) break;
      const isStored = (entry: Entry, index: number) =>
        index <= log.snapshotIndex || sameEntry(entryAt(log, index), entry);
      const missing = entries.findIndex((entry, i) => !isStored(entry, prevLogIndex + 1 + i));
      this.learn(prevLogIndex + (missing < 0 ? entries.length : missing));
    }
    this.early = this.early.filter(({ prevLogIndex, entries }) => prevLogIndex + entries.length > this.agreed);
  }

  learn(agreed: number, told = 0): void {
    this.agreed = Math.max(this.agreed, agreed);
    this.told = Math.max(this.told, told);
  }
}
