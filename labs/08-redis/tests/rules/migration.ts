/** Part D: what clients see of a slot that moves, and what the replicas have at each stage. */
import {
  type HandlerEvidence,
  type Moment,
  type MonitoredHandler,
  type NodeId,
  NodeMonitor,
  showName,
  showValue,
  type ViolationKind,
  violationKind,
} from '#course';
import type { ClusterStatus, CommandOf, Mark, Message, MessageOf, Reply } from '../../messages.ts';
import type { ClusterTypes } from '../protocol.ts';
import { slotOf } from '../worlds/nodes.ts';
import { showReply } from './commands.ts';
import { valueIn } from './common.ts';
import { wrongData, wrongOutput, wrongSend } from './evidence.ts';
import { mastersOf } from './failure-detection.ts';
import type { Finding } from './ids.ts';

/** Something that a shard's master has added to its history. */
interface Added extends Moment {
  readonly shard: number;
  readonly offset: number;
  /** The replica that was promoted did not have it. */
  isLost?: boolean;
}

interface AddedMark extends Added {
  /** The offset that the mark has if the master adds it at once. */
  readonly earliest: number;
  /** A replica has the mark once it reaches this offset. It is `earliest` until a message shows otherwise. */
  offset: number;
  /** The master has neither sent nor announced the mark, so it might not have added it yet. */
  isPending: boolean;
}

/** The marks in a message to a replica, each with the offset that the replica reaches by applying it. */
function marksIn(message: Message): (Mark & { readonly offset: number })[] {
  if (message.type === 'fullResync') return message.marks.map((mark) => ({ ...mark, offset: message.offset }));
  if (message.type !== 'stream' && message.type !== 'partialResync') return [];
  const start = message.type === 'stream' ? message.offset : message.asked.offset;
  return message.entries.flatMap((entry, i) => (entry.type === 'mark' ? { ...entry, offset: start + i + 1 } : []));
}

export class Moves {
  /** By slot: the shard that it moves to. */
  readonly targets = new Map<number, number>();
  /** By slot and state. */
  readonly marks = new Map<string, AddedMark>();
  readonly writes = new Map<string, (Added & { readonly value: string })[]>();
  /** When the target first served each key. */
  readonly arrived = new Map<string, Moment>();
  /** The shard of each failover. */
  readonly failovers: number[] = [];
  /** The shards in which a node has crashed. */
  readonly crashed = new Set<number>();
  /** The nodes that are up. */
  readonly statuses = new Map<NodeId, ClusterStatus>();
}

type Send = MonitoredHandler<ClusterTypes>['sends'][number];
type Output = MonitoredHandler<ClusterTypes>['outputs'][number];

type Answer = { node: NodeId; type: 'get' | 'set'; key: string; slot: number; reply: Reply };

const showAnswer = ({ node, type, key, reply }: Answer) =>
  `${node} answered a ${type} of ${showName(key)} with ${showReply(reply)}`;

export const servesUninvited = violationKind(
  (it: Answer) => `${showAnswer(it)}, although it does not own slot ${it.slot}.`,
);
export const servesAfterTarget = violationKind(
  (it: Answer) => `${showAnswer(it)} after the target had served that key.`,
);
export const writesAfterCopy = violationKind(
  (it: Answer) => `${showAnswer(it)} after it had sent a copy to the target.`,
);
export const asksWrongly = violationKind(
  (it: Answer & { reply: { slot: number; node: NodeId }; isOwner: boolean; target: NodeId | undefined }) =>
    `${showAnswer(it)} (slot ${it.reply.slot}, ${it.reply.node}), ` +
    `but ${it.isOwner ? `the target is ${it.target}` : 'does not own the slot'}.`,
);
const turnsClientAway = violationKind((it: Answer & { isInvited: boolean; isOwner: boolean }) => {
  const state = it.isInvited ? 'is importing' : it.isOwner ? 'is not migrating' : 'does not own';
  return `${showAnswer(it)}, but ${state} slot ${it.slot}.`;
});

