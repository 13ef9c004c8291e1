import type { NodeId } from '#contract';
import type { Command, CommandOf, Entry, Mark, Message, Reply } from '../../../messages.ts';
import { ClusterNode } from './cluster-node.ts';

/** Part D ★. A cluster node that can move a slot. It announces a step only once its replicas have it. */
export class MigratingNode extends ClusterNode {
  /** For each slot, the offset of its latest mark or deletion in this reign. */
  private lastSteps = new Map<number, number>();
  /** The slot of each unanswered `setSlot`, by command ID. */
  private pendingMarks = new Map<number, number>();
  /** The keys to confirm once the replicas have reached `offset`. */
  private pendingKeys = new Map<string, { source: NodeId; offset: number }>();

  protected override takeRole(master: NodeId | null): void {
    this.lastSteps.clear();
    this.pendingMarks.clear();
    this.pendingKeys.clear();
    super.takeRole(master);
  }

  protected override cron(): void {
    super.cron();
    for (const [id, slot] of this.pendingMarks) {
      if (!this.isSettled(slot)) continue;
      this.pendingMarks.delete(id);
      this.output({ type: 'ok', id });
    }
    for (const [key, { source, offset }] of this.pendingKeys) {
      if (!this.isReplicated(offset)) continue;
      this.pendingKeys.delete(key);
      this.send(source, { type: 'restored', key });
    }
  }

  protected override everyPeriod(): void {
    super.everyPeriod();
    for (const slot of this.marks.keys()) {
      if (!this.isMoving(slot, 'migrating') || !this.owns(slot) || !this.isSettled(slot)) continue;
      const target = this.targetOf(slot);
      const left = [...this.data].filter(([key]) => this.slotOf(key) === slot);
      for (const [key, value] of left) this.send(target, { type: 'restore', key, value });
      if (left.length === 0) this.send(target, { type: 'handOver', slot });
    }
  }

  override onRequest(command: Command): void {
    if (command.type !== 'setSlot') {
      super.onRequest(command);
    } else if (this.master !== null) {
      this.output({ type: 'error', id: command.id, code: 'READONLY' });
    } else {
      const { id, slot, state, shard } = command;
      if (!this.isMoving(slot, state)) this.takeStep(slot, { type: 'mark', slot, state, shard });
      this.pendingMarks.set(id, slot);
    }
  }

  protected override redirect(command: CommandOf<'get' | 'set'>, slot: number): Reply | null {
    if (command.asking && this.isMoving(slot, 'importing')) return null;
    if (!this.owns(slot) || !this.isMoving(slot, 'migrating')) return super.redirect(command, slot);
    const tryAgain: Reply = { type: 'error', id: command.id, code: 'TRYAGAIN' };
    if (this.data.has(command.key)) return command.type === 'get' ? null : tryAgain;
    return this.isSettled(slot) ? { type: 'ask', id: command.id, slot, node: this.targetOf(slot) } : tryAgain;
  }

  override onMessage(from: NodeId, message: Message): void {
    switch (message.type) {
      case 'restore':
        if (this.isMoving(this.slotOf(message.key), 'importing')) this.restore(from, message.key, message.value);
        break;
      case 'restored': {
        const { key } = message;
        const slot = this.slotOf(key);
        if (this.isMoving(slot, 'migrating') && this.data.has(key)) this.takeStep(slot, { type: 'delete', key });
        break;
      }
      case 'handOver':
        if (!this.isMoving(message.slot, 'importing') || this.owns(message.slot)) break;
        this.claimSlots(this.saved.currentEpoch + 1, [message.slot]);
        break;
      default:
        super.onMessage(from, message);
    }
  }

  /** Never overwrites a key, because a client may have changed it since the first copy arrived. */
  private restore(source: NodeId, key: string, value: string): void {
    if (!this.data.has(key)) this.append({ type: 'set', key, value });
    this.pendingKeys.set(key, { source, offset: this.pendingKeys.get(key)?.offset ?? this.offset });
  }

  private takeStep(slot: number, entry: Entry): void {
    this.append(entry);
    this.lastSteps.set(slot, this.offset);
  }

  /** Whether the replicas have the slot's steps. Any report in this reign covers the steps that we inherited. */
  private isSettled(slot: number): boolean {
    return this.isReplicated(this.lastSteps.get(slot) ?? 0);
  }

  private isReplicated(offset: number): boolean {
    return this.shard.every((node) => node === this.self || this.failed.has(node) || this.hasReached(node, offset));
  }

  /** Replicas keep the marks too, but only a master acts on them. */
  private isMoving(slot: number, state: Mark['state']): boolean {
    return this.master === null && this.marks.get(slot)?.state === state;
  }

  private owns(slot: number): boolean {
    return this.row(slot).owner === this.self;
  }

  private targetOf(slot: number): NodeId {
    return this.masterOf(this.options.shards[this.marks.get(slot)!.shard]!);
  }
}
