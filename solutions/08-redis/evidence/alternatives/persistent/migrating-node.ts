import type { NodeId } from '#contract';
import type { Command, CommandOf, Mark, Message } from '../../../messages.ts';
import { ClusterNode } from './cluster-node.ts';

/** Part D ★. A cluster node that can move a slot. */
export class MigratingNode extends ClusterNode {
  /** The offset that the replicas must reach before we announce anything, or null once they have. */
  private awaited: number | null = null;
  /** The IDs of the `setSlot` commands that we have yet to answer. */
  private owedOks: number[] = [];
  /** The restored keys that we have yet to confirm, and who sent them. */
  private owedKeys = new Map<string, NodeId>();

  override onRequest(command: Command): void {
    if (command.type === 'setSlot') this.setSlot(command);
    else super.onRequest(command);
  }

  override onMessage(from: NodeId, message: Message): void {
    switch (message.type) {
      case 'restore':
        if (!this.isMoving(this.slotOf(message.key), 'importing')) break;
        if (!this.data.has(message.key)) this.append({ type: 'set', key: message.key, value: message.value });
        this.owedKeys.set(message.key, from);
        this.awaitReplicas();
        break;
      case 'restored':
        if (!this.isMoving(this.slotOf(message.key), 'migrating') || !this.data.has(message.key)) break;
        this.append({ type: 'delete', key: message.key });
        this.awaitReplicas();
        break;
      case 'handOver':
        if (!this.isMoving(message.slot, 'importing') || this.owns(message.slot)) break;
        this.claimSlots(this.saved.currentEpoch + 1, [message.slot]);
        break;
      default:
        super.onMessage(from, message);
    }
  }

  protected override assumeRole(master: NodeId | null): void {
    super.assumeRole(master);
    // A new master cannot know which of its steps the other replicas have.
    this.awaited = master === null ? this.offset : null;
    this.owedOks = [];
    this.owedKeys.clear();
  }

  protected override redirect(command: CommandOf<'get' | 'set'>, slot: number): boolean {
    if (command.asking && this.isMoving(slot, 'importing')) return false;
    if (!this.owns(slot) || !this.isMoving(slot, 'migrating')) return super.redirect(command, slot);
    const { id, key, type } = command;
    if (this.data.has(key) && type === 'get') return false;
    if (this.data.has(key) || this.awaited !== null) this.output({ type: 'error', id, code: 'TRYAGAIN' });
    else this.output({ type: 'ask', id, slot, node: this.targetOf(slot) });
    return true;
  }

  protected override tick(): void {
    super.tick();
    if (this.awaited !== null) return;
    for (const slot of this.marks.keys()) if (this.owns(slot) && this.isMoving(slot, 'migrating')) this.move(slot);
  }

  protected override afterEvent(): void {
    super.afterEvent();
    this.announceSteps();
  }

  private setSlot({ id, slot, state, shard }: CommandOf<'setSlot'>): void {
    if (this.master !== null) {
      this.output({ type: 'error', id, code: 'READONLY' });
      return;
    }
    if (!this.isMoving(slot, state)) this.append({ type: 'mark', slot, state, shard });
    this.owedOks.push(id);
    this.awaitReplicas();
  }

  private move(slot: number): void {
    const target = this.targetOf(slot);
    const left = [...this.data].filter(([key]) => this.slotOf(key) === slot);
    for (const [key, value] of left) this.send(target, { type: 'restore', key, value });
    if (left.length === 0) this.send(target, { type: 'handOver', slot });
  }

  private awaitReplicas(): void {
    this.awaited = this.offset;
    this.announceSteps();
  }

  /** Sends the answers that we owe, once every replica that is not flagged FAIL has caught up. */
  private announceSteps(): void {
    if (this.awaited === null) return;
    const ready = [this.self, ...this.replicasAt(this.awaited)];
    if (!this.shard.every((node) => ready.includes(node) || this.failed.has(node))) return;
    this.awaited = null;
    for (const id of this.owedOks.splice(0)) this.output({ type: 'ok', id });
    for (const [key, source] of this.owedKeys) this.send(source, { type: 'restored', key });
    this.owedKeys.clear();
  }

  /** Only a master acts on a mark. */
  private isMoving(slot: number, state: Mark['state']): boolean {
    return this.master === null && this.marks.get(slot)?.state === state;
  }

  private targetOf(slot: number): NodeId {
    return this.claimOf(this.options.shards[this.marks.get(slot)!.shard]!).owner;
  }
}
