import { Node } from '#contract';
import type { PaxosMessage, PaxosOptions, ScriptedRequest } from '../messages.ts';

/**
 * A scripted agent: it sends what the test tells it to, and ignores what it receives. This lets the tests check your
 * acceptor before you have a proposer, and your learner before you have anything else. Do not change this file. You do
 * not hand it in.
 */
export class Scripted extends Node<PaxosMessage, ScriptedRequest, never, PaxosOptions> {
  override onRequest({ to, message }: ScriptedRequest): void {
    this.send(to, message);
  }

  get status(): null {
    return null;
  }
}
