import { Node, type NodeId } from '#contract';
import type { HardState, Message, Options, Output, Request, RequestVote, Role, Status } from '../../../messages.ts';
import { Leader } from './leader.ts';
import { RaftLog } from './log.ts';
import { Replica } from './replica.ts';

export class Server extends Node<Message, Request, Output, Options> {
  readonly log: RaftLog = new RaftLog(this);
  readonly replica: Replica = new Replica(this, this.log);
  private hard: HardState = { currentTerm: 0, votedFor: null };
  private role: Role = 'follower';
  private leader: NodeId | null = null;
  private leading: Leader | null = null;
  private readonly votes = new Set<NodeId>();

  get term(): number {
    return this.hard.currentTerm;
  }

  get status(): Status {
    const { role, term, leader } = this;
    return { role, term, votedFor: this.hard.votedFor, leader, commitIndex: this.replica.commitIndex };
  }

  override onStart(): void {
    this.hard = (this.storage.get('hardState') as HardState | undefined) ?? this.hard;
    this.resetTimer();
    this.replica.load();
  }

  override onRequest(request: Request): void {
    const { client, seq } = request;
    if (request.type === 'command' && this.replica.answer(client, seq)) return;
    if (this.leading === null) this.output({ type: 'notLeader', client, seq, leader: this.leader });
    else if (request.type === 'read') this.leading.read(request);
    else {
      this.replica.waiting.set(client, Math.max(seq, this.replica.waiting.get(client) ?? 0));
      this.leading.propose({ type: 'client', client, seq, op: request.op });
    }
  }

  override onMessage(from: NodeId, message: Message): void {
    if (message.type === 'preVote') return;
    if (message.term > this.term) {
      this.save(message.term, null);
      this.follow(null);
    }
    const { term } = this;
    const current = message.term === term;
    switch (message.type) {
      case 'requestVote':
        this.send(from, { type: 'voteReply', term, granted: current && this.vote(from, message) });
        break;
      case 'voteReply':
        if (this.role === 'candidate' && current && message.granted) this.count(from);
        break;
      case 'appendEntries': {
        if (current) this.follow(from);
        const verdict = current ? this.replica.acceptEntries(message) : { success: false, matchIndex: 0 };
        this.send(from, { type: 'appendReply', term, round: message.round, ...verdict });
        break;
      }
      case 'installSnapshot': {
        if (current) this.follow(from);
        const matchIndex = current ? this.replica.acceptSnapshot(message) : 0;
        this.send(from, { type: 'snapshotReply', term, round: message.round, matchIndex });
        break;
      }
      case 'appendReply':
      case 'snapshotReply':
        if (current) this.leading?.onReply(from, message);
    }
  }

  override onTimer(name: string): void {
    if (name === 'election') this.stand();
    else {
      this.setTimer('beat', this.options.heartbeatInterval);
      this.leading?.heartbeat();
    }
  }

  private vote(candidate: NodeId, request: RequestVote): boolean {
    const mine = this.lastEntry();
    if ((request.lastLogTerm - mine.lastLogTerm || request.lastLogIndex - mine.lastLogIndex) < 0) return false;
    if (this.hard.votedFor === null) this.save(this.term, candidate);
    if (this.hard.votedFor !== candidate) return false;
    this.resetTimer();
    return true;
  }

  private follow(leader: NodeId | null): void {
    if (this.leading !== null) this.cancelTimer('beat');
    if (this.leading !== null || leader !== null) this.resetTimer();
    this.leading = null;
    this.role = 'follower';
    this.leader = leader;
  }

  private stand(): void {
    this.role = 'candidate';
    this.leader = null;
    this.votes.clear();
    this.save(this.term + 1, this.self);
    this.resetTimer();
    this.broadcast({ type: 'requestVote', term: this.term, ...this.lastEntry() });
    this.count(this.self);
  }

  private count(voter: NodeId): void {
    if (2 * this.votes.add(voter).size <= this.nodes.length) return;
    this.role = 'leader';
    this.leader = this.self;
    this.cancelTimer('election');
    this.setTimer('beat', this.options.heartbeatInterval);
    this.leading = new Leader(this);
    this.leading.begin();
  }

  private resetTimer(): void {
    const { electionTimeoutMin: min, electionTimeoutMax: max } = this.options;
    this.setTimer('election', min + this.random() * (max - min));
  }

  private save(currentTerm: number, votedFor: NodeId | null): void {
    this.hard = { currentTerm, votedFor };
    this.storage.set('hardState', this.hard);
  }

  private lastEntry(): { lastLogIndex: number; lastLogTerm: number } {
    return { lastLogIndex: this.log.last, lastLogTerm: this.log.termAt(this.log.last) ?? 0 };
  }
}
