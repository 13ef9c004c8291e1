/** The commands that a user types into a running cluster. */
import { isUtf8 } from 'node:buffer';
import type { Json, NodeId } from '#contract';
import { REFUSED } from '../engine/base/codec.ts';
import { didYouMean } from '../engine/base/nearest.ts';
import { UsageError } from '../grading/course/errors.ts';
import type { Cluster } from './cluster.ts';
import { UNKNOWN } from './gateway/gateway.ts';
import { DEADLINE_MS, type Input, Sessions } from './gateway/sessions.ts';
import { operate } from './operator.ts';
import { callRedis } from './redis/call.ts';
import { COMMAND_MAX } from './redis/resp.ts';
import { replaceLogs } from './replace.ts';
import { parseRequest, requestForms, splitWords } from './requests.ts';
import type { Clients } from './sharded/clients.ts';
import { runCalls } from './sharded/redis-commands.ts';
import { retryUntil } from './sharded/retry.ts';
import { Transactions } from './sharded/transactions.ts';

interface Command {
  /** Its arguments, such as "KEY VALUE". "NODE…" stands for one or more. */
  readonly takes: string;
  readonly about: string;
  readonly run: (args: string[]) => Promise<string> | string;
}

type Usage = readonly [usage: string, about: string];

/** How many characters of a value are shown. */
const SHOWN_MAX = 1000;
/** How long `move` waits for its answer. */
const MOVE_MS = 5000;

export class Shell {
  private readonly cluster: Cluster;
  private readonly reload: () => Promise<boolean>;
  private readonly commands: ReadonlyMap<string, Command>;

  /** `reload` gives the cluster the program as it is on the disk now, and resolves to false if that cannot run. */
  constructor(cluster: Cluster, sessions: Sessions | Clients | undefined, reload: () => Promise<boolean>) {
    this.cluster = cluster;
    this.reload = reload;
    const all = {
      ...(sessions instanceof Sessions ? storeCommands(sessions) : sessions && shardCommands(cluster, sessions)),
      ...this.faultCommands(),
      ...this.replaceCommand(),
      ...this.operatorCommands(),
    };
    this.commands = new Map(Object.entries(all));
  }

  /** The form of each command, and what it does. */
  help(): Usage[] {
    const { nodes, deployment } = this.cluster.plan;
    const firsts = nodes.filter((node) => nodes.find(({ role }) => role === node.role) === node);
    const hasStore = deployment.store !== undefined || deployment.sharded !== undefined;
    const requests = (hasStore ? [] : firsts).flatMap(({ id, role }): Usage[] =>
      deployment.redis === undefined
        ? requestForms(deployment.protocol.roles[role]?.request).map((form) => [`${id} ${form}`, 'a request'] as const)
        : [[`${id} COMMAND…`, 'send a Redis command to a node, such as ROLE'] as const],
    );
    const commands = [...this.commands].map(([name, command]) => [usageOf(name, command), command.about] as const);
    return [...requests, ...commands];
  }

  /** Resolves to what happened, or to what is wrong with the command. */
  async run(line: string): Promise<string> {
    // The terminal's decoder leaves this character in place of bytes that it does not understand.
    if (line.includes('\uFFFD')) return 'Not run: the line is not valid UTF-8. Check the encoding of your input.';
    if (Buffer.byteLength(line) > COMMAND_MAX) return `Not run: commands are limited to ${COMMAND_MAX >> 10} KiB.`;
    const [name = '', ...args] = splitWords(line);
    try {
      if (Object.hasOwn(this.cluster.redisPorts, name)) return await this.redisCommand(name, args);
      if (this.cluster.links.ids.includes(name)) return this.request(name, args);
      const command = this.commands.get(name.toLowerCase());
      if (command === undefined)
        return `There is no command "${name}".${didYouMean(name, [...this.commands.keys()])} Type help for the list.`;
      const wanted = command.takes.match(/\S+/g)?.length ?? 0;
      const hasRightCount = command.takes.endsWith('…') ? args.length >= wanted : args.length === wanted;
      if (hasRightCount) return await command.run(args);
      const advice = wanted > 1 ? '. Put quotes around values that contain spaces.' : '';
      return `Usage: ${usageOf(name, command)}${advice}`;
    } catch (error) {
      if (error instanceof UsageError) return error.message;
      throw error;
    }
  }

