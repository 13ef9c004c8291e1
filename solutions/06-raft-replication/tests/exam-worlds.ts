/** The worlds of lab 06's exam. Students receive this code, so its ids and strings must give away no answer. */
import { type ChallengeWorld, typed, Violation } from '#course';
import * as raft from '#lab/06-raft-replication';
import {
  nothingIsLost,
  put,
  read,
  readSeesWrite,
  requestsTo,
  VALUE,
} from '../../../labs/06-raft-replication/tests/challenges.ts';
import { campaign, elections, firstLeader } from '../../../labs/shared/raft/tests/challenges.ts';
import { phraseWithRound } from '../../../labs/shared/raft/tests/stage.ts';

const { property, prune } = typed<raft.ReplicationTypes>();

const append = raft.append('ann', 1, VALUE);

/** Like `readSeesWrite`, this relies on there being only one command and one read. */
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
      return new Violation({ facts: [ref] }, because);
    },
  },
});

/** Unlike `timersUpTo`, this lets the player choose the servers. The timeout in the opening does not count. */
const timeoutsUpTo = (most: number) =>
  prune({
    initial: () => 0,
    on: { timer: (count: number) => count + 1 },
    when: (count: number) => count > most + 1,
  });

const noopCommitted = firstLeader('s2 s3');

const common = {
  protocol: raft.protocol,
  nodes: raft.servers([{}, {}, {}]),
  network: 'multiset',
  stage: { message: phraseWithRound },
} as const;

export const worlds: ChallengeWorld[] = [
  {
    ...common,
    id: 'cut-link',
    network: 'set',
    partition: [['s1'], ['s3']],
    opening: campaign('s1', 's2'),
    requests: requestsTo('s1', put),
    goal: nothingIsLost,
    prunes: [timeoutsUpTo(1)],
    limits: 'one timeout (election or heartbeat)',
  },
  {
    ...common,
    id: 'one-crash',
    opening: campaign('s1', 's2 s3'),
    crashes: { most: 1 },
    goal: nothingIsLost,
    prunes: [timeoutsUpTo(1)],
    limits: 'one crash and one timeout (election or heartbeat)',
  },
  {
    ...common,
    id: 'one-put',
    opening: noopCommitted,
    requests: requestsTo('s1', put),
    goal: raft.stateMachineSafety,
    prunes: [timeoutsUpTo(2), elections({ s1: 1, s2: 2 })],
    limits: 'two timeouts (election or heartbeat), terms up to 2, and only s2 as a candidate',
  },
  {
    ...common,
    id: 'put-at-leader',
    opening: noopCommitted,
    requests: [...requestsTo('s1', put), ...requestsTo('s3', read)],
    goal: readSeesWrite,
    prunes: [timeoutsUpTo(1)],
    limits: 'one timeout (election or heartbeat)',
  },
  {
    ...common,
    id: 'put-and-crash',
    opening: noopCommitted,
    requests: requestsTo('s1', put),
    crashes: { most: 1 },
    goal: raft.stateMachineSafety,
    prunes: [timeoutsUpTo(1)],
    limits: 'one crash and one timeout (election or heartbeat)',
  },
  {
    ...common,
    id: 'read-at-leader',
    opening: firstLeader('s2 s3', 's2'),
    requests: [...requestsTo('s1', read), ...requestsTo('s2', put)],
    goal: readSeesWrite,
    prunes: [timeoutsUpTo(1)],
    limits: 'one timeout (election or heartbeat)',
  },
  {
    ...common,
    id: 'one-append',
    partition: [['s2'], ['s3']],
    opening: [...noopCommitted, 'request s1'],
    requests: [...requestsTo('s1', append), ...requestsTo('s2', append, read)],
    goal: appendedOnce,
    prunes: [timeoutsUpTo(1)],
    limits: 'one timeout (election or heartbeat)',
  },
];
