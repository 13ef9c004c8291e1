/**
 * Lab 04, the acceptors that a test plays against one proposer. Between its messages, played rivals make attempts of
 * their own. Until the network heals, most attempts get just enough promises, and too few acceptances.
 */

import { type Draw, entry, type NodeId, typed, type WorkloadReaction } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';
import { attempt, leap, majorityIn, type PlayedAcceptor, playedAcceptors, takes } from './played.ts';

const { workload } = typed<paxos.PaxosTypes>();

type Asked = Extract<paxos.PaxosMessage, { type: 'prepare' | 'accept' }>;

export interface Play {
  readonly acceptors: PlayedAcceptor[];
  /** By acceptor: what it has sent to the proposer. */
  readonly said: { [acceptor: NodeId]: paxos.PaxosMessage[] };
  /** By phase ("prepare 4"): the acceptors that its messages reach before healing. */
  readonly reaches: { [phase: string]: readonly NodeId[] };
  /** The proposer's numbers cannot be foreseen. If it picks one that a rival has used, its messages are lost. */
  readonly owners: { [n: number]: 'proposer' | 'rival' };
  /** The proposer's highest number. */
  highest: number;
  rivalAttempts: number;
  /** Counts the draws. */
  turn: number;
  isHealed: boolean;
  isChosen: boolean;
  /** Since healing: the messages that have arrived within the last Δ, and the attempts and requests in all. */
  recent: number;
  attempts: number;
  requests: number;
}

/**
 * How many acceptors accept a proposal before healing. Each kind of run shows other mistakes:
 *
 * - `none`: the proposer stays free to propose any value, so a reused number gets a second value.
 * - `divided`: each rival gets one acceptance and the proposer none, so promises keep reporting different values.
 * - `close`: most proposals fall one acceptance short, which tempts the proposer to miscount.
 */
export type Votes = 'none' | 'divided' | 'close';

interface Setting {
  readonly who: paxos.Company;
  readonly proposer: NodeId;
  readonly values: readonly string[];
  readonly healAt: number;
  readonly votes: Votes;
  /** A minority of the acceptors, which is down after healing. */
  readonly doomed: readonly NodeId[];
  /** How likely a rival is to make an attempt before each phase of the proposer. */
  readonly rivalry: number;
  /** A rival gets a value chosen just before healing, and nobody else hears of it. */
  readonly rivalFinishes: boolean;
  /** After healing, the application repeats these requests at this interval (ms) until a value is chosen. */
  readonly load: { readonly every: number; readonly requests: readonly paxos.ProposerRequest[] } | undefined;
}

type Requests = NonNullable<WorkloadReaction<Play>['requests']>;

const tell = (node: NodeId, to: NodeId, message: paxos.PaxosMessage) => ({
  node,
  after: 0,
  request: paxos.send(to, message),
});

