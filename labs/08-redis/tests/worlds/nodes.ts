/** The nodes of the three kinds of deployment, and the commands that tests send them. Times are in ms. */
import type { NodeId, NodePlan } from '#course';
import type { ClusterOptions, Command, Message, SentinelOptions, ServerOptions } from '../../messages.ts';

/** The default period. */
export const PERIOD = 100;

const serverOptions = ({ period = PERIOD }) => ({
  period,
  backlog: 10,
  minReplicas: 0,
  maxLag: 3 * period,
  priority: 100,
});

/** The first one is the master. */
export const servers = (ids: readonly NodeId[], options: Partial<ServerOptions> = {}) =>
  ids.map((id, i) => ({
    id,
    role: 'server',
    options: { ...serverOptions(options), master: i === 0 ? null : (ids[0] ?? null), ...options },
  }));

/** s1, s2, …, which monitor these servers. The default quorum is a majority. */
export function sentinels(count: number, ids: readonly NodeId[], options: Partial<SentinelOptions> = {}) {
  const { period = PERIOD } = options;
  const all = Array.from({ length: count }, (_, i) => `s${i + 1}`);
  const times = { period, downAfter: 2 * period, failoverTimeout: 5 * period };
  const defaults = { master: ids[0] ?? '', servers: ids, sentinels: all, quorum: majorityOf(count), ...times };
  return all.map((id) => ({ id, role: 'sentinel', options: { ...defaults, ...options } }));
}

/** `shardsOf([2, 1])` is `[['a1', 'a2'], ['b1']]`. */
export const shardsOf = (sizes: readonly number[]): NodeId[][] =>
  sizes.map((size, shard) => Array.from({ length: size }, (_, i) => `${'abcde'[shard]}${i + 1}`));

/** Deals `count` slots to the first node of each shard in turn. By default the shards have the epochs 1, 2, …. */
export const slotTable = (shards: ClusterOptions['shards'], count: number, epochOf = (shard: number) => shard + 1) =>
  Array.from({ length: count }, (_, slot) => ({
    owner: shards[slot % shards.length]?.[0] ?? '',
    epoch: epochOf(slot % shards.length),
  }));

/** By default each shard has one slot. */
export function cluster(shards: ClusterOptions['shards'], options: Partial<ClusterOptions> = {}) {
  const defaults = { shards, slots: slotTable(shards, shards.length), nodeTimeout: 2 * (options.period ?? PERIOD) };
  return shards
    .flatMap((ids) => servers(ids, options))
    .map((it) => ({ ...it, role: 'node', options: { ...defaults, ...it.options } }));
}

/** Servers and their sentinels. By default the servers are promoted in the order of `ids`. */
export function withSentinels(
  count: number,
  ids: readonly NodeId[],
  priorities: Record<NodeId, number> = {},
): NodePlan[] {
  const ranked = servers(ids).map((it, i) => ({
    ...it,
    options: { ...it.options, priority: priorities[it.id] ?? i + 1 },
  }));
  return [...ranked, ...sentinels(count, ids)];
}

export const SLOTS = 7;

/** Shards of these sizes, with seven slots. Of three shards, the first has the slots 0, 3 and 6. */
export function clusterOf(sizes: readonly number[], options: Parameters<typeof cluster>[1] = {}): NodePlan[] {
  const shards = shardsOf(sizes);
  return cluster(shards, { slots: slotTable(shards, SLOTS), ...options });
}

export const scripted = (id: NodeId, period = PERIOD): NodePlan => ({ id, role: 'scripted', options: { period } });

/** The scripted node `op`, where it only gives orders and plays no replica. */
export const operator = (period = PERIOD): NodePlan => ({ ...scripted('op', period), role: 'operator' });

export const majorityOf = (count: number): number => Math.floor(count / 2) + 1;

/** What CLUSTER KEYSLOT says about the keys that the tests use. */
const hashes = new Map([
  ['x', 16287],
  ['y', 12222],
  ['z', 8157],
  ['k1', 12706],
  ['k2', 449],
  ['k3', 4576],
  ['k4', 8455],
  ['k5', 12582],
  ['k7', 4452],
  ['k8', 8331],
  ['k9', 12458],
  ['k11', 15180],
]);
export const keys = [...hashes.keys()];

/** The slot of one of `keys`, or of a key that has one of them as its hash tag, such as `{x}1`. */
export function slotOf(key: string, slots: number): number {
  const tag = key.startsWith('{') ? key.slice(1, key.indexOf('}')) : key;
  return (hashes.get(tag) ?? Number.NaN) % slots;
}

/** A key in this slot, for up to eight slots. */
export const keyIn = (slot: number, slots: number): string => keys.find((key) => slotOf(key, slots) === slot) ?? '';

/** A key in this slot of `clusterOf`. */
export const keyOf = (slot: number, nth = 1): string => `{${keyIn(slot, SLOTS)}}${nth}`;

/** Each write has a value of its own, so a value identifies its write. */
export const set = (id: number, key: string, client = 'client') =>
  ({ type: 'set', id, client, key, value: `v${id}` }) satisfies Command;
export const get = (id: number, key: string, client = 'client') => ({ type: 'get', id, client, key }) satisfies Command;
/** Not called `wait`, which is an instruction of scripts. */
export const waitCommand = (id: number, replicas: number, timeout: number, client = 'client') =>
  ({ type: 'wait', id, client, replicas, timeout }) satisfies Command;

/** A request to a scripted node. */
export const send = (to: NodeId, message: Message) => ({ type: 'send', to, message }) as const;
export const replicaOf = (server: NodeId, master: NodeId | null) => send(server, { type: 'replicaOf', master });
