/** The Redis commands of a server. Those with a key become requests to the student's program. */
import type { NodeId, RedisClient, RedisCommands, RedisNode, RedisReply, RedisService } from '#course';
import type { Reply, ServerOptions, ServerStatus } from '../../messages.ts';
import type { Summary } from './summary.ts';

export const HOST = '127.0.0.1';
export const OK: RedisReply = { simple: 'OK' };
export const error = (text: string): RedisReply => ({ error: `ERR ${text}` });

/** A WAIT without a limit is a series of requests with this timeout, since the lab's must have one. In ms. */
const WAIT_STEP = 1000;
/** A day, in ms. */
const WAIT_MAX = 86_400_000;

type Server = RedisNode<Summary<ServerStatus>, Reply, ServerOptions>;

/** How keys reach the program, and how its redirections reach the client. */
export interface Routing {
  readonly keyFor: (key: string) => string;
  readonly redirect: (kind: 'moved' | 'ask', key: string, to: NodeId) => RedisReply;
}

const direct: Routing = {
  keyFor: (key) => key,
  redirect: (kind) => error(`the program answered "${kind}", but this is not a Cluster`),
};

/** Redis's own words, which some clients look for. */
const errors = {
  READONLY: "READONLY You can't write against a read only replica.",
  NOREPLICAS: 'NOREPLICAS Not enough good replicas to write.',
  UNBLOCKED: 'UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)',
  CLUSTERDOWN: 'CLUSTERDOWN The cluster is down',
  TRYAGAIN: 'TRYAGAIN The key is being moved',
};

/** GET, SET, WAIT, DBSIZE and ROLE, for one connection. */
export function dataCommands(node: Server, connection: RedisClient, routing = direct): RedisCommands {
  const client = `client ${connection.id}`;
  const translate = (reply: Reply | undefined, key = ''): RedisReply => {
    switch (reply?.type) {
      case 'ok':
        return OK;
      case 'value':
        return reply.value;
      case 'waited':
        return reply.replicas;
      case 'error':
        return { error: errors[reply.code] };
      case 'moved':
      case 'ask':
        return routing.redirect(reply.type, key, reply.node);
      default:
        return error(`outcome unknown: the program of ${node.self} did not reply`);
    }
  };
  const get = async ([key = '']: readonly string[]) =>
    translate(await node.ask({ type: 'get', client, key: routing.keyFor(key) }), key);
  const set = async ([key = '', value = '', option]: readonly string[]) => {
    if (option !== undefined) return error('not executed: SET has no options here');
    const reply = await node.ask({ type: 'set', client, key: routing.keyFor(key), value });
    // Watchers lag behind. If a sentinel has just demoted this server, they must disconnect the client first.
    if (reply?.type === 'error' && reply.code === 'READONLY') await node.status();
    return translate(reply, key);
  };
  const wait = async (args: readonly string[]) => {
    const [replicas = 0, limit = 0] = args.map(Number);
    if (!args.every((it) => /^\d{1,9}$/.test(it)) || limit > WAIT_MAX)
      return error('value is not an integer or out of range');
    const timeout = limit || WAIT_STEP;
    for (;;) {
      const reply = await node.ask({ type: 'wait', client, replicas, timeout }, timeout);
      const goesOn = limit === 0 && reply?.type === 'waited' && reply.replicas < replicas && !connection.isEnding;
      if (!goesOn) return translate(reply);
    }
  };
  const role = async () => {
    const { master, replId, offset } = await node.status();
    // A status does not list a master's replicas.
    if (master === null) return ['master', offset, []];
    return ['slave', HOST, node.ports[master] ?? 0, isLinked(node, master, replId) ? 'connected' : 'connect', offset];
  };
  return {
    GET: { arity: [1, 1], key: 'readonly', run: get },
    SET: { arity: [2, Number.POSITIVE_INFINITY], key: 'write', run: set },
    WAIT: { arity: [2, 2], run: wait },
    DBSIZE: { arity: [0, 0], run: async () => (await node.status()).keys },
    ROLE: { arity: [0, 0], run: role },
  };
}

const isLinked = (node: Server, master: NodeId, replId: string | null) => replId !== null && node.reaches(master);

export async function replicationOf(node: Server): ReturnType<RedisService['replication']> {
  const { master, replId, offset } = await node.status();
  const position = { master_replid: replId ?? '', master_repl_offset: offset };
  if (master === null) return { role: 'master', ...position };
  const link = { master_host: HOST, master_port: node.ports[master] ?? 0 };
  return { role: 'slave', ...link, master_link_status: isLinked(node, master, replId) ? 'up' : 'down', ...position };
}

/** `isMonitored`: whether sentinels manage it. */
export function serveServer(node: Server, isMonitored = false): RedisService {
  // A real sentinel disconnects the clients of a server that it reconfigures, so that they ask it for the master again.
  if (isMonitored)
    node.watch((status, before) => {
      if (status.master !== null && before.master === null) node.disconnectClients();
    });
  const replicaOf = async ([host = '', port = '']: readonly string[]) => {
    const isHere = host === HOST || host === 'localhost';
    const found = node.peers.find((id) => isHere && `${node.ports[id]}` === port);
    const master = `${host} ${port}`.toUpperCase() === 'NO ONE' ? null : found;
    if (master === undefined) return error(`give NO ONE, or ${HOST} and the port of another server of this cluster`);
    node.receive({ type: 'replicaOf', master });
    await node.status(); // by then the new role is on the disk
    return OK;
  };
  const command = { arity: [2, 2], run: replicaOf } as const;
  return {
    mode: 'standalone',
    replication: () => replicationOf(node),
    connect: (client) => ({ commands: { ...dataCommands(node, client), REPLICAOF: command, SLAVEOF: command } }),
  };
}
