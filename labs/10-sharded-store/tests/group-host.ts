import { type Json, Node, type NodeId } from '#contract';
import { Group } from '../group.ts';
import type { GroupStatus, StateMachine, StoreOptions } from '../messages.ts';

/**
 * Runs your `Group` in parts A to D. One node stands for all the replicas: the order in which messages arrive is their
 * log, and a crash is a failover to a replica that has just installed a snapshot. You do not hand it in.
 */
export class GroupHost extends Node<unknown, null, null, StoreOptions & { readonly takesSnapshots?: boolean }> {
  private readonly group: StateMachine<unknown, unknown> = new Group(this);
  private isTicking = false;

  override onStart(): void {
    const stored = super.storage.get<{ snapshot: Json }>('group');
    if (stored === undefined) return this.scheduleTick();
    this.group.restore(stored.snapshot);
    // What `restore` has dropped is gone, even if no other entry follows.
    this.finishEntry();
  }

  override onMessage(from: NodeId, message: unknown): void {
    this.group.onMessage(from, message);
    this.finishEntry();
  }

  override onTimer(): void {
    this.isTicking = false;
    this.group.onTick();
    this.finishEntry();
  }

  get status(): GroupStatus {
    return this.group.status;
  }

  /** The worlds crash this node only between handlers, so it is safe to write after the group has sent. */
  private finishEntry(): void {
    // It is wrapped, so that the error about a Map in it mentions the snapshot.
    if (this.options.takesSnapshots) super.storage.set('group', { snapshot: this.group.snapshot() as Json });
    this.scheduleTick();
  }

  private scheduleTick(): void {
    const { isBusy } = this.group;
    if (isBusy && !this.isTicking) super.setTimer('tick', this.options.period);
    if (!isBusy && this.isTicking) this.cancelTimer('tick');
    this.isTicking = isBusy;
  }

  // The group has this node as its `host`, so that a mistake in a `send` is reported at the group's own line. But it
  // must not use what would differ from one replica to the next.

  override get storage(): never {
    throw new Error('A group has no storage. Put what it must remember into its snapshot.');
  }

  override setTimer(): never {
    throw new Error('A group has no timers. Make isBusy true, and act in onTick.');
  }

  override now(): never {
    throw new Error('A group has no clock, because its replicas would disagree. Count ticks instead.');
  }

  override random(): never {
    throw new Error('A group has no random numbers, because its replicas would disagree. Let the client draw them.');
  }
}
