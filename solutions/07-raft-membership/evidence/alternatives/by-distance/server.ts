import { Node, type NodeId } from '#contract';
import type {
  ClientRequest,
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
import { isMember, isQuorum, isVoter, votersOf } from './configuration.ts';
import { Leader } from './leader.ts';
import { RaftLog } from './log.ts';
import { Replica } from './replica.ts';

const LEADER_TIMERS = ['beat', 'quorum', 'transfer'] as const;

export class Server extends Node<Message, Request, Output, Options> {
  readonly log: RaftLog = new RaftLog(this);
  readonly replica: Replica = new Replica(this, this.log);
  private hard: HardState = { currentTerm: 0, votedFor: null };
  private role: Role = 'follower';
  /** A follower forgets its leader `electionTimeoutMin` after the last heartbeat. */
  private leader: NodeId | null = null;
  private leading: Leader | null = null;
  private readonly votes = new Set<NodeId>();

  get term(): number {
    return this.hard.currentTerm;
  }

  get configuration(): Configuration {
    return this.log.configurationAt(this.log.last);
  }

  get configurationCommitted(): boolean {
    return this.log.configurationIndex <= this.replica.commitIndex;
  }

  get status(): Status {
    const { role, term, leader, configuration } = this;
    return { role, term, votedFor: this.hard.votedFor, leader, commitIndex: this.replica.commitIndex, configuration };
  }

  override onStart(): void {
    this.hard = (this.storage.get('hardState') as HardState | undefined) ?? this.hard;
    this.resetTimer();
    this.replica.load();
  }

  override onRequest(request: Request): void {
    if (request.type === 'command' || request.type === 'read') this.serve(request);
    else if (this.leading === null) this.output({ type: 'refused', id: request.id, reason: 'notLeader' });
    else this.leading.membership.onRequest(request);
  }

  override onMessage(from: NodeId, message: Message): void {
    if (this.ignores(from, message)) return;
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
      case 'timeoutNow':
        if (current && this.leading === null && isVoter(this.configuration, this.self)) this.stand({ transfer: true });
        break;
      case 'appendReply':
      case 'snapshotReply':
        if (current) this.leading?.onReply(from, message);
    }
  }

  override onTimer(name: string): void {
    switch (name) {
      case 'election':
        if (this.mayStand()) this.stand();
        else this.resetTimer();
        break;
      case 'lease':
        if (this.role === 'follower') this.leader = null;
        break;
      case 'beat':
        this.setTimer('beat', this.options.heartbeatInterval);
        this.leading?.tick();
        break;
      case 'quorum':
        if (this.leading?.tracker.checkQuorum()) this.setTimer('quorum', this.options.electionTimeoutMin);
        else this.stepDown();
        break;
      case 'transfer':
        this.leading?.membership.abandonTransfer();
    }
  }

  /** Stops leading, within the same term. */
  stepDown(): void {
    this.follow(null);
  }

  private serve(request: ClientRequest): void {
    const { client, seq } = request;
    if (request.type === 'command' && this.replica.answer(client, seq)) return;
    if (this.leading === null || this.leading.membership.successor !== null) {
      this.output({ type: 'notLeader', client, seq, leader: this.leader });
    } else if (request.type === 'read') this.leading.read(request);
    else {
      this.replica.waiting.set(client, Math.max(seq, this.replica.waiting.get(client) ?? 0));
      this.leading.propose({ type: 'client', client, seq, op: request.op });
    }
  }

  /** Whether to drop a message together with its term. */
  private ignores(from: NodeId, message: Message): boolean {
    switch (message.type) {
      case 'preVote':
      case 'preVoteReply':
        return true;
      case 'requestVote':
        // Also without `checkQuorum`: we never tell a server of its removal, so it may stand for ever.
        return this.leader !== null && message.transfer !== true;
      case 'voteReply':
      case 'appendReply':
      case 'snapshotReply':
        return !isMember(this.configuration, from);
      default:
        return false;
    }
  }

  /** A voter may, and so may one whose removal is not known to be committed. */
  private mayStand(): boolean {
    if (isVoter(this.configuration, this.self)) return true;
    if (this.configurationCommitted) return false;
    return isVoter(this.log.configurationAt(this.log.configurationIndex - 1), this.self);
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
    if (this.leading !== null) for (const timer of LEADER_TIMERS) this.cancelTimer(timer);
    if (leader !== null) this.setTimer('lease', this.options.electionTimeoutMin);
    if (this.leading !== null || leader !== null) this.resetTimer();
    this.leading = null;
    this.role = 'follower';
    this.leader = leader;
  }

  private stand(flags: Pick<RequestVote, 'transfer'> = {}): void {
    this.role = 'candidate';
    this.leader = null;
    this.votes.clear();
    this.save(this.term + 1, this.self);
    this.resetTimer();
    for (const id of votersOf(this.configuration)) {
      if (id !== this.self) this.send(id, { type: 'requestVote', term: this.term, ...this.lastEntry(), ...flags });
    }
    this.count(this.self);
  }

  private count(voter: NodeId): void {
    if (!isQuorum(this.configuration, [...this.votes.add(voter)])) return;
    this.role = 'leader';
    this.leader = this.self;
    this.cancelTimer('election');
    this.setTimer('beat', this.options.heartbeatInterval);
    if (this.options.checkQuorum) this.setTimer('quorum', this.options.electionTimeoutMin);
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
