/**
 * The clients of a lab's key-value store (Raft §8). A session numbers its operations, finds the leader, and retries
 * with the same `(client, seq)`, so that the store can apply each operation exactly once.
 */
import { randomBytes } from 'node:crypto';
import type { Json, NodeId } from '#contract';
import type { Operation } from '../../engine/checkers/consistency/history.ts';
import type { RegisterInput } from '../../engine/checkers/consistency/models.ts';
import type { KeyValueStore } from '../../grading/course/deployment.ts';
import type { Links } from '../links.ts';
import { Admission } from './admission.ts';

export type Input = RegisterInput & { readonly key: string };

/** The value for a `get`, whether a `cas` swapped, and true for other writes. Undefined: the outcome is unknown. */
export type Outcome = string | boolean | undefined;

/** From a command's arrival to its answer. Jedis gives up after 2 s, and redis-py and go-redis resend after 5 s. */
export const DEADLINE_MS = 1500;
/** How long a server has to answer before the next one is asked. */
const ATTEMPT_MS = 300;
/** How long to wait before resending to the same leader. Each copy would enter its log. */
const RESEND_MS = 1000;
/** The wait before the next attempt, while no leader is known. */
const BACKOFF_MIN_MS = 10;
const BACKOFF_MAX_MS = 160;
/** The wait starts to grow only after this many waits, so that it does not prolong an ordinary election. */
const SHORT_WAITS = 40;

/** In ms. Unlike `performance.now()`, it is the same in all processes of a machine, so histories can be merged. */
export const machineTime = (): number => Number(process.hrtime.bigint() / 1000n) / 1000;

type Network = Pick<Links, 'ids' | 'request' | 'on' | 'termLedBy'>;

export class Sessions {
  /** If set, every operation is added to it, with times from `machineTime()`. */
  history: Operation<Input>[] | undefined;
  /** How many operations have been answered. */
  answered = 0;
  readonly links: Network;
  readonly store: KeyValueStore;
  /** Used by the gateway, which can have any number of callers. */
  readonly admission = new Admission();
  /** The server that answered last. */
  leader: NodeId;
  private readonly all = new Map<string, Session>();
  private readonly idle: Session[] = [];
  /** The store remembers the names of earlier gateways, and would drop writes under those names as duplicates. */
  private readonly prefix = randomBytes(6).toString('base64url');

  constructor(links: Network, store: KeyValueStore) {
    this.links = links;
    this.store = store;
    this.leader = links.ids[0] ?? '';
    links.on('output', (node, output) => {
      const reply = store.reply(output);
      if (reply !== undefined) this.all.get(reply.client)?.receive(node, reply);
    });
    links.on('closed', (node) => {
      for (const session of this.all.values()) session.lose(node);
    });
  }

  /** Sessions never expire in the store, and `redis-cli` connects once per command, so they come from a pool. */
  take(): Session {
    const session = this.idle.pop() ?? new Session(this, `${this.prefix}.${this.all.size + 1}`);
    this.all.set(session.name, session);
    session.server = this.leader;
    return session;
  }

  /** The session must have no operation in progress. */
  giveBack(session: Session): void {
    this.idle.push(session);
  }
}

interface Pending {
  readonly request: Json;
  readonly deadline: number;
  /** For each server that was asked: when that last happened, and the term in which it was leading then, if any. */
  readonly asked: Map<NodeId, { readonly at: number; readonly term: number | undefined }>;
  /** How often it has backed off. */
  waits: number;
  readonly finish: (result: string | undefined) => void;
}

/** In `asked`, for a server that has rejected or lost the request. */
const NOT_WORKING = { at: 0, term: undefined };

export class Session {
  readonly name: string;
  /** The server that it asks next. */
  server: NodeId = '';
  private readonly pool: Sessions;
  private seq = 0;
  private pending: Pending | undefined;
  private timer: NodeJS.Timeout | undefined;

  constructor(pool: Sessions, name: string) {
    this.pool = pool;
    this.name = name;
  }

