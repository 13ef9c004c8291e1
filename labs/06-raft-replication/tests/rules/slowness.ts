/** Tells a slow leader from one that is stuck. Missing a deadline with steady progress is only a cost. */
import { type Facts, type NodeId, Overdue, type PropertyContext, typed } from '#course';
import { isFromLeader, isJudged, type RaftMessage } from '#lab/shared/raft';
import { commitLatency } from './latency.ts';
import { acknowledged, appended, optionsOf, type ReplicationTypes } from './log-rule.ts';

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

/**
 * Watches the last heartbeat intervals before a storm's time is up. A run that finishes its work ends sooner. Times are
 * in µs.
 */
class Ending {
  private follower: NodeId | undefined;
  private readonly terms = new Set<number>();
  private readonly leaders = new Set<NodeId>();
  private readonly progress = new Progress();
  private readonly appendedAt = new Map<number, number>();
  private readonly watchesFrom: number;
  /** Later than `watchesFrom`, because the first message on each link always looks like progress. */
  private readonly countsFrom: number;
  /** Retries keep even a stuck cluster busy with new entries, so only older ones than this are a backlog. */
  private readonly age: number;

  constructor(context: PropertyContext<ReplicationTypes>) {
    const options = context.nodes.filter(isJudged).map((node) => optionsOf(context, node));
    const interval = 1000 * Math.max(...options.map((it) => it.heartbeatInterval));
    const roundTrip = (1000 * Math.min(...options.map((it) => it.electionTimeoutMin))) / 10;
    this.age = interval + roundTrip;
    this.countsFrom = 1000 * context.until - LONGEST_PAUSE * interval;
    this.watchesFrom = this.countsFrom - LONGEST_PAUSE * interval;
  }

  /** A follower for which a stable leader is still working through a backlog. */
  get catchingUp(): NodeId | undefined {
    return this.terms.size === 1 ? this.follower : undefined;
  }

  write(fact: Facts['write']): void {
    const index = fact.at < this.watchesFrom ? undefined : appended(fact)?.index;
    if (index !== undefined && this.leaders.has(fact.node)) this.appendedAt.set(index, fact.at);
  }

  send({ node, to, message, at }: Facts<ReplicationTypes>['send']): void {
    if (at < this.watchesFrom) return;
    this.terms.add(message.term);
    if (isFromLeader(message)) this.leaders.add(node);
    const appendedAt = this.appendedAt.get(this.progress.matchOf(node) + 1) ?? 0;
    const follower = this.progress.add(node, to, message);
    const isNewEntry = follower === node && at - appendedAt <= this.age;
    if (follower !== undefined && !isNewEntry && at >= this.countsFrom) this.follower = follower;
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
    const because = `${catchingUp} makes steady progress, but is still catching up at the end of the run.`;
    return new Overdue(because, { nodes: [catchingUp], duty: 'catch up', since: 'last-fault' });
  },
});
