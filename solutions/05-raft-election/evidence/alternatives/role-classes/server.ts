/**
 * Raft elections in the state pattern: one class per role holds what only that role knows, and `Server` does what all
 * roles share. Term and vote have no fields: they are read from storage each time.
 *
 * Liberties taken: votes are refused by silence; a candidate asks again; votes and pre-votes are ignored while a leader
 * seems alive, and a leader without a majority resigns (both even without `checkQuorum`); the leader is recorded as the
 * vote; a follower forgets its leader; a change of role restarts the election timer; a lone server does not wait.
 */
import { Node, type NodeId } from '#contract';
import type {
  AppendEntries,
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

/** A role. It owns the timer 'role', and sees replies after the server has dealt with newer terms. */
abstract class State {
  abstract readonly role: Role;
  leader: NodeId | null = null;

  abstract enter(server: Server): void;
  leave(_server: Server): void {}
  onReply(_server: Server, _from: NodeId, _reply: Message): void {}
  onTimer(_server: Server): void {}

  /** A newer term has shown up, or the leader of this one. */
  stepDown(server: Server): void {
    server.become(new Follower());
  }
}

class Follower extends State {
  readonly role = 'follower';

  override enter(server: Server): void {
    server.resetElectionTimer();
  }

  override onTimer(): void {
    this.leader = null;
  }

  /** The role stays, so the election timer goes on. */
  override stepDown(): void {
    this.leader = null;
  }
}

class PreCandidate extends State {
  readonly role = 'preCandidate';
  private readonly grants = new Set<NodeId>();

  override enter(server: Server): void {
    server.resetElectionTimer();
    server.broadcast({ type: 'preVote', term: server.term + 1, ...server.logEnd });
    this.count(server, server.self);
  }

  override onReply(server: Server, from: NodeId, reply: Message): void {
    if (reply.type === 'preVoteReply' && reply.granted && reply.asked === server.term + 1) this.count(server, from);
  }

  private count(server: Server, voter: NodeId): void {
    if (server.isMajority(this.grants.add(voter).size)) server.become(new Candidate());
  }
}

class Candidate extends State {
  readonly role = 'candidate';
  private readonly votes = new Set<NodeId>();

  override enter(server: Server): void {
    server.store(server.term + 1, server.self);
    server.resetElectionTimer();
    this.onTimer(server);
    this.count(server, server.self);
  }

  override onReply(server: Server, from: NodeId, reply: Message): void {
    if (reply.type === 'voteReply' && reply.granted && reply.term === server.term) this.count(server, from);
  }

  override onTimer(server: Server): void {
    for (const peer of server.peers) {
      if (!this.votes.has(peer)) server.send(peer, { type: 'requestVote', term: server.term, ...server.logEnd });
    }
    server.setTimer('role', server.options.heartbeatInterval);
  }

  private count(server: Server, voter: NodeId): void {
    if (server.isMajority(this.votes.add(voter).size)) server.become(new Leader());
  }
}

class Leader extends State {
  readonly role = 'leader';
  private readonly heardAt = new Map<NodeId, number>();

  override enter(server: Server): void {
    this.leader = server.self;
    server.cancelTimer('election');
    for (const peer of server.peers) this.heardAt.set(peer, server.now());
    this.beat(server);
  }

  override leave(server: Server): void {
    server.renewLease();
  }

  override onReply(server: Server, from: NodeId, reply: Message): void {
    if (reply.type === 'appendReply' && reply.term === server.term) this.heardAt.set(from, server.now());
  }

  override onTimer(server: Server): void {
    const since = server.now() - server.options.electionTimeoutMin;
    const recent = [...this.heardAt.values()].filter((time) => time >= since);
    if (server.isMajority(recent.length + 1)) this.beat(server);
    else server.become(new Follower());
  }

  private beat(server: Server): void {
    const empty = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0, round: 0 };
    server.broadcast({ type: 'appendEntries', term: server.term, ...empty });
    server.setTimer('role', server.options.heartbeatInterval);
  }
}

