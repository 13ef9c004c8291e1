/**
 * The nodes of the reference search: every step copies one node's fields into a new instance and runs a handler there.
 * It only supports models whose fields are JSON data, lists, Maps and Sets, and share no object.
 */
import type { Json, Log, NodeConstructor, NodeId, Port, Storage, WriteOptions } from '#contract';
import { canonical, valueIn } from '../../../engine/model-checker/nodes/canonical.ts';
import { enter, SharedNode } from '../../../engine/simulator/current-node.ts';
import { type CallKind, type Effect, MESSAGE, REQUEST, START } from '../../../engine/simulator/effects.ts';
import type { NodePlan } from '../../../engine/simulator/plan.ts';
import type { WriteOp } from '../../../engine/trace/events.ts';

/** The classes of a model by role. All extend `SharedNode`. */
export type ReferenceClasses = { readonly [role: string]: abstract new () => object };

export interface ReferenceTimer {
  readonly name: string;
  readonly ms: number;
  /** Which of the node's handlers set it, counting only those whose timers are still armed. */
  readonly set: number;
}

/** One node. It never changes: a step makes another one. */
export interface ReferenceNode {
  /** The instance that holds the fields; null: the node is down. */
  readonly instance: object | null;
  /** JSON of what the storage holds, and of what a crash leaves of it. */
  readonly content: string;
  readonly durable: string;
  readonly timers: readonly ReferenceTimer[];
  readonly boot: number;
  readonly status: Json;
  /** All of the state above and the node's index: equal strings, equal nodes. */
  readonly text: string;
}

export interface ReferenceRun {
  readonly instance: object;
  readonly effects: readonly Effect[];
  readonly content: string;
  /** What a crash leaves of the storage, by number of effects before it (notes do not count). */
  readonly durable: readonly string[];
  readonly status: Json;
  readonly threw: boolean;
  /** The handler called `random()` more often than it has outcomes. */
  readonly lacksOutcome: boolean;
}

interface Content {
  keys: { [key: string]: Json };
  logs: { [log: string]: { first: number; values: Json[] } };
}
export const nothingDurable = '{"keys":{},"logs":{}}';

export function nodeDown(place: number, durable: string, boot: number): ReferenceNode {
  const text = `${place} down ${boot} ${durable}`;
  return { instance: null, content: durable, durable, timers: [], boot, status: null, text };
}

interface Instance {
  onStart(): void;
  onRequest(request: Json): void;
  onMessage(from: NodeId, message: Json): void;
  onTimer(name: string): void;
  readonly status: Json;
}

export class ReferenceHandlers {
  private readonly plans: readonly NodePlan[];
  private readonly ids: readonly NodeId[];
  private readonly classes: ReferenceClasses;
  private readonly ports: readonly Port[];
  private effects: Effect[] = [];
  private content: Content = JSON.parse(nothingDurable);
  private durable: string[] = [];
  private outcomes: number[] = [];
  private lacksOutcome = false;

  constructor(plans: readonly NodePlan[], classes: ReferenceClasses) {
    this.plans = plans;
    this.ids = plans.map(({ id }) => id);
    this.classes = classes;
    this.ports = plans.map((plan) => this.portOf(plan));
  }

  /** Runs one handler on a copy of the node. */
  run(
    place: number,
    before: ReferenceNode,
    kind: CallKind,
    subject: Json,
    from: number,
    outcomes: readonly number[],
  ): ReferenceRun {
    const { role } = this.plans[place] as NodePlan; // an index of `nodes`
    const NodeClass = this.classes[role] as unknown as new () => object; // classes of the model's own roles
    this.effects = [];
    this.outcomes = [...outcomes];
    this.lacksOutcome = false;
    this.content = JSON.parse(kind === START ? before.durable : before.content);
    this.durable = [before.durable];
    enter(this.ports[place] as Port); // as above
    let instance: object = {};
    let threw = false;
    try {
      instance = kind === START || before.instance === null ? new NodeClass() : copyOf(before.instance, NodeClass);
      call(instance as Instance, kind, subject, this.ids[from] ?? '');
    } catch {
      threw = true;
    }
    const { effects, durable, content } = this;
    const status = threw ? null : valueIn(canonical((instance as Instance).status ?? null));
    return { instance, effects, durable, content: canonical(content), status, threw, lacksOutcome: this.lacksOutcome };
  }

  private recordEffect(effect: Effect): void {
    this.effects.push(effect);
    this.durable.push(this.durable[this.durable.length - 1] as string); // `run` starts the list with one
  }

  private write(op: WriteOp, options: WriteOptions | undefined, perform: (content: Content) => void): void {
    perform(this.content);
    const lazy = options?.lazy === true;
    this.recordEffect({ kind: 'write', op, lazy });
    if (!lazy) this.durable[this.durable.length - 1] = canonical(this.content);
  }

