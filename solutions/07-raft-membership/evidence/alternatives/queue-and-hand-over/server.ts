import { Node, type NodeId } from '#contract';
import type {
  AppendEntries,
  AppendReply,
  Configuration,
  HardState,
  InstallSnapshot,
  Message,
  Options,
  Output,
  PreVote,
  PreVoteReply,
  Request,
  RequestVote,
  Role,
  SnapshotReply,
  Status,
  TimeoutNow,
  VoteReply,
} from '../../../messages.ts';
import { isMember, isQuorum, isVoter, votersOf } from './configuration.ts';
import { Leader } from './leader.ts';
import { Replica } from './replica.ts';

/** A Raft server, organised like Figure 2. § refers to a section of the paper, and "thesis" to Ongaro (2014). */
export class Server extends Node<Message, Request, Output, Options> {
  // ── State ─────────────────────────────────────────────────────────────────────────────────────────────────────────

  private currentTerm = 0;
  private votedFor: NodeId | null = null;
  private readonly replica = new Replica(this);

  private role: Role = 'follower';
  private leader: NodeId | null = null;
  private leading: Leader | null = null;
  /** The peers that back me in this role: with a pre-vote, a vote, or a reply since the last quorum check. */
  private readonly backers = new Set<NodeId>();

  override onStart(): void {
    const saved = this.storage.get('hardState') as HardState | undefined;
    this.currentTerm = saved?.currentTerm ?? 0;
    this.votedFor = saved?.votedFor ?? null;
    this.resetElectionTimer(); // §5.2: servers begin as followers
  }

  /** Term and vote are on stable storage before any message reveals them. */
  private persist(currentTerm: number, votedFor: NodeId | null): void {
    this.currentTerm = currentTerm;
    this.votedFor = votedFor;
    this.storage.set('hardState', { currentTerm, votedFor });
  }

  get status(): Status {
    const { role, currentTerm: term, votedFor, leader, configuration } = this;
    return { role, term, votedFor, leader, commitIndex: this.replica.commitIndex, configuration };
  }

  private get configuration(): Configuration {
    return this.replica.log.configuration;
  }

  // ── All servers ───────────────────────────────────────────────────────────────────────────────────────────────────

  override onMessage(from: NodeId, message: Message): void {
    if (this.ignores(from, message)) return;
    const { leading } = this;
    this.handleMessage(from, message);
    if (leading !== this.leading) leading?.resign(this.leader); // only now is it known whom I follow
  }

  /** Thesis §4.2.3: a removed server must not depose the leader, neither by a request nor by a reply. */
  private ignores(from: NodeId, message: Message): boolean {
    if (message.type === 'requestVote') return this.isSticky() && message.transfer !== true;
    const isReply = message.type === 'appendReply' || message.type === 'snapshotReply';
    return isReply && message.term > this.currentTerm && !isMember(this.configuration, from);
  }

  private handleMessage(from: NodeId, message: Message): void {
    // §5.1. The term in a pre-vote has not started yet.
    if (message.term > this.currentTerm && message.type !== 'preVote') {
      this.persist(message.term, null);
      this.becomeFollower(null);
    }
    switch (message.type) {
      case 'requestVote':
        return this.handleRequestVote(from, message);
      case 'voteReply':
        return this.handleVoteReply(from, message);
      case 'appendEntries':
        return this.handleAppendEntries(from, message);
      case 'installSnapshot':
        return this.handleInstallSnapshot(from, message);
      case 'appendReply':
      case 'snapshotReply':
        return this.handleReply(from, message);
      case 'preVote':
        return this.handlePreVote(from, message);
      case 'preVoteReply':
        return this.handlePreVoteReply(from, message);
      case 'timeoutNow':
        return this.handleTimeoutNow(message);
      default:
        return message satisfies never;
    }
  }

  override onRequest(request: Request): void {
    if (this.leading !== null) return this.leading.handleRequest(request);
    if (request.type === 'command' || request.type === 'read')
      this.output({ type: 'notLeader', client: request.client, seq: request.seq, leader: this.leader }); // §8
    else this.output({ type: 'refused', id: request.id, reason: 'notLeader' });
  }

