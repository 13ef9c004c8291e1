/**
 * The handout's deadlines in heartbeat intervals, for storms with one leader, short round trips and fast disks. Unlike
 * a rule that is judged at the end, they also hold under a load that never rests.
 */
import { type NodeId, Overdue, optionsAt, type PropertyContext, type Ref, type Rule, typed } from '#course';
import { lastIndexOf, type ReplicationStatus } from '#lab/shared/raft';
import type { ReplicationTypes } from '../protocol.ts';
import { Matches } from './commits.ts';
import { commitLatency } from './latency.ts';
import { clientsAnswered, followerRepaired } from './progress.ts';
import { LONGEST_PAUSE, Progress } from './slowness.ts';
import { type RaftFacts, ruleOf, storedLog } from './stored-log.ts';
import { applicationOf, LATECOMER, repairSlow, repairStuck, replyTo } from './waits.ts';

const { nodeRule } = typed<ReplicationTypes>();

interface Deadline {
  readonly context: PropertyContext<ReplicationTypes>;
  /** The status of each server that is up. */
  readonly up: Map<NodeId, ReplicationStatus>;
  /** `by` is in µs. Undefined until the clock starts, and null once nothing is owed. */
  owed?: {
    readonly leader: NodeId;
    readonly index: number;
    readonly ms: number;
    readonly by: number;
    readonly ref: Ref;
  } | null;
}

const shared = (context: PropertyContext<ReplicationTypes>): Deadline => ({ context, up: new Map() });

/** Nothing is owed once the leader steps down, which it may do when it does not hear from a majority. */
const followServers = {
  crash({ node }: RaftFacts['crash'], _: unknown, { up }: Deadline): void {
    up.delete(node);
  },
  status({ node, before, after }: RaftFacts['status'], _: unknown, deadline: Deadline): void {
    deadline.up.set(node, after);
    if (before?.role === 'leader' && after.role !== 'leader') deadline.owed = null;
  },
};

/** A follower has this many heartbeat intervals to catch up on `ENTRIES` entries. */
const INTERVALS = 20;
const ENTRIES = 400;

/** A follower that misses the deadline is either slow or stuck, and each is for a different rule to report. */
const repairing = (rule: Rule, reports: 'slow' | 'stuck') =>
  nodeRule({
    ...rule,
    goal: 'all followers catch up after the network heals',
    perNode: storedLog,
    shared: (context) => ({ ...shared(context), progress: new Progress(), progressAt: new Map<NodeId, number>() }),
    on: {
      ...followServers,
      send({ node, to, message, at }, _, { owed, progress, progressAt }) {
        const follower = owed ? progress.add(node, to, message) : undefined;
        if (follower !== undefined) progressAt.set(follower, at);
      },
      handled({ node, at, ref, after }, { log }, deadline) {
        const { context, up, owed, progressAt } = deadline;
        if (owed === null || at <= 1000 * (context.healAt ?? 0)) return false;
        const { heartbeatInterval } = optionsAt(context, node);
        if (owed === undefined) {
          if (after.role !== 'leader') return false;
          const ms = heartbeatInterval * INTERVALS * Math.max(1, lastIndexOf(log) / ENTRIES);
          deadline.owed = { leader: node, index: after.commitIndex, ms, by: at + 1000 * ms, ref };
          return false;
        }
        const [behind, status] = [...up].find(([, { commitIndex }]) => commitIndex < owed.index) ?? [];
        if (status === undefined) deadline.owed = null;
        if (behind === undefined || status === undefined || at <= owed.by) return status === undefined;
        const isSlow = at - (progressAt.get(behind) ?? 0) <= 1000 * LONGEST_PAUSE * heartbeatInterval;
        if (!isSlow) deadline.owed = null;
        if (reports !== (isSlow ? 'slow' : 'stuck')) return false;
        const { index } = owed;
        const ms = Math.round(owed.ms + (at - owed.by) / 1000);
        return new Overdue(
          {
            nodes: [behind],
            blames: [owed.leader, behind],
            must: `commit index ${index}`,
            absent: { kind: 'status' },
            since: owed.ref,
          },
          (isSlow ? repairSlow : repairStuck)({ node: behind, index, commitIndex: status.commitIndex, ms }),
        );
      },
    },
  });

export const repairGoesOn = repairing(ruleOf(followerRepaired), 'stuck');
export const repairedInTime = repairing(commitLatency, 'slow');

/**
 * Times the latecomer's request if it finds the leader idle. `intervals` gives the deadline for a request, if this rule
 * has one.
 */
const inTime = (rule: Rule, output: 'applied' | 'reply', intervals: { command: number; read?: number }) =>
  nodeRule({
    ...rule,
    goal: 'an idle leader serves a request while others follow',
    perNode: storedLog,
    memory: () => new Matches(),
    shared,
    on: {
      ...followServers,
      deliver: (fact, { memory }) => memory.add(fact),
      request({ node, at, ref, request }, { log, memory }, deadline) {
        const { context, up } = deadline;
        const status = up.get(node);
        const index = lastIndexOf(log);
        const allowed = intervals[request.type];
        if (request.client !== LATECOMER || deadline.owed !== undefined || allowed === undefined) return;
        if (status?.role !== 'leader' || status.commitIndex < index) return;
        if (memory.followersWith(index, status.term).length + 1 < up.size) return;
        const ms = allowed * optionsAt(context, node).heartbeatInterval;
        deadline.owed = { leader: node, index, ms, by: at + 1000 * ms, ref };
      },
      output({ value }, _, deadline) {
        const about = value.type === 'applied' ? value.command : value;
        if (value.type !== output || !('client' in about) || about.client !== LATECOMER) return false;
        deadline.owed = null;
        return true;
      },
      handled({ at }, _, { owed }) {
        if (!owed || at <= owed.by) return false;
        const because =
          `The leader was idle when the request from ${LATECOMER} arrived. ` +
          `${Math.round(owed.ms)} ms later it has still not ${output === 'reply' ? 'replied' : 'applied the command'}.`;
        const must = output === 'reply' ? `reply to ${LATECOMER}` : 'apply the command';
        const absent = (output === 'reply' ? replyTo : applicationOf)({ client: LATECOMER });
        return new Overdue({ nodes: [owed.leader], must, absent, since: owed.ref }, because);
      },
    },
  });

export const answeredInTime = inTime(ruleOf(clientsAnswered), 'reply', { command: 4, read: 4 });

/** Half an interval, a round trip, and a little for rounding. */
export const appliedInTime = inTime(commitLatency, 'applied', { command: 1 / 2 + 1 / 25 + 1 / 100 });
