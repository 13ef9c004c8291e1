/** Clusters of servers, and the faults that they suffer. */
import {
  type Draw,
  drawFaults,
  type FaultProfile,
  filters,
  listOf,
  type MessageFilter,
  maybe,
  type NodeId,
  type NodePlan,
  type PlannedWorld,
  pickSize,
  textsOf,
  typed,
  type WorldPlan,
  within,
} from '#course';
import type { ElectionOptions, Entry } from '../../messages.ts';
import { isJudged, majorityOf, type RaftTypes } from '../protocol.ts';
import { DRIFT } from '../rules/handlers.ts';
import { isSettled, TIMEOUTS_MAX } from '../rules/leaders.ts';
import { promises } from './domain.ts';

export interface Setup extends Partial<ElectionOptions> {
  /** What the server has stored before its first boot: its term, and the terms of its entries. */
  readonly term?: number;
  readonly log?: readonly number[];
}

/** The timings from §9.3. */
const usual: ElectionOptions = {
  electionTimeoutMin: 150,
  electionTimeoutMax: 300,
  heartbeatInterval: 75,
  preVote: false,
  checkQuorum: false,
};

export function server(id: NodeId, { term = 0, log = [], ...options }: Setup = {}): NodePlan {
  const plan = { id, role: isJudged(id) ? 'server' : 'played', options: { ...usual, ...options } };
  if (term === 0) return plan;
  const entries = log.map((term): Entry => ({ term, command: { type: 'noop' } }));
  const keys = [['hardState', { currentTerm: term, votedFor: null }]] as const;
  return { ...plan, storage: { keys, logs: log.length === 0 ? [] : [['log', 1, entries]] } };
}

/** s1, s2, …, each with its own setup. */
export const cluster = (...setups: readonly Setup[]): NodePlan[] => setups.map((it, i) => server(`s${i + 1}`, it));

/** A timeout without randomness, so that a script knows who times out when. */
export const timeout = (ms: number): Setup => ({ electionTimeoutMin: ms, electionTimeoutMax: ms });

/** `Protocol.fixedRandomness` */
export function fixedTimeouts(nodes: readonly NodePlan[]): string | undefined {
  const fixed = nodes.filter(({ options }) => {
    const { electionTimeoutMin, electionTimeoutMax } = Object(options);
    return electionTimeoutMin !== undefined && electionTimeoutMin === electionTimeoutMax;
  });
  if (fixed.length === 0) return undefined;
  const whose = listOf(fixed.map(({ id }) => id));
  return `At ${whose}, the election timeout is not random: its minimum and maximum are equal.`;
}

/** Timeouts whose range is much wider than the margin of the rules. */
export const wideRange = { electionTimeoutMin: 600, electionTimeoutMax: 1200, heartbeatInterval: 20 };

/** The message delay in scripts, in ms. */
export const DELAY = 2;

/** A world for a script, which lasts `until` ms. Nothing goes wrong unless the script or `more` says so. */
export const calm = (nodes: readonly NodePlan[], until: number, more: Partial<WorldPlan> = {}): PlannedWorld => ({
  plan: { nodes, network: { delay: DELAY }, until, ...more },
});

/** s1 in a cluster of this size, with scripted peers. It times out after 200 ms, unless `setup` says otherwise. */
export function amongScripted(size: number, until: number, setup: Setup = {}): PlannedWorld {
  const scripted = Array.from({ length: size - 1 }, (_, i) => server(`p${i + 1}`));
  return calm([server('s1', { ...timeout(200), ...setup }), ...scripted], until);
}

interface Rough extends Partial<Pick<ElectionOptions, 'preVote' | 'checkQuorum'>> {
  /** How long the faults last, in multiples of the longest timeout. */
  readonly timeouts: number;
  /** Whether the servers start with different logs. By default, the logs are empty. */
  readonly logs?: boolean;
  /** Whether the run continues after the faults, until a leader has lasted for ten heartbeats. */
  readonly heals: boolean;
  /** The cluster sizes to draw from. Default: 1 to 7. */
  readonly sizes?: readonly number[] | undefined;
  /** The positions of the reference servers r1, r2, …. Default: none. */
  readonly ours?: readonly number[] | undefined;
}

/** The times of one run of a storm. */
export function timesOf(draw: Draw) {
  const min = 60 * within(draw, { from: 1, to: promises.timeoutMin.to / 60 }, 'timeout');
  const heartbeatInterval = Math.max(promises.heartbeat.from, min / draw.pick([2, 2, 3, 3, 5], 'heartbeats'));
  return { electionTimeoutMin: min, electionTimeoutMax: min * draw.pick([1.5, 2], 'range'), heartbeatInterval };
}

