import type { NodeId } from '#contract';
import { isQuorum, membersOf } from './configuration.ts';
import type { RaftLog, RaftNode } from './log.ts';
import { Membership } from './membership.ts';
import type { AppendReply, ClientRequest, Command, Request, SnapshotReply } from './messages.ts';
import type { Replica } from './replica.ts';

interface Follower {
  readonly id: NodeId;
  nextIndex: number;
  matchIndex: number;
  /** Requests carry no entries beyond this index until the follower has acknowledged it. */
  batchEnd: number;
  /** The latest round that it has acknowledged. */
  round: number;
}

/** A request is answered when `index` is committed, and a quorum has acknowledged `round`. */
interface Waiting {
  readonly request: ClientRequest;
  readonly index: number;
  readonly round: number;
}

/**
 * Figure 2's "volatile state on leaders" and "rules for leaders". It lives for one term, so nothing carries over from
 * an earlier one.
 */
export class Leader {
  private readonly node: RaftNode;
  readonly replica: Replica;
  private readonly log: RaftLog;
  readonly term: number;
  readonly membership: Membership;
  /** The other members. */
  private followers: Follower[] = [];
  /** The index of my first entry. */
  private readonly termStart: number;
  private round = 0;
  private waiting: Waiting[] = [];

  constructor(node: RaftNode, replica: Replica, term: number) {
    this.node = node;
    this.replica = replica;
    this.log = replica.log;
    this.term = term;
    this.termStart = this.log.lastIndex + 1;
    this.membership = new Membership(node, this);
    this.followMembers(this.termStart);
    this.append({ type: 'noop' }); // §8: only an entry from my own term can tell me what is committed
    this.advance();
  }

  get hasCommittedInTerm(): boolean {
    return this.replica.commitIndex >= this.termStart;
  }

  isLevel(id: NodeId): boolean {
    return this.follower(id)?.matchIndex === this.log.lastIndex;
  }

  private follower(id: NodeId): Follower | undefined {
    return this.followers.find((follower) => follower.id === id);
  }

  // ── Replication (§5.3) ────────────────────────────────────────────────────────────────────────────────────────────

  /** A follower that is behind has a request in flight, and gets the entry once it replies. */
  append(command: Command): number {
    const index = this.log.append({ term: this.term, command });
    if (command.type === 'configuration') this.followMembers(index);
    for (const follower of this.followers) if (follower.nextIndex === index) this.replicate(follower);
    return index;
  }

  private followMembers(nextIndex: number): void {
    const members = membersOf(this.log.configuration);
    const others = this.node.peers.filter((id) => members.includes(id));
    this.followers = others.map((id) => this.follower(id) ?? { id, nextIndex, matchIndex: 0, batchEnd: 0, round: 0 });
  }

  /** A heartbeat resends anything unacknowledged, so lost messages need no separate timer. */
  heartbeat(): void {
    for (const follower of this.followers) this.replicate(follower);
  }

  replicateTo(id: NodeId): void {
    this.replicate(this.follower(id) as Follower);
  }

  private replicate(follower: Follower): void {
    const { node, log, term, round } = this;
    const prevLogIndex = follower.nextIndex - 1;
    if (log.snapshot !== undefined && prevLogIndex < log.snapshotIndex)
      return node.send(follower.id, { type: 'installSnapshot', term, round, ...log.snapshot }); // §7
    const prevLogTerm = log.termAt(prevLogIndex);
    // A resend adds no newer entries. Otherwise both replies would be news, and each would start its own exchange.
    if (follower.batchEnd <= prevLogIndex) follower.batchEnd = log.lastIndex;
    const count = Math.min(node.options.maxEntries, follower.batchEnd - prevLogIndex);
    const entries = log.slice(follower.nextIndex, count);
    const leaderCommit = this.replica.commitIndex;
    node.send(follower.id, { type: 'appendEntries', term, prevLogIndex, prevLogTerm, entries, leaderCommit, round });
  }