export function playAcceptors(draw: Draw, setting: Setting) {
  const { who, proposer, values, healAt, votes, rivalry, load } = setting;
  const { acceptors: ids, proposers, learners } = who;
  const majority = majorityIn(ids);
  const rivals = proposers.filter((it) => it !== proposer);
  const audience = who.distinguishedLearner ? learners.slice(0, 1) : learners;
  const generosity = draw.pick([0, 0, 0.1, 0.4], 'generosity');
  const refusalRate = draw.pick([0, 0.5, 1], 'refusal rate');
  const leapRate = rivals.length === 0 ? 0 : draw.pick([0, 0.1, 0.25, 0.5], 'leap rate');
  // Only this acceptor promises distant numbers, because a proposer that ignores refusals would never catch up.
  const [farAhead] = setting.doomed;

  function votesFor(owner: 'proposer' | 'rival', turn: number): number {
    if (votes !== 'close') return votes === 'divided' && owner === 'rival' ? 1 : 0;
    if (draw.chance('generous', turn) < generosity) return draw.pick([majority, ids.length], 'votes', turn);
    return draw.pick([majority - 1, majority - 1, draw.integer(0, majority - 1, 'few', turn)], 'votes', turn);
  }

  function noteChoice(play: Play, n: number): void {
    play.isChosen ||= play.acceptors.filter(({ accepted }) => accepted?.n === n).length >= majority;
  }

  /** Its number is `rounds` rounds away from the proposer's highest, and has another remainder. */
  function rivalAttempt(play: Play, rounds: number, count: number): Requests {
    if (rivals.length === 0) return [];
    const turn = play.turn++;
    const n = play.highest + rounds * proposers.length + draw.integer(1, rivals.length, 'remainder', turn);
    if (n < 1 || n > paxos.promises.numbers.to || play.owners[n] !== undefined) return [];
    const value = values[play.rivalAttempts % values.length] ?? '';
    const done = attempt(draw, play.acceptors, { n, value, votes: count, isDivisive: votes === 'divided' }, turn);
    if (done === undefined) return [];
    play.owners[n] = 'rival';
    play.rivalAttempts += 1;
    noteChoice(play, n);
    const rival = draw.pick(rivals, 'rival', turn);
    return done.voters.map((voter) => tell(voter, rival, paxos.accepted(n, done.value)));
  }

  /** The first message of a phase has arrived. Decides whom the others reach, and what the rivals do first. */
  function begin(play: Play, { type, n }: Asked): Requests {
    const turn = play.turn++;
    const { length } = ids;
    const count =
      type === 'accept'
        ? votesFor('proposer', turn)
        : draw.pick([majority - 1, majority, majority, majority, length], 'reach', turn);
    play.reaches[`${type} ${n}`] = draw.shuffle(ids, 'reaches', turn).slice(0, count);
    play.highest = Math.max(play.highest, n);
    if (play.isHealed) {
      if (type === 'prepare') play.attempts += 1;
      return [];
    }
    for (const acceptor of play.acceptors)
      if (acceptor.id === farAhead && draw.chance('leaps', turn) < leapRate)
        acceptor.promised = Math.max(acceptor.promised, leap(draw, n, 3 * proposers.length, turn));
    // The rivals with lower numbers leave reports behind, and the one with a higher number pre-empts the proposer.
    return [-3, -2, -1, 0].flatMap((rounds) =>
      draw.chance('rival acts', turn, rounds) < (rounds < 0 ? rivalry : rivalry / 4)
        ? rivalAttempt(play, rounds, votesFor('rival', play.turn))
        : [],
    );
  }

  /** Any answer that the handout allows, or a late duplicate of an earlier one. */
  function answerOf(play: Play, acceptor: PlayedAcceptor, asked: Asked): paxos.PaxosMessage | undefined {
    const { id, promised, accepted } = acceptor;
    const { type, n } = asked;
    const turn = play.turn++;
    const said = entry(play.said, id, []);
    const isFar = id === farAhead && n < promised;
    if (!play.isHealed && !isFar && !play.reaches[`${type} ${n}`]?.includes(id))
      return said.at(-draw.pick([1, 1, 2, 3, draw.integer(1, 2 * said.length + 1, 'very late', turn)], 'late', turn));
    if (type === 'prepare' && n <= promised && draw.chance('old promise', turn) < 0.8) {
      const old = said.find((it) => it.type === 'promise' && it.n === n);
      if (old !== undefined) return old;
    }
    if (n < promised || (type === 'prepare' && n === promised && draw.chance('promises again', turn) < 0.5)) {
      const refuses = !play.isHealed && (isFar || draw.chance('refuses', turn) < refusalRate);
      return refuses ? { type: 'refused', n, promised } : undefined;
    }
    if (asked.type === 'prepare') {
      acceptor.promised = n;
      return { type: 'promise', n, accepted };
    }
    takes(acceptor, asked);
    noteChoice(play, n);
    return paxos.accepted(n, asked.value);
  }

  function received(play: Play, acceptor: PlayedAcceptor, asked: Asked): Requests {
    const { id } = acceptor;
    if (entry(play.owners, asked.n, 'proposer') === 'rival') return [];
    const first = play.reaches[`${asked.type} ${asked.n}`] === undefined ? begin(play, asked) : [];
    const answer = answerOf(play, acceptor, asked);
    if (answer === undefined) return first;
    entry(play.said, id, []).push(answer);
    const told = play.isHealed && answer.type === 'accepted' ? [proposer, ...audience] : [proposer];
    return [...first, ...told.map((to) => tell(id, to, answer))];
  }

  function loaded(play: Play): WorkloadReaction<Play> {
    if (load === undefined || play.isChosen) return { state: play };
    const request = draw.pick(load.requests, 'load', play.requests++);
    return {
      state: play,
      requests: [{ node: proposer, after: 0, request }],
      wake: [{ after: load.every, key: 'load' }],
    };
  }

  return workload<Play>({
    init: () => ({
      state: {
        acceptors: playedAcceptors(draw, ids),
        said: {},
        reaches: {},
        owners: {},
        highest: 0,
        turn: 0,
        rivalAttempts: 0,
        isHealed: false,
        isChosen: false,
        recent: 0,
        attempts: 0,
        requests: 0,
      },
      wake: [{ after: healAt, key: 'healed' }, ...(setting.rivalFinishes ? [{ after: healAt - 1, key: 'rival' }] : [])],
    }),
    onOutput(play, node, output) {
      const acceptor = play.acceptors.find(({ id }) => id === node);
      if (acceptor === undefined || output?.type !== 'received' || output.from !== proposer) return { state: play };
      const { message } = output;
      if (message.type !== 'prepare' && message.type !== 'accept') return { state: play };
      const requests = received(play, acceptor, message);
      if (!play.isHealed) return { state: play, requests };
      play.recent += 1;
      return { state: play, requests, wake: [{ after: who.delta, key: 'recent' }] };
    },
    onTime(play, key) {
      if (key === 'recent') return { state: { ...play, recent: play.recent - 1 } };
      if (key === 'rival') return { state: play, requests: rivalAttempt(play, 1, majority) };
      return loaded({ ...play, isHealed: true });
    },
  });
}
