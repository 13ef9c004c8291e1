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
} from '../../../messages.ts';
import { parseTimer, Server } from './server.ts';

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

/** A node turns `silent` (PFAIL) when its `silence` timer fires. */
type Contact = { kind: 'awaited' } | { kind: 'heard'; offset: number } | { kind: 'silent' };

/** Driven by the `election` timer. `yielded` counts the periods that we have left to better replicas. */
type Election =
  | { kind: 'idle' }
  | { kind: 'waiting'; master: NodeId; yielded: number }
  | { kind: 'standing'; master: NodeId; epoch: number; votes: Set<NodeId> };

type Saved = { slots: Owner[]; currentEpoch: number; votedEpoch: number };

/** Part C. A server that needs no sentinels. */
export class ClusterNode extends Server<ClusterOptions> {
  /** What must survive a crash. It is stored in one write, before anybody hears of it. */
  private saved: Saved = {
    slots: [...this.options.slots],
    currentEpoch: Math.max(...this.options.slots.map(({ epoch }) => epoch)),
    votedEpoch: 0,
  };
  /** The nodes that are flagged FAIL. */
  private readonly failed = new Set<NodeId>();
  private link: 'isolated' | 'rejoining' | 'up' = 'isolated';
  private readonly contacts = new Map<NodeId, Contact>();
  /** Each node's latest suspects, until its `report` timer. */
  private readonly reports = new Map<NodeId, NodeId[]>();
  /** The shards in which we have just voted, each until its `ballot` timer. */
  private readonly ballots = new Set<number>();
  private election: Election = { kind: 'idle' };
  private readonly shard = this.shardOf(this.self);
  private readonly others = this.options.shards.flat().filter((node) => node !== this.self);

  override onStart(): void {
    this.saved = (this.storage.get('saved') as Saved | undefined) ?? this.saved;
    super.onStart();
    for (const node of this.others) this.watch(node, { kind: 'awaited' });
    this.sendHeartbeats();
  }

  protected override configuredMaster(): NodeId | null {
    const master = this.masterOf(this.shard);
    return master === this.self ? null : master;
  }

  override onRequest(command: Command): void {
    if (command.type === 'takeover') {
      if (this.role.kind === 'replica') this.claimSlots(this.shardSlots());
    } else if (command.type === 'get' || command.type === 'set') {
      if (this.link !== 'up') return this.output({ type: 'error', id: command.id, code: 'CLUSTERDOWN' });
      const redirection = this.redirection(command, this.slotOf(command.key));
      if (redirection === null) super.onRequest(command);
      else this.output(redirection);
    } else super.onRequest(command);
    this.advance();
  }

  override onMessage(from: NodeId, message: Message): void {
    if (message.type === 'heartbeat') this.onHeartbeat(from, message);
    else if (message.type === 'update') this.onClaim(message.claim);
    else if (message.type === 'fail' && message.node !== this.self) this.failed.add(message.node);
    else if (message.type === 'askFailover') this.onAskFailover(from, message);
    else if (message.type === 'vote') this.onVote(from, message.epoch);
    else super.onMessage(from, message);
    this.advance();
  }

  override onTimer(name: string): void {
    const [kind, subject] = parseTimer(name);
    if (kind === 'heartbeat') this.sendHeartbeats();
    else if (kind === 'silence') this.contacts.set(subject, { kind: 'silent' });
    else if (kind === 'report') this.reports.delete(subject);
    else if (kind === 'ballot') this.ballots.delete(Number(subject));
    else if (kind === 'rejoin') this.link = this.link === 'rejoining' ? 'up' : this.link;
    else if (kind === 'election') this.onElectionTimer();
    else super.onTimer(name);
    this.advance();
  }

  override get status(): ClusterStatus {
    const { currentEpoch, slots } = this.saved;
    return { ...super.status, currentEpoch, slots, failed: [...this.failed] };
  }

