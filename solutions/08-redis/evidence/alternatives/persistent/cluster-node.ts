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
import { Server } from './server.ts';

/** CLUSTER KEYSLOT: 0 to 16383. */
export function keySlot(key: string): number {
  const tag = /\{([^}]*)\}/.exec(key)?.[1];
  let crc = 0;
  for (const character of tag || key) {
    crc ^= character.charCodeAt(0) << 8;
    for (let bit = 0; bit < 8; bit++) crc = ((crc << 1) ^ (crc & 0x8000 ? 0x1021 : 0)) & 0xffff;
  }
  return crc % 16384;
}

/** A replica's bid to replace `master`. It has no epoch until it has waited its turn. */
type Election = { master: NodeId; periodsWaited: number; epoch: number | null; votes: Set<NodeId> };

/** Part C. A server that needs no sentinels. */
export class ClusterNode extends Server<ClusterOptions> {
  /** What must survive a crash. It is stored in one write, before anybody hears of it. */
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
  /** How many ticks in a row have found a majority. */
  private rounds = 0;
  private heartbeats = new Map<NodeId, { at: number; offset: number; suspects: NodeId[] }>();
  /** When we last voted to replace each master. */
  private votedAt = new Map<NodeId, number>();
  private election: Election | null = null;

  override onStart(): void {
    this.saved = (this.storage.get('cluster') as typeof this.saved | undefined) ?? this.saved;
    this.bootedAt = this.now();
    super.onStart();
    this.tick();
  }

  protected override configuredMaster(): NodeId | null {
    const { owner } = this.claimOf(this.shard);
    return owner === this.self ? null : owner;
  }

  override onRequest(command: Command): void {
    if (command.type === 'takeover') {
      if (this.master !== null) this.claimSlots(this.saved.currentEpoch + 1);
    } else if (command.type === 'get' || command.type === 'set') {
      const isUp = this.reachesMajority() && this.rounds >= 2;
      if (!isUp) this.output({ type: 'error', id: command.id, code: 'CLUSTERDOWN' });
      else if (!this.redirect(command, this.slotOf(command.key))) super.onRequest(command);
    } else {
      super.onRequest(command);
    }
    this.afterEvent();
  }

