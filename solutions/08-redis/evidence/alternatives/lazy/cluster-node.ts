import type { NodeId } from '#contract';
import type {
  Claim,
  ClusterOptions,
  ClusterStatus,
  Command,
  CommandOf,
  Message,
  MessageOf,
} from '../../../messages.ts';
import { keySlot, Server } from './server.ts';

export { keySlot };

/** Part C. A server that needs no sentinels. */
export class ClusterNode extends Server<ClusterOptions> {
  protected saved = {
    slots: [...this.options.slots],
    currentEpoch: Math.max(...this.options.slots.map(({ epoch }) => epoch)),
    votedEpoch: 0,
  };
  /** The nodes that are flagged FAIL: since when, and since when their heartbeats have been arriving again. */
  protected failed = new Map<NodeId, { at: number; back?: number }>();
  protected shard = this.shardOf(this.self);
  protected readonly P = this.options.period;
  protected readonly T = this.options.nodeTimeout;
  private isMajority = (count: number) => 2 * count > this.options.shards.length;
  private bootAt = 0;
  private heard = new Map<NodeId, { at: number; offset: number }>();
  private accusations = new Map<NodeId, { at: number; suspects: readonly NodeId[] }>();
  private unannounced: NodeId[] = [];
  private downAt = -Infinity;
  private votedFor = new Map<string, number>();
  private stoodAt = -Infinity;
  private jitter = 0;
  private election: { epoch: number; claim: Claim; at: number; votes: Set<NodeId>; won: boolean } | null = null;

  override onStart(): void {
    this.saved = (this.storage.get('cluster') as typeof this.saved | undefined) ?? this.saved;
    this.bootAt = this.downAt = this.now();
    this.jitter = this.random();
    super.onStart();
    this.setTimer('gossip', (0.2 + 0.7 * this.random()) * this.P);
  }

  private shardOf(node: NodeId): readonly NodeId[] {
    return this.options.shards.find((shard) => shard.includes(node)) ?? [];
  }

  private slotsWhere(test: (owner: NodeId, epoch: number) => boolean): number[] {
    return this.saved.slots.flatMap(({ owner, epoch }, slot) => (test(owner, epoch) ? [slot] : []));
  }

  private claimOf(owner: NodeId, epoch: number): Claim {
    return { owner, epoch, slots: this.slotsWhere((o, e) => o === owner && e === epoch) };
  }

  /** The claim of the shard's master. */
  protected shardClaim(shard: readonly NodeId[]): Claim {
    let best = { owner: shard[0]!, epoch: -1 };
    for (const row of this.saved.slots) if (shard.includes(row.owner) && row.epoch > best.epoch) best = row;
    return this.claimOf(best.owner, Math.max(0, best.epoch));
  }

  private masters(): NodeId[] {
    return this.options.shards.map((shard) => this.shardClaim(shard).owner);
  }

  protected override configuredMaster(): NodeId | null {
    const { owner } = this.shardClaim(this.shard);
    return owner === this.self ? null : owner;
  }

  private save(changes: Partial<typeof this.saved>): void {
    this.saved = { ...this.saved, ...changes };
    this.storage.set('cluster', this.saved);
  }

  private raise(epoch: number): void {
    if (epoch > this.saved.currentEpoch) this.save({ currentEpoch: epoch });
  }

  private merge({ owner, epoch, slots }: Claim): void {
    const old = this.saved.slots;
    const rows = old.map((row, slot) => (slots.includes(slot) && row.epoch < epoch ? { owner, epoch } : row));
    if (rows.every((row, slot) => row === old[slot])) return this.raise(epoch);
    this.save({ slots: rows, currentEpoch: Math.max(this.saved.currentEpoch, epoch) });
    if (this.election && JSON.stringify(this.election.claim) !== JSON.stringify(this.shardClaim(this.shard))) {
      this.election = null;
    }
    if (this.follow(this.configuredMaster())) {
      this.stoodAt = -Infinity;
      this.report('psync');
    }
  }