  private portOf({ id, options }: NodePlan): Port {
    const { ids } = this;
    const peers = ids.filter((other) => other !== id);
    const asJson = (value: unknown) => valueIn(canonical(value));
    const send = (to: NodeId, message: unknown) =>
      this.recordEffect({ kind: 'send', to: ids.indexOf(to), message: asJson(message) });
    return {
      self: id,
      peers,
      nodes: ids,
      options: options ?? {},
      storage: this.storage(),
      get disk(): never {
        throw new Error('a model of the reference search has no disks');
      },
      send,
      broadcast: (message) => {
        for (const peer of peers) send(peer, message);
      },
      setTimer: (name, ms) => this.recordEffect({ kind: 'set-timer', name, ms }),
      cancelTimer: (name) => this.recordEffect({ kind: 'cancel-timer', name }),
      now: () => 0,
      random: () => {
        const outcome = this.outcomes.shift();
        if (outcome !== undefined) return outcome;
        this.lacksOutcome = true;
        throw new Error('no outcome');
      },
      output: (value) => this.recordEffect({ kind: 'output', value: asJson(value) }),
      note: () => {},
    };
  }

  /** Keys and appended logs: models use nothing else. */
  private storage(): Storage {
    const entries = (log: string) => (this.content.logs[log] ??= { first: 1, values: [] });
    const none = (): never => {
      throw new Error('a model of the reference search only appends to its logs');
    };
    return {
      get: (key: string) => {
        const value = this.content.keys[key];
        return value === undefined ? undefined : valueIn(canonical(value));
      },
      set: (key, value, options) => {
        const copy = valueIn(canonical(value));
        this.write({ kind: 'set', key, value: copy }, options, ({ keys }) => {
          keys[key] = copy;
        });
      },
      delete: (key, options) => this.write({ kind: 'delete', key }, options, ({ keys }) => delete keys[key]),
      keys: (prefix = '') =>
        Object.keys(this.content.keys)
          .filter((key) => key.startsWith(prefix))
          .sort(),
      log: (log): Log => ({
        first: 1,
        get length() {
          return entries(log).values.length;
        },
        append: (value, options) => {
          const copy = valueIn(canonical(value));
          const index = entries(log).values.length + 1;
          this.write({ kind: 'append', log, index, value: copy }, options, () => entries(log).values.push(copy));
          return index;
        },
        read: (index) => entries(log).values[index - 1],
        truncateFrom: none,
        discardBefore: none,
      }),
    } as Storage; // only the model knows the types of its values
  }
}

function call(node: Instance, kind: CallKind, subject: Json, from: NodeId): void {
  if (kind === START) node.onStart();
  else if (kind === REQUEST) node.onRequest(valueIn(canonical(subject)));
  else if (kind === MESSAGE) node.onMessage(from, valueIn(canonical(subject)));
  else node.onTimer(String(subject));
}

/** A new instance with copies of the fields. Only the constructor of `SharedNode` runs. */
function copyOf(instance: object, NodeClass: new () => object): object {
  const copy = Reflect.construct(SharedNode as NodeConstructor & (new () => object), [], NodeClass);
  for (const key of Object.keys(instance)) {
    const value = copied((instance as { readonly [key: string]: unknown })[key]);
    Object.defineProperty(copy, key, { value, writable: true, enumerable: true, configurable: true });
  }
  return copy;
}

function copied(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(copied);
  if (value instanceof Set) return new Set([...value].map(copied));
  if (value instanceof Map) return new Map([...value].map(([key, item]) => [copied(key), copied(item)]));
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, copied(item)]));
}

/** The timers that are armed after a handler. `fired`: the timer that started it. */
export function timersLeft(
  timers: readonly ReferenceTimer[],
  fired: Json,
  effects: readonly Effect[],
  ordered: boolean,
): readonly ReferenceTimer[] {
  const armed = new Map(timers.filter(({ name }) => name !== fired).map((timer) => [timer.name, timer]));
  for (const effect of effects) {
    if (effect.kind === 'cancel-timer') armed.delete(effect.name);
    if (effect.kind !== 'set-timer') continue;
    armed.set(effect.name, { name: effect.name, ms: ordered ? effect.ms : 0, set: ordered ? 1e9 : 0 });
  }
  const sets = [...new Set([...armed.values()].map(({ set }) => set))].sort((a, b) => a - b);
  const counted = [...armed.values()].map((timer) => ({ ...timer, set: sets.indexOf(timer.set) }));
  return counted.sort((a, b) => a.set - b.set || (a.name < b.name ? -1 : 1));
}

/** Whether this timer can fire next at its node: no shorter one was set earlier, or by the same handler. */
export const mayBeNext = (timers: readonly ReferenceTimer[], { ms, set }: ReferenceTimer): boolean =>
  !timers.some((other) => other.set <= set && other.ms < ms);

/** Fields as a string, in their own order, which handlers can see. */
export function fieldsText(value: unknown): string {
  if (typeof value !== 'object' || value === null) return value === undefined ? 'u' : JSON.stringify(value);
  const texts = (items: readonly unknown[]) => items.map((item) => fieldsText(item));
  if (Array.isArray(value)) return `[${texts(value).join()}]`;
  if (value instanceof Set || value instanceof Map)
    return `${value instanceof Set ? 'S' : 'M'}[${texts([...value]).join()}]`;
  return `{${Object.entries(value)
    .map(([key, item]) => `${JSON.stringify(key)}:${fieldsText(item)}`)
    .join()}}`;
}
