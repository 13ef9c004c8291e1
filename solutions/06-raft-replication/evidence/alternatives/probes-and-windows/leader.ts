import type { NodeId } from '#contract';
import type { AppendReply, Command, Request, SnapshotReply } from '../../../messages.ts';
import type { Server } from './server.ts';

const MAX_IN_FLIGHT = 4;

type Read = Extract<Request, { type: 'read' }>;
type Progress = {
  readonly id: NodeId;
  state: 'probe' | 'replicate';
  match: number;
  next: number;
  /** The last index of each unacknowledged batch. */
  inFlight: number[];
  /** Refusals up to this round are out of date. */
  staleRound: number;
  ackedRound: number;
  /** How far to go back at a refusal without a hint. */
  step: number;
};

/** One term of leadership. */
export class Leader {
  readonly followers: Progress[];
  private readonly server: Server;
  private round = 0;
  private reads: (Read & { after: number })[] = [];

  constructor(server: Server) {
    this.server = server;
    this.followers = server.peers.map((id) => ({
      id,
      state: 'probe',
      match: 0,
      next: server.log.last + 1,
      inFlight: [],
      staleRound: 0,
      ackedRound: 0,
      step: 1,
    }));
  }

  begin(): void {
    this.propose({ type: 'noop' });
    for (const follower of this.followers) this.send(follower);
  }

  heartbeat(): void {
    for (const follower of this.followers) this.send(follower, 0);
  }

  propose(command: Command): void {
    this.server.log.append([{ term: this.server.term, command }]);
    for (const follower of this.followers) this.fill(follower);
    this.advance();
  }

  read(request: Read): void {
    this.reads.push({ ...request, after: this.round });
    this.heartbeat();
    this.advance();
  }

  onReply(from: NodeId, reply: AppendReply | SnapshotReply): void {
    const follower = this.followers.find(({ id }) => id === from);
    if (follower === undefined) return;
    if (reply.type === 'appendReply' ? reply.success : reply.matchIndex > 0) this.accepted(follower, reply);
    else if (reply.type === 'appendReply') this.refused(follower, reply);
  }

  private accepted(follower: Progress, reply: AppendReply | SnapshotReply): void {
    follower.ackedRound = Math.max(follower.ackedRound, reply.round);
    follower.match = Math.max(follower.match, reply.matchIndex);
    follower.next = Math.max(follower.next, follower.match + 1);
    follower.inFlight = follower.inFlight.filter((index) => index > follower.match);
    if (follower.state === 'probe' && follower.next === follower.match + 1) {
      follower.state = 'replicate';
      follower.staleRound = this.round;
      follower.step = 1;
    }
    this.advance();
    this.fill(follower);
  }

  private refused(follower: Progress, reply: AppendReply): void {
    if (reply.round <= follower.staleRound || reply.round > this.round) return;
    if (follower.next === follower.match + 1) return;
    let next = reply.conflictIndex ?? follower.next - follower.step;
    while (reply.conflictTerm !== undefined && this.server.log.termAt(next) === reply.conflictTerm) next++;
    if (follower.state === 'replicate') next = 0;
    follower.step = Math.min(2 * follower.step, follower.next);
    this.probeAt(follower, Math.max(follower.match + 1, Math.min(next, follower.next - 1)));
    this.send(follower);
  }

  private probeAt(follower: Progress, next: number): void {
    follower.state = 'probe';
    follower.next = next;
    follower.inFlight = [];
    follower.staleRound = this.round;
  }

  private fill(follower: Progress): void {
    const { last } = this.server.log;
    while (follower.state === 'replicate' && follower.next <= last && follower.inFlight.length < MAX_IN_FLIGHT) {
      this.send(follower);
    }
  }

  private send(follower: Progress, limit = this.server.options.maxEntries): void {
    const { log, term, replica } = this.server;
    const prevLogIndex = follower.next - 1;
    const prevLogTerm = log.termAt(prevLogIndex);
    if (prevLogTerm === undefined && log.snapshot !== null) {
      this.probeAt(follower, log.base + 1);
      this.server.send(follower.id, { type: 'installSnapshot', term, ...log.snapshot, round: ++this.round });
      return;
    }
    const entries = log.slice(prevLogIndex, limit);
    this.server.send(follower.id, {
      type: 'appendEntries',
      term,
      prevLogIndex,
      prevLogTerm: prevLogTerm ?? 0,
      entries,
      leaderCommit: replica.commitIndex,
      round: ++this.round,
    });
    if (follower.state === 'probe' || entries.length === 0) return;
    follower.next += entries.length;
    follower.inFlight.push(follower.next - 1);
  }

  /** Commits what a majority holds, and answers the reads that a majority has confirmed. */
  private advance(): void {
    const { log, term, replica } = this.server;
    const held = reachedByMajority([log.last, ...this.followers.map(({ match }) => match)]);
    if (log.termAt(held) === term) replica.commitUpTo(held);
    else replica.commitUpTo(Math.min(held, ...this.followers.map(({ match }) => match)));
    if (log.termAt(replica.commitIndex) !== term) return;
    const confirmed = reachedByMajority([this.round + 1, ...this.followers.map(({ ackedRound }) => ackedRound)]);
    for (const { client, seq, key, after } of this.reads) {
      if (after < confirmed) this.server.output({ type: 'reply', client, seq, result: replica.store.read(key) });
    }
    this.reads = this.reads.filter(({ after }) => after >= confirmed);
  }
}

function reachedByMajority(values: number[]): number {
  return values.sort((a, b) => b - a)[Math.floor(values.length / 2)] ?? 0;
}
