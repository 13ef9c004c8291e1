import type { NodeId } from '#contract';
import type { AppendReply, Command, Request, SnapshotReply } from '../../../messages.ts';
import { isQuorum, isVoter, membersOf } from './configuration.ts';
import { Membership } from './membership.ts';
import type { Server } from './server.ts';

const MAX_IN_FLIGHT = 4;

type Read = Extract<Request, { type: 'read' }>;
type Progress = {
  readonly id: NodeId;
  state: 'probe' | 'replicate';
  match: number;
  next: number;
  /** The last index of each unacknowledged batch. */
  inFlight: number[];
  /** Refusals up to this round are out of date. */
  staleRound: number;
  ackedRound: number;
  /** How far to go back at a refusal without a hint. */
  step: number;
  /** Whether it has answered since the last quorum check. */
  recentActive: boolean;
};
/** The leader's round and last index at some time. */
type Mark = { readonly at: number; readonly round: number; readonly last: number };

/** The progress of all other members, and what quorums of them have reached. */
class Tracker {
  followers: Progress[] = [];
  private readonly server: Server;

  constructor(server: Server) {
    this.server = server;
  }

  get(id: NodeId): Progress | undefined {
    return this.followers.find((follower) => follower.id === id);
  }

  /** Forgets servers that are no members, and returns the new members. They are first offered the last entry. */
  sync(round: number): Progress[] {
    const { configuration, self, log } = this.server;
    const others = membersOf(configuration).filter((id) => id !== self);
    const added = others
      .filter((id) => this.get(id) === undefined)
      .map(
        (id): Progress => ({
          id,
          state: 'probe',
          match: 0,
          next: log.last,
          inFlight: [],
          staleRound: round,
          ackedRound: 0,
          step: 1,
          recentActive: false,
        }),
      );
    this.followers = [...this.followers.filter(({ id }) => others.includes(id)), ...added];
    return added;
  }

  /** The greatest value of this field that a quorum has reached, if the leader's is `own`. */
  reached(field: 'match' | 'ackedRound', own: number): number {
    const values = [own, ...this.followers.map((follower) => follower[field])].sort((a, b) => b - a);
    return values.find((value) => this.quorumHas((follower) => follower[field] >= value)) ?? 0;
  }

  /** Whether a quorum has answered since the last call. */
  checkQuorum(): boolean {
    const active = this.quorumHas(({ recentActive }) => recentActive);
    for (const follower of this.followers) follower.recentActive = false;
    return active;
  }

  /** The leader passes every test, but counts only where it is a voter. */
  private quorumHas(test: (follower: Progress) => boolean): boolean {
    const { configuration, self } = this.server;
    return isQuorum(configuration, [self, ...this.followers.filter(test).map(({ id }) => id)]);
  }
}

/** One term of leadership. `advance` may end it, so it comes last wherever it is called. */
export class Leader {
  readonly tracker: Tracker;
  readonly membership: Membership;
  private readonly server: Server;
  private round = 0;
  private reads: (Read & { after: number })[] = [];
  /** One for each recent heartbeat interval, oldest first. */
  private marks: Mark[] = [];

  constructor(server: Server) {
    this.server = server;
    this.tracker = new Tracker(server);
    this.membership = new Membership(server, this);
  }

  /** Whether an entry of this term is committed. */
  get established(): boolean {
    const { log, replica, term } = this.server;
    return log.termAt(replica.commitIndex) === term;
  }

  begin(): void {
    this.server.log.append([{ term: this.server.term, command: { type: 'noop' } }]);
    this.mark();
    this.replicate();
  }

  tick(): void {
    this.mark();
    this.heartbeat();
  }

  propose(command: Command): void {
    this.server.log.append([{ term: this.server.term, command }]);
    this.replicate();
  }

  read(request: Read): void {
    this.reads.push({ ...request, after: this.round });
    this.heartbeat();
    this.advance();
  }

  onReply(from: NodeId, reply: AppendReply | SnapshotReply): void {
    const follower = this.tracker.get(from);
    if (follower === undefined) return;
    follower.recentActive = true;
    if (reply.type === 'appendReply' ? reply.success : reply.matchIndex > 0) this.accepted(follower, reply);
    else if (reply.type === 'appendReply') this.refused(follower, reply);
  }

  /** Whether a learner has accepted a recent request, and is within one batch of where the log ended then. */
  hasCaughtUp(id: NodeId): boolean {
    const learner = this.tracker.get(id);
    const [mark] = this.recentMarks();
    if (learner === undefined || mark === undefined) return false;
    return learner.ackedRound > mark.round && mark.last - learner.match <= this.server.options.maxEntries;
  }

  /** Tells the successor to stand if it is level, and otherwise finds out what it lacks. */
  handOver(id: NodeId): void {
    const successor = this.tracker.get(id);
    if (successor === undefined) return;
    if (this.isLevel(successor)) this.sendTimeoutNow(successor);
    else this.send(successor, 0);
  }

