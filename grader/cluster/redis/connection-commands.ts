/** The Redis commands that concern only a connection, and the state that they keep. Clients need them to connect. */
import type {
  RedisCall,
  RedisCommand,
  RedisCommands,
  RedisConnection,
  RedisReply,
  RedisService,
} from '../../grading/course/redis-service.ts';
import { Multi } from './multi.ts';
import { error, OK, wrongArity } from './resp.ts';

const VERSION = '7.2.0';
const MANY = Number.POSITIVE_INFINITY;

type Service = Pick<RedisService, 'mode' | 'replication'>;

export class ConnectionCommands {
  /** The version of RESP: 2 or 3. */
  version = 2;
  /** The name that the client library has given, if any. */
  library = '';
  hasQuit = false;
  private readonly service: Service;
  private readonly id: number;
  private readonly push: (items: readonly RedisReply[]) => void;
  private readonly channels = new Set<string>();
  private readonly patterns = new Set<string>();
  /** Undefined if the service has no transactions. */
  private multi: Multi | undefined;
  private isInRefusedTransaction = false;
  private own: RedisCommands = {};
  private all = new Map<string, Pick<RedisCommand, 'arity' | 'refusal'> & { readonly run: Run }>();

  /** `push` sends a message that is not a reply. */
  constructor(service: Service, id: number, push: ConnectionCommands['push']) {
    this.service = service;
    this.id = id;
    this.push = push;
  }

  /** Adds the service's commands. */
  include({ commands, exec }: RedisConnection): void {
    this.own = commands;
    this.multi = exec && new Multi((calls, arrivedAt) => this.runQueued(exec, calls, arrivedAt));
    const subscriptions = this.service.mode === 'sentinel' ? this.subscriptionCommands() : {};
    this.all = new Map(
      Object.entries({ ...this.basicCommands(), ...subscriptions, ...this.multi?.commands, ...commands }),
    );
  }

  /** Undefined if the command has been answered by `push`. */
  execute(words: readonly string[], arrivedAt: number): ReturnType<Run> {
    const first = words[0]?.toUpperCase() ?? '';
    // Clients send a whole transaction without waiting, so refusing only MULTI would run its commands one by one.
    if ((first === 'MULTI' && this.multi === undefined) || this.isInRefusedTransaction) {
      this.isInRefusedTransaction = first !== 'EXEC' && first !== 'DISCARD';
      return error('not executed: transactions are not supported');
    }
    const name = this.all.has(first) ? first : `${first} ${words[1]?.toUpperCase()}`;
    const command = this.all.get(name);
    if (command === undefined) return this.refuse(this.unknown(words));
    const args = words.slice(name === first ? 1 : 2);
    const [min, max] = command.arity;
    if (args.length < min || args.length > max) return this.refuse(wrongArity(name), name);
    const refusal = command.refusal?.(args);
    if (refusal !== undefined) return this.refuse(error(`not executed: ${refusal}`));
    return this.multi?.queue({ name, args }) ?? command.run(args, arrivedAt);
  }

  /** Returns the same reply, and fails the command's transaction, if it is in one. */
  refuse(reply: RedisReply, command = ''): RedisReply {
    return this.multi?.refuse(reply, command.toUpperCase()) ?? reply;
  }

  /** Sends the message if the client has subscribed to it. */
  publish(channel: string, message: string): void {
    if (this.channels.has(channel)) this.push(['message', channel, message]);
    for (const pattern of this.patterns)
      if (matches(pattern, channel)) this.push(['pmessage', pattern, channel, message]);
  }

  /** Commands such as PING touch no data, so they can run after the service has run its own. */
  private async runQueued(exec: NonNullable<RedisConnection['exec']>, calls: readonly RedisCall[], arrivedAt: number) {
    const ownCalls = calls.filter(({ name }) => name in this.own);
    const ownReplies = await exec(ownCalls, arrivedAt);
    if (!Array.isArray(ownReplies)) return ownReplies;
    const replies: RedisReply[] = [];
    for (const { name, args } of calls)
      replies.push(name in this.own ? ownReplies.shift() : await this.all.get(name)?.run(args, arrivedAt));
    return replies;
  }

  private unknown([first = '', second = '']: readonly string[]): RedisReply {
    const isFamily = [...this.all.keys()].some((name) => name.startsWith(`${first.toUpperCase()} `));
    const what = isFamily ? `subcommand '${second.slice(0, 40)}'` : `command '${first.slice(0, 40)}'`;
    return error(`unknown ${what}; this server has ${Object.keys(this.own).join(', ')}`);
  }

