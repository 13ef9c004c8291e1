import { Node, type NodeId } from '#contract';
import type { Message, MessageOf, SentinelOptions, SentinelStatus } from '../../../messages.ts';
import { parseTimer } from './server.ts';

/** Every state but `idle` ends, at the latest, when the `attempt` timer fires. */
type Attempt =
  | { kind: 'idle' }
  | { kind: 'hesitating' }
  | { kind: 'electing'; epoch: number; votes: Set<NodeId> }
  | { kind: 'choosing'; epoch: number }
  | { kind: 'promoting'; epoch: number; server: NodeId };

type Saved = { master: NodeId; configEpoch: number; currentEpoch: number; votedEpoch: number };

/** Part B. A sentinel holds no data. It watches the master, and agrees with the other sentinels on a successor. */
export class Sentinel extends Node<Message, null, never, SentinelOptions> {
  /** What must survive a crash. It is stored in one write, before anybody hears of it. */
  private saved: Saved = { master: this.options.master, configEpoch: 0, currentEpoch: 0, votedEpoch: 0 };
  private attempt: Attempt = { kind: 'idle' };
  /** From the `silence` timer until the next valid reply. */
  private isDown = false;
  /** From a vote until the `rest` timer. */
  private isResting = false;
  /** The sentinels that find the master down, each until its `opinion` timer. */
  private readonly agreeing = new Set<NodeId>();
  /** Each server's latest pong, until its `pong` timer. */
  private readonly pongs = new Map<NodeId, MessageOf<'pong'>>();
  /** The servers that name the wrong master. Each is tolerated until its `grace` timer. */
  private readonly strays = new Map<NodeId, 'tolerated' | 'overdue'>();
  private readonly others = this.options.sentinels.filter((node) => node !== this.self);

  override onStart(): void {
    this.saved = (this.storage.get('saved') as Saved | undefined) ?? this.saved;
    this.trustMaster();
    this.tick();
  }

  override onTimer(name: string): void {
    const [kind, subject] = parseTimer(name);
    switch (kind) {
      case 'tick':
        this.tick();
        break;
      case 'silence':
        this.isDown = true;
        this.askOpinions();
        break;
      case 'attempt':
        if (this.attempt.kind === 'hesitating' && this.mayStand) this.stand();
        else this.endAttempt();
        break;
      case 'rest':
        this.isResting = false;
        break;
      case 'opinion':
        this.agreeing.delete(subject);
        break;
      case 'pong':
        this.pongs.delete(subject);
        break;
      case 'grace':
        if (this.strays.has(subject)) this.strays.set(subject, 'overdue');
        break;
    }
    this.considerStanding();
  }

  override onMessage(from: NodeId, message: Message): void {
    switch (message.type) {
      case 'pong':
        this.onPong(from, message);
        break;
      case 'isDown': {
        const { master } = message;
        this.send(from, { type: 'downReply', master, isDown: this.isDown && master === this.saved.master });
        break;
      }
      case 'downReply':
        if (message.master === this.saved.master) this.onOpinion(from, message.isDown);
        break;
      case 'askVote':
        this.onAskVote(from, message);
        break;
      case 'vote':
        this.onVote(from, message.epoch);
        break;
      case 'hello':
        this.raiseEpoch(Math.max(message.currentEpoch, message.configEpoch));
        if (message.configEpoch > this.saved.configEpoch) this.adopt(message.master, message.configEpoch);
        break;
    }
    this.considerStanding();
  }

  get status(): SentinelStatus {
    const { master, configEpoch, currentEpoch } = this.saved;
    return { master, configEpoch, currentEpoch, sees: this.sees };
  }

  private save(changes: Partial<Saved>): void {
    this.saved = { ...this.saved, ...changes };
    this.storage.set('saved', this.saved);
  }

  private tick(): void {
    this.setTimer('tick', this.options.period);
    for (const server of this.options.servers) this.send(server, { type: 'ping' });
    this.sayHello();
    if (this.isDown) this.askOpinions();
    this.pressOn();
  }

  // Watching

  private get sees(): SentinelStatus['sees'] {
    if (!this.isDown) return 'up';
    return this.agreeing.size + 1 >= this.options.quorum ? 'odown' : 'sdown';
  }

  /** The next ping leaves within a period, and the master then has `downAfter` to answer it. */
  private trustMaster(): void {
    this.isDown = false;
    this.setTimer('silence', this.options.period + this.options.downAfter);
  }

  private askOpinions(): void {
    for (const other of this.others) this.send(other, { type: 'isDown', master: this.saved.master });
  }

  private onOpinion(from: NodeId, isDown: boolean): void {
    if (isDown) {
      this.agreeing.add(from);
      this.setTimer(`opinion:${from}`, 5 * this.options.period);
    } else {
      this.agreeing.delete(from);
    }
  }

