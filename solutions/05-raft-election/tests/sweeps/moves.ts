/**
 * The moves of four played peers of s1, for sweeps. p1 and p2 are voters, p3 is a candidate, and p4 a candidate that
 * may win. Terms are relative to the newest that s1 has revealed. A move that Raft does not allow at that point sends
 * nothing: each peer has one vote per term, a leader has a majority, and a reply answers a request of s1.
 */
import { entry, type NodeId, type Workload } from '#course';
import * as raft from '#lab/05-raft-election';

export const PEERS = ['p1', 'p2', 'p3', 'p4'];

interface Sent {
  readonly from: NodeId;
  readonly message: raft.RaftMessage;
}

interface Asked {
  readonly request: raft.RaftMessage;
  /** The peer's term once it has seen the request. */
  readonly term: number;
}

/** The term in which all servers start. Their entries are from earlier terms. */
export const FIRST_TERM = 15;

export interface Logs {
  /** The terms of the entries of p3, and of those of every other server. */
  readonly rivalLog: readonly number[];
  readonly log: readonly number[];
}

interface Play {
  readonly logs: Logs;
  /** The newest term that s1 has revealed. */
  term: number;
  readonly terms: { [peer: NodeId]: number };
  /** By term and peer: whom it has voted for. */
  readonly votes: { [term: number]: { [peer: NodeId]: NodeId } };
  readonly asked: { [peer: NodeId]: Asked[] };
  /** The `round` of the latest heartbeat of p4. */
  round: number;
}

export interface Move {
  readonly name: string;
  readonly sends: (play: Play) => Sent[];
}

const logOf = ({ logs }: Play, peer: NodeId) => (peer === 'p3' ? logs.rivalLog : logs.log);

function reaches(play: Play, peer: NodeId, term: number): number {
  play.terms[peer] = Math.max(play.terms[peer] ?? FIRST_TERM, term);
  return play.terms[peer];
}

/** Casts the vote if it is still free, and returns whether the candidate has it. */
function votesFor(play: Play, peer: NodeId, candidate: NodeId, term: number): boolean {
  if (!raft.isUpToDate(raft.endOf(logOf(play, candidate)), raft.endOf(logOf(play, peer)))) return false;
  reaches(play, peer, term);
  return entry(entry(play.votes, term, {}), peer, candidate) === candidate;
}

const OFFSETS = { 'an older term': -1, 'the same term': 0, 'a newer term': 1, 'a much newer term': 3 } as const;
type Term = keyof typeof OFFSETS;

export const asksForVote = (from: 'p3' | 'p4', which: Term): Move => ({
  name: `${from} asks for a vote in ${which}`,
  sends(play) {
    const term = play.term + OFFSETS[which];
    return votesFor(play, from, from, term) ? [{ from, message: raft.requestVote(term, logOf(play, from)) }] : [];
  },
});

export const asksForPreVote = (from: 'p3' | 'p4', which: Term): Move => ({
  name: `${from} asks for a pre-vote for ${which}`,
  sends(play) {
    const term = play.term + OFFSETS[which];
    reaches(play, from, term - 1);
    return [{ from, message: raft.preVote(term, logOf(play, from)) }];
  },
});

export const leads = (which: Term): Move => ({
  name: `p4 sends a heartbeat in ${which}`,
  sends(play) {
    const term = play.term + OFFSETS[which];
    const backs = (peer: NodeId) => votesFor(play, peer, 'p4', term);
    const voters = ['p4', 'p1', 'p2'].filter(backs).length;
    const hasWon = voters === 3 || (voters === 2 && backs('p3'));
    return hasWon ? [{ from: 'p4', message: raft.heartbeat(term, ++play.round) }] : [];
  },
});

/** Yes if the peer is willing and Raft allows it. A heartbeat of its term cannot be refused. */
function replyTo(play: Play, peer: NodeId, { request, term }: Asked, isWilling: boolean): raft.RaftMessage {
  if (request.type === 'appendEntries')
    return { type: 'appendReply', term, success: request.term === term, round: request.round, matchIndex: 0 };
  if (request.type === 'preVote') {
    // For its own term, a server that has voted for nobody else may answer either way.
    const isFree = request.term > term || (request.term === term && (play.votes[term]?.[peer] ?? 's1') === 's1');
    return raft.preVoteReply(term, request.term, isWilling && isFree);
  }
  if (request.term !== term) return raft.voteReply(term, false);
  if (!isWilling) votesFor(play, peer, 'p4', term);
  return raft.voteReply(term, votesFor(play, peer, 's1', term));
}

interface Answer {
  /** The type of the request that it answers. Default: any. */
  readonly to?: raft.RaftMessage['type'];
  /** Which of those requests, from 0. Default: the latest. */
  readonly nth?: number;
  /** The peer has moved on to the term after that of s1. */
  readonly isAhead?: boolean;
  readonly isWilling?: boolean;
}

export const answers = (name: string, peers: NodeId[], answer: Answer = {}): Move => ({
  name,
  sends: (play) =>
    peers.flatMap((from) => {
      const { to, nth = -1, isAhead, isWilling = true } = answer;
      const asked = play.asked[from]?.filter(({ request }) => to === undefined || request.type === to).at(nth);
      if (asked === undefined) return [];
      const term = isAhead ? reaches(play, from, play.term + 1) : asked.term;
      return { from, message: replyTo(play, from, { ...asked, term }, isWilling) };
    }),
});

/** Copies of each request reach the peer at once, in the term before that of s1, and in the term of s1. */
export const answersAll = (from: NodeId): Move => ({
  name: `${from} answers every request that it has ever received`,
  sends(play) {
    reaches(play, from, play.term);
    const replies = (play.asked[from] ?? []).flatMap((asked) =>
      [asked.term, play.term - 1, play.term]
        .filter((term) => term >= asked.term)
        .map((term) => replyTo(play, from, { ...asked, term }, true)),
    );
    const distinct = new Map(replies.map((message) => [JSON.stringify(message), { from, message }]));
    return [...distinct.values()];
  },
});

export const atOnce = (moves: readonly Move[]): Move => ({
  name: moves.map(({ name }) => name).join(', and '),
  sends: (play) => moves.flatMap((move) => move.sends(play)),
});

/** The term in a pre-vote has not started yet. */
const senderTerm = ({ type, term }: raft.RaftMessage): number => (type === 'preVote' ? term - 1 : term);

/** Makes each move at its time, in ms. */
export function playMoves(logs: Logs, moves: readonly { at: number; move: Move }[]): Workload<Play> {
  return {
    init: () => ({
      state: { logs, term: FIRST_TERM, terms: {}, votes: {}, asked: {}, round: 0 },
      wake: moves.map(({ at }, nth) => ({ after: at, key: String(nth) })),
    }),
    onTime(play, key) {
      const sent = moves[Number(key)]?.move.sends(play) ?? [];
      return {
        state: play,
        requests: sent.map(({ from, message }) => ({
          node: from,
          after: 0,
          request: { to: 's1', message },
          optional: true,
        })),
      };
    },
    onOutput(play, peer, output) {
      const request = output as raft.RaftMessage; // a played server outputs what it receives
      play.term = Math.max(play.term, senderTerm(request));
      if (!request.type.endsWith('Reply'))
        entry(play.asked, peer, []).push({ request, term: reaches(play, peer, senderTerm(request)) });
      return { state: play };
    },
  };
}
