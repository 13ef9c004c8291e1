/** The worlds of lab 07's exam. Students get this code, so no id or text in it may hint at an answer. */
import { type ChallengeWorld, type NodeId, type Ref, typed, Violation } from '#course';
import * as raft from '#lab/07-raft-membership';

const { change, configuration, machines } = raft;
const { property, prune } = typed<raft.MembershipTypes>();

/** Only timers at these servers may fire, and only so often. The timer in the opening counts too. */
const timersUpTo = (most: { readonly [server: NodeId]: number }) =>
  prune<{ [server: NodeId]: number }>({
    initial: () => ({ ...most }),
    on: { timer: (left, { node }) => ({ ...left, [node]: (left[node] ?? 0) - 1 }) },
    when: (left) => Object.values(left).some((count) => count < 0),
  });

/** No appendEntries from a later term arrives at `server` (default: anywhere). These cause most of the states. */
const entriesUpTo = (term: number, server?: NodeId) =>
  prune({
    initial: () => false,
    on: {
      deliver: (isOver: boolean, { node, message }) =>
        isOver ||
        (message.type === 'appendEntries' && message.term > term && (server === undefined || node === server)),
    },
    when: (isOver: boolean) => isOver,
  });

const VALUE = 'a';
const put = raft.put('ann', 1, VALUE);
const read = raft.read('bob', 1);

/** Linearizability for one put and one read. The lab's general checker has a state that cannot be model-checked. */
const readIsFresh = property<{ answered: { readonly ref: Ref } | null; isReadLater: boolean }>({
  id: 'read-is-fresh',
  class: 'safety',
  rule: 'A read that begins after a put has been answered returns the value of that put.',
  source: 'Raft §8',
  cause: 'The server that answered the read had not applied the put.',
  lecture: 'why-it-is-safe',
  kind: 'always',
  goal: 'a read begins after a put has been answered',
  exercised: ({ isReadLater }) => isReadLater,
  initial: () => ({ answered: null, isReadLater: false }),
  on: {
    request: (state, { request }) =>
      request.type === 'read' ? { ...state, isReadLater: state.answered !== null } : state,
    output(state, { node, value, ref }) {
      if (value.type !== 'reply') return state;
      if (value.client === put.client) return { ...state, answered: { ref } };
      if (state.answered === null || !state.isReadLater || value.result === VALUE) return state;
      const because =
        `The read began after the put of "${VALUE}" had been answered, but ${node} returns ` +
        `${JSON.stringify(value.result)}.`;
      return new Violation(because, state.answered.ref, ref);
    },
  },
});

const requestsTo = (node: NodeId, ...requests: raft.MembershipRequest[]) =>
  requests.map((request, at) => ({ at, node, request }));

const roundTrips = (from: NodeId, peers: string, request: string, reply: string): string[] =>
  peers.split(' ').flatMap((peer) => [`deliver ${from} ${peer} ${request}`, `deliver ${peer} ${from} ${reply}`]);

const election = (candidate: NodeId, voters: string): string[] => [
  `fire ${candidate} election`,
  ...roundTrips(candidate, voters, 'requestVote', 'voteReply'),
];

/** s1 asks `voters` for their votes and wins, and `followers` acknowledge its no-op. */
const firstLeader = (voters: string, followers = voters): string[] => [
  ...election('s1', voters),
  ...roundTrips('s1', followers, 'appendEntries', 'appendReply'),
];

const common = { protocol: raft.protocol, network: 'multiset' } as const;

const three = 's1 s2 s3';
const four = 's1 s2 s3 s4';
const five = 's1 s2 s3 s4 s5';

