import { Node, type NodeId, todo } from '#contract';
import type { LearnerOutput, LearnerStatus, Nothing, PaxosMessage, PaxosOptions } from './messages.ts';

/** Part C. A learner is notified of what acceptors accept, and works out when a value has been chosen. */
export class Learner extends Node<PaxosMessage, Nothing, LearnerOutput, PaxosOptions> {
  private learned: string | null = null;

  override onStart(): void {
    // C2: you may miss every message, so set a timer.
  }

  override onMessage(_from: NodeId, message: PaxosMessage): void {
    switch (message.type) {
      case 'accepted':
        todo('C1: when do `accepted` messages show that a value is chosen? What if you are the distinguished learner?');
        break;
      case 'learned':
        todo('C1: another agent knows the value. Report it to the application once.');
        break;
    }
  }

  override onTimer(_name: string): void {
    todo('C2: set a timer in onStart. Keep asking proposers until you know the value, whatever else you receive.');
  }

  get status(): LearnerStatus {
    return { learned: this.learned };
  }
}
