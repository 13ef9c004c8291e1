/** Part C: the slot table, and the elections that change it. */
import { type Handler, type Moment, showMs as ms, type NodeId, NodeMonitor, ROUNDING, replyIn, Votes } from '#course';
import type { Claim, MessageOf, Owner } from '../../messages.ts';
import type { ClusterTypes } from '../protocol.ts';
import { majorityOf } from '../worlds/nodes.ts';
import { list, nameOf, showRole } from './common.ts';
import { mastersOf } from './failure-detection.ts';
import type { RuleId } from './statements.ts';

export class Tables {
  readonly votes = new Votes();
  /** The IDs that come from a master, as opposed to those that an empty replica may make up. */
  readonly replIds = new Set<string | null>();
  /** By node and slot: the newest row that the node has shown in any boot. */
  readonly shown = new Map<string, Moment & Owner>();
  /** By voter and shard: the last vote that it may have given. */
  readonly voted = new Map<string, Moment>();
}

interface Election extends Moment {
  readonly master: NodeId;
  readonly votes: Set<NodeId>;
}

/** Since its master was flagged FAIL, at least `rank` replicas have been ahead of it. */
type Outage = Moment & { rank: number };

const isSame = (a: Owner | undefined, b: Owner): boolean => a?.owner === b.owner && a.epoch === b.epoch;

export class SlotMonitor extends NodeMonitor<ClusterTypes, Tables, RuleId> {
  private readonly nodes = this.options.shards.flat();
  private readonly shard = this.options.shards[this.shardOf(this.self)] ?? [];
  private readonly majority = majorityOf(this.options.shards.length);
  private readonly siblings = new Map<NodeId, Moment & { readonly says: MessageOf<'heartbeat'> }>();
  /** By epoch. */
  private readonly elections = new Map<number, Election>();
  private asked: Moment | undefined;
  private outage: Outage | undefined;
  /** When the previous outage of the same master ended. */
  private lastOutage: Moment | undefined;
  private changed = this.now;
  private highestEpoch = 0;
  /** The epochs of other nodes' claims, and the slots that have been handed over to it. */
  private readonly takenEpochs = new Set<number>();
  private readonly handedOver = new Set<number>();

  private shardOf(node: NodeId): number {
    return this.options.shards.findIndex((it) => it.includes(node));
  }

  private showRow(row: Owner | undefined): string {
    return `${nameOf(row?.owner, this.self)} (epoch ${row?.epoch})`;
  }

  private showClaim({ owner, epoch }: Owner): string {
    return `${owner === this.self ? 'its own' : `${owner}'s`} claim (epoch ${epoch})`;
  }

  private showReplaced(claim: Owner, newer: Owner): string {
    return `it knows that ${this.showClaim(newer)} has replaced ${this.showClaim(claim)}`;
  }

  private showChange(slot: number, old: Owner, row: Owner): string {
    if (this.isBooting) return `booted with slot ${slot} assigned to ${this.showRow(row)}`;
    if (old.owner === row.owner) return `changed the epoch of slot ${slot} from ${old.epoch} to ${row.epoch}`;
    return `gave slot ${slot} to ${this.showRow(row)}`;
  }

  protected judge(handler: Handler<ClusterTypes>): void {
    const { from, message, sends } = handler;
    const { before, after } = this;
    // A handler may start an election that is due before it reads the message.
    const earlierEpoch = this.highestEpoch;
    if (after.master === null || after.offset > 0 || after.replId !== before.replId)
      this.shared.replIds.add(after.replId);
    if (message?.type === 'vote') this.elections.get(message.epoch)?.votes.add(from);
    if (message?.type === 'handOver') this.handedOver.add(message.slot);
    if (message?.type === 'heartbeat' || message?.type === 'update') this.judgeGossip(handler, message);
    if (this.isBooting || after !== before) this.judgeTable(handler);
    if (message?.type === 'askFailover') this.judgeVote(handler, message);
    const { outage } = this;
    this.noteOutage();
    this.periodic('election-in-time', 'heartbeat', this.nodes);
    for (const { to, message: sent } of sends) {
      if (sent.type === 'heartbeat') this.told.set(to, this.now);
      if (sent.type === 'askFailover' && !this.elections.has(sent.epoch))
        this.judgeStanding(sent, this.outage ?? outage, earlierEpoch);
      if (sent.type === 'vote') this.noteVote(to, sent.epoch);
      if ('claim' in sent) this.judgeClaim(sent);
    }
    this.judgeProgress(handler);
  }

