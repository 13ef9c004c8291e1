import type { NodeId } from '#contract';
import type { AppendReply, ClientRequest, Command, Request, SnapshotReply } from '../../../messages.ts';
import { isMember, isQuorum, membersOf } from './configuration.ts';
import type { RaftLog, RaftNode } from './log.ts';
import { Membership } from './membership.ts';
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

/** A round of heartbeats, and where my log ended when it began. */
export interface Probe {
  readonly round: number;
  readonly lastIndex: number;
  readonly sentAt: number;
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
  private readonly replica: Replica;
  private readonly log: RaftLog;
  private readonly membership: Membership;
  /** The other members, and for a while those that I have removed. */
  private readonly followers = new Map<NodeId, Follower>();
  readonly term: number;
  /** The index of my first entry. */
  readonly termStart: number;
  private round = 0;
  /** Commands that are not in the log yet. They stay here during a transfer. */
  private held: Extract<ClientRequest, { type: 'command' }>[] = [];
  private waiting: Waiting[] = [];
  /** When I stop sending to removed servers; null until my configuration is committed. */
  private farewellAt: number | null = null;

  constructor(node: RaftNode, replica: Replica, term: number) {
    this.node = node;
    this.replica = replica;
    this.log = replica.log;
    this.term = term;
    this.termStart = this.log.lastIndex + 1;
    this.membership = new Membership(node, replica, this);
    this.append([{ type: 'noop' }]); // §8: only an entry of my own can show me what is committed
    this.advance();
  }

  get isLeaving(): boolean {
    return this.membership.isLeaving;
  }

  handleTimer(name: string): void {
    if (name === 'heartbeat') this.heartbeat();
    this.membership.handleTimer(name);
    this.advance();
  }

  /** I lead no more: those whom I have kept waiting must ask elsewhere. */
  resign(leader: NodeId | null): void {
    this.membership.resign();
    for (const { client, seq } of this.held) this.node.output({ type: 'notLeader', client, seq, leader });
  }

  // ── Replication (§5.3) ────────────────────────────────────────────────────────────────────────────────────────────

  /** A follower that is behind has a request in flight, and gets the entry once it replies. */
  append(commands: readonly Command[]): void {
    const first = this.log.lastIndex + 1;
    this.log.append(commands.map((command) => ({ term: this.term, command })));
    if (this.log.configurationIndex >= first) this.farewellAt = null;
    for (const id of membersOf(this.log.configuration)) {
      if (id !== this.node.self && !this.followers.has(id))
        this.followers.set(id, { id, nextIndex: first, matchIndex: 0, batchEnd: 0, round: 0 });
    }
    for (const follower of this.followers.values()) if (follower.nextIndex === first) this.replicate(follower);
  }

  /** A heartbeat resends anything unacknowledged, so lost messages need no separate timer. */
  heartbeat(): void {
    for (const follower of this.followers.values()) this.replicate(follower);
  }

  /** Begins a new round: whoever acknowledges it has done so after this moment. */
  probe(): Probe {
    this.round++;
    this.heartbeat();
    return { round: this.round, lastIndex: this.log.lastIndex, sentAt: this.node.now() };
  }

  /** Whether this server has answered since the probe, and is at most one batch short of my log of that time. */
  keepsUp(id: NodeId, { round, lastIndex }: Probe): boolean {
    const follower = this.followers.get(id);
    if (follower === undefined) return false;
    return follower.round >= round && lastIndex - follower.matchIndex <= this.node.options.maxEntries;
  }

  isLevel(id: NodeId): boolean {
    return this.followers.get(id)?.matchIndex === this.log.lastIndex;
  }

  private isDismissed(id: NodeId): boolean {
    return !isMember(this.log.configuration, id) && this.farewellAt !== null && this.node.now() >= this.farewellAt;
  }

  private replicate(follower: Follower): void {
    if (this.isDismissed(follower.id)) {
      this.followers.delete(follower.id);
      return;
    }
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
    const follower = this.followers.get(from);
    if (follower === undefined) return;
    const before = follower.nextIndex;
    if (reply.type === 'appendReply' && !reply.success) this.backUp(follower, reply);
    // A request from an earlier term is refused with 0, and its round means nothing in this one.
    if (reply.matchIndex > 0) {
      follower.round = Math.max(follower.round, reply.round);
      follower.matchIndex = Math.max(follower.matchIndex, reply.matchIndex);
      follower.nextIndex = follower.matchIndex + 1;
      this.commit();
    }
    if (follower.nextIndex !== before && follower.nextIndex <= this.log.lastIndex) this.replicate(follower);
    this.advance();
  }

  /** Goes back to where the follower's conflicting term begins, but not past my own entries from that term. */
  private backUp(follower: Follower, { conflictIndex, conflictTerm }: AppendReply): void {
    let index = conflictIndex ?? follower.nextIndex - 1;
    while (this.log.termAt(index) === conflictTerm) index++;
    follower.nextIndex = Math.max(follower.matchIndex + 1, Math.min(follower.nextIndex, index));
  }

  /**
   * Does all that has become possible. A new configuration may need no reply to be committed, so count after each step.
   */
  private advance(): void {
    do {
      this.appendHeld();
      this.commit();
    } while (this.membership.step());
    this.answerClients();
  }

  private commit(): void {
    const index = this.reachedByQuorum('matchIndex', this.log.lastIndex);
    if (index >= this.termStart) this.replica.commit(index); // §5.4.2: counting commits only entries of my term
    if (this.farewellAt === null && this.replica.commitIndex >= this.log.configurationIndex) {
      const { electionTimeoutMin, electionTimeoutMax } = this.node.options;
      this.farewellAt = this.node.now() + 2 * electionTimeoutMax - electionTimeoutMin / 10; // a slow disk delays a send
    }
  }

  /** The greatest value that a quorum has reached. `isQuorum` leaves out learners, and me if I am an outsider. */
  private reachedByQuorum(field: 'matchIndex' | 'round', own: number): number {
    const values = [...this.followers.values()].map((follower) => ({ id: follower.id, value: follower[field] }));
    values.push({ id: this.node.self, value: own });
    values.sort((a, b) => b.value - a.value);
    const servers: NodeId[] = [];
    for (const { id, value } of values) {
      servers.push(id);
      if (isQuorum(this.log.configuration, servers)) return value;
    }
    return 0;
  }

  // ── Clients (§8) ──────────────────────────────────────────────────────────────────────────────────────────────────

  handleRequest(request: Request): void {
    if (request.type === 'command') this.held.push(request);
    // Thesis §6.4: a round that begins after the read shows that nobody had replaced me by then.
    else if (request.type === 'read') this.waiting.push({ request, index: this.termStart, round: this.probe().round });
    else this.membership.enqueue(request);
    this.advance();
  }

  private appendHeld(): void {
    if (this.held.length === 0 || this.membership.isHandingOver) return;
    const first = this.log.lastIndex + 1;
    this.append(this.held.map(({ client, seq, op }) => ({ type: 'client', client, seq, op })));
    this.waiting.push(...this.held.map((request, i) => ({ request, index: first + i, round: 0 })));
    this.held = [];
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
