import { Node, type NodeId } from '#contract';
import type { Message } from '../messages.ts';

/**
 * A server controlled by a test: it sends what the test says. If its options name its `cluster`, it also passes on what
 * it receives, so that the test can answer. You do not hand it in.
 */
export class Scripted extends Node<Message, { to: NodeId; message: Message }, Message, { cluster?: NodeId[] }> {
  override onRequest({ to, message }: { to: NodeId; message: Message }): void {
    this.send(to, message);
  }

  override onMessage(_from: NodeId, message: Message): void {
    if (this.options.cluster !== undefined) this.output(message);
  }

  get status(): null {
    return null;
  }
}
