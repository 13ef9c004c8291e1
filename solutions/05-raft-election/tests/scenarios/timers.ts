/** Lab 05, part B: timeouts and heartbeats. */
import { script, type Test, times, unscored } from '#course';
import * as raft from '#lab/05-raft-election';

const { amongScripted, appendReply, becomes, heartbeat, partB, requestVote, says, wins } = raft;
const { crash, may, pause, reboot, resume, wait } = script;

export const timerTests: readonly Test[] = [
  partB.scenario({
    id: 'nobody-answers',
    title: 'a server hears nothing for more than thirty timeouts',
    ownRule: raft.randomTimeouts,
    properties: [raft.randomTimeouts, raft.wholeRange],
    world: amongScripted(2, (raft.DRAWS + 2) * 1200, raft.wideRange),
    script: [],
  }),

  partB.scenario({
    id: 'voices-from-the-past',
    title: 'the leader is gone; a deposed leader and a defeated candidate keep sending',
    ownRule: raft.noLateElection,
    properties: [raft.noLateElection],
    world: amongScripted(5, 500),
    script: [
      says('p1', requestVote(2)),
      says('p1', heartbeat(2)),
      times(3, () => [says('p2', heartbeat(1)), says('p3', requestVote(2), 100)]),
    ],
  }),

  partB.scenario({
    id: 'deposed-and-alone',
    title: 'a leader learns of a newer term from a reply, and hears nothing more; then it restarts',
    ownRule: raft.electionStarts,
    properties: [unscored(raft.electionStarts)],
    world: amongScripted(3, 5000),
    script: [
      wins(1),
      times(3, () => says('p1', appendReply(1), 90)),
      says('p2', appendReply(5, false), (raft.SILENCE + 1) * 200),
      says('p1', appendReply(1)), // a server without timers has no other handler to judge
      reboot('s1'),
      raft.standsAgain('No leader was heard after the restart'),
      crash('s1'),
    ],
  }),

  partB.scenario({
    id: 'long-reign',
    title: 'one of three servers is down, and nothing else goes wrong for a hundred heartbeat intervals',
    ownRule: raft.heartbeats,
    properties: [raft.heartbeats, raft.heartbeatsOnTime, raft.leaderStays, raft.fewMessages, raft.leaderInTheEnd],
    world: raft.calm(raft.cluster(raft.timeout(200), raft.timeout(400), raft.timeout(600)), 8000),
    script: [crash('s3')],
  }),

  partB.scenario({
    id: 'short-pause',
    title: 'a leader is paused for twenty heartbeat intervals, which is less than a timeout',
    ownRule: raft.fewMessages,
    properties: [raft.fewMessages, raft.heartbeats, raft.leaderStays],
    world: raft.calm(raft.cluster(...[600, 1200].map((ms) => ({ ...raft.timeout(ms), heartbeatInterval: 20 }))), 2000),
    script: [may(becomes('s1', 'leader'), 1200), pause('s1'), wait(400), resume('s1')],
  }),
];
