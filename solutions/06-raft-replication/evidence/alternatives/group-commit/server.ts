import { Node, type NodeId } from '#contract';
import type { HardState, Message, Options, Output, Request, RequestVote, Role, Status } from '../../../messages.ts';
import { Leader } from './leader.ts';
import { Replica } from './replica.ts';

export class Server extends Node<Message, Request, Output, Options> {
  replica!: Replica;
  role: Role = 'follower';
  private hard: HardState = { currentTerm: 0, votedFor: null };
  private leader: NodeId | null = null;
  private office: Leader | null = null;
  private readonly votes = new Set<NodeId>();

  get term(): number {
    return this.hard.currentTerm;
  }

  get status(): Status {
    const { role, term, leader } = this;
    return { role, term, votedFor: this.hard.votedFor, leader, commitIndex: this.replica?.commitIndex ?? 0 };
  }

  override onStart(): void {
    this.hard = (this.storage.get('hardState') as HardState | undefined) ?? this.hard;
    this.replica = new Replica(this);
    this.restartTimer();
  }

  override onTimer(name: string): void {
    if (name === 'heartbeat') this.office?.heartbeat();
    else if (name === 'batch') this.office?.runBatch();
    else this.stand();
  }

  override onRequest(request: Request): void {
    const { client, seq } = request;
    if (request.type === 'command' && this.replica.answer(client, seq)) return;
    if (this.office) this.office.take(request);
    else this.output({ type: 'notLeader', client, seq, leader: this.leader });
  }

  override onMessage(from: NodeId, m: Message): void {
    if (m.type === 'preVote' || m.type === 'preVoteReply') return;
    if (m.type === 'requestVote' && this.office) return;
    if (m.term > this.term) {
      this.save(m.term, null);
      this.follow(null);
    }
    const { term } = this;
    const current = m.term === term;
    if (m.type === 'appendEntries') {
      if (current) this.follow(from);
      const match = current ? this.replica.acceptEntries(m) : null;
      this.send(from, { type: 'appendReply', term, success: match !== null, round: m.round, matchIndex: match ?? 0 });
    } else if (m.type === 'installSnapshot') {
      if (current) this.follow(from);
      const matchIndex = current ? this.replica.acceptSnapshot(m) : 0;
      this.send(from, { type: 'snapshotReply', term, round: m.round, matchIndex });
    } else if (current) {
      if (m.type === 'requestVote') this.vote(from, m);
      else if (m.type !== 'voteReply') this.office?.track(from, m);
      else if (m.granted && this.role === 'candidate') this.tally(from);
    }
  }

  private follow(leader: NodeId | null): void {
    if (leader !== null || this.office) this.restartTimer();
    if (this.office) for (const name of ['heartbeat', 'batch']) this.cancelTimer(name);
    if (leader !== null && this.hard.votedFor === null) this.save(this.term, leader);
    this.role = 'follower';
    this.leader = leader;
    this.office = null;
  }

  private vote(candidate: NodeId, m: RequestVote): void {
    const { log } = this.replica;
    if ((m.lastLogTerm - log.lastTerm || m.lastLogIndex - log.last) < 0) return;
    if (this.hard.votedFor === null) this.save(this.term, candidate);
    if (this.hard.votedFor !== candidate) return;
    this.restartTimer();
    this.send(candidate, { type: 'voteReply', term: this.term, granted: true });
  }

  private stand(): void {
    const { log } = this.replica;
    this.role = 'candidate';
    this.leader = null;
    this.votes.clear();
    this.restartTimer();
    this.save(this.term + 1, this.self);
    this.broadcast({ type: 'requestVote', term: this.term, lastLogIndex: log.last, lastLogTerm: log.lastTerm });
    this.tally(this.self);
  }

  private tally(voter: NodeId): void {
    this.votes.add(voter);
    if (2 * this.votes.size <= this.nodes.length) return;
    this.role = 'leader';
    this.leader = this.self;
    this.cancelTimer('election');
    this.office = new Leader(this);
    this.office.heartbeat();
  }

  private save(currentTerm: number, votedFor: NodeId | null): void {
    this.hard = { currentTerm, votedFor };
    this.storage.set('hardState', this.hard);
  }

  private restartTimer(): void {
    const { electionTimeoutMin: min, electionTimeoutMax: max } = this.options;
    this.setTimer('election', min + this.random() * (max - min));
  }
}
