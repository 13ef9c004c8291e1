/** The storms. Students design their own messages, so no fault can aim at a type of message. */
import {
  type Draw,
  drawFaults,
  type Fault,
  type FaultProfile,
  filters,
  type Json,
  type MessageFilter,
  type NodeId,
  numbered,
  type PlannedWorld,
  type Storm,
  times,
  typed,
  unscored,
  within,
} from '#course';
import type { Op, StoreOptions } from '../../messages.ts';
import { type Part, type StoreTypes, testsFor } from '../protocol.ts';
import { safetyIn } from '../rules/durability.ts';
import { shardsPlaced } from '../rules/moves.ts';
import { answered, SETTLING, succeedsAlone } from '../rules/progress.ts';
import { type Demands, goalOf } from '../rules/safety.ts';
import { featuresExcept, promises } from './domain.ts';
import { membersOf, raftNodes, storeNodes, storeOptions } from './nodes.ts';
import { append, get, move, remove, transaction } from './requests.ts';
import { inPhases, type Phase, type Planned, type Progress } from './workload.ts';

export interface Mixture extends Demands {
  readonly hasFailovers?: boolean;
}

/**
 * - `network`: random faults everywhere. That finds what goes wrong with lost, late and duplicated messages.
 * - `contention`: all transactions want the same few keys, and only messages between groups are lost.
 * - `stragglers`: one client's transactions are slow, and all else is fast. At each hop of such a transaction, others
 *   have time to move its shards and overwrite its keys, which they rarely manage if they suffer faults themselves.
 * - `outage`: one group stops hearing from the others for so long that clients may give up and carry on.
 */
type Focus = 'network' | 'contention' | 'stragglers' | 'outage';

const focuses: readonly Focus[] = [
  ...times(3, (): Focus => 'network'),
  ...times(3, (): Focus => 'contention'),
  ...times(4, (): Focus => 'stragglers'),
  'outage',
];

/** In periods. */
const OUTAGE = 25;
const STRAGGLER = 'c1';

interface Setting extends Mixture {
  readonly focus: Focus;
  readonly draw: Draw;
  readonly options: StoreOptions;
  readonly shards: readonly string[];
  readonly keys: readonly string[];
  readonly clients: readonly NodeId[];
  readonly operators: readonly NodeId[];
  /** How many requests each client has. */
  readonly rounds: number;
  /** In ms: the longest pause between two requests of a client, and when the faults stop. */
  readonly pauseMax: number;
  readonly healAt: number;
}

export type StoreStorm = Required<Pick<Storm, 'id' | 'title' | 'seeds'>> & Mixture;

export function storeStorm(part: Part, { id, title, seeds, ...mixture }: StoreStorm) {
  const { hasFailovers = false } = mixture;
  return testsFor(part, hasFailovers).storm({
    id,
    title,
    seeds,
    features: part === 'E' ? [] : featuresExcept({ moves: !mixture.hasMoves, 'a long outage': !mixture.crossesShards }),
    properties: rulesFor(part, mixture, hasFailovers),
    world: (draw) => worldOf(settingOf(draw, mixture), part === 'E'),
  });
}

export function rulesFor(part: Part, mixture: Mixture, takesSnapshots: boolean) {
  const rules = [{ ...safetyIn(part, takesSnapshots), ...goalOf(mixture) }, answered, succeedsAlone];
  return mixture.hasMoves && part !== 'E' ? [...rules, unscored(shardsPlaced)] : rules;
}

/** The fields of a plan that end its run `settling` periods after the last phase of its workload. */
export const endingOf = (healAt: number, period: number, settling: number) => ({
  healAt,
  // The workload ends the run long before.
  until: healAt + 10_000 * period,
  endsWhen: typed<StoreTypes>().endsWhen<Progress>({ holds: (_, { isOver }) => isOver, for: settling * period }),
});

/** Chosen so that runs of all mixtures have about as many events. */
function transactionCount({ crossesShards, hasMoves }: Mixture): number {
  if (crossesShards) return 40;
  return hasMoves ? 50 : 110;
}

