/** Part C: whom a node hears from, and what follows for its flags and for its clients. */
import { type Handler, type Moment, showMs as ms, type NodeId, NodeMonitor, ROUNDING } from '#course';
import type { ClusterOptions, CommandOf, MessageOf, Owner, Reply } from '../../messages.ts';
import type { ClusterTypes } from '../protocol.ts';
import { majorityOf, slotOf } from '../worlds/nodes.ts';
import { showReply } from './commands.ts';
import { nameOf, only, onlyFrom } from './common.ts';
import type { RuleId } from './statements.ts';

/** The master of each shard: the member that owns a slot with the highest epoch. */
export function mastersOf(shards: ClusterOptions['shards'], slots: readonly Owner[]): NodeId[] {
  const newestFirst = slots.toSorted((a, b) => b.epoch - a.epoch);
  return shards.map((nodes) => newestFirst.find(({ owner }) => nodes.includes(owner))?.owner ?? '');
}

interface Heartbeat extends Moment {
  readonly says: MessageOf<'heartbeat'>;
  /** According to the recipient's table at the time. */
  readonly isFromMaster: boolean;
}

export class FailureMonitor extends NodeMonitor<ClusterTypes, { readonly isMoving: (key: string) => boolean }, RuleId> {
  private readonly peers = this.options.shards.flat().filter((it) => it !== this.self);
  private readonly majority = majorityOf(this.options.shards.length);
  private masters: NodeId[] = [];
  private readonly heartbeats = new Map<NodeId, Heartbeat>();
  /** The last message of any type. */
  private readonly contact = new Map<NodeId, Moment>();
  /** When a silence that was long enough for PFAIL last ended. */
  private readonly returned = new Map<NodeId, Moment>();
  private readonly unannounced = new Set<NodeId>();
  private readonly flagged = new Map<NodeId, Moment>();
  /** The last moments at which it may have had a majority, and may have thought that the cluster was down. */
  private connected: Moment | undefined;
  private doubted = this.now;
  /** When it certainly lost its majority. */
  private isolated: Moment | undefined;
  /** When it regained one. `announced`: its first heartbeat since. */
  private rejoined: (Moment & { announced?: Moment }) | undefined;

  protected judge(handler: Handler<ClusterTypes>): void {
    const { from, message, request, sends, outputs } = handler;
    const { before, after, now } = this;
    const newlyFlagged = this.newlyFlagged(handler);
    // A handler may set a flag that is due before it reads the message, which may then withdraw a report.
    const unsupported = newlyFlagged.filter((node) => this.validReporters(node).length < this.majority);
    this.noteDoubt();
    if (this.isBooting || after !== before) {
      const masters = mastersOf(this.options.shards, after.slots);
      if (masters.join() !== this.masters.join() && this.reached().length >= this.majority) this.connected = now;
      this.masters = masters;
    }
    if (message !== null) this.contact.set(from, now);
    if (message?.type === 'heartbeat') {
      if (this.maySuspect(from)) this.returned.set(from, now);
      this.heartbeats.set(from, { at: now.at, ref: now.ref, says: message, isFromMaster: this.masters.includes(from) });
    }
    if (after !== before) this.noteDoubt();
    this.judgeFlags(handler, newlyFlagged, unsupported);
    const heartbeat = sends.find((it) => it.message.type === 'heartbeat')?.message;
    this.noteIsolation();
    if (heartbeat && this.rejoined) this.rejoined.announced ??= this.now;
    if (heartbeat?.type === 'heartbeat')
      for (const node of this.peers) this.judgeSuspicion(node, heartbeat.suspects.includes(node));
    if (request?.type === 'get' || request?.type === 'set')
      for (const { value } of outputs) if (value.id === request.id) this.judgeReply(request, value);
  }

  private maySuspect(node: NodeId): boolean {
    return this.age(this.heartbeats.get(node) ?? this.boot) >= this.options.nodeTimeout - ROUNDING;
  }

  private mustSuspect(node: NodeId): boolean {
    return !this.isValid(this.contact.get(node) ?? this.boot, this.options.nodeTimeout + this.periods(2));
  }

