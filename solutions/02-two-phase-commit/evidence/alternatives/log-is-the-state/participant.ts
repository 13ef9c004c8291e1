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
} from '../../../messages.ts';

type Prepare = Extract<CommitMessage, { type: 'prepare' }>;

/**
 * The two records of a transaction: what was promised, and what came of it. A refusal is an outcome without a promise.
 */
interface Promised {
  readonly tx: string;
  readonly work: readonly Op[];
  readonly writers: readonly NodeId[];
}
interface Ended {
  readonly tx: string;
  readonly outcome: Outcome;
}

/** What the log says, read from its first entry to its last. */
interface Ledger {
  /** In doubt. */
  readonly open: Map<string, Promised>;
  readonly ended: Map<string, Outcome>;
  readonly balances: Balances;
}

/**
 * The log is the state: promises, outcomes, locks and balances are worked out from it whenever somebody wants to know,
 * so a restart has nothing to restore. Outcomes are written lazily, and a commit is acknowledged later: when some
 * forced write has taken its record along, or one Δ after it, whatever comes first. Who loses a lazy record is in doubt
 * again, and asks.
 */
export class Participant extends Node<CommitMessage, ParticipantRequest, ParticipantOutput, CommitOptions> {
  /** What the application does not want: a wish, not a record. */
  protected unwanted = new Set<string>();
  /** Commits whose record may not be durable yet, and that nobody has acknowledged. */
  protected owed = new Set<string>();
  /** For each transaction in doubt: how many rounds of the `doubt` timer it has seen, 2 at most. */
  protected rounds = new Map<string, number>();

  override onStart(): void {
    const { ended, open } = this.ledger();
    for (const [tx, outcome] of ended) this.output({ type: 'decided', tx, outcome });
    for (const [tx, promised] of open) {
      this.ask(promised, 2);
      this.rounds.set(tx, 2);
    }
    if (open.size > 0) this.setTimer('doubt', this.patience);
  }

  override onRequest({ tx }: ParticipantRequest): void {
    this.unwanted.add(tx);
  }

  override onMessage(from: NodeId, message: CommitMessage): void {
    switch (message.type) {
      case 'prepare':
        this.prepare(from, message);
        break;
      case 'decision':
      case 'answer':
        if (message.outcome !== 'uncertain') this.decided(message.tx, message.outcome);
        break;
      case 'inquire':
        this.send(from, { type: 'answer', tx: message.tx, outcome: this.testify(message.tx) });
        break;
      default: // for the coordinator
    }
  }

  override onTimer(name: string): void {
    if (name === 'acknowledge') {
      this.storage.set('forced', true); // takes all lazy records along
      this.acknowledge();
      return;
    }
    const { open } = this.ledger();
    for (const [tx, promised] of open) {
      const round = this.rounds.get(tx) ?? 0;
      this.ask(promised, round);
      this.rounds.set(tx, Math.min(round + 1, 2));
    }
    if (open.size > 0) this.setTimer('doubt', this.patience);
  }

  get status(): ParticipantStatus {
    const { open, ended, balances } = this.ledger();
    const tx: ParticipantStatus['tx'] = {};
    const locks: Record<string, string> = {};
    for (const [id, outcome] of ended) tx[id] = outcome === 'commit' ? 'committed' : 'aborted';
    for (const [id, { work }] of open) {
      tx[id] = 'prepared';
      for (const op of work) locks[op.account] = id;
    }
    return { tx, balances, locks };
  }

  protected get patience(): number {
    return 3 * this.options.delay;
  }

  /**
   * In the first round nobody (it may be young), in the second the coordinator, from then on everybody who may know.
   */
  protected ask({ tx, writers }: Promised, round: number): void {
    if (round > 0) this.send(this.options.coordinator, { type: 'inquire', tx });
    if (round < 2) return;
    for (const node of writers) if (node !== this.self) this.send(node, { type: 'inquire', tx });
  }

  protected prepare(from: NodeId, { tx, work, writers }: Prepare): void {
    const { open, ended, balances } = this.ledger();
    const outcome = ended.get(tx);
    if (outcome === 'commit') return;
    const promised = open.has(tx);
    const free = [...open.values()].every(
      (other) => other.tx === tx || other.work.every(({ account }) => !work.some((op) => op.account === account)),
    );
    const read =
      promised || (outcome === undefined && free && !this.unwanted.has(tx)) ? tryOut(work, balances) : undefined;
    if (read === undefined) {
      this.send(from, { type: 'vote', tx, vote: 'no', read: {} });
      return;
    }
    const writes = work.some((op) => op.type === 'add');
    if (writes && !promised) {
      this.storage.log('tx').append({ tx, work, writers });
      if (open.size === 0) this.setTimer('doubt', this.patience);
    }
    this.send(from, { type: 'vote', tx, vote: writes ? 'yes' : 'read-only', read });
    if (writes && !promised) this.acknowledge();
  }

  protected decided(tx: string, outcome: Outcome): void {
    const { open, ended } = this.ledger();
    if (open.has(tx)) {
      this.rounds.delete(tx);
      this.storage.log('tx').append({ tx, outcome }, { lazy: true });
      this.output({ type: 'decided', tx, outcome });
      if (open.size === 1) this.cancelTimer('doubt');
    } else if (ended.get(tx) !== 'commit') return;
    if (outcome === 'abort') return;
    if (this.owed.size === 0) this.setTimer('acknowledge', this.options.delay);
    this.owed.add(tx);
  }

  /** Everything written so far is durable. */
  protected acknowledge(): void {
    for (const tx of this.owed) this.send(this.options.coordinator, { type: 'acknowledge', tx });
    this.owed.clear();
    this.cancelTimer('acknowledge');
  }

  /** Another one is in doubt. Who has promised nothing can still refuse, and that settles it. */
  protected testify(tx: string): Outcome | 'uncertain' {
    const { open, ended } = this.ledger();
    if (open.has(tx)) return 'uncertain';
    const outcome = ended.get(tx);
    if (outcome !== undefined) return outcome;
    this.storage.log('tx').append({ tx, outcome: 'abort' });
    return 'abort';
  }

  protected ledger(): Ledger {
    const log = this.storage.log('tx');
    const open = new Map<string, Promised>();
    const ended = new Map<string, Outcome>();
    const balances: Record<string, number> = { ...this.options.accounts };
    for (let i = log.first; i <= log.length; i++) {
      const record = log.read(i) as unknown as Promised | Ended;
      if ('work' in record) {
        open.set(record.tx, record);
        continue;
      }
      const work = open.get(record.tx)?.work ?? [];
      open.delete(record.tx);
      ended.set(record.tx, record.outcome);
      if (record.outcome === 'commit')
        for (const op of work) if (op.type === 'add') balances[op.account] = (balances[op.account] ?? 0) + op.amount;
    }
    return { open, ended, balances };
  }
}

/** What the reads of this work find; undefined when some add would take its account below 0. */
function tryOut(work: readonly Op[], before: Balances): Balances | undefined {
  const balances = { ...before };
  const read: Record<string, number> = {};
  for (const op of work) {
    const held = balances[op.account] ?? 0;
    if (op.type === 'read') read[op.account] = held;
    else if (held + op.amount < 0) return undefined;
    else balances[op.account] = held + op.amount;
  }
  return read;
}
