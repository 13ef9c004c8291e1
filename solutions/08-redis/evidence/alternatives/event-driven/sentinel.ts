import { Node, type NodeId } from '#contract';
import type { Message, MessageOf, SentinelOptions, SentinelStatus } from '../../../messages.ts';

type Config = { master: NodeId; epoch: number };
type Seen = { at: number; master: NodeId | null; offset: number; priority: number; namedSince: number };
type Attempt = { epoch: number; until: number; votes: Set<NodeId>; chosen?: NodeId | undefined };

/** Part B. Storage: the key `epoch` (always written first), a key for each vote, and a log of configurations. */
export class Sentinel extends Node<Message, null, never, SentinelOptions> {
  private config: Config = { master: this.options.master, epoch: 0 };
  private currentEpoch = 0;
  private sees: SentinelStatus['sees'] = 'up';
  private others = this.options.sentinels.filter((id) => id !== this.self);
  private bootedAt = 0;
  /** Where the count for SDOWN starts. */
  private silentSince = 0;
  /** The last valid reply, boot or change of configuration. */
  private trustedAt = 0;
  private holdUntil = -Infinity;
  private seen = new Map<NodeId, Seen>();
  /** When each `[server, sentinel]` last said "down", unless it has taken that back. */
  private opinions = new Map<string, number>();
  private votesSent = new Set<number>();
  private attempt: Attempt | undefined;
  private wonEpoch = -1;
  private beats = 0;

  override onStart(): void {
    const configs = this.storage.log('configs');
    if (configs.length > 0) this.config = configs.read(configs.length) as Config;
    this.currentEpoch = (this.storage.get('epoch') as number | undefined) ?? 0;
    this.bootedAt = this.silentSince = this.trustedAt = this.now();
    this.onTimer('beat');
  }

  override onTimer(name: string): void {
    if (name === 'beat') {
      this.setTimer('beat', this.options.period / 2);
      if (this.beats++ % 2 === 0) {
        for (const server of this.options.servers) this.send(server, { type: 'ping' });
        this.hello();
      }
      this.expire();
      if (this.sdown() && this.sees !== 'up') this.tell({ type: 'isDown', master: this.config.master });
      const { attempt } = this;
      if (attempt?.chosen !== undefined) this.order(attempt.chosen);
      else if (attempt) this.canvass(attempt);
    }
    this.advance();
  }

  override onMessage(from: NodeId, message: Message): void {
    this.expire();
    switch (message.type) {
      case 'pong':
        this.onPong(from, message);
        break;
      case 'isDown': {
        const { master } = message;
        const silent = this.now() - (this.seen.get(master)?.at ?? this.bootedAt) >= this.options.downAfter;
        this.send(from, { type: 'downReply', master, isDown: master === this.config.master ? this.sdown() : silent });
        break;
      }
      case 'downReply':
        if (message.isDown) this.opinions.set(JSON.stringify([message.master, from]), this.now());
        else this.opinions.delete(JSON.stringify([message.master, from]));
        break;
      case 'askVote':
        this.raise(message.epoch);
        this.vote(from, message.epoch);
        break;
      case 'vote':
        if (message.epoch === this.attempt?.epoch) this.attempt.votes.add(from);
        break;
      case 'hello':
        this.raise(Math.max(message.currentEpoch, message.configEpoch));
        if (message.configEpoch > this.config.epoch) this.adopt({ master: message.master, epoch: message.configEpoch });
        break;
    }
    this.advance();
  }

  private tell(message: Message): void {
    for (const to of this.others) this.send(to, message);
  }

  private hello(): void {
    this.tell({
      type: 'hello',
      master: this.config.master,
      configEpoch: this.config.epoch,
      currentEpoch: this.currentEpoch,
    });
  }

  private raise(epoch: number): void {
    if (epoch <= this.currentEpoch) return;
    this.storage.set('epoch', epoch);
    this.currentEpoch = epoch;
  }

  private sdown(): boolean {
    return this.now() - this.silentSince >= this.options.downAfter;
  }

  private expire(): void {
    if (this.attempt && this.now() > this.attempt.until) this.attempt = undefined;
  }

  private hold(): void {
    this.holdUntil = this.now() + this.options.failoverTimeout + (0.01 + this.random()) * this.options.period;
  }