  private reached(): NodeId[] {
    return this.masters.filter((it) => it === this.self || (this.contact.has(it) && !this.mustSuspect(it)));
  }

  /** A node that checks once in a period may miss a short isolation, or one that it slept through. */
  private noteIsolation(): void {
    const since = this.isWaking ? undefined : this.isolated;
    this.isolated = this.reached().length < this.majority ? (since ?? this.now) : undefined;
    if (since && !this.isolated && (since === this.boot || this.age(since) > this.periods(1.5)))
      this.rejoined = { ...this.now };
  }

  private noteDoubt(): void {
    const heard = this.masters.filter((it) => it === this.self || (this.heartbeats.has(it) && !this.maySuspect(it)));
    if (heard.length < this.majority || this.isWaking || this.before.failed.some((it) => this.masters.includes(it)))
      this.doubted = this.now;
  }

  /** The masters that report this node, if their heartbeat `counts`. */
  private reporters(node: NodeId, counts: (it: Heartbeat, from: NodeId) => boolean): NodeId[] {
    const others = [...this.heartbeats].filter(([from, it]) => it.says.suspects.includes(node) && counts(it, from));
    const suspects = this.maySuspect(node) || this.isValid(this.returned.get(node), this.periods(1));
    return [...(this.masters.includes(this.self) && suspects ? [this.self] : []), ...others.map(([from]) => from)];
  }

  private validReporters(node: NodeId): NodeId[] {
    const validity = 2 * this.options.nodeTimeout + this.periods(1);
    return this.reporters(
      node,
      (it, from) =>
        this.isValid(it, validity) && (it.isFromMaster || it.says.claim.owner === from || this.masters.includes(from)),
    );
  }

  /** This includes a node that it announces as failed, and then clears because the message is that node's heartbeat. */
  private newlyFlagged({ from, message, sends }: Handler<ClusterTypes>): NodeId[] {
    const { before, after } = this;
    const isCleared =
      message?.type === 'heartbeat' && sends.some(({ message: it }) => it.type === 'fail' && it.node === from);
    return (isCleared ? [...after.failed, from] : after.failed).filter((node) => !before.failed.includes(node));
  }

  /** `unsupported`: the newly flagged nodes that a majority had not reported before this handler. */
  private judgeFlags(
    { message, sends }: Handler<ClusterTypes>,
    newlyFlagged: readonly NodeId[],
    unsupported: readonly NodeId[],
  ): void {
    const { before, after } = this;
    const told = message?.type === 'fail' && message.node !== this.self ? message.node : undefined;
    if (told !== undefined) this.flagged.set(told, this.now);
    if (told !== undefined && this.mustSuspect(told) && !after.failed.includes(told))
      this.fail('failures-detected', `did not flag ${told}, although a fail message named it`);
    for (const { message: sent } of sends)
      if (sent.type === 'fail' && !before.failed.includes(sent.node) && !newlyFlagged.includes(sent.node))
        this.fail('majority-flags', `announced that ${sent.node} has failed, but has not flagged it`);
    if (after.failed.includes(this.self)) return this.fail('failures-detected', 'flagged itself FAIL');
    for (const node of newlyFlagged) {
      if (node === told) continue;
      const reporters = this.validReporters(node);
      if (unsupported.includes(node) && reporters.length < this.majority)
        this.fail(
          'majority-flags',
          `flagged ${node} FAIL. That takes ${this.majority} masters, ` +
            `and it had ${onlyFrom(reporters, this.self, 'valid report')}`,
        );
      this.unannounced.add(node);
      this.flagged.set(node, this.now);
      this.exercised('majority-flags');
      this.exercised('failures-detected');
    }
    for (const node of this.unannounced) {
      const isSent = sends.some(({ message: it }) => it.type === 'fail' && it.node === node);
      if (isSent || !after.failed.includes(node)) this.unannounced.delete(node);
      this.deadline('election-in-time', this.unannounced.has(node), this.periods(2), `send fail about ${node}`);
    }
    for (const node of this.peers)
      if (this.maySuspect(node) || this.returned.get(node) === this.now) this.judgeDelay(node);
  }

