import { Node, type NodeId } from '#contract';
import type { Message, ServerStatus } from '../messages.ts';

/** The server for parts A and B, used instead of yours. It issues a new ticket for every ask, even a repeated one. */
export class PlainServer extends Node<Message, never, never, { readonly issued?: number }> {
  /** It may have issued tickets before the run began. */
  private tickets = this.options.issued ?? 0;

  override onMessage(from: NodeId, message: Message): void {
    if (message.type !== 'ask') return;
    this.tickets += 1;
    this.send(from, { type: 'answer', id: message.id, ticket: this.tickets });
  }

  get status(): ServerStatus {
    return { tickets: this.tickets };
  }
}
