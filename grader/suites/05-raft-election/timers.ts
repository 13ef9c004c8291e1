/** Lab 05, part B: timeouts and heartbeats. */
import { steps, type Test } from '#course';
import * as raft from '#lab/05-raft-election';

const { amongPlayed, appendReply, becomes, heartbeat, partB, requestVote, says, times, wins } = raft;
const { expect } = steps;

export const timerTests: readonly Test[] = [
  partB.scenario({
    id: 'nobody-answers',
    title: 'a server begins one election after the other, and nobody answers',
    ownRule: raft.randomTimeouts,
    properties: [raft.randomTimeouts],
    world: amongPlayed(2, (raft.DRAWS + 1) * 1200, {
      electionTimeoutMin: 600,
      electionTimeoutMax: 1200,
      heartbeatInterval: 50,
    }),
    script: [],
  }),

  partB.scenario({
    id: 'voices-from-the-past',
    title: 'the leader is gone; a deposed leader and a beaten candidate go on talking',
    ownRule: raft.noLateElection,
    properties: [raft.noLateElection],
    world: amongPlayed(5, 500),
    script: [
      ...says('p1', requestVote(2)),
      ...says('p1', heartbeat(2)),
      ...times(3, () => [...says('p2', heartbeat(1)), ...says('p3', requestVote(2), 100)]),
    ],
  }),

  partB.scenario({
    id: 'deposed-and-alone',
    title: 'a leader learns of a newer term from a reply, and hears nothing more; then it restarts',
    ownRule: raft.noLateElection,
    properties: [],
    world: amongPlayed(3, 1400),
    script: [
      ...wins(1),
      ...times(3, () => says('p1', appendReply(1), 90)),
      ...says('p2', appendReply(5, false)),
      expect(becomes('s1', 'candidate'), 350, 's1 was told of term 5 and heard from no leader. It began no election.'),
      steps.crash('s1'),
      steps.restart('s1'),
      expect(becomes('s1', 'candidate'), 350, 's1 restarted and heard from no leader. It began no election.'),
    ],
  }),

  partB.scenario({
    id: 'long-reign',
    title: 'a leader stays for a hundred heartbeats, while one of its followers is down',
    ownRule: raft.heartbeats,
    properties: [raft.heartbeats, raft.leaderStays, raft.fewMessages],
    world: raft.calm(raft.cluster(raft.timeout(200), raft.timeout(400), raft.timeout(600)), 8000),
    script: [steps.crash('s3')],
  }),

  partB.storm({
    id: 'timer-storm',
    title: 'every kind of fault, and then a calm in which all servers or a bare majority are up',
    properties: [...raft.voteRules, ...raft.timerRules, raft.fewMessages],
    seeds: 300,
    world: (draw) => raft.rough(draw, { timeouts: 9, heals: true }),
  }),
];