export class Server extends Node<Message, Request, Output, Options> {
  private state: State = new Follower();
  private leaseEnd: number | null = null;

  override onStart(): void {
    this.state.enter(this);
  }

  override onMessage(from: NodeId, message: Message): void {
    if ((message.type === 'requestVote' || message.type === 'preVote') && this.leaderSeemsAlive) return;
    if (message.type !== 'preVote' && message.term > this.term) {
      this.store(message.term, null);
      this.state.stepDown(this);
    }
    switch (message.type) {
      case 'requestVote':
        return this.onRequestVote(from, message);
      case 'preVote':
        return this.onPreVote(from, message);
      case 'appendEntries':
        return this.onHeartbeat(from, message);
      case 'voteReply':
      case 'preVoteReply':
      case 'appendReply':
        return this.state.onReply(this, from, message);
      default:
        return message satisfies never;
    }
  }

  override onTimer(name: string): void {
    if (name === 'role') return this.state.onTimer(this);
    this.leaseEnd = null;
    this.become(this.options.preVote ? new PreCandidate() : new Candidate());
  }

  private onRequestVote(from: NodeId, request: RequestVote): void {
    if (request.term < this.term || (this.votedFor ?? from) !== from || !this.isUpToDate(request)) return;
    if (this.votedFor === null) this.store(this.term, from);
    this.resetElectionTimer();
    this.send(from, { type: 'voteReply', term: this.term, granted: true });
  }

  private onPreVote(from: NodeId, request: PreVote): void {
    const granted = request.term > this.term && this.isUpToDate(request);
    this.send(from, { type: 'preVoteReply', term: this.term, asked: request.term, granted });
  }

  private onHeartbeat(from: NodeId, { term, round }: AppendEntries): void {
    const success = term === this.term;
    if (success) {
      if (this.votedFor === null) this.store(term, from);
      this.state.stepDown(this);
      this.state.leader = from;
      this.renewLease();
      this.setTimer('role', this.options.electionTimeoutMin);
      this.resetElectionTimer();
    }
    this.send(from, { type: 'appendReply', term: this.term, success, round, matchIndex: 0 });
  }

  private isUpToDate({ lastLogIndex, lastLogTerm }: RequestVote | PreVote): boolean {
    const mine = this.logEnd;
    return lastLogTerm === mine.lastLogTerm ? lastLogIndex >= mine.lastLogIndex : lastLogTerm > mine.lastLogTerm;
  }

  private get leaderSeemsAlive(): boolean {
    return this.state.leader !== null || (this.leaseEnd !== null && this.now() < this.leaseEnd);
  }

  become(next: State): void {
    this.state.leave(this);
    this.cancelTimer('role');
    this.state = next;
    next.enter(this);
  }

  renewLease(): void {
    this.leaseEnd = this.now() + this.options.electionTimeoutMin;
  }

  resetElectionTimer(): void {
    const { electionTimeoutMin: min, electionTimeoutMax: max } = this.options;
    this.setTimer('election', this.peers.length === 0 ? 0 : min + this.random() * (max - min));
  }

  isMajority(count: number): boolean {
    return 2 * count > this.nodes.length;
  }

  store(currentTerm: number, votedFor: NodeId | null): void {
    this.storage.set('hardState', { currentTerm, votedFor });
  }

  get term(): number {
    return (this.storage.get('hardState') as HardState | undefined)?.currentTerm ?? 0;
  }

  get votedFor(): NodeId | null {
    return (this.storage.get('hardState') as HardState | undefined)?.votedFor ?? null;
  }

  get logEnd(): { lastLogIndex: number; lastLogTerm: number } {
    const log = this.storage.log('log');
    return { lastLogIndex: log.length, lastLogTerm: (log.read(log.length) as Entry | undefined)?.term ?? 0 };
  }

  get status(): Status {
    return { role: this.state.role, term: this.term, votedFor: this.votedFor, leader: this.state.leader };
  }
}