/** `isReturned`: a client got the value. Otherwise the slot's new owner has it. */
type Held = { node: NodeId; key: string; slot: number; value: string | null; isReturned: boolean };

const showHeld = ({ node, key, slot, value, isReturned }: Held) =>
  `${node} ${isReturned ? 'returned' : `owns slot ${slot} and has`} ${showName(key)} = ${showValue(value)}`;

export const losesWrite = violationKind(
  (it: Held & { lost: string }) =>
    `${showHeld(it)}, but no failover explains the loss of the acknowledged value ${showValue(it.lost)}.`,
);
const inventsValue = violationKind((it: Held) => `${showHeld(it)}, but no acknowledged write had that value.`);

/** How a master shows that a move has made progress: by a message, by an `ask`, or by confirming a `setSlot`. */
type Announcement = MessageOf<'restore' | 'restored' | 'handOver'> | Answer | { type: 'setSlot' };
/** `lagging`: the node of its shard that has not made that progress. `key`: the one that it announces, if any. */
type Premature = { node: NodeId; announcement: Announcement; slot: number; key: string | undefined; lagging: NodeId };

function showAnnouncement(node: NodeId, it: Announcement): string {
  if (it.type === 'setSlot') return `${node} confirmed setSlot`;
  if (it.type === 'restore') return `${node} sent a copy of ${showName(it.key)}`;
  if (it.type === 'restored') return `${node} said that ${showName(it.key)} had arrived`;
  return it.type === 'handOver' ? `${node} handed slot ${it.slot} over` : showAnswer(it);
}

const showPremature = ({ node, announcement, lagging }: Premature) =>
  `${showAnnouncement(node, announcement)} while ${lagging === node ? 'it' : lagging}`;

export const announcesBeforeMark = violationKind(
  (it: Premature) => `${showPremature(it)} did not have the mark on slot ${it.slot} in its history.`,
);
export const announcesBeforeCopy = violationKind((it: Premature) => `${showPremature(it)} did not have that key.`);
export const announcesBeforeDeletion = violationKind(
  (it: Premature) => `${showPremature(it)} still had ${it.key === undefined ? 'a key of that slot' : 'that key'}.`,
);

/** An announcement about a slot, and the message or output that makes it. */
type Announced = { effect: Send | Output; announcement: Announcement; slot: number };

export class MoveMonitor extends NodeMonitor<ClusterTypes, Moves, Finding> {
  private readonly shard = this.options.shards.findIndex((it) => it.includes(this.self));
  private readonly commands = new Map<number, CommandOf<'setSlot'>>();
  /** The keys that it has sent to the target. */
  private readonly copied = new Map<string, Moment>();

  protected override interrupted(): void {
    this.shared.statuses.delete(this.self);
    this.shared.crashed.add(this.shard);
  }

  /** What a step violates if some replica lacks it. */
  private get unreplicated(): Finding {
    return this.shared.crashed.has(this.shard) ? 'steps-replicated/after-crash' : 'steps-replicated';
  }

  protected judge({ request, sends, outputs }: MonitoredHandler<ClusterTypes>): void {
    const { before, after, shard } = this;
    const { statuses, failovers, marks, writes, targets } = this.shared;
    statuses.set(this.self, after);
    if (before.master !== null && after.master === null) {
      failovers.push(shard);
      for (const it of [...marks.values(), ...[...writes.values()].flat()])
        it.isLost ||= it.shard === shard && it.offset > before.offset;
      for (const it of marks.values()) it.isLost ||= it.shard === shard && it.isPending;
    }
    if (request?.type === 'setSlot') {
      const { id, slot, state } = request;
      this.commands.set(id, request);
      if (state === 'importing') targets.set(slot, shard);
      // A higher offset does not show that the mark is there: the new entry may be for an earlier command.
      const earliest = before.offset + 1;
      if (after.master === null && !this.markOf(slot, state))
        marks.set(`${slot} ${state}`, { ...this.now, shard, earliest, offset: earliest, isPending: true });
    }
    for (const { message } of sends) this.locateMarks(message);
    // Two replicas can win elections at nearly the same time. The shard then has two masters, and no guarantee.
    if (new Set(failovers).size < failovers.length) return;
    for (const effect of outputs) {
      const { id, type } = effect.value;
      const command = this.commands.get(id);
      if (command && type === 'ok')
        this.needsMark({ effect, announcement: command, slot: command.slot }, command.state);
      if ((request?.type === 'get' || request?.type === 'set') && request.id === id) this.judgeReply(request, effect);
    }
    for (const send of sends) this.judgeMessage(send);
    if (after !== before) this.judgeData();
  }