  /** The reply that turns a command away, or null if it is ours to execute. */
  protected redirection({ id }: CommandOf<'get' | 'set'>, slot: number): Reply | null {
    return this.owns(slot) ? null : { type: 'moved', id, slot, node: this.row(slot).owner };
  }

  /** Takes the steps that the latest event has made possible. */
  protected advance(): void {
    if (!this.mostMasters((it) => it === this.self || this.contacts.get(it)?.kind === 'heard')) this.link = 'isolated';
    else if (this.link === 'isolated') {
      this.link = 'rejoining';
      this.setTimer('rejoin', this.options.period);
    }
    for (const node of this.suspects()) {
      const agrees = (master: NodeId) => master === this.self || (this.reports.get(master) ?? []).includes(node);
      if (this.failed.has(node) || !this.mostMasters(agrees)) continue;
      this.failed.add(node);
      for (const other of this.others) this.send(other, { type: 'fail', node });
    }
    const { master, election } = this;
    if (master === null || this.replId === null || !this.failed.has(master)) {
      this.election = { kind: 'idle' };
    } else if (election.kind === 'idle' || election.master !== master) {
      this.enter({ kind: 'waiting', master, yielded: 0 }, (0.25 + this.random()) * this.options.period);
    }
  }

  // The table

  protected slotOf(key: string): number {
    return keySlot(key) % this.options.slots.length;
  }

  private row(slot: number): Owner {
    return this.saved.slots[slot]!;
  }

  protected owns(slot: number): boolean {
    return this.row(slot).owner === this.self;
  }

  private shardOf(node: NodeId): number {
    return this.options.shards.findIndex((members) => members.includes(node));
  }

  protected shardSlots(): number[] {
    return this.saved.slots.flatMap(({ owner }, slot) => (this.shardOf(owner) === this.shard ? [slot] : []));
  }

  protected masterOf(shard: number): NodeId {
    const rows = this.saved.slots.filter(({ owner }) => this.options.shards[shard]?.includes(owner));
    return rows.reduce((newest, row) => (row.epoch > newest.epoch ? row : newest)).owner;
  }

  private claimOf(owner: NodeId): Claim {
    const owned = this.saved.slots.flatMap((row, slot) => (row.owner === owner ? [slot] : []));
    const epoch = Math.max(...owned.map((slot) => this.row(slot).epoch));
    return { owner, epoch, slots: owned.filter((slot) => this.row(slot).epoch === epoch) };
  }

  private mostMasters(test: (master: NodeId) => boolean): boolean {
    const { shards } = this.options;
    return 2 * shards.filter((_, shard) => test(this.masterOf(shard))).length > shards.length;
  }

  /** The other members of our shard that are not flagged FAIL. */
  protected siblings(): NodeId[] {
    return this.others.filter((node) => this.shardOf(node) === this.shard && !this.failed.has(node));
  }

  private save(changes: Partial<Saved>): void {
    this.saved = { ...this.saved, ...changes };
    this.storage.set('saved', this.saved);
  }

  private raiseEpoch(epoch: number): void {
    if (epoch > this.saved.currentEpoch) this.save({ currentEpoch: epoch });
  }

  private merge({ owner, epoch, slots }: Claim): void {
    this.raiseEpoch(epoch);
    const won = slots.filter((slot) => this.row(slot).epoch < epoch);
    if (won.length === 0) return;
    this.save({ slots: this.saved.slots.map((row, slot) => (won.includes(slot) ? { owner, epoch } : row)) });
    // Any votes so far were for replacing a claim that is now out of date.
    if (this.election.kind === 'standing' && owner === this.master) this.election = { kind: 'idle' };
    this.follow(this.configuredMaster());
  }

  protected claimSlots(slots: number[], epoch = this.saved.currentEpoch + 1): void {
    this.merge({ owner: this.self, epoch, slots });
    this.sendHeartbeats();
  }

  // Gossip

  private watch(node: NodeId, contact: Contact): void {
    this.contacts.set(node, contact);
    this.setTimer(`silence:${node}`, this.options.nodeTimeout + this.options.period / 2);
  }

