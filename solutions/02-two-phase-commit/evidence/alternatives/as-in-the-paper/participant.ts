import { Node, type NodeId } from '#contract';
import type {
  Balances,
  CommitMessage,
  CommitOptions,
  Op,
  Outcome,
  ParticipantOutput,
  ParticipantRequest,
  ParticipantStatus,
  Vote,
} from '../../../messages.ts';

type YesRecord = { type: 'yes'; tx: string; work: Op[]; writers: NodeId[]; read: Balances };
type LogRecord = YesRecord | { type: Outcome; tx: string };

/** In Δ: longer than the coordinator's timeout plus the trip of its decision. */
const TIMEOUT = 5;

/** Bernstein, Hadzilacos & Goodman (BHG) §7.4, with the presumed abort (PA) of Mohan, Lindsay & Obermarck. */
export class Participant extends Node<CommitMessage, ParticipantRequest, ParticipantOutput, CommitOptions> {
  private readonly log = this.storage.log<LogRecord>('tx');
  private readonly balances = new Map(Object.entries(this.options.accounts));
  private readonly locks = new Map<string, string>();
  private readonly uncertain = new Map<string, YesRecord>();
  private readonly outcomes = new Map<string, Outcome>();
  /** Votes that PA need not force to the log, kept to answer duplicates alike. */
  private readonly unlogged = new Map<string, { vote: Vote; read: Balances }>();

  /** BHG, "Recovery": a yes record without a decision calls for the termination protocol. */
  override onStart(): void {
    for (let index = this.log.first; index <= this.log.length; index++) {
      const record = this.log.read(index);
      if (record !== undefined) this.apply(record);
    }
    for (const tx of this.uncertain.keys()) this.inquire(tx);
  }

  override onRequest({ tx }: ParticipantRequest): void {
    this.abortIfFree(tx);
  }

  override onMessage(from: NodeId, message: CommitMessage): void {
    const { tx } = message;
    switch (message.type) {
      case 'prepare':
        if (this.outcomes.get(tx) === 'commit') return; // a late duplicate
        this.send(from, { type: 'vote', tx, ...this.vote(tx, message.work, message.writers) });
        break;
      case 'decision':
      case 'answer':
        if (message.outcome === 'uncertain') return;
        this.decide(tx, message.outcome);
        // PA: only commits are acknowledged.
        if (message.outcome === 'commit' && from === this.options.coordinator) {
          this.send(from, { type: 'acknowledge', tx });
        }
        break;
      case 'inquire':
        // BHG's cooperative termination protocol, the responder.
        this.abortIfFree(tx);
        this.send(from, { type: 'answer', tx, outcome: this.outcomes.get(tx) ?? 'uncertain' });
        break;
    }
  }

  override onTimer(tx: string): void {
    this.inquire(tx);
  }

  /** BHG step 2: the yes record is written before YES is sent. */
  private vote(tx: string, work: Op[], writers: NodeId[]): { vote: Vote; read: Balances } {
    if (this.outcomes.has(tx)) return { vote: 'no', read: {} };
    const prepared = this.uncertain.get(tx);
    if (prepared !== undefined) return { vote: 'yes', read: prepared.read };
    const earlier = this.unlogged.get(tx);
    if (earlier !== undefined) return earlier;

    const read = this.tryWork(work);
    if (read === null || work.every((op) => op.type === 'read')) {
      const vote = read === null ? 'no' : 'read-only';
      this.unlogged.set(tx, { vote, read: read ?? {} });
      return { vote, read: read ?? {} };
    }
    this.write({ type: 'yes', tx, work, writers, read });
    this.setTimer(tx, TIMEOUT * this.options.delay);
    return { vote: 'yes', read };
  }

  /** Runs the work on a copy. Returns what it read, or null if it cannot be done. */
  private tryWork(work: Op[]): Balances | null {
    const scratch = new Map(this.balances);
    const read: Balances = {};
    for (const op of work) {
      const balance = scratch.get(op.account);
      if (balance === undefined || this.locks.has(op.account)) return null;
      if (op.type === 'read') read[op.account] = balance;
      else if (balance + op.amount < 0) return null;
      else scratch.set(op.account, balance + op.amount);
    }
    return read;
  }

  /** BHG §7.3: whoever has not voted yes may abort unilaterally. Forced, because a prepare may come after a crash. */
  private abortIfFree(tx: string): void {
    if (this.uncertain.has(tx) || this.outcomes.has(tx) || this.unlogged.get(tx)?.vote === 'read-only') return;
    this.write({ type: 'abort', tx });
  }

  /** BHG step 4. PA forces a commit record, but not an abort record. */
  private decide(tx: string, outcome: Outcome): void {
    if (this.uncertain.has(tx)) {
      this.write({ type: outcome, tx }, outcome === 'abort');
      this.cancelTimer(tx);
    } else if (outcome === 'abort' && !this.outcomes.has(tx) && !this.unlogged.has(tx)) {
      this.unlogged.set(tx, { vote: 'no', read: {} }); // the abort overtook its prepare
    }
  }

  /** BHG's cooperative termination protocol, the initiator: DECISION-REQ to all, until one knows. */
  private inquire(tx: string): void {
    const prepared = this.uncertain.get(tx);
    if (prepared === undefined) return;
    for (const id of [this.options.coordinator, ...prepared.writers]) {
      if (id !== this.self) this.send(id, { type: 'inquire', tx });
    }
    this.setTimer(tx, TIMEOUT * this.options.delay);
  }

  private write(record: LogRecord, lazy = false): void {
    this.log.append(record, { lazy });
    this.apply(record);
  }

  /** The effect of a record, both when it is written and when it is replayed. */
  private apply(record: LogRecord): void {
    const { tx } = record;
    if (record.type === 'yes') {
      this.uncertain.set(tx, record);
      for (const op of record.work) this.locks.set(op.account, tx);
      return;
    }
    this.outcomes.set(tx, record.type);
    for (const op of this.uncertain.get(tx)?.work ?? []) {
      this.locks.delete(op.account);
      if (record.type === 'commit' && op.type === 'add') {
        this.balances.set(op.account, (this.balances.get(op.account) ?? 0) + op.amount);
      }
    }
    if (this.uncertain.delete(tx)) this.output({ type: 'decided', tx, outcome: record.type });
  }

  get status(): ParticipantStatus {
    const tx: ParticipantStatus['tx'] = {};
    for (const id of this.uncertain.keys()) tx[id] = 'prepared';
    for (const [id, outcome] of this.outcomes) tx[id] = outcome === 'commit' ? 'committed' : 'aborted';
    return { tx, balances: Object.fromEntries(this.balances), locks: Object.fromEntries(this.locks) };
  }
}