function settingOf(draw: Draw, mixture: Mixture): Setting {
  const focus = mixture.crossesShards ? draw.pick(focuses, 'focus') : 'network';
  const period = within(draw, promises.period, 'period');
  const groups = draw.pick([2, 3, 3, 4], 'groups');
  const shards = [...'abcd'].slice(0, draw.pick(mixture.hasMoves ? [2, 2, 2, 3, 4] : [2, 3, 3, 3, 4], 'shards'));
  const isSpread = draw.happens(0.7, 'spread');
  const owners = shards.map((shard, i) => [shard, `g${isSpread ? 1 + (i % groups) : draw.integer(1, groups, shard)}`]);
  const second = draw.oneIn(4, 'odd key') ? draw.unusual('key', draw.pick(['', 'x/b', 'x x'], 'form'), 'y') : 'y';
  const names = ['x', second, 'z'].slice(0, draw.pick([1, 2, 2, 3], 'keys'));
  // The 11th request of c1 must not be taken for the first of c11.
  const clients = [...numbered('c', focus === 'stragglers' ? 2 : draw.integer(2, 4, 'clients')), 'c11'];
  const rounds = Math.round(transactionCount(mixture) / clients.length);
  const pauseMax = draw.pick(focus === 'stragglers' ? [1.5, 3] : [0.2, 0.6, 2], 'pace') * period;
  const busy = rounds * (pauseMax / 2 + (mixture.crossesShards ? 1.2 : 0.6) * period);
  return {
    ...mixture,
    focus,
    draw,
    options: storeOptions(Object.fromEntries(owners), groups, period),
    shards,
    keys: shards.flatMap((shard) => names.map((name) => `${shard}/${name}`)),
    clients,
    operators: mixture.hasMoves ? numbered('o', 4) : [],
    rounds,
    pauseMax,
    healAt: Math.round(focus === 'outage' ? (OUTAGE + 2) * period : busy),
  };
}

function worldOf(setting: Setting, isOnRaft: boolean): PlannedWorld {
  const { draw, options, clients, operators, healAt, hasFailovers = false } = setting;
  const { period } = options;
  const callers = [...clients, ...operators];
  const nodes = isOnRaft ? raftNodes(options, callers) : storeNodes(options, callers, hasFailovers);
  const ids = nodes.map(({ id }) => id);
  const servers = isOnRaft ? options.groups.flatMap((group) => membersOf(group)) : options.groups;
  const scope = { nodes: draw.shuffle(ids, 'sides'), before: healAt };
  const { faults, filters } = drawFaults(draw, profileOf(setting, servers, isOnRaft), scope);
  const dead = draw.oneIn(3, 'client dies') ? clients.slice(-1) : [];
  const deaths = dead.map(
    (node): Fault => ({ kind: 'crash', node, at: draw.between(0, healAt / 2, 'death'), u: draw.chance('last effect') }),
  );
  const clockOf = (node: NodeId) => ({ offset: draw.pick([0, 0, 1, 20], 'clock', node) * period });
  const load = [...transactionsOf(setting), ...movesOf(setting)];
  const focused = filtersFor[setting.focus](setting, servers, load);
  return {
    plan: {
      nodes: nodes.map((node) => (node.role === 'client' ? { ...node, clock: clockOf(node.id) } : node)),
      network: {
        delay: [period / 100, period / (setting.focus === 'stragglers' ? 50 : 10)],
        filters: [...focused, ...filters],
      },
      faults: [...faults, ...deaths],
      up: ids.filter((id) => !dead.includes(id)),
      ...endingOf(healAt, period, isOnRaft ? 1 : SETTLING),
    },
    workload: inPhases([load, ...auditOf(setting)], { healAt, period, dead }),
  };
}

// ── Requests ────────────────────────────────────────────────────────────────────────────────────────────────────────

