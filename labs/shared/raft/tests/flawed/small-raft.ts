/**
 * Just enough of Raft for the challenges of labs 06 and 07. It does not solve any lab: only the `candidates` that a
 * challenge names have a timer, there are no heartbeats or retries, followers never learn what is committed, and
 * nothing is applied. There is no consistency check either: each new leader sends its whole log, from index 1.
 */
import { Node, type NodeId } from '#contract';
import type {
  AppendEntries,
  AppendReply,
  Command,
  Entry,
  RaftMessage,
  ReplicationOptions,
  ReplicationStatus,
  RequestVote,
  Role,
} from '../../messages.ts';

const TIMEOUT_MS = 150;

export class SmallRaft<Request, Output, Options extends ReplicationOptions = ReplicationOptions> extends Node<
  RaftMessage,
  Request,
  Output,
  Options & { readonly candidates: readonly NodeId[] }
> {
  protected role: Role = 'follower';
  protected commitIndex = 0;
  /** A leader's requests carry this number, and the replies repeat it. */
  protected round = 0;
  private leader: NodeId | null = null;
  private votes: NodeId[] = [];
  /** How many entries this leader has sent to each follower, and how many each has acknowledged. */
  private sent: { [follower: NodeId]: number } = {};
  private stored: { [follower: NodeId]: number } = {};

  get status(): ReplicationStatus {
    const { role, term, votedFor, leader, commitIndex } = this;
    return { role, term, votedFor, leader, commitIndex };
  }

  protected get term() {
    return this.storage.get('hardState')?.currentTerm ?? 0;
  }

  private get votedFor() {
    return this.storage.get('hardState')?.votedFor ?? null;
  }

  protected get log() {
    return this.storage.log<Entry>('log');
  }

  protected termAt(index: number) {
    return this.log.read(index)?.term ?? 0;
  }

  // ── What a challenge may replace ──────────────────────────────────────────────────────────────────────────────────

  /** A decision needs a majority of each of these lists. */
  protected get voterLists(): readonly (readonly NodeId[])[] {
    return [this.nodes];
  }

  protected mayCommit(index: number) {
    return this.termAt(index) === this.term && this.isMajority(this.holdersOf(index));
  }

  /** Runs at a leader after each of its events, before it sends new entries. */
  protected afterLeaderEvent() {}

  // ── Events ────────────────────────────────────────────────────────────────────────────────────────────────────────

  override onStart() {
    this.awaitElection();
  }

  override onTimer() {
    this.enterTerm(this.term + 1, this.self);
    this.role = 'candidate';
    this.votes = [this.self];
    const { term, log } = this;
    for (const to of this.otherVoters)
      this.send(to, { type: 'requestVote', term, lastLogIndex: log.length, lastLogTerm: this.termAt(log.length) });
  }

  override onMessage(from: NodeId, message: RaftMessage) {
    if (message.term > this.term) this.enterTerm(message.term, null);
    if (message.type === 'requestVote') this.onRequestVote(from, message);
    if (message.term < this.term) return;
    if (message.type === 'voteReply' && message.granted && this.role === 'candidate') this.onVote(from);
    if (message.type === 'appendEntries') this.onEntries(from, message);
    if (message.type === 'appendReply' && this.role === 'leader') this.onStored(from, message);
  }

  // ── Elections ─────────────────────────────────────────────────────────────────────────────────────────────────────

  private get otherVoters() {
    return this.peers.filter((peer) => this.voterLists.flat().includes(peer));
  }

  protected isMajority(servers: readonly NodeId[]) {
    return this.voterLists.every((voters) => voters.filter((it) => servers.includes(it)).length > voters.length / 2);
  }

  private enterTerm(currentTerm: number, votedFor: NodeId | null) {
    this.storage.set('hardState', { currentTerm, votedFor });
    this.role = 'follower';
    this.leader = null;
    this.votes = [];
    this.sent = {};
    this.stored = {};
    this.awaitElection();
  }

  private awaitElection() {
    if (this.options.candidates.includes(this.self)) this.setTimer('election', TIMEOUT_MS);
  }

  private onRequestVote(candidate: NodeId, { term, lastLogIndex, lastLogTerm }: RequestVote) {
    const { length } = this.log;
    const isBehind = lastLogTerm === this.termAt(length) ? lastLogIndex < length : lastLogTerm < this.termAt(length);
    const granted = term === this.term && (this.votedFor ?? candidate) === candidate && !isBehind;
    if (granted) this.storage.set('hardState', { currentTerm: term, votedFor: candidate });
    this.send(candidate, { type: 'voteReply', term: this.term, granted });
  }

  private onVote(voter: NodeId) {
    this.votes = this.nodes.filter((it) => it === voter || this.votes.includes(it));
    if (!this.isMajority(this.votes)) return;
    this.role = 'leader';
    this.leader = this.self;
    this.votes = [];
    this.cancelTimer('election');
    this.append({ type: 'noop' });
    this.lead();
  }

  // ── Replication ───────────────────────────────────────────────────────────────────────────────────────────────────

  protected append(command: Command) {
    return this.log.append({ term: this.term, command });
  }

  /** The servers that are known to have this leader's entry at `index`. */
  protected holdersOf(index: number) {
    return this.nodes.filter((it) => it === this.self || (this.stored[it] ?? 0) >= index);
  }

  protected commitUpTo(index: number) {
    this.commitIndex = Math.max(this.commitIndex, Math.min(index, this.log.length));
  }

  /** Commits what it may, and sends more entries to each follower that has acknowledged all that it was sent. */
  protected lead() {
    for (let index = this.commitIndex + 1; index <= this.log.length; index++)
      if (this.mayCommit(index)) this.commitUpTo(index);
    this.afterLeaderEvent();
    for (const follower of this.otherVoters) {
      const stored = this.stored[follower] ?? 0;
      if (stored === (this.sent[follower] ?? 0) && stored < this.log.length) this.sendEntries(follower);
    }
  }

  protected sendEntries(follower: NodeId) {
    const { term, round } = this;
    const prevLogIndex = this.stored[follower] ?? 0;
    const prevLogTerm = this.termAt(prevLogIndex);
    const length = Math.min(this.options.maxEntries, this.log.length - prevLogIndex);
    const entries = Array.from({ length }, (_, i) => this.log.read(prevLogIndex + 1 + i) as Entry);
    this.sent[follower] = prevLogIndex + length;
    this.send(follower, { type: 'appendEntries', term, prevLogIndex, prevLogTerm, entries, leaderCommit: 0, round });
  }

  private onEntries(leader: NodeId, { term, prevLogIndex, entries, round }: AppendEntries) {
    this.role = 'follower';
    this.leader = leader;
    if (entries.some((entry, i) => entry.term !== this.termAt(prevLogIndex + 1 + i))) {
      this.log.truncateFrom(prevLogIndex + 1);
      for (const entry of entries) this.log.append(entry);
    }
    const matchIndex = prevLogIndex + entries.length;
    this.send(leader, { type: 'appendReply', term, success: true, round, matchIndex });
  }

  protected onStored(follower: NodeId, { matchIndex }: AppendReply) {
    this.stored[follower] = Math.max(matchIndex, this.stored[follower] ?? 0);
    this.lead();
  }
}
