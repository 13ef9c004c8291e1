/**
 * Runs the program's own clients of a sharded store, inside the launcher or the gateway. A client takes one request at
 * a time, so there are as many as there have been requests at once.
 */
import { randomBytes } from 'node:crypto';
import type { Json, NodeId } from '#contract';
import { REFUSED } from '../../engine/base/codec.ts';
import { jsonInOriginalOrder } from '../../engine/base/key-order.ts';
import type { List, ListOp } from '../../engine/checkers/serializability/history.ts';
import { MESSAGE, type ProtocolCodecs, REQUEST, START } from '../../engine/simulator/effects.ts';
import { Standalone } from '../../engine/simulator/standalone.ts';
import type { BuiltProgram } from '../../grading/compiler/program.ts';
import { codecsOf } from '../../grading/course/compile-protocol.ts';
import type { ShardedStore } from '../../grading/course/deployment.ts';
import type { Protocol } from '../../grading/course/suite.ts';
import { loadUnsandboxed } from '../../grading/sandbox/guest/load-unsandboxed.ts';
import { whereIn } from '../../grading/sandbox/guest/where.ts';
import { bounds, SIZE_MAX } from '../control.ts';
import type { Links } from '../links.ts';
import { printing } from '../node/printing.ts';
import { type Outgoing, Runtime } from '../node/runtime.ts';
import type { Failure } from '../node-process.ts';

type Request =
  | { readonly type: 'transaction'; readonly ops: readonly ListOp[] }
  | { readonly type: 'move'; readonly shard: string; readonly to: string };

/**
 * Two of these never come from the program. `stopped`: its client has failed or was closed, so the outcome is unknown.
 * `not-admitted`: the request was never passed to a client.
 */
export type Answer =
  | { readonly type: 'committed'; readonly results: readonly List[] }
  | { readonly type: 'aborted' | 'unknown' | 'moved' | 'refused' | 'stopped' | 'not-admitted' };

interface Client {
  readonly name: NodeId;
  readonly runtime: Runtime;
  readonly program: LoadedProgram;
  pending?: { readonly id: string; readonly finish: (answer: Answer) => void } | undefined;
}

interface Environment {
  readonly links: Pick<Links, 'groups' | 'request' | 'on'>;
  notice(text: string): void;
  reportFailure(client: NodeId, failure: Failure): void;
}

const loaded = (program: BuiltProgram) => ({
  start: loadUnsandboxed(program.code, program.stateless),
  where: whereIn(program),
  literals: program.literals,
});
type LoadedProgram = ReturnType<typeof loaded>;

/** A client never restarts, so what it stores need not reach a disk. */
const noLog = { append() {}, remember() {} };

export class Clients {
  readonly store: ShardedStore;
  /** How many transactions have committed. */
  answered = 0;
  /** The shards whose move has not been answered. */
  readonly moving = new Set<string>();
  private readonly environment: Environment;
  private readonly protocol: Protocol;
  private readonly codecs: ProtocolCodecs;
  private readonly groups: readonly string[];
  private program: LoadedProgram;
  private readonly running = new Map<NodeId, Client>();
  /** An operator gets only moves, and any other client only transactions. */
  private readonly idle = { transaction: new Set<Client>(), move: new Set<Client>() };
  /** The store remembers the clients and requests of earlier runs, and would take new ones for duplicates. */
  private readonly tag = randomBytes(5).toString('hex');
  private clientCount = 0;
  private requestCount = 0;
  private isClosed = false;

  constructor(store: ShardedStore, protocol: Protocol, program: BuiltProgram, environment: Environment) {
    this.store = store;
    this.protocol = protocol;
    this.codecs = codecsOf(protocol, SIZE_MAX);
    this.program = loaded(program);
    this.environment = environment;
    this.groups = [...environment.links.groups.keys()];
    environment.links.on('output', (server, output) => {
      const { client, json } = output as { client: NodeId; json: string }; // see `ShardedStore`
      const message = this.messageIn(json);
      if (message === REFUSED) return environment.notice(`${server} sent ${client} an invalid message.`);
      this.running.get(client)?.runtime.handle(MESSAGE, message, this.groups.indexOf(store.groupOf(server)));
    });
  }