function transactionsOf({ draw, keys, shards, clients, rounds, pauseMax, crossesShards, focus }: Setting): Planned[] {
  const reads = draw.pick([0.3, 0.5, 0.7], 'reads');
  const deletes = draw.pick([0, 0, 0.2, 0.45], 'deletes');
  const local = crossesShards ? draw.pick(focus === 'network' ? [0.2, 0.6] : [0.1, 0.3], 'local') : 1;
  const wide = draw.pick(focus === 'network' ? [0, 0.5] : [0.6, 1], 'wide share');
  const opOf = (among: readonly string[], number: number, index: number): Op => {
    const key = draw.pick(among, 'key', number, index);
    // Some transactions only read, and some only write.
    if (draw.happens(draw.pick([0, reads, reads, 1], 'kind', number), 'read', number, index)) return get(key);
    return draw.happens(deletes, 'delete', number, index) ? remove(key) : append(key);
  };
  return times(rounds * clients.length, (i) => {
    const node = clients[i % clients.length] as NodeId; // in bounds
    const straggles = focus === 'stragglers' && node === STRAGGLER;
    const isLocal = !straggles && draw.happens(local, 'one shard', i);
    const among = isLocal ? keysIn(draw.pick(shards, 'shard', i), keys) : keys;
    const size = draw.pick(isLocal ? [1, 1, 1, 2, 3] : [2, 2, 2, 3, 3, 5], 'ops', i);
    // Cycles need transactions that meet on two keys, so many use the first key of each shard.
    const isWide = !isLocal && draw.happens(wide, 'wide', i);
    const ops = isWide
      ? draw
          .shuffle(shards, 'order', i)
          .slice(0, size)
          .map((shard, index) => opOf([`${shard}/x`], i, index))
      : times(size, (index) => opOf(among, i, index));
    return {
      node,
      request: transaction(i + 1, ops),
      after: draw.between(1, straggles ? pauseMax / 10 : pauseMax, 'pause', i),
    };
  });
}

const keysIn = (shard: string, keys: readonly string[]) => keys.filter((key) => key.startsWith(shard));

/** Two threads, each with its own shards and two operators, so that two moves of one shard never overlap. */
function movesOf({ draw, options, shards, operators, healAt, focus }: Setting): Planned[] {
  const count = focus === 'stragglers' ? 20 : draw.pick([4, 10, 20], 'moves');
  const pauseMax = ((focus === 'stragglers' ? 2 : draw.pick([0.5, 2, 3], 'move pace')) * healAt) / count;
  const owners = { ...options.owners };
  return times(operators.length === 0 ? 0 : count, (i) => {
    const shard = draw.pick(shards, 'moved', i);
    const others = options.groups.filter((group) => group !== owners[shard]);
    const to = draw.pick(draw.oneIn(3, 'may stay', i) ? options.groups : others, 'to', i);
    owners[shard] = to;
    const pair = shards.indexOf(shard) % 2 === 0 ? operators.slice(0, 2) : operators.slice(2);
    const node = draw.pick(pair, 'operator', i);
    return {
      node,
      thread: pair.join(),
      request: move(i + 1, shard, to),
      after: draw.between(1, pauseMax, 'move pause', i),
    };
  });
}

/**
 * After the faults: a write to every key finds any lock that was left behind, even a shared one. In half of the runs,
 * the shards then move once more. The final read of every key accounts for all writes.
 */
function auditOf({ draw, options, shards, keys, crossesShards, hasMoves }: Setting): Phase[] {
  const batches = crossesShards ? [keys] : shards.map((shard) => keysIn(shard, keys));
  const onEveryKey = (node: NodeId, first: number, opOf: (key: string) => Op) =>
    batches.map((batch, i) => {
      const ops = batch.map((key) => opOf(key));
      return { node, request: transaction(first + i, ops) };
    });
  const moved = hasMoves && draw.oneIn(2, 'last moves') ? shards : [];
  const requests = [
    ...onEveryKey('c1', 201, append),
    ...moved.map((shard, i) => ({ node: 'o1', request: move(201 + i, shard, draw.pick(options.groups, 'last', i)) })),
    ...onEveryKey('c2', 301, get),
  ];
  return requests.map((it) => [{ ...it, after: options.period }]);
}

// ── Faults ──────────────────────────────────────────────────────────────────────────────────────────────────────────

const filtersFor = { network: stalledLinks, contention: lossBetweenGroups, stragglers, outage };

