import { Node, type NodeId } from '#contract';
import type { Message, ServerStatus } from '../../../messages.ts';

/**
 * Birrell and Nelson, §3.2: the callee looks up each call identifier, which includes the calling machine, in a table.
 * The paper's table is volatile, and a crash breaks the binding. No message can say so here, so the table is stored.
 */
export class Server extends Node<Message, never, never> {
  private executed = 0;

  override onStart(): void {
    this.executed = this.storage.keys().length;
  }

  override onMessage(from: NodeId, call: Message): void {
    if (call.type !== 'ask') return;
    const identifier = JSON.stringify([from, call.id]);
    let ticket = this.storage.get<number>(identifier);
    if (ticket === undefined) {
      this.executed += 1;
      ticket = this.executed;
      this.storage.set(identifier, ticket);
    }
    this.send(from, { type: 'answer', id: call.id, ticket });
  }

  get status(): ServerStatus {
    return { tickets: this.executed };
  }
}
