/** How `lockstep cluster` runs this lab as real processes. */
import { type Deployment, type Protocol, record, roleOf, type ShardedStore, Type } from '#course';
import { timingRanges } from '../../05-raft-election/tests/cluster.ts';
import type { GroupStatus } from '../messages.ts';
import { client, MemberStatus, message } from './protocol.ts';
import { strictlySerializable } from './rules/safety.ts';
import { MEMBERS_MAX, membersOf, raftOptions, storeOptions } from './worlds/nodes.ts';

type Status = GroupStatus & { readonly role: string; readonly term: number };

/** In ms. It gives about the same election timeouts as in the real clusters of the Raft labs. */
const PERIOD = 150;

const store = storeOptions({ a: 'g1', b: 'g2', c: 'g3', d: 'g1' }, 3, PERIOD);
const shards = Object.keys(store.owners);

const envelope = record({ client: Type.String(), json: Type.String() });

const protocol: Protocol = {
  id: 'sharded-store',
  message,
  roles: {
    client,
    member: {
      ...roleOf('ClusterMember', { request: envelope, output: envelope, status: MemberStatus }),
      file: 'raft-host.ts',
    },
  },
};

function nodes(perGroup: number) {
  const serversOf = (group: string) => membersOf(group, perGroup);
  const members = Object.fromEntries(store.groups.map((group) => [group, serversOf(group)]));
  // With lab 06's largest batches, a restarted server catches up sooner.
  const options = { ...store, ...raftOptions(PERIOD), maxEntries: 64, members };
  return store.groups.flatMap(serversOf).map((id) => ({ id, role: 'member', options }));
}

/** A name such as b/x chooses its shard, as in the tests. Any other is placed by the sum of its bytes. */
function shardFor(name: string): string {
  const chosen = shards.find((shard) => name.startsWith(`${shard}/`));
  if (chosen !== undefined) return chosen;
  const sum = [...name].reduce((total, byte) => total + byte.charCodeAt(0), 0);
  return shards[sum % shards.length] as string; // in bounds
}

const sharded: ShardedStore<Status> = {
  client: { role: 'client', options: store },
  shards,
  groupOf: (server) => server.slice(0, -1),
  shardsIn: (status) => status.shards,
  shardFor,
  keyIn: (shard, name) => `${shard}/${name}`,
  recoveryMs: 200 * PERIOD, // as in `succeeds-alone`
  duplicateWindowMs: 4 * PERIOD,
  rule: { ...strictlySerializable, lecture: `10-sharded-store/notes.md#${strictlySerializable.lecture}` },
};

export const deployments: Deployment<Status>[] = [
  {
    parts: 'E',
    protocol,
    nodes,
    servers: { from: 1, to: MEMBERS_MAX },
    options: timingRanges,
    leads: ({ role, term }) => (role === 'leader' ? term : undefined),
    columns: (status) => ({ role: status.role, term: status.term, shards: [...status.shards].sort().join(' ') }),
    sharded,
    example: 'move a g2',
  },
];
