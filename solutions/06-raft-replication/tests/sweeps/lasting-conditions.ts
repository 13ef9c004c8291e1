/** Sweeps in which s1 stays leader while one condition lasts. No client retries, so a dropped request shows. */
import { type Condition, conditions, endsOf, type PlannedWorld, type Test, times } from '#course';
import * as raft from '#lab/06-raft-replication';
import { commandFrom, firstCommand, type Load, readFrom, requestKinds, smallCluster, wonAt } from './small-cluster.ts';

const { cut, down, silent, slow } = conditions;

/** The election timeout of s1 in the sweeps that vary the heartbeat interval, in ms. */
const TIMEOUT = 800;

const batchSizes = endsOf(raft.promises.maxEntries);
const compactions = endsOf(raft.promises.compactAfter);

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
  cut({ to: 's2' }),
  cut({ from: 's2' }),
  silent('s2', 'late'),
  slow('s2', 0.7 * raft.INTERVAL),
];

/** In ms. The longer one is just too short for s2 to time out. */
const durations = [0.5 * raft.INTERVAL, 9 * raft.INTERVAL];

const from = (start: number, requests: readonly raft.ClientRequest[]) =>
  requests.map((request, i) => ({ at: start + i, node: 's1', request }));

interface Outage {
  readonly setups: readonly raft.Setup[];
  readonly requests: readonly raft.ClientRequest[];
  readonly condition: Condition;
  readonly duration: number;
  /** The commands that follow the outage. Default: none, since one may rescue a follower that s1 has given up on. */
  readonly later?: readonly raft.ClientRequest[];
}

/** If there is a third server, it fails for good when the outage ends, so that s1 needs s2 again. */
function outage({ setups, requests, condition, duration, later = [] }: Outage): PlannedWorld {
  const healAt = START + duration;
  return smallCluster({
    nodes: raft.servers(setups),
    requests: [firstCommand(WON), ...from(START + 1, requests)],
    parts: [condition.during(START, healAt)],
    healAt,
    up: ['s1', 's2'],
    closing: [...later, readFrom('last')],
    retries: false,
  });
}

/** Every command writes a key of its own. */
const puts = (count: number, name: string) =>
  times(count, (i) => raft.put(`${name}${i + 1}`, 1, 'a', `${name}${i + 1}`));

/** A snapshot may leave out the key that the first of these empties. */
const emptying = [raft.put('ann', 1, ''), ...puts(2, 'w')];

const extremes = [
  { name: 'a minute with one command', duration: 60_000, requests: puts(1, 'w') },
  { name: '300 commands', duration: 4 * raft.INTERVAL, requests: puts(300, 'w') },
];

/** s2 misses more entries than s1 may retain. Copies of its snapshot arrive after it has committed `later` more. */
function copiedSnapshot(compactAfter: number, later: number): PlannedWorld {
  const returns = START + raft.MOMENT;
  const repaired = returns + 2 * raft.INTERVAL;
  const copied = repaired + 2 * raft.INTERVAL;
  const copy = { kind: 'duplicate', copies: 1, spread: 0, notBefore: copied } as const;
  return smallCluster({
    nodes: raft.servers(times(3, () => ({ compactAfter }))),
    requests: [
      firstCommand(WON),
      ...from(START + 1, puts(2 * compactAfter + 1, 'w')),
      ...from(repaired, puts(later, 'z')),
    ],
    parts: [down('s2').during(START, returns), { filters: [{ type: 'installSnapshot', then: copy }] }],
    healAt: copied + raft.MOMENT,
    up: ['s1', 's2'],
    retries: false,
  });
}

// ── The load never rests ────────────────────────────────────────────────────────────────────────────────────────────

interface Busy {
  readonly servers: number;
  readonly load: Omit<Load, 'every'>;
  readonly 'requests per interval': number;
  readonly heartbeatInterval: number;
  readonly maxEntries: number;
}