  private judgeMessage(effect: Send): void {
    const { message } = effect;
    if (message.type === 'fullResync') this.judgeSnapshot(effect, message);
    if (message.type !== 'restore' && message.type !== 'restored' && message.type !== 'handOver') return;
    const slot = message.type === 'handOver' ? message.slot : this.slotOf(message.key);
    const announced = { effect, announcement: message, slot };
    if (message.type === 'restore') {
      this.needsMark(announced, 'migrating');
      this.copied.set(message.key, this.now);
    } else if (message.type === 'restored')
      this.needs(announced, announcesBeforeCopy, ({ data }) => valueIn(data, message.key) !== null);
    else this.needsGone(announced, (key) => this.slotOf(key) === slot);
  }

  private slotOf(key: string): number {
    return slotOf(key, this.options.slots.length);
  }

  private markOf(slot: number, state: Mark['state']): AddedMark | undefined {
    const mark = this.shared.marks.get(`${slot} ${state}`);
    return mark?.shard === this.shard && !mark.isLost ? mark : undefined;
  }

  /** The status does not include marks, so only messages to replicas reveal the offset of a mark. */
  private locateMarks(message: Message): void {
    for (const { slot, state, offset } of marksIn(message)) {
      const mark = this.markOf(slot, state);
      // A snapshot from before `earliest` cannot have the mark in its history, even if it lists it.
      if (mark === undefined || offset < mark.earliest) continue;
      mark.offset = mark.isPending ? offset : Math.min(mark.offset, offset);
      mark.isPending = false;
    }
  }

  private judgeSnapshot(send: Send, { offset, marks }: MessageOf<'fullResync'>): void {
    for (const [slot, target] of this.shared.targets) {
      const state = target === this.shard ? 'importing' : 'migrating';
      const mark = this.markOf(slot, state);
      if (mark === undefined || mark.isPending || offset < mark.offset) continue;
      // Any later owner may have got the slot after the move had seemed finished.
      const isUnfinished = this.after.slots[slot]?.owner === this.options.slots[slot]?.owner;
      if (isUnfinished && !marks.some((it) => it.slot === slot && it.state === state))
        this.fail(
          this.unreplicated,
          wrongSend(send, ['marks']),
          `${this.self} sent a snapshot without the mark "${slot} ${state}".`,
          mark,
        );
    }
  }

  /** What it has announced must be true at every running node of its shard. */
  private needs(
    announced: Announced,
    kind: ViolationKind<Premature>,
    has: (status: ClusterStatus) => boolean,
    since?: Moment,
  ): void {
    const { effect, announcement, slot } = announced;
    this.exercised('steps-replicated');
    for (const lagging of this.options.shards[this.shard] ?? []) {
      const status = this.shared.statuses.get(lagging);
      if (!status || has(status)) continue;
      const key = 'key' in announcement ? announcement.key : undefined;
      const evidence = 'message' in effect ? wrongSend(effect) : wrongOutput(effect);
      this.fail(this.unreplicated, evidence, kind({ node: this.self, announcement, slot, key, lagging }), since);
    }
  }

  private needsMark(announced: Announced, state: Mark['state']): void {
    const mark = this.markOf(announced.slot, state);
    this.needs(
      announced,
      announcesBeforeMark,
      // Whatever its offset, a replica cannot have a mark that was never sent.
      (it) => mark !== undefined && it.offset >= mark.offset && (it === this.after || !mark.isPending),
      mark,
    );
    if (mark) mark.isPending = false;
  }

