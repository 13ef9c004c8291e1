import { Node, type NodeId } from '#contract';
import type { Message, MessageOf, SentinelOptions, SentinelStatus } from '../../../messages.ts';

interface Attempt {
  epoch: number;
  deadline: number;
  votes: Set<NodeId>;
  /** The server that is being promoted. Once chosen, it never changes. */
  chosen: NodeId | null;
}

/** Part B. A sentinel holds no data. It watches the master, and agrees with the other sentinels on a successor. */
export class Sentinel extends Node<Message, null, never, SentinelOptions> {
  /** What must survive a crash. */
  private saved = { master: this.options.master, configEpoch: 0, currentEpoch: 0, votedEpoch: 0 };
  private sees: SentinelStatus['sees'] = 'up';
  private lastValidReply = 0;
  /** Each server's latest pong, when it arrived, and since when the server has named that master. */
  private pongs = new Map<NodeId, MessageOf<'pong'> & { at: number; since: number }>();
  /** The sentinels whose latest reply says that our master is down, and when that reply arrived. */
  private agreements = new Map<NodeId, number>();
  private attempt: Attempt | null = null;
  private votedAt: number | null = null;
  private standAt: number | null = null;
  private nextRound = 0;

  override onStart(): void {
    this.saved = (this.storage.get('saved') as typeof this.saved | undefined) ?? this.saved;
    this.lastValidReply = this.now();
    this.nextRound = this.now();
    this.onTimer();
  }

  /** The only timer. Ticks are P/8 to P/4 apart, and the jitter makes split votes rare. */
  override onTimer(): void {
    const { period } = this.options;
    this.setTimer('tick', ((1 + this.random()) * period) / 8);
    if (this.attempt && this.now() > this.attempt.deadline) this.attempt = null;
    this.judgeMaster();
    if (this.now() >= this.nextRound) {
      this.nextRound = Math.max(this.nextRound + period, this.now() + period / 2);
      this.everyPeriod();
    }
    this.standIfDue();
    this.promoteIfElected();
  }

  private everyPeriod(): void {
    if (this.attempt?.chosen) this.send(this.attempt.chosen, { type: 'replicaOf', master: null });
    for (const server of this.options.servers) this.send(server, { type: 'ping' });
    this.sayHello();
    if (this.isMasterSilent()) this.tellSentinels({ type: 'isDown', master: this.saved.master });
  }

  override onMessage(from: NodeId, message: Message): void {
    const { master, configEpoch, currentEpoch, votedEpoch } = this.saved;
    switch (message.type) {
      case 'pong':
        this.onPong(from, message);
        break;
      case 'isDown': {
        const isDown = message.master === master && this.isMasterSilent();
        this.send(from, { type: 'downReply', master: message.master, isDown });
        break;
      }
      case 'downReply':
        if (message.master !== master) break;
        if (message.isDown) this.agreements.set(from, this.now());
        else this.agreements.delete(from);
        break;
      case 'askVote':
        if (message.master === master && message.epoch >= currentEpoch && message.epoch > votedEpoch) {
          this.recordVote(message.epoch);
          this.send(from, { type: 'vote', epoch: message.epoch });
        }
        this.raiseEpoch(message.epoch);
        break;
      case 'vote':
        if (message.epoch === this.attempt?.epoch) this.attempt.votes.add(from);
        break;
      case 'hello':
        this.raiseEpoch(Math.max(message.currentEpoch, message.configEpoch));
        if (message.configEpoch > configEpoch) this.adopt(message.master, message.configEpoch);
        break;
    }
    this.judgeMaster();
  }

  private onPong(server: NodeId, pong: MessageOf<'pong'>): void {
    const { master } = this.saved;
    const at = this.now();
    const previous = this.pongs.get(server);
    const since = previous?.master === pong.master ? previous.since : at;
    this.pongs.set(server, { ...pong, at, since });
    if (server === master) {
      if (pong.master === null) this.lastValidReply = at;
    } else if (server === this.attempt?.chosen) {
      if (pong.master === null) this.announce(server, this.attempt.epoch);
    } else if (pong.master !== master && at - since >= 4 * this.options.period && !this.isMasterSilent()) {
      this.send(server, { type: 'replicaOf', master });
    }
  }

  private isMasterSilent(): boolean {
    return this.now() - this.lastValidReply > this.options.downAfter;
  }

  private judgeMaster(): void {
    const { period, quorum } = this.options;
    const others = [...this.agreements.values()].filter((at) => this.now() - at <= 5 * period).length;
    if (!this.isMasterSilent()) this.sees = 'up';
    else this.sees = others + 1 >= quorum ? 'odown' : 'sdown';
  }

  private standIfDue(): void {
    const { period, failoverTimeout } = this.options;
    const votedRecently = this.votedAt !== null && this.now() - this.votedAt < 1.5 * failoverTimeout;
    if (this.sees !== 'odown' || votedRecently) {
      this.standAt = null;
      return;
    }
    this.standAt ??= this.now() + this.random() * period;
    if (this.now() < this.standAt) return;
    const epoch = this.saved.currentEpoch + 1;
    this.recordVote(epoch);
    this.attempt = { epoch, deadline: this.now() + failoverTimeout, votes: new Set([this.self]), chosen: null };
    this.tellSentinels({ type: 'askVote', epoch, master: this.saved.master });
  }

  private promoteIfElected(): void {
    const { attempt } = this;
    const { period, quorum, sentinels } = this.options;
    if (!attempt || attempt.chosen !== null) return;
    if (attempt.votes.size < quorum || attempt.votes.size <= sentinels.length / 2) return;
    const [best] = [...this.pongs]
      .filter(([server, pong]) => server !== this.saved.master && pong.priority > 0)
      .filter(([, pong]) => this.now() - pong.at <= 2 * period)
      .sort(([, a], [, b]) => a.priority - b.priority || b.offset - a.offset);
    if (!best) return;
    attempt.chosen = best[0];
    this.send(attempt.chosen, { type: 'replicaOf', master: null });
    this.send(attempt.chosen, { type: 'ping' });
  }

  private announce(master: NodeId, epoch: number): void {
    this.adopt(master, epoch);
    this.sayHello();
    for (const server of this.options.servers) {
      if (server !== master) this.send(server, { type: 'replicaOf', master });
    }
  }

  /** A new configuration ends our attempt and our suspicions. */
  private adopt(master: NodeId, configEpoch: number): void {
    this.save({ master, configEpoch });
    this.attempt = null;
    this.standAt = null;
    this.agreements.clear();
    this.lastValidReply = this.now();
    for (const pong of this.pongs.values()) pong.since = this.now();
  }

  private recordVote(epoch: number): void {
    this.save({ currentEpoch: epoch, votedEpoch: epoch });
    this.votedAt = this.now();
  }

  private raiseEpoch(currentEpoch: number): void {
    if (currentEpoch > this.saved.currentEpoch) this.save({ currentEpoch });
  }

  private save(changes: Partial<typeof this.saved>): void {
    this.saved = { ...this.saved, ...changes };
    this.storage.set('saved', this.saved);
  }

  private sayHello(): void {
    const { master, configEpoch, currentEpoch } = this.saved;
    this.tellSentinels({ type: 'hello', master, configEpoch, currentEpoch });
  }

  private tellSentinels(message: Message): void {
    for (const sentinel of this.options.sentinels) if (sentinel !== this.self) this.send(sentinel, message);
  }

  get status(): SentinelStatus {
    const { master, configEpoch, currentEpoch } = this.saved;
    return { master, configEpoch, currentEpoch, sees: this.sees };
  }
}
