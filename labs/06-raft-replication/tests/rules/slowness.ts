/** Tells a slow leader from one that is stuck. Missing a deadline with steady progress is only a cost. */
import { type Facts, type NodeId, Overdue, optionsAt, type PropertyContext, type Ref, typed } from '#course';
import { isFromLeader, isJudged, type RaftMessage } from '#lab/shared/raft';
import type { ReplicationTypes } from '../protocol.ts';
import { commitLatency } from './latency.ts';
import { acknowledged, acknowledgement, appended } from './stored-log.ts';
import { stillCatchingUp } from './waits.ts';

const { property } = typed<ReplicationTypes>();

/** In a storm, progress is steady if it pauses for at most this many heartbeat intervals. */
export const LONGEST_PAUSE = 10;

/** Replication makes progress when a leader probes further back than before, or a follower acknowledges more. */
export class Progress {
  private readonly probed = new Map<NodeId, number>();
  private readonly matched = new Map<NodeId, number>();

  matchOf(follower: NodeId): number {
    return this.matched.get(follower) ?? 0;
  }

  /** Returns the follower for which this message is progress, if it is. */
  add(from: NodeId, to: NodeId, message: RaftMessage): NodeId | undefined {
    if (message.type === 'appendEntries' && message.prevLogIndex < (this.probed.get(to) ?? Infinity)) {
      this.probed.set(to, message.prevLogIndex);
      return to;
    }
    if (acknowledged(message) <= this.matchOf(from)) return undefined;
    this.matched.set(from, acknowledged(message));
    return from;
  }
}

/** The longest heartbeat interval of the judged servers, in µs. */
const intervalOf = (context: PropertyContext<ReplicationTypes>): number =>
  1000 * Math.max(...context.nodes.filter(isJudged).map((node) => optionsAt(context, node).heartbeatInterval));

/** A message with which a leader and a follower get further through a backlog. */
interface Advance {
  readonly leader: NodeId;
  readonly follower: NodeId;
  readonly at: number;
  readonly ref: Ref;
}

/** Watches, from some time on, whether a leader works through old entries. Times are in µs. */
export class Backlog {
  /** The terms of the messages that it has seen. */
  readonly terms = new Set<number>();
  private latest: Advance | undefined;
  private readonly leaders = new Set<NodeId>();
  private readonly progress = new Progress();
  private readonly appendedAt = new Map<number, number>();
  private readonly watchesFrom: number;
  private readonly longestPause: number;
  /** Retries keep even a stuck cluster busy with new entries, so only older ones than this are a backlog. */
  private readonly age: number;

  constructor(context: PropertyContext<ReplicationTypes>, watchesFrom: number) {
    const timeouts = context.nodes.filter(isJudged).map((node) => optionsAt(context, node).electionTimeoutMin);
    const roundTrip = (1000 * Math.min(...timeouts)) / 10;
    this.age = intervalOf(context) + roundTrip;
    this.longestPause = LONGEST_PAUSE * intervalOf(context);
    this.watchesFrom = watchesFrom;
  }

  /**
   * The latest progress through a backlog, if it is recent enough to be steady. The first message on each link
   * always looks like progress, so ask only well after the watch has begun.
   */
  progressBefore(now: number) {
    return this.latest !== undefined && now - this.latest.at <= this.longestPause ? this.latest : undefined;
  }

  write(fact: Facts['write']): void {
    const index = fact.at < this.watchesFrom ? undefined : appended(fact)?.index;
    if (index !== undefined && this.leaders.has(fact.node)) this.appendedAt.set(index, fact.at);
  }

  send({ node, to, message, at, ref }: Facts<ReplicationTypes>['send']): void {
    if (at < this.watchesFrom) return;
    this.terms.add(message.term);
    if (isFromLeader(message)) this.leaders.add(node);
    const appendedAt = this.appendedAt.get(this.progress.matchOf(node) + 1) ?? 0;
    const follower = this.progress.add(node, to, message);
    const isNewEntry = follower === node && at - appendedAt <= this.age;
    if (follower !== undefined && !isNewEntry)
      this.latest = { leader: follower === node ? to : node, follower, at, ref };
  }
}

/** Watches the last heartbeat intervals before a storm's time is up. A run that finishes its work ends sooner. */
class Ending extends Backlog {
  /** In µs. */
  private readonly until: number;

  constructor(context: PropertyContext<ReplicationTypes>) {
    super(context, 1000 * context.until - 2 * LONGEST_PAUSE * intervalOf(context));
    this.until = 1000 * context.until;
  }

  /** The latest advance, if a stable leader is still working through a backlog. */
  get catchingUp(): Advance | undefined {
    return this.terms.size === 1 ? this.progressBefore(this.until) : undefined;
  }
}

export interface Watched {
  readonly ending: Ending;
}

export const endingOf = (context: PropertyContext<ReplicationTypes>): Watched => ({ ending: new Ending(context) });

export const followEnding = {
  write<S extends Watched>(state: S, fact: Facts['write']): S {
    state.ending.write(fact);
    return state;
  },
  send<S extends Watched>(state: S, fact: Facts<ReplicationTypes>['send']): S {
    state.ending.send(fact);
    return state;
  },
};

/** If so, a liveness rule leaves the run to `backlogCleared`. */
export const isOnlySlow = ({ ending }: Watched): boolean => ending.catchingUp !== undefined;

export const backlogCleared = property<Watched>({
  ...commitLatency,
  kind: 'eventually',
  initial: endingOf,
  on: followEnding,
  missing({ ending: { catchingUp } }) {
    if (catchingUp === undefined) return undefined;
    const { leader, follower } = catchingUp;
    return new Overdue(
      { nodes: [follower], blames: [leader, follower], must: 'catch up', absent: acknowledgement, since: 'last-fault' },
      stillCatchingUp({ node: follower }),
    );
  },
});
