/** The worlds of lab 06's exam. Students receive this code, so its ids and strings must give away no answer. */
import { type ChallengeWorld, type NodeId, typed, Violation } from '#course';
import * as raft from '#lab/06-raft-replication';
import { elections } from '../../../labs/06-raft-replication/tests/playground.ts';

const { property, prune } = typed<raft.ReplicationTypes>();

// The lab's rule for linearizability cannot be used in a search, because its state is not JSON. The two goals below
// take its place, and rely on there being only one write and one read.
const VALUE = 'a';
const put = raft.put('ann', 1, VALUE);
const append = raft.append('ann', 1, VALUE);
const read = raft.read('bob', 1);

interface Order {
  readonly isAcknowledged: boolean;
  readonly isReadLater: boolean;
}

const readSeesWrite = property<Order>({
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
      return new Violation(because, ref, ref);
    },
  },
});

const appendedOnce = property<boolean>({
  id: 'appended-once',
  class: 'safety',
  rule: 'No read sees the effect of one command twice.',
  source: 'Raft §8',
  cause: 'The store has executed the command twice.',
  lecture: '06b-raft-services/notes.md#reads',
  kind: 'always',
  goal: 'a read is answered',
  exercised: (isAnswered) => isAnswered,
  initial: () => false,
  on: {
    output(isAnswered, { node, value, ref }) {
      if (value.type !== 'reply' || value.client !== read.client) return isAnswered;
      if (value.result !== VALUE.repeat(2)) return true;
      const because = `Only one command appends "${VALUE}", but ${node} answers the read with "${value.result}".`;
      return new Violation(because, ref, ref);
    },
  },
});

/** Counts election and heartbeat timeouts alike, except for the one in the opening. */
const timeoutsUpTo = (most: number) =>
  prune({
    initial: () => 0,
    on: { timer: (count: number) => count + 1 },
    when: (count: number) => count > most + 1,
  });

const requestsAt = (node: NodeId, ...requests: raft.ClientRequest[]) =>
  requests.map((request, at) => ({ at, node, request }));

const voteOf = (voter: NodeId) => [`deliver s1 ${voter} requestVote`, `deliver ${voter} s1 voteReply`];
const replicationTo = (follower: NodeId) => [
  `deliver s1 ${follower} appendEntries`,
  `deliver ${follower} s1 appendReply`,
];

const elected = ['fire s1 election', ...voteOf('s2'), ...voteOf('s3')];
const noopCommitted = [...elected, ...replicationTo('s2'), ...replicationTo('s3')];

const common = { protocol: raft.protocol, nodes: raft.servers([{}, {}, {}]), network: 'multiset' } as const;

export const worlds: ChallengeWorld[] = [
  {
    ...common,
    id: 'cut-link',
    network: 'set',
    partition: [['s1'], ['s3']],
    opening: ['fire s1 election', ...voteOf('s2')],
    requests: requestsAt('s1', put),
    goal: raft.leaderCompleteness,
    prunes: [timeoutsUpTo(1)],
    limits: 'one timeout (election or heartbeat)',
  },
  {
    ...common,
    id: 'one-crash',
    opening: elected,
    crashes: { most: 1 },
    goal: raft.leaderCompleteness,
    prunes: [timeoutsUpTo(1)],
    limits: 'one crash and one timeout (election or heartbeat)',
  },
  {
    ...common,
    id: 'one-put',
    opening: noopCommitted,
    requests: requestsAt('s1', put),
    goal: raft.stateMachineSafety,
    prunes: [timeoutsUpTo(2), elections({ s1: 1, s2: 2 })],
    limits: 'two timeouts (election or heartbeat), terms up to 2, and only s2 as a candidate',
  },
  {
    ...common,
    id: 'put-at-leader',
    opening: noopCommitted,
    requests: [...requestsAt('s1', put), ...requestsAt('s3', read)],
    goal: readSeesWrite,
    prunes: [timeoutsUpTo(1)],
    limits: 'one timeout (election or heartbeat)',
  },
  {
    ...common,
    id: 'put-and-crash',
    opening: noopCommitted,
    requests: requestsAt('s1', put),
    crashes: { most: 1 },
    goal: raft.stateMachineSafety,
    prunes: [timeoutsUpTo(1)],
    limits: 'one crash and one timeout (election or heartbeat)',
  },
  {
    ...common,
    id: 'read-at-leader',
    opening: [...elected, ...replicationTo('s2')],
    requests: [...requestsAt('s1', read), ...requestsAt('s2', put)],
    goal: readSeesWrite,
    prunes: [timeoutsUpTo(1)],
    limits: 'one timeout (election or heartbeat)',
  },
  {
    ...common,
    id: 'one-append',
    partition: [['s2'], ['s3']],
    opening: [...noopCommitted, 'request s1'],
    requests: [...requestsAt('s1', append), ...requestsAt('s2', append, read)],
    goal: appendedOnce,
    prunes: [timeoutsUpTo(1)],
    limits: 'one timeout (election or heartbeat)',
  },
];
