/** Lab 05, part D: pre-vote, stickiness and the quorum check, and the network faults that they are designed for. */
import { type NodeId, type PlannedWorld, script, type Test, times, unscored } from '#course';
import * as raft from '#lab/05-raft-election';

const { amongScripted, appendReply, heartbeat, partD, preVote, preVoteReply, requestVote, says, stands } = raft;
const { may, reboot, wait } = script;

/**
 * s1, one of three servers, is elected after 200 ms. From 260 ms on, nothing goes from the first side to the second for
 * a while.
 */
function partitioned(from: NodeId[], to: NodeId[], oneWay: boolean): PlannedWorld {
  const options = { preVote: true, checkQuorum: true, heartbeatInterval: 100 };
  const nodes = raft.cluster(...[200, 400, 280].map((ms) => ({ ...raft.timeout(ms), ...options })));
  return raft.calm(nodes, 3000, { faults: [{ kind: 'partition', at: 260, for: 1500, sides: [from, to], oneWay }] });
}

export const stableLeaderTests: readonly Test[] = [
  partD.scenario({
    id: 'only-a-question',
    title: 'a server that has voted is asked for pre-votes for old and new terms, with stale and fresh logs',
    ownRule: raft.preVoteAnswered,
    properties: [raft.preVoteAnswered],
    world: amongScripted(3, 50, { preVote: true, term: 3, log: [1, 2] }),
    script: [
      says('p1', preVote(4, [1, 2])),
      says('p2', preVote(4, [1, 2])),
      says('p2', requestVote(4, [1, 2])),
      [3, 4, 5, 9].map((term) => says('p1', preVote(term, [1, 2]))),
      says('p1', preVote(9, [1, 1, 1])),
    ],
  }),

  /** A real vote cannot show this, because the voter adopts the candidate's term before it compares the logs. */
  partD.scenario({
    id: 'log-of-this-term',
    title: 'a server whose log ends in its current term is asked for pre-votes with shorter, equal and longer logs',
    ownRule: raft.preVoteAnswered,
    properties: [raft.preVoteAnswered],
    // Five servers say nothing. Without their votes, nobody could have led term 3 and appended p5's last entry.
    world: amongScripted(11, 50, { preVote: true, term: 2, log: [1, 2, 2] }),
    script: [
      says('p1', preVote(3, [1, 2])),
      says('p2', preVote(3, [1, 2, 2])),
      says('p3', preVote(3, [1, 2, 2, 2])),
      says('p4', preVote(3, [1, 1, 1, 1])),
      says('p5', preVote(4, [1, 3])),
    ],
  }),

  partD.scenario({
    id: 'pre-candidate-votes',
    title: 'a pre-candidate is asked for a real vote in its own term, shortly before its timer can fire',
    ownRule: raft.electionTimer,
    properties: [raft.noEarlyElection],
    world: amongScripted(3, 1500, { preVote: true, term: 5 }),
    script: [stands(5, 'preCandidate'), wait(140), times(2, () => says('p1', requestVote(5), 145)), wait(450)],
  }),

  /** etcd@d4471b2. */
  partD.scenario({
    id: 'pre-votes-of-all-ages',
    title:
      'a pre-candidate in a cluster of five receives a duplicate, a no, an answer to an old request, and a yes ' +
      'from an older term',
    ownRule: raft.preVoteFirst,
    properties: [raft.preVoteFirst, ...raft.earlierParts],
    world: amongScripted(5, 1500, { preVote: true, term: 5 }),
    script: [
      stands(5, 'preCandidate'),
      raft.asksForVotes(6, 'preVote'),
      says('p3', raft.voteReply(5)),
      says('p3', appendReply(5)),
      times(2, () => says('p1', preVoteReply(5, 6))),
      says('p2', preVoteReply(5, 6, false)),
      says('p3', preVoteReply(4, 5)),
      says('p4', preVoteReply(2, 6)),
      raft.asksForVotes(6),
      says('p3', preVoteReply(5, 6)),
      says('p1', raft.voteReply(6)),
      may(raft.becomes('s1', 'preCandidate'), 450),
      // In a later term, it casts its real vote between two answers.
      raft.asksForVotes(7, 'preVote'),
      says('p1', preVoteReply(8, 7, false)),
      may(raft.becomes('s1', 'preCandidate'), 450),
      raft.asksForVotes(9, 'preVote'),
      says('p1', preVoteReply(8, 9)),
      says('p2', requestVote(8)),
      says('p3', preVoteReply(8, 9)),
    ],
  }),

  partD.scenario({
    id: 'changed-minds',
    title:
      'a server says no while it believes that its leader is alive, and yes later: ' +
      'in the next round, and in the same one',
    ownRule: raft.preVoteFirst,
    properties: [raft.preVoteFirst, ...raft.earlierParts],
    world: amongScripted(3, 1500, { preVote: true, term: 5 }),
    script: [
      stands(5, 'preCandidate'),
      raft.asksForVotes(6, 'preVote'),
      says('p1', preVoteReply(5, 6, false), 260),
      says('p1', preVoteReply(5, 6)),
      raft.asksForVotes(6),
      // From here on, s1 may or may not count the second answers.
      [false, true].map((granted) => says('p1', raft.voteReply(6, granted))),
      says('p2', heartbeat(7)),
      may(raft.becomes('s1', 'preCandidate'), 450),
      raft.asksForVotes(8, 'preVote'),
      [false, true].map((granted) => says('p1', preVoteReply(7, 8, granted))),
    ],
  }),

  partD.scenario({
    id: 'lost-elections',
    title: 'a server is granted every pre-vote, but never a vote',
    ownRule: raft.preVoteFirst,
    properties: [raft.preVoteFirst, raft.randomTimeouts, raft.wholeRange, ...raft.earlierParts],
    world: amongScripted(2, (raft.DRAWS + 2) * 1200, { ...raft.wideRange, preVote: true }),
    script: times(raft.DRAWS + 1, (i) => [
      may(raft.becomes('s1', 'preCandidate'), 2400),
      raft.asksForVotes(i + 1, 'preVote'),
      says('p1', preVoteReply(i, i + 1)),
    ]),
  }),

  partD.scenario({
    id: 'loyal-follower',
    title: 'a follower is asked for its vote between heartbeats',
    ownRule: raft.leaderStickiness,
    properties: [raft.leaderStickiness],
    world: amongScripted(3, 600, { checkQuorum: true, heartbeatInterval: 20 }),
    script: times(3, (i) => [says('p1', heartbeat(1), 180), says('p2', requestVote(2 + i))]),
  }),

  partD.scenario({
    id: 'deposed-and-loyal',
    title: 'a leader is asked for its vote; then it is deposed, and asked again',
    ownRule: raft.leaderStickiness,
    properties: [raft.leaderStickiness],
    world: amongScripted(3, 700, { checkQuorum: true }),
    script: [raft.wins(1), says('p2', requestVote(2), 100), says('p1', heartbeat(3), 150), says('p2', requestVote(4))],
  }),

  partD.scenario({
    id: 'majority-fades',
    title:
      'a leader in a cluster of four hears from two followers, then from one; ' +
      'the other sends only stale replies and duplicates of its vote',
    ownRule: raft.checkQuorum,
    properties: [raft.checkQuorum],
    world: amongScripted(4, 1200, { checkQuorum: true, term: 1, heartbeatInterval: 100 }),
    script: [
      raft.wins(2),
      says('p2', raft.voteReply(2)),
      says('p2', appendReply(2)),
      times(5, () => [says('p1', appendReply(2)), says('p2', raft.voteReply(2)), says('p2', appendReply(1), 145)]),
    ],
  }),

  partD.scenario({
    id: 'deaf-follower',
    title: 'a follower can send but not receive',
    ownRule: raft.leaderStickiness,
    properties: [raft.leaderStickiness, raft.preVoteFirst, ...raft.earlierParts],
    world: partitioned(['s1', 's2'], ['s3'], true),
    script: [],
  }),

  partD.scenario({
    id: 'deaf-leader',
    title: 'the leader can send but not receive',
    ownRule: raft.checkQuorum,
    properties: [raft.checkQuorum, raft.preVoteFirst, ...raft.earlierParts],
    world: partitioned(['s2', 's3'], ['s1'], true),
    script: [],
  }),

  partD.scenario({
    id: 'rival-after-resigning',
    title: 'a leader that nobody answers steps down, and a rival asks in the same term, before and after a crash',
    ownRule: raft.checkQuorum,
    properties: [raft.checkQuorum, unscored(raft.oneVotePerTerm)],
    world: amongScripted(3, 1000, { checkQuorum: true }),
    script: [
      raft.wins(1),
      may(raft.becomes('s1', 'follower', 1), 600),
      says('p2', requestVote(1)),
      reboot('s1'),
      says('p2', requestVote(1)),
    ],
  }),

  partD.scenario({
    id: 'rival-after-silence',
    title: 'a server votes, hears from the winner only once, asks for pre-votes, crashes, and is asked by a rival',
    ownRule: raft.preVoteFirst,
    properties: [unscored(raft.preVoteFirst), unscored(raft.oneVotePerTerm)],
    world: amongScripted(3, 1000, { preVote: true, checkQuorum: true }),
    script: [
      says('p1', requestVote(1)),
      says('p1', heartbeat(1)),
      may(raft.becomes('s1', 'preCandidate'), 600),
      reboot('s1'),
      says('p2', requestVote(1)),
    ],
  }),

  partD.scenario({
    id: 'mute-leader',
    title: 'the leader can receive but not send',
    ownRule: raft.preVoteFirst,
    properties: [raft.preVoteFirst, raft.leaderStickiness, ...raft.earlierParts],
    world: partitioned(['s1'], ['s2', 's3'], true),
    script: [],
  }),

  partD.scenario({
    id: 'partial-partition',
    title: 'the leader s1 and s3 are cut off from each other, and both reach s2',
    ownRule: raft.leaderStickiness,
    properties: [raft.leaderStickiness, raft.preVoteFirst, ...raft.earlierParts],
    world: partitioned(['s1'], ['s3'], false),
    script: [],
  }),
];