  protected override interrupted({ from, message, sends }: Handler<ClusterTypes>): void {
    for (const { to, message: sent } of sends) {
      if (sent.type === 'vote') this.noteVote(to, sent.epoch);
      if ('claim' in sent) for (const slot of sent.claim.slots) this.show(slot, sent.claim);
    }
    if (message !== null && 'asked' in message) this.shared.replIds.add(message.replId);
    if (message?.type !== 'askFailover') return;
    this.shared.votes.use(this.self, message.epoch);
    this.shared.voted.set(`${this.self} ${this.shardOf(from)}`, this.now);
  }

  /** Returns the newest row that it has shown for this slot. */
  private show(slot: number, { owner, epoch }: Owner): Moment & Owner {
    const last = this.shared.shown.get(`${this.self} ${slot}`);
    const newest = last !== undefined && last.epoch >= epoch ? last : { ...this.now, owner, epoch };
    this.shared.shown.set(`${this.self} ${slot}`, newest);
    return newest;
  }

  /** A row of its table that has replaced this claim. */
  private newerThan({ epoch, slots }: Claim): Owner | undefined {
    return this.before.slots.find((row, slot) => row.epoch > epoch && slots.includes(slot));
  }

  private judgeGossip(handler: Handler<ClusterTypes>, message: MessageOf<'heartbeat' | 'update'>): void {
    const { claim } = message;
    if (claim.owner !== this.self) this.takenEpochs.add(claim.epoch);
    for (const slot of claim.slots)
      if ((this.after.slots[slot]?.epoch ?? -1) < claim.epoch)
        this.fail('claims-spread', `ignored the newer claim that assigns slot ${slot} to ${this.showRow(claim)}`);
    if (message.type === 'update') return;
    this.highestEpoch = Math.max(this.highestEpoch, message.currentEpoch);
    if (this.shard.includes(handler.from)) this.siblings.set(handler.from, { ...this.now, says: message });
    const newer = this.newerThan(claim);
    if (newer && (replyIn(handler, 'update')?.claim.epoch ?? -1) <= claim.epoch)
      this.fail(
        'claims-spread',
        `did not tell ${handler.from} of a newer claim, although ${this.showReplaced(claim, newer)}`,
      );
  }

  private judgeClaim(message: MessageOf<'heartbeat' | 'update' | 'askFailover'>): void {
    const { before, after } = this;
    const { claim, type } = message;
    for (const slot of claim.slots)
      if (!isSame(after.slots[slot], claim) && !isSame(before.slots[slot], claim))
        this.fail(
          'newest-claim-wins',
          `said that slot ${slot} belongs to ${this.showRow(claim)}, ` +
            `but its table names ${this.showRow(after.slots[slot])}`,
        );
    if (type === 'update' || after !== before) return;
    const omitsSlot = after.slots.some((row, slot) => isSame(row, claim) && !claim.slots.includes(slot));
    if (claim.owner !== (after.master ?? this.self) || omitsSlot)
      this.fail('claims-spread', `did not put the whole claim of its shard's master into its ${type}`);
    if (type !== 'heartbeat') return;
    const fail = (what: string) => this.fail('claims-spread', `sent a heartbeat with ${what}`);
    if (message.offset !== after.offset) fail(`offset ${message.offset}, but is at offset ${after.offset}`);
    else if (message.currentEpoch < this.highestEpoch)
      fail(`currentEpoch ${message.currentEpoch}, although it had received ${this.highestEpoch}`);
  }

