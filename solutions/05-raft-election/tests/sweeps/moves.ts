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

export interface Setting {
  /** The term in which all servers start. */
  readonly term: number;
  /** The terms of the entries of p3, and of those of every other server. */
  readonly rivalLog: readonly number[];
  readonly log: readonly number[];
}

interface Play {
  readonly setting: Setting;
  /** The newest term that s1 has revealed. */
  term: number;
  readonly terms: { [peer: NodeId]: number };
  /** By term and peer: whom it has voted for. */
  readonly votes: { [term: number]: { [peer: NodeId]: NodeId } };
  readonly asked: { [peer: NodeId]: Asked[] };
  readonly sent: Sent[];
}

export interface Move {
  readonly name: string;
  readonly sends: (play: Play) => Sent[];
}

const logOf = ({ setting }: Play, peer: NodeId) => (peer === 'p3' ? setting.rivalLog : setting.log);

function reaches(play: Play, peer: NodeId, term: number): number {
  play.terms[peer] = Math.max(play.terms[peer] ?? play.setting.term, term);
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
    const hasWon = backs('p4') && (backs('p1') && backs('p2') ? true : (backs('p1') || backs('p2')) && backs('p3'));
    return hasWon ? [{ from: 'p4', message: raft.heartbeat(term, play.sent.length) }] : [];
  },
});

/** Yes if the peer is willing and Raft allows it. A heartbeat of its term cannot be refused. */
function replyTo(play: Play, peer: NodeId, { request, term }: Asked, isWilling: boolean): raft.RaftMessage {
  if (request.type === 'appendEntries')
    return { type: 'appendReply', term, success: request.term === term, round: request.round, matchIndex: 0 };
  if (request.type === 'preVote') {
    // For its own term, a server that has not voted may answer either way.
    const isFree = request.term > term || (request.term === term && play.votes[term]?.[peer] === undefined);
    return raft.preVoteReply(term, request.term, isWilling && isFree);
  }
  if (request.term !== term) return raft.voteReply(term, false);
  if (!isWilling) votesFor(play, peer, 'p4', term);
  return raft.voteReply(term, votesFor(play, peer, 's1', term));
}

interface Answer {
  /** Which of the requests that the peer has received: 0 is the first. Default: the latest. */
  readonly nth?: number;
  /** The peer has moved this many terms beyond the sender of the request. */
  readonly ahead?: number;
  readonly isWilling?: boolean;
}

export const answers = (name: string, peers: NodeId[], { nth = -1, ahead, isWilling = true }: Answer = {}): Move => ({
  name,
  sends: (play) =>
    peers.flatMap((from) => {
      const asked = play.asked[from]?.at(nth);
      if (asked === undefined) return [];
      const { request } = asked;
      const term = ahead === undefined ? asked.term : reaches(play, from, senderTerm(request) + ahead);
      return { from, message: replyTo(play, from, { request, term }, isWilling) };
    }),
});

export const copies: Move = { name: 'all earlier messages arrive again', sends: ({ sent }) => [...new Set(sent)] };

/** The term in a pre-vote has not started yet. */
const senderTerm = ({ type, term }: raft.RaftMessage): number => (type === 'preVote' ? term - 1 : term);

/** Makes each move at its time, in ms. */
export function playMoves(setting: Setting, moves: readonly { at: number; move: Move }[]): Workload<Play> {
  return {
    init: () => ({
      state: { setting, term: setting.term, terms: {}, votes: {}, asked: {}, sent: [] },
      wake: moves.map(({ at }, nth) => ({ after: at, key: String(nth) })),
    }),
    onTime(play, key) {
      const sent = moves[Number(key)]?.move.sends(play) ?? [];
      play.sent.push(...sent);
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
