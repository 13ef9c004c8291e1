import { Node, type NodeId } from '#contract';
import type { Message, MessageOf, SentinelOptions, SentinelStatus } from '../../../messages.ts';

interface Attempt {
  readonly epoch: number;
  readonly at: number;
  readonly votes: Set<NodeId>;
  wonAt?: number;
  chosen?: NodeId;
  confirmed?: boolean;
}

/** Part B. A sentinel holds no data. It watches the master, and agrees with the other sentinels on a successor. */
export class Sentinel extends Node<Message, null, never, SentinelOptions> {
  /** What must survive a crash. Store it in one write, before anybody hears of it. */
  private saved = { master: this.options.master, configEpoch: 0, currentEpoch: 0, votedEpoch: 0 };
  private sees: SentinelStatus['sees'] = 'up';
  /** The last valid reply, boot or change of configuration. */
  private validAt = 0;
  private votedAt = -Infinity;
  private askedAt = -Infinity;
  private aboutToStand = false;
  private attempt: Attempt | null = null;
  private pongs = new Map<NodeId, MessageOf<'pong'> & { at: number }>();
  private strays = new Map<NodeId, { names: NodeId | null; since: number }>();
  private opinions = new Map<NodeId, { isDown: boolean; at: number }>();

  private get P(): number {
    return this.options.period;
  }

  override onStart(): void {
    this.saved = (this.storage.get('saved') as typeof this.saved | undefined) ?? this.saved;
    this.validAt = this.now();
    this.setTimer('tick', 0.6 * this.P);
    this.setTimer('poll', 0.45 * this.P);
  }

  private save(changes: Partial<typeof this.saved>): void {
    this.saved = { ...this.saved, ...changes };
    this.storage.set('saved', this.saved);
  }

  private tell(message: Message): void {
    for (const to of this.options.sentinels) if (to !== this.self) this.send(to, message);
  }

  private look(): SentinelStatus['sees'] {
    const now = this.now();
    const agreeing = [...this.opinions.values()].filter(({ isDown, at }) => isDown && now - at <= 5.5 * this.P);
    if (now - this.validAt < this.options.downAfter + 1.5 * this.P) this.sees = 'up';
    else this.sees = agreeing.length + 1 >= this.options.quorum ? 'odown' : 'sdown';
    return this.sees;
  }

  private resting(): boolean {
    return this.now() - this.votedAt < 2 * this.options.failoverTimeout - 0.5 * this.P;
  }

  /** Takes the steps that have become due. */
  private advance(): void {
    const now = this.now();
    const sees = this.look();
    if (sees !== 'up' && !this.resting()) {
      if (now - this.askedAt >= 2.3 * this.P) {
        this.askedAt = now;
        this.tell({ type: 'isDown', master: this.saved.master });
      }
      if (sees === 'odown' && !this.aboutToStand) {
        this.aboutToStand = true;
        this.setTimer('stand', (1 + 1.7 * this.random()) * this.P);
      }
    }
    const { attempt } = this;
    if (!attempt || attempt.confirmed) return;
    if (sees === 'up' || this.saved.currentEpoch > attempt.epoch || now - attempt.at > this.options.failoverTimeout) {
      this.attempt = null;
      return;
    }
    const { votes } = attempt;
    if (2 * votes.size > this.options.sentinels.length && votes.size >= this.options.quorum) attempt.wonAt ??= now;
    if (attempt.wonAt !== undefined && attempt.chosen === undefined && now - attempt.wonAt >= 2.3 * this.P) {
      const [best] = [...this.pongs]
        .filter(
          ([server, { priority, at }]) => server !== this.saved.master && priority > 0 && now - at <= 5.5 * this.P,
        )
        .sort(([, a], [, b]) => a.priority - b.priority || b.offset - a.offset || b.at - a.at);
      if (!best) return;
      attempt.chosen = best[0];
      this.send(attempt.chosen, { type: 'replicaOf', master: null });
    }
  }

