/** Liveness properties: what must happen when a majority is up and the network is healthy. */
import { type Facts, type NodeId, type PropertyContext, type Ref, type Rule, typed } from '#course';
import {
  type ClientRequest,
  isJudged,
  majorityOf,
  type ReplicationOutput,
  type ReplicationStatus,
} from '#lab/shared/raft';
import { nameOf } from './entries.ts';
import { acknowledged, type ReplicationTypes, ruleOf } from './log-rule.ts';

const { property } = typed<ReplicationTypes>();

/** The client that starts once a storm's faults have healed. */
export const LATECOMER = 'zoe';

/** The index of this output, if it applies one of the latecomer's commands. */
export const lateIndexOf = (output: ReplicationOutput): number | null =>
  output.type === 'applied' && output.command.type === 'client' && output.command.client === LATECOMER
    ? output.index
    : null;

interface Cluster {
  /** How many judged servers a majority needs. A test that plays servers keeps enough of them up. */
  readonly majority: number;
  /** The status of each server that is up. */
  readonly up: Map<NodeId, ReplicationStatus>;
  /** Whether a leader has stepped down. */
  hasChanged: boolean;
}

const clusterOf = ({ nodes }: Pick<PropertyContext, 'nodes'>): Cluster => ({
  majority: Math.max(1, majorityOf(nodes) - nodes.filter((id) => !isJudged(id)).length),
  up: new Map(),
  hasChanged: false,
});

const followServers = {
  status<S extends Cluster>(state: S, { node, after: status }: Facts<ReplicationTypes>['status']): S {
    state.hasChanged ||= state.up.get(node)?.role === 'leader' && status.role !== 'leader';
    state.up.set(node, status);
    return state;
  },
  crash<S extends Cluster>(state: S, { node }: Facts['crash']): S {
    state.up.delete(node);
    return state;
  },
};

function behindOf(up: Cluster['up'], index: number): string | undefined {
  const [node, status] = [...up].find(([, { commitIndex }]) => commitIndex < index) ?? [];
  return status && `At the end of the run, ${node} has commitIndex ${status.commitIndex}.`;
}

export const ofApplying: Rule = {
  id: 'applied-in-the-end',
  class: 'liveness',
  rule: 'When a majority is up and the network is healthy, every server that is up applies a new command.',
  source: 'Raft §5.3',
  cause:
    'Trace one entry. Is it resent if it is lost? Does nextIndex go back after a refusal? ' +
    'Does the leader count itself, and look past entries from earlier terms? Does a heartbeat raise commitIndex?',
  lecture: 'the-leader',
};

export const appliedInTheEnd = property<Cluster & { index: number | null }>({
  ...ofApplying,
  kind: 'eventually',
  initial: (context) => ({ index: null, ...clusterOf(context) }),
  on: {
    ...followServers,
    output(state, { value }) {
      state.index ??= lateIndexOf(value);
      return state;
    },
  },
  missing({ majority, up, index }) {
    if (up.size < majority) return undefined;
    if (index === null)
      return `No server has applied the command that ${LATECOMER} has been sending since the network healed.`;
    const behind = behindOf(up, index);
    return behind && `A command from ${LATECOMER} is committed at index ${index}. ${behind}`;
  },
});

interface Asked {
  readonly request: ClientRequest;
  readonly ref: Ref;
  isAnswered: boolean;
}

/**
 * With `isOnce`, clients ask a single leader and never retry for lack of a reply. A repeated request then needs its own
 * reply. Nothing is owed if that leader steps down, which it may do when it does not hear from a majority.
 */
const answered = (isOnce: boolean) =>
  property<Cluster & { readonly latest: Map<string, Asked> }>({
    id: 'clients-answered',
    class: 'liveness',
    rule: 'When a majority is up and the network is healthy, clients receive their replies.',
    source: 'Raft §8',
    cause:
      'A retry needs a reply too, and an old request must not displace the client’s latest. A read in an idle ' +
      'cluster needs an entry from the leader’s term and a round of heartbeats. ' +
      'A lone leader has no followers to reply.',
    lecture: 'clients',
    kind: 'eventually',
    initial: (context) => ({ latest: new Map(), ...clusterOf(context) }),
    on: {
      ...followServers,
      request(state, fact) {
        const { request } = fact;
        const latest = state.latest.get(request.client)?.request.seq ?? 0;
        const isOwed = request.seq > latest || (isOnce && request.seq === latest);
        // The latecomer never stops sending commands, so only its first one counts.
        if (isOwed && (request.client !== LATECOMER || request.seq === 1))
          state.latest.set(request.client, { request, ref: fact.ref, isAnswered: false });
        return state;
      },
      output(state, fact) {
        const { value } = fact;
        if (value.type !== 'reply') return state;
        const asked = state.latest.get(value.client);
        if (asked?.request.seq === value.seq) asked.isAnswered = true;
        return state;
      },
    },
    missing({ majority, up, hasChanged, latest }) {
      const request = up.size < majority || (isOnce && hasChanged) ? undefined : unanswered(latest)?.request;
      return (
        request && `${nameOf(request.client)} never receives a reply to its ${request.type} with seq ${request.seq}.`
      );
    },
    shownBy: ({ latest }) => unanswered(latest)?.ref,
  });

export const clientsAnswered = answered(false);
export const eachRequestAnswered = answered(true);

const unanswered = (latest: ReadonlyMap<string, Asked>) => [...latest.values()].find(({ isAnswered }) => !isAnswered);

export const followerRepaired = property<Cluster>({
  id: 'follower-repaired',
  class: 'liveness',
  rule: 'A follower that is behind, has a conflicting log or has restarted catches up, without further commands.',
  source: 'Raft §5.3, §5.5',
  cause:
    'Heartbeats must discover what a follower is missing and tell it what is committed. ' +
    'After each reply, send the next entries immediately.',
  lecture: 'backing-up',
  kind: 'eventually',
  initial: clusterOf,
  on: followServers,
  missing({ majority, up }) {
    const index = [...up.values()].find(({ role }) => role === 'leader')?.commitIndex ?? 0;
    const behind = up.size < majority ? undefined : behindOf(up, index);
    return behind && `The leader has committed index ${index}. ${behind}`;
  },
});

interface Peers {
  status: ReplicationStatus | null;
  /** The played servers that are up, each with its best acknowledgement. */
  readonly up: Map<NodeId, { readonly term: number; readonly index: number }>;
}

/** The same rule for played followers, which have no status. */
export const peersRepaired = property<Peers>({
  ...ruleOf(followerRepaired),
  kind: 'eventually',
  initial: ({ nodes }) => ({
    status: null,
    up: new Map(nodes.flatMap((id) => (isJudged(id) ? [] : [[id, { term: 0, index: 0 }]]))),
  }),
  on: {
    status(state, { after }) {
      state.status = after;
      return state;
    },
    crash(state, { node }) {
      state.up.delete(node);
      return state;
    },
    send(state, { node, message }) {
      const best = state.up.get(node);
      const term = message.term;
      const index = acknowledged(message);
      if (best !== undefined && (term - best.term || index - best.index) > 0) state.up.set(node, { term, index });
      return state;
    },
  },
  missing({ status, up }) {
    if (status?.role !== 'leader') return undefined;
    const { term, commitIndex } = status;
    const [behind] = [...up].find(([, best]) => (best.term === term ? best.index : 0) < commitIndex) ?? [];
    return behind && `The leader has committed index ${commitIndex}. At the end of the run, ${behind} still lacks it.`;
  },
});
