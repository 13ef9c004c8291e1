/** Storms with one server among played peers, so that any legal message can reach it in any state. */
import {
  type Draw,
  drawFaults,
  type FaultProfile,
  type Mixture,
  type PlannedWorld,
  type Test,
  unscored,
  within,
} from '#course';
import * as raft from '#lab/05-raft-election';
import { type Play, playedPeers } from './played-peers.ts';

const { promises } = raft;

/** Small terms, and terms just below the points where a narrow integer overflows or a number gains a digit. */
const TERMS = [0, 0, 0, 0, 7, 97, 253, 997, 2 ** 16 - 3, 2 ** 31 - 3, 2 ** 32 - 3, promises.term.to];
const LENGTHS = [1, 2, 3, 9, 10, 99, 100, 256, 1025, promises.entries.to];
const ODD_IDS = ['constructor', '__proto__', '0', 'null', 'p', 'P6'];

/** The log of s1, whose last entries are from a later term than the others. */
function logOf(draw: Draw, term: number): number[] {
  const length = draw.reducible('entries', draw.pick(LENGTHS, 'length'), [3, 10]);
  const last = Math.max(
    1,
    draw.pick(
      [term, term, term - 1, 9, 10].filter((it) => it <= term),
      'last term',
    ),
  );
  const earlier = within(draw, { from: 0, to: length - 1 }, 'earlier');
  return Array.from({ length }, (_, position) => (position < earlier ? Math.ceil(last / 2) : last));
}

/** A log that differs from that of s1 by a little or by a lot, in its length, in its last term, or in both. */
function endNear(draw: Draw, { lastLogIndex: index, lastLogTerm: last }: raft.LogEnd, term: number, position: number) {
  const lengths = [index, index, index - 1, index + 1, draw.pick(LENGTHS, 'their length', position), 0];
  const lastLogIndex = Math.min(Math.max(0, draw.pick(lengths, 'differs', position)), promises.entries.to);
  const lastLogTerm = draw.pick([last, last, last, last - 1, last - 1, last + 1, 2, term], 'their term', position);
  return { lastLogIndex, lastLogTerm: lastLogIndex === 0 ? 0 : Math.min(Math.max(1, lastLogTerm), term) };
}

const faultProfile = (timeout: number, timeouts: number): FaultProfile => ({
  timeUnit: timeout,
  loss: { probability: [0, 0.2] },
  duplication: { probability: 0.1, maxDelay: { oneOf: [0.05, 2] } },
  reordering: { probability: [0, 0.3], maxDelay: { oneOf: [0.3, 3] } },
  crashes: { among: ['s1'], count: timeouts / 4, duration: { oneOf: [0.01, 0.1, 1] }, handlerWait: 1 },
  pauses: { among: ['s1'], count: timeouts / 10, duration: { oneOf: [0.3, 1, 10] } },
});

