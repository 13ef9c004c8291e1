import { Node, type NodeId, todo } from '#contract';
import type { AcceptorStatus, Nothing, PaxosMessage, PaxosOptions, Proposal } from './messages.ts';

/** Part A. Acceptors are the memory of the whole system: after a crash an acceptor must still know what it has said. */
export class Acceptor extends Node<PaxosMessage, Nothing, never, PaxosOptions> {
  /** The highest number promised, or 0 if none. */
  private promised = 0;
  /** The highest-numbered proposal accepted. */
  private accepted: Proposal | null = null;

  override onMessage(_from: NodeId, message: PaxosMessage): void {
    switch (message.type) {
      case 'prepare':
        todo('A1: phase 1(b). When do you promise, and what must the promise report?');
        break;
      case 'accept':
        todo('A2: phase 2(b). When do you accept, and whom must you notify?');
        break;
    }
  }

  /** Call this from `onStart`: a crash wipes every field above. */
  protected recover(): void {
    todo('A3: what must be in `this.storage`, and by when? Read it back here.');
  }

  get status(): AcceptorStatus {
    return { promised: this.promised, accepted: this.accepted };
  }
}
