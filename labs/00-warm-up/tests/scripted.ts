import { Node } from '#contract';
import type { ClientOptions, Message, Request } from '../messages.ts';

/** A scripted client: it asks once whenever the test tells it to, and ignores the answers. */
export class Scripted extends Node<Message, Request, never, ClientOptions> {
  override onRequest({ id }: Request): void {
    this.send(this.options.server, { type: 'ask', id });
  }

  get status(): null {
    return null;
  }
}
