/** Sweeps in which s1 stays leader while one condition lasts. No client retries, so a dropped request shows. */
import { type Condition, conditions, endsOf, type PlannedWorld, type Test, times } from '#course';
import * as raft from '#lab/06-raft-replication';
import { commandFrom, firstCommand, type Load, readFrom, START, smallCluster, wonAt } from './small-cluster.ts';

const { cut, down, paused, silent, slow } = conditions;

/** Requests that arrive 1 ms apart. */
interface Burst {
  readonly name: string;
  readonly requests: readonly raft.ClientRequest[];
}

const command: Burst = { name: 'a command', requests: [commandFrom('ann')] };
const read: Burst = { name: 'a read', requests: [readFrom('ann')] };
const mixture: Burst = {
  name: 'three commands, each followed by a read',
  requests: times(3, (i) => [commandFrom(`w${i + 1}`), readFrom(`r${i + 1}`)]).flat(),
};

const from = (start: number, { requests }: Burst) =>
  requests.map((request, i) => ({ at: start + i, node: 's1', request }));

// ── A follower is away for a while ──────────────────────────────────────────────────────────────────────────────────

const outages: readonly Condition[] = [
  down('s3'),
  paused('s3'),
  cut({ to: 's3' }),
  cut({ from: 's3' }),
  cut({ from: 's3' }, 'late'),
  silent('s3', 'late'),
  slow('s3', 0.7 * raft.INTERVAL),
];

/** In ms. The longest is just too short for s3 to time out. */
const durations = [0.5 * raft.INTERVAL, 9 * raft.INTERVAL];

interface Outage {
  readonly requests: Burst;
  readonly condition: Condition;
  readonly duration: number;
  /** When s2 fails for good, so that s1 needs s3. */
  readonly 's2 fails': 'at the start' | 'at the end';
}

function outage({ requests, condition, duration, 's2 fails': fails }: Outage, setup: raft.Setup): PlannedWorld {
  const healAt = START + duration;
  return smallCluster({
    nodes: raft.servers([setup, setup, setup]),
    requests: [firstCommand(), ...from(START + 1, requests)],
    parts: [
      condition.during(START, healAt),
      { faults: fails === 'at the start' ? [{ kind: 'crash', node: 's2', at: START }] : [] },
    ],
    healAt,
    up: ['s1', 's3'],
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

interface SlowNetwork {
  readonly requests: Burst;
  readonly load: Load | null;
  readonly heartbeatInterval: number;
}

/** s2 starts with a conflicting log, so its repair takes several round trips. */
function slowNetwork({ requests, load, heartbeatInterval }: SlowNetwork, setup: raft.Setup): PlannedWorld {
  const shared = { term: 3, heartbeatInterval, ...setup };
  const start = wonAt(TIMEOUT, heartbeatInterval, SLOW);
  const asked = from(start + 6 * SLOW, requests);
  return smallCluster({
    nodes: raft.servers([
      { ...shared, ...raft.timeout(TIMEOUT), log: [1, 3] },
      { ...shared, ...raft.timeout(1200), log: [1, 2, 2] },
    ]),
    requests: [firstCommand(start), ...asked],
    delay: SLOW,
    healAt: start + 7 * SLOW,
    retries: false,
    load,
  });
}

const batchSizes = endsOf(raft.promises.maxEntries);

export const conditionSweeps: readonly Test[] = [
  raft.partC.sweep({
    id: 'outage-sweep',
    title: 'requests arrive while one follower is away or slow, and the other follower fails for good',
    properties: raft.stormRules.leaderC,
    dimensions: {
      requests: [command, read, mixture],
      condition: outages,
      duration: durations,
      's2 fails': ['at the start', 'at the end'],
      maxEntries: batchSizes,
    },
    skips: ({ requests, maxEntries }) => requests !== mixture && maxEntries === 1,
    world: (it) => outage(it, { maxEntries: it.maxEntries }),
  }),

  raft.partD.sweep({
    id: 'snapshot-outage-sweep',
    title: 'a leader compacts its log while one follower is away or slow, and then the other follower fails for good',
    properties: raft.stormRules.leaderD,
    dimensions: { condition: outages, duration: durations, compactAfter: [1, 2, 3] },
    world: (it) => outage({ ...it, requests: mixture, 's2 fails': 'at the end' }, { compactAfter: it.compactAfter }),
  }),

  raft.partC.sweep({
    id: 'slow-network-sweep',
    title: 'every message takes as long as a healthy network allows, and other requests may keep arriving',
    // Costs are measured with short round trips.
    properties: raft.stormRules.leaderC.filter(({ id }) => id !== raft.commitLatency.id),
    dimensions: { requests: [command, read], load: loads, heartbeatInterval: [30, 90], maxEntries: batchSizes },
    world: (it) => slowNetwork(it, { maxEntries: it.maxEntries }),
  }),
];
