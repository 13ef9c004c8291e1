import { Node, type NodeId } from '#contract';
import type { Message, MessageOf, SentinelOptions, SentinelStatus } from '../../../messages.ts';

type Saved = { master: NodeId; configEpoch: number; currentEpoch: number; votedEpoch: number; leader: NodeId | null };
type Attempt = { epoch: number; startedAt: number; votes: Set<NodeId>; promoted: NodeId | null };

/** For how many periods another sentinel's opinion counts. */
const OPINION_VALIDITY = 5;
/** For how many periods a server's wrong configuration is observed before it is corrected. */
const RECONFIGURATION_DELAY = 4;

/** Part B. Quoted headings are from the page "High availability with Redis Sentinel". */
export class Sentinel extends Node<Message, null, never, SentinelOptions> {
  /** "Sentinel persistent state" */
  private saved: Saved = { master: this.options.master, configEpoch: 0, currentEpoch: 0, votedEpoch: 0, leader: null };
  private sees: SentinelStatus['sees'] = 'up';
  private validReplyAt = 0;
  private pongs = new Map<NodeId, MessageOf<'pong'> & { at: number }>();
  private downReports = new Map<NodeId, number>();
  private wrongSince = new Map<NodeId, number>();
  private votedAt: number | null = null;
  private aboutToStand = false;
  private attempt: Attempt | null = null;

  override onStart(): void {
    this.saved = this.storage.get<Saved>('saved') ?? this.saved;
    this.validReplyAt = this.now();
    this.tick();
  }

  override onTimer(name: string): void {
    this.assess();
    if (name === 'tick') {
      this.tick();
    } else {
      this.aboutToStand = false;
      if (this.mayStand()) this.stand();
    }
  }

  override onMessage(from: NodeId, message: Message): void {
    this.assess();
    switch (message.type) {
      case 'pong':
        this.onPong(from, message);
        break;
      case 'isDown': {
        const isDown = message.master === this.saved.master && this.sees !== 'up';
        this.send(from, { type: 'downReply', master: message.master, isDown });
        break;
      }
      case 'downReply':
        if (message.master !== this.saved.master) break;
        if (message.isDown) this.downReports.set(from, this.now());
        else this.downReports.delete(from);
        break;
      case 'askVote':
        this.onAskVote(from, message);
        break;
      case 'vote':
        if (this.attempt?.epoch !== message.epoch) break;
        this.attempt.votes.add(from);
        if (this.attempt.promoted === null && this.isAuthorised(this.attempt)) this.pursue(this.attempt);
        break;
      case 'hello':
        // "Configuration propagation": the greater version always wins.
        this.learnEpoch(Math.max(message.currentEpoch, message.configEpoch));
        if (message.configEpoch > this.saved.configEpoch) this.switchMaster(message.master, message.configEpoch);
        break;
    }
    this.assess();
  }

  private tick(): void {
    for (const server of this.options.servers) this.send(server, { type: 'ping' });
    this.sayHello();
    if (this.sees !== 'up') this.tellSentinels({ type: 'isDown', master: this.saved.master });
    if (this.attempt !== null) this.pursue(this.attempt);
    this.setTimer('tick', this.options.period);
  }

  /** "SDOWN and ODOWN failure state" */
  private assess(): void {
    const { period, downAfter, quorum, failoverTimeout } = this.options;
    const now = this.now();
    const agreeing = 1 + [...this.downReports.values()].filter((at) => now - at <= OPINION_VALIDITY * period).length;
    if (now - this.validReplyAt <= downAfter) this.sees = 'up';
    else this.sees = agreeing >= quorum ? 'odown' : 'sdown';
    if (this.attempt !== null && now - this.attempt.startedAt > failoverTimeout) this.attempt = null;
    if (this.mayStand() && !this.aboutToStand) {
      // Sentinels are desynchronised, which makes a split vote unlikely.
      this.aboutToStand = true;
      this.setTimer('stand', this.random() * period);
    }
  }

  /** "Configuration epochs": after a vote, wait 2 * failover-timeout before failing over the same master. */
  private mayStand(): boolean {
    if (this.sees !== 'odown' || this.attempt !== null) return false;
    return this.votedAt === null || this.now() - this.votedAt >= 2 * this.options.failoverTimeout;
  }

  private stand(): void {
    const epoch = this.saved.currentEpoch + 1;
    this.recordVote(this.self, epoch);
    this.attempt = { epoch, startedAt: this.now(), votes: new Set([this.self]), promoted: null };
    this.pursue(this.attempt);
  }

