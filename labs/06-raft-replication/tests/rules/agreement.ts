import { holds, isFromLeader, lastIndexOf, type RaftMessage, type StoredLog, termAt } from '#lab/shared/raft';

/** What a follower can know from the messages that the leader of `term` has sent it since its boot. */
export class Agreement {
  term = 0;
  /** How far its log matches the leader's, once it has stored what it was sent. */
  agreed = 0;
  /** How far the leader has committed. */
  told = 0;

  /** `log` is as it was before the message. */
  receive(message: RaftMessage, log: StoredLog): void {
    if (message.term > this.term && isFromLeader(message))
      Object.assign(this, { term: message.term, agreed: 0, told: 0 });
    if (message.term !== this.term) return;
    if (message.type === 'installSnapshot') this.learn(message.lastIncludedIndex, message.lastIncludedIndex);
    if (message.type === 'appendEntries') {
      const { prevLogIndex, prevLogTerm, entries, leaderCommit } = message;
      this.learn(holds(log, prevLogIndex, prevLogTerm) ? prevLogIndex + entries.length : 0, leaderCommit);
    }
    // An entry from the leader's own term came from that leader, and so did all earlier entries.
    if (termAt(log, lastIndexOf(log)) === this.term) this.learn(lastIndexOf(log));
  }

  learn(agreed: number, told = 0): void {
    this.agreed = Math.max(this.agreed, agreed);
    this.told = Math.max(this.told, told);
  }
}
