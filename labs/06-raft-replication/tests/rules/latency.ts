/**
 * Measures how long a leader defers a command. Only time with no message in flight counts, so the rule does not depend
 * on the network or the design. It applies to worlds with fast disks and no message loss (after healing, if the world
 * heals).
 */
import {
  causeOf,
  type Micros,
  micros,
  millisBetween,
  type NodeId,
  Overdue,
  optionsAt,
  type PropertyContext,
  type Ref,
  type Rule,
  toMillis,
  typed,
} from '#course';
import { lastIndexOf, type ReplicationStatus } from '#lab/shared/raft';
import { deferral, pausedRepair } from '../causes/latency.ts';
import { stall } from '../causes/progress.ts';
import type { ReplicationTypes } from '../protocol.ts';
import { Matches } from './commits.ts';
import { type RaftFacts, storedLog } from './stored-log.ts';
import { applicationOf, catchesUpSlowly, repairSlow, replyTo, stillCatchingUp } from './waits.ts';

const { nodeRule } = typed<ReplicationTypes>();

export const commitLatency: Rule = {
  id: 'commit-latency',
  class: 'cost',
  rule:
    'A leader whose followers have caught up defers a command by less than half a heartbeat interval, however many ' +
    'requests follow. A follower that is catching up does so in time.',
  source: 'Raft §9.3',
  cause: [
    { kinds: [repairSlow, stillCatchingUp, catchesUpSlowly], text: pausedRepair },
    causeOf(catchesUpSlowly, stall),
    deferral,
  ],
  lecture: 'costs',
};

/** The messages in flight. */
class Network {
  private readonly underWay = new Map<Ref, RaftFacts['send']>();
  private silence = 0;
  private since = 0;

  /** The total time for which no message has been in flight. */
  silenceAt(at: Micros): Micros {
    if (this.underWay.size === 0) this.silence += at - this.since;
    this.since = at;
    return micros(this.silence);
  }

  sent(fact: RaftFacts['send']): void {
    this.silenceAt(fact.at);
    this.underWay.set(fact.ref, fact);
  }

  /** Returns false if the message has overtaken another. */
  delivered({ at, from, node, sent }: RaftFacts['deliver']): boolean {
    this.silenceAt(at);
    if (!this.underWay.delete(sent)) return true;
    for (const it of this.underWay.values()) if (it.ref < sent && it.node === from && it.to === node) return false;
    return true;
  }
}

interface Cluster {
  readonly context: PropertyContext<ReplicationTypes>;
  /** The status of each server that is up. */
  readonly up: Map<NodeId, ReplicationStatus>;
  readonly network: Network;
  /**
   * The commands being timed, keyed by seq and client, each with the total silence before it. Timing starts once all of
   * a leader's entries are acknowledged, and stops when its term ends or a message arrives out of order. Null while
   * nothing is being timed.
   */
  timed: Map<string, { readonly ref: Ref; readonly silence: Micros }> | null;
}

/** Whatever has happened before, a leader must be back to full speed once its followers have caught up. */
export const commandsNotDeferred = nodeRule({
  ...commitLatency,
  goal: 'an idle leader receives a command and applies it',
  perNode: storedLog,
  memory: () => new Matches(),
  shared: (context): Cluster => ({ context, up: new Map(), network: new Network(), timed: null }),
  on: {
    crash({ node }, _, cluster) {
      cluster.up.delete(node);
      cluster.timed = null;
    },
    status({ node, before, after }, _, cluster) {
      cluster.up.set(node, after);
      if (after.term !== before?.term) cluster.timed = null;
    },
    send(fact, _, { context, up, network }) {
      if (fact.at > 1000 * (context.healAt ?? 0) && up.has(fact.to)) network.sent(fact);
    },
    deliver(fact, { memory }, cluster) {
      memory.add(fact);
      if (!cluster.network.delivered(fact)) cluster.timed = null;
    },
    request({ node, at, ref, request }, { log, memory }, cluster) {
      const { context, up, network } = cluster;
      const status = up.get(node);
      if (request.type !== 'command' || status?.role !== 'leader') return;
      // Allow two heartbeats to recover what was lost before the network healed.
      if (
        cluster.timed === null &&
        toMillis(at) > (context.healAt ?? 0) + 2 * optionsAt(context, node).heartbeatInterval
      ) {
        const last = lastIndexOf(log);
        const done = [node, ...memory.followersWith(last, status.term)];
        const isIdle = [...up].every(([id, { term }]) => term === status.term && (last === 0 || done.includes(id)));
        if (isIdle && status.commitIndex === last) cluster.timed = new Map();
      }
      cluster.timed?.set(`${request.seq} ${request.client}`, { ref, silence: network.silenceAt(at) });
    },
    output({ node, at, ref, value }, _, { context, up, network, timed }) {
      const about = value.type === 'applied' ? value.command : value; // a retry may be answered from the sessions
      if (timed === null || !('client' in about) || up.get(node)?.role !== 'leader') return false;
      const key = `${about.seq} ${about.client}`;
      const asked = timed.get(key);
      if (asked === undefined || !timed.delete(key)) return false;
      const deferred = millisBetween(asked.silence, network.silenceAt(at));
      const { heartbeatInterval } = optionsAt(context, node);
      if (deferred <= heartbeatInterval / 2 + 1) return true;
      const because =
        `${node} deferred a command for ${Math.round(deferred)} ms while no message was in flight. ` +
        `Its heartbeat interval is ${heartbeatInterval} ms.`;
      const absent = (value.type === 'reply' ? replyTo : applicationOf)(about);
      return new Overdue({ nodes: [node], must: 'apply the command', absent, since: asked.ref, until: ref }, because);
    },
  },
});
