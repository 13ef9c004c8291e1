/**
 * Raft leader election with deadlines. Every deadline is a value of `now()`, and one single timer is set for the
 * earliest at the end of each handler. A leader keeps two times for each peer: when its next heartbeat is due, and
 * when it last answered. Liberties taken: votes are refused in silence, newer candidates are ignored while a leader
 * seems alive, and a leader without a majority steps down; the last two also without `checkQuorum`.
 */
import { Node, type NodeId } from '#contract';
import type {
  AppendEntries,
  AppendReply,
  Entry,
  HardState,
  Message,
  Options,
  Output,
  PreVote,
  Request,
  RequestVote,
  Role,
  Status,
} from '../../../messages.ts';

type Link = { peer: NodeId; heartbeatAt: number; answeredAt: number };
type LogEnd = { lastLogIndex: number; lastLogTerm: number };

export class Server extends Node<Message, Request, Output, Options> {
  private currentTerm = 0;
  private votedFor: NodeId | null = null;
  private role: Role = 'follower';
  private leader: NodeId | null = null;
  /** Who has said yes to me as (pre-)candidate. */
  private votes = new Set<NodeId>();
  /** One for each peer while I lead. */
  private links: Link[] = [];
  private electionAt = 0;
  private loyalUntil = 0;

  override onStart(): void {
    const stored = this.storage.get('hardState') as HardState | undefined;
    this.currentTerm = stored?.currentTerm ?? 0;
    this.votedFor = stored?.votedFor ?? null;
    this.loyalUntil = this.now();
    this.postponeElection();
    this.arm();
  }

  override onMessage(from: NodeId, message: Message): void {
    if (message.term > this.currentTerm && message.type !== 'preVote') {
      if (message.type === 'requestVote' && this.leaderAlive()) return;
      this.store(message.term, null);
      this.follow(null);
    }
    this.handle(from, message);
    this.arm();
  }

  override onTimer(): void {
    // The earliest deadline is due, even if rounding leaves the clock just short of it.
    const now = Math.max(this.now(), Math.min(...this.deadlines()));
    if (this.role !== 'leader') this.timeOut();
    else if (now >= this.quorumUntil()) this.follow(null);
    else this.sendHeartbeats(now);
    this.arm();
  }

  get status(): Status {
    return { role: this.role, term: this.currentTerm, votedFor: this.votedFor, leader: this.leader };
  }

  private handle(from: NodeId, message: Message): void {
    switch (message.type) {
      case 'requestVote':
        return this.onRequestVote(from, message);
      case 'preVote':
        return this.onPreVote(from, message);
      case 'appendEntries':
        return this.onHeartbeat(from, message);
      case 'appendReply':
        return this.onAppendReply(from, message);
      case 'voteReply':
        if (this.role === 'candidate' && message.granted && message.term === this.currentTerm) this.count(from);
        return;
      case 'preVoteReply':
        if (this.role === 'preCandidate' && message.granted && message.asked === this.currentTerm + 1) this.count(from);
        return;
      default:
        return message satisfies never;
    }
  }

  private onRequestVote(from: NodeId, request: RequestVote): void {
    if (request.term < this.currentTerm || !this.upToDate(request)) return;
    if (this.votedFor === null) this.store(this.currentTerm, from);
    if (this.votedFor !== from) return;
    this.postponeElection();
    this.send(from, { type: 'voteReply', term: this.currentTerm, granted: true });
  }

  private onPreVote(from: NodeId, request: PreVote): void {
    const granted = request.term > this.currentTerm && this.upToDate(request) && !this.leaderAlive();
    this.send(from, { type: 'preVoteReply', term: this.currentTerm, asked: request.term, granted });
  }

  private onHeartbeat(from: NodeId, { term, round }: AppendEntries): void {
    const success = term === this.currentTerm;
    if (success) {
      this.follow(from);
      this.loyalUntil = this.now() + this.options.electionTimeoutMin;
      this.postponeElection();
    }
    this.send(from, { type: 'appendReply', term: this.currentTerm, success, round, matchIndex: 0 });
  }

