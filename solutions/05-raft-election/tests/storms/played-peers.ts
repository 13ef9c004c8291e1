/**
 * The test plays all peers of s1: as voters, followers, candidates and leaders. They are adversarial but legal. Each
 * has a fixed log and one vote per term, a played leader has a majority, and a reply answers a request that s1 has
 * really sent. Any message may be lost or arrive again at any later time, so dropping some leaves the rest legal.
 */

import type { Draw, NodeId, Workload, WorkloadReaction } from '#course';
import { repeated } from '#course';
import * as raft from '#lab/05-raft-election';

export interface Peer {
  readonly id: NodeId;
  readonly end: raft.LogEnd;
}

export interface Cast {
  readonly peers: readonly Peer[];
  readonly options: raft.ElectionOptions;
  /** The term in which all servers start. */
  readonly term: number;
  /** What `term` was before the shrinker replaced it. */
  readonly drawnTerm: number;
}

/** The key of the draws about a term. The elections go the same way, whatever the first term. */
const keyOf = (term: number, cast: Cast): string => String(term - cast.term + cast.drawnTerm);

/** A message to or from the peer at this index in `peers`. */
type Sent = { readonly index: number; readonly message: raft.RaftMessage };

export type Play = {
  /** How many messages the peers have sent or received. It is also the key of the next draws. */
  count: number;
  /** The newest term that s1 has revealed. */
  term: number;
  readonly terms: number[];
  /** The index of the peer for which s1 has voted, by term. */
  readonly votes: { [term: string]: number };
  readonly asked: Sent[];
  readonly sent: Sent[];
};

const S1 = -1;

/** Who votes for whom. A draw fixes this for every term in advance, so no order of messages can contradict it. */
function electionsOf(draw: Draw, setting: Cast) {
  const { peers } = setting;
  const endAt = (index: number) => peers[index]!.end; // every index comes from `peers`
  const indices = [...peers.keys()];
  const best = indices.reduce((one, other) => (raft.isUpToDate(endAt(one), endAt(other)) ? one : other));
  function voteOf(index: number, term: number): number {
    const key = keyOf(term, setting);
    const rival = draw.chance('best', key) < 0.5 ? best : draw.pick(indices, 'rival', key);
    const [forS1, forRival] = draw.pick(SHARES, 'shares', key);
    if (index === rival && forRival > 0) return rival;
    const choice = draw.chance('vote', key, index);
    if (choice < forS1) return S1;
    return choice < forS1 + forRival && raft.isUpToDate(endAt(rival), endAt(index)) ? rival : index;
  }
  /** Each peer's requests in this term: as a candidate, and as the leader if it has won. */
  function requestsIn(term: number, { votes, count }: Play): Sent[] {
    const cast = [...indices.map((index) => voteOf(index, term)), votes[term]];
    return indices.flatMap((index) => {
      if (cast[index] !== index || endAt(index).lastLogTerm >= term) return [];
      const asks: Sent = { index, message: { type: 'requestVote', term, ...endAt(index) } };
      const beats: Sent = { index, message: raft.heartbeat(term, count) };
      return cast.filter((it) => it === index).length >= raft.majorityOf(cast) ? [asks, beats, beats] : [asks];
    });
  }
  return { indices, endAt, voteOf, requestsIn };
}

/** The shares of the peers that vote for s1 and for its rival in one term. The others vote for themselves. */
const SHARES = [
  [1, 0],
  [0.7, 0],
  [0.6, 0.4],
  [0.3, 0.7],
  [0, 1],
] as const;

/** The term of a peer's request, relative to that of s1. */
const OFFSETS = [-300, -2, -1, -1, 0, 0, 0, 0, 0, 1, 1, 1, 1, 2, 3];
const JUMPS = [10, 256, 5000, 2 ** 32];