  /**
   * Only a reply that moves nextIndex triggers a request. Otherwise each duplicate reply would start an exchange of its
   * own.
   */
  handleReply(from: NodeId, reply: AppendReply | SnapshotReply): void {
    const follower = this.follower(from);
    if (follower === undefined) return; // it has been removed
    if (reply.matchIndex > this.log.lastIndex) return; // in a mixed cluster, a follower may be wrong
    const before = follower.nextIndex;
    if (reply.type === 'appendReply' && !reply.success) this.backUp(follower, reply);
    // A request from an earlier term is refused with 0, and its round means nothing in this one.
    if (reply.matchIndex > 0) {
      follower.round = Math.max(follower.round, reply.round);
      follower.matchIndex = Math.max(follower.matchIndex, reply.matchIndex);
      follower.nextIndex = follower.matchIndex + 1;
    }
    if (follower.nextIndex !== before && follower.nextIndex <= this.log.lastIndex) this.replicate(follower);
    if (reply.matchIndex === 0) return;
    this.membership.handleProgress(from, follower.matchIndex);
    this.advance();
  }

  /** Goes back to where the follower's conflicting term begins, but not past my own entries from that term. */
  private backUp(follower: Follower, { conflictIndex, conflictTerm }: AppendReply): void {
    let index = conflictIndex ?? follower.nextIndex - 1;
    while (index < follower.nextIndex - 1 && this.log.termAt(index) === conflictTerm) index++;
    follower.nextIndex = Math.max(follower.matchIndex + 1, Math.min(follower.nextIndex, index));
  }

  private advance(): void {
    // A new configuration may need no reply at all: the relevant followers may be up to date, or I may be alone.
    do {
      const index = this.reachedByQuorum('matchIndex', this.log.lastIndex);
      if (index >= this.termStart) this.replica.commit(index); // §5.4.2: counting commits only entries of my term
    } while (this.membership.handleCommit());
    this.answerClients();
  }

  /** The greatest value that a quorum has reached. I count only if I am a voter (thesis §4.2.2). */
  private reachedByQuorum(field: 'matchIndex' | 'round', own: number): number {
    const all = this.followers.map((follower) => ({ id: follower.id, value: follower[field] }));
    all.push({ id: this.node.self, value: own });
    all.sort((a, b) => b.value - a.value);
    const servers: NodeId[] = [];
    for (const { id, value } of all) {
      servers.push(id);
      if (isQuorum(this.log.configuration, servers)) return value;
    }
    return 0;
  }

  // ── Clients (§8) ──────────────────────────────────────────────────────────────────────────────────────────────────

  handleRequest(request: Request): void {
    if (request.type === 'command') {
      if (this.membership.isTransferring) return; // the client will ask again
      const index = this.append({ type: 'client', client: request.client, seq: request.seq, op: request.op });
      this.waiting.push({ request, index, round: 0 });
    } else if (request.type === 'read') {
      // Thesis §6.4: a round that begins after the read shows that nobody had replaced me by then.
      this.round++;
      this.waiting.push({ request, index: this.termStart, round: this.round });
      this.heartbeat();
    } else {
      this.membership.handleRequest(request);
    }
    this.advance(); // a cluster of one gets no replies
  }

  private answerClients(): void {
    if (this.waiting.length === 0) return;
    const confirmed = this.reachedByQuorum('round', this.round);
    const isReady = ({ index, round }: Waiting) => index <= this.replica.commitIndex && round <= confirmed;
    for (const { request } of this.waiting.filter(isReady)) this.answer(request);
    this.waiting = this.waiting.filter((it) => !isReady(it));
  }

  private answer(request: ClientRequest): void {
    const { client, seq } = request;
    const { store } = this.replica;
    const result = request.type === 'read' ? store.read(request.key) : store.resultOf(client, seq);
    if (result !== undefined) this.node.output({ type: 'reply', client, seq, result });
  }
}
