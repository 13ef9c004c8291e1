/** Part C: whom a node hears from, and what follows for its flags and for its clients. */
import {
  type HandlerEvidence,
  type Millis,
  type Moment,
  type MonitoredHandler,
  showMs as ms,
  type NodeId,
  NodeMonitor,
  ROUNDING,
  violationKind,
} from '#course';
import type { ClusterOptions, CommandOf, MessageOf, Owner, Reply } from '../../messages.ts';
import type { ClusterTypes } from '../protocol.ts';
import { majorityOf, slotOf } from '../worlds/nodes.ts';
import { showReply } from './commands.ts';
import { nameOf, only, onlyFrom } from './common.ts';
import { hadTime, type Late, unsent, wrongOutput, wrongSend, wrongStatus } from './evidence.ts';
import type { Finding } from './ids.ts';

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

type Send = MonitoredHandler<ClusterTypes>['sends'][number];
type Output = MonitoredHandler<ClusterTypes>['outputs'][number];

type Suspicion = { node: NodeId; suspect: NodeId };

export const suspectsEarly = violationKind(
  ({ node, suspect, silence }: Suspicion & { silence: Millis }) =>
    `${node} reported ${suspect} after only ${ms(silence)} of silence.`,
);
export const doesNotSuspect = violationKind(
  ({ node, suspect, silence }: Suspicion & { silence: Millis }) =>
    `${node} did not list ${suspect} in \`suspects\` after ${ms(silence)} without a heartbeat from it.`,
);
export const flagsWithoutMajority = violationKind(
  ({ node, suspect, reporters, majority }: Suspicion & { reporters: NodeId[]; majority: number }) =>
    `${node} flagged ${suspect} FAIL. That takes ${majority} masters, ` +
    `and it had ${onlyFrom(reporters, node, 'valid report')}.`,
);
export const doesNotFlag = violationKind(
  (it: Suspicion & Late) => `${hadTime(it)}, but did not flag ${it.suspect}, which a majority of masters suspected.`,
);
export const ignoresFail = violationKind(
  ({ node, suspect }: Suspicion) => `${node} did not flag ${suspect}, although a fail message named it.`,
);
export const flagsItself = violationKind(({ node }: { node: NodeId }) => `${node} flagged itself FAIL.`);

/** `owner`: that of the slot, according to the node's table. */
type Answer = { node: NodeId; type: 'get' | 'set'; slot: number; owner: NodeId | undefined; reply: Reply };

const showAnswer = ({ node, type, slot, reply }: Answer) =>
  `${node} answered a ${type} in slot ${slot} with ${showReply(reply)}`;

export const servesForeignSlot = violationKind(
  (it: Answer) => `${showAnswer(it)}, but knows that ${it.owner} owns it.`,
);
export const servesInMinority = violationKind(
  (it: Answer & { masters: number; reached: NodeId[] }) =>
    `${showAnswer(it)}, but of the ${it.masters} masters it was in touch with ${only(it.reached, it.node)}.`,
);
export const servesEarly = violationKind(
  (it: Answer & { waited: Millis }) =>
    `${showAnswer(it)} only ${ms(it.waited)} after reaching a majority. It may have been replaced.`,
);
export const redirectsWrongly = violationKind(
  (it: Answer & { reply: { slot: number; node: NodeId } }) =>
    `${showAnswer(it)} (slot ${it.reply.slot}, ${it.reply.node}), but its table names ${nameOf(it.owner, it.node)}.`,
);
export const staysDown = violationKind(
  (it: Answer & { waited: Millis }) =>
    `${showAnswer(it)}, although for ${ms(it.waited)} it had been in touch with a majority of the masters, ` +
    'and had flagged no master FAIL.',
);

export class FailureMonitor extends NodeMonitor<
  ClusterTypes,
  { readonly isMoving: (key: string) => boolean },
  Finding