  private judgeTable(handler: Handler<ClusterTypes>): void {
    const { before, after, nodes } = this;
    const claim = handler.message !== null && 'claim' in handler.message ? handler.message.claim : undefined;
    after.slots.forEach((row, slot) => {
      const old = before.slots[slot] ?? row;
      if (!this.isBooting && isSame(old, row)) return;
      const shown = this.show(slot, row);
      const fail = (why: string) => this.fail('newest-claim-wins', `${this.showChange(slot, old, row)}, ${why}`, shown);
      const losesTie = row.epoch === old.epoch && nodes.indexOf(row.owner) > nodes.indexOf(old.owner);
      if (row.epoch < shown.epoch || losesTie) fail(`although it had known of ${this.showClaim(shown)}`);
      if (this.isBooting) return;
      if (isSame(claim, row) && claim?.slots.includes(slot)) {
        this.exercised('newest-claim-wins');
        this.exercised('claims-spread');
      } else if (row.owner === this.self) this.judgeOwnClaim(handler, slot, old, row.epoch);
      else fail('although no claim that had just arrived said so');
      this.changed = this.now;
    });
    const master = mastersOf([this.shard], after.slots)[0];
    if ((after.master ?? this.self) !== master) {
      const who = master === this.self ? 'it' : master;
      this.fail('owner-serves', `is ${showRole(after.master)}, but its table makes ${who} the master of its shard`);
    }
    const left = after.slots.findIndex(({ owner }) => owner !== this.self && this.shard.includes(owner));
    if (this.isBooting && master === this.self && left >= 0)
      this.fail('claims-spread', `restarted as a master, but left slot ${left} with ${after.slots[left]?.owner}`);
  }

  private judgeOwnClaim({ request }: Handler<ClusterTypes>, slot: number, old: Owner, epoch: number): void {
    const { master } = this.before;
    const election = this.elections.get(epoch);
    const fail = (why: string) => this.fail('masters-elect', `claimed slot ${slot} in epoch ${epoch} ${why}`, election);
    if (!this.shard.includes(old.owner) && !this.handedOver.has(slot))
      fail(`from ${old.owner}, which is in another shard`);
    else if (master === null || request?.type === 'takeover') {
      const hasReason = request?.type === 'takeover' || this.takenEpochs.has(old.epoch) || this.handedOver.size > 0;
      if (hasReason) this.judgeNewEpoch(epoch, this.highestEpoch);
      else fail(`although nobody shared its epoch ${old.epoch}`);
    } else if (election === undefined) fail('without having stood in that epoch since it booted');
    else if (election.votes.size < this.majority)
      fail(`with the votes of ${list(election.votes)}, but it needs ${this.majority}`);
    else if (election.master !== master) fail(`from ${master}, but the votes were for replacing ${election.master}`);
    else {
      this.exercised('masters-elect');
      this.exercised('election-in-time');
    }
  }

  /** `heard`: the highest `currentEpoch` in the heartbeats that it had read. */
  private judgeNewEpoch(epoch: number, heard: number): void {
    const known = Math.max(heard, ...this.before.slots.map((it) => it.epoch));
    if (epoch <= known) this.fail('claims-spread', `chose ${epoch} as a new epoch, although it knew of epoch ${known}`);
  }

  private noteVote(to: NodeId, epoch: number): void {
    const first = this.shared.votes.give(this.self, epoch, to, this.now);
    if (first) this.fail('masters-elect', `voted for both ${first.candidate} and ${to} in epoch ${epoch}`, first);
    this.shared.voted.set(`${this.self} ${this.shardOf(to)}`, this.now);
  }

  /** Why it must not vote for the candidate with this claim, if there is a reason. */
  private objectionTo(claim: Claim): string | undefined {
    const { before, after } = this;
    if (before.master !== null) return 'it is a replica';
    const isFlagged = before.failed.includes(claim.owner) || after.failed.includes(claim.owner);
    if (!isFlagged) return `it has not flagged ${nameOf(claim.owner, this.self)} FAIL`;
    const newer = this.newerThan(claim);
    return newer && this.showReplaced(claim, newer);
  }