  private request(node: NodeId, words: readonly string[]): string {
    const { links, plan } = this.cluster;
    const role = plan.nodes.find(({ id }) => id === node)?.role ?? '';
    const schema = plan.deployment.protocol.roles[role]?.request;
    const forms = requestForms(schema);
    const codec = links.codecs.get(node)?.request;
    if (forms.length === 0 || codec === undefined) return `${node} takes no requests.`;
    const request = parseRequest(schema, words);
    const checked = codec.copy(request);
    if (checked === REFUSED) return `Not sent: ${codec.refusal(request)}. The requests are: ${forms.join('; ')}`;
    return links.request(node, checked) ? '' : `${node} is ${this.cluster.stateOf(node)}.`;
  }

  private async redisCommand(node: NodeId, words: readonly string[]): Promise<string> {
    const state = this.cluster.stateOf(node);
    if (state !== 'up') return `${node} is ${state}.`;
    if (words.length === 0) return `Usage: ${node} COMMAND…, such as: ${node} ROLE`;
    const reply = await callRedis(this.cluster.redisPorts[node] ?? 0, words);
    return reply instanceof Error ? `Error: ${reply.message}` : shortened(JSON.stringify(reply));
  }

  /** The only node that claims to be a Redis master. */
  private master(): NodeId {
    const masters = this.cluster.masters();
    if (masters[0] !== undefined && masters.length === 1) return masters[0];
    throw new UsageError(
      masters.length === 0 ? 'There is no master at the moment.' : `The masters are ${masters.join(', ')}. Name one.`,
    );
  }

  /** In a sharded store, `g1` stands for all servers of that group, `g1.leader` for one, and `leaders` for one each. */
  private serversIn(word: string): readonly NodeId[] {
    const { links } = this.cluster;
    const [first] = links.groups.keys();
    if (word === 'leader')
      throw new UsageError(`Each group has its own leader. Write ${first}.leader for one, or leaders for all of them.`);
    const group = [...links.groups.keys()].find((name) => word === `${name}.leader`);
    if (group === undefined && word !== 'leaders') return links.groups.get(word) ?? [word];
    const leaders = links.leaders().filter((id) => group === undefined || links.groups.get(group)?.includes(id));
    if (leaders.length === 0) throw new UsageError(`There is no leader of ${group ?? 'any group'} at the moment.`);
    return leaders;
  }

  /** `all` stands for every local node, and `leader` or `master` for the current one. */
  private nodesIn(words: readonly string[], mustBeLocal = true): NodeId[] {
    const { links, local, plan } = this.cluster;
    const nodes = words.flatMap((word) => {
      if (word === 'master' && plan.deployment.redis !== undefined) return this.master();
      if (word === 'all') return local;
      if (plan.deployment.sharded !== undefined) return this.serversIn(word);
      return word === 'leader' ? links.leader()?.id : word;
    });
    for (const node of nodes) {
      if (node === undefined) throw new UsageError('There is no leader at the moment.');
      if (!links.ids.includes(node))
        throw new UsageError(`There is no node "${node}". The nodes are ${links.ids.join(', ')}.`);
      if (mustBeLocal && !local.includes(node))
        throw new UsageError(`${node} runs elsewhere. Type the command in its own window.`);
    }
    return [...new Set(nodes)].filter((node) => node !== undefined);
  }

