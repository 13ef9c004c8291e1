/** The worlds of lab 07's exam. Students get this code, so no id or text in it may hint at an answer. */
import { type ChallengeWorld, timersUpTo } from '#course';
import * as raft from '#lab/07-raft-membership';
import {
  nothingIsLost,
  put,
  read,
  readSeesWrite,
  requestsTo,
} from '../../../labs/06-raft-replication/tests/challenges.ts';
import { campaign, entriesUpTo, firstLeader } from '../../../labs/shared/raft/tests/challenges.ts';
import { abridgedFields, phraseWithRound } from '../../../labs/shared/raft/tests/stage.ts';

const { change, configuration, machines } = raft;

const stage = { fields: abridgedFields({ omitsVote: true }), message: phraseWithRound };
const common = { protocol: raft.protocol, network: 'multiset', stage } as const;

const deliveries = 'the delivery of any message except a later leader’s appendEntries';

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
    limits: `one timeout at s2, and ${deliveries}`,
    goal: nothingIsLost,
  },
  {
    ...common,
    id: 'one-learner',
    nodes: machines(four, configuration(three, 's4')),
    opening: firstLeader('s2 s3', 's2 s3 s4'),
    requests: [...requestsTo('s1', read), ...requestsTo('s3', put)],
    prunes: [timersUpTo({ s1: 1, s3: 1 }), entriesUpTo(1, 's1')],
    limits: 'one timeout at s3, and the delivery of any message except an appendEntries to s1',
    goal: readSeesWrite,
  },
  {
    ...common,
    id: 'three-shrink',
    nodes: machines(three, configuration(three)),
    opening: firstLeader('s2 s3'),
    requests: requestsTo('s1', raft.remove(1, 's3'), raft.remove(2, 's2')),
    crashes: { most: 1, among: ['s2', 's3'] },
    prunes: [timersUpTo({ s1: 1, s2: 1, s3: 1 }), entriesUpTo(1)],
    limits: `one timeout each at s2 and s3, one crash of either, and ${deliveries}`,
    goal: nothingIsLost,
  },
  {
    ...common,
    id: 'five-shrink',
    nodes: machines(five, configuration(five)),
    opening: firstLeader('s2 s3 s4 s5'),
    requests: requestsTo('s1', raft.remove(1, 's5'), raft.remove(2, 's4')),
    prunes: [timersUpTo({ s1: 1, s3: 1 }), entriesUpTo(1)],
    limits: `one timeout at s3, and ${deliveries}`,
    goal: nothingIsLost,
  },
  {
    ...common,
    id: 'five-after-growing',
    nodes: machines(five, configuration(three, 's4 s5'), { all: { log: [1, change(1, four, 's5'), change(1, five)] } }),
    opening: firstLeader('s2 s3 s4 s5'),
    requests: requestsTo('s1', put),
    prunes: [timersUpTo({ s1: 1, s4: 1 }), entriesUpTo(2)],
    limits: `one timeout at s4, and ${deliveries}`,
    goal: nothingIsLost,
  },
  {
    ...common,
    id: 'second-leader',
    nodes: machines(four, configuration(four), { all: { log: [1] }, s1: { log: [1, change(1, 's1 s3 s4')] } }),
    opening: campaign('s2', 's1 s3 s4'),
    requests: requestsTo('s2', raft.remove(1, 's4')),
    prunes: [timersUpTo({ s1: 1, s2: 1 }), entriesUpTo(2)],
    limits: `one timeout at s1, and ${deliveries}`,
    goal: nothingIsLost,
  },
  {
    ...common,
    id: 'leader-leaves',
    nodes: machines(four, configuration(four)),
    partition: [['s1'], ['s4']],
    opening: firstLeader('s2 s3'),
    requests: requestsTo('s1', raft.remove(1, 's1')),
    crashes: { most: 1, among: ['s1'] },
    prunes: [timersUpTo({ s1: 2, s3: 1 }), entriesUpTo(1)],
    limits: `one timeout at s1 (election or heartbeat), one at s3, one crash of s1, and ${deliveries}`,
    goal: raft.electionSafety,
  },
  {
    ...common,
    id: 'busy-leader-leaves',
    nodes: machines(four, configuration(four)),
    opening: firstLeader('s2 s3 s4', 's3 s4'),
    requests: requestsTo<raft.MembershipRequest>('s1', raft.remove(1, 's1'), put),
    prunes: [timersUpTo({ s1: 1, s3: 1 }), entriesUpTo(1)],
    limits: `one timeout at s3, and ${deliveries}`,
    goal: nothingIsLost,
  },
];