  private judgeDelay(node: NodeId): void {
    const counts = (it: Heartbeat, from: NodeId) =>
      it.isFromMaster &&
      it.says.claim.owner === from &&
      this.masters.includes(from) &&
      !this.maySuspect(from) &&
      !this.after.failed.includes(from);
    const isDue =
      !this.after.failed.includes(node) &&
      this.mustSuspect(node) &&
      this.reporters(node, counts).length >= this.majority;
    this.deadline('election-in-time', isDue, this.periods(2), `flag ${node}, which a majority of masters suspected`);
  }

  private judgeSuspicion(node: NodeId, isReported: boolean): void {
    const last = this.heartbeats.get(node) ?? this.boot;
    if (!isReported && this.mustSuspect(node))
      this.overdue(
        'election-in-time',
        `did not list ${node} in \`suspects\` after ${ms(this.age(last))} without a heartbeat from it`,
        `suspect ${node}`,
        last,
      );
    if (this.maySuspect(node) || this.isValid(this.returned.get(node), this.periods(1))) return;
    if (this.before.failed.includes(node) || this.after.failed.includes(node)) {
      const since = Math.max(
        this.flagged.get(node)?.at ?? this.boot.at,
        this.returned.get(node)?.at ?? 0,
        this.resumedAt,
      );
      if (last.at - since > 2 * this.options.nodeTimeout + this.periods(2))
        this.overdue(
          'failures-detected',
          `still flags ${node} FAIL, long after its heartbeats resumed`,
          `clear ${node}'s FAIL flag`,
          this.returned.get(node) ?? last,
        );
    } else if (isReported)
      this.fail('majority-flags', `reported ${node} after only ${ms(this.age(last))} of silence`, last);
  }

  private judgeReply({ type, key }: CommandOf<'get' | 'set'>, reply: Reply): void {
    const slot = slotOf(key, this.options.slots.length);
    const owner = this.after.slots[slot]?.owner;
    const answered = `answered a ${type} in slot ${slot} with ${showReply(reply)}`;
    if (reply.type === 'ok' || reply.type === 'value') {
      if (owner !== this.self && !this.shared.isMoving(key))
        this.fail('owner-serves', `${answered}, but knows that ${owner} owns it`);
      if (this.reached().length < this.majority && !this.isValid(this.connected, this.periods(1)))
        this.fail(
          'minority-stops',
          `${answered}, but of the ${this.masters.length} masters ` +
            `it was in touch with ${only(this.reached(), this.self)}`,
        );
      const { rejoined, options } = this;
      const early = `${answered} only ${ms(this.age(rejoined))} after reaching a majority. It may have been replaced`;
      const hasAsked = rejoined?.announced && this.age(rejoined.announced) >= options.period / 10 - ROUNDING;
      if (this.age(rejoined) < options.period - ROUNDING && !hasAsked) this.fail('minority-stops', early, rejoined);
      this.exercised('owner-serves');
    } else if (reply.type === 'moved') {
      if (reply.slot !== slot || reply.node !== owner || owner === this.self)
        this.fail(
          'clients-redirected',
          `${answered} (slot ${reply.slot}, ${reply.node}), but its table names ${nameOf(owner, this.self)}`,
        );
      this.exercised('clients-redirected');
    } else if (showReply(reply) === 'CLUSTERDOWN') {
      if (this.age(this.doubted) > this.options.nodeTimeout + this.periods(2))
        this.fail(
          'clients-redirected',
          `${answered}, although for ${ms(this.age(this.doubted))} it had been in touch with a majority of the ` +
            'masters, and had flagged no master FAIL',
        );
      this.exercised('minority-stops');
    } else if (!this.shared.isMoving(key) && (owner !== this.self || showReply(reply) !== 'NOREPLICAS'))
      this.fail('clients-redirected', `${answered}. Its table names ${nameOf(owner, this.self)}`);
  }
}
