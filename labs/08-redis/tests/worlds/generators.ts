/** The worlds of the storms in which every node is the student's. A `length` is in periods. */
import type {
  Draw,
  Fault,
  MessageFilter,
  NodeId,
  NodePlan,
  PlannedWorld,
  Player,
  RequestPlan,
  Strategy,
  WorldPlan,
} from '#course';
import { drawFaults, type FaultProfile, filters, pickSize, played, times, typed, within } from '#course';
import type { Position, Received, Reply } from '../../messages.ts';
import type { RedisTypes } from '../protocol.ts';
import {
  epochShared,
  type Lack,
  masterMissing,
  ownerMissing,
  replicaBehind,
  type Statuses,
} from '../rules/convergence.ts';
import { promises } from './domain.ts';
import * as redis from './nodes.ts';

export const networkOf = (period: number, filters: readonly MessageFilter[]) =>
  ({ delay: [period / 200, period / 25], filters }) as const;

/** The options of each role, in ms. */
export function drawOptions(draw: Draw) {
  const period = draw.pick([20, 100, 100, 1000], 'period');
  const ms = (name: keyof typeof promises) => period * within(draw, promises[name], name);
  const server = { period, backlog: draw.pick([1, 2, 4, 6, 6, 100], 'backlog'), maxLag: ms('maxLag') };
  const sentinel = { period, downAfter: ms('downAfter'), failoverTimeout: ms('failoverTimeout') };
  return { period, server, sentinel, cluster: { ...server, nodeTimeout: ms('nodeTimeout') } };
}

export const withClocks = (draw: Draw, nodes: readonly NodePlan[]): NodePlan[] =>
  nodes.map((it) => {
    const offset = draw.unusual('clock offset', draw.pick([0, 0, 7000, 1e6], 'clock', it.id), 0);
    return { ...it, clock: { offset } };
  });

/** Ends a run once the nodes in `up` have stayed converged for three periods. */
export const endsWithout = (up: readonly NodeId[], period: number, missing: (it: Statuses) => Lack | undefined) =>
  typed<RedisTypes>().endsWhen({
    holds(all) {
      const statuses = new Map(up.map((id, i) => [id, all[i] ?? null]));
      return all.length === up.length && (missing(statuses) ?? replicaBehind(statuses)) === undefined;
    },
    for: 3 * period,
  });

const chaos = {
  loss: { probability: [0.02, 0.25], shareOfRuns: 0.5 },
  duplication: { probability: [0.02, 0.3], maxDelay: { oneOf: [0.2, 3, 10] }, shareOfRuns: 0.5 },
  reordering: { probability: [0.02, 0.3], maxDelay: { oneOf: [0.2, 3, 10] }, shareOfRuns: 0.5 },
  crashes: { count: 4, duration: { oneOf: [0.05, 0.5, 3, 10] }, handlerWait: 1 },
  pauses: { duration: [1, 10], shareOfRuns: 0.4 },
  partitions: { count: 2, duration: [3, 14], oneWay: 0.3, partial: true },
} satisfies FaultProfile;

/** The stream drops every write to this key, which lets a test decide how far the replicas fall behind. */
const DROPPED_KEY = 'dropped';

