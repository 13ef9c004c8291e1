import type { NodeId } from '#contract';
import type { Command, CommandOf, Entry, Mark, Message } from '../../../messages.ts';
import { ClusterNode } from './cluster-node.ts';

/** Part D ★. A cluster node that can move a slot. */
export class MigratingNode extends ClusterNode {
  /** For each slot, the offset of its latest step in this reign. */
  private steps = new Map<number, number>();
  private oks: { id: number; offset: number }[] = [];
  private restores = new Map<string, { to: NodeId; offset: number }>();

  protected override follow(master: NodeId | null): boolean {
    if (!super.follow(master)) return false;
    this.steps.clear();
    this.oks = [];
    this.restores.clear();
    return true;
  }

  private step(slot: number, entry: Entry): void {
    this.append(entry);
    this.steps.set(slot, this.offset);
  }

  /** Any inherited entry may be a step, so after a promotion this is the offset of the promotion. */
  private lastStep(slot: number): number {
    return this.steps.get(slot) ?? this.previous.offset;
  }

  private replicated(offset: number): boolean {
    return this.shard.every(
      (node) => node === this.self || this.failed.has(node) || (this.reports.get(node)?.highest ?? -1) >= offset,
    );
  }

  private marked(slot: number, state: Mark['state']): Mark | undefined {
    const mark = this.marks.get(slot);
    return this.master === null && mark?.state === state ? mark : undefined;
  }

  private partner({ shard }: Mark): NodeId {
    return this.shardClaim(this.options.shards[shard]!).owner;
  }

  private confirmMarks(): void {
    this.oks = this.oks.filter(({ id, offset }) => {
      if (!this.replicated(offset)) return true;
      this.output({ type: 'ok', id });
      return false;
    });
  }

  override onRequest(command: Command): void {
    if (command.type !== 'setSlot') return super.onRequest(command);
    if (this.master !== null) return;
    const { id, slot, state, shard } = command;
    if (this.marked(slot, state)?.shard !== shard) this.step(slot, { type: 'mark', slot, state, shard });
    this.oks.push({ id, offset: this.lastStep(slot) });
    this.confirmMarks();
  }

  protected override route(command: CommandOf<'get' | 'set'>, slot: number): void {
    const { id, key } = command;
    const migrating = this.marked(slot, 'migrating');
    if (migrating && this.saved.slots[slot]!.owner === this.self) {
      if (this.data.has(key) || !this.replicated(this.lastStep(slot)))
        this.output({ type: 'error', id, code: 'TRYAGAIN' });
      else this.output({ type: 'ask', id, slot, node: this.partner(migrating) });
    } else if (command.asking && this.marked(slot, 'importing')) this.execute(command);
    else super.route(command, slot);
  }

  override onMessage(from: NodeId, message: Message): void {
    switch (message.type) {
      case 'restore': {
        const { key, value } = message;
        const slot = this.slotOf(key);
        if (!this.marked(slot, 'importing')) break;
        if (!this.data.has(key)) this.step(slot, { type: 'set', key, value });
        this.restores.set(key, { to: from, offset: this.restores.get(key)?.offset ?? this.offset });
        break;
      }
      case 'restored': {
        const { key } = message;
        const slot = this.slotOf(key);
        if (this.marked(slot, 'migrating') && this.data.has(key)) this.step(slot, { type: 'delete', key });
        break;
      }
      case 'handOver':
        if (!this.marked(message.slot, 'importing') || this.saved.slots[message.slot]!.owner === this.self) break;
        this.seize([message.slot]);
        this.heartbeat();
        break;
      default:
        super.onMessage(from, message);
    }
    this.confirmMarks();
  }

  protected override tick(): void {
    super.tick();
    if (this.master !== null) return;
    this.confirmMarks();
    for (const [key, { to, offset }] of this.restores) {
      if (!this.replicated(offset)) continue;
      this.restores.delete(key);
      this.send(to, { type: 'restored', key });
    }
    for (const [slot, mark] of this.marks) {
      if (mark.state !== 'migrating' || !this.replicated(this.lastStep(slot))) continue;
      const to = this.partner(mark);
      const left = [...this.data].filter(([key]) => this.slotOf(key) === slot);
      for (const [key, value] of left) this.send(to, { type: 'restore', key, value });
      if (left.length === 0 && this.shard.includes(this.saved.slots[slot]!.owner))
        this.send(to, { type: 'handOver', slot });
    }
  }
}
