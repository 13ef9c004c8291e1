/**
 * The program of the challenge `two-values`. It does not solve the lab: there are no learners, and each of the two
 * proposers makes one attempt, with a number that the challenge gives it and that everybody knows. It needs every
 * acceptor that it asks, so an acceptor can ignore any proposal that it has not promised.
 */
import { Node, type NodeId } from '#contract';
import type {
  AcceptorStatus,
  PaxosMessage as Message,
  PaxosOptions,
  Proposal,
  ProposerRequest,
  ProposerStatus,
} from '../../messages.ts';

type Options = PaxosOptions & { readonly numberOf: { readonly [proposer: NodeId]: number } };

export class Acceptor extends Node<Message, null, never, Options> {
  private promised = 0;
  private accepted: Proposal | null = null;

  get status(): AcceptorStatus {
    return { promised: this.promised, accepted: this.accepted };
  }

  override onMessage(from: NodeId, message: Message) {
    const n = this.options.numberOf[from] ?? 0;
    if (message.type === 'prepare' && n > this.promised) {
      this.promised = n;
      this.reply(from, { type: 'promise', n, accepted: this.accepted });
    } else if (message.type === 'accept' && n === this.promised) {
      this.accepted = { n, value: message.value };
      this.reply(from, { type: 'accepted', ...this.accepted });
    } else if (n < this.promised) {
      this.send(from, { type: 'refused', n, promised: this.promised });
    }
  }

  // excerpt:start
  // Runs after a crash, too.
  override onStart() {
    const disk = this.load();
    this.promised = disk.promised ?? 0;
    this.accepted = disk.accepted ?? null;
  }

  // Sends a promise or an acceptance.
  reply(to: NodeId, message: Message) {
    // flaw:start
    this.save({});
    // flaw:end
    this.send(to, message);
  }
  // excerpt:end

  private load(): Partial<AcceptorStatus> {
    return this.storage.get<Partial<AcceptorStatus>>('acceptor') ?? {};
  }

  /** Adds these fields to the record on disk. */
  private save(fields: Partial<AcceptorStatus>) {
    if (Object.keys(fields).length > 0) this.storage.set('acceptor', { ...this.load(), ...fields });
  }
}

export class Proposer extends Node<Message, ProposerRequest, never, Options> {
  private readonly n = this.options.numberOf[this.self] ?? 0;
  private phase: ProposerStatus['phase'] = 'idle';
  private value = '';
  /** The acceptors whose promises are missing. */
  private missing = this.options.acceptors;

  get status(): ProposerStatus {
    return { n: this.phase === 'idle' ? 0 : this.n, phase: this.phase };
  }

  override onRequest(request: ProposerRequest) {
    if (request.type !== 'propose') return;
    this.phase = 'prepare';
    this.value = request.value;
    for (const to of this.options.acceptors) this.send(to, { type: 'prepare', n: this.n });
  }

  override onMessage(from: NodeId, message: Message) {
    if (message.type !== 'promise' || this.phase !== 'prepare') return;
    // Only the other proposer's one proposal can be reported, so there are no numbers to compare.
    if (message.accepted !== null) this.value = message.accepted.value;
    this.missing = this.missing.filter((acceptor) => acceptor !== from);
    if (this.missing.length > 0) return;
    this.phase = 'accept';
    for (const to of this.options.acceptors) this.send(to, { type: 'accept', n: this.n, value: this.value });
  }
}
