import { Node, type NodeId, todo } from '#contract';
import type { Answered, ClientOptions, ClientStatus, Message, Request } from './messages.ts';

export class Client extends Node<Message, Request, Answered, ClientOptions> {
  /** Ids of the questions that are waiting for an answer. */
  private readonly waiting = new Set<string>();

  /** Called when the application asks a question. */
  override onRequest(request: Request): void {
    this.waiting.add(request.id);
    this.send(this.options.server, { type: 'ask', id: request.id });
    // Part B: what if that message is lost?
  }

  /** Called when a message arrives. */
  override onMessage(_from: NodeId, message: Message): void {
    if (message.type !== 'answer') return;
    this.waiting.delete(message.id);
    // Part A: replace the next line with one that tells the application.
    todo("Part A: in client.ts, tell the application: this.output({ type: 'answered', id: …, ticket: … }).");
    // Part B: what if this answer arrives a second time?
  }

  /** Called when one of this node's timers fires. `name` is the name that was passed to `setTimer`. */
  override onTimer(_name: string): void {
    // Part B
  }

  get status(): ClientStatus {
    return { waiting: this.waiting.size };
  }
}