  private onPong(from: NodeId, pong: MessageOf<'pong'>): void {
    this.pongs.set(from, pong);
    this.setTimer(`pong:${from}`, 2 * this.options.period);
    const { attempt } = this;
    if (attempt.kind === 'promoting' && from === attempt.server && pong.master === null) {
      this.announce(from, attempt.epoch);
    } else if (from !== this.saved.master) {
      this.checkRole(from, pong.master);
    } else if (pong.master === null) {
      this.trustMaster();
    }
  }

  /** Corrects a stray server, but not straight away: we may be the one who missed a failover. */
  private checkRole(server: NodeId, itsMaster: NodeId | null): void {
    const { master } = this.saved;
    if (itsMaster === master) {
      this.strays.delete(server);
    } else if (!this.strays.has(server)) {
      this.strays.set(server, 'tolerated');
      this.setTimer(`grace:${server}`, 4 * this.options.period);
    } else if (this.strays.get(server) === 'overdue' && !this.isDown && this.attempt.kind === 'idle') {
      this.send(server, { type: 'replicaOf', master });
    }
  }

  // Failing over

  private get mayStand(): boolean {
    return this.sees === 'odown' && !this.isResting;
  }

  private considerStanding(): void {
    if (this.attempt.kind !== 'idle' || !this.mayStand) return;
    this.enter({ kind: 'hesitating' }, this.random() * this.options.period);
  }

  private enter(attempt: Attempt, duration: number): void {
    this.attempt = attempt;
    this.setTimer('attempt', duration);
  }

  private endAttempt(): void {
    this.attempt = { kind: 'idle' };
    this.cancelTimer('attempt');
  }

  /** A higher epoch ends an election that is still open. A winner carries on. */
  private raiseEpoch(epoch: number): void {
    if (epoch <= this.saved.currentEpoch) return;
    this.save({ currentEpoch: epoch });
    if (this.attempt.kind === 'electing') this.endAttempt();
  }

  private recordVote(epoch: number): void {
    this.save({ currentEpoch: epoch, votedEpoch: epoch });
    this.isResting = true;
    this.setTimer('rest', 2 * this.options.failoverTimeout + this.random() * this.options.period);
  }

  private stand(): void {
    const epoch = this.saved.currentEpoch + 1;
    this.recordVote(epoch);
    this.enter({ kind: 'electing', epoch, votes: new Set() }, this.options.failoverTimeout);
    this.pressOn();
    this.onVote(this.self, epoch);
  }

  private onAskVote(from: NodeId, { epoch, master }: MessageOf<'askVote'>): void {
    this.raiseEpoch(epoch);
    if (master !== this.saved.master || epoch < this.saved.currentEpoch || epoch <= this.saved.votedEpoch) return;
    this.recordVote(epoch);
    this.send(from, { type: 'vote', epoch });
  }

  private onVote(from: NodeId, epoch: number): void {
    if (this.attempt.kind !== 'electing' || epoch !== this.attempt.epoch) return;
    const { sentinels, quorum, failoverTimeout } = this.options;
    const votes = this.attempt.votes.add(from).size;
    if (2 * votes <= sentinels.length || votes < quorum) return;
    this.enter({ kind: 'choosing', epoch }, failoverTimeout);
    this.pressOn();
  }

  /** Takes, or repeats, the current step of the attempt. */
  private pressOn(): void {
    const { attempt } = this;
    if (attempt.kind === 'electing') {
      const undecided = this.others.filter((other) => !attempt.votes.has(other));
      for (const to of undecided) this.send(to, { type: 'askVote', epoch: attempt.epoch, master: this.saved.master });
    } else if (attempt.kind === 'choosing') {
      const server = this.bestServer();
      if (server === undefined) return;
      this.attempt = { kind: 'promoting', epoch: attempt.epoch, server };
      this.pressOn();
    } else if (attempt.kind === 'promoting') {
      this.send(attempt.server, { type: 'replicaOf', master: null });
      this.send(attempt.server, { type: 'ping' });
    }
  }

  private bestServer(): NodeId | undefined {
    const eligible = [...this.pongs].filter(([server, { priority }]) => server !== this.saved.master && priority > 0);
    return eligible.sort(([, a], [, b]) => a.priority - b.priority || b.offset - a.offset)[0]?.[0];
  }

  // Configurations

  private sayHello(): void {
    const { master, configEpoch, currentEpoch } = this.saved;
    for (const other of this.others) this.send(other, { type: 'hello', master, configEpoch, currentEpoch });
  }

  private announce(master: NodeId, epoch: number): void {
    this.adopt(master, epoch);
    this.sayHello();
    for (const server of this.options.servers) if (server !== master) this.send(server, { type: 'replicaOf', master });
  }

  private adopt(master: NodeId, configEpoch: number): void {
    this.save({ master, configEpoch });
    this.endAttempt();
    this.isResting = false;
    this.agreeing.clear();
    this.strays.clear();
    this.trustMaster();
  }
}
