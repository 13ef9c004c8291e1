import { Node, type NodeId } from '#contract';

type Message =
  | { type: 'requestVote' | 'vote'; term: number }
  | { type: 'append'; term: number; log: readonly string[]; round: number }
  | { type: 'accepted'; term: number; length: number; round: number }
  | { type: 'rejected'; term: number };

export type Request = { type: 'timeout' } | { type: 'write'; value: string } | { type: 'read'; client: string };
export type Output = { type: 'written' } | { type: 'value'; client: string; value: string } | { type: 'notLeader' };

/** `round`: that of the heartbeats which the leader sent for it. */
type Read = { client: string; round: number };

/**
 * Just enough of Raft for the challenge: three servers, so one reply makes a majority, and one election, which happens
 * while all logs are equal. At the start, s1 leads term 1 and has committed "old". Its mistake is in `onReply`.
 */
export class Server extends Node<Message, Request, Output> {
  private role: 'follower' | 'candidate' | 'leader' = this.self === 's1' ? 'leader' : 'follower';
  private term = 1;
  private log: readonly string[] = ['old'];
  private commit = 1;
  private round = 0;
  /** Those that wait for a confirmation. */
  private reads: Read[] = [];

  get status() {
    const { role, term, commit } = this;
    return { role, term, log: this.log.join(' '), commit, readers: this.reads.map(({ client }) => client).join(' ') };
  }

  override onRequest(request: Request) {
    if (request.type === 'timeout') return this.campaign();
    if (this.role !== 'leader') return this.output({ type: 'notLeader' });
    if (request.type === 'read') return this.onRead(request.client);
    this.log = [...this.log, request.value];
    this.sendHeartbeats(this.round);
  }

  // excerpt:start
  onRead(client: string) {
    const round = ++this.round;
    this.reads.push({ client, round });
    this.sendHeartbeats(round);
  }
  // A reply repeats its heartbeat's round.
  onReply(round: number) {
    for (const read of this.reads) {
      // flaw:start
      if (round > 0) this.answer(read);
      // flaw:end
    }
  }
  // excerpt:end

  private sendHeartbeats(round: number) {
    for (const peer of this.peers) this.send(peer, { type: 'append', term: this.term, log: this.log, round });
  }

  private campaign() {
    this.term++;
    this.role = 'candidate';
    for (const peer of this.peers) this.send(peer, { type: 'requestVote', term: this.term });
  }

  override onMessage(from: NodeId, message: Message) {
    if (message.term < this.term) {
      if (message.type === 'append') this.send(from, { type: 'rejected', term: this.term });
      return;
    }
    if (message.term > this.term) {
      this.term = message.term;
      this.role = 'follower';
      this.reads = [];
    }
    if (message.type === 'requestVote') this.send(from, { type: 'vote', term: this.term });
    if (message.type === 'vote') this.role = 'leader';
    if (message.type === 'append') this.onAppend(from, message.log, message.round);
    if (message.type === 'accepted') this.onAccepted(message);
  }

  private onAppend(leader: NodeId, log: readonly string[], round: number) {
    if (log.length > this.log.length) this.log = log;
    this.send(leader, { type: 'accepted', term: this.term, length: log.length, round });
  }

  private onAccepted({ length, round }: { length: number; round: number }) {
    if (length > this.commit) {
      this.commit = length;
      this.output({ type: 'written' });
    }
    this.onReply(round);
  }

  private answer(read: Read) {
    this.reads = this.reads.filter((it) => it !== read);
    this.output({ type: 'value', client: read.client, value: this.log[this.commit - 1] ?? '' });
  }
}
