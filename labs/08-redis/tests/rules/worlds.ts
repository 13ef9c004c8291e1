/** The worlds of the storms in which every node is the student's. A `length` is in periods. */
import type { Draw, Fault, MessageFilter, NodeId, NodePlan, PlannedWorld, RequestPlan, WorldPlan } from '#course';
import { drawFaults, type FaultProfile, pickerOf, played, times, typed, within } from '#course';
import type { Position, Received, Reply } from '../../messages.ts';
import { epochShared, masterMissing, ownerMissing, replicaBehind, type Statuses } from './convergence.ts';
import { promises } from './domain.ts';
import * as redis from './nodes.ts';
import type { RedisTypes } from './protocol.ts';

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
  nodes.map((it) => ({ ...it, clock: { offset: draw.pick([0, 0, 7000, 1e6], 'clock', it.id) } }));

/** Ends a run once the nodes in `up` have stayed converged for three periods. */
export const endsWithout = (up: readonly NodeId[], period: number, missing: (it: Statuses) => string | undefined) =>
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

/** Faults of every kind for `length` periods. Each of `victims` also crashes, pauses or is cut off for a long time. */
function stormy(draw: Draw, nodes: readonly NodePlan[], period: number, length: number, victims: NodeId[]) {
  const pick = pickerOf(draw, 'faults');
  const ids = nodes.flatMap(({ id, role }) => (role === 'scripted' ? [] : id));
  ids.sort((a, b) => draw.chance('place', a) - draw.chance('place', b));
  const scope = { nodes: ids, before: (length - 1) * period };
  const { faults, filters } = drawFaults(draw, { ...chaos, timeUnit: period }, scope);
  for (const node of victims) {
    const at = draw.between(2, 7, 'outage', node) * period;
    const ms = pick(5, 8, 12, 16) * period;
    const side = ids.filter((id) => id === node || pick(0, 0, 0, 0, 1));
    const cut: Fault = { kind: 'partition', at, for: ms, sides: [side, ids.filter((id) => !side.includes(id))] };
    faults.push(
      pick<Fault[]>(cut, { kind: 'crash', node, at, restartAfter: ms }, { kind: 'pause', node, at, for: ms }),
    );
  }
  const waitMs = 10 * period;
  const beforeWriteAfter = pick('send', 'write');
  if (pick(0, 1))
    faults.push({ kind: 'crash', node: pick(...ids), at: 4 * period, waitMs, beforeWriteAfter, restartAfter: 1 });
  // From the healing on, only the plan's `up` decides which nodes run.
  for (const [i, it] of faults.entries())
    if (it.kind === 'crash') faults[i] = { ...it, restartAfter: Math.min(it.restartAfter ?? 0, scope.before - it.at) };
    else if (it.kind === 'pause') faults[i] = { ...it, for: Math.min(it.for, scope.before - it.at) };
  filters.unshift({ type: 'stream', where: (it) => JSON.stringify(it).includes('dropped'), then: { kind: 'drop' } });
  const late = { kind: 'reorder', by: [0, pick(1, 5) * period] } as const;
  if (pick(0, 1)) filters.push({ type: pick('stream', ['partialResync', 'fullResync']), chance: 0.6, then: late });
  return { nodes: withClocks(draw, nodes), faults, network: networkOf(period, filters), healAt: length * period };
}

function burst(draw: Draw, nth: number, keys: readonly string[], period: number) {
  const pick = pickerOf(draw, 'burst', nth);
  return times(pick(1, 2, 3, 4, 5), (i) => {
    const id = 5 * nth + i;
    const key = pick(...keys);
    const client = pick('ann', 'ann', 'bob');
    const set = redis.set(id, key, client);
    const get = redis.get(id, key, client);
    const wait = redis.wait(id, pick(0, 1, 1, 1, 2, 2, 3), period * pick(0.01, 0.5, 3, 8), client);
    return pick(set, set, set, { ...set, value: '' }, pick(get, { ...get, asking: true }), ...times(i, () => wait));
  }).map((request, i) => ({ request, after: (i * period) / 100 }));
}

/** About one burst of commands in each period, to one of `ids`. */
export const commands = (draw: Draw, ids: NodeId[], keys: string[], period: number, length: number): RequestPlan[] =>
  times(length - 1, (nth) => {
    const start = (nth + draw.between(0.1, 1, 'burst', nth)) * period;
    const node = draw.pick(ids, 'server', nth);
    return burst(draw, nth, keys, period).map(({ request, after }) => ({ at: start + after, node, request }));
  }).flat();

