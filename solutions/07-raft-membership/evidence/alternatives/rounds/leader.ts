import type { NodeId } from '#contract';
import type { AppendReply, Command, Configuration, Request, SnapshotReply } from '../../../messages.ts';
import { isQuorum, membersOf, without } from './configuration.ts';
import { Membership } from './membership.ts';
import type { Server } from './server.ts';

const TIMERS = ['heartbeat', 'batch', 'quorum', 'patience', 'farewell', 'retire'] as const;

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

/** One term of leadership. Commands, reads and the operator's requests wait for the timer `batch`. */
export class Leader {
  private readonly server: Server;
  private readonly membership: Membership;
  /** The other members, and for a while those that have just been removed. */
  private readonly followers = new Map<NodeId, Progress>();
  /** Who has answered since the last quorum check. */
  private readonly heard = new Set<NodeId>();
  private readonly commands: Command[] = [];
  private reads: Read[] = [];
  private round = 0;
  private gathering = false;

  constructor(server: Server) {
    this.server = server;
    this.membership = new Membership(server, this);
  }

  begin(): void {
    const { log, commitIndex } = this.server.replica;
    this.enlist();
    this.heartbeat();
    if (this.server.options.checkQuorum) this.listen();
    if (log.last > commitIndex || log.configuration.next !== null) this.gather();
  }

  /** What is still open gets no answer. */
  end(): void {
    for (const name of TIMERS) this.server.cancelTimer(name);
  }

  onTimer(name: string): void {
    if (name === 'heartbeat') this.heartbeat();
    else if (name === 'batch') this.runBatch();
    else if (name === 'quorum') this.checkQuorum();
    else if (name === 'farewell') this.dismiss();
    else if (name === 'retire') this.server.follow(null);
    else if (name === 'patience') {
      this.membership.giveUp();
      this.runBatch();
    }
  }

  take(request: Request): void {
    if (request.type === 'command') {
      this.commands.push({ type: 'client', client: request.client, seq: request.seq, op: request.op });
    } else if (request.type === 'read') {
      this.reads.push({ client: request.client, seq: request.seq, key: request.key, round: this.round + 1 });
    } else this.membership.take(request);
    this.gather();
  }

  /** Appends a configuration, as part of a batch. A new member is served from the next heartbeat on. */
  configure(configuration: Configuration): void {
    const { term, replica } = this.server;
    this.dismiss();
    replica.log.put({ term, command: { type: 'configuration', ...configuration } });
    this.enlist();
  }

  /** Sends these followers a request with a new `round`, and returns that. */
  probe(peers: readonly NodeId[]): number {
    this.round++;
    for (const [peer, p] of this.followers) if (peers.includes(peer)) this.replicate(peer, p);
    return this.round;
  }

  /** Whether a follower has acknowledged this index in this term, and a request of this round or a later one. */
  hasAcknowledged(peer: NodeId, index: number, round = 0): boolean {
    const p = this.followers.get(peer);
    return p?.found === true && p.prev >= index && p.confirmed >= round;
  }

  private heartbeat(): void {
    this.server.setTimer('heartbeat', this.server.options.heartbeatInterval);
    for (const [peer, progress] of this.followers) this.replicate(peer, progress);
    this.membership.urge();
  }

  private runBatch(): void {
    const { term, replica } = this.server;
    const { log } = replica;
    this.gathering = false;
    // The batch that begins a transfer is the last that appends.
    const quiet = this.membership.handingOver;
    if (!quiet) for (const command of this.commands.splice(0)) log.put({ term, command });
    this.membership.step();
    const needsEntry = log.last > replica.commitIndex || this.reads.length > 0 || this.membership.changeWaits;
    if (!quiet && needsEntry && log.lastTerm !== term) log.put({ term, command: { type: 'noop' } });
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
    this.heard.add(peer);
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

  /** Sees to it that a batch is coming. */
  gather(): void {
    if (!this.gathering) this.server.setTimer('batch', 0.4 * this.server.options.heartbeatInterval);
    this.gathering = true;
  }

  private enlist(): void {
    const { self, replica } = this.server;
    const { log } = replica;
    for (const peer of without(membersOf(log.configuration), [self, ...this.followers.keys()])) {
      this.followers.set(peer, { prev: log.last, found: false, step: 2, steppedIn: 0, awaited: null, confirmed: 0 });
    }
  }

  private dismiss(): void {
    const members = membersOf(this.server.replica.log.configuration);
    for (const peer of without([...this.followers.keys()], members)) this.followers.delete(peer);
  }

  /** Begins a period in which a quorum must answer. A silence is noticed after two of them at most. */
  private listen(): void {
    const { electionTimeoutMin: min, electionTimeoutMax: max } = this.server.options;
    this.heard.clear();
    this.server.setTimer('quorum', (min + max) / 2);
  }

  private checkQuorum(): void {
    const { self, replica } = this.server;
    if (isQuorum(replica.log.configuration, [self, ...this.heard])) this.listen();
    else this.server.follow(null);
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

  /** The leader's own log is durable here: every batch ends with a flush. */
  private advance(): void {
    const { term, options, replica } = this.server;
    const index = this.reachedByQuorum(replica.log.last, (p) => (p.found ? p.prev : 0));
    const changing = !replica.configurationCommitted;
    if (replica.log.termAt(index) === term) replica.commit(index);
    if (changing && replica.configurationCommitted) this.server.setTimer('farewell', options.electionTimeoutMax);
    if (replica.ownTermCommitted) this.answerReads();
    this.membership.observe();
  }

  private answerReads(): void {
    const { store } = this.server.replica;
    const confirmed = this.reachedByQuorum(this.round, (p) => p.confirmed);
    for (const { client, seq, key, round } of this.reads) {
      if (round <= confirmed) this.server.output({ type: 'reply', client, seq, result: store.read(key) });
    }
    this.reads = this.reads.filter((read) => read.round > confirmed);
  }

  /**
   * The greatest value that a quorum has reached. `isQuorum` leaves out learners, and this server if it is an outsider.
   */
  private reachedByQuorum(own: number, reached: (p: Progress) => number): number {
    const { self, replica } = this.server;
    const { configuration } = replica.log;
    const values = [{ id: self, value: own }, ...[...this.followers].map(([id, p]) => ({ id, value: reached(p) }))];
    const servers: NodeId[] = [];
    for (const { id, value } of values.sort((a, b) => b.value - a.value)) {
      servers.push(id);
      if (isQuorum(configuration, servers)) return value;
    }
    return 0;
  }
}
