import { Node, type NodeId } from '#contract';
import type { Message } from '../messages.ts';

/** A server controlled by a test: it sends what the script says and ignores what it receives. You do not hand it in. */
export class Scripted extends Node<Message, { to: NodeId; message: Message }, never> {
  override onRequest({ to, message }: { to: NodeId; message: Message }): void {
    this.send(to, message);
  }

  get status(): null {
    return null;
  }
}