  private onAskVote(candidate: NodeId, { epoch, master }: MessageOf<'askVote'>): void {
    this.learnEpoch(epoch);
    if (master !== this.saved.master || epoch < this.saved.currentEpoch) return;
    if (epoch > this.saved.votedEpoch) this.recordVote(candidate, epoch);
    if (this.saved.leader === candidate) this.send(candidate, { type: 'vote', epoch });
  }

  private recordVote(leader: NodeId, epoch: number): void {
    this.save({ currentEpoch: epoch, votedEpoch: epoch, leader });
    this.votedAt = this.now();
  }

  /** "Quorum": a failover needs a majority, or the quorum if that is greater. */
  private isAuthorised({ votes }: Attempt): boolean {
    return votes.size > this.options.sentinels.length / 2 && votes.size >= this.options.quorum;
  }

  /** Takes, or repeats, the current step of a failover. */
  private pursue(attempt: Attempt): void {
    if (!this.isAuthorised(attempt)) {
      this.tellSentinels({ type: 'askVote', epoch: attempt.epoch, master: this.saved.master });
      return;
    }
    attempt.promoted ??= this.selectReplica();
    if (attempt.promoted !== null) this.send(attempt.promoted, { type: 'replicaOf', master: null });
  }

  /** "Replica selection and priority": by priority, offset and name. A server in another role is a last resort. */
  private selectReplica(): NodeId | null {
    const { master } = this.saved;
    const ranked = [...this.pongs]
      .filter(([server, pong]) => server !== master && pong.priority > 0)
      .filter(([, pong]) => this.now() - pong.at <= this.options.downAfter)
      .sort(([nameA, a], [nameB, b]) => a.priority - b.priority || b.offset - a.offset || (nameA < nameB ? -1 : 1));
    return (ranked.find(([, pong]) => pong.master === master) ?? ranked[0])?.[0] ?? null;
  }

  private onPong(server: NodeId, pong: MessageOf<'pong'>): void {
    this.pongs.set(server, { ...pong, at: this.now() });
    if (server === this.saved.master) {
      if (pong.master === null) this.validReplyAt = this.now();
    } else if (this.attempt?.promoted === server && pong.master === null) {
      this.announce(server, this.attempt.epoch);
    } else if (pong.master === this.saved.master) {
      this.wrongSince.delete(server);
    } else {
      this.correct(server);
    }
  }

  /** "Configuration propagation": a failover has succeeded once the switch to master is observed in INFO. */
  private announce(master: NodeId, epoch: number): void {
    const replicas = this.options.servers.filter((server) => server !== master && server !== this.saved.master);
    this.switchMaster(master, epoch);
    this.sayHello();
    for (const replica of replicas) this.send(replica, { type: 'replicaOf', master });
  }

  /** "Sentinel reconfiguration of instances outside the failover procedure" */
  private correct(server: NodeId): void {
    const { master } = this.saved;
    const since = this.wrongSince.get(server) ?? this.now();
    this.wrongSince.set(server, since);
    if (this.attempt !== null || this.sees !== 'up' || this.pongs.get(master)?.master !== null) return;
    if (this.now() - since >= RECONFIGURATION_DELAY * this.options.period) {
      this.send(server, { type: 'replicaOf', master });
    }
  }

  private switchMaster(master: NodeId, configEpoch: number): void {
    if (master !== this.saved.master) {
      this.validReplyAt = this.now();
      this.downReports.clear();
      this.votedAt = null;
    }
    this.wrongSince.clear();
    this.attempt = null;
    this.save({ master, configEpoch });
  }

  private learnEpoch(currentEpoch: number): void {
    if (currentEpoch > this.saved.currentEpoch) this.save({ currentEpoch });
  }

  private save(changes: Partial<Saved>): void {
    this.saved = { ...this.saved, ...changes };
    this.storage.set('saved', this.saved);
  }

  private sayHello(): void {
    const { master, configEpoch, currentEpoch } = this.saved;
    this.tellSentinels({ type: 'hello', master, configEpoch, currentEpoch });
  }

  private tellSentinels(message: Message): void {
    for (const sentinel of this.options.sentinels) {
      if (sentinel !== this.self) this.send(sentinel, message);
    }
  }

  get status(): SentinelStatus {
    const { master, configEpoch, currentEpoch } = this.saved;
    return { master, configEpoch, currentEpoch, sees: this.sees };
  }
}
