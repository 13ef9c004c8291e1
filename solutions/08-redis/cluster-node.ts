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
  Reply,
} from './messages.ts';
import { Server } from './server.ts';

/** CRC-16/XMODEM of an ASCII string. */
function crc16(text: string): number {
  let crc = 0;
  for (let i = 0; i < text.length; i++) {
    crc ^= text.charCodeAt(i) << 8;
    for (let bit = 0; bit < 8; bit++) crc = ((crc << 1) ^ (crc & 0x8000 ? 0x1021 : 0)) & 0xffff;
  }
  return crc;
}

/** CLUSTER KEYSLOT: 0 to 16383. */
export function keySlot(key: string): number {
  const open = key.indexOf('{');
  const close = key.indexOf('}', open);
  return crc16(open >= 0 && close > open + 1 ? key.slice(open + 1, close) : key) % 16384;
}

export class ClusterNode extends Server<ClusterOptions> {
  /** The node's role follows from `slots`, so a crash cannot make the two disagree. */
  protected saved = {
    slots: [...this.options.slots],
    currentEpoch: Math.max(...this.options.slots.map(({ epoch }) => epoch)),
    votedEpoch: 0,
  };
  protected readonly shard = this.options.shards.findIndex((nodes) => nodes.includes(this.self));
  /** The master of each shard, according to `saved.slots`. */
  protected masters: NodeId[] = [];
  protected readonly failed = new Set<NodeId>();
  /** Each node's latest heartbeat. */
  private readonly heard = new Map<NodeId, { heartbeat: MessageOf<'heartbeat'>; at: number }>();
  private bootedAt = 0;
  /** The last time that it found itself without a majority. */
  private isolatedAt = 0;
  /** When it last voted to replace each master. */
  private readonly votedAt = new Map<NodeId, number>();
  /** Defined while its master is flagged FAIL. `epoch` is null until it has asked for votes. */
  private election: { readonly epoch: number | null; readonly votes: Set<NodeId> } | undefined;

  override onStart(): void {
    this.saved = (this.storage.get('cluster') as typeof this.saved | undefined) ?? this.saved;
    this.bootedAt = this.isolatedAt = this.now();
    this.findMasters();
    super.onStart();
    this.setTimer('tick', this.random() * this.options.period);
  }

  private save(changes: Partial<typeof this.saved>): void {
    this.saved = { ...this.saved, ...changes };
    this.storage.set('cluster', this.saved);
  }

  override onTimer(name: string): void {
    if (name === 'tick') this.tick();
    else if (name === 'stand') this.stand();
    else super.onTimer(name);
  }

  protected tick(): void {
    this.sendHeartbeats();
    if (!this.hearsMajority()) this.isolatedAt = this.now();
    for (const node of this.peers) this.considerFailing(node);
    this.considerStanding();
    this.setTimer('tick', this.options.period);
  }

  override onMessage(from: NodeId, message: Message): void {
    if (message.type === 'heartbeat') this.onHeartbeat(from, message);
    else if (message.type === 'update') this.merge(message.claim);
    else if (message.type === 'fail' && message.node !== this.self) this.failed.add(message.node);
    else if (message.type === 'askFailover') this.onAskFailover(from, message);
    else if (message.type === 'vote') this.onVote(from, message.epoch);
    else super.onMessage(from, message);
    this.considerStanding();
  }

  // ── Clients

  override onRequest(command: Command): void {
    if (command.type === 'takeover' && this.master !== null) this.claim(this.shardClaim().slots);
    if (command.type !== 'get' && command.type !== 'set') return super.onRequest(command);
    const refusal: Reply | undefined = this.mayServe()
      ? this.redirect(command, this.slotOf(command.key))
      : { type: 'error', id: command.id, code: 'CLUSTERDOWN' };
    if (refusal === undefined) super.onRequest(command);
    else this.output(refusal);
  }

  /** Returns undefined if this node executes the command. */
  protected redirect({ id }: CommandOf<'get' | 'set'>, slot: number): Reply | undefined {
    const { owner } = this.rowOf(slot);
    return owner === this.self ? undefined : { type: 'moved', id, slot, node: owner };
  }

  protected slotOf(key: string): number {
    return keySlot(key) % this.saved.slots.length;
  }

  /** A node that rejoins waits for a round of heartbeats, which would tell it that it has been replaced. */
  private mayServe(): boolean {
    return this.hearsMajority() && this.now() - this.isolatedAt > 2 * this.options.period;
  }

  private hearsMajority(): boolean {
    const reached = this.masters.filter((it) => it === this.self || (this.heard.has(it) && !this.suspects(it)));
    return this.isMajority(reached.length);
  }

  private isMajority(count: number): boolean {
    return count > this.options.shards.length / 2;
  }

  // ── Configuration

  protected rowOf(slot: number): Owner {
    return this.saved.slots[slot] as Owner; // every slot has a row
  }

  private findMasters(): void {
    const newestFirst = this.saved.slots.toSorted((a, b) => b.epoch - a.epoch).map(({ owner }) => owner);
    // Every shard keeps at least one slot.
    this.masters = this.options.shards.map((nodes) => newestFirst.find((it) => nodes.includes(it)) as NodeId);
  }

  protected override configuredMaster(): NodeId | null {
    const master = this.masters[this.shard] as NodeId;
    return master === this.self ? null : master;
  }

  private claimOf(owner: NodeId): Claim {
    let claim: Claim = { owner, epoch: 0, slots: [] };
    this.saved.slots.forEach((row, slot) => {
      if (row.owner === owner && row.epoch > claim.epoch) claim = { ...row, slots: [] };
      if (row.owner === owner && row.epoch === claim.epoch) claim.slots.push(slot);
    });
    return claim;
  }

