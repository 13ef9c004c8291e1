import { Node, type NodeId, todo } from '#contract';
import type { Answered, ClientOptions, ClientStatus, Message, Request } from './messages.ts';

export class Client extends Node<Message, Request, Answered, ClientOptions> {
  /** Ids of the questions that are waiting for an answer. */
  private readonly waiting = new Set<string>();

  /** Called when the application asks a question. */
  override onRequest(request: Request): void {
    this.waiting.add(request.id);
    this.send(this.options.server, { type: 'ask', id: request.id });
    // B1: what if that message is lost?
  }

  /** Called when a message arrives. */
  override onMessage(_from: NodeId, message: Message): void {
    if (message.type !== 'answer') return;
    this.waiting.delete(message.id);
    // A1: replace the next line with one that tells the application.
    todo("A1: tell the application: this.output({ type: 'answered', id: …, ticket: … }).");
  }

  /** Called when one of this node's timers fires. `name` is the name that was passed to `setTimer`. */
  override onTimer(_name: string): void {
    todo('B1: set a timer in onRequest. When it fires here, ask again and set it again.');
  }

  /** Stops waiting for the answer to a question. Returns false if it has been answered before. */
  protected stopWaiting(_id: string): boolean {
    return todo('B2: write this method, and use it in onMessage to ignore a second answer.');
  }

  get status(): ClientStatus {
    return { waiting: this.waiting.size };
  }
}
