import { Node, type NodeId } from '#contract';
import type { PaxosMessage, PaxosOptions, Proposal, ProposerRequest, ProposerStatus } from './messages.ts';

type Message<T extends PaxosMessage['type']> = Extract<PaxosMessage, { type: T }>;

export class Proposer extends Node<PaxosMessage, ProposerRequest, never, PaxosOptions> {
  /** Increases with every attempt, even across restarts, so no number is reused. */
  private round = Number(this.storage.get('round') ?? 0);
  /** The highest number promised to others, according to the refusals. */
  private ahead = 0;
  private n = 0;
  private phase: ProposerStatus['phase'] = 'idle';
  /** The value that the application wants. */
  private wanted: string | null = null;
  /** For each acceptor that has promised n, the proposal that it reported. */
  private promises = new Map<NodeId, Proposal | null>();
  /** The value sent out with n, and the acceptors that have accepted it. */
  private proposed = '';
  private acceptors = new Set<NodeId>();
  private chosen: string | null = null;
  /** Attempts that failed. */
  private failures = 0;
  /** Learners that have asked and are still waiting for an answer. */
  private asking = new Set<NodeId>();

  override onRequest(request: ProposerRequest): void {
    if (request.type === 'propose') this.wanted ??= request.value;
    if (this.chosen !== null) return;
    if (this.phase === 'idle') this.attempt();
    else if (this.phase === 'ready') this.propose();
  }

  override onMessage(from: NodeId, message: PaxosMessage): void {
    switch (message.type) {
      case 'promise':
        return this.promised(from, message);
      case 'accepted':
        return this.accepted(from, message);
      case 'refused':
        return this.refused(message);
      case 'query':
        return this.queried(from);
    }
  }

  override onTimer(): void {
    this.failures += 1;
    this.attempt();
  }

  /** Phase 1(a). No other proposer uses this number: of P proposers, the ith uses those equal to i mod P (§2.5). */
  private attempt(): void {
    const { proposers, acceptors, delay } = this.options;
    this.round = Math.max(this.round, Math.floor(this.ahead / proposers.length)) + 1;
    this.storage.set('round', this.round);
    this.n = this.round * proposers.length + proposers.indexOf(this.self);
    this.phase = 'prepare';
    this.promises.clear();
    for (const acceptor of acceptors) this.send(acceptor, { type: 'prepare', n: this.n });
    this.tryAgainAfter(5 * delay); // a round trip takes at most 2 Δ
  }

  /** After phase 1(b): a majority has promised. */
  private promised(from: NodeId, { n, accepted }: Message<'promise'>): void {
    if (this.phase !== 'prepare' || n !== this.n) return; // late, or for an earlier number
    this.promises.set(from, accepted);
    if (!this.isMajority(this.promises.size)) return;
    this.phase = 'ready';
    this.propose();
  }

  /** Phase 2(a), if there is a value. P2c leaves no choice if any acceptor in the majority reports one (§2.2). */
  private propose(): void {
    let highest: Proposal | null = null;
    for (const accepted of this.promises.values())
      if (accepted !== null && accepted.n > (highest?.n ?? 0)) highest = accepted;
    const value = highest?.value ?? this.wanted;
    if (value === null) return this.cancelTimer('again');
    this.phase = 'accept';
    this.proposed = value;
    this.promises = new Map(); // they are not needed any more
    this.acceptors.clear();
    for (const acceptor of this.options.acceptors) this.send(acceptor, { type: 'accept', n: this.n, value });
    this.tryAgainAfter(3 * this.options.delay);
  }

  /** After phase 2(b): a majority has accepted n, so its value is chosen (§2.1). */
  private accepted(from: NodeId, { n }: Message<'accepted'>): void {
    if (this.phase !== 'accept' || n !== this.n) return;
    this.acceptors.add(from);
    if (!this.isMajority(this.acceptors.size)) return;
    this.chosen = this.proposed;
    this.phase = 'idle';
    this.cancelTimer('again');
    for (const learner of this.asking) this.send(learner, { type: 'learned', value: this.chosen });
    this.asking.clear();
  }

  /** Gives up this number, and lets the proposer that is ahead finish before the next attempt (§2.4). */
  private refused({ n, promised }: Message<'refused'>): void {
    this.ahead = Math.max(this.ahead, promised);
    if (n !== this.n || (this.phase !== 'prepare' && this.phase !== 'accept')) return;
    this.phase = 'idle';
    this.tryAgainAfter(0);
  }

  /** A learner asks what was chosen. Only a new proposal can find out (§2.3). */
  private queried(learner: NodeId): void {
    if (this.chosen !== null) return this.send(learner, { type: 'learned', value: this.chosen });
    this.asking.add(learner);
    // Old promises say nothing about what was chosen since: ask again.
    if (this.phase === 'idle' || this.phase === 'ready') this.attempt();
  }

  /** Waits `ms` plus a random backoff, whose range doubles up to 16 Δ so that proposers rarely collide again (§2.4). */
  private tryAgainAfter(ms: number): void {
    const range = this.options.delay * 2 ** Math.min(1 + this.failures, 4);
    this.setTimer('again', ms + Math.round(this.random() * range));
  }

  private isMajority(count: number): boolean {
    return count > this.options.acceptors.length / 2;
  }

  get status(): ProposerStatus {
    return { n: this.n, phase: this.phase };
  }
}
