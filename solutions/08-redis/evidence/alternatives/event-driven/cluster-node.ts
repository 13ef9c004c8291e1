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
import { keySlot, Server } from './server.ts';

export { keySlot };

/** Part C. Storage: the key `epoch` (always written first), a key for each vote, and a journal of adopted claims. */
export class ClusterNode extends Server<ClusterOptions> {
  protected shardOf = (node: NodeId) => this.options.shards.findIndex((members) => members.includes(node));
  private precedes = (x: NodeId, y: NodeId) => this.nodes.indexOf(x) < this.nodes.indexOf(y);
  private isMajority = (count: number) => 2 * count > this.options.shards.length;
  protected table: Owner[] = [...this.options.slots];
  protected shard = this.shardOf(this.self);
  protected failed = new Map<NodeId, number>();
  private currentEpoch = 0;
  private bootedAt = 0;
  private heardAt = new Map<NodeId, number>();
  private gossip = new Map<NodeId, { at: number; beat: MessageOf<'heartbeat'> }>();
  private silent = new Set<NodeId>();
  /** The nodes about which we have sent `fail` in this period. */
  private denounced = new Set<NodeId>();
  private election: { epoch: number; against: Claim; votes: Set<NodeId> } | undefined;
  private retryAt = -Infinity;
  private halves = 0;
  /** One round trip after it has rejoined. */
  private servesAt = Infinity;

  override onStart(): void {
    const journal = this.storage.log('claims');
    for (let i = journal.first; i <= journal.length; i++) this.enter(journal.read(i) as Claim);
    this.currentEpoch = Math.max(
      (this.storage.get('epoch') as number | undefined) ?? 0,
      ...this.options.slots.map(({ epoch }) => epoch),
    );
    this.bootedAt = this.now();
    super.onStart();
    this.onTimer('cluster/half');
  }

  protected override configuredMaster(): NodeId | null {
    const master = this.masterOf(this.shard);
    return master === this.self ? null : master;
  }

  protected slotOf(key: string): number {
    return keySlot(key) % this.table.length;
  }

  private beats(x: Owner, y: Owner): boolean {
    return x.epoch > y.epoch || (x.epoch === y.epoch && this.precedes(x.owner, y.owner));
  }

  private topRow(shard: number): Owner {
    const members = this.options.shards[shard]!;
    let top: Owner | undefined;
    for (const row of this.table) if (members.includes(row.owner) && (!top || this.beats(row, top))) top = row;
    return top ?? { owner: members[0]!, epoch: 0 };
  }

  protected masterOf(shard: number): NodeId {
    return this.topRow(shard).owner;
  }

  private slotsWhere(test: (row: Owner) => boolean): number[] {
    return this.table.flatMap((row, slot) => (test(row) ? [slot] : []));
  }

  private claimOf({ owner, epoch }: Owner): Claim {
    return { owner, epoch, slots: this.slotsWhere((row) => row.owner === owner && row.epoch === epoch) };
  }

  private raise(epoch: number): void {
    if (epoch <= this.currentEpoch) return;
    this.storage.set('epoch', epoch);
    this.currentEpoch = epoch;
  }

  private enter({ owner, epoch, slots }: Claim): void {
    for (const slot of slots) this.table[slot] = { owner, epoch };
  }

  private merge(claim: Claim): void {
    const { owner, epoch } = claim;
    const slots = claim.slots.filter((slot) => slot < this.table.length && this.beats(claim, this.table[slot]!));
    if (slots.length === 0) return;
    const before = this.topRow(this.shard);
    this.storage.log('claims').append({ owner, epoch, slots });
    this.enter({ owner, epoch, slots });
    const after = this.topRow(this.shard);
    if (before.owner === after.owner && before.epoch === after.epoch) return;
    this.election = undefined;
    this.retryAt = -Infinity;
    this.follow(this.configuredMaster());
    this.heartbeat();
  }

