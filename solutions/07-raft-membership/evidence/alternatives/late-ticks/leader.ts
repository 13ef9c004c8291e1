import type { NodeId } from '#contract';
import type { AppendReply, Command, Configuration, Request, SnapshotReply } from '../../../messages.ts';
import { isQuorum, isVoter, membersOf, votersOf } from './configuration.ts';
import { Desk } from './membership.ts';
import { BEAT, type Host, PUT_OFF, type Replica } from './replica.ts';

// Four times, in units of `electionTimeoutMax`.
/** How long a leader lasts without answers from a quorum. */
const QUORUM_PATIENCE = 2;
/** How long a removed server is still served after the commit. */
const FAREWELL = 2;
/** How far back a learner's progress counts. The limit is 2; the rest is for slow writes within the handler. */
const MEMORY = 1.9;
/** How long a joint configuration of an earlier leader is left standing. The limit is 10, with the commit. */
const INHERITED_JOINT = 8;

/** `sent`: the round of the last payload, unanswered while `busy`. `acked`: the highest round of a success. */
type Progress = {
  readonly id: NodeId;
  next: number;
  match: number;
  sent: number;
  busy: boolean;
  acked: number;
  step: number;
  heardAt: number;
};

/** `round`: the first that is sent after its arrival. `configuration`: the one at its arrival. */
type Read = { client: string; seq: number; key: string; round: number; configuration: Configuration };

/** One round of heartbeats: when it left, by the clock, and where the log ended. */
type Beat = { time: number; round: number; last: number };

/** The time under one configuration, which began with its entry, or with the election if it is `inherited`. */
type Era = {
  readonly beganAt: number;
  readonly inherited: boolean;
  readonly formerMembers: NodeId[];
  committed: { tick: number; time: number } | null;
};

/**
 * One term of leadership. `take` and `track` note what has arrived, and `reconcile` does whatever is due.
 * Waits are counted in ticks (`…At`). The clock (`time`) is read only for two limits that a pause must not stretch.
 */
export class Leader {
  private readonly host: Host;
  private readonly replica: Replica;
  private readonly term: number;
  private readonly desk: Desk;
  /** One for every machine, member or not: what a server has acknowledged stays true while it is away. */
  private readonly followers: Progress[];
  private era: Era;
  private round = 0;
  private nextBeatAt = 0;
  private beats: Beat[] = [];
  private reads: Read[] = [];
  private commands: Command[] = [{ type: 'noop' }];
  private commandsDueAt = 0;

  constructor(host: Host, replica: Replica, term: number) {
    this.host = host;
    this.replica = replica;
    this.term = term;
    this.desk = new Desk(host, replica, this);
    const fresh = { next: replica.log.last + 1, match: 0, sent: 0, busy: false, acked: 0, step: 1, heardAt: 0 };
    this.followers = host.peers.map((id) => ({ id, ...fresh }));
    this.era = { beganAt: this.now, inherited: true, formerMembers: [], committed: null };
  }

  // ── Noting ──────────────────────────────────────────────────────────────────────────────────────────────────────

  take(request: Request): void {
    if (request.type === 'command') {
      const { client, seq, op } = request;
      this.replica.waiting.set(client, Math.max(seq, this.replica.waiting.get(client) ?? 0));
      if (this.commands.length === 0) this.commandsDueAt = this.now + PUT_OFF;
      this.commands.push({ type: 'client', client, seq, op });
    } else if (request.type === 'read') {
      const { client, seq, key } = request;
      this.reads.push({ client, seq, key, round: this.round + 1, configuration: this.configuration });
    } else this.desk.take(request);
  }

  track(from: NodeId, m: AppendReply | SnapshotReply): void {
    const p = this.progressOf(from);
    if (!p) return;
    p.heardAt = this.now;
    if (m.type === 'appendReply' && !m.success) {
      if (m.round < p.sent || m.round > this.round) return;
      const mine = m.conflictTerm === undefined ? undefined : this.replica.log.lastOf(m.conflictTerm);
      const hint = mine === undefined ? (m.conflictIndex ?? p.next) : mine + 1;
      p.next = Math.max(p.match + 1, Math.min(hint, p.next - p.step));
      p.step = Math.min(2 * p.step, this.replica.log.last);
    } else {
      if (m.type === 'snapshotReply' && m.matchIndex === 0) return;
      p.match = Math.max(p.match, m.matchIndex);
      p.next = Math.max(p.next, p.match + 1);
      p.acked = Math.max(p.acked, m.round);
    }
    if (m.round >= p.sent) p.busy = false;
  }

  // ── Acting ──────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Does all that is due, and says whether this server goes on leading. */
  reconcile(): boolean {
    if (!this.isInTouch) return false;
    do this.commit();
    while (this.appendCommands() || this.completeJoint() || this.desk.advance());
    this.answerReads();
    this.transmit();
    if (!this.mustRetire) return true;
    this.desk.close();
    const successor = votersOf(this.configuration).find((id) => this.isLevel(id));
    if (successor !== undefined) this.sendTimeoutNow(successor);
    return false;
  }

  appendConfiguration(configuration: Configuration): void {
    this.era = { beganAt: this.now, inherited: false, formerMembers: membersOf(this.configuration), committed: null };
    this.replica.log.append([{ term: this.term, command: { type: 'configuration', ...configuration } }]);
  }

  sendTimeoutNow(successor: NodeId): void {
    this.host.send(successor, { type: 'timeoutNow', term: this.term });
  }

