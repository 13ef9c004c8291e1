/** Part C: the slot table, and the elections that change it. */
import {
  type Description,
  type HandlerEvidence,
  type Millis,
  type Moment,
  type MonitoredHandler,
  showMs as ms,
  type NodeId,
  NodeMonitor,
  ROUNDING,
  type Subject,
  sentIn,
  Votes,
  violationKind,
} from '#course';
import type { Claim, MessageOf, Owner } from '../../messages.ts';
import type { ClusterTypes } from '../protocol.ts';
import { majorityOf } from '../worlds/nodes.ts';
import { list, nameOf, showRole } from './common.ts';
import { fallsSilent, hadTime, type Late, unsent, votesTwice, wrongSend, wrongStatus } from './evidence.ts';
import { mastersOf } from './failure-detection.ts';
import type { Finding } from './ids.ts';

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

type Send = MonitoredHandler<ClusterTypes>['sends'][number];

const HEARTBEAT = ['heartbeat'];

/** These three are for a sentence about `node`. */
const showRow = (row: Owner | undefined, node: NodeId) => `${nameOf(row?.owner, node)} (epoch ${row?.epoch})`;
const showClaim = ({ owner, epoch }: Owner, node: NodeId) =>
  `${owner === node ? 'its own' : `${owner}'s`} claim (epoch ${epoch})`;
const showReplaced = (claim: Owner, newer: Owner, node: NodeId) =>
  `it knows that ${showClaim(newer, node)} has replaced ${showClaim(claim, node)}`;

/** A new row in the node's table. `old` is undefined at a boot. */
type Change = { node: NodeId; slot: number; old: Owner | undefined; row: Owner };
type OwnClaim = { node: NodeId; slot: number; epoch: number };

function showChange({ node, slot, old, row }: Change): string {
  if (old === undefined) return `${node} booted with slot ${slot} assigned to ${showRow(row, node)}`;
  if (old.owner === row.owner) return `${node} changed the epoch of slot ${slot} from ${old.epoch} to ${row.epoch}`;
  return `${node} gave slot ${slot} to ${showRow(row, node)}`;
}

const showOwnClaim = ({ node, slot, epoch }: OwnClaim) => `${node} claimed slot ${slot} in epoch ${epoch}`;

export const takesOlderRow = violationKind(
  (it: Change & { known: Owner }) => `${showChange(it)}, although it had known of ${showClaim(it.known, it.node)}.`,
);
export const takesUnclaimedRow = violationKind(
  (it: Change) => `${showChange(it)}, although no claim that had just arrived said so.`,
);
export const ignoresClaim = violationKind(
  ({ node, slot, claim }: { node: NodeId; slot: number; claim: Owner }) =>
    `${node} ignored the newer claim that assigns slot ${slot} to ${showRow(claim, node)}.`,
);
export const withholdsUpdate = violationKind(
  ({ node, to, claim, newer }: { node: NodeId; to: NodeId; claim: Owner; newer: Owner }) =>
    `${node} did not tell ${to} of a newer claim, although ${showReplaced(claim, newer, node)}.`,
);
export const hasWrongRole = violationKind(
  ({ node, follows, master }: { node: NodeId; follows: NodeId | null; master: NodeId | undefined }) =>
    `${node} is ${showRole(follows)}, but its table makes ${master === node ? 'it' : master} the master of its shard.`,
);
export const bootsWithPartOfClaim = violationKind(
  ({ node, slot, owner }: { node: NodeId; slot: number; owner: NodeId | undefined }) =>
    `${node} restarted as a master, but left slot ${slot} with ${owner}.`,
);
export const choosesOldEpoch = violationKind(
  ({ node, epoch, known }: { node: NodeId; epoch: number; known: number }) =>
    `${node} chose ${epoch} as a new epoch, although it knew of epoch ${known}.`,
);
export const claimsWithoutStanding = violationKind(
  (it: OwnClaim) => `${showOwnClaim(it)} without having stood in that epoch since it booted.`,
);
export const claimsWithoutVotes = violationKind(
  (it: OwnClaim & { voters: NodeId[]; needed: number }) =>
    `${showOwnClaim(it)} with the votes of ${list(it.voters)}, but it needs ${it.needed}.`,
);
export const replacesOtherMaster = violationKind(
  (it: OwnClaim & { master: NodeId; votedOut: NodeId }) =>
    `${showOwnClaim(it)} from ${it.master}, but the votes were for replacing ${it.votedOut}.`,
);
export const standsUnsynchronised = violationKind(
  ({ node }: { node: NodeId }) => `${node} asked for votes, although it has copied nothing since its boot.`,
);
export const standsBeforeItsTurn = violationKind(
  ({ node, waited, rank }: { node: NodeId; waited: Millis; rank: number }) =>
    `${node} stood only ${ms(waited)} after it had flagged its master FAIL, although its rank was at least ${rank}.`,
);
export const doesNotStand = violationKind(
  (it: Late) => `${hadTime(it)}, but did not ask for votes, although its master was flagged FAIL.`,
);
export const doesNotTakeOver = violationKind(
  (it: Late) => `${hadTime(it)}, but did not take over, although a majority had voted for it.`,
);