  override onTimer(name: string): void {
    const { leading } = this;
    if (name === 'election') this.handleTimeout();
    else if (name === 'heartbeat') this.sendHeartbeats();
    else if (name === 'quorum') this.checkQuorum();
    else if (name === 'contact') this.leader = null;
    else leading?.handleTimer(name);
    if (leading !== this.leading) leading?.resign(this.leader);
  }

  private become(role: Role, leader: NodeId | null): void {
    this.role = role;
    this.leader = leader;
    this.leading = null;
    this.backers.clear();
  }

  /** An outsider is not counted, since it is no voter. */
  private hasQuorum(): boolean {
    return isQuorum(this.configuration, [this.self, ...this.backers]);
  }

  private askVoters(request: RequestVote | PreVote): void {
    for (const id of votersOf(this.configuration)) if (id !== this.self) this.send(id, request);
  }

  // ── RequestVote RPC ───────────────────────────────────────────────────────────────────────────────────────────────

  private handleRequestVote(candidate: NodeId, request: RequestVote): void {
    const isCurrent = request.term === this.currentTerm; // §5.1
    const isFree = this.votedFor === null || this.votedFor === candidate; // §5.2
    const granted = isCurrent && isFree && this.isUpToDate(request);
    if (granted) {
      this.persist(this.currentTerm, candidate);
      this.resetElectionTimer(); // §5.2: only granting a vote postpones my own election
    }
    this.send(candidate, { type: 'voteReply', term: this.currentTerm, granted });
  }

  /** §5.4.1: the later last term wins; with equal terms, the longer log. */
  private isUpToDate({ lastLogIndex, lastLogTerm }: RequestVote | PreVote): boolean {
    const mine = this.lastEntry();
    return lastLogTerm > mine.lastLogTerm || (lastLogTerm === mine.lastLogTerm && lastLogIndex >= mine.lastLogIndex);
  }

  private lastEntry(): { lastLogIndex: number; lastLogTerm: number } {
    const { log } = this.replica;
    return { lastLogIndex: log.lastIndex, lastLogTerm: log.termAt(log.lastIndex) };
  }

  // ── AppendEntries and InstallSnapshot RPCs ────────────────────────────────────────────────────────────────────────

  private handleAppendEntries(leader: NodeId, request: AppendEntries): void {
    const { term, round } = request;
    if (this.follows(leader, term)) return this.send(leader, this.replica.appendEntries(request));
    this.send(leader, { type: 'appendReply', term: this.currentTerm, success: false, round, matchIndex: 0 });
  }

  private handleInstallSnapshot(leader: NodeId, request: InstallSnapshot): void {
    const isCurrent = this.follows(leader, request.term);
    if (isCurrent) this.replica.installSnapshot(request);
    const matchIndex = isCurrent ? request.lastIncludedIndex : 0;
    this.send(leader, { type: 'snapshotReply', term: this.currentTerm, round: request.round, matchIndex });
  }

  /** Follows this leader, unless its term is over (§5.1). */
  private follows(leader: NodeId, term: number): boolean {
    if (term < this.currentTerm) return false;
    this.becomeFollower(leader); // §5.2: a candidate, too, recognises the leader of its term
    this.resetElectionTimer(); // §5.2: the leader is alive
    this.setTimer('contact', this.options.electionTimeoutMin);
    return true;
  }

  // ── Followers (§5.2) ──────────────────────────────────────────────────────────────────────────────────────────────

  private becomeFollower(leader: NodeId | null): void {
    if (this.role === 'leader') {
      this.cancelTimer('heartbeat');
      this.cancelTimer('quorum');
      this.resetElectionTimer(); // a leader has no election timer running
    }
    this.become('follower', leader);
  }

  private resetElectionTimer(): void {
    const { electionTimeoutMin: min, electionTimeoutMax: max } = this.options;
    const timeout = min + this.random() * (max - min);
    this.setTimer('election', timeout);
  }

  private handleTimeout(): void {
    if (!this.mayStand()) this.resetElectionTimer();
    else if (this.options.preVote) this.becomePreCandidate();
    else this.becomeCandidate();
  }

