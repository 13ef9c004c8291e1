import { Node, type NodeId } from '#contract';
import type { PaxosMessage, PaxosOptions, Received, ScriptedRequest } from '../messages.ts';

/**
 * A scripted agent: it sends what the test tells it to, and ignores what it receives. This lets the tests check your
 * acceptor before you have a proposer, and your learner before you have anything else. Do not change this file. You do
 * not hand it in.
 */
export class Scripted extends Node<PaxosMessage, ScriptedRequest, Received, PaxosOptions> {
  override onRequest({ to, message }: ScriptedRequest): void {
    this.send(to, message);
  }

  get status(): null {
    return null;
  }
}

/** A scripted agent that also passes what it receives to the test, which can then answer. */
export class Relay extends Scripted {
  override onMessage(from: NodeId, message: PaxosMessage): void {
    this.output({ type: 'received', from, message });
  }
}