  private faultCommands(): { readonly [name: string]: Command } {
    const { cluster } = this;
    const fault = (about: string, done: string, inject: (nodes: NodeId[]) => unknown, kills = false): Command => ({
      takes: 'NODE…',
      about,
      run: async (words) => {
        const nodes = this.nodesIn(words);
        await inject(nodes);
        const down = kills ? [] : nodes.filter((node) => cluster.stateOf(node) === 'down');
        return down.length > 0 ? `Down: ${down.join(', ')}.` : `${done} ${nodes.join(', ')}.`;
      },
    });
    const restart = async (nodes: NodeId[]) => {
      if (!(await this.reload())) throw new UsageError('Nothing was restarted. Fix the program, and try again.');
      await cluster.kill(nodes);
      await cluster.restart(nodes);
    };
    const heal = () => {
      cluster.heal();
      return 'No node is paused or cut off.';
    };
    const names = nodeAliases(cluster);
    return {
      kill: fault(`kill -9 (NODE can also be ${names})`, 'Killed', (nodes) => cluster.kill(nodes), true),
      poweroff: fault('kill, and drop unsynced writes', 'Powered off', (nodes) => cluster.kill(nodes, true), true),
      restart: fault('start again, with your latest code and the data on disk', 'Restarted', restart),
      pause: fault('freeze until heal', 'Paused', (nodes) => cluster.pause(nodes)),
      partition: fault('cut these off from the other nodes', 'Cut off', (nodes) => cluster.partition(nodes)),
      heal: { takes: '', about: 'end the partition and all pauses', run: heal },
    };
  }

  private replaceCommand(): { readonly [name: string]: Command } {
    const { cluster } = this;
    const { replacement } = cluster.plan.deployment;
    if (replacement === undefined) return {};
    const run = async (words: string[]) => {
      const nodes = this.nodesIn(words);
      const running = nodes.find((node) => cluster.stateOf(node) !== 'down');
      if (running !== undefined) return `${running} is still running. If you really want to replace it, kill it first.`;
      const leader = await replaceLogs(cluster, replacement, nodes);
      await cluster.restart(nodes);
      const down = nodes.filter((node) => cluster.stateOf(node) === 'down');
      if (down.length > 0) return `Copied the data of ${leader}, but ${down.join(', ')} did not start.`;
      return `Replaced ${nodes.join(', ')} with a copy of the data of ${leader}.`;
    };
    return {
      replace: { takes: 'NODE…', about: "give a server that has lost its log a copy of the leader's data", run },
    };
  }

  private operatorCommands(): { readonly [name: string]: Command } {
    const { operator } = this.cluster.plan.deployment;
    if (operator === undefined) return {};
    const commandOf = (name: string, about: string): Command => ({
      takes: 'NODE',
      about,
      run: async (words) => {
        const [node = '', other] = this.nodesIn(words, false);
        if (other !== undefined) return `Usage: ${name} NODE`;
        if (!this.cluster.hasAddress(node)) return `${node} has no address. Add one to everybody's cluster file first.`;
        const why = await operate(this.cluster, operator, name, node);
        return why === undefined ? 'OK' : `Error: ${why}.`;
      },
    });
    return Object.fromEntries(Object.entries(operator.commands).map(([name, it]) => [name, commandOf(name, it.about)]));
  }
}

/** The words that can stand for nodes, for the help. */
function nodeAliases({ plan, links }: Cluster): string {
  const { leads, redis, sharded } = plan.deployment;
  if (leads === undefined) return redis === undefined ? 'all' : 'master or all';
  const [group] = links.groups.keys();
  return sharded === undefined ? 'leader or all' : `${group}, ${group}.leader, leaders or all`;
}

function usageOf(name: string, { takes }: Command): string {
  return `${name} ${takes}`.trim();
}

const shortened = (text: string): string => (text.length > SHOWN_MAX ? `${text.slice(0, SHOWN_MAX)}…` : text);

