/** Runs individual handlers of a model check's nodes, without a world around them. The question supplies the time. */
import type { Json, NodeId } from '#contract';
import type { WorldView } from '../../simulator/backend.ts';
import type { Closures } from '../../simulator/closures.ts';
import { SharedNode } from '../../simulator/current-node.ts';
import { type Bounds, type Effect, type ProtocolCodecs, START } from '../../simulator/effects.ts';
import { LiveBackend, type LiveProgram } from '../../simulator/live-backend.ts';
import { NodeState } from '../../simulator/node-state.ts';
import type { NodePlan } from '../../simulator/plan.ts';
import { nameOfLog } from '../../simulator/storage-view.ts';
import type { NodeError, StoreContent } from '../../trace/events.ts';
import type { FixedName } from './fields.ts';
import type { Question } from './node-runner.ts';

/** The nodes whose local states are queried. */
export interface Setting {
  /** In the order of the model's `nodes`. Clocks show their offset; their rates are ignored. */
  readonly nodes: readonly NodePlan[];
  readonly protocol: ProtocolCodecs;
  readonly bounds: Bounds;
  /** Distinguish one shared object from two equal ones from the start. Used for single runs. */
  readonly tellsApart?: boolean;
  /**
   * Believe a handler that appears only to print the time. Checking that takes reruns, which a tracer would mistake
   * for the handler's own work, and only a search needs the result.
   */
  readonly trustsPrints?: boolean;
}

/** What one handler did. */
export interface HandlerResult {
  readonly effects: readonly Effect[];
  readonly nodeError: NodeError | undefined;
  readonly status: Json;
  readonly readsClock: boolean;
  readonly printsClock: boolean;
  readonly lacksOutcome: boolean;
}

export class HandlerRunner {
  private readonly backend: LiveBackend;
  private readonly states: readonly NodeState[];
  private readonly view: { -readonly [K in keyof WorldView]: WorldView[K] };
  private readonly names: (ReadonlyMap<object, string> | undefined)[] = [];

  constructor({ nodes, protocol, bounds }: Setting, program: LiveProgram) {
    const ids: readonly NodeId[] = Object.freeze(nodes.map(({ id }) => id));
    this.states = nodes.map((plan, index) => {
      const codecs = protocol.roles[plan.role];
      if (codecs === undefined)
        throw new Error(`A model check gives ${plan.id} the role "${plan.role}", which the protocol does not have.`);
      if (plan.disk !== undefined)
        throw new Error(`A model check gives ${plan.id} a disk, but the model checker does not support disks yet.`);
      const clock = { offset: plan.clock?.offset ?? 0 };
      return new NodeState(index, { ...plan, clock }, ids, codecs, 0);
    });
    const roles = nodes.map(({ role }) => role);
    this.view = { nodes: ids, roles, placeOf: new Map(ids.map((id, at) => [id, at])), protocol, bounds, now: 0 };
    this.backend = new LiveBackend(program, true);
    this.backend.begin(this.view);
  }

  node(place: number): NodeState {
    const node = this.states[place];
    if (node === undefined) throw new Error(`a question to node ${place} of ${this.states.length}`);
    return node;
  }

  /** The node's latest instance; undefined where its constructor failed. */
  instance(place: number): object | undefined {
    return this.backend.boot(this.node(place)).instance;
  }

  /** A new instance of the class of `instance`, without fields, in a separate boot. */
  reopen(place: number, instance: object): object {
    return this.backend.reopen(this.node(place), instance);
  }

  loadStorage(place: number, content: StoreContent, durable: StoreContent): void {
    this.node(place).store.load(content, durable);
  }

  /** `identity` names the handler in draws. Its writes stay open in the store. */
  run({ node: place, kind, subject, from, clock = 0, outcomes }: Question, identity: number): HandlerResult {
    const node = this.node(place);
    this.view.now = clock;
    node.readsClock = false;
    node.printsClock = false;
    node.lacksOutcome = false;
    node.outcomes = outcomes;
    node.beginHandler();
    node.status = null; // so that the backend reports it in full
    node.handlerIdentity = identity;
    const { run } = node;
    run.effects = [];
    this.backend.handle(node, kind, kind === START ? null : subject, from);
    const status = run.nodeError === undefined ? this.backend.status(node) : undefined;
    const { effects, nodeError } = run;
    const { readsClock, printsClock, lacksOutcome } = node;
    return {
      effects,
      nodeError,
      status: nodeError === undefined ? (status ?? null) : null,
      readsClock,
      printsClock,
      lacksOutcome,
    };
  }

  /** Names the fixed objects that this node can hold, and the constants of the program that ran there last. */
  fixedName(place: number): FixedName {
    this.names[place] ??= this.fixedNamesAt(place);
    const names = this.names[place];
    const constantName = this.backend.boot(this.node(place)).program?.constantName;
    return (object) => {
      if (typeof object === 'symbol') return constantName?.(object);
      const name = names.get(object);
      if (name !== undefined) return name;
      const log = nameOfLog(object);
      if (log !== undefined) return `log ${log}`;
      const constant = constantName?.(object);
      return constant === undefined ? undefined : `constant ${constant}`;
    };
  }

  /** The closures of the program that ran there last. */
  closures(place: number): Closures | undefined {
    return this.backend.boot(this.node(place)).program?.closures;
  }

  /** Where the node's class, or a class that it extends, declares this field: "client.ts:7". */
  placeOfField(place: number, field: string): string | undefined {
    const { program, instance } = this.backend.boot(this.node(place));
    for (let at: object | undefined = instance; at; at = Object.getPrototypeOf(at)) {
      const made: unknown = Object.getOwnPropertyDescriptor(at, 'constructor')?.value;
      const name: unknown = Object.getOwnPropertyDescriptor(made ?? {}, 'name')?.value;
      const found = typeof name === 'string' ? program?.fieldPlaces?.[`${name}.${field}`] : undefined;
      if (found !== undefined) return found;
    }
    return undefined;
  }

  private fixedNamesAt(place: number): ReadonlyMap<object, string> {
    const node = this.node(place);
    const { port } = this.backend.boot(node);
    const names = new Map<object, string>([
      [port.storage, 'storage'],
      [port.nodes, 'nodes'],
      [port.peers, 'peers'],
    ]);
    // A program may keep our methods too, as in `this.send.bind(this)`.
    for (const [owner, object] of Object.entries({ Node: SharedNode.prototype, storage: port.storage }))
      for (const [key, { value, get, set }] of Object.entries(Object.getOwnPropertyDescriptors(object))) {
        const method = set === undefined ? value : get?.(); // a method that an instance can replace is an accessor
        if (typeof method === 'function') names.set(method, `${owner}.${key}`);
      }
    const add = (value: Json, name: string): void => {
      if (typeof value !== 'object' || value === null) return;
      names.set(value, name);
      for (const [key, part] of Object.entries(value)) add(part, `${name}.${key}`);
    };
    add(port.options as Json, 'options'); // a copy of the plan's
    return names;
  }
}
