import { Node, type NodeId } from '#contract';
import type { PaxosMessage, PaxosOptions, Proposal, ProposerRequest, ProposerStatus } from '../../../messages.ts';

/** What is known of one number. */
interface Attempt {
  readonly n: number;
  step: 'prepare' | 'ready' | 'accept';
  /** By acceptor: what its promise reported. */
  promises: Record<NodeId, Proposal | null>;
  value: string | null;
  accepted: Record<NodeId, true>;
  /** The messages of this step have been sent a second time. */
  repeated: boolean;
}

/** Sends its messages twice before it gives up a number, and its accepts only to acceptors that have promised. */
export class Proposer extends Node<PaxosMessage, ProposerRequest, never, PaxosOptions> {
  private round = 0;
  private attempt: Attempt | null = null;
  private pausing = false;
  private failures = 0;
  private wish: string | null = null;
  private answer: string | null = null;
  private curious: Record<NodeId, true> = {};

  override onStart(): void {
    this.round = Number(this.storage.get('round') ?? 0);
  }

  override onRequest(request: ProposerRequest): void {
    if (request.type === 'propose') this.wish ??= request.value;
    if (this.answer !== null || this.pausing) return;
    if (this.attempt === null) this.start();
    else if (this.attempt.step === 'ready') this.propose(this.attempt);
  }

  override onMessage(from: NodeId, message: PaxosMessage): void {
    const { attempt } = this;
    if (message.type === 'query') {
      if (this.answer !== null) this.send(from, { type: 'learned', value: this.answer });
      else {
        this.curious[from] = true;
        if (!this.pausing && (attempt === null || attempt.step === 'ready')) this.start();
      }
      return;
    }
    if (attempt === null || !('n' in message) || message.n !== attempt.n) return;
    if (message.type === 'promise' && attempt.step === 'prepare') {
      attempt.promises[from] = message.accepted;
      if (this.majority(attempt.promises)) this.propose(attempt);
    } else if (message.type === 'accepted' && attempt.step === 'accept') {
      attempt.accepted[from] = true;
      if (this.majority(attempt.accepted)) this.finish(attempt.value!);
    } else if (message.type === 'refused' && attempt.step !== 'ready') {
      this.round = Math.max(this.round, Math.floor(message.promised / this.options.proposers.length));
      this.pause();
    }
  }

  override onTimer(name: string): void {
    if (name === 'pause') {
      this.pausing = false;
      if (this.wish !== null || Object.keys(this.curious).length > 0) this.start();
    } else if (this.attempt !== null && !this.attempt.repeated) {
      this.attempt.repeated = true;
      this.speak(this.attempt);
    } else this.pause();
  }

  private start(): void {
    this.round += 1;
    this.storage.set('round', this.round);
    const { proposers } = this.options;
    const n = this.round * proposers.length + proposers.indexOf(this.self);
    this.attempt = { n, step: 'prepare', promises: {}, value: null, accepted: {}, repeated: false };
    this.speak(this.attempt);
  }

  /** A majority has promised: what may be sent out, if anything? */
  private propose(attempt: Attempt): void {
    const reports = Object.values(attempt.promises).filter((report) => report !== null);
    const highest = reports.sort((a, b) => b.n - a.n)[0];
    const needed = this.wish !== null || Object.keys(this.curious).length > 0;
    attempt.value = needed ? (highest?.value ?? this.wish) : null;
    attempt.step = attempt.value === null ? 'ready' : 'accept';
    attempt.repeated = false;
    if (attempt.step === 'accept') this.speak(attempt);
    else {
      this.curious = {};
      this.cancelTimer('silence');
    }
  }

  /** The messages of this step, to all who have not answered. */
  private speak({ n, step, promises, value, accepted }: Attempt): void {
    for (const acceptor of this.options.acceptors) {
      if (step === 'prepare' && !(acceptor in promises)) this.send(acceptor, { type: 'prepare', n });
      if (step === 'accept' && acceptor in promises && !(acceptor in accepted)) {
        this.send(acceptor, { type: 'accept', n, value: value! });
      }
    }
    this.setTimer('silence', 3 * this.options.delay);
  }

  private pause(): void {
    this.attempt = null;
    this.pausing = true;
    this.failures += 1;
    this.cancelTimer('silence');
    this.setTimer('pause', this.random() * Math.min(20, 4 * 2 ** this.failures) * this.options.delay);
  }

  private finish(value: string): void {
    this.answer = value;
    this.attempt = null;
    this.cancelTimer('silence');
    for (const learner of Object.keys(this.curious)) this.send(learner, { type: 'learned', value });
    this.curious = {};
  }

  private majority(agents: Record<NodeId, unknown>): boolean {
    return Object.keys(agents).length > this.options.acceptors.length / 2;
  }

  get status(): ProposerStatus {
    const { proposers } = this.options;
    const n = this.attempt?.n ?? (this.round === 0 ? 0 : this.round * proposers.length + proposers.indexOf(this.self));
    return { n, phase: this.attempt?.step ?? 'idle' };
  }
}