function profileOf(
  { draw, options, hasFailovers, focus }: Setting,
  servers: readonly NodeId[],
  isOnRaft: boolean,
): FaultProfile {
  // Most failovers are over at once, so that the new replica meets the transactions that the old one left open.
  const failovers = isOnRaft
    ? { count: 4, duration: [0.1, 4] as const }
    : { count: draw.pick([6, 20, 50], 'failovers'), duration: { oneOf: [0.01, 0.01, 0.01, 0.5] }, insideHandler: 0 };
  const common: FaultProfile = {
    timeUnit: options.period,
    duplication: {
      shareOfRuns: focus === 'stragglers' ? 0.3 : 0.8,
      // A client may chase a moving shard back and forth. Unlimited copies would make that grow exponentially.
      only: { nth: times(30, (i) => i + 1) },
      probability: [0.05, isOnRaft ? 0.1 : 0.35],
      maxDelay: { oneOf: [0.3, 2, 6, 15] },
    },
    ...(hasFailovers && { crashes: { ...failovers, shareOfRuns: 1, among: servers } }),
  };
  if (focus !== 'network') return common;
  return {
    ...common,
    loss: { probability: [0.02, isOnRaft ? 0.1 : 0.2] },
    reordering: { probability: [0.05, 0.3], maxDelay: { oneOf: [0.5, 2, 5] } },
    partitions: { shareOfRuns: 0.4, duration: [1, 8], oneWay: 0.4, partial: true },
    pauses: { shareOfRuns: 0.3, duration: [0.5, 6] },
  };
}

function lossBetweenGroups({ draw }: Setting, servers: readonly NodeId[]): MessageFilter[] {
  return [filters.drop({ from: servers, to: servers, chance: draw.pick([0.1, 0.25], 'loss between groups') })];
}

/**
 * Matches the messages about these clients and requests. Nearly every design names one or the other. If a design does
 * not, it only meets fewer faults.
 */
export function mentionsAny(ids: readonly string[]): (message: Json) => boolean {
  const names = new Set(ids);
  // Deeper mentions are more likely to be in the state of a shard that is moving.
  const mentions = (value: Json, depth = 2): boolean => {
    if (typeof value === 'string') return value.split(/\W/).some((word) => names.has(word));
    return depth > 0 && Object.values(value ?? {}).some((part) => mentions(part, depth - 1));
  };
  return (message) => mentions(message);
}

function stragglers({ draw, options }: Setting, servers: readonly NodeId[], load: Phase): MessageFilter[] {
  const names = load.flatMap(({ node, request }) => (node === STRAGGLER ? [node, request.id] : []));
  const slowest = draw.pick([0.9, 2, 3], 'straggling') * options.period;
  const to = draw.oneIn(2, 'one receiver') ? draw.pick(servers, 'receiver') : servers;
  const then = { kind: 'deliver', delay: [slowest / 4, slowest] } as const;
  return [{ from: servers, to, where: mentionsAny(names), then }];
}

/** The replies to clients stay unreliable, so that they are still asking when the old transactions finish. */
function outage({ draw, options, clients }: Setting, servers: readonly NodeId[]): MessageFilter[] {
  const { period } = options;
  const start = draw.between(0, 4 * period, 'outage');
  return [
    filters.drop({ from: servers, to: draw.pick(servers, 'cut off'), window: [start, OUTAGE * period] }),
    filters.drop({ to: clients, window: [(OUTAGE - 4) * period, Infinity], chance: 0.6 }),
  ];
}

/** One direction of one link delays or loses everything for a while, and the rest of the store carries on. */
function stalledLinks({ draw, options, clients, operators, healAt }: Setting, servers: readonly NodeId[]) {
  return times(draw.pick([0, 2, 5], 'stalls'), (i): MessageFilter => {
    const server = draw.pick(servers, 'stalled', i);
    const peers = draw.oneIn(2, 'between groups', i)
      ? servers.filter((it) => it !== server)
      : [...clients, ...operators];
    const peer = draw.pick(peers, 'peer', i);
    const link = draw.oneIn(2, 'direction', i) ? { from: server, to: peer } : { from: peer, to: server };
    const start = draw.between(0, 0.7 * healAt, 'stall', i);
    const until = start + draw.pick([1, 2, 4, 10], 'stall for', i) * options.period;
    return {
      ...link,
      window: [start, until],
      then: draw.oneIn(2, 'loses', i) ? { kind: 'drop' } : { kind: 'hold', until },
    };
  });
}
