/** The worlds of lab 05's exam. Students receive this code, so its ids and strings must give away no answer. */
import { type ChallengeWorld, type NodeId, type NodePlan, typed, Violation } from '#course';
import * as raft from '#lab/05-raft-election';
import { elections, electionsUpTo, entriesUpTo, termsUpTo } from '../../../labs/shared/raft/tests/challenges.ts';

const { property } = typed<raft.RaftTypes>();

const sameLeader = property<{ readonly [term: number]: NodeId }>({
  id: 'same-leader',
  class: 'safety',
  rule: 'At most one server is ever recognised as the leader of a term.',
  source: 'Raft §5.2',
  cause: 'Two servers have acted as leader in one term.',
  lecture: 'why-one-leader',
  kind: 'always',
  goal: 'a server recognises a leader',
  exercised: (leaders) => Object.keys(leaders).length > 0,
  initial: () => ({}),
  on: {
    status(leaders, { node, after, ref }) {
      if (!after?.leader) return leaders;
      const { term, leader } = after;
      const first = leaders[term] ?? leader;
      if (first === leader) return { ...leaders, [term]: leader };
      const because =
        `${node} recognises ${leader === node ? 'itself' : leader} as the leader of term ${term}, ` +
        `but ${first} has already been recognised as the leader of that term.`;
      const subject = { kind: 'status', path: ['leader'], expected: { oneOf: [first, null] } } as const;
      return new Violation({ facts: [ref], subject, nodes: [first, leader] }, because);
    },
  },
});

const heartbeatsAreLost = entriesUpTo(0);

const timeout = raft.timeout(150);
const threeServers = raft.cluster(timeout, timeout, timeout);
const fourServers = raft.cluster(timeout, timeout, timeout, timeout);

/** A server that has already voted in its term. `log` lists the terms of its entries. */
function voter(id: NodeId, term: number, votedFor: NodeId, log: readonly number[]): NodePlan {
  const plan = raft.server(id, { ...timeout, term, log });
  const keys = [['hardState', { currentTerm: term, votedFor }]] as const;
  return { ...plan, storage: { keys, logs: plan.storage?.logs ?? [] } };
}

/** No entries are replicated in this lab. */
const replicationFields = ['prevLogIndex', 'prevLogTerm', 'entries', 'leaderCommit', 'round'];

const common = {
  protocol: raft.protocol,
  network: 'set',
  goal: raft.electionSafety,
  hiddenFields: [...replicationFields, 'lastLogIndex', 'lastLogTerm'],
} as const;

export const worlds: ChallengeWorld[] = [
  {
    ...common,
    id: 'three-servers-one-term',
    nodes: threeServers,
    crashes: { most: 1 },
    prunes: [termsUpTo(1)],
    limits: 'one term and one crash',
  },
  {
    ...common,
    id: 'three-servers-three-elections',
    nodes: threeServers,
    partition: [['s1'], ['s3']],
    prunes: [electionsUpTo(3), heartbeatsAreLost],
    limits: 'three election timeouts, and the delivery of any message except a heartbeat',
  },
  {
    ...common,
    id: 'three-servers-two-elections',
    nodes: threeServers,
    partition: [['s1'], ['s3']],
    crashes: { most: 2 },
    goal: sameLeader,
    prunes: [electionsUpTo(2)],
    limits: 'two election timeouts and two crashes',
  },
  {
    ...common,
    id: 'four-servers-one-term',
    nodes: fourServers,
    crashes: { most: 1 },
    prunes: [termsUpTo(1), heartbeatsAreLost],
    limits: 'one term, one crash, and the delivery of any message except a heartbeat',
  },
  {
    ...common,
    id: 'four-servers-two-terms',
    nodes: fourServers,
    partition: [['s1'], ['s4']],
    opening: ['fire s1 election', 'fire s4 election'],
    prunes: [elections({ s1: 2, s4: 2 }), heartbeatsAreLost],
    limits: 's1 and s4 as candidates, terms up to 2, and the delivery of any message except a heartbeat',
  },
  {
    ...common,
    id: 'five-servers',
    nodes: [
      voter('s1', 4, 's3', [1, 4]),
      voter('s2', 2, 's2', [1, 2, 2]),
      voter('s3', 4, 's3', [1, 4, 4, 4]),
      voter('s4', 2, 's2', [1]),
      voter('s5', 4, 's3', [1, 4, 4, 4]),
    ],
    hiddenFields: replicationFields,
    goal: raft.leaderUpToDate,
    prunes: [termsUpTo(5), electionsUpTo(2), heartbeatsAreLost],
    limits: 'two election timeouts, terms up to 5, and the delivery of any message except a heartbeat',
  },
];