/** With `opensWithPreVotes`, every peer asks for a pre-vote at once, while the log of s1 may still end in its term. */
function amongPlayed(draw: Draw, has: Mixture, { hasOptions = false, opensWithPreVotes = false } = {}): PlannedWorld {
  const isLarge = draw.chance('large') < 0.2;
  const drawnSize = isLarge
    ? within(draw, { from: 8, to: promises.servers.to }, 'size')
    : draw.pick([2, 3, 3, 3, 4, 5, 5, 6, 7], 'size');
  const size = draw.reducible('servers', drawnSize, [2, 3, 4, 5]);
  const times = raft.timesOf(draw);
  // A random timeout hides a wrong reset of the timer.
  const fixed =
    draw.chance('fixed') < 0.6 && raft.timeout(Math.max(times.electionTimeoutMin, promises.timeoutMax.from));
  const checkQuorum = has('checkQuorum');
  const options = { ...times, ...fixed, checkQuorum, preVote: has('preVote') || (hasOptions && !checkQuorum) };
  const { electionTimeoutMin: min, electionTimeoutMax: max } = options;

  const drawnTerm = Math.max(draw.pick(TERMS, 'term'), has('logs') ? 2 : 0);
  // A log may end in term 9 or 10, which must stay in the past.
  const term = drawnTerm > 20 ? draw.unusual('first term', drawnTerm, has('logs') ? 20 : 3) : drawnTerm;
  const log = has('logs') && draw.chance('empty') > 0.1 ? logOf(draw, term) : [];
  const ids = draw.chance('odd ids') < 0.2 ? ODD_IDS : [];
  const peers = Array.from({ length: size - 1 }, (_, position) => ({
    id: draw.unusual('server name', ids[position] ?? `p${position + 1}`, `p${position + 1}`),
    end: log.length === 0 ? raft.endOf([]) : endNear(draw, raft.endOf(log), term, position),
  }));
  // The shrinker keeps the nodes that options name. A smaller cluster would have other majorities.
  const named = { peers: ['s1', ...peers.map(({ id }) => id)] };
  const nodes = peers.map(({ id }) => ({ id, role: 'played', options: named }));
  const own = raft.server('s1', { ...options, term, log });
  const position = draw.integer(0, size - 1, 'place');

  // A few runs are long, for whatever a server accumulates.
  const length = draw.chance('long') < 0.03 ? 8 : 1;
  const until = 80 * length * max;
  const { faults, filters } = drawFaults(draw, faultProfile(max, 80), { nodes: ['s1'], before: until });
  const messages = length * (215 + 5 * size);
  const preVotes = peers.map(({ id, end }) => ({
    at: 1,
    node: id,
    request: { to: 's1', message: { type: 'preVote', term: term + 1, ...end } },
  }));
  return {
    plan: {
      nodes: [...nodes.slice(0, position), own, ...nodes.slice(position)],
      network: { delay: [min / 100, min / 20], filters },
      faults,
      ...(opensWithPreVotes && { requests: preVotes }),
      until,
      endsWhen: { holds: (_, play) => (play as Play).count >= messages, for: 0 },
    },
    workload: playedPeers(draw, { peers, options, term, drawnTerm }),
  };
}

/** Played servers elect no leader for good. */
export const inAnyRun = raft.earlierParts.filter((rule) => rule !== raft.leaderInTheEnd);
export const optionRules = [raft.preVoteAnswered, raft.preVoteFirst, raft.leaderStickiness, unscored(raft.checkQuorum)];
const title = 'the test plays the voters, followers, rivals and leaders of one server';

export const playedStorms: readonly Test[] = [
  raft.partA.storm({ id: 'played-votes', title, properties: raft.voteRules, seeds: 76, world: amongPlayed }),
  raft.partB.storm({
    id: 'played-timers',
    title: `${title}, and checks its timers too`,
    properties: inAnyRun.filter((rule) => !raft.logRules.includes(rule)),
    seeds: 61,
    world: amongPlayed,
  }),
  raft.partC.storm({
    id: 'played-logs',
    title: `${title}, with logs of any length`,
    properties: inAnyRun,
    features: ['logs'],
    seeds: 76,
    world: (draw) => amongPlayed(draw, (feature) => feature === 'logs'),
  }),
  raft.partD.storm({
    id: 'played-options',
    title: `${title}, with preVote, checkQuorum or both`,
    properties: [...optionRules, ...inAnyRun],
    features: ['preVote', 'checkQuorum', 'logs'],
    seeds: 91,
    world: (draw, has) => amongPlayed(draw, has, { hasOptions: true }),
  }),
  raft.partD.storm({
    id: 'played-pre-votes',
    title: `${title}, and they begin by asking for pre-votes`,
    properties: [raft.preVoteAnswered, raft.preVoteFirst],
    features: ['preVote', 'logs'],
    seeds: 30,
    world: (draw) => amongPlayed(draw, (feature) => feature !== 'checkQuorum', { opensWithPreVotes: true }),
  }),
];