  /** Steps down after its own removal. If a voter is level, the cluster need not wait for a timeout. */
  leave(): void {
    const { configuration } = this.server;
    const heir = this.tracker.followers.find((other) => isVoter(configuration, other.id) && this.isLevel(other));
    if (heir !== undefined) this.sendTimeoutNow(heir);
    this.server.stepDown();
  }

  private isLevel({ match }: Progress): boolean {
    return match === this.server.log.last;
  }

  private sendTimeoutNow({ id }: Progress): void {
    this.server.send(id, { type: 'timeoutNow', term: this.server.term });
  }

  private mark(): void {
    this.marks = [...this.recentMarks(), { at: this.server.now(), round: this.round, last: this.server.log.last }];
  }

  private recentMarks(): Mark[] {
    const since = this.server.now() - this.server.options.electionTimeoutMax;
    return this.marks.filter(({ at }) => at >= since);
  }

  private heartbeat(): void {
    for (const follower of this.tracker.followers) this.send(follower, 0);
  }

  /** Sends the entry just appended to the members of the configuration that is now in force. */
  private replicate(): void {
    const added = this.tracker.sync(this.round);
    for (const follower of this.tracker.followers) this.fill(follower);
    for (const follower of added) this.send(follower);
    this.advance();
  }

  private accepted(follower: Progress, reply: AppendReply | SnapshotReply): void {
    follower.ackedRound = Math.max(follower.ackedRound, reply.round);
    follower.match = Math.max(follower.match, reply.matchIndex);
    follower.next = Math.max(follower.next, follower.match + 1);
    follower.inFlight = follower.inFlight.filter((index) => index > follower.match);
    if (follower.state === 'probe' && follower.next === follower.match + 1) {
      follower.state = 'replicate';
      follower.staleRound = this.round;
      follower.step = 1;
    }
    this.fill(follower);
    if (follower.id === this.membership.successor && this.isLevel(follower)) this.sendTimeoutNow(follower);
    this.advance();
  }

  private refused(follower: Progress, reply: AppendReply): void {
    if (reply.round <= follower.staleRound || reply.round > this.round) return;
    if (follower.next === follower.match + 1) return;
    let next = reply.conflictIndex ?? follower.next - follower.step;
    while (reply.conflictTerm !== undefined && this.server.log.termAt(next) === reply.conflictTerm) next++;
    if (follower.state === 'replicate') next = 0;
    follower.step = Math.min(2 * follower.step, follower.next);
    this.probeAt(follower, Math.max(follower.match + 1, Math.min(next, follower.next - 1)));
    this.send(follower);
  }

  private probeAt(follower: Progress, next: number): void {
    follower.state = 'probe';
    follower.next = next;
    follower.inFlight = [];
    follower.staleRound = this.round;
  }

  private fill(follower: Progress): void {
    const { last } = this.server.log;
    while (follower.state === 'replicate' && follower.next <= last && follower.inFlight.length < MAX_IN_FLIGHT) {
      this.send(follower);
    }
  }

  private send(follower: Progress, limit = this.server.options.maxEntries): void {
    const { log, term, replica } = this.server;
    const prevLogIndex = follower.next - 1;
    const prevLogTerm = log.termAt(prevLogIndex);
    if (prevLogTerm === undefined && log.snapshot !== null) {
      this.probeAt(follower, log.base + 1);
      this.server.send(follower.id, { type: 'installSnapshot', term, ...log.snapshot, round: ++this.round });
      return;
    }
    const entries = log.slice(prevLogIndex, limit);
    this.server.send(follower.id, {
      type: 'appendEntries',
      term,
      prevLogIndex,
      prevLogTerm: prevLogTerm ?? 0,
      entries,
      leaderCommit: replica.commitIndex,
      round: ++this.round,
    });
    if (follower.state === 'probe' || entries.length === 0) return;
    follower.next += entries.length;
    follower.inFlight.push(follower.next - 1);
  }

  /** Commits what a quorum holds, and does what has waited for that. */
  private advance(): void {
    const { log, term, replica } = this.server;
    const held = this.tracker.reached('match', log.last);
    if (log.termAt(held) === term) replica.commitUpTo(held);
    if (this.established) this.answerReads();
    this.membership.advance();
  }

  private answerReads(): void {
    if (this.reads.length === 0) return;
    const { store } = this.server.replica;
    const confirmed = this.tracker.reached('ackedRound', this.round + 1);
    for (const { client, seq, key, after } of this.reads) {
      if (after < confirmed) this.server.output({ type: 'reply', client, seq, result: store.read(key) });
    }
    this.reads = this.reads.filter(({ after }) => after >= confirmed);
  }
}
