import { Node, type NodeId, todo } from '#contract';
import type { PaxosMessage, PaxosOptions, ProposerRequest, ProposerStatus } from './messages.ts';

/** Parts B and D. A proposer finds out which value it may propose, and keeps trying until a value is chosen. */
export class Proposer extends Node<PaxosMessage, ProposerRequest, never, PaxosOptions> {
  /** The number of the latest proposal, or 0 if none. */
  private n = 0;
  private phase: ProposerStatus['phase'] = 'idle';

  // B1: choosing a new number. It must be greater than all your earlier ones (including those of earlier boots), no
  // other proposer may ever use it, and every proposer must be able to outbid every other.

  override onRequest(request: ProposerRequest): void {
    switch (request.type) {
      case 'propose':
        todo('B1: remember the value, and start phase 1(a) with a new number.');
        break;
      case 'lead':
        // Ignore this request until step D2.
        break;
    }
  }

  override onMessage(_from: NodeId, message: PaxosMessage): void {
    switch (message.type) {
      case 'promise':
        todo('B2: phase 2(a). Which promises count? When do you have enough, and which value must you then propose?');
        break;
      case 'accepted':
        todo('B3: when do you know that your value was chosen?');
        break;
      case 'refused':
        todo('B5: another proposer is ahead. Which number is high enough?');
        break;
      case 'query':
        todo('C3: a learner is asking. Answer if you know, and find out if you do not. Never invent a value.');
        break;
    }
  }

  override onTimer(_name: string): void {
    todo('B4: set a timer for each phase. If it fires, pause, and try again with a new number.');
  }

  /** From step C4 on, call this when a majority has promised, but there is no value to propose. */
  protected waitForValue(): void {
    todo('C4: nothing has been chosen yet. What do you wait for, and what happens to your timer?');
  }

  /** How many ms to wait before a retry. Until part D, use a fixed time instead. */
  protected backoff(): number {
    return todo('D1: how long should you wait, so that two proposers stop pre-empting each other?');
  }

  /** From step D2 on, call this for the request `lead`. */
  protected lead(): void {
    todo('D2: run phase 1 without a value. What is left to do when it arrives?');
  }

  get status(): ProposerStatus {
    return { n: this.n, phase: this.phase };
  }
}