  private needsGone(announced: Announced, isGone: (key: string) => boolean): void {
    this.needsMark(announced, 'migrating');
    this.needs(announced, announcesBeforeDeletion, ({ data }) => !data.some(([key]) => isGone(key)));
  }

  /** `reply`: the output that returns the value. Without one, the status has it. */
  private judgeValue(key: string, value: string | null, reply?: Output): void {
    const writes = this.shared.writes.get(key) ?? [];
    const last = writes.findLastIndex((it) => !it.isLost);
    // The last write that no failover has lost, and the lost ones after it.
    const possible = writes.slice(Math.max(0, last));
    const isExplained = value === null ? last < 0 : possible.some((it) => it.value === value);
    if (isExplained) return;
    const lost = writes[last];
    const held = { node: this.self, key, slot: this.slotOf(key), value, isReturned: reply !== undefined };
    const allowed = [...(lost ? [] : [null]), ...possible.map((it) => it.value)];
    const evidence = reply
      ? wrongOutput(reply, ['value'], { oneOf: allowed })
      : wrongData(this.after.data, key, allowed[0] ?? null);
    this.fail(
      'move-keeps-writes',
      evidence,
      lost ? losesWrite({ ...held, lost: lost.value }) : inventsValue(held),
      lost,
    );
  }

  /** The new owner of a slot has all of its keys. */
  private judgeData(): void {
    for (const key of this.shared.writes.keys()) {
      const slot = this.slotOf(key);
      if (this.shared.targets.get(slot) !== this.shard || this.after.slots[slot]?.owner !== this.self) continue;
      this.judgeValue(key, valueIn(this.after.data, key));
      this.exercised('move-keeps-writes');
    }
  }

  private judgeReply(command: CommandOf<'get' | 'set'>, output: Output): void {
    const reply = output.value;
    const { key, asking, type } = command;
    const { targets, arrived, writes } = this.shared;
    const slot = this.slotOf(key);
    const isOwner = this.after.slots[slot]?.owner === this.self;
    const isInvited = asking === true && this.after.master === null && this.markOf(slot, 'importing') !== undefined;
    const answer = { node: this.self, type, key, slot, reply };
    if (reply.type === 'ok' || reply.type === 'value') {
      if (!isOwner && !isInvited)
        this.fail('one-home', wrongOutput(output, ['type'], { is: 'moved' }), servesUninvited(answer));
      if (targets.get(slot) === this.shard) arrived.set(key, arrived.get(key) ?? this.now);
      else if (arrived.has(key))
        this.fail('one-home', wrongOutput(output), servesAfterTarget(answer), arrived.get(key));
      if (isInvited) this.exercised('one-home');
      if (reply.type === 'value') this.judgeValue(key, reply.value, output);
      if (type === 'get') return;
      const write = { ...this.now, shard: this.shard, offset: this.after.offset, value: command.value };
      writes.set(key, [...(writes.get(key) ?? []), write]);
      if (this.copied.has(key))
        this.fail('one-home', wrongOutput(output), writesAfterCopy(answer), this.copied.get(key));
    } else if (reply.type === 'ask') {
      const target = mastersOf(this.options.shards, this.after.slots)[targets.get(slot) ?? -1];
      this.needsGone({ effect: output, announcement: answer, slot }, (it) => it === key);
      const fail = (evidence: HandlerEvidence) =>
        this.fail('ask-followed', evidence, asksWrongly({ ...answer, reply, isOwner, target }));
      if (!isOwner || target === undefined) fail(wrongOutput(output));
      else if (reply.slot !== slot) fail(wrongOutput(output, ['slot'], { is: slot }));
      else if (reply.node !== target) fail(wrongOutput(output, ['node'], { is: target }));
      this.exercised('ask-followed');
    } else {
      const mayRefuse = showReply(reply) === 'CLUSTERDOWN' || (isOwner && this.markOf(slot, 'migrating') !== undefined);
      const isAllowed = reply.type === 'moved' ? !isInvited : mayRefuse;
      if (!isAllowed)
        this.fail('ask-followed', wrongOutput(output), turnsClientAway({ ...answer, isInvited, isOwner }));
    }
  }
}
