import type { NodeId } from '#contract';
import type {
  Claim,
  ClusterOptions,
  ClusterStatus,
  Command,
  CommandOf,
  Message,
  MessageOf,
  Owner,
} from '../../../messages.ts';
import { Server } from './server.ts';

type Saved = { slots: Owner[]; currentEpoch: number; votedEpoch: number };
type Election = { epoch: number; startedAt: number; votes: Set<NodeId> };

/** "Key distribution model", "Hash tags" and appendix A. */
export function keySlot(key: string): number {
  const open = key.indexOf('{');
  const close = key.indexOf('}', open + 1);
  const hashed = open >= 0 && close > open + 1 ? key.slice(open + 1, close) : key;
  let crc = 0;
  for (const character of hashed) {
    crc ^= character.charCodeAt(0) << 8;
    for (let bit = 0; bit < 8; bit++) crc = ((crc << 1) ^ ((crc & 0x8000) === 0 ? 0 : 0x1021)) & 0xffff;
  }
  return crc % 16384;
}

/** Part C. Quoted headings are from the Redis Cluster specification. */
export class ClusterNode extends Server<ClusterOptions> {
  /** nodes.conf, which is synced before the node goes on. */
  protected saved: Saved = {
    slots: [...this.options.slots],
    currentEpoch: Math.max(...this.options.slots.map(({ epoch }) => epoch)),
    votedEpoch: 0,
  };
  /** The nodes that are flagged FAIL, and since when. */
  protected failed = new Map<NodeId, number>();
  protected shard = this.options.shards.find((shard) => shard.includes(this.self)) ?? [this.self];
  private others = this.options.shards.flat().filter((node) => node !== this.self);
  private bootedAt = 0;
  private heartbeats = new Map<NodeId, MessageOf<'heartbeat'> & { at: number }>();
  private majoritySince: number | null = null;
  /** When this node last voted to replace each master. */
  private votedAt = new Map<NodeId, number>();
  /** The failed master that this replica wants to replace, and the rank for which it has waited. */
  private failover: { master: NodeId; rank: number; election: Election | null } | null = null;

  override onStart(): void {
    this.saved = this.storage.get<Saved>('cluster') ?? this.saved;
    this.bootedAt = this.now();
    super.onStart();
    this.clusterCron();
  }

  protected override configuredMaster(): NodeId | null {
    const master = this.leadingRow(this.shard)?.owner ?? this.master;
    return master === this.self ? null : master;
  }

  override onRequest(command: Command): void {
    if (command.type === 'takeover') {
      // CLUSTER FAILOVER TAKEOVER: a new epoch without agreement.
      if (this.master !== null) this.claimSlots(this.saved.currentEpoch + 1);
    } else if (command.type === 'get' || command.type === 'set') {
      if (this.isClusterUp()) this.route(command);
      else this.output({ type: 'error', id: command.id, code: 'CLUSTERDOWN' });
    } else {
      super.onRequest(command);
    }
    this.planFailover();
  }