/** The latecomer's command finds s1 idle, and the load goes on until it is answered. */
function busy({ servers, load, 'requests per interval': rate, ...options }: Busy): PlannedWorld {
  const { heartbeatInterval: interval } = options;
  // The deadlines in heartbeat intervals are for this round trip.
  const delay = interval / 50;
  const won = wonAt(TIMEOUT, interval, delay);
  const request = commandFrom(raft.LATECOMER);
  // In most designs that is just after a heartbeat, so the next one comes too late to rescue the command.
  const askedAt = won + 3.1 * interval;
  return smallCluster({
    nodes: raft.servers([{ ...options, ...raft.timeout(TIMEOUT) }, ...times(servers - 1, () => options)]),
    requests: [firstCommand(won), { at: askedAt, node: 's1', request }],
    delay,
    healAt: won,
    closing: [commandFrom('ann'), readFrom('last')],
    retries: false,
    load: { ...load, every: interval / rate },
  });
}

// ── The network is slow for good ────────────────────────────────────────────────────────────────────────────────────

/** The longest delay of a healthy network, in ms. */
const SLOW = TIMEOUT / 20;

const loads: readonly (Load | null)[] = [
  null,
  { name: 'steady commands', every: 0.9 * SLOW, requestFrom: commandFrom },
  { name: 'steady reads', every: 0.9 * SLOW, requestFrom: readFrom },
];

const firstRequests = [
  { name: 'a new command with a large seq', request: raft.append('ann', raft.LARGE.counter + 1, 'a') },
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
    dimensions: {
      servers: [2, 3],
      requests: bursts,
      condition: outages,
      'duration in ms': durations,
      maxEntries: batchSizes,
    },
    skips: (it) => it.requests !== mixture && (it.maxEntries === 1 || it['duration in ms'] < raft.INTERVAL),
    world: (it) =>
      outage({
        ...it,
        duration: it['duration in ms'],
        requests: it.requests.requests,
        setups: times(it.servers, () => ({ maxEntries: it.maxEntries })),
      }),
  }),

  raft.partC.sweep({
    id: 'long-outage-sweep',
    title: 'a follower is away for a long time or for many commands, and then a client retries an early command',
    properties: raft.stormRules.loadC,
    dimensions: { condition: [down('s2'), cut({ from: 's2' })], 'length of the outage': extremes },
    world: ({ condition, 'length of the outage': extreme }) =>
      outage({ ...extreme, condition, setups: [{}, {}, {}], later: [commandFrom('first')] }),
  }),

  raft.partD.sweep({
    id: 'snapshot-outage-sweep',
    title: 'a follower is away or slow, and it and its leader each take snapshots often or rarely',
    properties: raft.stormRules.leaderD,
    dimensions: { condition: outages, 'compactAfter of s1': compactions, 'compactAfter of s2': compactions },
    world({ condition, 'compactAfter of s1': ofLeader, 'compactAfter of s2': ofFollower }) {
      const setups = [ofLeader, ofFollower, ofLeader].map((compactAfter) => ({ compactAfter }));
      return outage({ setups, condition, requests: emptying, duration: 3 * raft.INTERVAL, later: puts(1, 'z') });
    },
  }),

  raft.partD.sweep({
    id: 'snapshot-copy-sweep',
    title: 'a follower catches up from a snapshot, and later a copy of that snapshot arrives',
    properties: raft.stormRules.leaderD,
    dimensions: { compactAfter: [2, 3, 4], 'commands in between': [0, 1, 2, 3] },
    world: (it) => copiedSnapshot(it.compactAfter, it['commands in between']),
  }),

  raft.partC.sweep({
    id: 'load-sweep',
    title: 'a command reaches an idle leader, and other requests keep arriving until it is answered',
    properties: raft.stormRules.loadC,
    dimensions: {
      servers: [1, 2],
      load: requestKinds,
      'requests per interval': [10, 700],
      heartbeatInterval: [20, 100],
      maxEntries: batchSizes,
    },
    world: busy,
  }),

  raft.partC.sweep({
    id: 'slow-network-sweep',
    title: 'a new leader repairs a log over the slowest healthy network, while other requests may keep arriving',
    // Costs are measured with short round trips.
    properties: raft.stormRules.leaderC.filter(({ id }) => id !== raft.commitLatency.id),
    dimensions: { request: firstRequests, load: loads, heartbeatInterval: [20, 90], maxEntries: batchSizes },
    world: slowNetwork,
  }),
];
