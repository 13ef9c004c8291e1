import { Node, type NodeId, todo } from '#contract';
import type { GfsMessage, GfsOptions, Replica } from './messages.ts';

/** Part B. Stores one replica of the chunk, and orders appends while it has the lease. */
export class Chunkserver extends Node<GfsMessage, null, never, GfsOptions> {
  /** This must survive a crash. */
  private replica: Replica = { version: this.options.replicas.includes(this.self) ? 1 : 0, records: [] };

  override onStart(): void {
    todo('B1: send the master a heartbeat now and in every period');
  }

  override onTimer(_name: string): void {
    todo('B1: send the next heartbeat');
  }

  override onMessage(_from: NodeId, message: GfsMessage): void {
    switch (message.type) {
      case 'lease':
        todo('B2: remember the secondaries');
        break;
      case 'append':
      case 'write':
      case 'written':
        todo('B2: choose an offset, have every replica store the record there, and then answer the client');
        break;
      case 'read':
        todo('B4: send your records');
        break;
      case 'newVersion':
      case 'clone':
      case 'copy':
        todo('B6: move to a new version, with your own records or with a copy');
        break;
    }
  }

  /** Call this before you start an append. */
  protected hasLease(): boolean {
    return todo('B5: work out whether the lease has ended, on your own clock');
  }

  get status(): Replica {
    return this.replica;
  }
}
