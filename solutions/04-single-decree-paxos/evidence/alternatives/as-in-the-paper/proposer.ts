import { Node, type NodeId } from '#contract';
import type { PaxosMessage, PaxosOptions, Proposal, ProposerRequest, ProposerStatus } from '../../../messages.ts';

/** In Δ: a round trip, and some slack. */
const PHASE_TIMEOUT = 3;

/** The proposer of "Paxos Made Simple", §2.2. */
export class Proposer extends Node<PaxosMessage, ProposerRequest, never, PaxosOptions> {
  private n = 0;
  private phase: ProposerStatus['phase'] = 'idle';
  private ownValue: string | null = null;
  private chosen: string | null = null;
  private leading = false;
  /** An attempt is running, or a retry is scheduled. */
  private trying = false;
  private failures = 0;
  private highestSeen = 0;
  private highestReported: Proposal | null = null;
  private readonly promisedBy = new Set<NodeId>();
  private readonly acceptedBy = new Set<NodeId>();
  private readonly askers = new Set<NodeId>();

  override onStart(): void {
    this.n = this.storage.get<number>('n') ?? 0;
  }

  override onRequest(request: ProposerRequest): void {
    if (this.chosen !== null) return;
    if (request.type === 'propose') this.ownValue ??= request.value;
    else this.leading = true;
    // §3: after an early phase 1, only phase 2 is left.
    if (this.phase === 'ready') this.startPhase2();
    else if (!this.trying) this.startPhase1();
  }

  override onMessage(from: NodeId, message: PaxosMessage): void {
    switch (message.type) {
      case 'promise':
        if (this.phase !== 'prepare' || message.n !== this.n) return;
        this.promisedBy.add(from);
        if ((message.accepted?.n ?? 0) > (this.highestReported?.n ?? 0)) this.highestReported = message.accepted;
        if (this.isMajority(this.promisedBy)) this.startPhase2();
        break;
      case 'accepted':
        if (this.phase !== 'accept' || message.n !== this.n) return;
        this.acceptedBy.add(from);
        if (this.isMajority(this.acceptedBy)) this.finish(message.value);
        break;
      case 'refused':
        this.highestSeen = Math.max(this.highestSeen, message.promised);
        if (message.n !== this.n || message.promised <= this.n) return;
        if (this.phase === 'prepare' || this.phase === 'accept') this.abandon();
        break;
      case 'query':
        if (this.chosen !== null) {
          this.send(from, { type: 'learned', value: this.chosen });
          return;
        }
        // §2.3: find out by issuing a proposal. Old promises say nothing about what was chosen since.
        this.askers.add(from);
        if (!this.trying) this.startPhase1();
        break;
    }
  }

  override onTimer(): void {
    if (this.phase === 'idle') this.startPhase1();
    else this.abandon();
  }

  /** Phase 1(a). §2.5: proposers use disjoint sets of numbers, and store the highest that they have tried. */
  private startPhase1(): void {
    const { proposers, acceptors, delay } = this.options;
    const round = Math.ceil(Math.max(this.n, this.highestSeen) / proposers.length);
    this.n = round * proposers.length + proposers.indexOf(this.self) + 1;
    this.storage.set('n', this.n);
    this.phase = 'prepare';
    this.trying = true;
    this.highestReported = null;
    this.promisedBy.clear();
    this.acceptedBy.clear();
    for (const acceptor of acceptors) this.send(acceptor, { type: 'prepare', n: this.n });
    this.setTimer('attempt', PHASE_TIMEOUT * delay);
  }

  /** Phase 2(a). The acceptors asked "need not be the same set" that responded (§2.2), so all are asked. */
  private startPhase2(): void {
    const value = this.highestReported?.value ?? this.ownValue;
    if (value === null) {
      this.rest(this.leading ? 'ready' : 'idle');
      return;
    }
    this.phase = 'accept';
    this.trying = true;
    for (const acceptor of this.options.acceptors) this.send(acceptor, { type: 'accept', n: this.n, value });
    this.setTimer('attempt', PHASE_TIMEOUT * this.options.delay);
  }

  /** §2.4: progress needs randomness or real time. No message elects a distinguished proposer, so back off. */
  private abandon(): void {
    this.phase = 'idle';
    this.failures += 1;
    const spread = Math.min(2 ** (this.failures + 1), 24);
    this.setTimer('attempt', (2 + this.random() * spread) * this.options.delay);
  }

  private finish(value: string): void {
    this.chosen = value;
    this.rest('idle');
    for (const learner of this.askers) this.send(learner, { type: 'learned', value });
  }

  private rest(phase: 'idle' | 'ready'): void {
    this.phase = phase;
    this.trying = false;
    this.failures = 0;
    this.cancelTimer('attempt');
  }

  private isMajority(acceptors: Set<NodeId>): boolean {
    return acceptors.size > this.options.acceptors.length / 2;
  }

  get status(): ProposerStatus {
    return { n: this.n, phase: this.phase };
  }
}
