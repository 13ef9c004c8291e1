import { Node, type NodeId } from '#contract';
import type { Balances, CommitMessage, Outcome, ParticipantOutput, PlayedOptions, Vote } from '../messages.ts';

type Prepare = Extract<CommitMessage, { type: 'prepare' }>;

/**
 * A participant that the tests play against your coordinator, or next to your participant. It has no accounts and never
 * crashes. It invents its conflicts and the results of its reads, and changes its vote whenever it may. Do not change
 * this file. You do not hand it in.
 */
export class PlayedParticipant extends Node<CommitMessage, null, ParticipantOutput, PlayedOptions> {
  private readonly prepares = new Map<string, number>();
  private readonly doubts = new Map<string, { readonly writers: readonly NodeId[]; readonly read: Balances }>();
  private readonly outcomes = new Map<string, Outcome>();

  override onMessage(from: NodeId, message: CommitMessage): void {
    const { tx } = message;
    if (message.type === 'inquire') {
      if (!this.doubts.has(tx) && !this.outcomes.has(tx)) this.decide(tx, 'abort');
      this.send(from, { type: 'answer', tx, outcome: this.outcomes.get(tx) ?? 'uncertain' });
      return;
    }
    if ('outcome' in message && message.outcome !== 'uncertain' && this.doubts.has(tx))
      this.decide(tx, message.outcome);
    if (this.outcomes.get(tx) === 'commit') this.send(this.options.coordinator, { type: 'acknowledge', tx });
    else if (message.type === 'prepare') this.send(from, { type: 'vote', tx, ...this.voteOn(message) });
  }

  override onTimer(tx: string): void {
    const { coordinator, asksWriters, timeout } = this.options;
    const writers = asksWriters ? (this.doubts.get(tx)?.writers ?? []) : [];
    for (const node of [coordinator, ...writers]) if (node !== this.self) this.send(node, { type: 'inquire', tx });
    this.setTimer(tx, timeout);
  }

  private voteOn({ tx, work, writers }: Prepare): { vote: Vote; read: Balances } {
    const doubt = this.doubts.get(tx);
    if (doubt !== undefined) return { vote: 'yes', read: doubt.read };
    const nth = (this.prepares.get(tx) ?? 0) + 1;
    this.prepares.set(tx, nth);
    if (this.outcomes.has(tx) || this.options.lockedAt[tx] === nth) return { vote: 'no', read: {} };
    const reads = work.filter((op) => op.type === 'read');
    // Each copy of the prepare finds other balances: first small ones, then large ones.
    const read = Object.fromEntries(reads.map(({ account }, i) => [account, i + (nth - 1) * 10 ** 10]));
    if (reads.length === work.length) return { vote: 'read-only', read };
    this.doubts.set(tx, { writers, read });
    this.setTimer(tx, this.options.timeout / 4); // often while the coordinator is still collecting votes
    return { vote: 'yes', read };
  }

  private decide(tx: string, outcome: Outcome): void {
    this.doubts.delete(tx);
    this.outcomes.set(tx, outcome);
    this.cancelTimer(tx);
    this.output({ type: 'decided', tx, outcome });
  }

  get status() {
    return { tx: {} };
  }
}
