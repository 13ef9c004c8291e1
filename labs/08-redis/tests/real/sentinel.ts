/** The Redis commands of a sentinel. All answers come from the status of the student's program. */
import type { NodeId, RedisCommands, RedisNode, RedisReply, RedisService } from '#course';
import type { SentinelOptions, SentinelStatus } from '../../messages.ts';
import { error, HOST } from './server.ts';

/** The name in Redis's own examples. */
export const MASTER_NAME = 'mymaster';

/** Clients expect 40 hexadecimal digits. */
export const runIdOf = (node: NodeId): string =>
  [...node]
    .map((letter) => letter.charCodeAt(0).toString(16))
    .join('')
    .padEnd(40, '0');

export function serveSentinel(node: RedisNode<SentinelStatus, unknown, SentinelOptions>): RedisService {
  const { servers, sentinels, quorum, downAfter, failoverTimeout } = node.options;
  const portOf = (id: NodeId) => `${node.ports[id] ?? 0}`;
  const describe = (id: NodeId, flags: string, more: { readonly [field: string]: string } = {}): RedisReply => ({
    fields: { name: `${HOST}:${portOf(id)}`, ip: HOST, port: portOf(id), runid: runIdOf(id), flags, ...more },
  });
  // The status has an opinion only about the master. For the others, we go by whether they are connected.
  const flagsOf = (id: NodeId, role: string) => (node.reaches(id) ? role : `s_down,${role},disconnected`);

  const master = ({ master: id, configEpoch, sees }: SentinelStatus) =>
    describe(id, { up: 'master', sdown: 's_down,master', odown: 's_down,o_down,master' }[sees], {
      name: MASTER_NAME,
      'config-epoch': `${configEpoch}`,
      'num-slaves': `${servers.length - 1}`,
      'num-other-sentinels': `${sentinels.length - 1}`,
      quorum: `${quorum}`,
      'down-after-milliseconds': `${downAfter}`,
      'failover-timeout': `${failoverTimeout}`,
    });
  const replicas = ({ master: id }: SentinelStatus) =>
    servers
      .filter((it) => it !== id)
      .map((it) => describe(it, flagsOf(it, 'slave'), { 'master-host': HOST, 'master-port': portOf(id) }));
  const others = () => sentinels.filter((it) => it !== node.self).map((it) => describe(it, flagsOf(it, 'sentinel')));

  const aboutMaster = (answer: (status: SentinelStatus) => RedisReply, ifUnknown = noSuchMaster) => ({
    arity: [1, 1] as const,
    run: async ([name]: readonly string[]) => (name === MASTER_NAME ? answer(await node.status()) : ifUnknown),
  });
  const commands: RedisCommands = {
    'SENTINEL GET-MASTER-ADDR-BY-NAME': aboutMaster((status) => [HOST, portOf(status.master)], null),
    'SENTINEL MASTER': aboutMaster(master),
    'SENTINEL MASTERS': { arity: [0, 0], run: async () => [master(await node.status())] },
    'SENTINEL REPLICAS': aboutMaster(replicas),
    'SENTINEL SLAVES': aboutMaster(replicas),
    'SENTINEL SENTINELS': aboutMaster(others),
    ROLE: { arity: [0, 0], run: () => ['sentinel', [MASTER_NAME]] },
  };

  // Without this message, most clients would stay with an old master that is still reachable.
  node.watch(({ master: next }, { master: old }) => {
    if (next !== old) node.publish('+switch-master', `${MASTER_NAME} ${HOST} ${portOf(old)} ${HOST} ${portOf(next)}`);
  });
  return { mode: 'sentinel', replication: async () => ({ role: 'sentinel' }), connect: () => ({ commands }) };
}

const noSuchMaster = error(`No such master with that name. The name is ${MASTER_NAME}`);