  /** One at a time. `deadline` is a time from `performance.now()`. Never rejects. */
  async execute(input: Input, deadline = performance.now() + DEADLINE_MS): Promise<Outcome> {
    const { pool, name } = this;
    const { history } = pool;
    const operation = { client: name, input, asked: history === undefined ? 0 : machineTime() };
    const place = history?.length ?? 0;
    history?.push(operation);
    const result = await new Promise<string | undefined>((finish) => {
      this.pending = {
        request: pool.store.request(name, ++this.seq, input),
        deadline,
        asked: new Map(),
        waits: 0,
        finish,
      };
      this.attempt(this.pending);
    });
    if (result === undefined) return undefined; // it may still take effect, so it never ends in the history
    const hasSucceeded = input.kind !== 'cas' || result === pool.store.swapped;
    const output = input.kind === 'get' ? result : hasSucceeded;
    if (history !== undefined) history[place] = { ...operation, answer: { at: machineTime(), output } };
    pool.answered++;
    return output;
  }

  receive(node: NodeId, reply: NonNullable<ReturnType<KeyValueStore['reply']>>): void {
    const { pending } = this;
    if (pending === undefined || reply.seq !== this.seq || !pending.asked.has(node)) return;
    if ('result' in reply) {
      this.server = node;
      this.pool.leader = node;
      return this.finish(pending, reply.result);
    }
    pending.asked.set(node, NOT_WORKING); // whatever its status says, it is not working on the request
    if (node !== this.server) return;
    const { retryAt } = reply;
    if (retryAt !== null && this.isWorkingOn(pending, retryAt)) return this.retry(pending, BACKOFF_MAX_MS);
    // Each hint is followed only once, or a minority that still believes in its old leader would trap the session.
    // Nor is it followed to a dead leader: the session would ask the others without a pause, and slow their election.
    if (retryAt === null || pending.asked.has(retryAt) || !this.ask(pending, retryAt)) this.backOff(pending);
  }

  /** The connection to this node has closed. */
  lose(node: NodeId): void {
    const { pending } = this;
    if (pending === undefined) return;
    if (pending.asked.has(node)) pending.asked.set(node, NOT_WORKING);
    if (node === this.server) this.retry(pending, 0);
  }

  /** Whether the server got the request recently, and has been the leader ever since. */
  private isWorkingOn({ asked }: Pending, server: NodeId): boolean {
    const { at, term } = asked.get(server) ?? NOT_WORKING;
    return term !== undefined && term === this.pool.links.termLedBy(server) && performance.now() < at + RESEND_MS;
  }

  /** Asks this server, or else the next one that can be asked. */
  private attempt(pending: Pending, server = this.server): void {
    const { ids } = this.pool.links;
    const first = ids.indexOf(server);
    for (let step = 0; step < ids.length; step++)
      if (this.ask(pending, ids[(first + step) % ids.length] ?? server)) return;
    this.backOff(pending);
  }

  /** Returns false if the server is not connected, or is still working on the request. */
  private ask(pending: Pending, server: NodeId): boolean {
    const { links } = this.pool;
    const term = links.termLedBy(server);
    if (this.isWorkingOn(pending, server) || !links.request(server, pending.request)) return false;
    this.server = server;
    pending.asked.set(server, { at: performance.now(), term });
    this.retry(pending, ATTEMPT_MS);
    return true;
  }

  /** Exponential backoff, with jitter, so that sessions that have failed together do not all return together. */
  private backOff(pending: Pending): void {
    const doublings = Math.max(0, ++pending.waits - SHORT_WAITS);
    const longest = Math.min(BACKOFF_MIN_MS * 2 ** doublings, BACKOFF_MAX_MS);
    this.retry(pending, Math.max(BACKOFF_MIN_MS, (longest * (1 + Math.random())) / 2));
  }

  /** Asks the next server after `ms`, unless the deadline comes first. */
  private retry(pending: Pending, ms: number): void {
    const { ids } = this.pool.links;
    const left = pending.deadline - performance.now();
    const next = () => {
      if (performance.now() >= pending.deadline) return this.finish(pending, undefined);
      if (left <= ms) return this.retry(pending, ms); // the timer was early
      this.attempt(pending, ids[(ids.indexOf(this.server) + 1) % ids.length]);
    };
    clearTimeout(this.timer);
    this.timer = setTimeout(next, Math.max(0, Math.min(ms, left)));
  }

  private finish(pending: Pending, result: string | undefined): void {
    clearTimeout(this.timer);
    this.pending = undefined;
    pending.finish(result);
  }
}
