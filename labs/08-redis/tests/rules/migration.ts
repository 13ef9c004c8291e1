/** Part D: what clients see of a slot that moves, and what the replicas have at each step. */
import { type Handler, type Moment, type NodeId, NodeMonitor, showName, showValue } from '#course';
import type { ClusterStatus, CommandOf, Mark, Message, Reply } from '../../messages.ts';
import type { ClusterTypes } from '../protocol.ts';
import { slotOf } from '../worlds/nodes.ts';
import { showReply } from './commands.ts';
import { valueIn } from './common.ts';
import { mastersOf } from './failure-detection.ts';
import type { RuleId } from './statements.ts';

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
  /** The nodes that are up. */
  readonly statuses = new Map<NodeId, ClusterStatus>();
}

export class MoveMonitor extends NodeMonitor<ClusterTypes, Moves, RuleId> {
  private readonly shard = this.options.shards.findIndex((it) => it.includes(this.self));
  private readonly commands = new Map<number, CommandOf<'setSlot'>>();
  /** The keys that it has sent to the target. */
  private readonly copied = new Map<string, Moment>();

  protected override interrupted(): void {
    this.shared.statuses.delete(this.self);
  }

  protected judge({ request, sends, outputs }: Handler<ClusterTypes>): void {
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
    for (const { value } of outputs) {
      const command = this.commands.get(value.id);
      if (command && value.type === 'ok') this.needsMark('confirmed setSlot', command.slot, command.state);
      if ((request?.type === 'get' || request?.type === 'set') && request.id === value.id)
        this.judgeReply(request, value);
    }
    for (const { message } of sends) {
      if (message.type === 'restore') {
        this.needsMark(`sent a copy of ${showName(message.key)}`, this.slotOf(message.key), 'migrating');
        this.copied.set(message.key, this.now);
      } else if (message.type === 'fullResync') this.judgeSnapshot(message.offset, message.marks);
      else if (message.type === 'restored')
        this.needs(
          `said that ${showName(message.key)} had arrived`,
          'did not have that key',
          ({ data }) => valueIn(data, message.key) !== null,
        );
      else if (message.type === 'handOver')
        this.needsGone(
          `handed slot ${message.slot} over`,
          message.slot,
          'a key of that slot',
          (key) => this.slotOf(key) === message.slot,
        );
    }
    if (after !== before) this.judgeData();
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

  private judgeSnapshot(offset: number, marks: readonly Mark[]): void {
    for (const [slot, target] of this.shared.targets) {
      const state = target === this.shard ? 'importing' : 'migrating';
      const mark = this.markOf(slot, state);
      if (mark === undefined || mark.isPending || offset < mark.offset) continue;
      // Any later owner may have got the slot after the move had seemed finished.
      const isUnfinished = this.after.slots[slot]?.owner === this.options.slots[slot]?.owner;
      if (isUnfinished && !marks.some((it) => it.slot === slot && it.state === state))
        this.fail('steps-replicated', `sent a snapshot without the mark "${slot} ${state}"`, mark);
    }
  }

  /** Every running node of its shard must have the step. */
  private needs(did: string, lacks: string, has: (status: ClusterStatus) => boolean, since?: Moment): void {
    this.exercised('steps-replicated');
    for (const node of this.options.shards[this.shard] ?? []) {
      const status = this.shared.statuses.get(node);
      if (status && !has(status))
        this.fail('steps-replicated', `${did} while ${node === this.self ? 'it' : node} ${lacks}`, since);
    }
  }

  private needsMark(did: string, slot: number, state: Mark['state']): void {
    const mark = this.markOf(slot, state);
    this.needs(
      did,
      `did not have the mark on slot ${slot} in its history`,
      // Whatever its offset, a replica cannot have a mark that was never sent.
      (it) => mark !== undefined && it.offset >= mark.offset && (it === this.after || !mark.isPending),
      mark,
    );
    if (mark) mark.isPending = false;
  }

  private needsGone(did: string, slot: number, what: string, isGone: (key: string) => boolean): void {
    this.needsMark(did, slot, 'migrating');
    this.needs(did, `still had ${what}`, ({ data }) => !data.some(([key]) => isGone(key)));
  }

  private judgeValue(key: string, value: string | null, did: string): void {
    const writes = this.shared.writes.get(key) ?? [];
    const last = writes.findLastIndex((it) => !it.isLost);
    // The last write that no failover has lost, and the lost ones after it.
    const possible = writes.slice(Math.max(0, last));
    const isExplained = value === null ? last < 0 : possible.some((it) => it.value === value);
    if (isExplained) return;
    const lost = writes[last];
    const why = lost
      ? `no failover explains the loss of the acknowledged value ${showValue(lost.value)}`
      : 'no acknowledged write had that value';
    this.fail('move-keeps-writes', `${did} ${showName(key)} = ${showValue(value)}, but ${why}`, lost);
  }

  /** The new owner of a slot has all of its keys. */
  private judgeData(): void {
    for (const key of this.shared.writes.keys()) {
      const slot = this.slotOf(key);
      if (this.shared.targets.get(slot) !== this.shard || this.after.slots[slot]?.owner !== this.self) continue;
      this.judgeValue(key, valueIn(this.after.data, key), `owns slot ${slot} and has`);
      this.exercised('move-keeps-writes');
    }
  }

  private judgeReply(command: CommandOf<'get' | 'set'>, reply: Reply): void {
    const { key, asking, type } = command;
    const { targets, arrived, writes } = this.shared;
    const slot = this.slotOf(key);
    const isOwner = this.after.slots[slot]?.owner === this.self;
    const isInvited = asking === true && this.after.master === null && this.markOf(slot, 'importing') !== undefined;
    const answered = `answered a ${type} of ${showName(key)} with ${showReply(reply)}`;
    if (reply.type === 'ok' || reply.type === 'value') {
      if (!isOwner && !isInvited) this.fail('one-home', `${answered}, although it does not own slot ${slot}`);
      if (targets.get(slot) === this.shard) arrived.set(key, arrived.get(key) ?? this.now);
      else if (arrived.has(key))
        this.fail('one-home', `${answered} after the target had served that key`, arrived.get(key));
      if (isInvited) this.exercised('one-home');
      if (reply.type === 'value') this.judgeValue(key, reply.value, 'returned');
      if (type === 'get') return;
      const write = { ...this.now, shard: this.shard, offset: this.after.offset, value: command.value };
      writes.set(key, [...(writes.get(key) ?? []), write]);
      if (this.copied.has(key))
        this.fail('one-home', `${answered} after it had sent a copy to the target`, this.copied.get(key));
    } else if (reply.type === 'ask') {
      const target = mastersOf(this.options.shards, this.after.slots)[targets.get(slot) ?? -1];
      this.needsGone(answered, slot, 'that key', (it) => it === key);
      const why = isOwner ? `the target is ${target}` : 'does not own the slot';
      if (reply.node !== target || reply.slot !== slot || !isOwner)
        this.fail('ask-followed', `${answered} (slot ${reply.slot}, ${reply.node}), but ${why}`);
      this.exercised('ask-followed');
    } else {
      const mayRefuse = showReply(reply) === 'CLUSTERDOWN' || (isOwner && this.markOf(slot, 'migrating') !== undefined);
      const isAllowed = reply.type === 'moved' ? !isInvited : mayRefuse;
      const state = isInvited ? 'is importing' : isOwner ? 'is not migrating' : 'does not own';
      if (!isAllowed) this.fail('ask-followed', `${answered}, but ${state} slot ${slot}`);
    }
  }
}