/** Faults of every kind for `length` periods. Each of `victims` also crashes, pauses or is cut off for a long time. */
function stormy(
  draw: Draw,
  nodes: readonly NodePlan[],
  { period, length, victims }: { period: number; length: number; victims: NodeId[] },
) {
  const { pick, oneIn, happens } = draw.sequence('faults');
  const unscripted = nodes.filter(({ role }) => role !== 'scripted' && role !== 'operator').map(({ id }) => id);
  const ids = draw.shuffleBy(unscripted, (id) => ['place', id]);
  const scope = { nodes: ids, before: (length - 1) * period };
  const { faults, filters: drawn } = drawFaults(draw, { ...chaos, timeUnit: period }, scope);

  for (const node of victims) {
    const at = draw.between(2, 7, 'outage', node) * period;
    const ms = pick([5, 8, 12, 16]) * period;
    const farSide = ids.filter((id) => id !== node && happens(4 / 5));
    const nearSide = ids.filter((id) => !farSide.includes(id));
    const outages: Fault[] = [
      { kind: 'partition', at, for: ms, sides: [nearSide, farSide] },
      { kind: 'crash', node, at, restartAfter: ms },
      { kind: 'pause', node, at, for: ms },
    ];
    faults.push(pick(outages));
  }

  const beforeWriteAfter = pick(['send', 'write']);
  const sparesWrites = oneIn(2);
  if (!sparesWrites) {
    const node = pick(ids);
    faults.push({ kind: 'crash', node, at: 4 * period, waitMs: 10 * period, beforeWriteAfter, restartAfter: 1 });
  }

  drawn.unshift(filters.drop({ type: 'stream', where: (it) => JSON.stringify(it).includes(DROPPED_KEY) }));
  const late = { kind: 'reorder', by: [0, pick([1, 5]) * period] } as const;
  const isReplicationPrompt = oneIn(2);
  if (!isReplicationPrompt)
    drawn.push({ type: pick(['stream', ['partialResync', 'fullResync']]), chance: 0.6, then: late });

  return {
    nodes: withClocks(draw, nodes),
    // From the healing on, only the plan's `up` decides which nodes run.
    faults: faults.map((fault) => endingBy(scope.before, fault)),
    network: networkOf(period, drawn),
    healAt: length * period,
  };
}

/** Cuts a crash or a pause short, so that its node is running again at `end`. */
function endingBy(end: number, fault: Fault): Fault {
  if (fault.kind === 'crash') return { ...fault, restartAfter: Math.min(fault.restartAfter ?? 0, end - fault.at) };
  if (fault.kind === 'pause') return { ...fault, for: Math.min(fault.for, end - fault.at) };
  return fault;
}

/** The most commands in a burst. Each burst reserves this many ids. */
const BURST_MAX = 5;

/** A few commands in quick succession. The later a command comes, the more likely it is a WAIT. */
function burst(draw: Draw, nth: number, keys: readonly string[], period: number) {
  const { pick, integer } = draw.sequence('burst', nth);
  return times(integer(1, BURST_MAX), (i) => {
    const id = BURST_MAX * nth + i;
    const key = pick(keys);
    const client = pick(['ann', 'ann', 'bob']);
    const replicas = pick([0, 1, 1, 1, 2, 2, 3]);
    const timeout = period * pick([0.01, 0.5, 3, 8]);
    const set = redis.set(id, key, client);
    const get = redis.get(id, key, client);
    const read = pick([get, { ...get, asking: true }]);
    const waits = times(i, () => redis.waitCommand(id, replicas, timeout, client));
    return { request: pick([set, set, set, { ...set, value: '' }, read, ...waits]), after: (i * period) / 100 };
  });
}

/** About one burst of commands in each period, to one of `ids`. */
export const commands = (draw: Draw, ids: NodeId[], keys: string[], period: number, length: number): RequestPlan[] =>
  times(length - 1, (nth) => {
    const start = (nth + draw.between(0.1, 1, 'burst', nth)) * period;
    const node = draw.pick(ids, 'server', nth);
    return burst(draw, nth, keys, period).map(({ request, after }) => ({ at: start + after, node, request }));
  }).flat();

const serverIds = (count: number): NodeId[] => ['a', 'b', 'c', 'd', 'e'].slice(0, count);

/** An operator fails over at random, and does not always tell every server. In some runs it also plays a replica. */
export function replicationWorld(draw: Draw): PlannedWorld {
  const { period, server } = drawOptions(draw);
  const ids = serverIds(pickSize(draw, [2, 3, 3, 4, 4, 5], 'servers'));
  const minReplicas = Math.min(ids.length - 1, draw.pick([0, 0, 0, 1, 3], 'minReplicas'));
  const every = (move: string, count: number) =>
    times(count, (i) => ({ at: draw.between(0.1, 21, move, i) * period, move }));
  const failovers = every('failover', draw.pick([3, 5, 7, 14], 'failovers'));
  const overflows = failovers.slice(0, 4).map(({ at }) => ({ at: Math.max(1, at - 1.2 * period), move: 'overflow' }));
  const schedule = [...every('commands', 20), ...failovers, ...overflows];
  const setting = { ids, period, backlog: server.backlog, playsReplica: minReplicas === 0 };
  const workload = played(draw, schedule, (player) => operator(draw, player, setting));
  const op = setting.playsReplica ? redis.scripted('op', period) : redis.operator(period);
  const nodes = [...redis.servers(ids, { ...server, minReplicas, priority: 7 }), op];
  // A missed deadline shows only when the server next runs.
  const requests = ids.map((id) => ({ at: 33 * period, node: 'op', request: redis.send(id, { type: 'ping' }) }));
  const victims = ids.slice(1, 1 + minReplicas);
  return { plan: { ...stormy(draw, nodes, { period, length: 24, victims }), requests, until: 34 * period }, workload };
}

