import type { NodeId } from '#contract';
import type { Command, CommandOf, Mark, Message } from '../../../messages.ts';
import { ClusterNode } from './cluster-node.ts';

/** Part D. "Live reconfiguration" in the Cluster specification, with Valkey's replicated CLUSTER SETSLOT. */
export class MigratingNode extends ClusterNode {
  /** The steps that are announced once the replicas have reached an offset, by name. */
  private steps = new Map<string, { offset: number; announce: () => void }>();

  override onRequest(command: Command): void {
    if (command.type === 'setSlot') this.onSetSlot(command);
    else super.onRequest(command);
    this.announceSteps();
  }

  override onMessage(from: NodeId, message: Message): void {
    switch (message.type) {
      case 'restore': {
        const { key, value } = message;
        if (this.markOf(this.slotOf(key))?.state !== 'importing') break;
        // RESTORE without REPLACE: a late copy must not undo a client's write.
        if (!this.data.has(key)) this.propagate({ type: 'set', key, value });
        this.onceReplicated(`restored:${from}:${key}`, () => this.send(from, { type: 'restored', key }));
        break;
      }
      case 'restored': {
        // MIGRATE deletes the key once the target has answered OK.
        const mark = this.markOf(this.slotOf(message.key));
        if (mark?.state !== 'migrating' || !this.data.has(message.key)) break;
        this.propagate({ type: 'delete', key: message.key });
        if (this.keysIn(mark.slot).length === 0) this.migrate(mark);
        break;
      }
      case 'handOver':
        // SETSLOT NODE: the importing node takes a new epoch without agreement.
        if (this.markOf(message.slot)?.state === 'importing' && this.ownerOf(message.slot) !== this.self) {
          this.claimSlots(this.saved.currentEpoch + 1, message.slot);
        }
        break;
      default:
        super.onMessage(from, message);
    }
    this.announceSteps();
  }

  protected override clusterCron(): void {
    super.clusterCron();
    for (const mark of this.marks.values()) this.migrate(mark);
    this.announceSteps();
  }

  private onSetSlot({ id, slot, state, shard }: CommandOf<'setSlot'>): void {
    if (this.master !== null) {
      this.output({ type: 'error', id, code: 'READONLY' });
      return;
    }
    if (!this.marks.has(slot)) this.propagate({ type: 'mark', slot, state, shard });
    this.onceReplicated(`ok:${id}`, () => this.output({ type: 'ok', id }));
  }

  /** "ASK redirection" */
  protected override route(command: CommandOf<'get' | 'set'>): void {
    const mark = this.markOf(this.slotOf(command.key));
    if (mark?.state === 'importing' && command.asking === true) this.execute(command);
    else if (mark !== undefined && this.isSource(mark)) this.onMigratingKey(command, mark);
    else super.route(command);
  }

  /** The source serves existing keys, but only for reading, because MIGRATE does not block the server here. */
  private onMigratingKey(command: CommandOf<'get' | 'set'>, mark: Mark): void {
    const exists = this.data.has(command.key);
    const node = this.targetOf(mark);
    if (exists && command.type === 'get') {
      this.execute(command);
    } else if (!exists && node !== undefined && this.isReplicated(this.offset)) {
      this.output({ type: 'ask', id: command.id, slot: mark.slot, node });
    } else {
      this.output({ type: 'error', id: command.id, code: 'TRYAGAIN' });
    }
  }

  /** The work of redis-cli: GETKEYSINSLOT and MIGRATE until no key is left, and then SETSLOT NODE. */
  private migrate(mark: Mark): void {
    if (!this.isSource(mark)) return;
    const { slot } = mark;
    if (this.keysIn(slot).length === 0) {
      this.onceReplicated(`handOver:${slot}`, () => this.tellTarget(mark, { type: 'handOver', slot }));
      return;
    }
    this.onceReplicated(`restore:${slot}`, () => {
      for (const [key, value] of this.keysIn(slot)) this.tellTarget(mark, { type: 'restore', key, value });
    });
  }

  private tellTarget(mark: Mark, message: Message): void {
    const target = this.targetOf(mark);
    if (target !== undefined && this.isSource(mark)) this.send(target, message);
  }

  private onceReplicated(name: string, announce: () => void): void {
    if (!this.steps.has(name)) this.steps.set(name, { offset: this.offset, announce });
  }

  private announceSteps(): void {
    if (this.master !== null) this.steps.clear();
    for (const [name, { offset, announce }] of this.steps) {
      if (!this.isReplicated(offset)) continue;
      this.steps.delete(name);
      announce();
    }
  }

  private isReplicated(offset: number): boolean {
    const confirmed = this.replicasAt(offset);
    return this.shard.every((node) => node === this.self || this.failed.has(node) || confirmed.includes(node));
  }

  /** Only a master acts on a mark. */
  private markOf(slot: number): Mark | undefined {
    return this.master === null ? this.marks.get(slot) : undefined;
  }

  private isSource({ slot }: Mark): boolean {
    return this.markOf(slot)?.state === 'migrating' && this.ownerOf(slot) === this.self;
  }

  private targetOf(mark: Mark): NodeId | undefined {
    return this.leadingRow(this.options.shards[mark.shard] ?? [])?.owner;
  }

  private keysIn(slot: number): [string, string][] {
    return [...this.data].filter(([key]) => this.slotOf(key) === slot);
  }
}
