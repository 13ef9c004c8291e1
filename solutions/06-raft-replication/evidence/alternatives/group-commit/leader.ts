import type { NodeId } from '#contract';
import type { AppendReply, Command, Request, SnapshotReply } from '../../../messages.ts';
import type { Server } from './server.ts';

type Progress = {
  /** The next request's prevLogIndex: a guess, until `found`. */
  prev: number;
  found: boolean;
  /** The next step back, and the round of the last one. */
  step: number;
  steppedIn: number;
  /** Where the request under way ends. */
  awaited: number | null;
  confirmed: number;
};
type Read = { client: string; seq: number; key: string; round: number };

/** One term of leadership. Commands and reads wait for the timer `batch`. */
export class Leader {
  private readonly server: Server;
  private readonly followers = new Map<NodeId, Progress>();
  private commands: Command[] = [];
  private reads: Read[] = [];
  private round = 0;
  private gathering = false;

  constructor(server: Server) {
    this.server = server;
    const { log, commitIndex } = server.replica;
    for (const peer of server.peers) {
      this.followers.set(peer, { prev: log.last, found: false, step: 2, steppedIn: 0, awaited: null, confirmed: 0 });
    }
    if (log.last > commitIndex) this.gather();
  }

  take(request: Request): void {
    const { client, seq } = request;
    if (request.type === 'command') this.commands.push({ type: 'client', client, seq, op: request.op });
    else this.reads.push({ client, seq, key: request.key, round: this.round + 1 });
    this.gather();
  }

  heartbeat(): void {
    this.server.setTimer('heartbeat', this.server.options.heartbeatInterval);
    for (const [peer, progress] of this.followers) this.replicate(peer, progress);
  }

  runBatch(): void {
    const { term, replica } = this.server;
    const { log } = replica;
    this.gathering = false;
    for (const command of this.commands) log.put({ term, command });
    this.commands = [];
    // Without a command, this batch is for a read or for inherited entries: both need an entry of this term.
    if (log.lastTerm !== term) log.put({ term, command: { type: 'noop' } });
    const reading = this.reads.length > 0;
    if (reading) this.round++;
    for (const [peer, p] of this.followers) {
      if (reading || (p.awaited === null && p.prev < log.last)) this.replicate(peer, p);
    }
    log.flush();
    this.advance();
  }

  track(peer: NodeId, reply: AppendReply | SnapshotReply): void {
    const p = this.followers.get(peer);
    if (!p) return;
    if (reply.type === 'appendReply' ? reply.success : reply.matchIndex > 0) {
      p.confirmed = Math.max(p.confirmed, reply.round);
      if (!p.found || reply.matchIndex >= (p.awaited ?? 0)) p.awaited = null;
      p.prev = Math.max(p.found ? p.prev : 0, reply.matchIndex);
      p.found = true;
      this.advance();
      if (p.awaited === null && p.prev < this.server.replica.log.last) this.replicate(peer, p);
    } else if (!p.found && p.prev > 0 && reply.round >= p.steppedIn) {
      p.prev = Math.max(0, p.prev - p.step);
      p.step *= 2;
      p.steppedIn = ++this.round;
      this.replicate(peer, p);
    }
  }

  private gather(): void {
    if (!this.gathering) this.server.setTimer('batch', 0.4 * this.server.options.heartbeatInterval);
    this.gathering = true;
  }

  private replicate(peer: NodeId, p: Progress): void {
    const { term, options, replica } = this.server;
    const { log } = replica;
    if (log.snapshot && p.prev < log.base) {
      p.awaited = log.base;
      this.server.send(peer, { type: 'installSnapshot', term, ...log.snapshot, round: this.round });
      return;
    }
    const end = Math.min(log.last, p.prev + options.maxEntries);
    p.awaited = end > p.prev ? end : null;
    this.server.send(peer, {
      type: 'appendEntries',
      term,
      prevLogIndex: p.prev,
      prevLogTerm: log.termAt(p.prev) ?? 0,
      entries: log.slice(p.prev, end),
      leaderCommit: replica.commitIndex,
      round: this.round,
    });
  }

  private advance(): void {
    const { term, replica } = this.server;
    const followers = [...this.followers.values()];
    const index = reachedByMajority([replica.log.last, ...followers.map((p) => (p.found ? p.prev : 0))]);
    if (replica.log.termAt(index) === term) replica.commit(index);
    if (replica.log.termAt(replica.commitIndex) !== term) return;
    const rounds = [this.round, ...followers.map((p) => p.confirmed)];
    const confirmed = reachedByMajority(rounds);
    for (const { client, seq, key, round } of this.reads) {
      if (round <= confirmed) this.server.output({ type: 'reply', client, seq, result: replica.store.read(key) });
    }
    this.reads = this.reads.filter((read) => read.round > confirmed);
  }
}

function reachedByMajority(values: number[]): number {
  return values.sort((a, b) => b - a)[Math.floor(values.length / 2)] ?? 0;
}
