import { Node, type NodeId } from '#contract';
import type {
  Balances,
  CommitMessage,
  CoordinatorOutput,
  CoordinatorRequest,
  Outcome,
  PlayedOptions,
} from '../messages.ts';

interface Poll {
  readonly participants: readonly NodeId[];
  readonly votes: Map<NodeId, { readonly vote: string; readonly read: Balances }>;
}

/**
 * A coordinator that the tests play against your participant. It is correct, but as unhelpful as it may be: it says
 * everything once. With `forgetsCommits`, it forgets a commit as soon as it can, and then answers even a late yes with
 * "abort". It cannot recover from a crash. Do not change this file. You do not hand it in.
 */
export class PlayedCoordinator extends Node<CommitMessage, CoordinatorRequest, CoordinatorOutput, PlayedOptions> {
  private readonly polls = new Map<string, Poll>();
  private readonly unacknowledged = new Map<string, Set<NodeId>>();

  override onRequest({ tx, work }: CoordinatorRequest): void {
    const participants = Object.keys(work);
    const writers = participants.filter((node) => work[node]?.some((op) => op.type === 'add'));
    this.polls.set(tx, { participants, votes: new Map() });
    for (const node of participants) this.send(node, { type: 'prepare', tx, work: work[node] ?? [], writers });
    this.setTimer(tx, this.options.timeout);
  }

  override onMessage(from: NodeId, message: CommitMessage): void {
    const { tx } = message;
    const poll = this.polls.get(tx);
    const outcome = this.unacknowledged.get(tx)?.size ? 'commit' : 'abort';
    if (message.type === 'acknowledge' && this.options.forgetsCommits) this.unacknowledged.get(tx)?.delete(from);
    if (message.type === 'inquire') this.send(from, { type: 'answer', tx, outcome: poll ? 'uncertain' : outcome });
    if (message.type !== 'vote') return;
    poll?.votes.set(from, message);
    if (message.vote === 'no') this.decide(tx, 'abort');
    else if (poll !== undefined && poll.votes.size === poll.participants.length) this.decide(tx, 'commit');
    else if (poll === undefined && message.vote === 'yes') this.send(from, { type: 'decision', tx, outcome });
  }

  override onTimer(tx: string): void {
    this.decide(tx, 'abort');
  }

  private decide(tx: string, outcome: Outcome): void {
    const poll = this.polls.get(tx);
    if (poll === undefined) return;
    const { participants, votes } = poll;
    this.polls.delete(tx);
    this.cancelTimer(tx);
    const told = participants.filter((node) => (votes.get(node)?.vote ?? 'yes') === 'yes');
    if (outcome === 'commit') {
      this.storage.log('tx').append({ tx });
      this.unacknowledged.set(tx, new Set(told));
    }
    const read = Object.fromEntries([...votes.values()].flatMap((vote) => Object.entries(vote.read)));
    this.output({ type: 'outcome', tx, outcome, ...(outcome === 'commit' && { read }) });
    for (const node of told) this.send(node, { type: 'decision', tx, outcome });
  }

  get status() {
    return { tx: {} };
  }
}