export class SlotMonitor extends NodeMonitor<ClusterTypes, Tables, Finding> {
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

  protected judge(handler: MonitoredHandler<ClusterTypes>): void {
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
    this.periodic('election-in-time', HEARTBEAT, this.nodes, fallsSilent);
    for (const send of sends) {
      const { to, message: sent } = send;
      if (sent.type === 'heartbeat') this.told.set(to, this.now);
      if (sent.type === 'askFailover' && !this.elections.has(sent.epoch))
        this.judgeStanding(send, sent, this.outage ?? outage, earlierEpoch);
      if (sent.type === 'vote') this.noteVote(send, sent.epoch);
      if ('claim' in sent) this.judgeClaim(send, sent);
    }
    this.judgeProgress(handler);
  }

  protected override interrupted({ from, message, sends }: MonitoredHandler<ClusterTypes>): void {
    for (const send of sends) {
      const sent = send.message;
      if (sent.type === 'vote') this.noteVote(send, sent.epoch);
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

  private judgeGossip(handler: MonitoredHandler<ClusterTypes>, message: MessageOf<'heartbeat' | 'update'>): void {
    const node = this.self;
    const { claim } = message;
    if (claim.owner !== this.self) this.takenEpochs.add(claim.epoch);
    for (const slot of claim.slots)
      if ((this.after.slots[slot]?.epoch ?? -1) < claim.epoch)
        this.fail(
          'claims-spread',
          wrongStatus(['slots', slot, 'epoch'], { atLeast: claim.epoch }),
          ignoresClaim({ node, slot, claim }),
        );
    if (message.type === 'update') return;
    this.highestEpoch = Math.max(this.highestEpoch, message.currentEpoch);
    if (this.shard.includes(handler.from)) this.siblings.set(handler.from, { ...this.now, says: message });
    const newer = this.newerThan(claim);
    if (newer && (sentIn(handler, 'update', handler.from)?.claim.epoch ?? -1) <= claim.epoch)
      this.fail(
        'claims-spread',
        unsent({ type: 'update' }, [handler.from]),
        withholdsUpdate({ node, to: handler.from, claim, newer }),
      );
  }

  private judgeClaim(send: Send, message: MessageOf<'heartbeat' | 'update' | 'askFailover'>): void {
    const { self, before, after, highestEpoch } = this;
    const { claim, type } = message;
    for (const slot of claim.slots) {
      const row = after.slots[slot];
      if (isSame(row, claim) || isSame(before.slots[slot], claim)) continue;
      this.fail(
        'newest-claim-wins/claim',
        row?.owner === claim.owner
          ? wrongSend(send, ['claim', 'epoch'], { is: row.epoch })
          : wrongSend(send, ['claim', 'slots', claim.slots.indexOf(slot)]),
        `${self} said that slot ${slot} belongs to ${showRow(claim, self)}, but its table names ${showRow(row, self)}.`,
      );
    }
    if (type === 'update' || after !== before) return;
    const master = after.master ?? self;
    const omitsSlot = after.slots.some((row, slot) => isSame(row, claim) && !claim.slots.includes(slot));
    if (claim.owner !== master || omitsSlot)
      this.fail(
        'claims-spread',
        claim.owner === master
          ? wrongSend(send, ['claim', 'slots'])
          : wrongSend(send, ['claim', 'owner'], { is: master }),
        `${self} did not put the whole claim of its shard's master into its ${type}.`,
      );
    if (type !== 'heartbeat') return;
    if (message.offset !== after.offset)
      this.fail(
        'claims-spread',
        wrongSend(send, ['offset'], { is: after.offset }),
        `${self} sent a heartbeat with offset ${message.offset}, but is at offset ${after.offset}.`,
      );
    else if (message.currentEpoch < highestEpoch)
      this.fail(
        'claims-spread',
        wrongSend(send, ['currentEpoch'], { atLeast: highestEpoch }),
        `${self} sent a heartbeat with currentEpoch ${message.currentEpoch}, although it had received ${highestEpoch}.`,
      );
  }

  private judgeTable(handler: MonitoredHandler<ClusterTypes>): void {
    const { self: node, before, after, nodes } = this;
    const claim = handler.message !== null && 'claim' in handler.message ? handler.message.claim : undefined;
    after.slots.forEach((row, slot) => {
      const old = before.slots[slot] ?? row;
      if (!this.isBooting && isSame(old, row)) return;
      const shown = this.show(slot, row);
      const change = { node, slot, old: this.isBooting ? undefined : old, row };
      const losesTie = row.epoch === old.epoch && nodes.indexOf(row.owner) > nodes.indexOf(old.owner);
      if (row.epoch < shown.epoch || losesTie) {
        const evidence = losesTie
          ? wrongStatus(['slots', slot, 'owner'], { is: old.owner })
          : wrongStatus(['slots', slot, 'epoch'], { atLeast: shown.epoch });
        const description = takesOlderRow({ ...change, known: shown });
        this.fail('newest-claim-wins', { ...evidence, effects: this.undoneWrites(shown) }, description, shown);
      }
      if (this.isBooting) return;
      if (isSame(claim, row) && claim?.slots.includes(slot)) {
        this.exercised('newest-claim-wins');
        this.exercised('claims-spread');
      } else if (row.owner === this.self) this.judgeOwnClaim(handler, slot, old, row.epoch);
      else this.fail('newest-claim-wins', wrongStatus(['slots', slot], { is: old }), takesUnclaimedRow(change), shown);
      this.changed = this.now;
    });
    const master = mastersOf([this.shard], after.slots)[0];
    if ((after.master ?? node) !== master)
      this.fail(
        'owner-serves',
        wrongStatus(['master'], { is: master === node ? null : master }),
        hasWrongRole({ node, follows: after.master, master }),
      );
    const left = after.slots.findIndex(({ owner }) => owner !== this.self && this.shard.includes(owner));
    if (this.isBooting && master === this.self && left >= 0)
      this.fail(
        'claims-spread',
        wrongStatus(['slots', left, 'owner'], { is: node }),
        bootsWithPartOfClaim({ node, slot: left, owner: after.slots[left]?.owner }),
      );
  }

  private judgeOwnClaim({ request }: MonitoredHandler<ClusterTypes>, slot: number, old: Owner, epoch: number): void {
    const { master } = this.before;
    const election = this.elections.get(epoch);
    const claim = { node: this.self, slot, epoch };
    const fail = (description: Description, evidence = wrongStatus(['slots', slot], { is: old })) =>
      this.fail('masters-elect', evidence, description, election);
    if (!this.shard.includes(old.owner) && !this.handedOver.has(slot))
      fail(`${showOwnClaim(claim)} from ${old.owner}, which is in another shard.`);
    else if (master === null || request?.type === 'takeover') {
      const hasReason = request?.type === 'takeover' || this.takenEpochs.has(old.epoch) || this.handedOver.size > 0;
      if (hasReason)
        this.judgeNewEpoch(epoch, this.highestEpoch, (above) => wrongStatus(['slots', slot, 'epoch'], { above }));
      else fail(`${showOwnClaim(claim)} although nobody shared its epoch ${old.epoch}.`);
    } else if (election === undefined)
      // If it has stood in another epoch, it may be right to take the slot.
      fail(claimsWithoutStanding(claim), this.asked && wrongStatus(['slots', slot, 'epoch']));
    else if (election.votes.size < this.majority)
      fail(claimsWithoutVotes({ ...claim, voters: [...election.votes], needed: this.majority }));
    else if (election.master !== master) fail(replacesOtherMaster({ ...claim, master, votedOut: election.master }));
    else {
      this.exercised('masters-elect');
      this.exercised('election-in-time');
    }
  }

  /** `heard`: the highest `currentEpoch` in the heartbeats that it had read. `tooLow` says where `epoch` shows. */
  private judgeNewEpoch(epoch: number, heard: number, tooLow: (known: number) => HandlerEvidence): void {
    const known = Math.max(heard, ...this.before.slots.map((it) => it.epoch));
    if (epoch <= known) this.fail('claims-spread', tooLow(known), choosesOldEpoch({ node: this.self, epoch, known }));
  }

  private noteVote(vote: Send, epoch: number): void {
    const { to } = vote;
    const first = this.shared.votes.give(this.self, epoch, { ...this.now, candidate: to, sent: vote.ref });
    if (first) {
      const evidence = { ...wrongSend(vote), effects: [first.sent, ...this.undoneWrites(first)] };
      this.fail(
        'masters-elect/voting',
        evidence,
        votesTwice({ node: this.self, epoch, candidates: [first.candidate, to] }),
        first,
      );
    }
    this.shared.voted.set(`${this.self} ${this.shardOf(to)}`, this.now);
  }

  /** Why it must not vote for the candidate with this claim, if there is a reason. */
  private objectionTo(claim: Claim): string | undefined {
    const { before, after } = this;
    if (before.master !== null) return 'it is a replica';
    const isFlagged = before.failed.includes(claim.owner) || after.failed.includes(claim.owner);
    if (!isFlagged) return `it has not flagged ${nameOf(claim.owner, this.self)} FAIL`;
    const newer = this.newerThan(claim);
    return newer && showReplaced(claim, newer, this.self);
  }

  private judgeVote(handler: MonitoredHandler<ClusterTypes>, { epoch, claim }: MessageOf<'askFailover'>): void {
    const vote = sentIn(handler, 'vote', handler.from);
    const objection = this.objectionTo(claim);
    if (vote !== undefined) {
      const fail = (why: string, field?: Pick<Subject, 'path' | 'expected'>) =>
        this.fail(
          'masters-elect/voting',
          { subject: { kind: 'send', matching: vote, ...field } },
          `${this.self} voted for ${handler.from}, although ${why}.`,
        );
      if (objection !== undefined) fail(objection);
      else if (vote.epoch !== epoch)
        fail(`the request was not for epoch ${vote.epoch}`, { path: ['epoch'], expected: { is: epoch } });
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
      this.fail(
        'election-in-time',
        unsent({ type: 'vote', epoch }, [handler.from]),
        `${this.self} had no reason to refuse ${handler.from} its vote in epoch ${epoch}.`,
      );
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
  private judgeStanding(
    request: Send,
    { epoch, claim }: MessageOf<'askFailover'>,
    outage: Outage | undefined,
    heard: number,
  ): void {
    const node = this.self;
    this.elections.set(epoch, { ...this.now, master: claim.owner, votes: new Set() });
    this.asked = this.now;
    this.judgeNewEpoch(epoch, heard, (above) => wrongSend(request, ['epoch'], { above }));
    this.exercised('best-stands-first');
    if (!this.shared.replIds.has(this.after.replId))
      this.fail('masters-elect/voting', wrongSend(request), standsUnsynchronised({ node }), this.boot);
    if (outage === undefined) {
      const why = this.before.master === null ? 'it was a master' : 'its master is not flagged FAIL';
      this.fail('best-stands-first', wrongSend(request), `${node} asked for votes, although ${why}.`);
    } else if (this.age(outage) < outage.rank * this.options.period - ROUNDING)
      this.fail(
        'best-stands-first',
        wrongSend(request),
        standsBeforeItsTurn({ node, waited: this.age(outage), rank: outage.rank }),
        outage,
      );
  }

  private judgeProgress({ request }: MonitoredHandler<ClusterTypes>): void {
    const { self: node, outage, after, options } = this;
    if (request?.type === 'takeover' && after.master !== null)
      this.fail('claims-spread', wrongStatus(['master'], { is: null }), `${node} ignored a takeover.`);
    const isWaiting =
      outage !== undefined &&
      this.changed !== this.now &&
      this.shared.replIds.has(this.after.replId) &&
      this.age(this.asked) > 4 * options.nodeTimeout;
    this.deadline('election-in-time', 'stand', isWaiting, this.periods(this.shard.length + 1), (waited) => ({
      must: 'ask for votes',
      ...unsent(
        { type: 'askFailover', claim: { owner: after.master } },
        mastersOf(options.shards, after.slots).filter((it) => it !== after.master),
      ),
      description: doesNotStand({ node, waited }),
    }));
    const election = outage && this.elections.get(after.currentEpoch);
    const isOpen =
      !!election && election.at > Math.max(outage.at, this.changed.at) && this.age(election) < options.nodeTimeout;
    const hasWon =
      isOpen &&
      mastersOf(options.shards, after.slots).filter((it) => election.votes.has(it) && !after.failed.includes(it))
        .length >= this.majority;
    this.deadline('election-in-time', 'take over', hasWon, this.periods(1), (waited) => ({
      must: 'take over',
      absent: { kind: 'status', pattern: { master: null } },
      description: doesNotTakeOver({ node, waited }),
    }));
  }
}