interface OperatorSetting {
  readonly ids: readonly NodeId[];
  readonly period: number;
  readonly backlog: number;
  readonly playsReplica: boolean;
}

/** The clients and the scripted node `op` of `replicationWorld`. */
function operator(draw: Draw, player: Player, setting: OperatorSetting): Strategy<Received | Reply> {
  const { ids, period, backlog, playsReplica } = setting;
  const { ask } = player;
  const { pick, oneIn } = player.draw;
  const keys = ['x', 'y', ...['', '__proto__', 'a b'].map((it, i) => draw.unusual('key', it, `k${i + 1}`))];
  let master = 'a';
  let bursts = 0;
  const snapshots: Position[] = [];

  function sendBurst(node: NodeId, start: number): void {
    for (const { request, after } of burst(draw, bursts++, keys, period)) ask(node, request, start + after);
  }

  /** The replicas fall just beyond a short backlog, or just within it. */
  function overflow(): void {
    const fitsBacklog = oneIn(4);
    const count = Math.min(backlog, 6) + (fitsBacklog ? 0 : 1);
    for (let i = 0; i < count; i++) ask(master, redis.set(BURST_MAX * bursts++, DROPPED_KEY), 0);
  }

  function askForSnapshot(after: number): void {
    if (playsReplica) ask('op', redis.send(master, { type: 'psync', replId: null, offset: 0 }), after);
  }

  /** Both the old and the new master get commands around the switch, so that their histories diverge. */
  function failover(): void {
    sendBurst(master, pick([0, 0.1, 0.1]) * period);
    askForSnapshot(0);
    master = pick(ids);
    const forgotten = ids.filter(() => oneIn(6));
    for (const id of ids) {
      if (forgotten.includes(id)) continue;
      if (id === master) ask('op', redis.replicaOf(id, null), 0);
      else ask('op', redis.replicaOf(id, master), pick([0, 0.3, 1, 2]) * period);
    }
    sendBurst(master, pick([0.05, 0.3]) * period);
    askForSnapshot(0.04 * period);
    ask('op', redis.send(pick(ids), { type: 'ping' }), period);
  }

  /** The played replica learns positions from snapshots, and reports ones that it could have passed on the way. */
  function react(_: NodeId, output: Received | Reply): void {
    if (output.type !== 'received' || output.message.type !== 'fullResync' || output.message.asked.replId) return;
    const { from, message } = output;
    const isNewHistory = snapshots.every((it) => it.replId !== message.replId);
    snapshots.push(message);
    const earlier = snapshots.findLast((it) => it.replId !== message.replId) ?? message;
    // A new history gets a report from each offset around the point where it may have branched off.
    const { replId } = isNewHistory ? earlier : pick([message, ...snapshots]);
    const nearby = times(isNewHistory ? 7 : 3, (i) => message.offset + 1 - i).reverse();
    const known = snapshots.filter((it) => it.replId === replId).map((it) => it.offset);
    const lowest = Math.min(...known);
    const highest = Math.max(...known);
    for (const offset of [...nearby, highest]) {
      if (offset < lowest || offset > highest) continue;
      const type = pick(['psync', 'psync', 'psync', 'ack']);
      ask('op', redis.send(from, { type, replId, offset }), pick([0, 0, period]));
    }
  }

  askForSnapshot(0.01 * period);
  return { moves: { commands: () => sendBurst(pick([master, master, ...ids]), 0), failover, overflow }, react };
}

