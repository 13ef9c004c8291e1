/** Bookkeeping for monitors of elections in which a node has one vote in each epoch, term or round. */
import type { NodeId } from '#contract';
import type { Ref } from '../trace/events.ts';
import type { Moment } from './node-monitor.ts';

/** `sent`: the message with which it was cast. */
type Vote = Moment & { readonly candidate: NodeId; readonly sent: Ref };

/** The votes of all nodes, across their boots. */
export class Votes {
  private readonly cast = new Map<string, Vote>();
  /** The highest epoch in which each node may have used its vote. A crash can hide that from everybody else. */
  private readonly used = new Map<NodeId, number>();

  /** Returns the vote that this one contradicts. */
  give(voter: NodeId, epoch: number, vote: Vote): Vote | undefined {
    const first = this.cast.get(`${voter} ${epoch}`) ?? vote;
    this.cast.set(`${voter} ${epoch}`, first);
    this.use(voter, epoch);
    return first.candidate === vote.candidate ? undefined : first;
  }

  /** Notes that the voter may have voted, such as in a handler that a crash interrupted. */
  use(voter: NodeId, epoch: number): void {
    if (this.isFree(voter, epoch)) this.used.set(voter, epoch);
  }

  /** Whether the voter has certainly not voted in this epoch or a higher one. */
  isFree(voter: NodeId, epoch: number): boolean {
    return epoch > (this.used.get(voter) ?? 0);
  }
}
