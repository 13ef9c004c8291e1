import { Node, type NodeId } from '#contract';
import type {
  AppendEntries,
  Entry,
  Message,
  Options,
  Output,
  PreVote,
  Request,
  RequestVote,
  Role,
  Status,
} from '../../../messages.ts';

/** Raft. § and figures refer to Ongaro & Ousterhout (2014); "thesis" is Ongaro's dissertation. */
export class Server extends Node<Message, Request, Output, Options> {
  // Figure 2: persistent state.
  private currentTerm = 0;
  private votedFor: NodeId | null = null;
  private readonly log = this.storage.log<Entry>('log');

  // Figure 2: volatile state.
  private role: Role = 'follower';
  private leader: NodeId | null = null;
  private votes = new Set<NodeId>();
  private heardFromLeaderAt = -Infinity;
  /** Who has answered this leader since its last quorum check. */
  private readonly heard = new Set<NodeId>();

  get status(): Status {
    return {
      role: this.role,
      term: this.currentTerm,
      votedFor: this.votedFor,
      leader: this.leader,
    };
  }

  override onStart(): void {
    const saved = this.storage.get('hardState');
    this.currentTerm = saved?.currentTerm ?? 0;
    this.votedFor = saved?.votedFor ?? null;
    this.resetElectionTimer();
  }

  override onTimer(name: string): void {
    switch (name) {
      case 'election':
        if (this.options.preVote) this.startPreVote();
        else this.startElection();
        break;
      case 'heartbeat':
        this.sendHeartbeats();
        break;
      case 'quorum':
        this.checkQuorum();
        break;
    }
  }

  override onMessage(from: NodeId, message: Message): void {
    // §6, thesis §4.2.3: while a leader is alive, a RequestVote neither updates the term nor gets a vote.
    if (message.type === 'requestVote' && this.options.checkQuorum && this.hasLiveLeader()) return;
    // Figure 2, "All Servers". The term of a pre-vote is only hypothetical.
    if (message.type !== 'preVote' && message.term > this.currentTerm) {
      this.persist(message.term, null);
      this.becomeFollower(null);
    }
    switch (message.type) {
      case 'preVote':
        this.onPreVote(from, message);
        break;
      case 'preVoteReply':
        if (this.role !== 'preCandidate' || message.asked !== this.currentTerm + 1) break;
        if (message.granted) this.countVote(from);
        break;
      case 'requestVote':
        this.onRequestVote(from, message);
        break;
      case 'voteReply':
        if (this.role === 'candidate' && message.term === this.currentTerm && message.granted) this.countVote(from);
        break;
      case 'appendEntries':
        this.onAppendEntries(from, message);
        break;
      case 'appendReply':
        if (this.role === 'leader' && message.term === this.currentTerm) this.heard.add(from);
        break;
    }
  }

  // ── Elections (§5.2) ──

  private persist(currentTerm: number, votedFor: NodeId | null): void {
    this.storage.set('hardState', { currentTerm, votedFor });
    this.currentTerm = currentTerm;
    this.votedFor = votedFor;
  }

  private resetElectionTimer(): void {
    const { electionTimeoutMin: min, electionTimeoutMax: max } = this.options;
    this.setTimer('election', min + this.random() * (max - min));
  }

  private isQuorum(agrees: (id: NodeId) => boolean): boolean {
    return this.nodes.filter(agrees).length > this.nodes.length / 2;
  }

  private hasLiveLeader(): boolean {
    if (this.role === 'leader') return true;
    return this.leader !== null && this.now() - this.heardFromLeaderAt < this.options.electionTimeoutMin;
  }

  private lastEntry(): { lastLogIndex: number; lastLogTerm: number } {
    return { lastLogIndex: this.log.length, lastLogTerm: this.log.read(this.log.length)?.term ?? 0 };
  }

  /** §5.4.1. */
  private isUpToDate(candidate: RequestVote | PreVote): boolean {
    const { lastLogIndex, lastLogTerm } = this.lastEntry();
    if (candidate.lastLogTerm !== lastLogTerm) return candidate.lastLogTerm > lastLogTerm;
    return candidate.lastLogIndex >= lastLogIndex;
  }

  private becomeFollower(leader: NodeId | null): void {
    if (this.role === 'leader') {
      this.cancelTimer('heartbeat');
      this.cancelTimer('quorum');
      this.resetElectionTimer();
    }
    this.role = 'follower';
    this.leader = leader;
  }

  private follow(leader: NodeId): void {
    this.becomeFollower(leader);
    this.heardFromLeaderAt = this.now();
    this.resetElectionTimer();
  }

  /** Thesis §9.6. */
  private startPreVote(): void {
    this.role = 'preCandidate';
    this.canvass({ type: 'preVote', term: this.currentTerm + 1, ...this.lastEntry() });
  }

  /** Figure 2, "Candidates". */
  private startElection(): void {
    this.role = 'candidate';
    this.persist(this.currentTerm + 1, this.self);
    this.canvass({ type: 'requestVote', term: this.currentTerm, ...this.lastEntry() });
  }

  private canvass(request: PreVote | RequestVote): void {
    this.leader = null;
    this.votes = new Set();
    this.resetElectionTimer();
    this.broadcast(request);
    this.countVote(this.self);
  }

  private countVote(voter: NodeId): void {
    this.votes.add(voter);
    if (!this.isQuorum((id) => this.votes.has(id))) return;
    if (this.role === 'preCandidate') this.startElection();
    else this.becomeLeader();
  }

  /** Thesis §9.6: the log is up to date, and no leader was heard for a baseline election timeout. */
  private onPreVote(from: NodeId, request: PreVote): void {
    const granted = request.term > this.currentTerm && this.isUpToDate(request) && !this.hasLiveLeader();
    this.send(from, { type: 'preVoteReply', term: this.currentTerm, asked: request.term, granted });
  }

  /** Figure 2, "RequestVote RPC". */
  private onRequestVote(from: NodeId, request: RequestVote): void {
    const free = this.votedFor === null || this.votedFor === from;
    const granted = request.term === this.currentTerm && free && this.isUpToDate(request);
    if (granted) {
      this.persist(this.currentTerm, from);
      this.resetElectionTimer();
    }
    this.send(from, { type: 'voteReply', term: this.currentTerm, granted });
  }

  // ── Leaders and heartbeats (§5.2) ──

  private becomeLeader(): void {
    this.role = 'leader';
    this.leader = this.self;
    this.cancelTimer('election');
    if (this.options.checkQuorum) this.startQuorumPeriod();
    this.sendHeartbeats();
  }

  private startQuorumPeriod(): void {
    this.heard.clear();
    this.setTimer('quorum', this.options.electionTimeoutMax);
  }

  /** Thesis §6.2: step down after an election timeout without answers from a majority. */
  private checkQuorum(): void {
    if (this.isQuorum((id) => id === this.self || this.heard.has(id))) this.startQuorumPeriod();
    else this.becomeFollower(null);
  }

  private sendHeartbeats(): void {
    this.broadcast({
      type: 'appendEntries',
      term: this.currentTerm,
      prevLogIndex: 0,
      prevLogTerm: 0,
      entries: [],
      leaderCommit: 0,
      round: 0,
    });
    this.setTimer('heartbeat', this.options.heartbeatInterval);
  }

  /** Figure 2, "AppendEntries RPC", step 1. */
  private onAppendEntries(from: NodeId, request: AppendEntries): void {
    const success = request.term === this.currentTerm;
    if (success) this.follow(from);
    this.send(from, { type: 'appendReply', term: this.currentTerm, success, round: request.round, matchIndex: 0 });
  }
}
