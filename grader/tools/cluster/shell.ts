/** The commands that a user types into a running cluster. */
import type { Json, NodeId } from '#contract';
import { didYouMean, REFUSED } from '#engine';
import { UsageError } from '#grading';
import type { Cluster } from './cluster.ts';
import { UNKNOWN } from './gateway/gateway.ts';
import { COMMAND_MAX } from './gateway/resp.ts';
import type { Input, Sessions } from './gateway/sessions.ts';
import { operate } from './operator.ts';
import { requestForms, requestOf, wordsOf } from './requests.ts';

interface Command {
  /** Its arguments, such as "KEY VALUE". "NODE…" stands for one or more. */
  readonly takes: string;
  readonly about: string;
  readonly run: (args: string[]) => Promise<string> | string;
}

export class Shell {
  private readonly cluster: Cluster;
  private readonly commands: ReadonlyMap<string, Command>;

  constructor(cluster: Cluster, sessions: Sessions | undefined) {
    this.cluster = cluster;
    const all = { ...(sessions && storeCommands(sessions)), ...this.faultCommands(), ...this.operatorCommands() };
    this.commands = new Map(Object.entries(all));
  }

  /** The form of each command, and what it does. */
  help(): (readonly [usage: string, about: string])[] {
    const { nodes, deployment } = this.cluster.plan;
    const firsts = nodes.filter((node) => nodes.find(({ role }) => role === node.role) === node);
    const requests = (deployment.store === undefined ? firsts : []).flatMap(({ id, role }) =>
      requestForms(deployment.protocol.roles[role]?.request).map((form) => [`${id} ${form}`, 'a request'] as const),
    );
    const commands = [...this.commands].map(([name, it]) => [`${name} ${it.takes}`.trim(), it.about] as const);
    return [...requests, ...commands];
  }

  /** Resolves to what happened, or to what is wrong with the command. */
  async run(line: string): Promise<string> {
    const [name = '', ...args] = wordsOf(line);
    try {
      if (this.cluster.links.ids.includes(name)) return this.request(name, args);
      const command = this.commands.get(name.toLowerCase());
      if (command === undefined)
        return `There is no command "${name}".${didYouMean(name, [...this.commands.keys()])} Type help for the list.`;
      const wanted = command.takes.match(/\S+/g)?.length ?? 0;
      if (command.takes.endsWith('…') ? args.length < wanted : args.length !== wanted)
        return `Usage: ${`${name} ${command.takes}`.trim()}${wanted > 1 ? '. Put quotes around values that contain spaces.' : ''}`;
      return await command.run(args);
    } catch (error) {
      if (error instanceof UsageError) return error.message;
      throw error;
    }
  }

  private request(node: NodeId, words: readonly string[]): string {
    const { links, plan } = this.cluster;
    const schema = plan.deployment.protocol.roles[plan.nodes.find(({ id }) => id === node)?.role ?? '']?.request;
    const forms = requestForms(schema);
    const codec = links.codecs.get(node)?.request;
    if (forms.length === 0 || codec === undefined) return `${node} takes no requests.`;
    const request = requestOf(schema, words);
    const checked = codec.copy(request);
    if (checked === REFUSED) return `Not sent: ${codec.refusal(request)}. The requests are: ${forms.join('; ')}`;
    return links.request(node, checked) ? '' : `${node} is ${this.cluster.stateOf(node)}.`;
  }

  /** `all` stands for every local node, and `leader` for the current leader. */
  private nodesIn(words: readonly string[], mustBeLocal = true): NodeId[] {
    const { links, local } = this.cluster;
    const nodes = words.flatMap((word) => (word === 'all' ? local : word === 'leader' ? links.leader()?.id : word));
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
      await cluster.kill(nodes);
      await cluster.restart(nodes);
    };
    const heal = () => {
      cluster.heal();
      return 'No node is paused or cut off.';
    };
    const names = cluster.plan.deployment.leads === undefined ? 'all' : 'leader or all';
    return {
      kill: fault(`kill -9 (NODE can also be ${names})`, 'Killed', (nodes) => cluster.kill(nodes), true),
      poweroff: fault('kill, and drop unsynced writes', 'Powered off', (nodes) => cluster.kill(nodes, true), true),
      restart: fault('start again from the data on disk', 'Restarted', restart),
      pause: fault('freeze until heal', 'Paused', (nodes) => cluster.pause(nodes)),
      partition: fault('cut these off from the other nodes', 'Cut off', (nodes) => cluster.partition(nodes)),
      heal: { takes: '', about: 'end the partition and all pauses', run: heal },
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
        const why = await operate(this.cluster, operator, name, node);
        return why === undefined ? 'OK' : `Error: ${why}.`;
      },
    });
    return Object.fromEntries(Object.entries(operator.commands).map(([name, it]) => [name, commandOf(name, it.about)]));
  }
}

function storeCommands(sessions: Sessions): { readonly [name: string]: Command } {
  const command = (takes: string, about: string, inputOf: (key: string, a: Json, b: Json) => Input): Command => ({
    takes,
    about,
    async run(words) {
      // As bytes, so that Redis clients see the same strings.
      const [key = '', a = '', b = ''] = words.map((word) => Buffer.from(word).toString('latin1'));
      if ((key + a + b).length > COMMAND_MAX) return `Commands are limited to ${COMMAND_MAX >> 10} KiB.`;
      const session = sessions.take();
      const outcome = await session.execute(inputOf(key, a, b));
      sessions.giveBack(session);
      if (typeof outcome === 'string') return JSON.stringify(Buffer.from(outcome, 'latin1').toString());
      return outcome === undefined
        ? `Error: ${UNKNOWN}.`
        : outcome
          ? 'OK'
          : 'Not swapped: the key has a different value.';
    },
  });
  return {
    put: command('KEY VALUE', 'set a key', (key, value) => ({ kind: 'put', key, value })),
    get: command('KEY', 'read a key', (key) => ({ kind: 'get', key })),
    append: command('KEY VALUE', 'append to a key', (key, value) => ({ kind: 'append', key, value })),
    cas: command('KEY OLD NEW', 'set a key if it has this value', (key, from, to) => ({ kind: 'cas', key, from, to })),
  };
}
