/** Lab 06's `clients-answered` for clients that ask only once, while the configuration changes. */
import { millisBetween, type NodeId, Overdue, optionsAt, typed, violationKind } from '#course';
import * as raft from '#lab/06-raft-replication';
import { stalled } from '../causes/progress.ts';
import type { MembershipTypes } from '../protocol.ts';
import { momentOf } from './leaders.ts';
import { mayTransferFor } from './requests.ts';

const { nodeRule } = typed<MembershipTypes>();

/** How long a leader may take to reply, in multiples of electionTimeoutMax. */
export const REPLY_WITHIN = 30;

interface Debts {
  /** Null unless the server leads. */
  status: raft.MembershipStatus | null;
  /** Whether it may have begun a transfer since it became leader, which allows it to drop requests. */
  mayTransfer: boolean;
  /** Each client's latest request, if a reply is owed. */
  readonly owed: Map<string, raft.Moment & { readonly request: raft.ClientRequest }>;
}

interface Cluster {
  readonly down: Set<NodeId>;
  readonly timeoutOf: (node: NodeId) => number;
}

const noDebts = (): Debts => ({ status: null, mayTransfer: false, owed: new Map() });

const leavesClientWaiting = violationKind(
  (it: { node: NodeId; configuration: raft.Configuration; request: raft.ClientRequest; ms: number }) =>
    `${it.node} is still the leader, and a quorum of ${raft.describeConfiguration(it.configuration)} is up. After ` +
    `${it.ms} ms it has not replied to the ${it.request.type} from ${it.request.client}, who asked only once.`,
);

/** For worlds without played servers, in which the network is healthy apart from a moment. */
export const everyClientAnswered = nodeRule({
  ...raft.ruleOf(raft.clientsAnswered),
  cause: [stalled],
  goal: 'a leader replies to a client',
  perNode: raft.storedLog,
  memory: noDebts,
  shared: (context): Cluster => ({ down: new Set(), timeoutOf: (node) => optionsAt(context, node).electionTimeoutMax }),
  on: {
    crash: ({ node }, _, { down }) => void down.add(node),
    request(fact, { log, memory }) {
      const { node, request } = fact;
      const { status, owed } = memory;
      if (status === null) return;
      if ('id' in request) memory.mayTransfer ||= mayTransferFor(request, node);
      else if (request.type === 'command' || raft.termAt(log, status.commitIndex) === status.term)
        owed.set(request.client, { ...momentOf(fact), request });
    },
    output: ({ value }, { memory: { owed } }) =>
      value.type === 'reply' && owed.get(value.client)?.request.seq === value.seq && owed.delete(value.client),
    handled({ node, at, after }, server, { down, timeoutOf }) {
      down.delete(node);
      if (after.role !== 'leader') {
        server.memory = noDebts();
        return false;
      }
      const { memory } = server;
      memory.status = after;
      const limit = REPLY_WITHIN * timeoutOf(node);
      const late = [...memory.owed.values()].find((it) => millisBetween(it.at, at) > limit);
      if (late === undefined || memory.mayTransfer) return false;
      const { configuration } = memory.status;
      if (!raft.isQuorum(configuration, (id) => !down.has(id))) return false;
      const { request, ref } = late;
      return new Overdue(
        { nodes: [node], must: `reply to ${request.client}`, absent: raft.replyTo(request), since: ref },
        leavesClientWaiting({ node, configuration, request, ms: limit }),
      );
    },
  },
});
