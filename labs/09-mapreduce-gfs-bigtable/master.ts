import { Node, type NodeId, todo } from '#contract';
import type { GfsMessage, GfsOptions } from './messages.ts';

/** Part B. Chooses the replicas of the chunk and its primary. No record ever passes through it. */
export class Master extends Node<GfsMessage, null, never, GfsOptions> {
  override onStart(): void {
    todo('B1: start with options.replicas in version 1');
  }

  override onMessage(_from: NodeId, message: GfsMessage): void {
    if (message.type === 'heartbeat') todo('B1: grant or extend the lease');
    if (message.type === 'locate') todo('B1: name the primary and the replicas');
  }

  override onTimer(_name: string): void {
    todo('B7: notice a silent chunkserver');
  }

  /** Call this at a heartbeat, if a member has fallen silent. */
  protected replaceMembers(): void {
    todo('B7: choose a new set of replicas, and bring them up to date');
  }

  /** Call this before you send a lease. */
  protected mayGrant(_primary: NodeId): boolean {
    return todo('B8: wait until the members are ready, and the previous lease is over');
  }

  /** Call this from `onStart`, if you find that you have run before. */
  protected recover(): void {
    todo('B9: load your two numbers, and wait out a lease');
  }

  get status(): null {
    return null;
  }
}
