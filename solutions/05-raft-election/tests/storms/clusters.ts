/** Storms in which all servers are the student’s. */
import { type Test, unscored, withOldMessages } from '#course';
import * as raft from '#lab/05-raft-election';

const { partB, partC, partD } = raft;

export const clusterStorms: readonly Test[] = [
  partB.storm({
    id: 'timer-storm',
    title: 'every kind of fault, then the world heals with all servers or a bare majority up',
    properties: [...raft.voteRules, ...raft.timerRules, raft.fewMessages],
    seeds: 60,
    world: (draw) => raft.rough(draw, { timeouts: 9, heals: true }),
  }),

  partC.storm({
    id: 'log-storm',
    title: 'servers with different logs suffer every kind of fault, and then the world heals',
    properties: [...raft.voteRules, ...raft.logRules, raft.leaderUpToDate, ...raft.timerRules],
    features: ['logs'],
    seeds: 60,
    world: (draw) => raft.rough(draw, { timeouts: 9, logs: true, heals: true }),
  }),

  partC.storm({
    id: 'old-messages',
    title: 'some messages of won and lost elections arrive again, out of order and many terms later',
    properties: [...raft.voteRules, ...raft.logRules, raft.leaderUpToDate, ...raft.timerRules].map(unscored),
    features: ['logs'],
    seeds: 12,
    world: (draw) =>
      withOldMessages(draw, raft.rough(draw, { timeouts: 14, logs: true, heals: true, sizes: [3, 4, 5] })),
  }),

  partD.storm({
    id: 'stable-storm',
    title: 'every kind of fault, then the world heals; with preVote, checkQuorum or both',
    properties: [
      raft.preVoteAnswered,
      raft.preVoteFirst,
      raft.leaderStickiness,
      raft.checkQuorum,
      ...raft.earlierParts,
    ],
    features: ['preVote', 'checkQuorum', 'logs'],
    seeds: 60,
    world(draw) {
      const options = draw.pick(
        [{ preVote: true }, { checkQuorum: true }, { preVote: true, checkQuorum: true }],
        'options',
      );
      return raft.rough(draw, { timeouts: 8, logs: draw.chance('logs') < 0.5, heals: true, ...options });
    },
  }),
];
