/** The flaws that lab 05's exam can set. Their worlds are in `exam-worlds.ts`. */
import type { Flaw } from '#course';

const oneLeader = 'At most one server is ever elected leader of a term.';
const messages =
  'A heartbeat is an appendEntries message, and a new leader sends its first ones immediately. Messages may arrive ' +
  'in any order, and more than once.';
const threeFollowers = `Three servers start as followers in term 0, with empty logs. ${messages}`;
const cutLink = `${threeFollowers} The link between s1 and s3 is cut.`;

export const flaws: Flaw[] = [
  {
    variant: 'own-vote-not-stored',
    part: 'A',
    world: 'three-servers-one-term',
    flaw:
      'A new candidate writes its term to stable storage, but keeps its vote for itself only in memory. ' +
      'Votes for other servers are stored correctly.',
    situation: threeFollowers,
    guarantee: oneLeader,
    cause:
      'A server won the term with the help of its own vote, crashed, and restarted in that term with no record of ' +
      'the vote. It then voted for a rival, so it was counted in both majorities.',
  },
  {
    variant: 'heartbeat-clears-vote',
    part: 'A',
    world: 'three-servers-one-term',
    flaw: 'Whenever a server accepts a heartbeat, it sets votedFor to null in memory, even if its term stays the same.',
    situation: threeFollowers,
    guarantee: oneLeader,
    cause:
      'The first leader’s heartbeat made its voter forget the vote, although the term had not changed. That server ' +
      'then voted for a rival in the same term, so it was counted in both majorities.',
  },
  {
    variant: 'old-votes-count',
    part: 'A',
    world: 'three-servers-three-elections',
    flaw: 'A candidate counts a granted vote without checking that the term of the reply equals its own.',
    situation: cutLink,
    guarantee: oneLeader,
    cause:
      'A candidate won term 2 by counting a vote that had been granted for term 1. That vote did not bind the ' +
      'voter in term 2, so the winner had no majority in that term, and a rival could win it too.',
  },
  {
    variant: 'any-term-adopted',
    part: 'A',
    world: 'three-servers-three-elections',
    flaw:
      'A follower adopts the term of a requestVote whenever it differs from its own, not only when it is higher. ' +
      'As usual, adopting a term clears the vote.',
    situation: cutLink,
    guarantee: oneLeader,
    cause:
      'An old request lowered a server’s term, so it could enter a term in which it had already voted, with no ' +
      'record of that vote. It then voted for a different server, perhaps itself, and was counted in both majorities.',
  },
  {
    variant: 'deposed-and-beating',
    part: 'B',
    world: 'three-servers-two-elections',
    flaw:
      'A leader that steps down does not cancel its heartbeat timer. When that timer fires, the server sends ' +
      'one more round of heartbeats with its current term, whatever its role.',
    situation: `${cutLink} A server’s status shows which leader it recognises. A leader recognises itself.`,
    guarantee: 'At most one server is ever recognised as the leader of a term.',
    cause:
      'The leader of term 1 adopted term 2 and stepped down, but then sent heartbeats with term 2, which another ' +
      'server won. A receiver trusts that only the winner of a term sends heartbeats in it, so it recognised a ' +
      'leader that had not been elected.',
  },
  {
    variant: 'copies-count',
    part: 'A',
    world: 'four-servers-one-term',
    flaw: 'A candidate counts the granted votes of its term, but does not record which servers they came from.',
    situation: `Four servers start as followers in term 0, with empty logs. A majority is three. ${messages}`,
    guarantee: oneLeader,
    cause:
      'Each candidate received one server’s vote twice, and counted it as two votes. So each won with only two of ' +
      'the four servers, and these pairs, unlike majorities, had no server in common.',
  },
  {
    variant: 'votes-carried-over',
    part: 'A',
    world: 'four-servers-two-terms',
    flaw:
      'A candidate that times out and starts another election does not clear its set of voters. ' +
      'It still ignores replies from older terms.',
    situation:
      'There are four servers with empty logs, so a majority is three. s1 and s4 have just become candidates in ' +
      `term 1, and the link between them is cut. ${messages}`,
    guarantee: oneLeader,
    cause:
      'Each candidate kept one vote from term 1, and added the other voter’s vote in term 2. A vote binds a server ' +
      'for only one term, so both voters could change sides, and both candidates won term 2 without a majority in it.',
  },
  {
    variant: 'longer-log-wins',
    part: 'C',
    world: 'five-servers',
    flaw: 'A voter considers a candidate’s log up-to-date if, and only if, it is at least as long as its own.',
    situation:
      'Five servers have restarted as followers, with the terms, votes and logs shown. s2 led term 2, and s3 led ' +
      `term 4 and committed index 2. Logs do not change in this lab. ${messages}`,
    guarantee:
      'By the paper’s definition, a leader’s log is at least as up-to-date as the logs of a majority, ' +
      'counting its own.',
    cause:
      's1 voted for s2 because s2’s log is longer, although it ends in an older term than s1’s. That vote gave s2 a ' +
      'majority, but its log is at least as up-to-date as only two of the five: its own and that of s4.',
  },
];