  private seize(epoch: number, extra: number[]): void {
    const own = this.slotsWhere((row) => this.shardOf(row.owner) === this.shard && row.epoch < epoch);
    this.merge({ owner: this.self, epoch, slots: [...new Set([...own, ...extra])] });
  }

  protected claimAnew(extra: number[] = []): void {
    this.raise(this.currentEpoch + 1);
    this.seize(this.currentEpoch, extra);
  }

  private silenceEnds(node: NodeId): number {
    return (this.gossip.get(node)?.at ?? this.bootedAt) + this.options.nodeTimeout + this.options.period / 100;
  }

  private heartbeat(): void {
    const suspects = this.peers.filter((id) => this.failed.has(id) || this.now() >= this.silenceEnds(id));
    const claim = this.claimOf(this.topRow(this.shard));
    this.broadcast({ type: 'heartbeat', claim, currentEpoch: this.currentEpoch, offset: this.offset, suspects });
  }

  override onRequest(command: Command): void {
    if (command.type === 'takeover') {
      if (this.master !== null) this.claimAnew();
    } else if (command.type === 'get' || command.type === 'set') this.route(command);
    else super.onRequest(command);
    this.advance();
  }

  private route(command: CommandOf<'get' | 'set'>): void {
    const { id } = command;
    const slot = this.slotOf(command.key);
    if (!this.accepts(slot, command)) return this.output({ type: 'moved', id, slot, node: this.table[slot]!.owner });
    if (this.isConnected() && this.now() >= this.servesAt) this.execute(slot, command);
    else this.output({ type: 'error', id, code: 'CLUSTERDOWN' });
  }

  private isConnected(): boolean {
    const since = this.now() - this.options.nodeTimeout - 1.99 * this.options.period;
    const heard = (node: NodeId) => node === this.self || (this.heardAt.get(node) ?? -Infinity) > since;
    return this.isMajority(this.options.shards.filter((_, shard) => heard(this.masterOf(shard))).length);
  }

  protected accepts(slot: number, _command: CommandOf<'get' | 'set'>): boolean {
    return this.table[slot]!.owner === this.self;
  }

  protected execute(_slot: number, command: CommandOf<'get' | 'set'>): void {
    super.onRequest(command);
  }

  override onMessage(from: NodeId, message: Message): void {
    this.heardAt.set(from, this.now());
    this.receive(from, message);
    this.advance();
  }

  protected receive(from: NodeId, message: Message): void {
    switch (message.type) {
      case 'heartbeat': {
        const { claim } = message;
        this.gossip.set(from, { at: this.now(), beat: message });
        this.failed.delete(from);
        this.silent.delete(from);
        this.denounced.delete(from);
        this.raise(Math.max(message.currentEpoch, claim.epoch));
        this.learn(claim);
        const newer = new Map<string, Owner>();
        for (const row of claim.slots.map((slot) => this.table[slot])) {
          if (row && row.epoch > claim.epoch) newer.set(`${row.epoch}/${row.owner}`, row);
        }
        for (const row of newer.values()) this.send(from, { type: 'update', claim: this.claimOf(row) });
        return;
      }
      case 'update':
        this.raise(message.claim.epoch);
        return this.learn(message.claim);
      case 'fail':
        if (message.node !== this.self && !this.failed.has(message.node)) this.failed.set(message.node, this.now());
        return;
      case 'askFailover':
        return this.vote(from, message);
      case 'vote':
        if (message.epoch !== this.election?.epoch) return;
        this.election.votes.add(from);
        if (this.isMajority(this.election.votes.size)) this.seize(message.epoch, []);
        return;
      default:
        super.onMessage(from, message);
    }
  }

  private learn(claim: Claim): void {
    this.merge(claim);
    if (this.master === null && claim.epoch === this.topRow(this.shard).epoch && this.precedes(this.self, claim.owner))
      this.claimAnew();
  }

