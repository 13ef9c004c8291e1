/** The roles, and the protocol of each part. Sentinels are named s1, s2, …, and no rule judges a scripted node. */
import { type Protocol, roleOf, type TypesOf, testsOf } from '#course';
import * as messages from '../messages.ts';
import { saysUp } from './liberties.ts';

const commands = { request: messages.Command, output: messages.Reply };
const server = roleOf('Server', { ...commands, status: messages.ServerStatus });
const sentinel = roleOf('Sentinel', { status: messages.SentinelStatus });
const node = roleOf('ClusterNode', { ...commands, status: messages.ClusterStatus });
const migrating = roleOf('MigratingNode', { ...commands, status: messages.ClusterStatus });
const scripted = roleOf('Scripted', {
  isPlayed: true,
  request: messages.ScriptedRequest,
  output: messages.Received,
});
const operator = { ...scripted, isClient: true };

const protocolOf = <Roles extends Protocol['roles']>(id: string, roles: Roles) => ({
  id,
  message: messages.Message,
  roles,
});

const replication = protocolOf('redis-replication', { server, scripted, operator });
const monitored = { ...protocolOf('redis-sentinel', { server, sentinel, scripted, operator }), liberties: [saysUp] };
const cluster = protocolOf('redis-cluster', { node, scripted });

export const partA = testsOf('A', replication);
export const partB = testsOf('B', monitored);
export const partC = testsOf('C', cluster);
export const partD = testsOf('D', protocolOf('redis-migration', { node: migrating, scripted }));

export type ServerTypes = TypesOf<typeof replication, messages.ServerOptions, 'server'>;
export type SentinelTypes = TypesOf<typeof monitored, messages.SentinelOptions, 'sentinel'>;
export type ClusterTypes = TypesOf<typeof cluster, messages.ClusterOptions, 'node'>;

const all = { id: 'redis', message: messages.Message, roles: { server, sentinel, node, scripted, operator } };

/** For code that sees nodes of several roles. */
export type RedisTypes = TypesOf<
  typeof all,
  Partial<messages.ClusterOptions & Omit<messages.SentinelOptions, 'master'>>
>;