/** In quotes. Bytes that are not UTF-8 are escaped, as `redis-cli` does. */
function describeValue(bytes: Buffer): string {
  const isText = isUtf8(bytes);
  const quoted = JSON.stringify(bytes.toString(isText ? 'utf8' : 'latin1', 0, 4 * SHOWN_MAX));
  const text = isText ? quoted : quoted.replace(/[^ -~]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16)}`);
  return text.length > SHOWN_MAX ? `${shortened(text)} (${bytes.length} bytes in all)` : text;
}

/** One character for each byte, so that Redis clients see the same strings. */
const asBytes = (word: string): string => Buffer.from(word).toString('latin1');

function storeCommands(sessions: Sessions): { readonly [name: string]: Command } {
  const command = (takes: string, about: string, inputOf: (key: string, a: Json, b: Json) => Input): Command => ({
    takes,
    about,
    async run(words) {
      const [key = '', a = '', b = ''] = words.map(asBytes);
      const session = sessions.take();
      const outcome = await session.execute(inputOf(key, a, b));
      sessions.giveBack(session);
      if (typeof outcome === 'string') return describeValue(Buffer.from(outcome, 'latin1'));
      if (outcome === undefined) return `Error: ${UNKNOWN}.`;
      return outcome ? 'OK' : 'Not swapped: the key has a different value.';
    },
  });
  return {
    put: command('KEY VALUE', 'set a key', (key, value) => ({ kind: 'put', key, value })),
    get: command('KEY', 'read a key', (key) => ({ kind: 'get', key })),
    append: command('KEY VALUE', 'append to a key', (key, value) => ({ kind: 'append', key, value })),
    cas: command('KEY OLD NEW', 'set a key if it has this value', (key, from, to) => ({ kind: 'cas', key, from, to })),
  };
}

function shardCommands({ links }: Cluster, clients: Clients): { readonly [name: string]: Command } {
  const { shards, shardFor } = clients.store;
  const groups = [...links.groups.keys()];
  const transactions = new Transactions(clients, { hasOneCaller: true });
  const call = (name: string) => async (words: string[]) => {
    const deadline = performance.now() + DEADLINE_MS;
    const replies = await runCalls(transactions, [{ name, args: words.map(asBytes) }], { deadline });
    if (typeof replies === 'string') return `Error: ${replies}.`;
    return name === 'GET' ? describeValue(Buffer.from(String(replies[0] ?? ''), 'latin1')) : 'OK';
  };
  const locate = ([key = '']: string[]) => `${shortened(key)} is in shard ${shardFor(asBytes(key))}.`;
  const move = async ([shard = '', to = '']: string[]) => {
    if (!shards.includes(shard)) return `There is no shard "${shard}". The shards are ${shards.join(', ')}.`;
    if (!groups.includes(to)) return `There is no group "${to}". The groups are ${groups.join(', ')}.`;
    const remedy = 'If a group has no leader, type heal, and restart its servers.';
    if (clients.moving.has(shard)) return `Not run: the last move of shard ${shard} has no answer yet. ${remedy}`;
    const { type } = await retryUntil(performance.now() + MOVE_MS, () => clients.move(shard, to));
    if (type === 'moved') return `Moved shard ${shard} to ${to}.`;
    if (type === 'refused') return `Error: the store refused every attempt to move shard ${shard}. Try again.`;
    if (clients.moving.has(shard)) return `The move has no answer yet, and continues in the background. ${remedy}`;
    return 'Error: outcome unknown: your Client answered neither "moved" nor "refused".';
  };
  return {
    put: { takes: 'KEY VALUE', about: 'set a key', run: call('SET') },
    get: { takes: 'KEY', about: 'read a key', run: call('GET') },
    append: { takes: 'KEY VALUE', about: 'append to a key', run: call('APPEND') },
    shard: { takes: 'KEY', about: 'show which shard a key is in', run: locate },
    move: { takes: 'SHARD GROUP', about: 'move a shard to another group', run: move },
  };
}
