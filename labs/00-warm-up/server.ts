import { Node, type NodeId } from '#contract';
import type { Message, ServerStatus } from './messages.ts';

/** Issues numbered tickets. This version works as long as it does not crash. Part D ★ adds crashes. */
export class Server extends Node<Message, never, never> {
  private tickets = 0;

  override onMessage(from: NodeId, message: Message): void {
    if (message.type !== 'ask') return;
    this.tickets += 1;
    this.send(from, { type: 'answer', id: message.id, ticket: this.tickets });
  }

  get status(): ServerStatus {
    return { tickets: this.tickets };
  }
}
