import type { NodeId } from '#contract';
import { ClusterNode } from './cluster-node.ts';
import type { Command, CommandOf, Entry, Message, Reply } from './messages.ts';

/** Every step of a move is an entry in the stream, and nobody hears of a step before the replicas have it. */
export class MigratingNode extends ClusterNode {
  /** The offset after the latest step. */
  private lastStep = 0;
  /** What to confirm once the replicas have that offset: `setSlot` commands, and keys with their senders. */
  private readonly commands = new Set<number>();
  private readonly restored = new Map<string, NodeId>();
  /** Whether to send the next key as soon as that is safe. */
  private isDue = false;

  protected override follow(master: NodeId | null): void {
    if (master === this.master) return;
    super.follow(master);
    // The other replicas may have missed the old master's last steps.
    this.lastStep = this.offset;
    this.commands.clear();
    this.restored.clear();
  }

  private step(entry: Entry): void {
    this.append(entry);
    this.lastStep = this.offset;
    this.isDue = true;
  }

  private isReplicated(): boolean {
    return (this.options.shards[this.shard] ?? []).every(
      (node) => node === this.self || this.failed.has(node) || (this.reports.get(node)?.offset ?? 0) >= this.lastStep,
    );
  }

  private isMarked(slot: number, state: 'migrating' | 'importing'): boolean {
    return this.master === null && this.marks.get(slot)?.state === state;
  }

  private owns(slot: number): boolean {
    return this.rowOf(slot).owner === this.self;
  }

  /** The mark names a shard, because the target may fail over. */
  private targetOf(slot: number): NodeId {
    return this.masters[this.marks.get(slot)?.shard ?? this.shard] as NodeId; // every shard has a master
  }

  override onRequest(command: Command): void {
    if (command.type !== 'setSlot' || this.master !== null) return super.onRequest(command);
    const { id, slot, state, shard } = command;
    if (!this.isMarked(slot, state)) this.step({ type: 'mark', slot, state, shard });
    this.commands.add(id);
    this.proceed();
  }

  protected override redirect(command: CommandOf<'get' | 'set'>, slot: number): Reply | undefined {
    const { id, key, type, asking } = command;
    if (asking && this.isMarked(slot, 'importing')) return undefined;
    if (!this.owns(slot) || !this.isMarked(slot, 'migrating')) return super.redirect(command, slot);
    // The keys that are left are read-only, so that every copy in flight has the final value.
    if (this.data.has(key)) return type === 'get' ? undefined : { type: 'error', id, code: 'TRYAGAIN' };
    if (!this.isReplicated()) return { type: 'error', id, code: 'TRYAGAIN' };
    return { type: 'ask', id, slot, node: this.targetOf(slot) };
  }

  override onMessage(from: NodeId, message: Message): void {
    if (message.type === 'restore' && this.isMarked(this.slotOf(message.key), 'importing')) {
      const { key, value } = message;
      // A late copy must not overwrite what a client has written here since.
      if (!this.data.has(key)) this.step({ type: 'set', key, value });
      this.restored.set(key, from);
    } else if (message.type === 'restored' && this.isMarked(this.slotOf(message.key), 'migrating')) {
      if (this.data.has(message.key)) this.step({ type: 'delete', key: message.key });
    } else if (message.type === 'handOver' && this.isMarked(message.slot, 'importing')) {
      if (!this.owns(message.slot)) this.claim([...this.shardClaim().slots, message.slot]);
    } else super.onMessage(from, message);
    this.proceed();
  }

  protected override tick(): void {
    super.tick();
    this.isDue = true;
    this.proceed();
  }

  private proceed(): void {
    if (this.master !== null || this.marks.size === 0 || !this.isReplicated()) return;
    for (const id of this.commands) this.output({ type: 'ok', id });
    for (const [key, source] of this.restored) this.send(source, { type: 'restored', key });
    this.commands.clear();
    this.restored.clear();
    if (!this.isDue) return;
    this.isDue = false;
    for (const { slot, state } of this.marks.values()) {
      if (state !== 'migrating' || !this.owns(slot)) continue;
      const next = [...this.data].find(([key]) => this.slotOf(key) === slot);
      this.send(
        this.targetOf(slot),
        next ? { type: 'restore', key: next[0], value: next[1] } : { type: 'handOver', slot },
      );
    }
  }
}
