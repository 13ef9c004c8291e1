/**
 * Just enough of Raft for the challenge: the first election of three servers. It has no logs, no heartbeats and no
 * second term, and it needs an option that only the challenge gives it.
 */
import { Node, type NodeId } from '#contract';
import type { HardState, Message, Role, Status } from '../../messages.ts';

const TERM = 1;

export class Server extends Node<Message, never, never, { readonly voters: readonly NodeId[] }> {
  private readonly others = this.options.voters.filter((it) => it !== this.self);
  private role: Role = 'follower';
  private term = 0;
  private votedFor: NodeId | null = null;

  // excerpt:start
  override onStart() {
    const saved = this.load();
    this.term = saved.currentTerm;
    // flaw:start
    this.votedFor = null;
    // flaw:end
    this.waitForElection();
  }
  onRequestVote(candidate: NodeId) {
    this.votedFor ??= candidate;
    this.save();
    const ok = this.votedFor === candidate;
    this.reply(candidate, ok);
  }
  // excerpt:end

  override onMessage(from: NodeId, message: Message) {
    this.term = TERM;
    if (message.type === 'requestVote') this.onRequestVote(from);
    // With its own vote, that makes two out of three.
    if (message.type === 'voteReply' && message.granted && this.role === 'candidate') this.role = 'leader';
  }

  override onTimer() {
    this.role = 'candidate';
    this.term = TERM;
    this.votedFor = this.self;
    this.save();
    for (const it of this.others) this.send(it, { type: 'requestVote', term: TERM, lastLogIndex: 0, lastLogTerm: 0 });
  }

  private waitForElection() {
    if (this.term < TERM) this.setTimer('election', 150);
  }

  private reply(to: NodeId, granted: boolean) {
    this.cancelTimer('election');
    this.send(to, { type: 'voteReply', term: TERM, granted });
  }

  private load(): HardState {
    return this.storage.get<HardState>('hardState') ?? { currentTerm: 0, votedFor: null };
  }

  private save() {
    this.storage.set('hardState', { currentTerm: this.term, votedFor: this.votedFor });
  }

  get status(): Status {
    const { role, term, votedFor } = this;
    return { role, term, votedFor, leader: role === 'leader' ? this.self : null };
  }
}
