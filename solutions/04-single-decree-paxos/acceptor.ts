import { Node, type NodeId } from '#contract';
import type { AcceptorStatus, Nothing, PaxosMessage, PaxosOptions, Proposal } from './messages.ts';

/** The two fields are one record on disk, written before the reply is sent (§2.5). */
export class Acceptor extends Node<PaxosMessage, Nothing, never, PaxosOptions> {
  private promised = 0;
  private accepted: Proposal | null = null;

  override onStart(): void {
    const saved = this.storage.get('acceptor') as AcceptorStatus | undefined;
    if (saved === undefined) return;
    this.promised = saved.promised;
    this.accepted = saved.accepted;
  }

  override onMessage(from: NodeId, message: PaxosMessage): void {
    if (message.type === 'prepare') this.prepare(from, message.n);
    if (message.type === 'accept') this.accept(from, { n: message.n, value: message.value });
  }

  /** Phase 1(b): promises only a number greater than any it has seen. */
  private prepare(from: NodeId, n: number): void {
    if (n < this.promised) return this.refuse(from, n);
    if (n === this.promised) return; // a duplicate, or the accept with this number arrived first
    this.promised = n;
    this.save();
    this.send(from, { type: 'promise', n, accepted: this.accepted });
  }

  /**
   * Phase 2(b): accepts unless it has promised a greater number. It answers duplicates too, since a reply may be lost.
   */
  private accept(from: NodeId, proposal: Proposal): void {
    const { n } = proposal;
    if (n < this.promised) return this.refuse(from, n);
    if (n !== this.accepted?.n) {
      this.promised = n;
      this.accepted = proposal;
      this.save();
    }
    const { learners, distinguishedLearner } = this.options;
    const audience = distinguishedLearner === undefined ? learners : [distinguishedLearner];
    for (const to of [...audience, from]) this.send(to, { type: 'accepted', ...proposal });
  }

  /** Not needed for safety: it saves the proposer from waiting for its timer (§2.4). */
  private refuse(to: NodeId, n: number): void {
    this.send(to, { type: 'refused', n, promised: this.promised });
  }

  private save(): void {
    this.storage.set('acceptor', this.status);
  }

  get status(): AcceptorStatus {
    return { promised: this.promised, accepted: this.accepted };
  }
}