  private vote(candidate: NodeId, epoch: number): void {
    const earlier = this.storage.get(`vote/${epoch}`);
    if (earlier === undefined) this.storage.set(`vote/${epoch}`, candidate);
    else if (earlier !== candidate) return;
    if (!this.votesSent.has(epoch)) this.hold();
    this.votesSent.add(epoch);
    this.send(candidate, { type: 'vote', epoch });
  }

  private adopt(config: Config): void {
    this.storage.log('configs').append(config);
    const moved = config.master !== this.config.master;
    this.config = config;
    if (moved || (this.attempt && config.epoch >= this.attempt.epoch)) this.attempt = undefined;
    if (moved) {
      this.silentSince = this.seen.get(config.master)?.at ?? this.bootedAt;
      this.sees = 'up';
      this.send(config.master, { type: 'ping' });
    }
    this.trustedAt = this.now();
    this.holdUntil = -Infinity;
    this.hello();
    if (config.epoch !== this.wonEpoch) for (const server of this.options.servers) this.correct(server);
  }

  private onPong(from: NodeId, { master, offset, priority }: MessageOf<'pong'>): void {
    const at = this.now();
    const before = this.seen.get(from);
    this.seen.set(from, {
      at,
      master,
      offset,
      priority,
      namedSince: before && before.master === master ? before.namedSince : at,
    });
    if (from === this.config.master && master === null) this.silentSince = this.trustedAt = at;
    if (from !== this.attempt?.chosen) return this.correct(from);
    if (master !== null) return this.send(from, { type: 'replicaOf', master: null });
    this.wonEpoch = this.attempt.epoch;
    this.adopt({ master: from, epoch: this.attempt.epoch });
    for (const server of this.options.servers)
      if (server !== from) this.send(server, { type: 'replicaOf', master: from });
  }

  private correct(server: NodeId): void {
    const { period, downAfter } = this.options;
    const { master } = this.config;
    const seen = this.seen.get(server);
    if (!seen || server === master || seen.master === master || server === this.attempt?.chosen) return;
    if (this.now() - this.trustedAt >= downAfter + 1.99 * period) return;
    const winner = this.wonEpoch === this.config.epoch && this.wonEpoch === this.currentEpoch;
    if (winner || this.now() - seen.namedSince >= 3.01 * period) this.send(server, { type: 'replicaOf', master });
  }

  private canvass({ epoch, votes }: Attempt): void {
    for (const to of this.others)
      if (!votes.has(to)) this.send(to, { type: 'askVote', epoch, master: this.config.master });
  }

  private order(server: NodeId): void {
    this.send(server, { type: 'replicaOf', master: null });
    this.send(server, { type: 'ping' });
  }

  /** Takes every step that is possible now, and sets an alarm for the next. */
  private advance(): void {
    const { period, quorum, sentinels, downAfter, failoverTimeout } = this.options;
    const { master } = this.config;
    const now = this.now();
    this.expire();
    if (!this.sdown()) this.sees = 'up';
    else {
      if (this.sees === 'up') this.tell({ type: 'isDown', master });
      const agree = this.others.filter(
        (id) => now - (this.opinions.get(JSON.stringify([master, id])) ?? -Infinity) < 5.99 * period,
      );
      this.sees = agree.length + 1 >= quorum ? 'odown' : 'sdown';
    }
    if (this.sees === 'odown' && now >= this.holdUntil) {
      const epoch = this.currentEpoch + 1;
      this.raise(epoch);
      this.storage.set(`vote/${epoch}`, this.self);
      this.hold();
      this.attempt = { epoch, until: now + 1.5 * failoverTimeout, votes: new Set([this.self]) };
      this.canvass(this.attempt);
    }
    const { attempt } = this;
    if (
      attempt &&
      attempt.chosen === undefined &&
      attempt.votes.size >= quorum &&
      2 * attempt.votes.size > sentinels.length
    ) {
      attempt.chosen = [...this.seen]
        .filter(([id, { at, priority }]) => id !== master && priority > 0 && now - at < 5.99 * period)
        .sort(([, x], [, y]) => x.priority - y.priority || y.offset - x.offset || y.at - x.at)[0]?.[0];
      if (attempt.chosen !== undefined) this.order(attempt.chosen);
    }
    const next = this.sees === 'up' ? this.silentSince + downAfter : this.holdUntil;
    if (next > now) this.setTimer('alarm', Math.ceil(next - now));
  }

  get status(): SentinelStatus {
    return {
      master: this.config.master,
      configEpoch: this.config.epoch,
      currentEpoch: this.currentEpoch,
      sees: this.sees,
    };
  }
}