  private stand(): void {
    const epoch = this.saved.currentEpoch + 1;
    this.save({ currentEpoch: epoch, votedEpoch: epoch });
    this.votedAt = this.now();
    this.attempt = { epoch, at: this.votedAt, votes: new Set([this.self]) };
    this.tell({ type: 'askVote', epoch, master: this.saved.master });
  }

  private adopt(master: NodeId, configEpoch: number): void {
    this.save({ master, configEpoch, currentEpoch: Math.max(this.saved.currentEpoch, configEpoch) });
    this.attempt = null;
    this.validAt = this.now();
    this.askedAt = -Infinity;
    this.opinions.clear();
    this.strays.clear();
  }

  private raise(epoch: number): void {
    if (epoch > this.saved.currentEpoch) this.save({ currentEpoch: epoch });
  }

  override onTimer(name: string): void {
    if (name === 'poll') this.setTimer('poll', 0.45 * this.P);
    if (name === 'stand') {
      this.aboutToStand = false;
      if (this.look() === 'odown' && !this.resting()) this.stand();
    }
    if (name === 'announce' && this.attempt?.confirmed) this.adopt(this.attempt.chosen!, this.attempt.epoch);
    this.advance();
    if (name === 'tick') {
      const { master, configEpoch, currentEpoch } = this.saved;
      const { attempt } = this;
      if (attempt && attempt.wonAt === undefined) this.tell({ type: 'askVote', epoch: attempt.epoch, master });
      if (attempt?.chosen !== undefined && !attempt.confirmed)
        this.send(attempt.chosen, { type: 'replicaOf', master: null });
      for (const server of this.options.servers) this.send(server, { type: 'ping' });
      this.tell({ type: 'hello', master, configEpoch, currentEpoch });
      this.setTimer('tick', 1.4 * this.P);
    }
  }

  private onPong(from: NodeId, pong: MessageOf<'pong'>): void {
    const now = this.now();
    const { master } = this.saved;
    this.pongs.set(from, { ...pong, at: now });
    if (from === master) {
      if (pong.master === null) this.validAt = now;
      return;
    }
    if (this.attempt?.chosen === from) {
      this.strays.delete(from);
      if (pong.master === null && !this.attempt.confirmed) {
        this.attempt.confirmed = true;
        this.setTimer('announce', 1.7 * this.P);
      }
      return;
    }
    const stray = this.strays.get(from);
    if (pong.master === master) this.strays.delete(from);
    else if (!stray || stray.names !== pong.master) this.strays.set(from, { names: pong.master, since: now });
    else if (now - stray.since >= 5 * this.P && this.look() === 'up') this.send(from, { type: 'replicaOf', master });
  }

  override onMessage(from: NodeId, message: Message): void {
    const { master, configEpoch, currentEpoch, votedEpoch } = this.saved;
    switch (message.type) {
      case 'pong':
        this.onPong(from, message);
        break;
      case 'isDown':
        this.send(from, {
          type: 'downReply',
          master: message.master,
          isDown: message.master === master && this.look() !== 'up',
        });
        break;
      case 'downReply':
        if (message.master === master) this.opinions.set(from, { isDown: message.isDown, at: this.now() });
        break;
      case 'askVote':
        if (message.master === master && message.epoch >= currentEpoch && message.epoch > votedEpoch) {
          this.save({ currentEpoch: message.epoch, votedEpoch: message.epoch });
          this.votedAt = this.now();
          this.send(from, { type: 'vote', epoch: message.epoch });
        } else this.raise(message.epoch);
        break;
      case 'vote':
        if (message.epoch === this.attempt?.epoch) this.attempt.votes.add(from);
        break;
      case 'hello':
        if (message.configEpoch > configEpoch) this.adopt(message.master, message.configEpoch);
        this.raise(message.currentEpoch);
        break;
    }
    this.advance();
  }

  get status(): SentinelStatus {
    const { master, configEpoch, currentEpoch } = this.saved;
    return { master, configEpoch, currentEpoch, sees: this.sees };
  }
}