  /** Claims the shard's slots, and perhaps more, without an election. */
  protected seize(extra: number[] = []): void {
    const slots = [...this.slotsWhere((owner) => this.shard.includes(owner)), ...extra];
    this.merge({ owner: this.self, epoch: this.saved.currentEpoch + 1, slots });
  }

  private onClaim(claim: Claim): void {
    this.merge(claim);
    if (this.master !== null || claim.epoch !== this.shardClaim(this.shard).epoch) return;
    if (this.nodes.indexOf(this.self) >= this.nodes.indexOf(claim.owner)) return;
    this.seize();
    this.heartbeat();
  }

  private silent(node: NodeId): boolean {
    return node !== this.self && this.now() - (this.heard.get(node)?.at ?? this.bootAt) > this.T + 1.8 * this.P;
  }

  protected heartbeat(): void {
    const suspects = this.peers.filter((node) => this.silent(node) || this.failed.has(node));
    const claim = this.shardClaim(this.shard);
    const { currentEpoch } = this.saved;
    for (const to of this.peers)
      this.send(to, { type: 'heartbeat', claim, currentEpoch, offset: this.offset, suspects });
  }

  private detect(): void {
    for (const node of this.unannounced.splice(0)) {
      if (this.failed.has(node)) for (const to of this.peers) this.send(to, { type: 'fail', node });
    }
    const now = this.now();
    const masters = this.masters();
    for (const node of this.peers) {
      if (this.failed.has(node) || !this.silent(node)) continue;
      const reporters = masters.filter((master) => {
        const report = this.accusations.get(master);
        return (
          master === this.self ||
          (report && now - report.at <= 2 * this.T + 0.8 * this.P && report.suspects.includes(node))
        );
      });
      if (!this.isMajority(reporters.length)) continue;
      this.failed.set(node, { at: now });
      this.unannounced.push(node);
    }
  }

  private onHeartbeat(from: NodeId, { claim, currentEpoch, offset, suspects }: MessageOf<'heartbeat'>): void {
    const at = this.now();
    const flag = this.failed.get(from);
    if (flag && (flag.back === undefined || this.silent(from))) {
      flag.back = at;
      this.setTimer(`clear:${from}`, 2 * this.T + 1.5 * this.P);
    }
    this.heard.set(from, { at, offset });
    this.accusations.set(from, { at, suspects });
    this.raise(currentEpoch);
    this.onClaim(claim);
    const sent = new Set<number>();
    for (const slot of claim.slots) {
      const row = this.saved.slots[slot];
      if (!row || row.epoch <= claim.epoch || sent.has(slot)) continue;
      const newer = this.claimOf(row.owner, row.epoch);
      for (const covered of newer.slots) sent.add(covered);
      this.send(from, { type: 'update', claim: newer });
    }
  }

  /** Down while it lacks a majority or a master, and for a good while afterwards. */
  protected clusterDown(): boolean {
    const now = this.now();
    const masters = this.masters();
    const near = masters.filter(
      (node) => node === this.self || now - (this.heard.get(node)?.at ?? -Infinity) <= this.T + 0.1 * this.P,
    );
    if (!this.isMajority(near.length) || masters.some((node) => this.failed.has(node))) this.downAt = now;
    return now - this.downAt < this.T + 1.5 * this.P;
  }

  private considerStanding(): void {
    const flag = this.master === null ? undefined : this.failed.get(this.master);
    if (!flag) this.election = null;
    if (!flag || this.replId === null || this.election?.won) return;
    const rank = this.shard.filter(
      (node) => node !== this.master && (this.heard.get(node)?.offset ?? 0) > this.offset,
    ).length;
    const due = Math.max(flag.at, this.stoodAt + 4 * this.T) + (rank + 1.5 + 1.3 * this.jitter) * this.P;
    const now = this.now();
    if (now < due) return this.setTimer('stand', due - now + this.P / 100);
    const epoch = this.saved.currentEpoch + 1;
    this.raise(epoch);
    this.stoodAt = now;
    this.jitter = this.random();
    this.election = { epoch, claim: this.shardClaim(this.shard), at: now, votes: new Set(), won: false };
    this.askForVotes();
    this.setTimer('stand', 4 * this.T);
  }