/** An operator fails over at random, and does not always tell every server. In some runs it also plays a replica. */
export function replicationWorld(draw: Draw): PlannedWorld {
  const { period, server } = drawOptions(draw);
  const ids = [...draw.pick(['ab', 'abc', 'abc', 'abcd', 'abcd', 'abcde'], 'servers')];
  const minReplicas = Math.min(ids.length - 1, draw.pick([0, 0, 0, 1, 3], 'minReplicas'));
  const every = (move: string, count: number) =>
    times(count, (i) => ({ at: draw.between(0.1, 21, move, i) * period, move }));
  const failovers = every('failover', draw.pick([3, 5, 7, 14], 'failovers'));
  const overflows = failovers.slice(0, 4).map(({ at }) => ({ at: Math.max(1, at - 1.2 * period), move: 'overflow' }));
  const schedule = [...every('commands', 20), ...failovers, ...overflows];
  const workload = played<Received | Reply>(draw, schedule, ({ pick, ask }) => {
    let master = 'a';
    let bursts = 0;
    const seen = [] as Position[];
    const probes = minReplicas === 0;
    const nowhere = { replId: null, offset: 0 };
    const commands = (node = pick(master, master, ...ids), start = 0) => {
      for (const it of burst(draw, bursts++, ['x', 'y', '', '__proto__', 'a b'], period))
        ask(node, it.request, start + it.after);
    };
    // The stream drops these writes, so the replicas fall just beyond a short backlog, or just within it.
    const overflow = () =>
      times(Math.min(server.backlog, 6) + pick(0, 1, 1, 1), () => ask(master, redis.set(5 * bursts++, 'dropped'), 0));
    const probe = (after: number) =>
      probes && ask('op', redis.send(master, { type: 'psync', ...nowhere }), after * period);
    const failover = () => {
      commands(master, pick(0, 0.1, 0.1) * period);
      probe(0);
      master = pick(...ids);
      for (const id of ids.filter(() => pick(0, 1, 1, 1, 1, 1)))
        ask('op', redis.replicaOf(id, id === master ? null : master), id === master ? 0 : pick(0, 0.3, 1, 2) * period);
      commands(master, pick(0.05, 0.3) * period);
      probe(0.04);
      ask('op', redis.send(pick(...ids), { type: 'ping' }), period);
    };
    // The played replica learns positions from snapshots, and reports ones that it could have passed on the way.
    const react = (_: NodeId, output: Received | Reply) => {
      if (output.type !== 'received' || output.message.type !== 'fullResync' || output.message.asked.replId) return;
      const { from, message } = output;
      seen.push(message);
      const earlier = seen.findLast((it) => it.replId !== message.replId) ?? message;
      // A new history gets a report from each offset around the point where it may have branched off.
      const isNew = seen.filter((it) => it.replId === message.replId).length === 1;
      const { replId } = isNew ? earlier : pick(message, ...seen);
      const known = seen.flatMap((it) => (it.replId === replId ? it.offset : []));
      for (const offset of [Math.max(...known), ...times(isNew ? 7 : 3, (i) => message.offset + 1 - i)].reverse())
        if (offset >= Math.min(...known) && offset <= Math.max(...known))
          ask(
            'op',
            redis.send(from, { type: pick('psync', 'psync', 'psync', 'ack'), replId, offset }),
            pick(0, 0, period),
          );
    };
    probe(0.01);
    return { moves: { commands, failover, overflow }, react };
  });
  const nodes = [...redis.servers(ids, { ...server, minReplicas, priority: 7 }), redis.scripted('op', period)];
  // A missed deadline shows only when the server next runs.
  const requests = ids.map((id) => ({ at: 33 * period, node: 'op', request: redis.send(id, { type: 'ping' }) }));
  const victims = ids.slice(1, 1 + minReplicas);
  return { plan: { ...stormy(draw, nodes, period, 24, victims), requests, until: 34 * period }, workload };
}

export function sentinelWorld(draw: Draw): PlannedWorld {
  const { period, server, sentinel } = drawOptions(draw);
  const pick = pickerOf(draw, 'sentinels');
  const ids = [...pick('ab', 'abc', 'abc', 'abcd')];
  const count = pick(1, 2, 3, 3, 3, 4, 5);
  const quorum = draw.integer(1, count, 'quorum');
  const servers = redis.servers(ids, server);
  for (const { id, options } of servers) options.priority = pick(id === 'd' ? 0 : 100, 100, 20);
  const nodes = [...servers, ...redis.sentinels(count, ids, { ...sentinel, quorum })];
  const spare = [ids.length > 2 && pick('a', ...ids), count > Math.max(quorum, 2) && 's1'];
  const up = nodes.map(({ id }) => id).filter((id) => !spare.includes(id) || pick(0, 1));
  const ending = { up, until: 200 * period, endsWhen: endsWithout(up, period, masterMissing) };
  const requests = commands(draw, ids, ['x', 'y'], period, 20);
  return { plan: { ...stormy(draw, nodes, period, 20, ['a', ...ids.slice(2, 3)]), requests, ...ending } };
}

export function clusterWorld(draw: Draw): PlannedWorld {
  const { period, cluster } = drawOptions(draw);
  const pick = pickerOf(draw, 'cluster');
  const shards = redis.shardsOf([...pick('211', '311', '311', '222', '321', '2211', '22111')].map(Number));
  const ids = shards.flat();
  const epochs = shards.map((_, i) => pick(0, i + 1, i + 1));
  const slots = redis.slotTable(shards, shards.length + pick(0, 1, 2), (i) => epochs[i] ?? 0);
  const takeovers = pick<number[][]>([], [], [1], [17], [6, 15]).flatMap((at) =>
    ids.slice(0, 4).map((node) => ({ at: at * period, node, request: { type: 'takeover' } })),
  );
  const lost = takeovers.length > 0 ? '' : pick('', 'a1', 'a1', 'a2', 'b1');
  const up = ids.filter((id) => id !== lost);
  const requests = [...commands(draw, [...ids, 'a1', 'a1', 'a2'], redis.keys.slice(0, 5), period, 18), ...takeovers];
  const endsWhen = endsWithout(up, period, (it) => ownerMissing(it) ?? epochShared(it));
  const nodes = redis.cluster(shards, { ...cluster, slots, minReplicas: pick(0, 0, 0, 1) });
  return { plan: { ...stormy(draw, nodes, period, 18, ['a1']), requests, up, until: 160 * period, endsWhen } };
}

/** For scenarios: no faults, and the default period. */
export const calm = (nodes: readonly NodePlan[], periods: number, more: Partial<WorldPlan> = {}): PlannedWorld => ({
  plan: { nodes, network: { delay: 2 }, until: periods * redis.PERIOD, ...more },
});