> {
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

  protected judge(handler: MonitoredHandler<ClusterTypes>): void {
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
    const heartbeat = sends.find((it) => it.message.type === 'heartbeat');
    this.noteIsolation();
    if (heartbeat && this.rejoined) this.rejoined.announced ??= this.now;
    if (heartbeat?.message.type === 'heartbeat')
      for (const node of this.peers) this.judgeSuspicion(node, heartbeat, heartbeat.message.suspects);
    if (request?.type === 'get' || request?.type === 'set')
      for (const it of outputs) if (it.value.id === request.id) this.judgeReply(request, it);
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
  private newlyFlagged({ from, message, sends }: MonitoredHandler<ClusterTypes>): NodeId[] {
    const { before, after } = this;
    const isCleared =
      message?.type === 'heartbeat' && sends.some(({ message: it }) => it.type === 'fail' && it.node === from);
    return (isCleared ? [...after.failed, from] : after.failed).filter((node) => !before.failed.includes(node));
  }

  /** `unsupported`: the newly flagged nodes that a majority had not reported before this handler. */
  private judgeFlags(
    { message, sends }: MonitoredHandler<ClusterTypes>,
    newlyFlagged: readonly NodeId[],
    unsupported: readonly NodeId[],
  ): void {
    const { self, before, after } = this;
    const wrongFlag = (node: NodeId) =>
      wrongStatus(after.failed.includes(node) ? ['failed', after.failed.indexOf(node)] : ['failed']);
    const told = message?.type === 'fail' && message.node !== this.self ? message.node : undefined;
    if (told !== undefined) this.flagged.set(told, this.now);
    if (told !== undefined && this.mustSuspect(told) && !after.failed.includes(told))
      this.fail('failures-detected', wrongFlag(told), ignoresFail({ node: self, suspect: told }));
    for (const send of sends) {
      const sent = send.message;
      if (sent.type === 'fail' && !before.failed.includes(sent.node) && !newlyFlagged.includes(sent.node))
        this.fail(
          'majority-flags/gossip',
          wrongSend(send),
          `${self} announced that ${sent.node} has failed, but has not flagged it.`,
        );
    }
    if (after.failed.includes(self))
      return this.fail('failures-detected', wrongFlag(self), flagsItself({ node: self }));
    for (const node of newlyFlagged) {
      if (node === told) continue;
      const reporters = this.validReporters(node);
      if (unsupported.includes(node) && reporters.length < this.majority) {
        // If the handler has cleared the flag again, only its message shows it.
        const evidence: HandlerEvidence = after.failed.includes(node)
          ? wrongFlag(node)
          : { subject: { kind: 'send', matching: { type: 'fail', node } } };
        this.fail(
          'majority-flags',
          evidence,
          flagsWithoutMajority({ node: self, suspect: node, reporters, majority: this.majority }),
        );
      }
      this.unannounced.add(node);
      this.flagged.set(node, this.now);
      this.exercised('majority-flags');
      this.exercised('failures-detected');
    }
    for (const node of this.unannounced) {
      const isSent = sends.some(({ message: it }) => it.type === 'fail' && it.node === node);
      if (isSent || !after.failed.includes(node)) this.unannounced.delete(node);
      this.deadline('election-in-time', `announce ${node}`, this.unannounced.has(node), this.periods(2), (waited) => ({
        must: `send fail about ${node}`,
        ...unsent({ type: 'fail', node }, this.peers),
        description: `${hadTime({ node: self, waited })}, but did not send fail about ${node}.`,
      }));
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
    this.deadline('election-in-time', `flag ${node}`, isDue, this.periods(2), (waited) => ({
      must: `flag ${node}`,
      absent: { kind: 'status' },
      description: doesNotFlag({ node: this.self, suspect: node, waited }),
    }));
  }

  private judgeSuspicion(node: NodeId, heartbeat: Send, suspects: readonly NodeId[]): void {
    const last = this.heartbeats.get(node) ?? this.boot;
    const isReported = suspects.includes(node);
    if (!isReported && this.mustSuspect(node)) {
      const description = doesNotSuspect({ node: this.self, suspect: node, silence: this.age(last) });
      this.overdue(
        'election-in-time',
        { must: `suspect ${node}`, ...unsent({ type: 'heartbeat' }, this.peers), description },
        last,
      );
    }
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
          {
            must: `clear ${node}'s FAIL flag`,
            absent: { kind: 'status' },
            description: `${this.self} still flags ${node} FAIL, long after its heartbeats resumed.`,
          },
          this.returned.get(node) ?? last,
        );
    } else if (isReported)
      this.fail(
        'majority-flags/gossip',
        wrongSend(heartbeat, ['suspects', suspects.indexOf(node)]),
        suspectsEarly({ node: this.self, suspect: node, silence: this.age(last) }),
        last,
      );
  }

  private judgeReply({ type, key }: CommandOf<'get' | 'set'>, output: Output): void {
    const { self, rejoined, options } = this;
    const reply = output.value;
    const slot = slotOf(key, options.slots.length);
    const owner = this.after.slots[slot]?.owner;
    const answer = { node: self, type, slot, owner, reply };
    const insteadOf = (is: Reply['type']) => wrongOutput(output, ['type'], { is });
    if (reply.type === 'ok' || reply.type === 'value') {
      if (owner !== self && !this.shared.isMoving(key))
        this.fail('owner-serves', insteadOf('moved'), servesForeignSlot(answer));
      const reached = this.reached();
      if (reached.length < this.majority && !this.isValid(this.connected, this.periods(1)))
        this.fail(
          'minority-stops',
          insteadOf('error'),
          servesInMinority({ ...answer, masters: this.masters.length, reached }),
        );
      const waited = this.age(rejoined);
      const hasAsked = rejoined?.announced && this.age(rejoined.announced) >= options.period / 10 - ROUNDING;
      if (waited < options.period - ROUNDING && !hasAsked)
        this.fail('minority-stops', insteadOf('error'), servesEarly({ ...answer, waited }), rejoined);
      this.exercised('owner-serves');
    } else if (reply.type === 'moved') {
      const fail = (evidence: HandlerEvidence) =>
        this.fail('clients-redirected', evidence, redirectsWrongly({ ...answer, reply }));
      if (reply.slot !== slot) fail(wrongOutput(output, ['slot'], { is: slot }));
      else if (owner === self) fail(wrongOutput(output));
      else if (reply.node !== owner) fail(wrongOutput(output, ['node'], { is: owner }));
      this.exercised('clients-redirected');
    } else if (showReply(reply) === 'CLUSTERDOWN') {
      const waited = this.age(this.doubted);
      if (waited > options.nodeTimeout + this.periods(2))
        this.fail('clients-redirected', wrongOutput(output), staysDown({ ...answer, waited }));
      this.exercised('minority-stops');
    } else if (!this.shared.isMoving(key) && (owner !== self || showReply(reply) !== 'NOREPLICAS'))
      this.fail(
        'clients-redirected',
        owner === self ? wrongOutput(output) : insteadOf('moved'),
        `${showAnswer(answer)}. Its table names ${nameOf(owner, self)}.`,
      );
  }
}