  override onMessage(from: NodeId, message: Message): void {
    switch (message.type) {
      case 'heartbeat':
        this.onHeartbeat(from, message);
        break;
      case 'update':
        this.merge(message.claim);
        break;
      case 'fail':
        if (message.node !== this.self) this.failed.add(message.node);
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
    this.afterEvent();
  }

  override onTimer(name: string): void {
    if (name === 'gossip') this.tick();
    else if (name === 'election') this.advanceElection();
    else super.onTimer(name);
    this.afterEvent();
  }

  protected tick(): void {
    this.setTimer('gossip', this.options.period);
    this.rounds = this.reachesMajority() ? this.rounds + 1 : 0;
    this.sendHeartbeats();
    this.flagFailures();
  }

  /** Keeps an election going for exactly as long as this node may stand. */
  protected afterEvent(): void {
    if (this.master === null || this.replId === null || !this.failed.has(this.master)) {
      this.election = null;
    } else if (this.election?.master !== this.master) {
      this.election = { master: this.master, periodsWaited: 0, epoch: null, votes: new Set() };
      this.setTimer('election', ((1 + this.random()) * this.options.period) / 2);
    }
  }

  /** Turns the client away if this node must not execute the command, and returns whether it did so. */
  protected redirect({ id }: CommandOf<'get' | 'set'>, slot: number): boolean {
    if (this.owns(slot)) return false;
    this.output({ type: 'moved', id, slot, node: this.saved.slots[slot]!.owner });
    return true;
  }

  protected slotOf(key: string): number {
    return keySlot(key) % this.saved.slots.length;
  }

  protected owns(slot: number): boolean {
    return this.saved.slots[slot]?.owner === this.self;
  }

  /** The newest claim that any of these nodes has in the table. */
  protected claimOf(members: readonly NodeId[]): Claim {
    const rows = this.saved.slots.filter((row) => members.includes(row.owner));
    const { owner, epoch } = rows.sort((a, b) => b.epoch - a.epoch)[0] ?? { owner: members[0]!, epoch: 0 };
    const slots = this.saved.slots.flatMap((row, slot) => (row.owner === owner && row.epoch === epoch ? [slot] : []));
    return { owner, epoch, slots };
  }

  private sendHeartbeats(): void {
    const { currentEpoch } = this.saved;
    const suspects = this.others.filter((node) => this.suspects(node));
    this.tellAll({ type: 'heartbeat', claim: this.claimOf(this.shard), currentEpoch, offset: this.offset, suspects });
  }

  private onHeartbeat(from: NodeId, { claim, currentEpoch, offset, suspects }: MessageOf<'heartbeat'>): void {
    this.heartbeats.set(from, { at: this.now(), offset, suspects });
    this.failed.delete(from);
    this.raiseEpoch(currentEpoch);
    this.merge(claim);
    // Any other owner that is left has a higher epoch, or a tie that the sender may not know about.
    for (const owner of new Set(claim.slots.map((slot) => this.saved.slots[slot]!.owner))) {
      if (owner !== claim.owner || this.claimOf([owner]).epoch > claim.epoch)
        this.send(from, { type: 'update', claim: this.claimOf([owner]) });
    }
    this.flagFailures();
  }

  private merge(claim: Claim): void {
    this.raiseEpoch(claim.epoch);
    const slots = claim.slots.filter((slot) => this.saved.slots[slot]!.epoch < claim.epoch);
    if (slots.length > 0) this.assign({ ...claim, slots });
    if (this.master !== null || claim.owner === this.self || claim.epoch !== this.claimOf(this.shard).epoch) return;
    // The first node breaks a tie. A rival for our own slots that has gone silent cannot, so then we do.
    const comesFirst = this.nodes.indexOf(this.self) < this.nodes.indexOf(claim.owner);
    const rivalIsGone = this.suspects(claim.owner) && claim.slots.some((slot) => this.owns(slot));
    if (comesFirst || rivalIsGone) this.claimSlots(this.saved.currentEpoch + 1);
  }

  /** Writes a claim into the table, and takes the role that follows from it. */
  private assign({ owner, epoch, slots }: Claim): void {
    this.save({
      slots: this.saved.slots.map((row, slot) => (slots.includes(slot) ? { owner, epoch } : row)),
      currentEpoch: Math.max(this.saved.currentEpoch, epoch),
    });
    const master = this.configuredMaster();
    if (master !== this.master) this.assumeRole(master);
  }

  /** Claims this shard's slots, and any extra ones. */
  protected claimSlots(epoch: number, extra: number[] = []): void {
    this.assign({ owner: this.self, epoch, slots: [...this.claimOf(this.shard).slots, ...extra] });
    this.sendHeartbeats();
  }

  private masters(): NodeId[] {
    return this.options.shards.map((shard) => this.claimOf(shard).owner);
  }

  /** Whether the test holds for a majority of the masters. This node passes it by definition. */
  private mostMasters(test: (master: NodeId) => boolean): boolean {
    return this.masters().filter((node) => node === this.self || test(node)).length > this.options.shards.length / 2;
  }

  private reachesMajority(): boolean {
    return this.mostMasters((master) => this.heartbeats.has(master) && !this.suspects(master));
  }

  private suspects(node: NodeId): boolean {
    const silence = this.now() - (this.heartbeats.get(node)?.at ?? this.bootedAt);
    return silence >= this.options.nodeTimeout + this.options.period;
  }

  private hasReported(master: NodeId, node: NodeId): boolean {
    const last = this.heartbeats.get(master);
    return last !== undefined && this.now() - last.at <= 2 * this.options.nodeTimeout && last.suspects.includes(node);
  }

  private flagFailures(): void {
    for (const node of this.others) {
      if (this.failed.has(node) || !this.suspects(node)) continue;
      if (!this.mostMasters((master) => this.hasReported(master, node))) continue;
      this.failed.add(node);
      this.tellAll({ type: 'fail', node });
    }
  }

  private rank(): number {
    const isAhead = (node: NodeId) => (this.heartbeats.get(node)?.offset ?? 0) > this.offset;
    return this.shard.filter((node) => !this.failed.has(node) && isAhead(node)).length;
  }

  private advanceElection(): void {
    const { election } = this;
    if (election === null || election.epoch !== null) {
      this.election = null; // afterEvent() starts over if necessary.
    } else if (election.periodsWaited < this.rank()) {
      election.periodsWaited++;
      this.setTimer('election', this.options.period);
    } else {
      election.epoch = this.saved.currentEpoch + 1;
      this.raiseEpoch(election.epoch);
      const request: Message = { type: 'askFailover', epoch: election.epoch, claim: this.claimOf(this.shard) };
      for (const master of this.masters()) this.send(master, request);
      this.setTimer('election', 4 * this.options.nodeTimeout);
    }
  }

  private onAskFailover(candidate: NodeId, { epoch, claim }: MessageOf<'askFailover'>): void {
    if (this.mayVote(epoch, claim)) {
      this.save({ currentEpoch: epoch, votedEpoch: epoch });
      this.votedAt.set(claim.owner, this.now());
      this.send(candidate, { type: 'vote', epoch });
    } else {
      this.raiseEpoch(epoch);
    }
  }

  private mayVote(epoch: number, claim: Claim): boolean {
    if (this.master !== null || !this.failed.has(claim.owner)) return false;
    if (epoch < this.saved.currentEpoch || epoch <= this.saved.votedEpoch) return false;
    // Give the previous candidate time to announce its victory, or the shard could get two masters.
    if (this.now() - (this.votedAt.get(claim.owner) ?? -Infinity) < 2 * this.options.nodeTimeout) return false;
    return claim.slots.every((slot) => this.saved.slots[slot]!.epoch <= claim.epoch);
  }

  private onVote(voter: NodeId, epoch: number): void {
    if (this.election?.epoch !== epoch || this.claimOf(this.shard).epoch >= epoch) return;
    this.election.votes.add(voter);
    if (this.election.votes.size > this.options.shards.length / 2) this.claimSlots(epoch);
  }

  private tellAll(message: Message): void {
    for (const node of this.others) this.send(node, message);
  }

  private raiseEpoch(epoch: number): void {
    if (epoch > this.saved.currentEpoch) this.save({ currentEpoch: epoch });
  }

  private save(changes: Partial<typeof this.saved>): void {
    this.saved = { ...this.saved, ...changes };
    this.storage.set('cluster', this.saved);
  }

  override get status(): ClusterStatus {
    const { currentEpoch, slots } = this.saved;
    return { ...super.status, currentEpoch, slots, failed: [...this.failed] };
  }
}
