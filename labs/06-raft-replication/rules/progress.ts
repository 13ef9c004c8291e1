/** What must happen when a majority is up and the network behaves. */
import { type Facts, type NodeId, type PropertyContext, type Ref, typed } from '#course';
import { type ClientRequest, majorityOf, type ReplicationOutput, type ReplicationStatus } from '#lab/raft';
import { nameOf } from './entries.ts';
import type { ReplicationTypes } from './log-rule.ts';

const { property } = typed<ReplicationTypes>();

/** The client that begins when a storm has healed. */
export const LATECOMER = 'zoe';

/** The index of this output, if it applies a command of the latecomer. */
export const lateIndexOf = (output: ReplicationOutput): number | null =>
  output.type === 'applied' && output.command.type === 'client' && output.command.client === LATECOMER
    ? output.index
    : null;

interface Cluster {
  readonly majority: number;
  /** The status of each server that is up. */
  readonly up: Map<NodeId, ReplicationStatus>;
  /** Whether a leader has stepped down. */
  hasChanged: boolean;
}

const clusterOf = ({ nodes }: Pick<PropertyContext, 'nodes'>): Cluster => ({
  majority: majorityOf(nodes),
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
  return status && `In the end ${node} has commitIndex ${status.commitIndex}.`;
}

export const appliedInTheEnd = property<Cluster & { index: number | null }>({
  id: 'applied-in-the-end',
  rule: 'When a majority is up and the network behaves, all servers that are up apply a new command.',
  source: 'Raft §5.3',
  cause:
    'Follow one entry. Is it sent again when it was lost? Does nextIndex go back after a refusal? Does the leader count itself, and look past entries of earlier terms?',
  lecture: 'the-leader',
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
    return behind && `A command of ${LATECOMER} is committed at index ${index}. ${behind}`;
  },
});

interface Asked {
  readonly request: ClientRequest;
  readonly ref: Ref;
  isAnswered: boolean;
}

/**
 * `isOnce`: clients ask one leader, and never again for lack of a reply. Then a repeat needs a reply of its own; but nothing is owed if that
 * leader steps down, as it may when it hears no majority.
 */
const answered = (isOnce: boolean) =>
  property<Cluster & { readonly latest: Map<string, Asked> }>({
    id: 'clients-answered',
    rule: 'When a majority is up and the network behaves, clients get their replies.',
    source: 'Raft §8',
    cause:
      'A repeated request needs a reply too, and an old one must not displace the client’s latest. A read in an idle cluster needs an entry of the leader’s term, and a round of heartbeats; a leader that is alone gets no replies.',
    lecture: 'clients',
    kind: 'eventually',
    initial: (context) => ({ latest: new Map(), ...clusterOf(context) }),
    on: {
      ...followServers,
      request(state, fact) {
        const { request } = fact;
        const latest = state.latest.get(request.client)?.request.seq ?? 0;
        const isOwed = request.seq > latest || (isOnce && request.seq === latest);
        // The latecomer's further commands never end.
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
      return request && `${nameOf(request.client)} never gets a reply to its ${request.type} with seq ${request.seq}.`;
    },
    shownBy: ({ latest }) => unanswered(latest)?.ref,
  });

export const clientsAnswered = answered(false);
export const eachRequestAnswered = answered(true);

const unanswered = (latest: ReadonlyMap<string, Asked>) => [...latest.values()].find(({ isAnswered }) => !isAnswered);

export const followerRepaired = property<Cluster>({
  id: 'follower-repaired',
  rule: 'A follower that is behind, has a conflicting log or has restarted catches up, without further commands.',
  source: 'Raft §5.3, §5.5',
  cause:
    'Heartbeats must find out what a follower lacks, and tell it what is committed. After each reply, send the next entries at once.',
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