  protected shardClaim(): Claim {
    return this.claimOf(this.master ?? this.self);
  }

  private merge({ owner, epoch, slots }: Claim): void {
    const won = slots.filter((slot) => epoch > this.rowOf(slot).epoch);
    if (won.length === 0) return;
    this.save({
      slots: this.saved.slots.map((row, slot) => (won.includes(slot) ? { owner, epoch } : row)),
      currentEpoch: Math.max(this.saved.currentEpoch, epoch),
    });
    this.findMasters();
    if (this.configuredMaster() !== this.master) this.election = undefined;
    this.follow(this.configuredMaster());
  }

  /** Takes these slots. Without an election's epoch it takes a new one, which may collide with another node's. */
  protected claim(slots: number[], epoch = this.saved.currentEpoch + 1): void {
    this.merge({ owner: this.self, epoch, slots });
    this.sendHeartbeats();
  }

  /** The owner of one of these slots, if its epoch is newer than the claim's. */
  private successorOf({ epoch, slots }: Claim): NodeId | undefined {
    const slot = slots.find((it) => this.rowOf(it).epoch > epoch);
    return slot === undefined ? undefined : this.rowOf(slot).owner;
  }

  private sendHeartbeats(): void {
    const { currentEpoch } = this.saved;
    const suspects = this.peers.filter((node) => this.suspects(node));
    this.broadcast({ type: 'heartbeat', claim: this.shardClaim(), currentEpoch, offset: this.offset, suspects });
  }

  private onHeartbeat(from: NodeId, heartbeat: MessageOf<'heartbeat'>): void {
    const { claim, currentEpoch, suspects } = heartbeat;
    this.heard.set(from, { heartbeat, at: this.now() });
    this.failed.delete(from);
    if (currentEpoch > this.saved.currentEpoch) this.save({ currentEpoch });
    this.merge(claim);
    const successor = this.successorOf(claim);
    if (successor !== undefined) this.send(from, { type: 'update', claim: this.claimOf(successor) });
    if (this.master === null && claim.owner === from && this.nodes.indexOf(this.self) < this.nodes.indexOf(from)) {
      const own = this.shardClaim();
      if (own.epoch === claim.epoch) this.claim(own.slots);
    }
    for (const node of suspects) if (node !== this.self) this.considerFailing(node);
  }

  // ── Failure detection

  /** PFAIL: the node's next heartbeat is overdue by the node timeout. */
  private suspects(node: NodeId): boolean {
    return this.now() - (this.heard.get(node)?.at ?? this.bootedAt) > this.options.period + this.options.nodeTimeout;
  }

  private considerFailing(node: NodeId): void {
    if (this.failed.has(node) || !this.suspects(node)) return;
    const reporters = this.masters.filter((master) => {
      const last = this.heard.get(master);
      if (last === undefined) return master === this.self;
      return last.heartbeat.suspects.includes(node) && this.now() - last.at <= 2 * this.options.nodeTimeout;
    });
    if (!this.isMajority(reporters.length)) return;
    this.failed.add(node);
    this.broadcast({ type: 'fail', node });
  }

  // ── Elections

  private considerStanding(): void {
    // A replica that has copied nothing since its boot would erase the shard's data.
    if (this.master === null || !this.failed.has(this.master) || this.replId === null) this.election = undefined;
    else if (this.election === undefined) {
      this.election = { epoch: null, votes: new Set() };
      this.standAfter(0);
    }
  }

  /** Lets FAIL spread, and gives each replica that has more data a head start. */
  private standAfter(ms: number): void {
    const ahead = [...this.heard].filter(
      ([node, { heartbeat }]) =>
        node !== this.master && heartbeat.claim.owner === this.master && heartbeat.offset > this.offset,
    );
    this.setTimer('stand', ms + (0.5 + this.random() / 2 + ahead.length) * this.options.period);
  }

  private stand(): void {
    if (this.election === undefined) return;
    const epoch = this.saved.currentEpoch + 1;
    this.save({ currentEpoch: epoch });
    this.election = { epoch, votes: new Set() };
    this.broadcast({ type: 'askFailover', epoch, claim: this.shardClaim() });
    this.standAfter(4 * this.options.nodeTimeout);
  }

  private onAskFailover(from: NodeId, { epoch, claim }: MessageOf<'askFailover'>): void {
    if (epoch > this.saved.currentEpoch) this.save({ currentEpoch: epoch });
    if (this.master !== null || !this.failed.has(claim.owner)) return;
    if (epoch < this.saved.currentEpoch || epoch <= this.saved.votedEpoch) return;
    if (this.successorOf(claim) !== undefined) return;
    if (this.now() - (this.votedAt.get(claim.owner) ?? -Infinity) < 2 * this.options.nodeTimeout) return;
    this.votedAt.set(claim.owner, this.now());
    this.save({ votedEpoch: epoch });
    this.send(from, { type: 'vote', epoch });
  }

  private onVote(from: NodeId, epoch: number): void {
    if (epoch !== this.election?.epoch) return;
    this.election.votes.add(from);
    if (this.isMajority(this.election.votes.size)) this.claim(this.shardClaim().slots, epoch);
  }

  override get status(): ClusterStatus {
    const { master, replId, offset, data } = super.status;
    const { currentEpoch, slots } = this.saved;
    return { master, replId, offset, data, currentEpoch, slots, failed: [...this.failed] };
  }
}
