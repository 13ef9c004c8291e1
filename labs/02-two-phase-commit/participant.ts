import { Node, type NodeId, todo } from '#contract';
import type {
  CommitMessage,
  CommitOptions,
  ParticipantOutput,
  ParticipantRequest,
  ParticipantStatus,
} from './messages.ts';

/**
 * Parts B and C. Manages some of the bank's accounts. Once it has voted yes, it must remain able to either commit or
 * abort until it learns the outcome. Write records to `this.storage.log('tx')`, as objects with a field `tx`.
 */
export class Participant extends Node<CommitMessage, ParticipantRequest, ParticipantOutput, CommitOptions> {
  // B1: what must it remember: accounts, locks, intentions, outcomes?

  override onStart(): void {
    // C1: according to the log, which transactions are prepared, which are decided, and what are the balances?
    if (this.storage.log('tx').length > 0) todo('C1: read the log after a crash. Which transactions are in doubt?');
  }

  override onRequest(_request: ParticipantRequest): void {
    todo('B7: refuse. Nothing is sent now, but what must happen when the prepare arrives?');
  }

  override onMessage(_from: NodeId, message: CommitMessage): void {
    switch (message.type) {
      case 'prepare':
        todo('B3: can you do this work? Record your intentions, then vote. (Have you seen this prepare before?)');
        break;
      case 'decision':
        todo('B6: apply the work or discard it; then acknowledge. (Have you seen this decision before?)');
        break;
      case 'inquire':
        todo(
          'C3: another participant is in doubt. What do you say if you have decided, are in doubt, or have not voted?',
        );
        break;
      case 'answer':
        todo('B8: an answer to your inquiry. Are you still in doubt? What does "uncertain" allow you to do?');
        break;
      case 'vote':
      case 'acknowledge':
        break; // for the coordinator
    }
  }

  override onTimer(_name: string): void {
    todo('B8: in doubt for too long. Ask the coordinator, and keep asking.');
  }

  /** From part C on, call this whenever you ask the coordinator. */
  protected askOtherWriters(_tx: string): void {
    todo('C2: the coordinator may be down. Who else could know the outcome?');
  }

  get status(): ParticipantStatus {
    return todo('B1: report transactions, balances and locks, as a ParticipantStatus.');
  }
}