export function playedPeers(draw: Draw, cast: Cast): Workload<Play> {
  const { peers, options } = cast;
  const { electionTimeoutMin: min, electionTimeoutMax: max } = options;
  const { indices, endAt, voteOf, requestsIn } = electionsOf(draw, cast);
  // Each run has its own temper: from a steady stream of messages to long silences, and from few new terms to many.
  const haste = draw.pick([0.3, 0.6, 0.8, 0.95], 'haste');
  const ambition = draw.pick([0.2, 0.5, 0.8], 'ambition');
  const loyalty = draw.pick([0.1, 0.5], 'loyalty');
  /** Slow answers keep s1 a candidate for long enough that other messages find it in that role. */
  const slowness = min * draw.pick([0.05, 0.3, 0.8], 'slowness');

  /** What arrives after a request of s1. The peer may have moved to a newer term, or believe that a leader is alive. */
  function answer(play: Play, { index, message }: Sent): Sent | undefined {
    const happens = (chance: number, key: string) => draw.chance(key, play.count) < chance;
    const known = Math.max(play.terms[index] ?? 0, message.type === 'preVote' ? 0 : message.term);
    const term = happens((0.15 * ambition) / peers.length, 'moved on') ? Math.max(known, play.term) + 1 : known;
    play.terms[index] = term;
    if (message.type === 'requestVote') {
      const isFree = message.term === term && voteOf(index, term) === S1;
      return { index, message: raft.voteReply(term, isFree && raft.isUpToDate(message, endAt(index))) };
    }
    if (message.type === 'preVote') {
      const granted = message.term > term && raft.isUpToDate(message, endAt(index)) && !happens(loyalty, 'loyal');
      return { index, message: raft.preVoteReply(term, message.term, granted) };
    }
    if (message.type !== 'appendEntries') return undefined;
    // In some terms, few of a leader's heartbeats are answered. An old message may arrive instead.
    const key = keyOf(term, cast);
    const isDeaf = draw.chance('deaf', key, index) < draw.pick([0, 0, 0.5, 1], 'deafness', key);
    if (isDeaf) return happens(0.8, 'instead') ? play.sent.findLast((it) => it.index === index) : undefined;
    const { round } = message;
    return { index, message: { type: 'appendReply', term, success: message.term === term, round, matchIndex: 0 } };
  }

  function request(play: Play, offsets: readonly number[]): Sent | undefined {
    const { count } = play;
    const drawn = draw.pick(offsets, 'offset', count);
    const offset = draw.unusual('term increase of', drawn, Math.min(drawn, 10));
    const term = Math.max(1, play.term + offset);
    const index = draw.pick(indices, 'asker', count);
    if (options.preVote && draw.chance('sounds out', count) < 0.3 && endAt(index).lastLogTerm < term)
      return { index, message: { type: 'preVote', term, ...endAt(index) } };
    return anyOf(requestsIn(term, play), count);
  }

  const anyOf = (list: readonly Sent[], count: number) =>
    list.length === 0 ? undefined : draw.pick(list, 'which', count);

  /** A new request, an old message again, or a new answer to an old request of s1. */
  function move(play: Play): Sent | undefined {
    const { count } = play;
    if (draw.chance('new', count) < ambition)
      return request(play, draw.chance('jumps', count) < 0.04 ? JUMPS : OFFSETS);
    const recent = -draw.pick([peers.length, 4 * peers.length, count + 1], 'age', count);
    if (draw.chance('copy', count) < 0.6) return anyOf(play.sent.slice(recent), count);
    const asked = anyOf(play.asked.slice(recent), count);
    return asked && answer(play, asked);
  }

  function send(play: Play, sent: Sent, after: number) {
    const { index, message } = sent;
    play.count++;
    play.sent.push(sent);
    play.terms[index] = Math.max(play.terms[index] ?? 0, message.term - (message.type === 'preVote' ? 1 : 0));
    return { node: peers[index]!.id, after, request: { to: 's1', message }, optional: true };
  }

  /**
   * Sometimes a message is repeated for a few timeouts, as by a leader or an insistent candidate. Sometimes the network
   * keeps duplicating the last few messages.
   */
  function next(play: Play): WorkloadReaction<Play> {
    const nth = play.count++;
    const echoes = draw.chance('echoes', nth) < 0.06;
    const all = echoes ? play.sent.slice(-Math.min(peers.length, 4)) : [move(play) ?? []].flat();
    const times = echoes ? 8 : draw.pick([...repeated(1, { times: 10 }), 2, 8], 'times', nth);
    const gap = draw.between(echoes ? 0.6 : 0.1, 0.9, 'gap', nth) * min;
    const requests = all.flatMap((sent) => Array.from({ length: times }, (_, i) => send(play, sent, i * gap)));
    const isLong = draw.chance('silence', nth) < 0.04;
    const pause =
      draw.chance('hurries', nth) < haste
        ? draw.between(0.001, draw.pick([0.1, 0.9], 'hurry', nth), 'wait', nth) * min
        : draw.between(1, 1.3, 'wait', nth) * max * (isLong ? raft.SILENCE + 1 : 1);
    return { state: play, requests, wake: [{ after: (times - 1) * gap + pause, key: 'move' }] };
  }

  return {
    init: () => next({ count: 0, term: cast.term, terms: peers.map(() => cast.term), votes: {}, asked: [], sent: [] }),
    onTime(play, key) {
      if (key === 'move') return next(play);
      const sent = draw.chance('rival', ++play.count) < 0.5 ? request(play, [0]) : move(play);
      return { state: play, requests: sent ? [send(play, sent, 0)] : [] };
    },
    onOutput(play, node, output) {
      const asked = { index: peers.findIndex(({ id }) => id === node), message: output as raft.RaftMessage };
      const { index, message } = asked;
      play.count++;
      play.term = Math.max(play.term, message.term - (message.type === 'preVote' ? 1 : 0));
      if (message.type === 'voteReply' && message.granted) play.votes[message.term] ??= index;
      if (message.type.endsWith('Reply')) return { state: play };
      play.asked.push(asked);
      const reply = answer(play, asked);
      const soon = (key: string) => draw.chance(key, play.count) * slowness;
      const isMet = message.type !== 'appendEntries' && draw.chance('meets', play.count) < 0.7 / peers.length;
      const wake = isMet ? [{ after: soon('interrupts') / 2, key: 'interrupt' }] : [];
      return { state: play, requests: reply ? [send(play, reply, soon('answers'))] : [], wake };
    },
  };
}
