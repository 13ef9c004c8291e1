import { Node, type NodeId } from '#contract';
import type { HardState, Message, Options, Output, Request, RequestVote, Role, Status } from '../../../messages.ts';
import { Leader } from './leader.ts';
import { Replica } from './replica.ts';

export class Server extends Node<Message, Request, Output, Options> {
  private hard: HardState = { currentTerm: 0, votedFor: null };
  private role: Role = 'follower';
  private leader: NodeId | null = null;
  private leading: Leader | null = null;
  private readonly yes = new Set<NodeId>();
  private readonly replica: Replica = new Replica(this);

  get status(): Status {
    const { role, term, leader } = this;
    return { role, term, votedFor: this.hard.votedFor, leader, commitIndex: this.replica.commitIndex };
  }

  override onStart(): void {
    this.hard = (this.storage.get('hardState') as HardState | undefined) ?? this.hard;
    this.replica.load();
    this.wait();
  }

  override onRequest(request: Request): void {
    if (this.leading) this.leading.request(request);
    else this.output({ type: 'notLeader', client: request.client, seq: request.seq, leader: this.leader });
  }

  override onTimer(): void {
    if (this.leading) {
      this.setTimer('alarm', this.options.heartbeatInterval);
      this.leading.heartbeat();
    } else this.campaign();
  }

  override onMessage(from: NodeId, m: Message): void {
    if (m.type === 'preVote' || m.type === 'preVoteReply') return;
    if (m.term > this.term) {
      this.persist(m.term, null);
      this.follow(null);
    }
    const { term } = this;
    const current = m.term === term;
    if (m.type === 'requestVote') {
      const granted = current && (this.hard.votedFor ?? from) === from && this.fresh(m);
      if (granted) {
        this.persist(term, from);
        this.wait();
      }
      this.send(from, { type: 'voteReply', term, granted });
    } else if (m.type === 'appendEntries') {
      if (current) this.follow(from);
      const verdict = current ? this.replica.accept(m) : { success: false, matchIndex: 0 };
      this.send(from, { type: 'appendReply', term, round: m.round, ...verdict });
    } else if (m.type === 'installSnapshot') {
      if (current) {
        this.follow(from);
        this.replica.install(m);
      }
      this.send(from, { type: 'snapshotReply', term, round: m.round, matchIndex: current ? m.lastIncludedIndex : 0 });
    } else if (m.type === 'voteReply') {
      if (current && m.granted && this.role === 'candidate') this.support(from);
    } else if (current) this.leading?.track(from, m);
  }

  private get term(): number {
    return this.hard.currentTerm;
  }

  private persist(currentTerm: number, votedFor: NodeId | null): void {
    this.hard = { currentTerm, votedFor };
    this.storage.set('hardState', this.hard);
  }

  private wait(): void {
    const { electionTimeoutMin: min, electionTimeoutMax: max } = this.options;
    this.setTimer('alarm', min + this.random() * (max - min));
  }

  private follow(leader: NodeId | null): void {
    if (leader !== null || this.role !== 'follower') this.wait();
    this.role = 'follower';
    this.leader = leader;
    this.leading = null;
  }

  private fresh(m: RequestVote): boolean {
    const { log } = this.replica;
    return (m.lastLogTerm - log.termAt(log.last) || m.lastLogIndex - log.last) >= 0;
  }

  private campaign(): void {
    const { log } = this.replica;
    this.role = 'candidate';
    this.leader = null;
    this.yes.clear();
    this.persist(this.term + 1, this.self);
    this.wait();
    this.broadcast({ type: 'requestVote', term: this.term, lastLogIndex: log.last, lastLogTerm: log.termAt(log.last) });
    this.support(this.self);
  }

  private support(from: NodeId): void {
    if (2 * this.yes.add(from).size <= this.nodes.length) return;
    this.role = 'leader';
    this.leader = this.self;
    this.leading = new Leader(this, this.replica, this.term);
    this.setTimer('alarm', this.options.heartbeatInterval);
    this.leading.start({ type: 'noop' });
  }
}
