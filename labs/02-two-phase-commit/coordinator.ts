import { Node, type NodeId, todo } from '#contract';
import type {
  CommitMessage,
  CommitOptions,
  CoordinatorOutput,
  CoordinatorRequest,
  CoordinatorStatus,
} from './messages.ts';

/**
 * Parts B and C. Collects the participants' votes, decides once, and tells them. Write records to
 * `this.storage.log('tx')`, as objects with a field `tx`. After a crash, answer "abort" to any inquiry about a
 * transaction that has no record.
 */
export class Coordinator extends Node<CommitMessage, CoordinatorRequest, CoordinatorOutput, CommitOptions> {
  // B1: what must it remember about a transaction while it collects votes, and after the decision?

  override onStart(): void {
    // C1: what does the log say was decided, and who may not know it yet?
    if (this.storage.log('tx').length > 0) todo('C1: read the log after a crash, and finish what was decided.');
  }

  override onRequest(_request: CoordinatorRequest): void {
    todo('B2: begin. Send each participant its own work, and the list of writers.');
  }

  override onMessage(_from: NodeId, message: CommitMessage): void {
    switch (message.type) {
      case 'vote':
        todo('B4: a participant has voted. When are there enough votes to decide, and what do you decide?');
        break;
      case 'acknowledge':
        todo('B9: who still does not know? When may this transaction be forgotten?');
        break;
      case 'inquire':
        todo('B8: answer a participant in doubt. What do you say when you have no record?');
        break;
      case 'prepare':
      case 'decision':
      case 'answer':
        break; // for participants
    }
  }

  override onTimer(_name: string): void {
    todo('B5: a vote has been missing for too long. Set this timer when the transaction begins.');
  }

  get status(): CoordinatorStatus {
    return todo('B1: report what you know about transactions, as a CoordinatorStatus.');
  }
}