  private askForVotes(): void {
    const { election } = this;
    if (!election || election.won || this.now() - election.at > this.T) return;
    for (const to of this.masters())
      this.send(to, { type: 'askFailover', epoch: election.epoch, claim: election.claim });
  }

  private onAskFailover(from: NodeId, { epoch, claim }: MessageOf<'askFailover'>): void {
    this.raise(epoch);
    const shard = this.shardOf(from).join();
    if (this.master !== null || !this.failed.has(claim.owner) || this.failed.has(from)) return;
    if (epoch < this.saved.currentEpoch || epoch <= this.saved.votedEpoch) return;
    if (claim.slots.some((slot) => (this.saved.slots[slot]?.epoch ?? 0) > claim.epoch)) return;
    if (this.now() - (this.votedFor.get(shard) ?? -Infinity) < 2 * this.T + 0.5 * this.P) return;
    this.save({ votedEpoch: epoch });
    this.votedFor.set(shard, this.now());
    this.send(from, { type: 'vote', epoch });
  }

  private onVote(from: NodeId, epoch: number): void {
    const { election } = this;
    if (!election || election.won || election.epoch !== epoch || this.now() - election.at > this.T + 0.1 * this.P)
      return;
    election.votes.add(from);
    if (!this.isMajority(election.votes.size)) return;
    election.won = true;
    this.setTimer('elected', 0.8 * this.P);
  }

  protected slotOf(key: string): number {
    return keySlot(key) % this.saved.slots.length;
  }

  protected route(command: CommandOf<'get' | 'set'>, slot: number): void {
    const { owner } = this.saved.slots[slot]!;
    if (owner === this.self) this.execute(command);
    else this.output({ type: 'moved', id: command.id, slot, node: owner });
  }

  protected execute(command: Command): void {
    super.onRequest(command);
  }

  override onRequest(command: Command): void {
    if (command.type === 'takeover') {
      if (this.master !== null) this.seize();
    } else if (command.type !== 'get' && command.type !== 'set') this.execute(command);
    else if (this.clusterDown()) this.output({ type: 'error', id: command.id, code: 'CLUSTERDOWN' });
    else this.route(command, this.slotOf(command.key));
  }

  override onMessage(from: NodeId, message: Message): void {
    switch (message.type) {
      case 'heartbeat':
        this.onHeartbeat(from, message);
        break;
      case 'update':
        this.onClaim(message.claim);
        break;
      case 'fail':
        if (this.silent(message.node) && !this.failed.has(message.node))
          this.failed.set(message.node, { at: this.now() });
        break;
      case 'askFailover':
        this.onAskFailover(from, message);
        break;
      case 'vote':
        this.onVote(from, message.epoch);
        break;
      default:
        super.onMessage(from, message);
    }
    this.considerStanding();
  }

  protected tick(): void {
    this.detect();
    this.clusterDown();
    this.heartbeat();
    this.askForVotes();
  }

  override onTimer(name: string): void {
    if (name === 'gossip') {
      this.tick();
      this.setTimer('gossip', 1.4 * this.P);
    } else if (name === 'elected') {
      const { election } = this;
      if (election?.won) {
        this.election = null;
        const slots = this.slotsWhere((owner) => owner === election.claim.owner);
        this.merge({ owner: this.self, epoch: election.epoch, slots });
      }
    } else if (name.startsWith('clear:')) {
      const node = name.slice('clear:'.length);
      if (!this.silent(node)) this.failed.delete(node);
    } else if (name !== 'stand') super.onTimer(name);
    this.considerStanding();
  }

  override get status(): ClusterStatus {
    const { currentEpoch, slots } = this.saved;
    return { ...super.status, currentEpoch, slots, failed: [...this.failed.keys()] };
  }
}