  /**
   * Makes one attempt. After `limitMs` the answer is `unknown`, and the client dies, as the lab allows: it would go on
   * resending a request that nobody is waiting for. Never rejects.
   */
  async transact(ops: readonly ListOp[], limitMs = this.store.recoveryMs): Promise<Answer> {
    const answer = await this.ask({ type: 'transaction', ops }, limitMs);
    if (answer.type === 'committed') this.answered++;
    return answer;
  }

  /**
   * Makes one attempt, which may take forever, because the store relies on operators never to die. The shard must not
   * be `moving`. Never rejects.
   */
  async move(shard: string, to: string): Promise<Answer> {
    this.moving.add(shard);
    const answer = await this.ask({ type: 'move', shard, to });
    this.moving.delete(shard);
    return answer;
  }

  /** Later requests go to clients that run this program. */
  load(program: BuiltProgram): void {
    this.program = loaded(program);
  }

  close(): void {
    this.isClosed = true;
    for (const client of this.running.values()) this.stop(client);
  }

  private async ask(request: Request, limitMs?: number): Promise<Answer> {
    if (this.isClosed) return { type: 'stopped' };
    const client = this.take(request.type);
    if (!this.running.has(client.name)) return { type: 'stopped' }; // it failed as it started
    const id = `t${++this.requestCount}x${this.tag}`;
    const limit = limitMs === undefined ? undefined : setTimeout(() => this.stop(client, 'unknown'), limitMs);
    const answer = await new Promise<Answer>((finish) => {
      client.pending = { id, finish };
      // The program may change its request.
      client.runtime.handle(REQUEST, { ...structuredClone(request), id });
    });
    clearTimeout(limit);
    this.idle[request.type].add(client);
    return answer;
  }

  private take(type: Request['type']): Client {
    for (const client of this.idle[type]) {
      this.idle[type].delete(client);
      // An operator may still be cleaning up after its last move, so an outdated one is left running.
      if (client.program !== this.program && type === 'transaction') this.stop(client);
      if (client.program === this.program && this.running.has(client.name)) return client;
    }
    return this.start(`${type === 'move' ? 'o' : 'c'}${++this.clientCount}x${this.tag}`);
  }

  private start(name: NodeId): Client {
    const { program, environment } = this;
    let engineNote: string | undefined;
    const keepNote = (text: string) => {
      engineNote = text;
    };
    const node = new Standalone({
      // Of the other nodes, only the names are used.
      nodes: [...this.groups, name].map((id) => ({ id, ...this.store.client })),
      self: name,
      protocol: this.codecs,
      bounds,
      seed: Math.floor(Math.random() * 2 ** 32),
      program: { ...program, classes: this.protocol.roles, engineNote: keepNote },
    });
    const say = (text: string) => environment.notice(`${name} ${text}`);
    const runtime = new Runtime(printing(node, say), {
      wal: noLog,
      release: (effects) => {
        for (const effect of effects) this.release(client, effect);
      },
      fail: (problem) => {
        this.stop(client);
        environment.reportFailure(name, { problem: problem instanceof Error ? problem.message : problem, engineNote });
      },
    });
    const client: Client = { name, runtime, program };
    this.running.set(name, client);
    runtime.handle(START, null);
    return client;
  }

  private release({ name, runtime, pending }: Client, effect: Outgoing): void {
    if (effect.kind === 'output') {
      const answer = effect.value as Answer & { id: string }; // it fits the role's schema
      if (answer.id === pending?.id) pending.finish(answer);
    }
    if (effect.kind !== 'send') return;
    const { links } = this.environment;
    const { to, message } = effect;
    const group = this.groups[to];
    if (group === undefined) return void setImmediate(() => runtime.handle(MESSAGE, message, to)); // to itself
    const json = jsonInOriginalOrder(message);
    // Only the leader acts on it, so nobody has to find out which server that is.
    for (const server of links.groups.get(group) ?? []) links.request(server, { client: name, json });
  }

  private messageIn(json: string): Json | typeof REFUSED {
    try {
      return this.codecs.message.copyWithOrder(JSON.parse(json));
    } catch {
      return REFUSED;
    }
  }

  private stop({ name, runtime, pending }: Client, type: 'stopped' | 'unknown' = 'stopped'): void {
    runtime.stop();
    this.running.delete(name);
    pending?.finish({ type });
  }
}
