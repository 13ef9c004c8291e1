import type { NodeId } from '#contract';
import type {
  Claim,
  ClusterOptions,
  ClusterStatus,
  Command,
  CommandOf,
  Message,
  Owner,
  Reply,
} from '../../../messages.ts';
import { Server } from './server.ts';

/** CLUSTER KEYSLOT: 0 to 16383. */
export function keySlot(key: string): number {
  const open = key.indexOf('{');
  const close = key.indexOf('}', open + 1);
  let crc = 0;
  for (const char of open >= 0 && close > open + 1 ? key.slice(open + 1, close) : key) {
    crc ^= char.charCodeAt(0) << 8;
    for (let bit = 0; bit < 8; bit++) crc = ((crc << 1) ^ (crc & 0x8000 ? 0x1021 : 0)) & 0xffff;
  }
  return crc % 16384;
}

/** Part C. A server that needs no sentinels. It shares the tick of `Server`. */
export class ClusterNode extends Server<ClusterOptions> {
  /** What must survive a crash. */
  protected saved = {
    slots: [...this.options.slots],
    currentEpoch: Math.max(...this.options.slots.map(({ epoch }) => epoch)),
    votedEpoch: 0,
  };
  /** The nodes that are flagged FAIL. */
  protected failed = new Set<NodeId>();
  protected readonly shard = this.options.shards.find((shard) => shard.includes(this.self))!;
  private readonly others = this.options.shards.flat().filter((node) => node !== this.self);
  private bootedAt = 0;
  private servesAfter = this.now() + 2 * this.options.period;
  private heartbeats = new Map<NodeId, { at: number; offset: number; suspects: NodeId[] }>();
  /** When we last voted to replace each master. */
  private votedAt = new Map<NodeId, number>();
  /** When we would stand if our rank were 0. */
  private standAt: number | null = null;
  private election: { epoch: number; deadline: number; votes: Set<NodeId> } | null = null;

  override onStart(): void {
    this.saved = (this.storage.get('cluster') as typeof this.saved | undefined) ?? this.saved;
    this.bootedAt = this.now();
    super.onStart();
    this.sendHeartbeats();
  }

  protected override configuredMaster(): NodeId | null {
    const master = this.masterOf(this.shard);
    return master === this.self ? null : master;
  }

  protected override cron(): void {
    super.cron();
    this.flagFailures();
    if (this.election && this.now() > this.election.deadline) this.election = null;
    this.standIfDue();
  }

  protected override everyPeriod(): void {
    super.everyPeriod();
    this.sendHeartbeats();
    if (!this.isConnected()) this.servesAfter = this.now() + 2 * this.options.period;
  }

  private isConnected(): boolean {
    return this.mostMasters((node) => node === this.self || (this.heartbeats.has(node) && !this.isSilent(node)));
  }

  override onRequest(command: Command): void {
    if (command.type === 'takeover') {
      if (this.master !== null) this.claimSlots(this.saved.currentEpoch + 1);
    } else if (command.type !== 'get' && command.type !== 'set') {
      super.onRequest(command);
    } else if (!this.isConnected() || this.now() <= this.servesAfter) {
      this.output({ type: 'error', id: command.id, code: 'CLUSTERDOWN' });
    } else {
      const reply = this.redirect(command, this.slotOf(command.key));
      if (reply) this.output(reply);
      else super.onRequest(command);
    }
  }

  /** The reply that turns the command away, or null if we serve it. */
  protected redirect({ id }: CommandOf<'get' | 'set'>, slot: number): Reply | null {
    const node = this.row(slot).owner;
    return node === this.self ? null : { type: 'moved', id, slot, node };
  }

  override onMessage(from: NodeId, message: Message): void {
    switch (message.type) {
      case 'heartbeat':
        this.heartbeats.set(from, { at: this.now(), offset: message.offset, suspects: message.suspects });
        if (this.failed.delete(from) && from === this.master) this.withdraw();
        this.raiseEpoch(message.currentEpoch);
        this.merge(message.claim);
        this.resolveCollision(message.claim);
        this.correct(from, message.claim);
        break;
      case 'update':
        this.merge(message.claim);
        this.resolveCollision(message.claim);
        break;
      case 'fail':
        if (message.node !== this.self) this.failed.add(message.node);
        break;
      case 'askFailover':
        this.considerVote(from, message.epoch, message.claim);
        break;
      case 'vote':
        if (message.epoch !== this.election?.epoch) break;
        this.election.votes.add(from);
        if (this.mostMasters((node) => this.election!.votes.has(node))) this.claimSlots(message.epoch);
        break;
      default:
        super.onMessage(from, message);
    }
  }

  protected slotOf(key: string): number {
    return keySlot(key) % this.options.slots.length;
  }

  protected row(slot: number): Owner {
    return this.saved.slots[slot]!;
  }

  private slotsWhere(test: (row: Owner) => boolean): number[] {
    return this.saved.slots.flatMap((row, slot) => (test(row) ? [slot] : []));
  }

  protected masterOf(shard: readonly NodeId[]): NodeId {
    const rows = this.saved.slots.filter(({ owner }) => shard.includes(owner));
    return rows.sort((a, b) => b.epoch - a.epoch)[0]?.owner ?? shard[0]!;
  }

  private claimOf(owner: NodeId): Claim {
    const epoch = Math.max(...this.saved.slots.map((row) => (row.owner === owner ? row.epoch : 0)));
    return { owner, epoch, slots: this.slotsWhere((row) => row.owner === owner && row.epoch === epoch) };
  }

  /** Whether a majority of the masters pass the test. */
  private mostMasters(test: (master: NodeId) => boolean): boolean {
    const { shards } = this.options;
    return shards.filter((shard) => test(this.masterOf(shard))).length > shards.length / 2;
  }

