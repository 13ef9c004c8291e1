import { Node, type NodeId } from '#contract';
import type {
  Configuration,
  HardState,
  Message,
  Options,
  Output,
  Request,
  RequestVote,
  Role,
  Status,
} from '../../../messages.ts';
import { isQuorum, membersOf, votersOf, without } from './configuration.ts';
import { Leader } from './leader.ts';
import { Replica } from './replica.ts';

export class Server extends Node<Message, Request, Output, Options> {
  replica!: Replica;
  role: Role = 'follower';
  private hard: HardState = { currentTerm: 0, votedFor: null };
  /** A follower forgets its leader `electionTimeoutMin` after the last heartbeat: the timer `trust`. */
  private leader: NodeId | null = null;
  private office: Leader | null = null;
  private readonly votes = new Set<NodeId>();

  get term(): number {
    return this.hard.currentTerm;
  }

  get configuration(): Configuration {
    return this.replica?.log.configuration ?? this.options.configuration;
  }

  get status(): Status {
    const { role, term, leader, configuration } = this;
    const commitIndex = this.replica?.commitIndex ?? 0;
    return { role, term, votedFor: this.hard.votedFor, leader, commitIndex, configuration };
  }

  override onStart(): void {
    this.hard = (this.storage.get('hardState') as HardState | undefined) ?? this.hard;
    this.replica = new Replica(this);
    this.restartTimer();
  }

  override onTimer(name: string): void {
    if (name === 'trust') this.leader = null;
    else if (name !== 'election') this.office?.onTimer(name);
    // Otherwise the timer may rest: only a heartbeat can change the configuration, and that starts it again.
    else if (this.mayStand()) this.stand(false);
  }

  override onRequest(request: Request): void {
    if (request.type === 'command' && this.replica.answer(request.client, request.seq)) return;
    if (this.office) this.office.take(request);
    else if (request.type === 'command' || request.type === 'read') {
      this.output({ type: 'notLeader', client: request.client, seq: request.seq, leader: this.leader });
    } else this.output({ type: 'refused', id: request.id, reason: 'notLeader' });
  }

  override onMessage(from: NodeId, m: Message): void {
    if (m.type === 'preVote' || m.type === 'preVoteReply') return;
    if (m.type === 'requestVote' && !m.transfer && this.leader !== null) return;
    const isReply = m.type === 'voteReply' || m.type === 'appendReply' || m.type === 'snapshotReply';
    if (isReply && m.term > this.term && !membersOf(this.configuration).includes(from)) return;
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
      else if (m.type === 'timeoutNow') this.succeed();
      else if (m.type !== 'voteReply') this.office?.track(from, m);
      else if (m.granted && this.role === 'candidate') this.tally(from);
    }
  }

  follow(leader: NodeId | null): void {
    if (leader !== null || this.office) this.restartTimer();
    if (leader !== null) this.setTimer('trust', this.options.electionTimeoutMin);
    this.office?.end();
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

  /** A voter may, and so may one whose removal is not known to be committed (§4.2.2). */
  private mayStand(): boolean {
    const { log, configurationCommitted } = this.replica;
    if (votersOf(log.configuration).includes(this.self)) return true;
    return !configurationCommitted && votersOf(log.configurationAt(log.configurationIndex - 1)).includes(this.self);
  }

  private succeed(): void {
    if (!this.office && votersOf(this.configuration).includes(this.self)) this.stand(true);
  }

  private stand(transfer: boolean): void {
    const { log } = this.replica;
    this.role = 'candidate';
    this.leader = null;
    this.votes.clear();
    this.cancelTimer('trust');
    this.restartTimer();
    this.save(this.term + 1, this.self);
    const request: RequestVote = {
      type: 'requestVote',
      term: this.term,
      lastLogIndex: log.last,
      lastLogTerm: log.lastTerm,
    };
    if (transfer) request.transfer = true;
    for (const voter of without(votersOf(this.configuration), [this.self])) this.send(voter, request);
    this.tally(this.self);
  }

  private tally(voter: NodeId): void {
    this.votes.add(voter);
    if (!isQuorum(this.configuration, [...this.votes])) return;
    this.role = 'leader';
    this.leader = this.self;
    this.cancelTimer('election');
    this.office = new Leader(this);
    this.office.begin();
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
