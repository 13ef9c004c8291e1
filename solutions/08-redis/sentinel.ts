import { Node, type NodeId } from '#contract';
import type { Message, MessageOf, SentinelOptions, SentinelStatus } from './messages.ts';

/** For how many periods another sentinel's opinion counts. */
const VALIDITY = 5;
/** For how many periods to leave a misconfigured server alone. A newer configuration may be on its way. */
const GRACE = 4;

interface Attempt {
  readonly epoch: number;
  readonly votes: Set<NodeId>;
  promoted?: NodeId;
}

export class Sentinel extends Node<Message, null, never, SentinelOptions> {
  /** One record, so that a crash cannot separate a master from its epoch. */
  private saved = { master: this.options.master, configEpoch: 0, currentEpoch: 0, votedEpoch: 0 };
  /** `pinged`: a ping to the master is unanswered, and the timer `silence` is running. */
  private link: 'answered' | 'pinged' | 'down' = 'answered';
  /** When each other sentinel last said that the master is down. */
  private readonly agreed = new Map<NodeId, number>();
  /** Each server's latest pong. `since`: when it first named that master. */
  private readonly pongs = new Map<NodeId, { pong: MessageOf<'pong'>; at: number; since: number }>();
  private attempt: Attempt | undefined;
  /** The timer `stand` is running. */
  private isWaiting = false;

  override onStart(): void {
    this.saved = (this.storage.get('saved') as typeof this.saved | undefined) ?? this.saved;
    this.setTimer('tick', this.random() * this.options.period);
  }

  private save(changes: Partial<typeof this.saved>): void {
    this.saved = { ...this.saved, ...changes };
    this.storage.set('saved', this.saved);
  }

  override onTimer(name: string): void {
    if (name === 'tick') this.tick();
    else if (name === 'stand') this.stand();
    else if (name === 'promote') this.promote();
    else if (name === 'give up') this.attempt = undefined;
    else {
      this.link = 'down';
      this.askOthers();
    }
  }

  private tick(): void {
    const { servers, period, downAfter } = this.options;
    for (const server of servers) this.send(server, { type: 'ping' });
    this.sayHello();
    if (this.link === 'down') this.askOthers();
    if (this.link === 'answered') {
      this.link = 'pinged';
      this.setTimer('silence', downAfter);
    }
    // The winner chooses once this round's pongs are in.
    if (this.hasWon()) this.setTimer('promote', period / 8);
    this.setTimer('tick', period);
  }

  override onMessage(from: NodeId, message: Message): void {
    const { master, configEpoch, currentEpoch, votedEpoch } = this.saved;
    switch (message.type) {
      case 'pong':
        return this.onPong(from, message);
      case 'hello':
        if (message.currentEpoch > currentEpoch) this.save({ currentEpoch: message.currentEpoch });
        if (message.configEpoch > configEpoch) this.switchTo(message.master, message.configEpoch);
        return;
      case 'isDown': {
        const isDown = message.master === master && this.link === 'down';
        return this.send(from, { type: 'downReply', master: message.master, isDown });
      }
      case 'downReply':
        if (message.master !== master) return;
        if (message.isDown) this.agreed.set(from, this.now());
        else this.agreed.delete(from);
        return this.considerStanding();
      case 'askVote':
        if (message.master !== master || message.epoch < currentEpoch || message.epoch <= votedEpoch) return;
        this.useVote(message.epoch);
        return this.send(from, { type: 'vote', epoch: message.epoch });
      case 'vote':
        return this.onVote(from, message.epoch);
    }
  }

  private onPong(from: NodeId, pong: MessageOf<'pong'>): void {
    const { master } = this.saved;
    const last = this.pongs.get(from);
    const at = this.now();
    const since = last?.pong.master === pong.master ? last.since : at;
    this.pongs.set(from, { pong, at, since });
    if (from === master) {
      if (pong.master !== null) return; // a master that has become a replica is as useless as a dead one
      this.link = 'answered';
      this.cancelTimer('silence');
    } else if (from === this.attempt?.promoted) {
      if (pong.master === null) this.announce(from, this.attempt.epoch);
    } else if (pong.master !== master && this.link !== 'down' && at - since >= GRACE * this.options.period) {
      this.send(from, { type: 'replicaOf', master });
    }
  }

