/**
 * The state of a server that a test plays, and its answers to requests. It never loses anything. Safety rules judge how
 * s1 reacts, so it takes no liberty that the paper's leader would not survive.
 */
import type { NodeId } from '#course';
import * as raft from '#lab/shared/raft';
import { dataAfter } from '../rules/history.ts';

export class PlayedServer {
  readonly id: NodeId;
  term: number;
  votedFor: NodeId | null = null;
  commitIndex: number;
  log: raft.StoredLog;
  /** The state at the start of its log. */
  private data: raft.Snapshot['data'];

  constructor(id: NodeId, snapshot: raft.Snapshot, term: number) {
    this.id = id;
    this.term = term;
    this.commitIndex = snapshot.lastIncludedIndex;
    this.log = logAfter(snapshot);
    this.data = snapshot.data;
  }

  get lastIndex(): number {
    return raft.lastIndexOf(this.log);
  }

  get configuration(): raft.Configuration {
    return raft.configurationOf(this.log);
  }

  sees(term: number): void {
    if (term > this.term) {
      this.term = term;
      this.votedFor = null;
    }
  }

  /** Whether its log lets it vote for a candidate whose log ends like this. */
  wouldVoteFor(end: raft.LogEnd): boolean {
    return raft.isUpToDate(end, raft.lastEntryOf(this.log));
  }

  answer(from: NodeId, message: raft.RaftMessage): raft.RaftMessage | undefined {
    if (message.type === 'preVote') return undefined;
    this.sees(message.term);
    const { term } = this;
    const isCurrent = message.term === term;
    if (message.type === 'requestVote') {
      const granted = isCurrent && (this.votedFor ?? from) === from && this.wouldVoteFor(message);
      if (granted) this.votedFor = from;
      return { type: 'voteReply', term, granted };
    }
    if (message.type === 'installSnapshot') {
      if (isCurrent) this.install(message);
      const index = message.lastIncludedIndex;
      return { type: 'snapshotReply', term, round: message.round, matchIndex: isCurrent ? index : 0 };
    }
    if (message.type !== 'appendEntries') return undefined;
    const refusal = { type: 'appendReply', term, success: false, round: message.round, matchIndex: 0 } as const;
    const { prevLogIndex, prevLogTerm } = message;
    if (!isCurrent) return refusal;
    if (!raft.holds(this.log, prevLogIndex, prevLogTerm)) return { ...refusal, ...this.hintAt(prevLogIndex) };
    return { ...refusal, success: true, matchIndex: this.accept(message) };
  }

  private accept({ prevLogIndex, entries, leaderCommit }: raft.AppendEntries): number {
    const { log } = this;
    let index = prevLogIndex;
    for (const entry of entries) {
      if (raft.holds(log, ++index, entry.term) || index < log.first) continue;
      log.entries.splice(index - log.first, Infinity, entry);
    }
    this.commitIndex = Math.max(this.commitIndex, Math.min(leaderCommit, index));
    return index;
  }

  private hintAt(index: number): Pick<raft.AppendReply, 'conflictIndex' | 'conflictTerm'> {
    const conflictTerm = raft.termAt(this.log, index);
    if (conflictTerm === undefined) return { conflictIndex: this.lastIndex + 1 };
    let conflictIndex = index;
    while (raft.entryAt(this.log, conflictIndex - 1)?.term === conflictTerm) conflictIndex--;
    return { conflictIndex, conflictTerm };
  }

  private install(snapshot: raft.Snapshot): void {
    const { lastIncludedIndex: index, lastIncludedTerm, data } = snapshot;
    if (index <= this.commitIndex) return;
    this.commitIndex = index;
    if (raft.holds(this.log, index, lastIncludedTerm)) return;
    // Before lab 07, nobody reads the configuration of a snapshot.
    const { base } = this.log;
    this.log = logAfter(base.isFixed ? { ...snapshot, configuration: base } : snapshot);
    this.data = data;
  }

  /**
   * As the leader of `term`: the entries after `prevLogIndex`, up to `last`. Its own term may be later already, if a
   * reply has just deposed it.
   */
  entriesAfter(term: number, prevLogIndex: number, last: number, round = 0): raft.AppendEntries {
    const { log, commitIndex: leaderCommit } = this;
    const entries = log.entries.slice(prevLogIndex - log.snapshotIndex, last - log.snapshotIndex);
    const prevLogTerm = raft.termAt(log, prevLogIndex) ?? 0;
    return { type: 'appendEntries', term, prevLogIndex, prevLogTerm, entries, leaderCommit, round };
  }

  /** As the leader of `term`: a snapshot up to a committed index. It omits keys whose value is ''. */
  snapshotAt(term: number, index: number, round = 0): raft.InstallSnapshot {
    const { log } = this;
    return {
      type: 'installSnapshot',
      term,
      lastIncludedIndex: index,
      lastIncludedTerm: raft.termAt(log, index) ?? 0,
      configuration: raft.configurationFrom(raft.configurationOf(log, index)),
      data: dataAfter(log.entries.slice(0, index - log.snapshotIndex), this.data),
      round,
    };
  }
}

const logAfter = ({ lastIncludedIndex, lastIncludedTerm, configuration }: raft.Snapshot): raft.StoredLog => ({
  first: lastIncludedIndex + 1,
  entries: [],
  snapshotIndex: lastIncludedIndex,
  snapshotTerm: lastIncludedTerm,
  base: configuration,
});
