import { Node, type NodeId } from '#contract';
import type { AcceptorStatus, Nothing, PaxosMessage, PaxosOptions, Proposal } from '../../../messages.ts';

/** The acceptor of "Paxos Made Simple", §2.2. */
export class Acceptor extends Node<PaxosMessage, Nothing, never, PaxosOptions> {
  /** The number of the highest-numbered prepare request to which it has responded. */
  private promised = 0;
  /** The highest-numbered proposal that it has ever accepted. */
  private accepted: Proposal | null = null;

  override onStart(): void {
    const saved = this.storage.get<AcceptorStatus>('acceptor');
    this.promised = saved?.promised ?? 0;
    this.accepted = saved?.accepted ?? null;
  }

  override onMessage(from: NodeId, message: PaxosMessage): void {
    if (message.type !== 'prepare' && message.type !== 'accept') return;
    if (message.n < this.promised) {
      // End of §2.2: tell the proposer, so that it abandons its proposal.
      this.send(from, { type: 'refused', n: message.n, promised: this.promised });
    } else if (message.type === 'prepare') {
      this.prepare(from, message.n);
    } else {
      this.accept(from, { n: message.n, value: message.value });
    }
  }

  /** Phase 1(b): n must be greater than that of any prepare request already answered. */
  private prepare(proposer: NodeId, n: number): void {
    if (n === this.promised) return;
    // §2.2 ignores a prepare for an accepted proposal. Below that, it could not report the highest "less than n".
    if (this.accepted !== null && n <= this.accepted.n) return;
    this.promised = n;
    this.save();
    this.send(proposer, { type: 'promise', n, accepted: this.accepted });
  }

  /** Phase 2(b), P1a: accept unless a prepare request with a greater number was answered. Tell the learners (§2.3). */
  private accept(proposer: NodeId, proposal: Proposal): void {
    if (this.accepted === null || proposal.n > this.accepted.n) {
      this.accepted = proposal;
      this.save();
    }
    const { distinguishedLearner, learners } = this.options;
    const audience = distinguishedLearner === undefined ? learners : [distinguishedLearner];
    for (const to of new Set([proposer, ...audience])) this.send(to, { type: 'accepted', ...proposal });
  }

  /** §2.5: the intended response is recorded before it is sent. */
  private save(): void {
    this.storage.set('acceptor', this.status);
  }

  get status(): AcceptorStatus {
    return { promised: this.promised, accepted: this.accepted };
  }
}