  private askOthers(): void {
    this.tellOthers({ type: 'isDown', master: this.saved.master });
    this.considerStanding();
  }

  private isRecent(at: number): boolean {
    return this.now() - at <= VALIDITY * this.options.period;
  }

  private isObjectivelyDown(): boolean {
    if (this.link !== 'down') return false;
    return 1 + [...this.agreed.values()].filter((at) => this.isRecent(at)).length >= this.options.quorum;
  }

  private considerStanding(): void {
    if (!this.isWaiting && this.isObjectivelyDown()) this.standAfter(0);
  }

  /** The random part makes split votes rare. */
  private standAfter(ms: number): void {
    this.isWaiting = true;
    this.setTimer('stand', ms + (this.random() * this.options.period) / 2);
  }

  /** Whoever gets the vote also gets time to finish. */
  private useVote(epoch: number): void {
    this.save({ currentEpoch: epoch, votedEpoch: epoch });
    this.standAfter(2 * this.options.failoverTimeout);
  }

  private stand(): void {
    this.isWaiting = false;
    if (!this.isObjectivelyDown()) return;
    const epoch = this.saved.currentEpoch + 1;
    this.useVote(epoch);
    this.attempt = { epoch, votes: new Set() };
    this.setTimer('give up', this.options.failoverTimeout);
    this.tellOthers({ type: 'askVote', epoch, master: this.saved.master });
    this.onVote(this.self, epoch);
  }

  private onVote(from: NodeId, epoch: number): void {
    if (epoch !== this.attempt?.epoch || this.hasWon()) return;
    this.attempt.votes.add(from);
    if (this.hasWon()) this.tick();
  }

  private hasWon(): boolean {
    const votes = this.attempt?.votes.size ?? 0;
    return votes > this.options.sentinels.length / 2 && votes >= this.options.quorum;
  }

  private promote(): void {
    if (this.attempt === undefined || !this.hasWon()) return;
    const chosen = this.attempt.promoted ?? this.bestReplica();
    if (chosen === undefined) return;
    this.attempt.promoted = chosen;
    this.send(chosen, { type: 'replicaOf', master: null });
  }

  private bestReplica(): NodeId | undefined {
    return [...this.pongs]
      .filter(([server, { pong }]) => server !== this.saved.master && pong.priority > 0)
      .filter(([, { at }]) => this.now() - at <= 2 * this.options.period)
      .sort(([, { pong: a }], [, { pong: b }]) => a.priority - b.priority || b.offset - a.offset)[0]?.[0];
  }

  private announce(master: NodeId, epoch: number): void {
    this.switchTo(master, epoch);
    this.sayHello();
    for (const server of this.options.servers) if (server !== master) this.send(server, { type: 'replicaOf', master });
  }

  /** Forgets everything that was about the old master. */
  private switchTo(master: NodeId, configEpoch: number): void {
    this.save({ master, configEpoch });
    this.attempt = undefined;
    this.agreed.clear();
    this.pongs.clear();
    this.link = 'answered';
    this.cancelTimer('silence');
  }

  private sayHello(): void {
    const { master, configEpoch, currentEpoch } = this.saved;
    this.tellOthers({ type: 'hello', master, configEpoch, currentEpoch });
  }

  private tellOthers(message: Message): void {
    for (const sentinel of this.options.sentinels) if (sentinel !== this.self) this.send(sentinel, message);
  }

  get status(): SentinelStatus {
    const { master, configEpoch, currentEpoch } = this.saved;
    const sees = this.link !== 'down' ? 'up' : 1 + this.agreed.size >= this.options.quorum ? 'odown' : 'sdown';
    return { master, configEpoch, currentEpoch, sees };
  }
}
