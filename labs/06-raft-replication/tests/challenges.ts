/** Goals, milestones and requests for the challenges of labs 06 and 07. */
import { type NodeId, type Ref, typed, Violation } from '#course';
import * as raft from './index.ts';

const { milestone, nodeRule, property } = typed<raft.ReplicationTypes>();

export const requestsTo = <Request>(node: NodeId, ...requests: Request[]) =>
  requests.map((request, at) => ({ at, node, request }));

interface Decision {
  readonly node: NodeId;
  readonly term: number;
  readonly ref: Ref;
}

interface Decisions {
  /** Each leader's log when it was elected. */
  readonly wins: { [term: number]: Decision & { readonly log: raft.StoredLog } };
  /** The last commit of each term. By Log Matching it represents all earlier ones. */
  readonly commits: { [term: number]: Decision & { readonly index: number; readonly entryTerm: number } };
}

/**
 * Leader Completeness. The lab's rule checks it only at an election, but a player may just as well let the old leader
 * commit afterwards.
 */
export const nothingIsLost = nodeRule({
  id: 'nothing-is-lost',
  class: 'safety',
  rule: 'An entry that is committed in one term is in the log of the leader of every later term.',
  source: 'Raft §5.4, Figure 3',
  cause: 'The later leader was elected without the entry.',
  lecture: '06-raft-replication/notes.md#why-nothing-is-lost',
  goal: 'two terms have a leader',
  perNode: raft.leadingLog,
  shared: (): Decisions => ({ wins: {}, commits: {} }),
  on: {
    status({ node, ref, before, after }, { log, newer }, decisions) {
      const term = raft.termLed({ before, after, message: newer });
      if (term === undefined) return false;
      const index = after.commitIndex;
      decisions.wins[term] ??= { node, term, ref, log: raft.copyOf(log) };
      const entryTerm = index > (before?.commitIndex ?? 0) ? raft.termAt(log, index) : undefined;
      if (entryTerm !== undefined) decisions.commits[term] = { node, term, ref, index, entryTerm };
      return lossIn(decisions, term) ?? Object.keys(decisions.wins).length > 1;
    },
  },
});

/** `actingTerm`: the term of the leader that has just acted, whose decision is the second of the two. */
function lossIn({ wins, commits }: Decisions, actingTerm: number): Violation | undefined {
  for (const win of Object.values(wins))
    for (const commit of Object.values(commits)) {
      if (win.term <= commit.term || raft.holds(win.log, commit.index, commit.entryTerm)) continue;
      const because =
        `${commit.node} committed the entry at index ${commit.index} in term ${commit.term}, ` +
        `but ${win.node} won term ${win.term} without it.`;
      const [first, second] = win.term === actingTerm ? [commit, win] : [win, commit];
      const subject = { kind: 'status', path: [second === win ? 'role' : 'commitIndex'] } as const;
      return new Violation({ facts: [first.ref, second.ref], subject, nodes: [commit.node, win.node] }, because);
    }
  return undefined;
}

export const VALUE = 'a';
export const put = raft.put('ann', 1, VALUE);
export const read = raft.read('bob', 1);

export const commits = (leader: NodeId, index: number, what: string) =>
  milestone({
    what,
    facts: [{ status: ({ node, after }) => node === leader && after.role === 'leader' && after.commitIndex >= index }],
  });

export const readReturnsWrite = milestone({
  what: 'once Ann’s write is committed, Bob’s read can still return it',
  facts: [
    { output: ({ value }) => value.type === 'reply' && value.client === put.client },
    { request: ({ request }) => request.type === 'read' },
    { output: ({ value }) => value.type === 'reply' && value.client === read.client && value.result === VALUE },
  ],
});

export const earlyReadIsAnswered = milestone({
  what: 'a read that arrives before the write is committed can be answered too',
  facts: [
    { request: ({ request }) => request.type === 'read' },
    { output: ({ value }) => value.type === 'reply' && value.client === put.client },
    { output: ({ value }) => value.type === 'reply' && value.client === read.client },
  ],
});

interface Order {
  readonly isAcknowledged: boolean;
  readonly isReadLater: boolean;
}

/** Linearizability for just `put` and `read`. The lab's rule cannot be used in a search: its state is not JSON. */
export const readSeesWrite = property<Order>({
  id: 'read-sees-write',
  class: 'safety',
  rule: 'A read that starts after a write has been acknowledged sees that write.',
  source: 'Raft §8',
  cause: 'The read was answered from a store that lacks the write.',
  lecture: '06b-raft-services/notes.md#reads',
  kind: 'always',
  goal: 'a read starts after a write has been acknowledged',
  exercised: ({ isReadLater }) => isReadLater,
  initial: () => ({ isAcknowledged: false, isReadLater: false }),
  on: {
    request: (order, { request }) =>
      request.type === 'read' ? { ...order, isReadLater: order.isAcknowledged } : order,
    output(order, { node, value, ref }) {
      if (value.type !== 'reply') return order;
      if (value.client !== read.client) return { ...order, isAcknowledged: true };
      if (!order.isReadLater || value.result === VALUE) return order;
      const because =
        `The put of "${VALUE}" was acknowledged before the read started, ` +
        `but ${node} answers the read with "${value.result}".`;
      const subject = { kind: 'output', path: ['result'], expected: { is: VALUE } } as const;
      return new Violation({ facts: [ref], subject }, because);
    },
  },
});
