/**
 * How long a leader puts off a command. Only the time counts in which no message is under way, so the rule needs to know neither the
 * network nor the design. It is for worlds with fast disks, in which nothing is lost (after healing, if they have one).
 */
import { type NodeId, type PropertyContext, type Ref, type Rule, Violation } from '#course';
import { lastIndexOf, type ReplicationStatus } from '#lab/raft';
import { Matches } from './commits.ts';
import { logRule, optionsOf, type RaftFacts, type ReplicationTypes } from './log-rule.ts';

export const commitLatency: Rule = {
  id: 'commit-latency',
  rule: 'A leader whose followers have caught up puts off a command by less than half a heartbeat interval, however many requests follow.',
  source: 'Raft §9.3',
  cause:
    'New entries wait for the next heartbeat, or the leader counts only then, or each command puts off the timer for the batch. A flag that says "under way" must not outlast a lost message, or its term.',
  lecture: 'costs',
};

/** The messages that are under way. */
class Network {
  private readonly underWay = new Map<Ref, RaftFacts['send']>();
  private silence = 0;
  private since = 0;

  /** For how long no message has been under way, in all; µs. */
  silenceAt(at: number): number {
    if (this.underWay.size === 0) this.silence += at - this.since;
    this.since = at;
    return this.silence;
  }

  sent(fact: RaftFacts['send']): void {
    this.silenceAt(fact.at);
    this.underWay.set(fact.ref, fact);
  }

  /** False: the message has overtaken another. */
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
   * The commands that are timed, by seq and client, each with the silence before it. Timing begins when all entries of a leader are
   * acknowledged, and ends with its term or with a message out of order; null: it has not begun.
   */
  timed: Map<string, { readonly ref: Ref; readonly silence: number }> | null;
}

/** Whatever a leader has been through, it must be as quick as ever once its followers have caught up. */
export const commandsNotPutOff = logRule({
  ...commitLatency,
  goal: 'an idle leader gets a command, and applies it',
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
      // What was lost before healing is made up for by two heartbeats.
      if (
        cluster.timed === null &&
        at / 1000 > (context.healAt ?? 0) + 2 * optionsOf(context, node).heartbeatInterval
      ) {
        const last = lastIndexOf(log);
        const done = [node, ...memory.followersWith(last, status.term)];
        const isIdle = [...up].every(([id, { term }]) => term === status.term && (last === 0 || done.includes(id)));
        if (isIdle && status.commitIndex === last) cluster.timed = new Map();
      }
      cluster.timed?.set(`${request.seq} ${request.client}`, { ref, silence: network.silenceAt(at) });
    },
    output({ node, at, ref, value }, _, { context, up, network, timed }) {
      const about = value.type === 'applied' ? value.command : value; // a repeat may be answered from the sessions
      if (timed === null || !('client' in about) || up.get(node)?.role !== 'leader') return false;
      const key = `${about.seq} ${about.client}`;
      const asked = timed.get(key);
      if (asked === undefined || !timed.delete(key)) return false;
      const putOff = (network.silenceAt(at) - asked.silence) / 1000;
      const { heartbeatInterval } = optionsOf(context, node);
      if (putOff <= heartbeatInterval / 2 + 1) return true;
      const because = `${node} has put off a command for ${Math.round(putOff)} ms, in which no message was under way. Its heartbeat interval is ${heartbeatInterval} ms.`;
      return new Violation(because, asked.ref, ref);
    },
  },
});
