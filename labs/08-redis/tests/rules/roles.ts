/** The roles of all parts. Sentinels are named s1, s2, …, and no rule judges a scripted node. */
import { roleOf, type TypesOf } from '#course';
import * as messages from '../../messages.ts';

const commands = { request: messages.Command, output: messages.Reply };
export const server = roleOf('Server', { ...commands, status: messages.ServerStatus });
export const sentinel = roleOf('Sentinel', { status: messages.SentinelStatus });
export const node = roleOf('ClusterNode', { ...commands, status: messages.ClusterStatus });
export const migrating = roleOf('MigratingNode', { ...commands, status: messages.ClusterStatus });
export const scripted = roleOf('Scripted', {
  isPlayed: true,
  request: messages.ScriptedRequest,
  output: messages.Received,
});

const all = { id: 'redis', message: messages.Message, roles: { server, sentinel, node, scripted } };

/** For code that sees nodes of several roles. */
export type RedisTypes = TypesOf<
  typeof all,
  Partial<messages.ClusterOptions & Omit<messages.SentinelOptions, 'master'>>
>;
