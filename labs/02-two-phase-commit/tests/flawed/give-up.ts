/**
 * The program of the challenge `give-up`. It does not solve part B: it knows only the transaction t1, whose `work`
 * the challenge tells every node in advance. A participant always votes yes, nothing is acknowledged or sent again, and
 * nobody recovers from a crash.
 */
import { Node, type NodeId } from '#contract';
import type {
  CommitMessage,
  CommitOptions,
  CoordinatorOutput,
  CoordinatorRequest,
  CoordinatorStatus,
  Op,
  Outcome,
  ParticipantOutput,
  ParticipantRequest,
  ParticipantStatus,
} from '../../messages.ts';

type Add = Extract<Op, { type: 'add' }>;
type Options = CommitOptions & { readonly work: { readonly [participant: NodeId]: [Add] } };

const tx = 't1';
const TIMEOUT_MS = 100;
const DECIDED = { commit: 'committed', abort: 'aborted' } as const;

export class Coordinator extends Node<CommitMessage, CoordinatorRequest, CoordinatorOutput, Options> {
  /** The participants whose votes are missing, or null before the transaction begins. */
  private missing: NodeId[] | null = null;
  private outcome: Outcome | null = null;

  get status(): CoordinatorStatus {
    if (this.missing === null) return { tx: {} };
    return { tx: { [tx]: this.outcome === null ? 'collecting' : DECIDED[this.outcome] } };
  }

  override onRequest() {
    const { work } = this.options;
    const writers = Object.keys(work);
    this.missing = writers;
    for (const [to, ops] of Object.entries(work)) this.send(to, { type: 'prepare', tx, work: ops, writers });
    this.setTimer(`votes ${tx}`, TIMEOUT_MS);
  }

  override onMessage(from: NodeId, { type }: CommitMessage) {
    if (type === 'inquire') this.send(from, { type: 'answer', tx, outcome: this.outcome ?? 'uncertain' });
    if (type !== 'vote' || this.missing === null || this.outcome !== null) return;
    this.missing = this.missing.filter((participant) => participant !== from);
    if (this.missing.length === 0) this.decide('commit');
  }

  override onTimer() {
    this.decide('abort');
  }

  private decide(outcome: Outcome) {
    this.outcome = outcome;
    this.missing = [];
    this.cancelTimer(`votes ${tx}`);
    if (outcome === 'commit') this.storage.log('tx').append({ kind: 'commit', tx });
    this.output({ type: 'outcome', tx, outcome });
    this.broadcast({ type: 'decision', tx, outcome });
  }
}

export class Participant extends Node<CommitMessage, ParticipantRequest, ParticipantOutput, Options> {
  /** The one change that it has voted for. */
  private change: Add | null = null;
  private outcome: Outcome | null = null;
  private hasAsked = false;

  get status(): ParticipantStatus {
    const { change, outcome } = this;
    const balances = { ...this.options.accounts };
    if (change === null) return { tx: {}, balances, locks: {} };
    if (outcome === null) return { tx: { [tx]: 'prepared' }, balances, locks: { [change.account]: tx } };
    if (outcome === 'commit') balances[change.account] = (balances[change.account] ?? 0) + change.amount;
    return { tx: { [tx]: DECIDED[outcome] }, balances, locks: {} };
  }

  override onMessage(_from: NodeId, message: CommitMessage) {
    if (message.type === 'prepare') this.voteYes();
    if ('outcome' in message && message.outcome !== 'uncertain') this.decide(message.outcome);
  }

  private voteYes() {
    if (this.change !== null) return;
    this.change = this.options.work[this.self]?.[0] ?? null;
    this.storage.log('tx').append({ kind: 'prepared', tx });
    this.send(this.options.coordinator, { type: 'vote', tx, vote: 'yes', read: {} });
    this.setTimer(tx, TIMEOUT_MS);
  }

  // excerpt:start
  // I have voted yes, but I have not
  // heard the decision yet.
  override onTimer() {
    if (!this.hasAsked) {
      this.askCoordinator();
    } else {
      // flaw:start
      this.decide('abort');
      // flaw:end
    }
  }
  // excerpt:end

  private askCoordinator() {
    this.hasAsked = true;
    this.send(this.options.coordinator, { type: 'inquire', tx });
    this.setTimer(tx, TIMEOUT_MS);
  }

  private decide(outcome: Outcome) {
    if (this.change === null || this.outcome !== null) return;
    this.outcome = outcome;
    this.cancelTimer(tx);
    this.storage.log('tx').append({ kind: 'outcome', tx, outcome });
    this.output({ type: 'decided', tx, outcome });
  }
}
