/**
 * This lab's public tests. Their rules are in `labs/shared/raft/tests/rules/`. `npx lockstep grade 05` also runs hidden
 * tests, which check the same rules with more schedules. Your servers are s1, s2, …, and the scripted ones are p1, p2,
 * ….
 */
import { script, type Test, times, unscored } from '#course';
import * as raft from './index.ts';

const { crash, wait } = script;
const { amongScripted, heartbeat, requestVote, says } = raft;

export const publicTests: readonly Test[] = [
  // ── A. Terms and votes ────────────────────────────────────────────────────────────────────────────────────────────

  raft.partA.scenario({
    id: 'one-voter',
    title: 'two candidates ask one server, in the same term and in the next; then a leader sends heartbeats',
    ownRule: raft.requestsAnswered,
    properties: [
      raft.requestsAnswered,
      raft.oneVotePerTerm,
      raft.staleTermRefused,
      raft.statusAgrees,
      unscored(raft.followsFigure2),
    ],
    world: amongScripted(3, 50),
    script: [
      says('p1', requestVote(1)),
      says('p2', requestVote(1)),
      says('p1', requestVote(1)),
      says('p2', requestVote(2)),
      says('p2', heartbeat(2, 7)),
      says('p1', heartbeat(1, 3)),
      says('p2', requestVote(1)),
      says('p1', heartbeat(3, 1)),
      says('p2', requestVote(2)),
      says('p2', raft.voteReply(4, false)),
    ],
  }),

  raft.partA.scenario({
    id: 'first-election',
    title: 'one of three servers times out long before the others',
    ownRule: raft.candidateAsks,
    properties: [raft.candidateAsks, raft.electedByMajority, raft.majorityWins, raft.electionSafety],
    world: raft.calm(raft.cluster(raft.timeout(200), raft.timeout(600), raft.timeout(900)), 500),
    script: [],
  }),

  raft.partA.scenario({
    ...raft.bothRefuse,
    ownRule: raft.candidateAsks,
    properties: [raft.candidateAsks, unscored(raft.electedByMajority)],
    world: amongScripted(3, 500),
  }),

  raft.partA.storm({
    id: 'vote-storm',
    title: 'one to seven servers crash, pause and are cut off; messages are lost, delayed and duplicated',
    properties: raft.voteRules,
    seeds: 70,
    world: (draw) => raft.rough(draw, { timeouts: 12, heals: false }),
  }),

  // ── B. Timeouts and heartbeats ────────────────────────────────────────────────────────────────────────────────────

  raft.partB.scenario({
    id: 'quiet-leader',
    title: 'one of two servers times out first, and nothing goes wrong',
    ownRule: raft.heartbeats,
    properties: [raft.heartbeats, raft.leaderStays, raft.fewMessages, raft.leaderInTheEnd],
    world: raft.calm(raft.cluster(raft.timeout(200), raft.timeout(400)), 900),
    script: [],
  }),

  raft.partB.scenario({
    id: 'leader-falls-silent',
    title: 'a server is asked for its vote, hears three heartbeats, and then nothing',
    ownRule: raft.electionStarts,
    properties: [raft.noEarlyElection, raft.noLateElection],
    world: amongScripted(3, 5000),
    script: [
      wait(120),
      says('p1', requestVote(1), 120),
      times(3, () => says('p1', heartbeat(1), 120)),
      raft.standsAgain('The leader fell silent'),
      raft.standsAgain('No server answered'),
      crash('s1'),
    ],
  }),

  // ── C. The up-to-date rule ────────────────────────────────────────────────────────────────────────────────────────

  raft.partC.scenario({
    id: 'seven-logs',
    title:
      'a server whose entries have terms 1 1 3 is asked for its vote by candidates with various logs, and then ' +
      'hears nothing',
    ownRule: raft.staleLogRefused,
    properties: raft.logRules,
    world: amongScripted(3, 400, { term: 5, log: [1, 1, 3] }),
    script: [[], [1, 1], [1, 1, 2, 2], [1, 1, 3], [1, 1, 3, 3], [1, 4], [1, 4, 4, 4]].map((log, i) =>
      says('p1', requestVote(6 + i, log)),
    ),
  }),

  // ── D ★. A stable leader ──────────────────────────────────────────────────────────────────────────────────────────

  raft.partD.scenario({
    id: 'first-pre-vote',
    title: 'with preVote, one of three servers times out long before the others',
    ownRule: raft.preVoteFirst,
    properties: [raft.preVoteFirst, raft.preVoteAnswered, ...raft.earlierParts],
    world: raft.calm(raft.cluster(...[200, 600, 900].map((ms) => ({ ...raft.timeout(ms), preVote: true }))), 400),
    script: [],
  }),
];
