/** Sweeps in which s1 stays leader while one condition lasts. No client retries, so a dropped request shows. */
import { type Condition, conditions, endsOf, type PlannedWorld, type Test, times } from '#course';
import * as raft from '#lab/06-raft-replication';
import { commandFrom, firstCommand, type Load, readFrom, smallCluster } from './small-cluster.ts';

const { cut, down, paused, silent, slow } = conditions;

/** When even a slow s1 has won, in ms. It may count ticks, and may defer its vote requests. */
const wonAt = (timeout: number, interval: number, delay: number): number => timeout + 1.5 * interval + 3 * delay;

const maxEntries = endsOf(raft.promises.maxEntries);

// ── A follower is away for a while ──────────────────────────────────────────────────────────────────────────────────

const WON = wonAt(200, raft.INTERVAL, raft.DELAY);
/** By this time s1 has usually announced its first commit, in ms. */
const START = WON + 0.75 * raft.INTERVAL;

/** Requests that arrive 1 ms apart. */
interface Burst {
  readonly name: string;
  readonly requests: readonly raft.ClientRequest[];
}

const mixture: Burst = {
  name: 'three commands, each followed by a read',
  requests: times(3, (i) => [commandFrom(`w${i + 1}`), readFrom(`r${i + 1}`)]).flat(),
};

const bursts: readonly Burst[] = [
  { name: 'none', requests: [] },
  { name: 'a command', requests: [commandFrom('ann')] },
  { name: 'a read', requests: [readFrom('ann')] },
  mixture,
];

const outages: readonly Condition[] = [
  down('s2'),
  paused('s2'),
  cut({ to: 's2' }),
  cut({ from: 's2' }),
  silent('s2', 'late'),
  slow('s2', 0.7 * raft.INTERVAL),
];

/** In ms. The longer one is just too short for s2 to time out. */
const durations = [0.5 * raft.INTERVAL, 9 * raft.INTERVAL];

interface Outage {
  readonly servers: number;
  readonly requests: Burst;
  readonly condition: Condition;
  readonly duration: number;
}

/** If there is a third server, it fails for good when the outage ends, so that s1 needs s2 again. */
function outage({ servers, requests: { requests }, condition, duration }: Outage, setup: raft.Setup): PlannedWorld {
  const healAt = START + duration;
  return smallCluster({
    nodes: raft.servers(times(servers, () => setup)),
    requests: [firstCommand(WON), ...requests.map((request, i) => ({ at: START + 1 + i, node: 's1', request }))],
    parts: [condition.during(START, healAt)],
    healAt,
    up: ['s1', 's2'],
    // Another command would rescue a follower that the leader has stopped repairing.
    closing: [readFrom('last')],
    retries: false,
  });
}

// ── The network is slow for good ────────────────────────────────────────────────────────────────────────────────────

const TIMEOUT = 800;
/** The longest delay of a healthy network, in ms. */
const SLOW = TIMEOUT / 20;

const loads: readonly (Load | null)[] = [
  null,
  { name: 'steady commands', every: 0.9 * SLOW, requestFrom: commandFrom },
  { name: 'steady reads', every: 0.9 * SLOW, requestFrom: readFrom },
];

const firstRequests = [
  { name: 'a new command', request: commandFrom('ann') },
  { name: 'a retry of the last command in the log', request: raft.append('old', 3, '3', 'k') },
];

interface SlowNetwork {
  readonly request: { readonly request: raft.ClientRequest };
  readonly load: Load | null;
  readonly heartbeatInterval: number;
  readonly maxEntries: number;
}

/** s2 starts with a conflicting log, so the request arrives several round trips before s1 can commit anything. */
function slowNetwork({ request: { request }, load, ...options }: SlowNetwork): PlannedWorld {
  const at = wonAt(TIMEOUT, options.heartbeatInterval, SLOW);
  return smallCluster({
    nodes: raft.servers([
      { ...options, term: 3, log: [1, 3, 3], ...raft.timeout(TIMEOUT) },
      { ...options, term: 3, log: [1, 2] },
    ]),
    requests: [{ at, node: 's1', request }],
    delay: SLOW,
    healAt: at + SLOW,
    retries: false,
    load,
  });
}

export const conditionSweeps: readonly Test[] = [
  raft.partC.sweep({
    id: 'outage-sweep',
    title: 'requests arrive while a follower is away or slow, and afterwards the leader needs that follower',
    properties: [...raft.stormRules.leaderC, raft.fullMajorityCommits, raft.fullMajorityReads],
    dimensions: { servers: [2, 3], requests: bursts, condition: outages, duration: durations, maxEntries },
    skips: (it) => it.requests !== mixture && it.maxEntries === 1,
    world: (it) => outage(it, { maxEntries: it.maxEntries }),
  }),

  raft.partD.sweep({
    id: 'snapshot-outage-sweep',
    title: 'a leader compacts its log while a follower is away or slow, and afterwards it needs that follower',
    properties: raft.stormRules.leaderD,
    dimensions: { condition: outages, duration: durations, compactAfter: [1, 2] },
    world: (it) => outage({ ...it, servers: 3, requests: mixture }, { compactAfter: it.compactAfter }),
  }),

  raft.partC.sweep({
    id: 'slow-network-sweep',
    title: 'a new leader repairs a log over the slowest healthy network, while other requests may keep arriving',
    // Costs are measured with short round trips.
    properties: raft.stormRules.leaderC.filter(({ id }) => id !== raft.commitLatency.id),
    dimensions: { request: firstRequests, load: loads, heartbeatInterval: [20, 90], maxEntries },
    world: slowNetwork,
  }),
];