  private onAppendReply(from: NodeId, reply: AppendReply): void {
    const link = this.links.find(({ peer }) => peer === from);
    if (link && reply.term === this.currentTerm) link.answeredAt = this.now();
  }

  private follow(leader: NodeId | null): void {
    if (this.role === 'leader') this.postponeElection();
    this.role = 'follower';
    this.leader = leader;
    this.links = [];
    this.votes.clear();
  }

  private timeOut(): void {
    this.leader = null;
    if (!this.options.preVote) return this.stand();
    if (this.role !== 'preCandidate') this.votes.clear(); // a repeated question is about the same term
    this.role = 'preCandidate';
    this.postponeElection();
    this.broadcast({ type: 'preVote', term: this.currentTerm + 1, ...this.logEnd() });
    this.count(this.self);
  }

  private stand(): void {
    this.store(this.currentTerm + 1, this.self);
    this.role = 'candidate';
    this.votes.clear();
    this.postponeElection();
    this.broadcast({ type: 'requestVote', term: this.currentTerm, ...this.logEnd() });
    this.count(this.self);
  }

  private count(voter: NodeId): void {
    this.votes.add(voter);
    if (this.votes.size * 2 <= this.nodes.length) return;
    if (this.role === 'preCandidate') this.stand();
    else this.lead();
  }

  private lead(): void {
    const now = this.now();
    this.role = 'leader';
    this.leader = this.self;
    this.links = this.peers.map((peer) => ({ peer, heartbeatAt: now, answeredAt: now }));
    this.sendHeartbeats(now);
  }

  private sendHeartbeats(now: number): void {
    const empty = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0, round: 0 };
    for (const link of this.links) {
      if (link.heartbeatAt > now) continue;
      link.heartbeatAt = now + this.options.heartbeatInterval;
      this.send(link.peer, { type: 'appendEntries', term: this.currentTerm, ...empty });
    }
  }

  private postponeElection(): void {
    const { electionTimeoutMin: min, electionTimeoutMax: max } = this.options;
    this.electionAt = this.now() + min + this.random() * (max - min);
  }

  /** When I stop leading unless more answers come; never, if I am alone. */
  private quorumUntil(): number {
    const latestFirst = this.links.map((link) => link.answeredAt).sort((a, b) => b - a);
    const peersNeeded = Math.floor(this.nodes.length / 2);
    return (latestFirst[peersNeeded - 1] ?? Infinity) + 1.5 * this.options.electionTimeoutMax;
  }

  private deadlines(): number[] {
    if (this.role !== 'leader') return [this.electionAt];
    return [this.quorumUntil(), ...this.links.map((link) => link.heartbeatAt)];
  }

  private arm(): void {
    const next = Math.min(...this.deadlines());
    if (next === Infinity) this.cancelTimer('deadline');
    else this.setTimer('deadline', Math.max(0, next - this.now()));
  }

  private leaderAlive(): boolean {
    return this.role === 'leader' || this.now() < this.loyalUntil;
  }

  private store(currentTerm: number, votedFor: NodeId | null): void {
    this.storage.set('hardState', { currentTerm, votedFor });
    this.currentTerm = currentTerm;
    this.votedFor = votedFor;
  }

  private logEnd(): LogEnd {
    const log = this.storage.log('log');
    return { lastLogIndex: log.length, lastLogTerm: (log.read(log.length) as Entry | undefined)?.term ?? 0 };
  }

  private upToDate(theirs: LogEnd): boolean {
    const mine = this.logEnd();
    if (theirs.lastLogTerm !== mine.lastLogTerm) return theirs.lastLogTerm > mine.lastLogTerm;
    return theirs.lastLogIndex >= mine.lastLogIndex;
  }
}
