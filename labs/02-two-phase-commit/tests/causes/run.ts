/** For the likely causes of parts B and C: what a run says about the transaction that its violation names. */
import { type FailingRun, firstOf, mentions, type NodeId, own, type RanHandler, showName, typed } from '#course';
import type { CommitMessage, Outcome } from '../../messages.ts';
import type { CommitTypes } from '../protocol.ts';
import { done, type Tx, type Work, writersOf } from '../rules/ledger.ts';

export type Run = FailingRun<CommitTypes>;
export type Handler = RanHandler<CommitTypes>;
export type Finder = (story: Story) => string | undefined;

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

  at(node: NodeId): Handler[] {
    return this.run.handlers.filter((it) => it.node === node);
  }

  /** The handlers of the node's last boot. */
  sinceBoot(node: NodeId): Handler[] {
    const all = this.at(node);
    return all.filter(({ boot }) => boot === all.at(-1)?.boot);
  }

  /** The nodes that the test plays are correct, and must not be blamed. */
  isOwn(node: NodeId): boolean {
    return this.run.nodes.some((it) => it.node === node && !it.role.startsWith('played'));
  }

  isUp(node: NodeId): boolean {
    return this.run.nodes.some((it) => it.node === node && it.isUp);
  }

  receives({ message }: Handler, pattern: Pattern): boolean {
    return message !== undefined && this.fits(message, pattern);
  }

  sends({ sends }: Handler, pattern: Pattern, to?: NodeId): boolean {
    return sends.some((it) => (to ?? it.to) === it.to && this.fits(it.message, pattern));
  }

  outputs({ outputs }: Handler, outcome?: Outcome): boolean {
    return outputs.some((it) => it.tx === this.tx && (outcome ?? it.outcome) === it.outcome);
  }

  /** In a message or an output. */
  says(handler: Handler, outcome: Outcome): boolean {
    return this.outputs(handler, outcome) || this.sends(handler, { outcome });
  }

  /** What the status says after the handler. One that a crash interrupts reports no status. */
  state({ after, event }: Handler): string | undefined {
    return event.cut ? undefined : own<string>(after?.tx, this.tx);
  }

  /** The handlers in which the coordinator receives a vote, up to event `until`. */
  votes(until = Infinity): Handler[] {
    return this.at(this.coordinator).filter((it) => it.n <= until && this.receives(it, { type: 'vote' }));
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
    const since = this.at(later.node).filter(({ n }) => n > earlier.n && n <= later.n);
    const lastSign = since.findLastIndex((it) => it !== later && knows(it));
    return since.slice(lastSign + 1).find((it) => it.event.cause.kind === 'start' || drops(it));
  }

  private fits(message: CommitMessage, pattern: Pattern): boolean {
    return message.tx === this.tx && Object.entries(pattern).every(([key, value]) => Object(message)[key] === value);
  }
}

/** The stories of the transactions that the violation names, in the order in which it last names them. */
export function storiesOf(run: Run): Story[] {
  // Some tests have a transaction called `last`.
  const sentence = run.because.replaceAll('the last', '');
  return run.handlers
    .flatMap((it) => (it.request?.type === 'begin' ? new Story(run, it, it.request) : []))
    .filter(({ name }) => mentions(sentence, name))
    .sort((a, b) => sentence.lastIndexOf(a.name) - sentence.lastIndexOf(b.name));
}

/** A cause that reports the first of these findings about the transaction that the violation names last. */
export const finding = (...finders: readonly Finder[]) =>
  typed<CommitTypes>().cause({
    text(run) {
      const story = storiesOf(run).at(-1);
      return story && firstOf(finders, (find) => find(story));
    },
  });

/** In ms. */
export const timeBetween = (earlier: Handler, later: Handler): number =>
  Math.round(later.event.at - earlier.event.at) / 1000;
