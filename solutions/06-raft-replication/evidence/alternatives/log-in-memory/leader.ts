import type { NodeId } from '#contract';
import type { AppendReply, Command, Request, SnapshotReply } from '../../../messages.ts';
import type { Host, Replica } from './replica.ts';

/** `sent`: the round of the last payload, unanswered while `busy`. `acked`: the highest round of a success. */
type Progress = { id: NodeId; next: number; match: number; sent: number; busy: boolean; acked: number; step: number };

/** One term of leadership. At most one payload is under way to each follower. */
export class Leader {
  private readonly host: Host;
  private readonly replica: Replica;
  private readonly term: number;
  private readonly followers: Progress[];
  private round = 0;
  private reads: { client: string; seq: number; key: string; round: number }[] = [];

  constructor(host: Host, replica: Replica, term: number) {
    this.host = host;
    this.replica = replica;
    this.term = term;
    const next = replica.log.last + 1;
    this.followers = host.peers.map((id) => ({ id, next, match: 0, sent: 0, busy: false, acked: 0, step: 1 }));
  }

  request(request: Request): void {
    const { client, seq } = request;
    if (request.type === 'command') {
      this.replica.waiting.set(client, Math.max(seq, this.replica.waiting.get(client) ?? 0));
      this.start({ type: 'client', client, seq, op: request.op });
    } else {
      this.reads.push({ client, seq, key: request.key, round: ++this.round });
      this.heartbeat();
      this.advance();
    }
  }

  start(command: Command): void {
    this.replica.log.append([{ term: this.term, command }]);
    for (const p of this.followers) this.replicate(p);
    this.advance();
  }

  /** The answer to a heartbeat also shows whether a payload was lost. */
  heartbeat(): void {
    for (const p of this.followers) this.sendEntries(p, 0);
  }

  track(from: NodeId, m: AppendReply | SnapshotReply): void {
    const p = this.followers.find(({ id }) => id === from);
    if (!p) return;
    if (m.type === 'appendReply' && !m.success) {
      if (m.round < p.sent || m.round > this.round) return;
      const mine = m.conflictTerm === undefined ? undefined : this.replica.log.lastOf(m.conflictTerm);
      const hint = mine === undefined ? (m.conflictIndex ?? p.next) : mine + 1;
      p.next = Math.max(p.match + 1, Math.min(hint, p.next - p.step));
      p.step = Math.min(2 * p.step, this.replica.log.last);
    } else {
      if (m.type === 'snapshotReply' && m.matchIndex === 0) return;
      p.match = Math.max(p.match, m.matchIndex);
      p.next = Math.max(p.next, p.match + 1);
      p.acked = Math.max(p.acked, m.round);
    }
    if (m.round >= p.sent) p.busy = false;
    this.advance();
    this.replicate(p);
  }

  private replicate(p: Progress): void {
    const { snapshot, base, last } = this.replica.log;
    if (p.busy || p.next > last) return;
    p.busy = true;
    p.sent = ++this.round;
    if (snapshot && p.next <= base) {
      this.host.send(p.id, { type: 'installSnapshot', term: this.term, ...snapshot, round: this.round });
    } else this.sendEntries(p, this.host.options.maxEntries);
  }

  private sendEntries(p: Progress, count: number): void {
    const { log, commitIndex } = this.replica;
    const prevLogIndex = Math.max(p.next - 1, log.base);
    this.host.send(p.id, {
      type: 'appendEntries',
      term: this.term,
      prevLogIndex,
      prevLogTerm: log.termAt(prevLogIndex),
      entries: log.slice(prevLogIndex + 1, count),
      leaderCommit: commitIndex,
      round: this.round,
    });
  }

  private quorum(own: number, field: 'match' | 'acked'): number {
    const values = [own, ...this.followers.map((p) => p[field])].sort((a, b) => b - a);
    return values[Math.floor(values.length / 2)] ?? 0;
  }

  private advance(): void {
    const { log, store } = this.replica;
    const index = this.quorum(log.last, 'match');
    if (log.termAt(index) === this.term) this.replica.commit(index);
    if (log.termAt(this.replica.commitIndex) !== this.term) return;
    const confirmed = this.quorum(this.round, 'acked');
    for (const { client, seq, key, round } of this.reads) {
      if (round <= confirmed) this.host.output({ type: 'reply', client, seq, result: store.get(key) });
    }
    this.reads = this.reads.filter(({ round }) => round > confirmed);
  }
}
