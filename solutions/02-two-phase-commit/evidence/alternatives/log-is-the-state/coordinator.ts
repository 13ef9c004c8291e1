import { Node, type NodeId } from '#contract';
import type {
  Balances,
  CommitMessage,
  CommitOptions,
  CoordinatorOutput,
  CoordinatorRequest,
  CoordinatorStatus,
  Outcome,
} from '../../../messages.ts';

/** A transaction that is not decided. */
interface Ballot {
  /** Whose vote is still to come. */
  readonly awaited: NodeId[];
  /** Who has voted yes. */
  readonly yes: NodeId[];
  read: Balances;
}

/** The only record of the coordinator: a commit, and who has to hear of it. */
interface Commit {
  readonly tx: string;
  readonly yes: readonly NodeId[];
  readonly read: Balances;
}

/**
 * Says each thing once: whoever has missed it asks. An abort leaves no trace at all, neither in a field nor on disk:
 * what is not being voted on and is not in the log is aborted. The log is a queue: its head goes when all have
 * acknowledged it.
 */
export class Coordinator extends Node<CommitMessage, CoordinatorRequest, CoordinatorOutput, CommitOptions> {
  protected ballots = new Map<string, Ballot>();
  /** Commits of the log, and who has not acknowledged them to this boot. */
  protected unsure = new Map<string, NodeId[]>();

  override onStart(): void {
    for (const commit of this.commits()) this.tell(commit);
  }

  override onRequest({ tx, work }: CoordinatorRequest): void {
    const everybody = Object.keys(work);
    const writers = everybody.filter((node) => work[node]?.some((op) => op.type === 'add'));
    this.ballots.set(tx, { awaited: everybody, yes: [], read: {} });
    for (const node of everybody) this.send(node, { type: 'prepare', tx, work: work[node] ?? [], writers });
    this.setTimer(tx, 2 * this.options.delay);
  }

  override onMessage(from: NodeId, message: CommitMessage): void {
    switch (message.type) {
      case 'vote':
        this.count(from, message);
        break;
      case 'acknowledge':
        this.acknowledged(from, message.tx);
        break;
      case 'inquire':
        this.send(from, { type: 'answer', tx: message.tx, outcome: this.known(message.tx) });
        break;
      default: // for participants
    }
  }

  /** A vote is missing: named after its transaction. */
  override onTimer(tx: string): void {
    this.abort(tx);
  }

  get status(): CoordinatorStatus {
    const tx: CoordinatorStatus['tx'] = {};
    for (const id of this.ballots.keys()) tx[id] = 'collecting';
    for (const commit of this.commits()) tx[commit.tx] = 'committed';
    return { tx };
  }

  protected count(from: NodeId, { tx, vote, read }: Extract<CommitMessage, { type: 'vote' }>): void {
    const ballot = this.ballots.get(tx);
    if (ballot === undefined) {
      if (vote === 'yes' && this.known(tx) === 'abort') this.send(from, { type: 'decision', tx, outcome: 'abort' });
      return;
    }
    const place = ballot.awaited.indexOf(from);
    if (place < 0) return;
    ballot.awaited.splice(place, 1);
    if (vote === 'yes') ballot.yes.push(from);
    ballot.read = { ...ballot.read, ...read };
    if (vote === 'no') this.abort(tx);
    else if (ballot.awaited.length === 0) this.commit(tx, ballot);
  }

  protected commit(tx: string, { yes, read }: Ballot): void {
    this.close(tx);
    const commit = { tx, yes, read };
    if (yes.length > 0) this.storage.log('tx').append(commit);
    this.tell(commit);
  }

  protected abort(tx: string): void {
    const yes = this.ballots.get(tx)?.yes ?? [];
    this.close(tx);
    this.output({ type: 'outcome', tx, outcome: 'abort' });
    for (const node of yes) this.send(node, { type: 'decision', tx, outcome: 'abort' });
  }

  protected close(tx: string): void {
    this.ballots.delete(tx);
    this.cancelTimer(tx);
  }

  protected tell({ tx, yes, read }: Commit): void {
    if (yes.length > 0) this.unsure.set(tx, [...yes]);
    this.output({ type: 'outcome', tx, outcome: 'commit', read });
    for (const node of yes) this.send(node, { type: 'decision', tx, outcome: 'commit' });
  }

  protected acknowledged(from: NodeId, tx: string): void {
    const left = this.unsure.get(tx)?.filter((node) => node !== from);
    if (left === undefined) return;
    if (left.length > 0) this.unsure.set(tx, left);
    else this.unsure.delete(tx);
    const open = this.commits().findIndex((commit) => this.unsure.has(commit.tx));
    const log = this.storage.log('tx');
    const keep = open < 0 ? log.length + 1 : log.first + open;
    if (keep > log.first) log.discardBefore(keep, { lazy: true });
  }

  protected known(tx: string): Outcome | 'uncertain' {
    if (this.ballots.has(tx)) return 'uncertain';
    return this.commits().some((commit) => commit.tx === tx) ? 'commit' : 'abort';
  }

  protected commits(): Commit[] {
    const log = this.storage.log('tx');
    const commits: Commit[] = [];
    for (let i = log.first; i <= log.length; i++) commits.push(log.read(i) as unknown as Commit);
    return commits;
  }
}
