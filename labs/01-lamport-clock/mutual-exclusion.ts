import { Node, type NodeId, todo } from '#contract';
import type { MutexMessage, MutexOutput, MutexRequest, MutexStatus } from './messages.ts';

/**
 * Part B. The paper's five rules. Every process runs the same program, and none is special. You can import `before`,
 * the order ⇒, from './lamport-clock.ts'.
 */
export class MutualExclusion extends Node<MutexMessage, MutexRequest, MutexOutput> {
  // B1: what must a process remember? Use only fields of the class: a clock, the request queue, …

  override onRequest(request: MutexRequest): void {
    switch (request.type) {
      case 'request':
        todo('B2: rule 1. A request is one event with one time. Queue it, and send it to every other process.');
        break;
      case 'release':
        todo('B5: rule 3. Remove the request from your own queue. Who else has it?');
        break;
    }
  }

  override onMessage(_from: NodeId, message: MutexMessage): void {
    switch (message.type) {
      case 'request':
        todo('B3: rule 2. Remember the request, and answer it with an acknowledgement.');
        break;
      case 'acknowledge':
        todo('B3: what does an acknowledgement tell you, and what else tells you the same thing? (Rule 5 needs this.)');
        break;
      case 'release':
        todo('B5: rule 4.');
        break;
    }
    this.maybeGrant();
  }

  /** Outputs { type: 'granted', id } if this process has a waiting request and rule 5 allows it. */
  private maybeGrant(): void {
    todo('B4: rule 5, both conditions. (Which events can make them true?)');
  }

  get status(): MutexStatus {
    return todo('B1: choose the fields of the class, and report them here as a MutexStatus.');
  }
}
