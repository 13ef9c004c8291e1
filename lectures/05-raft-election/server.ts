/**
 * Just enough of Raft's election for the home page. There are no logs, so every candidate is up-to-date. Refusals and
 * replies to heartbeats are left out, which is as safe as losing them.
 */
import { Node, type NodeId } from '#figure';

export type Message = { readonly type: 'requestVote' | 'voteReply' | 'appendEntries'; readonly term: number };
export type Stored = { readonly term: number; readonly votedFor: NodeId | null };
export type Status = { readonly role: 'follower' | 'candidate' | 'leader'; readonly term: number };

const HEARTBEAT_MS = 50;
const TIMEOUT_MIN_MS = 100;
const TIMEOUT_MAX_MS = 300;

export class Server extends Node<Message, never, never> {
  private role: Status['role'] = 'follower';
  private stored: Stored = { term: 0, votedFor: null };
  private voters = new Set<NodeId>();

  get status(): Status {
    return { role: this.role, term: this.stored.term };
  }

  override onStart() {
    this.stored = this.storage.get<Stored>('stored') ?? this.stored;
    this.follow();
  }

  override onTimer(name: string) {
    if (name === 'heartbeat') this.sendHeartbeats();
    else this.stand();
  }

  override onMessage(from: NodeId, { type, term }: Message) {
    if (term < this.stored.term) return;
    if (term > this.stored.term) {
      this.store({ term, votedFor: null });
      this.follow();
    }
    if (type === 'appendEntries') this.follow();
    if (type === 'voteReply' && this.role === 'candidate') this.countVote(from);
    if (type === 'requestVote' && this.stored.votedFor === null) {
      this.store({ term, votedFor: from });
      this.resetElectionTimer();
      this.send(from, { type: 'voteReply', term });
    }
  }

  private follow() {
    this.role = 'follower';
    this.cancelTimer('heartbeat');
    this.resetElectionTimer();
  }

  private stand() {
    this.role = 'candidate';
    this.store({ term: this.stored.term + 1, votedFor: this.self });
    this.voters = new Set([this.self]);
    this.resetElectionTimer();
    this.broadcast({ type: 'requestVote', term: this.stored.term });
  }

  private countVote(voter: NodeId) {
    this.voters.add(voter);
    const clusterSize = this.peers.length + 1;
    if (this.voters.size <= clusterSize / 2) return;
    this.role = 'leader';
    this.cancelTimer('election');
    this.sendHeartbeats();
  }

  private sendHeartbeats() {
    this.broadcast({ type: 'appendEntries', term: this.stored.term });
    this.setTimer('heartbeat', HEARTBEAT_MS);
  }

  private resetElectionTimer() {
    this.setTimer('election', TIMEOUT_MIN_MS + this.random() * (TIMEOUT_MAX_MS - TIMEOUT_MIN_MS));
  }

  private store(stored: Stored) {
    this.stored = stored;
    this.storage.set('stored', stored);
  }
}
