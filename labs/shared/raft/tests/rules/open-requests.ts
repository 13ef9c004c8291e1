import type { NodeId } from '#course';
import type { Handler } from './handlers.ts';

/**
 * The requests that a leader has sent in its term, and that have no reply yet. Like the caller of an RPC, it may drop
 * any other reply: a duplicate, or one to a request from an earlier term.
 */
export class OpenRequests {
  /** By peer and round: how many. */
  private readonly counts = new Map<NodeId, Map<number, number>>();

  /** Call this for every handler. Returns whether it receives the reply to an open request. */
  follow({ from, message, sends, before, after }: Handler): boolean {
    if (before.role !== 'leader' && this.counts.size > 0) this.counts.clear();
    const isReply = message?.type === 'appendReply' || message?.type === 'snapshotReply';
    const isAwaited = isReply && from !== null && message.term >= before.term && this.close(from, message.round);
    for (const { to, message: sent } of after.role === 'leader' ? sends : [])
      if (sent.type === 'appendEntries' || sent.type === 'installSnapshot') this.open(to, sent.round);
    return isAwaited;
  }

  private open(peer: NodeId, round: number): void {
    const rounds = this.counts.get(peer) ?? new Map<number, number>();
    rounds.set(round, (rounds.get(round) ?? 0) + 1);
    this.counts.set(peer, rounds);
  }

  private close(peer: NodeId, round: number): boolean {
    const rounds = this.counts.get(peer);
    const count = rounds?.get(round) ?? 0;
    if (count > 0) rounds?.set(round, count - 1);
    return count > 0;
  }
}