  override onMessage(from: NodeId, message: Message): void {
    this.trackMajority();
    switch (message.type) {
      case 'heartbeat':
        this.onHeartbeat(from, message);
        break;
      case 'update':
        this.merge(message.claim);
        break;
      case 'fail':
        if (message.node !== this.self && !this.failed.has(message.node)) this.failed.set(message.node, this.now());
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
    this.trackMajority();
    this.planFailover();
  }

  override onTimer(name: string): void {
    if (name === 'cluster') this.clusterCron();
    else if (name === 'stand') this.stand();
    else if (name === 'retry') this.failover = null;
    else super.onTimer(name);
    this.planFailover();
  }

  protected clusterCron(): void {
    for (const node of this.others) this.considerFailing(node);
    this.sendHeartbeats();
    this.setTimer('cluster', this.options.period);
  }

  /** "MOVED Redirection" */
  protected route(command: CommandOf<'get' | 'set'>): void {
    const slot = this.slotOf(command.key);
    const node = this.ownerOf(slot);
    if (node === this.self) this.execute(command);
    else if (node !== undefined) this.output({ type: 'moved', id: command.id, slot, node });
  }

  protected execute(command: CommandOf<'get' | 'set'>): void {
    super.onRequest(command);
  }

  /** "Write safety": a minority stops, and waits when it rejoins. "Failure detection": all slots must be covered. */
  private isClusterUp(): boolean {
    this.trackMajority();
    if (this.majoritySince === null || this.now() - this.majoritySince < this.options.nodeTimeout) return false;
    return !this.masters().some((master) => this.failed.has(master));
  }

  private trackMajority(): void {
    const isReachable = (node: NodeId) => node === this.self || (this.heartbeats.has(node) && !this.isSilent(node));
    if (this.isMajority(this.masters().filter(isReachable).length)) this.majoritySince ??= this.now();
    else this.majoritySince = null;
  }

  /** "Heartbeat packet content" */
  private sendHeartbeats(): void {
    const row = this.leadingRow(this.shard);
    if (row === undefined) return;
    const suspects = this.others.filter((node) => this.isSilent(node) || this.failed.has(node));
    const { currentEpoch } = this.saved;
    this.tellAll({ type: 'heartbeat', claim: this.claimOf(row), currentEpoch, offset: this.offset, suspects });
  }

  private onHeartbeat(from: NodeId, heartbeat: MessageOf<'heartbeat'>): void {
    const { claim } = heartbeat;
    this.heartbeats.set(from, { ...heartbeat, at: this.now() });
    this.learnEpoch(heartbeat.currentEpoch);
    this.merge(claim);
    // "UPDATE messages, a closer look"
    const newer = this.newerRow(claim);
    if (newer !== undefined) this.send(from, { type: 'update', claim: this.claimOf(newer) });
    if (claim.owner === from) this.resolveCollision(claim);
    this.considerClearing(from);
    for (const node of heartbeat.suspects) this.considerFailing(node);
  }

  /** "Hash slots configuration propagation", rule 2, and "How nodes rejoin the cluster". */
  private merge({ owner, epoch, slots }: Claim): void {
    const loses = (row: Owner, slot: number) => row.epoch < epoch && slots.includes(slot);
    if (!this.saved.slots.some(loses)) return;
    this.save({
      slots: this.saved.slots.map((row, slot) => (loses(row, slot) ? { owner, epoch } : row)),
      currentEpoch: Math.max(this.saved.currentEpoch, epoch),
    });
    this.follow(this.configuredMaster());
  }

  /** Takes the shard's slots, and perhaps an imported one, and tells everybody. */
  protected claimSlots(epoch: number, imported?: number): void {
    const slots = this.slotsWhere((row, slot) => this.shard.includes(row.owner) || slot === imported);
    this.merge({ owner: this.self, epoch, slots });
    this.sendHeartbeats();
  }

  /** "configEpoch conflicts resolution algorithm": the master with the smaller ID takes a new epoch. */
  private resolveCollision(claim: Claim): void {
    if (this.master !== null || claim.epoch !== this.leadingRow(this.shard)?.epoch) return;
    if (this.nodes.indexOf(this.self) < this.nodes.indexOf(claim.owner)) this.claimSlots(this.saved.currentEpoch + 1);
  }

  /** "Failure detection": PFAIL. */
  private isSilent(node: NodeId): boolean {
    return this.now() - (this.heartbeats.get(node)?.at ?? this.bootedAt) > this.options.nodeTimeout;
  }

  /** "Failure detection": PFAIL becomes FAIL if most masters have signalled it within NODE_TIMEOUT * 2. */
  private considerFailing(node: NodeId): void {
    if (node === this.self || this.failed.has(node) || !this.isSilent(node)) return;
    const reporters = this.masters().filter((master) => {
      if (master === this.self) return true;
      const report = this.heartbeats.get(master);
      return report?.suspects.includes(node) === true && this.now() - report.at <= 2 * this.options.nodeTimeout;
    });
    if (!this.isMajority(reporters.length)) return;
    this.failed.set(node, this.now());
    this.tellAll({ type: 'fail', node });
  }

  /** "Failure detection": a reachable replica is cleared at once, and a master if nobody has replaced it for long. */
  private considerClearing(node: NodeId): void {
    const since = this.failed.get(node);
    if (since === undefined) return;
    if (!this.masters().includes(node) || this.now() - since > 2 * this.options.nodeTimeout) this.failed.delete(node);
  }

  /** "Replica rank": DELAY = 500 ms + random(500 ms) + REPLICA_RANK * 1000 ms, where a second is one period. */
  private planFailover(): void {
    const { master } = this;
    if (master === null || !this.failed.has(master) || this.replId === null) {
      this.failover = null;
    } else if (this.failover?.master !== master) {
      this.failover = { master, rank: this.rank(), election: null };
      this.cancelTimer('retry');
      this.setTimer('stand', (0.5 + this.random() / 2 + this.failover.rank) * this.options.period);
    }
  }

  private rank(): number {
    const isAhead = (node: NodeId) => (this.heartbeats.get(node)?.offset ?? 0) > this.offset;
    return this.shard.filter((node) => !this.failed.has(node) && isAhead(node)).length;
  }

  /** "Replica election and promotion": wait NODE_TIMEOUT * 2 for votes, and try again after NODE_TIMEOUT * 4. */
  private stand(): void {
    const row = this.leadingRow(this.shard);
    if (this.failover === null || row === undefined) return;
    const rank = this.rank();
    if (rank > this.failover.rank) {
      this.setTimer('stand', (rank - this.failover.rank) * this.options.period);
      this.failover.rank = rank;
      return;
    }
    const epoch = this.saved.currentEpoch + 1;
    this.learnEpoch(epoch);
    this.failover.election = { epoch, startedAt: this.now(), votes: new Set() };
    this.tellAll({ type: 'askFailover', epoch, claim: this.claimOf(row) });
    this.setTimer('retry', 4 * this.options.nodeTimeout);
  }

  /** "Masters reply to replica vote request" */
  private onAskFailover(replica: NodeId, { epoch, claim }: MessageOf<'askFailover'>): void {
    this.learnEpoch(epoch);
    if (this.master !== null || !this.failed.has(claim.owner) || this.newerRow(claim) !== undefined) return;
    if (epoch < this.saved.currentEpoch || epoch <= this.saved.votedEpoch) return;
    const votedAt = this.votedAt.get(claim.owner);
    if (votedAt !== undefined && this.now() - votedAt < 2 * this.options.nodeTimeout) return;
    this.save({ votedEpoch: epoch });
    this.votedAt.set(claim.owner, this.now());
    this.send(replica, { type: 'vote', epoch });
  }

  private onVote(voter: NodeId, epoch: number): void {
    const election = this.failover?.election;
    if (election?.epoch !== epoch || this.now() - election.startedAt > 2 * this.options.nodeTimeout) return;
    election.votes.add(voter);
    const isNewest = epoch > (this.leadingRow(this.shard)?.epoch ?? 0);
    if (this.isMajority(election.votes.size) && isNewest) this.claimSlots(epoch);
  }

  /** The shard's row with the highest epoch. Its owner is the shard's master. */
  protected leadingRow(shard: readonly NodeId[]): Owner | undefined {
    return this.saved.slots.filter((row) => shard.includes(row.owner)).sort((a, b) => b.epoch - a.epoch)[0];
  }

  private masters(): NodeId[] {
    return this.options.shards.flatMap((shard) => this.leadingRow(shard)?.owner ?? []);
  }

  private claimOf({ owner, epoch }: Owner): Claim {
    return { owner, epoch, slots: this.slotsWhere((row) => row.owner === owner && row.epoch === epoch) };
  }

  private newerRow(claim: Claim): Owner | undefined {
    return this.saved.slots.find((row, slot) => row.epoch > claim.epoch && claim.slots.includes(slot));
  }

  private slotsWhere(matches: (row: Owner, slot: number) => boolean): number[] {
    return this.saved.slots.flatMap((row, slot) => (matches(row, slot) ? [slot] : []));
  }

  protected slotOf(key: string): number {
    return keySlot(key) % this.options.slots.length;
  }

  protected ownerOf(slot: number): NodeId | undefined {
    return this.saved.slots[slot]?.owner;
  }

  private isMajority(count: number): boolean {
    return count > this.options.shards.length / 2;
  }

  /** "Cluster current epoch" */
  private learnEpoch(currentEpoch: number): void {
    if (currentEpoch > this.saved.currentEpoch) this.save({ currentEpoch });
  }

  private save(changes: Partial<Saved>): void {
    this.saved = { ...this.saved, ...changes };
    this.storage.set('cluster', this.saved);
  }

  private tellAll(message: Message): void {
    for (const node of this.others) this.send(node, message);
  }

  override get status(): ClusterStatus {
    const { currentEpoch, slots } = this.saved;
    return { ...super.status, currentEpoch, slots, failed: [...this.failed.keys()] };
  }
}
