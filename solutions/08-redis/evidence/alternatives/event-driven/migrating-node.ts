import type { NodeId } from '#contract';
import type { Command, CommandOf, Entry, Message } from '../../../messages.ts';
import { ClusterNode } from './cluster-node.ts';

/** Part D ★. A cluster node that can move a slot. Each announcement waits only for the step that it announces. */
export class MigratingNode extends ClusterNode {
  /** The offsets of this reign's steps: `mark/SLOT`, `key/KEY` (it appeared or went), `drain/SLOT` (last deletion). */
  private steps = new Map<string, number>();
  private owedOk = new Map<number, number>();
  private owedRestored = new Map<string, NodeId>();
  /** What has been sent in this half period. */
  private sent = new Set<string>();

  protected override enterRole(): void {
    for (const book of [this.steps, this.owedOk, this.owedRestored, this.sent]) book.clear();
    super.enterRole();
  }

  protected override commit(entry: Entry): void {
    const offset = this.offset + 1;
    if (entry.type === 'mark') this.steps.set(`mark/${entry.slot}`, offset);
    else if (entry.type === 'delete')
      this.steps.set(`key/${entry.key}`, offset).set(`drain/${this.slotOf(entry.key)}`, offset);
    else if (!this.data.has(entry.key)) this.steps.set(`key/${entry.key}`, offset);
    super.commit(entry);
  }

  /** Do all unflagged replicas have these steps? An inherited step may be as late as the promotion. */
  private replicated(...steps: string[]): boolean {
    const offset = Math.max(...steps.map((step) => this.steps.get(step) ?? this.promotedAt.offset));
    return this.options.shards[this.shard]!.every(
      (id) => id === this.self || this.failed.has(id) || this.hasReached(id, offset),
    );
  }

  private marked(slot: number, state: 'migrating' | 'importing'): boolean {
    return this.master === null && this.marks.get(slot)?.state === state;
  }

  override onRequest(command: Command): void {
    if (command.type !== 'setSlot') return super.onRequest(command);
    const { id, slot, state, shard } = command;
    if (this.master !== null) return this.output({ type: 'error', id, code: 'READONLY' });
    if (!this.marked(slot, state) || this.marks.get(slot)!.shard !== shard)
      this.commit({ type: 'mark', slot, state, shard });
    this.owedOk.set(id, slot);
    this.advance();
  }

  protected override accepts(slot: number, command: CommandOf<'get' | 'set'>): boolean {
    return super.accepts(slot, command) || (command.asking === true && this.marked(slot, 'importing'));
  }

  protected override execute(slot: number, command: CommandOf<'get' | 'set'>): void {
    const { id, key } = command;
    const here = this.data.has(key);
    if (!this.marked(slot, 'migrating') || (here && command.type === 'get')) super.execute(slot, command);
    else if (here || !this.replicated(`mark/${slot}`, `key/${key}`))
      this.output({ type: 'error', id, code: 'TRYAGAIN' });
    else this.output({ type: 'ask', id, slot, node: this.masterOf(this.marks.get(slot)!.shard) });
  }

  protected override receive(from: NodeId, message: Message): void {
    switch (message.type) {
      case 'restore': {
        const { key, value } = message;
        if (!this.marked(this.slotOf(key), 'importing')) return;
        if (!this.data.has(key)) this.commit({ type: 'set', key, value });
        this.owedRestored.set(key, from);
        return;
      }
      case 'restored': {
        const { key } = message;
        if (this.marked(this.slotOf(key), 'migrating') && this.data.has(key)) this.commit({ type: 'delete', key });
        return;
      }
      case 'handOver':
        if (this.marked(message.slot, 'importing') && this.table[message.slot]!.owner !== this.self)
          this.claimAnew([message.slot]);
        return;
      default:
        super.receive(from, message);
    }
  }

  protected override resend(): void {
    this.sent.clear();
  }

  private sendOnce(to: NodeId, what: string, message: Message): void {
    const tag = JSON.stringify([to, what]);
    if (!this.sent.has(tag)) this.send(to, message);
    this.sent.add(tag);
  }

  protected override advance(): void {
    super.advance();
    if (this.master !== null) return;
    for (const [id, slot] of this.owedOk) {
      if (!this.replicated(`mark/${slot}`)) continue;
      this.owedOk.delete(id);
      this.output({ type: 'ok', id });
    }
    for (const [key, to] of this.owedRestored) {
      if (!this.replicated(`key/${key}`)) continue;
      this.owedRestored.delete(key);
      this.send(to, { type: 'restored', key });
    }
    for (const { slot, state, shard } of this.marks.values()) {
      if (state !== 'migrating' || !this.replicated(`mark/${slot}`)) continue;
      const target = this.masterOf(shard);
      const left = [...this.data].filter(([key]) => this.slotOf(key) === slot);
      for (const [key, value] of left) this.sendOnce(target, `key/${key}`, { type: 'restore', key, value });
      // After two elections, the row may name a member of this shard that is no longer its master.
      const ours = this.shardOf(this.table[slot]!.owner) === this.shard;
      if (ours && left.length === 0 && this.replicated(`drain/${slot}`))
        this.sendOnce(target, `slot/${slot}`, { type: 'handOver', slot });
    }
  }
}