  private suspects(): NodeId[] {
    return this.others.filter((node) => this.contacts.get(node)?.kind === 'silent');
  }

  private sendHeartbeats(): void {
    const claim = this.claimOf(this.master ?? this.self);
    const news = { claim, currentEpoch: this.saved.currentEpoch, offset: this.offset, suspects: this.suspects() };
    for (const other of this.others) this.send(other, { type: 'heartbeat', ...news });
    this.setTimer('heartbeat', this.options.period);
  }

  private onHeartbeat(from: NodeId, { claim, currentEpoch, offset, suspects }: MessageOf<'heartbeat'>): void {
    this.watch(from, { kind: 'heard', offset });
    this.failed.delete(from);
    this.reports.set(from, suspects);
    if (suspects.length > 0) this.setTimer(`report:${from}`, 2 * this.options.nodeTimeout);
    this.raiseEpoch(currentEpoch);
    this.onClaim(claim);
    // Rows that still differ are newer or tied. Their owners may be dead, so we speak for them.
    const rows = claim.slots.map((slot) => this.row(slot));
    const rivals = rows.filter(({ owner, epoch }) => owner !== claim.owner || epoch > claim.epoch);
    for (const owner of new Set(rivals.map((row) => row.owner))) {
      this.send(from, { type: 'update', claim: this.claimOf(owner) });
    }
  }

  private onClaim(claim: Claim): void {
    this.merge(claim);
    if (this.master !== null || claim.owner === this.self || claim.epoch !== this.claimOf(this.self).epoch) return;
    // A collision is for the first node to resolve, but a contested slot cannot wait for one that has failed.
    const isFirst = this.nodes.indexOf(this.self) < this.nodes.indexOf(claim.owner);
    const isStuck = this.failed.has(claim.owner) && claim.slots.some((slot) => this.owns(slot));
    if (isFirst || isStuck) this.claimSlots(this.shardSlots());
  }

  // Elections

  private enter(election: Election, duration: number): void {
    this.election = election;
    this.setTimer('election', duration);
  }

  private rank(): number {
    const contacts = this.siblings().map((node) => this.contacts.get(node));
    return contacts.filter((contact) => contact?.kind === 'heard' && contact.offset > this.offset).length;
  }

  private onElectionTimer(): void {
    const { election } = this;
    if (election.kind !== 'waiting') this.election = { kind: 'idle' };
    else if (election.yielded >= this.rank()) this.stand(election.master);
    else this.enter({ ...election, yielded: election.yielded + 1 }, this.options.period);
  }

  private stand(master: NodeId): void {
    const epoch = this.saved.currentEpoch + 1;
    this.raiseEpoch(epoch);
    this.enter({ kind: 'standing', master, epoch, votes: new Set() }, 3 * this.options.nodeTimeout);
    for (const shard of this.options.shards.keys()) {
      this.send(this.masterOf(shard), { type: 'askFailover', epoch, claim: this.claimOf(master) });
    }
  }

  private onAskFailover(from: NodeId, { epoch, claim }: MessageOf<'askFailover'>): void {
    this.raiseEpoch(epoch);
    const shard = this.shardOf(from);
    if (this.master !== null || !this.failed.has(claim.owner) || this.ballots.has(shard)) return;
    if (epoch < this.saved.currentEpoch || epoch <= this.saved.votedEpoch) return;
    if (claim.slots.some((slot) => this.row(slot).epoch > claim.epoch)) return;
    this.save({ votedEpoch: epoch });
    this.send(from, { type: 'vote', epoch });
    // Give this candidate time to announce itself before we elect another in the same shard.
    this.ballots.add(shard);
    this.setTimer(`ballot:${shard}`, this.options.period);
  }

  private onVote(from: NodeId, epoch: number): void {
    if (this.election.kind !== 'standing' || epoch !== this.election.epoch) return;
    const { votes, master } = this.election;
    votes.add(from);
    if (2 * votes.size > this.options.shards.length) this.claimSlots(this.claimOf(master).slots, epoch);
  }
}
