/**
 * Lab 04, the agents that a test plays against one judged agent. They obey Paxos, so whatever they send could occur in
 * a real run, but the draw decides who hears what.
 */

import { type Draw, type Mixture, type NodeId, type NodePlan, within } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

type Key = readonly (string | number)[];

/** Draws the agents of a world. The features of the run decide whether one kind is large, and which learners it has. */
export function companyWith(draw: Draw, has: Mixture, least?: Parameters<typeof paxos.company>[1]): paxos.Company {
  const many = has('many agents') ? draw.pick(['acceptors', 'proposers', 'learners'] as const, 'many') : undefined;
  const who = paxos.company(draw, least, many);
  return { ...who, distinguishedLearner: has('distinguished learner') && draw.chance('distinguished') < 0.6 };
}

/** The id of a played proposer. */
export const playedId = (proposer: NodeId): NodeId => `s${proposer.slice(1)}`;

/** The agents of a world, with the role that `roleOf` gives to each id. */
export const cast = (who: paxos.Company, roleOf: (id: NodeId) => string): NodePlan[] =>
  paxos.agents(who).map((node) => ({ ...node, role: roleOf(node.id) }));

export const majorityIn = (acceptors: readonly unknown[]): number => Math.floor(acceptors.length / 2) + 1;

/** In half of the runs there are so few values that proposals with different numbers share them. */
export const valuePool = (draw: Draw): string[] => paxos.valuesOf(draw, draw.pick([2, 3, 12, 40], 'values'));

/** Where a number gains a digit, or outgrows an integer or floating-point type. */
const thresholds = [
  ...[7, 8, 15, 16, 24, 31, 32].map((bits) => 2 ** bits),
  ...[1, 2, 3, 4, 5, 6, 9, 10].map((digits) => 10 ** digits),
].sort((a, b) => a - b);

/** A number at most `margin` below one of the next thresholds, or `n` if there is none. */
export function leap(draw: Draw, n: number, margin: number, ...key: Key): number {
  const ahead = [...thresholds, paxos.promises.numbers.to / 10].filter((it) => it - margin > n);
  if (ahead.length === 0) return n;
  const threshold = draw.pick(ahead.slice(0, 6), 'threshold', ...key);
  return draw.unusual('proposal number near', threshold, n + margin + 1) - draw.integer(1, margin, 'margin', ...key);
}

/** Increasing proposal numbers from all over the domain. */
export function ascending(draw: Draw, count: number): number[] {
  const leaps = draw.pick([0, 2, 8], 'leaps');
  const gapMax = draw.pick([1, 3, 12], 'step');
  let n = within(draw, { from: 1, to: 9 }, 'first number');
  const numbers = Array.from({ length: count }, (_, i) => {
    if (i > 0 && draw.chance('leaps', i) < leaps / count) n = leap(draw, n, 2 * gapMax, i);
    if (i > 0) n += draw.integer(1, gapMax, 'step', i);
    return n;
  });
  const shift =
    draw.chance('ends at the top') < 0.25 ? draw.unusual('last proposal number', paxos.promises.numbers.to, n) - n : 0;
  return numbers.map((it, i) => (i < count / 2 ? it : it + shift));
}

export interface PlayedAcceptor {
  readonly id: NodeId;
  /** Whether accepting n also counts as promising n. The handout allows both designs. */
  readonly raises: boolean;
  promised: number;
  accepted: paxos.Proposal | null;
}

export const playedAcceptors = (draw: Draw, ids: readonly NodeId[]): PlayedAcceptor[] =>
  ids.map((id, index) => ({ id, raises: draw.chance('raises', index) < 0.7, promised: 0, accepted: null }));

/** Phase 2(b), for a proposal that the acceptor has not promised to refuse. */
export function takes(acceptor: PlayedAcceptor, { n, value }: paxos.Proposal): void {
  if (acceptor.raises) acceptor.promised = n;
  if (n > (acceptor.accepted?.n ?? 0)) acceptor.accepted = { n, value };
}

interface Attempt extends paxos.Proposal {
  /** At most this many acceptors accept. */
  readonly votes: number;
  readonly isDivisive: boolean;
}

/**
 * A played proposer's whole attempt. It proposes its own value if no promise reports one. Returns undefined if no
 * majority can promise the number.
 */
export function attempt(draw: Draw, acceptors: PlayedAcceptor[], wanted: Attempt, ...key: Key) {
  const { n, votes, isDivisive } = wanted;
  const willing = acceptors.filter(({ promised }) => promised < n);
  if (willing.length < majorityIn(acceptors)) return undefined;
  const numberOf = ({ accepted }: PlayedAcceptor) => accepted?.n ?? 0;
  const asked = draw.shuffle(willing, 'asked', ...key);
  // Taking turns among the acceptors that know least keeps several values in play.
  if (isDivisive) asked.sort((a, b) => numberOf(a) - numberOf(b));
  const majority = asked.slice(0, majorityIn(acceptors));
  for (const acceptor of majority) acceptor.promised = n;
  const [highest] = majority.toSorted((a, b) => numberOf(b) - numberOf(a));
  const value = highest?.accepted?.value ?? wanted.value;
  const voters = (isDivisive ? asked : draw.shuffle(willing, 'voters', ...key)).slice(0, votes);
  for (const voter of voters) takes(voter, { n, value });
  return { value, voters: voters.map(({ id }) => id) };
}