  private commit(): void {
    const { replica } = this;
    const held = [replica.log.last, ...this.followers.map((p) => p.match)].filter(
      (index) => index > replica.commitIndex && this.agrees(this.configuration, (p) => p.match >= index),
    );
    const index = Math.max(replica.commitIndex, ...held);
    if (replica.log.termAt(index) === this.term) replica.commit(index);
    if (replica.isConfigurationCommitted) this.era.committed ??= { tick: this.now, time: this.host.now() };
  }

  private appendCommands(): boolean {
    if (this.commands.length === 0 || this.now < this.commandsDueAt || this.desk.isHandingOver) return false;
    this.replica.log.append(this.commands.map((command) => ({ term: this.term, command })));
    this.commands = [];
    return true;
  }

  private completeJoint(): boolean {
    const { next, learners } = this.configuration;
    const { committed, inherited, beganAt } = this.era;
    if (next === null || !committed) return false;
    if (inherited && !this.replica.ticks.havePassed(INHERITED_JOINT, beganAt)) return false;
    this.appendConfiguration({ voters: next, next: null, learners });
    return true;
  }

  /** The present configuration may confirm a read too: a quorum of the one at its arrival may never answer again. */
  private answerReads(): void {
    if (!this.hasCommittedInTerm) return;
    const unconfirmed: Read[] = [];
    for (const read of this.reads) {
      const { client, seq, key, round, configuration } = read;
      if ([configuration, this.configuration].some((c) => this.agrees(c, (p) => p.acked >= round))) {
        this.host.output({ type: 'reply', client, seq, result: this.replica.store.get(key) });
      } else unconfirmed.push(read);
    }
    this.reads = unconfirmed;
  }

  /** At most one payload is under way to each follower. The answer to a heartbeat shows whether it was lost. */
  private transmit(): void {
    const { committed, formerMembers } = this.era;
    const served = membersOf(this.configuration);
    if (!committed || this.isRecent(committed.time, FAREWELL)) served.push(...formerMembers);
    const audience = this.followers.filter(({ id }) => served.includes(id));
    if (this.now >= this.nextBeatAt) {
      this.nextBeatAt = this.now + BEAT;
      this.beats = this.beats.filter(({ time }) => this.isRecent(time, MEMORY));
      this.beats.push({ time: this.host.now(), round: ++this.round, last: this.replica.log.last });
      for (const p of audience) this.sendEntries(p, 0);
    }
    for (const p of audience) this.replicate(p);
  }

  private replicate(p: Progress): void {
    const { snapshot, base, last } = this.replica.log;
    if (p.busy || p.next > last) return;
    p.busy = true;
    p.sent = ++this.round;
    if (snapshot && p.next <= base) {
      this.host.send(p.id, { type: 'installSnapshot', term: this.term, ...snapshot, round: this.round });
    } else this.sendEntries(p, this.host.options.maxEntries);
  }

  private sendEntries(p: Progress, count: number): void {
    const { log, commitIndex } = this.replica;
    const prevLogIndex = Math.max(p.next - 1, log.base);
    this.host.send(p.id, {
      type: 'appendEntries',
      term: this.term,
      prevLogIndex,
      prevLogTerm: log.termAt(prevLogIndex),
      entries: log.slice(prevLogIndex + 1, count),
      leaderCommit: commitIndex,
      round: this.round,
    });
  }

  // ── Knowing ─────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Whether the log allows a change or a transfer. */
  get isSteady(): boolean {
    return this.hasCommittedInTerm && this.replica.isConfigurationCommitted && this.configuration.next === null;
  }

  get isRemoved(): boolean {
    return this.replica.isConfigurationCommitted && !isVoter(this.configuration, this.host.self);
  }

  isLevel(id: NodeId): boolean {
    return this.progressOf(id)?.match === this.replica.log.last;
  }

  hasAnsweredAfter(id: NodeId, tick: number): boolean {
    return (this.progressOf(id)?.heardAt ?? 0) > tick;
  }

  /**
   * Judged against the oldest heartbeat that still counts. A success for that round was sent after it, however late it
   * came.
   */
  hasCaughtUp(id: NodeId): boolean {
    const p = this.progressOf(id);
    const beat = this.beats.find(({ time }) => this.isRecent(time, MEMORY));
    if (!p || !beat) return false;
    return p.acked >= beat.round && p.match >= beat.last - this.host.options.maxEntries;
  }

  private get isInTouch(): boolean {
    const { ticks } = this.replica;
    const answers = (p: Progress) => !ticks.havePassed(QUORUM_PATIENCE, Math.max(p.heardAt, this.era.beganAt));
    return this.agrees(this.configuration, answers);
  }

  /** A removed leader stays as long as it may, unless the operator wants something: that is for the next leader. */
  private get mustRetire(): boolean {
    const { committed } = this.era;
    if (!committed || !this.isRemoved) return false;
    return this.desk.hasWaitingRequest || this.replica.ticks.havePassed(1, committed.tick);
  }

  private get hasCommittedInTerm(): boolean {
    return this.replica.log.termAt(this.replica.commitIndex) === this.term;
  }

  private get configuration(): Configuration {
    return this.replica.log.configuration;
  }

  private get now(): number {
    return this.replica.ticks.count;
  }

  /**
   * Whether this server and the followers that pass the test are a quorum. An outsider is named, but does not count.
   */
  private agrees(configuration: Configuration, test: (p: Progress) => boolean): boolean {
    return isQuorum(configuration, [this.host.self, ...this.followers.filter(test).map(({ id }) => id)]);
  }

  private isRecent(time: number, timeouts: number): boolean {
    return this.host.now() - time < timeouts * this.host.options.electionTimeoutMax;
  }

  private progressOf(id: NodeId): Progress | undefined {
    return this.followers.find((p) => p.id === id);
  }
}