  /** Replaces the rows that are older than the claim, and takes the role that the new table gives us. */
  private merge({ owner, epoch, slots }: Claim): void {
    this.raiseEpoch(epoch);
    const won = slots.filter((slot) => this.row(slot).epoch < epoch);
    if (won.length === 0) return;
    this.save({ slots: this.saved.slots.map((row, slot) => (won.includes(slot) ? { owner, epoch } : row)) });
    const master = this.configuredMaster();
    if (this.shard.includes(owner)) this.election = null;
    if (master === this.master) return;
    this.withdraw();
    this.takeRole(master);
  }

  /** Claims our shard's slots, along with any `imported` ones, and tells everybody. */
  protected claimSlots(epoch: number, imported: number[] = []): void {
    const slots = [...this.slotsWhere(({ owner }) => this.shard.includes(owner)), ...imported];
    this.merge({ owner: this.self, epoch, slots });
    this.sendHeartbeats();
  }

  /** Answers a claim that has lost. Ties count too, because the two rivals may never hear from each other. */
  private correct(sender: NodeId, claim: Claim): void {
    for (const owner of new Set(claim.slots.map((slot) => this.row(slot).owner))) {
      if (owner !== claim.owner || this.claimOf(owner).epoch > claim.epoch)
        this.send(sender, { type: 'update', claim: this.claimOf(owner) });
    }
  }

  /** The first of two masters with the same epoch takes a new one. We don't wait for a failed rival for our slots. */
  private resolveCollision({ owner, epoch, slots }: Claim): void {
    if (this.master !== null || owner === this.self || epoch !== this.claimOf(this.self).epoch) return;
    const rivalFailed = this.failed.has(owner) && slots.some((slot) => this.row(slot).owner === this.self);
    if (this.precedes(owner) || rivalFailed) this.claimSlots(this.saved.currentEpoch + 1);
  }

  private precedes(node: NodeId): boolean {
    return this.nodes.indexOf(this.self) < this.nodes.indexOf(node);
  }

  private sendHeartbeats(): void {
    const claim = this.claimOf(this.master ?? this.self);
    const suspects = this.others.filter((node) => this.isSilent(node));
    this.tellOthers({ type: 'heartbeat', claim, currentEpoch: this.saved.currentEpoch, offset: this.offset, suspects });
  }

  /** Whether we suspect the node (PFAIL). */
  private isSilent(node: NodeId): boolean {
    const { nodeTimeout, period } = this.options;
    return this.now() - (this.heartbeats.get(node)?.at ?? this.bootedAt) > nodeTimeout + period / 2;
  }

  private flagFailures(): void {
    for (const node of this.others) {
      if (this.failed.has(node) || !this.isSilent(node)) continue;
      if (!this.mostMasters((master) => master === this.self || this.hasReported(master, node))) continue;
      this.failed.add(node);
      this.tellOthers({ type: 'fail', node });
    }
  }

  private hasReported(master: NodeId, suspect: NodeId): boolean {
    const latest = this.heartbeats.get(master);
    return !!latest && this.now() - latest.at <= 2 * this.options.nodeTimeout && latest.suspects.includes(suspect);
  }

  /** How many replicas should stand before us. Breaking ties by position avoids split votes. */
  private rank(): number {
    return this.shard.filter((node) => {
      const offset = this.heartbeats.get(node)?.offset;
      if (offset === undefined || this.failed.has(node)) return false;
      return offset > this.offset || (offset === this.offset && !this.precedes(node));
    }).length;
  }

  private standIfDue(): void {
    if (this.master === null || !this.failed.has(this.master) || this.replId === null) return;
    const { period, nodeTimeout } = this.options;
    this.standAt ??= this.now() + ((1 + this.random()) * period) / 2;
    if (this.now() < this.standAt + this.rank() * period) return;
    const epoch = this.saved.currentEpoch + 1;
    this.raiseEpoch(epoch);
    this.standAt = this.now() + 3 * nodeTimeout + this.random() * period;
    this.election = { epoch, deadline: this.now() + 2 * nodeTimeout, votes: new Set() };
    this.tellOthers({ type: 'askFailover', epoch, claim: this.claimOf(this.master) });
  }

  private withdraw(): void {
    this.standAt = null;
    this.election = null;
  }

  private considerVote(candidate: NodeId, epoch: number, claim: Claim): void {
    this.raiseEpoch(epoch);
    if (this.master !== null || !this.failed.has(claim.owner)) return;
    if (epoch < this.saved.currentEpoch || epoch <= this.saved.votedEpoch) return;
    if (claim.slots.some((slot) => this.row(slot).epoch > claim.epoch)) return;
    // Give the previous candidate time to win, so that two replicas are not elected in quick succession.
    if (this.now() - (this.votedAt.get(claim.owner) ?? -Infinity) < 2 * this.options.nodeTimeout) return;
    this.save({ votedEpoch: epoch });
    this.votedAt.set(claim.owner, this.now());
    this.send(candidate, { type: 'vote', epoch });
  }

  private raiseEpoch(currentEpoch: number): void {
    if (currentEpoch > this.saved.currentEpoch) this.save({ currentEpoch });
  }

  private save(changes: Partial<typeof this.saved>): void {
    this.saved = { ...this.saved, ...changes };
    this.storage.set('cluster', this.saved);
  }

  private tellOthers(message: Message): void {
    for (const node of this.others) this.send(node, message);
  }

  override get status(): ClusterStatus {
    const { currentEpoch, slots } = this.saved;
    return { ...super.status, currentEpoch, slots, failed: [...this.failed] };
  }
}