/** A world for storms: each run has its own cluster, times, and mixture of faults. */
export function rough(draw: Draw, { timeouts, logs = false, heals, sizes, ours, ...switches }: Rough): PlannedWorld {
  const size = pickSize(draw, sizes ?? [1, 2, 3, 3, 3, 4, 4, 4, 5, 5, 5, 6, 7], 'servers');
  const numbered = (index: number) => `${index + 1}`;
  const names = draw.chance('odd ids') < 0.1 ? textsOf(draw, promises.ids, size, numbered) : undefined;
  const ids = Array.from(
    { length: size },
    (_, index) => `${ours?.includes(index) ? 'r' : 's'}${names?.[index] ?? numbered(index)}`,
  );
  const options = { ...timesOf(draw), ...switches };
  const { electionTimeoutMin: min, electionTimeoutMax: max, heartbeatInterval } = options;
  const stored = storedBy(draw, size, logs);
  const nodes = ids.map((id, index) => ({
    ...server(id, { ...options, ...stored[index] }),
    clock: { offset: draw.integer(0, 5000, 'offset', index), rate: 1 + DRIFT * draw.integer(-1, 1, 'rate', index) },
  }));
  const span = timeouts * max;
  const drawn = drawFaults(draw, faultProfile(size, max), { nodes: ids, before: span });
  const network = { delay: [min / 100, min / 20], filters: [...weakLeaders(draw), ...drawn.filters] } as const;
  const plan = { nodes, network, faults: drawn.faults, until: span };
  if (!heals) return { plan };
  const up = draw.chance('all return') < 0.5 ? ids : some(draw, ids, majorityOf(ids), 'up');
  const endsWhen = typed<RaftTypes>().endsWhen({ holds: isSettled, for: 10 * heartbeatInterval });
  return { plan: { ...plan, healAt: span, up, endsWhen, until: span + TIMEOUTS_MAX * max } };
}

/**
 * Logs that Raft can leave behind: each leader truncated an earlier leader's log and appended entries, and each server
 * has a prefix of one such log.
 */
function storedBy(draw: Draw, size: number, hasLogs: boolean): Setup[] {
  const drawn = draw.pick([hasLogs ? 4 : 0, hasLogs ? 11 : 0, 8, promises.term.to - 2], 'term');
  const least = drawn > 11 ? draw.unusual('first term', drawn, 4) : drawn;
  const spread = draw.pick([0, 0, 2], 'terms differ');
  const leaders: number[][] = [[]];
  for (let term = least - 3; hasLogs && term <= least; term++) {
    const key = term - least + drawn; // the same logs, whatever the first term
    const earlier = draw.pick(leaders, 'follows', key);
    const kept = earlier.slice(0, within(draw, { from: 0, to: earlier.length }, 'keeps', key));
    const added = Array.from({ length: draw.integer(1, 7, 'adds', key) }, () => term);
    leaders.push([...kept, ...added].slice(0, promises.entries.to));
  }
  return Array.from({ length: size }, (_, index) => {
    const log = draw.pick(leaders, 'log', index);
    const length = Math.max(0, log.length - draw.pick([0, 0, 1, 3], 'lags', index));
    return { term: least + draw.integer(0, spread, 'ahead', index), log: log.slice(0, length) };
  });
}

/** Durations are in election timeouts, so late messages and duplicates arrive up to two elections later. */
const faultProfile = (servers: number, timeout: number): FaultProfile => ({
  timeUnit: timeout,
  loss: { probability: [0, 0.2] },
  duplication: { probability: 0.3, maxDelay: { oneOf: [0.05, 2] } },
  reordering: { probability: [0.1, 0.7], maxDelay: { oneOf: [0.5, 2] } },
  crashes: { count: servers, duration: { oneOf: [0.01, 0.1, 1] }, insideHandler: 0.7, handlerWait: 1 },
  pauses: { count: 1, duration: [0.5, 3] },
  partitions: { count: 2, duration: [1, 4], oneWay: 0.4, partial: true },
});

/** Lost heartbeats keep the elections coming. */
const weakLeaders = (draw: Draw): readonly MessageFilter[] =>
  maybe(draw, 'weak leaders', [filters.drop({ type: 'appendEntries', chance: draw.between(0.5, 0.95, 'weak') })]);

function some(draw: Draw, ids: readonly NodeId[], count: number, key: string): NodeId[] {
  const first = draw.integer(0, ids.length - 1, 'first', key);
  return [...ids.slice(first), ...ids.slice(0, first)].slice(0, count);
}
