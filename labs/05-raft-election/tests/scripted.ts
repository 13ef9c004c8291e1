import { Node, type NodeId } from '#contract';
import type { Message } from '../messages.ts';

/** A scripted server: it sends what the test tells it to, and reports what it receives. You do not hand it in. */
export class Scripted extends Node<Message, { to: NodeId; message: Message }, Message> {
  override onRequest({ to, message }: { to: NodeId; message: Message }): void {
    this.send(to, message);
  }

  override onMessage(_from: NodeId, message: Message): void {
    this.output(message);
  }

  get status(): null {
    return null;
  }
}