export function sentinelWorld(draw: Draw): PlannedWorld {
  const { period, server, sentinel } = drawOptions(draw);
  const { pick, oneIn } = draw.sequence('sentinels');
  const length = 20;
  const ids = serverIds(draw.reducible('servers', pick([2, 3, 3, 4]), [2, 3]));
  const count = draw.reducible('sentinels', pick([1, 2, 3, 3, 3, 4, 5]), [1, 2, 3]);
  const quorum = draw.integer(1, count, 'quorum');
  const servers = redis.servers(ids, server);
  // Only a fourth server may be barred from promotion, so there is always a candidate.
  for (const { id, options } of servers) options.priority = pick([id === 'd' ? 0 : 100, 100, 20]);
  const nodes = [...servers, ...redis.sentinels(count, ids, { ...sentinel, quorum })];

  // One server and one sentinel may be lost for good, if the rest can fail over without them.
  const spare: NodeId[] = [];
  if (ids.length > 2) spare.push(pick(['a', ...ids]));
  if (count > Math.max(quorum, 2)) spare.push('s1');
  const lost = spare.filter(() => oneIn(2));
  const up = nodes.map(({ id }) => id).filter((id) => !lost.includes(id));
  return {
    plan: {
      ...stormy(draw, nodes, { period, length, victims: ids.includes('c') ? ['a', 'c'] : ['a'] }),
      requests: commands(draw, ids, ['x', 'y'], period, length),
      up,
      until: 200 * period,
      endsWhen: endsWithout(up, period, masterMissing),
    },
  };
}

/** The number of nodes in each shard. */
const SHARD_SIZES = [
  [2, 1, 1],
  [3, 1, 1],
  [3, 1, 1],
  [2, 2, 2],
  [3, 2, 1],
  [2, 2, 1, 1],
  [2, 2, 1, 1, 1],
];

/** Returns `drawn`, or in a shrunk run one of `layouts` that has fewer nodes. */
export function reducibleShards(draw: Draw, drawn: number[], layouts: readonly number[][]): number[] {
  const total = (sizes: readonly number[]) => sizes.reduce((sum, it) => sum + it, 0);
  const nodes = draw.reducible('nodes', total(drawn), layouts.map(total));
  return [drawn, ...layouts].find((it) => total(it) === nodes) ?? drawn;
}

export function clusterWorld(draw: Draw): PlannedWorld {
  const { period, cluster } = drawOptions(draw);
  const { pick, oneIn, happens } = draw.sequence('cluster');
  const length = 18;
  const shards = redis.shardsOf(reducibleShards(draw, pick(SHARD_SIZES), SHARD_SIZES));
  const ids = shards.flat();
  // Shards that share epoch 0 start with a collision to resolve.
  const epochs = shards.map((_, i) => (oneIn(3) ? 0 : i + 1));
  const slots = redis.slotTable(shards, shards.length + pick([0, 1, 2]), (i) => epochs[i] ?? 0);
  const takeoverTimes = pick<number[]>([[], [], [1], [17], [6, 15]]);
  const takeovers = takeoverTimes.flatMap((at) =>
    ids.slice(0, 4).map((node) => ({ at: at * period, node, request: { type: 'takeover' } })),
  );
  const lost = takeovers.length > 0 ? null : pick([null, 'a1', 'a1', 'a2', 'b1']);
  const up = ids.filter((id) => id !== lost);
  const nodes = redis.cluster(shards, { ...cluster, slots, minReplicas: happens(3 / 4) ? 0 : 1 });
  return {
    plan: {
      ...stormy(draw, nodes, { period, length, victims: ['a1'] }),
      requests: [...commands(draw, [...ids, 'a1', 'a1', 'a2'], redis.keys.slice(0, 5), period, length), ...takeovers],
      up,
      until: 160 * period,
      endsWhen: endsWithout(up, period, (it) => ownerMissing(it) ?? epochShared(it)),
    },
  };
}

/** For scenarios: no faults, and the default period. */
export const calm = (nodes: readonly NodePlan[], periods: number, more: Partial<WorldPlan> = {}): PlannedWorld => ({
  plan: { nodes, network: { delay: 2 }, until: periods * redis.PERIOD, ...more },
});
