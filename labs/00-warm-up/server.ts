import { Node, type NodeId, todo } from '#contract';
import type { Message, ServerStatus } from './messages.ts';

/** Issues numbered tickets. This version issues one for every ask, and forgets them in a crash. See part D ★. */
export class Server extends Node<Message, never, never> {
  private tickets = 0;

  override onMessage(from: NodeId, message: Message): void {
    if (message.type !== 'ask') return;
    this.tickets += 1;
    this.send(from, { type: 'answer', id: message.id, ticket: this.tickets });
  }

  /** Returns the question's ticket, and issues one if the question is new. */
  protected ticketFor(_id: string): number {
    return todo('D1: write this method, and use it in onMessage.');
  }

  /** Rebuilds the fields from `this.storage`. */
  protected recover(): void {
    todo('D2: store each new question, read them all back here, and call this method from onStart.');
  }

  get status(): ServerStatus {
    return { tickets: this.tickets };
  }
}