  private basicCommands(): RedisCommands {
    const setInfo = ([field = '', value = '']: readonly string[]) => {
      if (field.toUpperCase() === 'LIB-NAME') this.library = value;
      return OK;
    };
    const quit = () => {
      this.hasQuit = true;
      return OK;
    };
    const ping = ([text]: readonly string[]) =>
      this.version === 2 && this.subscriptionCount() > 0 ? ['pong', text ?? ''] : (text ?? { simple: 'PONG' });
    return {
      HELLO: { arity: [0, MANY], run: ([version = `${this.version}`]) => this.hello(version) },
      PING: { arity: [0, 1], run: ping },
      ECHO: { arity: [1, 1], run: ([text = '']) => text },
      INFO: { arity: [0, MANY], run: () => this.info() },
      SELECT: { arity: [1, 1], run: ([index]) => (index === '0' ? OK : error('DB index is out of range')) },
      QUIT: { arity: [0, MANY], run: quit },
      'CLIENT SETINFO': { arity: [2, 2], run: setInfo },
      'CLIENT SETNAME': { arity: [1, 1], run: () => OK },
      // rueidis needs it to connect. It caches nothing as long as CLIENT CACHING is refused.
      'CLIENT TRACKING': { arity: [1, MANY], run: () => OK },
      ...(this.service.mode === 'cluster' && { COMMAND: { arity: [0, 0], run: () => this.describeCommands() } }),
    };
  }

  private async hello(version: string): Promise<RedisReply> {
    if (version !== '2' && version !== '3') return { error: 'NOPROTO unsupported protocol version' };
    const { mode } = this.service;
    const role = (await this.service.replication()).role.replace('slave', 'replica');
    this.version = Number(version);
    return {
      fields: { server: 'lockstep', version: VERSION, proto: this.version, id: this.id, mode, role, modules: [] },
    };
  }

  private async info(): Promise<string> {
    const { mode } = this.service;
    const sections = {
      Server: { redis_version: VERSION, redis_mode: mode },
      Replication: await this.service.replication(),
      Cluster: { cluster_enabled: Number(mode === 'cluster') },
    };
    const linesOf = (fields: object) => Object.entries(fields).map(([name, value]) => `${name}:${value}\r\n`);
    return Object.entries(sections)
      .map(([title, fields]) => `# ${title}\r\n${linesOf(fields).join('')}`)
      .join('\r\n');
  }

  /** redis-py learns from this where a command's key is, and sends no command that is not listed. */
  private describeCommands(): RedisReply {
    return [...this.all].map(([name, { arity }]) => {
      const [min, max] = arity;
      const key = this.own[name]?.key;
      const [word = '', subcommand] = name.toLowerCase().split(' ');
      // Redis's arity includes the command's name, and is negative if it is only a minimum.
      const wordsMin = subcommand === undefined ? min + 1 : 2;
      const isExact = subcommand === undefined && min === max;
      const flags = key === undefined ? [] : [{ simple: key }];
      const firstLastAndStepOfKeys = key === undefined ? [0, 0, 0] : [1, 1, 1];
      // No ACL categories, tips, key specifications or subcommands.
      return [word, isExact ? wordsMin : -wordsMin, flags, ...firstLastAndStepOfKeys, [], [], [], []];
    });
  }

  private subscriptionCount(): number {
    return this.channels.size + this.patterns.size;
  }

  /** Each name is confirmed by a message of its own. */
  private subscriptionCommands() {
    const subscribe = (kind: string, names: Set<string>) => ({
      arity: [1, MANY] as const,
      run: (args: readonly string[]) => {
        for (const name of args) {
          names.add(name);
          this.push([kind, name, this.subscriptionCount()]);
        }
        return undefined;
      },
    });
    const unsubscribe = (kind: string, names: Set<string>) => ({
      arity: [0, MANY] as const,
      run: (args: readonly string[]) => {
        const leaving = args.length > 0 ? args : [...names];
        if (leaving.length === 0) this.push([kind, null, this.subscriptionCount()]);
        for (const name of leaving) {
          names.delete(name);
          this.push([kind, name, this.subscriptionCount()]);
        }
        return undefined;
      },
    });
    return {
      SUBSCRIBE: subscribe('subscribe', this.channels),
      PSUBSCRIBE: subscribe('psubscribe', this.patterns),
      UNSUBSCRIBE: unsubscribe('unsubscribe', this.channels),
      PUNSUBSCRIBE: unsubscribe('punsubscribe', this.patterns),
    };
  }
}

type Run = (args: readonly string[], arrivedAt: number) => RedisReply | Promise<RedisReply> | undefined;

/** Of Redis's wildcards, only a final `*` is supported. */
const matches = (pattern: string, channel: string): boolean =>
  pattern.endsWith('*') ? channel.startsWith(pattern.slice(0, -1)) : channel === pattern;
