/** The types of a failing run, and what one says about a transaction of parts B and C. */
import { type FailingRun, firstOf, type NodeId, own, type RanHandler, showName } from '#course';
import type { CommitMessage, Outcome } from '../../messages.ts';
import type { CommitTypes, StableTypes } from '../protocol.ts';
import { done, type Tx, transactionOf, type Work, writersOf } from '../rules/ledger.ts';

export type Run = FailingRun<CommitTypes>;
export type Handler = RanHandler<CommitTypes>;
export type StableRun = FailingRun<StableTypes>;
export type StableHandler = RanHandler<StableTypes>;

/** A message has fields that depend on its type. */
type Pattern = { readonly type?: CommitMessage['type']; readonly vote?: string; readonly outcome?: string };

export class Story {
  readonly run: Run;
  readonly tx: Tx;
  /** The id, ready for a sentence. */
  readonly name: string;
  readonly begin: Handler;
  readonly work: Work;
  readonly writers: readonly NodeId[];
  readonly coordinator: NodeId;
  /** Δ, ms */
  readonly delay: number;

  constructor(run: Run, begin: Handler, { tx, work }: { readonly tx: Tx; readonly work: Work }) {
    this.run = run;
    this.tx = tx;
    this.name = showName(tx);
    this.begin = begin;
    this.work = work;
    this.writers = writersOf(work);
    this.coordinator = begin.node;
    this.delay = run.nodes[0]?.options.delay ?? 0;
  }

  /** The nodes that the test plays are correct, and must not be blamed. */
  isOwn(node: NodeId): boolean {
    return this.run.viewOf(node)?.role.startsWith('played') === false;
  }

  isUp(node: NodeId): boolean {
    return this.run.viewOf(node)?.isUp ?? false;
  }

  receives({ message }: Handler, pattern: Pattern): boolean {
    return message !== undefined && this.fits(message, pattern);
  }

  sends({ sends }: Handler, pattern: Pattern, to?: NodeId): boolean {
    return sends.some((it) => (to ?? it.to) === it.to && this.fits(it.message, pattern));
  }

  /** In an output. */
  reports({ outputs }: Handler, outcome?: Outcome): boolean {
    return outputs.some((it) => it.tx === this.tx && (outcome ?? it.outcome) === it.outcome);
  }

  /** In a message or an output. */
  says(handler: Handler, outcome: Outcome): boolean {
    return this.reports(handler, outcome) || this.sends(handler, { outcome });
  }

  /** What the status says after the handler. One that a crash interrupts reports no status. */
  state({ after, event }: Handler): string | undefined {
    return event.cut ? undefined : own<string>(after?.tx, this.tx);
  }

  /** The handlers in which the coordinator receives a vote, up to event `until`. */
  votes(until = Infinity): Handler[] {
    return this.run.handlersOf(this.coordinator).filter((it) => it.n <= until && this.receives(it, { type: 'vote' }));
  }

  /** The participants that sent none of these votes. */
  missing(votes: readonly Handler[]): NodeId[] {
    return Object.keys(this.work).filter((node) => !votes.some(({ from }) => from === node));
  }

  /**
   * Where a node may have lost what it knew in `earlier`, its yes or an outcome: the first handler up to `later` that
   * restarts it or drops the transaction from its status, after the last one that shows that it still knows.
   */
  lapse(earlier: Handler, later: Handler, known: Outcome | 'yes'): Handler | undefined {
    const knows = (it: Handler) =>
      known === 'yes'
        ? this.state(it) === 'prepared' || this.sends(it, { vote: 'yes' })
        : this.state(it) === done(known) || this.says(it, known);
    const drops = (it: Handler) =>
      it !== later && !it.event.cut && own(it.before?.tx, this.tx) !== undefined && this.state(it) === undefined;
    const since = this.run.handlersOf(later.node).filter(({ n }) => n > earlier.n && n <= later.n);
    const lastSign = since.findLastIndex((it) => it !== later && knows(it));
    return since.slice(lastSign + 1).find((it) => it.isBoot || drops(it));
  }

  private fits(message: CommitMessage, pattern: Pattern): boolean {
    return message.tx === this.tx && Object.entries(pattern).every(([key, value]) => Object(message)[key] === value);
  }
}

/** Undefined if the transaction has not begun in this run. */
export function storyOf(run: Run, tx: Tx | undefined): Story | undefined {
  return firstOf(run.handlers, (it) =>
    it.request?.type === 'begin' && it.request.tx === tx ? new Story(run, it, it.request) : undefined,
  );
}

/** For a finder that examines the transaction that the violation is about. */
export const withStory =
  (find: (story: Story) => string | undefined) =>
  (run: Run): string | undefined => {
    const story = storyOf(run, transactionOf(run.violation));
    return story && find(story);
  };

/** In ms. */
export const timeBetween = (earlier: Handler, later: Handler): number =>
  Math.round(later.event.at - earlier.event.at) / 1000;