  private judgeVote(handler: Handler<ClusterTypes>, { epoch, claim }: MessageOf<'askFailover'>): void {
    const vote = replyIn(handler, 'vote');
    const objection = this.objectionTo(claim);
    if (vote !== undefined) {
      const fail = (why: string) => this.fail('masters-elect', `voted for ${handler.from}, although ${why}`);
      if (objection !== undefined) fail(objection);
      else if (vote.epoch !== epoch) fail(`the request was not for epoch ${vote.epoch}`);
      return;
    }
    // A refusal is wrong only if no design could have a reason for it.
    const isEpochUsed =
      epoch < this.before.currentEpoch || !this.shared.votes.isFree(this.self, epoch) || this.elections.has(epoch);
    if (objection !== undefined || isEpochUsed) return;
    const isRested = !this.isValid(
      this.shared.voted.get(`${this.self} ${this.shardOf(handler.from)}`),
      2 * this.options.nodeTimeout + this.periods(1),
    );
    // The same handler may have changed its flags or its table, before or after it decided.
    const isEligible = [this.before, this.after].every(
      ({ failed, slots }) =>
        failed.includes(claim.owner) &&
        !failed.includes(handler.from) &&
        claim.slots.every((slot) => isSame(slots[slot], claim)),
    );
    if (isRested && isEligible)
      this.fail('election-in-time', `had no reason to refuse ${handler.from} its vote in epoch ${epoch}`);
  }

  private noteOutage(): void {
    const { master, failed, offset } = this.after;
    const isOut = master !== null && failed.includes(master);
    if (master !== this.before.master) {
      this.outage = undefined;
      this.lastOutage = undefined;
    } else if (this.outage && !isOut) {
      this.outage = undefined;
      this.lastOutage = this.now;
    }
    if (!isOut) return;
    const ahead = [...this.siblings].filter(
      ([node, it]) =>
        !failed.includes(node) &&
        it.says.claim.owner === master &&
        it.says.offset > offset &&
        this.age(it) < this.options.nodeTimeout,
    );
    // As in Redis, a timer from a recent outage may still be running.
    const isRecent = this.age(this.lastOutage) <= 4 * this.options.nodeTimeout + this.periods(this.shard.length + 1);
    this.outage ??= { ...this.now, rank: isRecent || this.before.failed.includes(master) ? 0 : Infinity };
    this.outage.rank = Math.min(this.outage.rank, ahead.length);
  }

  /** The same handler may have changed its master, before or after it stood. */
  private judgeStanding({ epoch, claim }: MessageOf<'askFailover'>, outage: Outage | undefined, heard: number): void {
    this.elections.set(epoch, { ...this.now, master: claim.owner, votes: new Set() });
    this.asked = this.now;
    this.judgeNewEpoch(epoch, heard);
    this.exercised('best-stands-first');
    if (!this.shared.replIds.has(this.after.replId))
      this.fail('masters-elect', 'asked for votes, although it has copied nothing since its boot', this.boot);
    if (outage === undefined) {
      const why = this.before.master === null ? 'it was a master' : 'its master is not flagged FAIL';
      this.fail('best-stands-first', `asked for votes, although ${why}`);
    } else if (this.age(outage) < outage.rank * this.options.period - ROUNDING)
      this.fail(
        'best-stands-first',
        `stood only ${ms(this.age(outage))} after it had flagged its master FAIL, ` +
          `although its rank was at least ${outage.rank}`,
        outage,
      );
  }

  private judgeProgress({ request }: Handler<ClusterTypes>): void {
    const { outage, after, options } = this;
    if (request?.type === 'takeover' && after.master !== null) this.fail('claims-spread', 'ignored a takeover');
    const isWaiting =
      outage !== undefined &&
      this.changed !== this.now &&
      this.shared.replIds.has(this.after.replId) &&
      this.age(this.asked) > 4 * options.nodeTimeout;
    this.deadline(
      'election-in-time',
      isWaiting,
      this.periods(this.shard.length + 1),
      'ask for votes, although its master was flagged FAIL',
    );
    const election = outage && this.elections.get(after.currentEpoch);
    const isOpen =
      !!election && election.at > Math.max(outage.at, this.changed.at) && this.age(election) < options.nodeTimeout;
    const hasWon =
      isOpen &&
      mastersOf(options.shards, after.slots).filter((it) => election.votes.has(it) && !after.failed.includes(it))
        .length >= this.majority;
    this.deadline('election-in-time', hasWon, this.periods(1), 'take over, although a majority had voted for it');
  }
}
