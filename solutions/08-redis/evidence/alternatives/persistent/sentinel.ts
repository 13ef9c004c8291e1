import { Node, type NodeId } from '#contract';
import type { Message, MessageOf, SentinelOptions, SentinelStatus } from '../../../messages.ts';

type Attempt = { epoch: number; votes: Set<NodeId>; chosen: NodeId | null };

/** Part B. A sentinel holds no data. It watches the master, and agrees with the other sentinels on a successor. */
export class Sentinel extends Node<Message, null, never, SentinelOptions> {
  /** What must survive a crash. It is stored in one write, before anybody hears of it. */
  private saved = { master: this.options.master, configEpoch: 0, currentEpoch: 0, votedEpoch: 0 };
  private sees: SentinelStatus['sees'] = 'up';
  /** When we sent the oldest ping that the master has yet to answer. */
  private unansweredSince: number | null = null;
  private pongs = new Map<NodeId, { priority: number; offset: number; at: number }>();
  /** Since when each misconfigured server has named the wrong master. */
  private wrongSince = new Map<NodeId, number>();
  /** The sentinels whose latest reply says that the master is down, and when it arrived. */
  private agreedAt = new Map<NodeId, number>();
  private attempt: Attempt | null = null;
  private aboutToStand = false;
  private votedRecently = false;

  override onStart(): void {
    this.saved = (this.storage.get('sentinel') as typeof this.saved | undefined) ?? this.saved;
    this.tick();
  }

  override onTimer(name: string): void {
    this.assess();
    switch (name) {
      case 'tick':
        this.tick();
        break;
      case 'stand':
        this.aboutToStand = false;
        if (this.mayStand()) this.stand();
        break;
      case 'giveUp':
        this.attempt = null;
        break;
      case 'rested':
        this.votedRecently = false;
        break;
    }
    this.planAttempt();
  }

  override onMessage(from: NodeId, message: Message): void {
    switch (message.type) {
      case 'pong':
        this.onPong(from, message);
        break;
      case 'isDown': {
        const { master } = message;
        this.send(from, { type: 'downReply', master, isDown: master === this.saved.master && this.isMasterSilent() });
        break;
      }
      case 'downReply':
        if (message.master !== this.saved.master) break;
        if (message.isDown) this.agreedAt.set(from, this.now());
        else this.agreedAt.delete(from);
        break;
      case 'askVote':
        this.onAskVote(from, message);
        break;
      case 'vote':
        if (this.attempt?.epoch !== message.epoch) break;
        this.attempt.votes.add(from);
        if (this.attempt.chosen === null) this.promote();
        break;
      case 'hello':
        this.raiseEpoch(Math.max(message.currentEpoch, message.configEpoch));
        if (message.configEpoch > this.saved.configEpoch) this.adopt(message.master, message.configEpoch);
        break;
    }
    this.assess();
    this.planAttempt();
  }

  private tick(): void {
    this.setTimer('tick', this.options.period);
    this.unansweredSince ??= this.now();
    this.promote();
    for (const server of this.options.servers) this.send(server, { type: 'ping' });
    this.sayHello();
    if (this.isMasterSilent()) this.tellSentinels({ type: 'isDown', master: this.saved.master });
  }

  private isMasterSilent(): boolean {
    return this.unansweredSince !== null && this.now() - this.unansweredSince >= this.options.downAfter;
  }

  private assess(): void {
    const { period, quorum } = this.options;
    const opinions = 1 + [...this.agreedAt.values()].filter((at) => this.now() - at <= 5 * period).length;
    if (this.isMasterSilent()) this.sees = opinions >= quorum ? 'odown' : 'sdown';
    else this.sees = 'up';
  }

  private onPong(server: NodeId, { master, priority, offset }: MessageOf<'pong'>): void {
    this.pongs.set(server, { priority, offset, at: this.now() });
    if (master === null && this.attempt?.chosen === server) {
      this.announce(server, this.attempt.epoch);
    } else if (server === this.saved.master) {
      if (master === null) this.unansweredSince = null;
    } else if (master === this.saved.master) {
      this.wrongSince.delete(server);
    } else {
      this.correct(server);
    }
  }