export const worlds: ChallengeWorld[] = [
  {
    ...common,
    id: 'two-learners',
    nodes: machines(five, configuration(three, 's4 s5')),
    opening: firstLeader('s2 s3', 's2 s3 s4 s5'),
    requests: requestsTo('s1', put),
    prunes: [timersUpTo({ s1: 1, s2: 1 }), entriesUpTo(1)],
    limits: 'one timeout at s2, no crashes, and no delivery of appendEntries from after term 1',
    goal: raft.leaderCompleteness,
  },
  {
    ...common,
    id: 'one-learner',
    nodes: machines(four, configuration(three, 's4')),
    opening: firstLeader('s2 s3', 's2 s3 s4'),
    requests: [...requestsTo('s1', read), ...requestsTo('s3', put)],
    prunes: [timersUpTo({ s1: 1, s3: 1 }), entriesUpTo(1, 's1')],
    limits: 'one timeout at s3, no crashes, and no delivery of appendEntries to s1',
    goal: readIsFresh,
  },
  {
    ...common,
    id: 'three-shrink',
    nodes: machines(three, configuration(three)),
    opening: firstLeader('s2 s3'),
    requests: requestsTo('s1', raft.remove(1, 's3'), raft.remove(2, 's2')),
    crashes: { most: 1, nodes: ['s2', 's3'] },
    prunes: [timersUpTo({ s1: 1, s2: 1, s3: 1 }), entriesUpTo(1)],
    limits: 'one timeout each at s2 and s3, one crash of either, and no delivery of appendEntries from after term 1',
    goal: raft.leaderCompleteness,
  },
  {
    ...common,
    id: 'five-shrink',
    nodes: machines(five, configuration(five)),
    opening: firstLeader('s2 s3 s4 s5'),
    requests: requestsTo('s1', raft.remove(1, 's5'), raft.remove(2, 's4')),
    prunes: [timersUpTo({ s1: 1, s3: 1 }), entriesUpTo(1)],
    limits: 'one timeout at s3, no crashes, and no delivery of appendEntries from after term 1',
    goal: raft.leaderCompleteness,
  },
  {
    ...common,
    id: 'five-after-growing',
    nodes: machines(five, configuration(three, 's4 s5'), { all: { log: [1, change(1, four, 's5'), change(1, five)] } }),
    opening: firstLeader('s2 s3 s4 s5'),
    requests: requestsTo('s1', put),
    prunes: [timersUpTo({ s1: 1, s4: 1 }), entriesUpTo(2)],
    limits: 'one timeout at s4, no crashes, and no delivery of appendEntries from after term 2',
    goal: raft.leaderCompleteness,
  },
  {
    ...common,
    id: 'second-leader',
    nodes: machines(four, configuration(four), { all: { log: [1] }, s1: { log: [1, change(1, 's1 s3 s4')] } }),
    opening: election('s2', 's1 s3 s4'),
    requests: requestsTo('s2', raft.remove(1, 's4')),
    prunes: [timersUpTo({ s1: 1, s2: 1 }), entriesUpTo(2)],
    limits: 'one timeout at s1, no crashes, and no delivery of appendEntries from after term 2',
    goal: raft.leaderCompleteness,
  },
  {
    ...common,
    id: 'leader-leaves',
    nodes: machines(four, configuration(four)),
    partition: [['s1'], ['s4']],
    opening: firstLeader('s2 s3'),
    requests: requestsTo('s1', raft.remove(1, 's1')),
    crashes: { most: 1, nodes: ['s1'] },
    prunes: [timersUpTo({ s1: 2, s3: 1 }), entriesUpTo(1)],
    limits:
      'one timer to fire at s1 and one at s3, one crash of s1, and no delivery of appendEntries from after term 1',
    goal: raft.electionSafety,
  },
  {
    ...common,
    id: 'busy-leader-leaves',
    nodes: machines(four, configuration(four)),
    opening: firstLeader('s2 s3 s4', 's3 s4'),
    requests: requestsTo('s1', raft.remove(1, 's1'), put),
    prunes: [timersUpTo({ s1: 1, s3: 1 }), entriesUpTo(1)],
    limits: 'one timeout at s3, no crashes, and no delivery of appendEntries from after term 1',
    goal: raft.leaderCompleteness,
  },
  {
    ...common,
    id: 'two-replaced',
    nodes: machines(five, configuration(three, 's4 s5')),
    opening: firstLeader('s2 s3', 's2 s3 s4 s5'),
    requests: requestsTo('s1', raft.reconfigure(1, 's1 s4 s5')),
    prunes: [timersUpTo({ s1: 1, s3: 1 }), entriesUpTo(1)],
    limits: 'one timeout at s3, no crashes, and no delivery of appendEntries from after term 1',
    goal: raft.leaderCompleteness,
  },
];