  private vote(candidate: NodeId, { epoch, claim }: MessageOf<'askFailover'>): void {
    this.raise(epoch);
    if (this.master !== null || !this.failed.has(claim.owner)) return;
    if (claim.slots.some((slot) => (this.table[slot]?.epoch ?? 0) > claim.epoch)) return;
    const earlier = this.storage.get(`vote/${epoch}`);
    if (earlier === undefined) this.storage.set(`vote/${epoch}`, candidate);
    else if (earlier !== candidate) return;
    this.send(candidate, { type: 'vote', epoch });
  }

  private canvass(): void {
    if (!this.election || !this.failed.has(this.election.against.owner)) return;
    const { epoch, against, votes } = this.election;
    const claim = this.claimOf(against);
    for (const shard of this.options.shards.keys()) {
      const to = this.masterOf(shard);
      if (!votes.has(to)) this.send(to, { type: 'askFailover', epoch, claim });
    }
  }

  override onTimer(name: string): void {
    if (name === 'cluster/half') {
      this.setTimer(name, this.options.period / 2);
      if (this.halves++ % 2 === 0) {
        this.heartbeat();
        this.denounced.clear();
      }
      this.canvass();
      this.resend();
    } else if (name !== 'cluster/alarm') super.onTimer(name);
    this.advance();
  }

  /** Called every P/2. */
  protected resend(): void {}

  private reported(suspect: NodeId): boolean {
    const { nodeTimeout, period } = this.options;
    const shards = new Set(this.master === null ? [this.shard] : []);
    for (const [from, { at, beat }] of this.gossip) {
      if (this.now() - at >= 2 * nodeTimeout + 0.99 * period || !beat.suspects.includes(suspect)) continue;
      const shard = this.shardOf(from);
      if (shard >= 0 && (beat.claim.owner === from || this.masterOf(shard) === from)) shards.add(shard);
    }
    return this.isMajority(shards.size);
  }

  /** Takes every step that is possible now, and sets an alarm for the next. */
  protected advance(): void {
    const { nodeTimeout, period, shards } = this.options;
    const now = this.now();
    let next = Infinity;
    let news = false;
    for (const node of this.peers) {
      if (now < this.silenceEnds(node)) {
        next = Math.min(next, this.silenceEnds(node));
        continue;
      }
      news ||= !this.silent.has(node);
      this.silent.add(node);
      if (this.denounced.has(node) || !this.reported(node)) continue;
      if (!this.failed.has(node)) this.failed.set(node, now);
      this.denounced.add(node);
      this.broadcast({ type: 'fail', node });
    }
    if (!this.isConnected()) this.servesAt = Infinity;
    else if (this.servesAt === Infinity) {
      this.servesAt = now + period / 10;
      news = true;
    }
    if (news) this.heartbeat();

    const flaggedAt = this.master === null ? undefined : this.failed.get(this.master);
    if (flaggedAt !== undefined && this.replId !== null) {
      const rank = shards[this.shard]!.filter((id) => {
        const last = this.gossip.get(id);
        return (
          last && !this.failed.has(id) && now - last.at <= nodeTimeout + period / 100 && last.beat.offset > this.offset
        );
      }).length;
      if (now >= Math.max(this.retryAt, flaggedAt + 1.01 * rank * period)) {
        this.raise(this.currentEpoch + 1);
        this.election = { epoch: this.currentEpoch, against: this.claimOf(this.topRow(this.shard)), votes: new Set() };
        this.retryAt = now + nodeTimeout + (0.01 + this.random()) * period;
        this.canvass();
      }
      next = Math.min(next, Math.max(this.retryAt, flaggedAt + 1.01 * rank * period));
    }
    // The next half period looks again, so only nearer deadlines need an alarm.
    if (next - now <= period / 2) this.setTimer('cluster/alarm', Math.max(1, Math.ceil(next - now)));
  }

  override get status(): ClusterStatus {
    return {
      ...super.status,
      currentEpoch: this.currentEpoch,
      slots: [...this.table],
      failed: [...this.failed.keys()],
    };
  }
}