  /** Waits before it corrects a server, because we may be the one who missed a failover. */
  private correct(server: NodeId): void {
    const since = this.wrongSince.get(server) ?? this.now();
    this.wrongSince.set(server, since);
    if (this.now() - since >= 4 * this.options.period && !this.isMasterSilent()) {
      this.send(server, { type: 'replicaOf', master: this.saved.master });
    }
  }

  private mayStand(): boolean {
    return this.sees === 'odown' && !this.votedRecently;
  }

  private planAttempt(): void {
    if (this.aboutToStand || !this.mayStand()) return;
    this.aboutToStand = true;
    this.setTimer('stand', (this.random() * this.options.period) / 2);
  }

  private stand(): void {
    const epoch = this.saved.currentEpoch + 1;
    this.recordVote(epoch);
    this.attempt = { epoch, votes: new Set([this.self]), chosen: null };
    this.setTimer('giveUp', this.options.failoverTimeout);
    this.tellSentinels({ type: 'askVote', epoch, master: this.saved.master });
    this.promote();
  }

  private onAskVote(candidate: NodeId, { epoch, master }: MessageOf<'askVote'>): void {
    this.raiseEpoch(epoch);
    if (master !== this.saved.master || epoch < this.saved.currentEpoch || epoch <= this.saved.votedEpoch) return;
    this.recordVote(epoch);
    this.send(candidate, { type: 'vote', epoch });
  }

  private recordVote(epoch: number): void {
    this.save({ currentEpoch: epoch, votedEpoch: epoch });
    this.votedRecently = true;
    this.setTimer('rested', 2 * this.options.failoverTimeout + this.random() * this.options.period);
  }

  /** Sends or repeats the order, if we have won. An attempt never changes its choice. */
  private promote(): void {
    const { attempt } = this;
    const { quorum, sentinels } = this.options;
    if (!attempt || attempt.votes.size < quorum || attempt.votes.size <= sentinels.length / 2) return;
    attempt.chosen ??= this.bestReplica();
    if (attempt.chosen !== null) this.send(attempt.chosen, { type: 'replicaOf', master: null });
  }

  private bestReplica(): NodeId | null {
    const [best] = [...this.pongs]
      .filter(([server, { priority }]) => server !== this.saved.master && priority > 0)
      .filter(([, { at }]) => this.now() - at <= 2 * this.options.period)
      .sort(([, a], [, b]) => a.priority - b.priority || b.offset - a.offset);
    return best?.[0] ?? null;
  }

  private announce(master: NodeId, epoch: number): void {
    this.adopt(master, epoch);
    this.sayHello();
    for (const server of this.options.servers) if (server !== master) this.send(server, { type: 'replicaOf', master });
  }

  private adopt(master: NodeId, configEpoch: number): void {
    this.save({ master, configEpoch });
    this.attempt = null;
    this.unansweredSince = null;
    this.agreedAt.clear();
    this.wrongSince.clear();
  }

  private sayHello(): void {
    const { master, configEpoch, currentEpoch } = this.saved;
    this.tellSentinels({ type: 'hello', master, configEpoch, currentEpoch });
  }

  private tellSentinels(message: Message): void {
    for (const sentinel of this.options.sentinels) if (sentinel !== this.self) this.send(sentinel, message);
  }

  private raiseEpoch(epoch: number): void {
    if (epoch > this.saved.currentEpoch) this.save({ currentEpoch: epoch });
  }

  private save(changes: Partial<typeof this.saved>): void {
    this.saved = { ...this.saved, ...changes };
    this.storage.set('sentinel', this.saved);
  }

  get status(): SentinelStatus {
    const { master, configEpoch, currentEpoch } = this.saved;
    return { master, configEpoch, currentEpoch, sees: this.sees };
  }
}
