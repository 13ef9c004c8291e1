/**
 * Carries out a node's effects for real. All handlers of one turn of the event loop share one fsync (group commit), and
 * nothing leaves the node before the durable writes that precede it are on the disk.
 */
import type { Json } from '#contract';
import { type CallKind, type Effect, type NodeError, type Standalone, type StoredWrite, TIMER } from '#engine';
import { now, Timers } from './timers.ts';
import type { Wal } from './wal.ts';

export type Outgoing = Extract<Effect, { kind: 'send' | 'output' }> | { readonly kind: 'status'; readonly value: Json };

export interface Environment {
  readonly wal: Pick<Wal, 'append'>;
  /** Sends these, in order. */
  readonly release: (effects: readonly Outgoing[]) => void;
  /** Receives the program's error, or what the log threw. The runtime does nothing more afterwards. */
  readonly fail: (problem: NodeError | Error) => void;
}

export class Runtime {
  private readonly node: Pick<Standalone, 'handle' | 'status'>;
  private readonly environment: Environment;
  private readonly timers = new Timers((name) => this.handle(TIMER, name));
  private writes: StoredWrite[] = [];
  /** The effects before the first durable write of this turn, and those after it (undefined until there is one). */
  private free: Outgoing[] = [];
  private held: Outgoing[] | undefined;
  private status: Json | undefined;
  private isFlushDue = false;
  private hasFailed = false;

  constructor(node: Runtime['node'], environment: Environment) {
    this.node = node;
    this.environment = environment;
  }

  /** The arguments are as for `Standalone.handle`. */
  handle(kind: CallKind, subject: Json, from = -1): void {
    if (this.hasFailed) return;
    const effects = this.node.handle(kind, subject, from, now());
    if (!Array.isArray(effects)) return this.fail(effects);
    for (const effect of effects) this.apply(effect);
    if (!this.isFlushDue) setImmediate(() => this.flush());
    this.isFlushDue = true;
  }

  private apply(effect: Effect): void {
    switch (effect.kind) {
      case 'send':
      case 'output':
        return void (this.held ?? this.free).push(effect);
      case 'write':
        return this.write(effect.op, effect.lazy);
      case 'put':
        return this.write({ kind: 'put', copy: effect.copy, page: effect.page, data: effect.data }, false);
      case 'set-timer':
        return this.timers.set(effect.name, effect.ms);
      case 'cancel-timer':
        return this.timers.cancel(effect.name);
      case 'get':
        return; // only traces show these
      default:
        return effect satisfies never;
    }
  }

  private write(write: StoredWrite, isLazy: boolean): void {
    this.writes.push(write);
    if (!isLazy) this.held ??= [];
  }

  private flush(): void {
    if (this.hasFailed) return;
    const { writes, free, held, node, environment } = this;
    this.writes = [];
    this.free = [];
    this.held = undefined;
    this.isFlushDue = false;
    if (node.status !== this.status) (held ?? free).push({ kind: 'status', value: node.status });
    this.status = node.status;
    if (held !== undefined) environment.release(free); // these need not wait for the fsync
    try {
      if (writes.length > 0) environment.wal.append(writes, held !== undefined);
    } catch (error) {
      return this.fail(error as Error); // from the file system
    }
    environment.release(held ?? free);
  }

  private fail(problem: NodeError | Error): void {
    this.hasFailed = true;
    this.environment.fail(problem);
  }
}
