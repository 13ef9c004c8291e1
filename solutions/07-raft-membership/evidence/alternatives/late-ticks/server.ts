import { Node, type NodeId } from '#contract';
import type { HardState, Message, Options, Output, Request, RequestVote, Role, Status } from '../../../messages.ts';
import { isQuorum, isVoter, membersOf, votersOf } from './configuration.ts';
import { Leader } from './leader.ts';
import { Replica } from './replica.ts';

/**
 * Every handler deals with what has arrived, and ends in `reconcile`, which does all that follows from the new state.
 * There is one timer, the tick. The server is sticky and checks its quorum whatever the options say, as lab 05 allows.
 */
export class Server extends Node<Message, Request, Output, Options> {
  private hard: HardState = { currentTerm: 0, votedFor: null };
  private role: Role = 'follower';
  private leader: NodeId | null = null;
  private leading: Leader | null = null;
  private timeoutAt = 0;
  private readonly yes = new Set<NodeId>();
  private readonly replica: Replica = new Replica(this);

  get status(): Status {
    const { role, term, leader } = this;
    const { commitIndex, log } = this.replica;
    return { role, term, votedFor: this.hard.votedFor, leader, commitIndex, configuration: log.configuration };
  }

  override onStart(): void {
    this.replica.ticks.next();
    this.hard = (this.storage.get('hardState') as HardState | undefined) ?? this.hard;
    this.replica.load();
    this.wait();
    this.reconcile();
  }

  override onTimer(): void {
    this.replica.ticks.next();
    this.reconcile();
  }

  override onRequest(request: Request): void {
    if (this.leading) this.leading.take(request);
    else if (request.type === 'command' || request.type === 'read') {
      this.output({ type: 'notLeader', client: request.client, seq: request.seq, leader: this.leader });
    } else this.output({ type: 'refused', id: request.id, reason: 'notLeader' });
    this.reconcile();
  }

  override onMessage(from: NodeId, m: Message): void {
    if (!this.ignores(from, m)) this.receive(from, m);
    this.reconcile();
  }

  private reconcile(): void {
    if (!this.leading && this.replica.ticks.count >= this.timeoutAt) this.timeOut();
    if (this.role === 'candidate' && isQuorum(this.replica.log.configuration, [...this.yes])) this.lead();
    if (this.leading && !this.leading.reconcile()) this.follow(null);
  }

  private ignores(from: NodeId, m: Message): boolean {
    switch (m.type) {
      case 'preVote':
      case 'preVoteReply':
        return true;
      case 'requestVote':
        return this.leader !== null && m.transfer !== true;
      case 'voteReply':
      case 'appendReply':
      case 'snapshotReply':
        return m.term > this.term && !membersOf(this.replica.log.configuration).includes(from);
      default:
        return false;
    }
  }

  private receive(from: NodeId, m: Message): void {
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
    } else if (m.type === 'timeoutNow') {
      if (current && isVoter(this.replica.log.configuration, this.self)) this.campaign({ transfer: true });
    } else if (m.type === 'voteReply') {
      if (current && m.granted && this.role === 'candidate') this.yes.add(from);
    } else if (m.type === 'appendReply' || m.type === 'snapshotReply') {
      if (current) this.leading?.track(from, m);
    }
  }

  private get term(): number {
    return this.hard.currentTerm;
  }

  private get mayStand(): boolean {
    const { log, isConfigurationCommitted } = this.replica;
    if (isVoter(log.configuration, this.self)) return true;
    return !isConfigurationCommitted && isVoter(log.previousConfiguration, this.self);
  }

  private persist(currentTerm: number, votedFor: NodeId | null): void {
    this.hard = { currentTerm, votedFor };
    this.storage.set('hardState', this.hard);
  }

  /** Rounds to ticks at random, so that timeouts that differ by less than a tick do not become equal. */
  private wait(): void {
    const { electionTimeoutMin: min, electionTimeoutMax: max } = this.options;
    const { count, length } = this.replica.ticks;
    const timeout = min + this.random() * (max - min);
    this.timeoutAt = count + 1 + Math.floor(timeout / length + this.random());
  }

  /** A server that may not stand still forgets its leader: its vote may be needed. */
  private timeOut(): void {
    this.leader = null;
    if (this.mayStand) this.campaign({});
    else this.wait();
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

  private campaign(flags: Pick<RequestVote, 'transfer'>): void {
    const { log } = this.replica;
    this.role = 'candidate';
    this.leader = null;
    this.leading = null;
    this.yes.clear();
    this.yes.add(this.self);
    this.persist(this.term + 1, this.self);
    this.wait();
    const end = { lastLogIndex: log.last, lastLogTerm: log.termAt(log.last) };
    for (const id of votersOf(log.configuration)) {
      if (id !== this.self) this.send(id, { type: 'requestVote', term: this.term, ...end, ...flags });
    }
  }

  private lead(): void {
    this.role = 'leader';
    this.leader = this.self;
    this.leading = new Leader(this, this.replica, this.term);
  }
}
