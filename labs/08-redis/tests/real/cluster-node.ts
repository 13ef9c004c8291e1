/**
 * The Redis commands of a Cluster node. Real clients know 16,384 slots, and the program has one for each shard. So each
 * of the program's slots stands for a range of real ones, and a key reaches the program with a hash tag in front that
 * puts it into the right slot: `foo` becomes `{k2}foo`.
 */
import type { NodeId, RedisCommands, RedisNode, RedisReply, RedisService } from '#course';
import type { ClusterOptions, ClusterStatus, Reply } from '../../messages.ts';
import { keyIn } from '../worlds/nodes.ts';
import { runIdOf } from './sentinel.ts';
import { dataCommands, error, HOST, OK, type Routing, replicationOf } from './server.ts';
import type { Summary } from './summary.ts';

const SLOTS = 16_384;

type Status = Summary<ClusterStatus>;

export function serveClusterNode(node: RedisNode<Status, Reply, ClusterOptions>): RedisService {
  const { shards, slots: table } = node.options;
  const portOf = (id: NodeId) => node.ports[id] ?? 0;
  const shardOf = (id: NodeId) => shards.find((it) => it.includes(id)) ?? [];
  // The same ranges as `redis-cli --cluster create` makes.
  const startOf = (slot: number) => Math.round((slot * SLOTS) / table.length);
  const rangeOf = (slot: number) => [startOf(slot), startOf(slot + 1) - 1];
  const tags = table.map((_, slot) => `{${keyIn(slot, table.length)}}`);

  const routing: Routing = {
    keyFor(key) {
      const real = node.slotOf(key);
      return tags[tags.findLastIndex((_, slot) => startOf(slot) <= real)] + key;
    },
    redirect: (kind, key, to) => ({ error: `${kind.toUpperCase()} ${node.slotOf(key)} ${HOST}:${portOf(to)}` }),
  };

  const slots = ({ slots: rows, failed }: Status): RedisReply =>
    rows.map(({ owner }, slot) => {
      const replicas = shardOf(owner).filter((id) => id !== owner && !failed.includes(id));
      return [...rangeOf(slot), ...[owner, ...replicas].map((id) => [HOST, portOf(id), runIdOf(id)])];
    });

  const nodeLine = ({ slots: rows, failed }: Status, id: NodeId): string => {
    const { owner = id, epoch = 0 } = rows.find((row) => shardOf(id).includes(row.owner)) ?? {};
    const flags = [id === node.self && 'myself', owner === id ? 'master' : 'slave', failed.includes(id) && 'fail'];
    const fields = [
      runIdOf(id),
      `${HOST}:${portOf(id)}@0`, // the nodes do not speak Redis's protocol among themselves
      flags.filter(Boolean).join(','),
      owner === id ? '-' : runIdOf(owner),
      `0 0 ${epoch}`,
      id === node.self || node.reaches(id) ? 'connected' : 'disconnected',
      ...rows.flatMap((row, slot) => (row.owner === id ? rangeOf(slot).join('-') : [])),
    ];
    return `${fields.join(' ')}\n`;
  };

  const info = ({ slots: rows, failed, currentEpoch }: Status): string => {
    const lost = rows.filter(({ owner }) => failed.includes(owner)).length;
    const fields = {
      // As with `cluster-require-full-coverage no`, the other shards go on while one has no master.
      cluster_state: lost < rows.length / 2 ? 'ok' : 'fail',
      cluster_slots_assigned: SLOTS,
      cluster_known_nodes: shards.flat().length,
      cluster_size: shards.length,
      cluster_current_epoch: currentEpoch,
    };
    return Object.entries(fields)
      .map(([name, value]) => `${name}:${value}\r\n`)
      .join('');
  };

  const takeOver = async ([how = '']: readonly string[]) => {
    if (how.toUpperCase() !== 'TAKEOVER') return error('only CLUSTER FAILOVER TAKEOVER is supported');
    if ((await node.status()).master === null) return error('You should send CLUSTER FAILOVER to a replica');
    node.request({ type: 'takeover' });
    await node.status(); // by then its claim is on the disk
    return OK;
  };

  const fromStatus = (answer: (status: Status) => RedisReply) => ({
    arity: [0, 0] as const,
    run: async () => answer(await node.status()),
  });
  const nodes = (status: Status) => shards.flatMap((ids) => ids.map((id) => nodeLine(status, id))).join('');
  const commands: RedisCommands = {
    'CLUSTER SLOTS': fromStatus(slots),
    'CLUSTER NODES': fromStatus(nodes),
    'CLUSTER INFO': fromStatus(info),
    'CLUSTER MYID': { arity: [0, 0], run: () => runIdOf(node.self) },
    'CLUSTER KEYSLOT': { arity: [1, 1], run: ([key = '']) => node.slotOf(key) },
    'CLUSTER FAILOVER': { arity: [0, 1], run: takeOver },
    // Some clients send it on every connection to a replica. The replica still redirects all reads.
    READONLY: { arity: [0, 0], run: () => OK },
  };
  return {
    mode: 'cluster',
    replication: () => replicationOf(node),
    connect: (client) => ({ commands: { ...dataCommands(node, client, routing), ...commands } }),
  };
}