  /** Thesis §3.10 */
  private handleTimeoutNow({ term }: TimeoutNow): void {
    if (term === this.currentTerm && this.role !== 'leader' && this.mayStand())
      this.becomeCandidate({ transfer: true });
  }

  /** Thesis §4.2.2: until my removal is committed, the others may be unable to win without me. */
  private mayStand(): boolean {
    if (isVoter(this.configuration, this.self)) return true;
    const { log, commitIndex } = this.replica;
    return commitIndex < log.configurationIndex && isVoter(log.configurationAt(log.configurationIndex - 1), this.self);
  }

  // ── Candidates (§5.2) ─────────────────────────────────────────────────────────────────────────────────────────────

  private becomeCandidate(mark: Pick<RequestVote, 'transfer'> = {}): void {
    this.become('candidate', null);
    this.cancelTimer('contact'); // after a `timeoutNow` it still runs
    this.resetElectionTimer(); // the vote may be split
    this.persist(this.currentTerm + 1, this.self);
    this.askVoters({ type: 'requestVote', term: this.currentTerm, ...this.lastEntry(), ...mark });
    if (this.hasQuorum()) this.becomeLeader(); // a cluster of one
  }

  private handleVoteReply(voter: NodeId, { term, granted }: VoteReply): void {
    if (this.role !== 'candidate' || term !== this.currentTerm || !granted) return;
    this.backers.add(voter);
    if (this.hasQuorum()) this.becomeLeader();
  }

  // ── Leaders (§5.2) ────────────────────────────────────────────────────────────────────────────────────────────────

  private becomeLeader(): void {
    this.become('leader', this.self);
    this.cancelTimer('election');
    this.setTimer('heartbeat', this.options.heartbeatInterval);
    this.leading = new Leader(this, this.replica, this.currentTerm); // its no-op is the first heartbeat
    this.setTimer('quorum', this.options.electionTimeoutMax);
  }

  private sendHeartbeats(): void {
    if (this.leading?.isLeaving) return this.becomeFollower(null); // thesis §4.2.2
    this.leading?.handleTimer('heartbeat');
    this.setTimer('heartbeat', this.options.heartbeatInterval);
  }

  private handleReply(follower: NodeId, reply: AppendReply | SnapshotReply): void {
    if (this.leading === null || reply.term !== this.currentTerm) return;
    this.backers.add(follower);
    this.leading.handleReply(follower, reply);
  }

  // ── Beyond Figure 2: pre-vote (thesis §9.6) ───────────────────────────────────────────────────────────────────────

  private becomePreCandidate(): void {
    this.become('preCandidate', null);
    this.resetElectionTimer(); // too few may answer
    this.askVoters({ type: 'preVote', term: this.currentTerm + 1, ...this.lastEntry() });
    if (this.hasQuorum()) this.becomeCandidate(); // a cluster of one
  }

  private handlePreVote(from: NodeId, request: PreVote): void {
    const granted = request.term > this.currentTerm && this.isUpToDate(request) && !this.isSticky();
    this.send(from, { type: 'preVoteReply', term: this.currentTerm, asked: request.term, granted });
  }

  /** The voter's own term may be older than mine: only `asked` says which question it answers. */
  private handlePreVoteReply(from: NodeId, reply: PreVoteReply): void {
    if (this.role !== 'preCandidate' || reply.asked !== this.currentTerm + 1 || !reply.granted) return;
    this.backers.add(from);
    if (this.hasQuorum()) this.becomeCandidate();
  }

  // ── Beyond Figure 2: stickiness (thesis §4.2.3) and the quorum check (thesis §6.2) ────────────────────────────────

  // Both are always on, as lab 05 allows: removed servers disturb a cluster whatever the option `checkQuorum` says.

  /** The `contact` timer makes a follower forget a leader that has fallen silent. */
  private isSticky(): boolean {
    return this.leader !== null;
  }

  private checkQuorum(): void {
    if (!this.hasQuorum()) return this.becomeFollower(null);
    this.backers.clear(); // each check needs fresh replies
    this.setTimer('quorum', this.options.electionTimeoutMax);
  }
}
