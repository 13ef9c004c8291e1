/** What a student's test can do to a node, and what it can see of it. */
import type { Json, NodeId, NodeMembers } from '#contract';
import { inOriginalOrder } from '../../engine/base/key-order.ts';
import type { Simulation } from './simulation.ts';

export type AnyNode = NodeMembers<unknown, unknown, unknown, unknown>;
export type NodeClass<N extends AnyNode> = abstract new () => N;

type MessageOf<N extends AnyNode> = Parameters<N['send']>[1];
type RequestOf<N extends AnyNode> = Parameters<N['onRequest']> extends [infer Request] ? Request : unknown;
type OutputOf<N extends AnyNode> = Parameters<N['output']>[0];
type StatusOf<N extends AnyNode> = N extends { readonly status: infer Status } ? Status : unknown;

/** An action takes no time. It throws if the program throws, reaches a todo or violates a rule. */
export class TestNode<N extends AnyNode = AnyNode> {
  readonly id: NodeId;
  // Truly private, or Vitest would print the whole simulator when an assertion about a node fails.
  readonly #simulation: Simulation;

  constructor(simulation: Simulation, id: NodeId) {
    this.id = simulation.stateOf(id).id;
    this.#simulation = simulation;
  }

  /** Calls `onRequest`. The request is lost if the node is down. */
  request(request: RequestOf<N>): void {
    this.#simulation.act({ kind: 'request', node: this.id, request: request as Json }); // `act` validates it
  }

  /** Moves the node's clock forward until this timer fires. Earlier timers fire too. Throws if it is not set. */
  fire(timer: string): void {
    this.#simulation.act({ kind: 'fire', node: this.id, timer });
  }

  /** The node loses its fields, its timers and its lazy writes, and stays down until `restart`. */
  crash(): void {
    this.#simulation.act({ kind: 'crash', node: this.id });
  }

  /** Boots a new instance of the class. Throws if the node has not crashed. */
  restart(): void {
    this.#simulation.act({ kind: 'restart', node: this.id });
  }

  /** Messages, requests and timers wait until `resume`. */
  pause(): void {
    this.#simulation.act({ kind: 'pause', node: this.id });
  }

  resume(): void {
    this.#simulation.act({ kind: 'resume', node: this.id });
  }

  get isUp(): boolean {
    return this.#simulation.stateOf(this.id).up;
  }

  get peers(): readonly NodeId[] {
    return this.#simulation.stateOf(this.id).peers;
  }

  get options(): N['options'] {
    return this.#simulation.stateOf(this.id).options;
  }

  /** Everything that it has sent since the test began, oldest first. */
  get sent(): { to: NodeId; message: MessageOf<N> }[] {
    return this.#simulation.viewOf(this.id).sent.map(({ to, message }) => ({ to, message: inOriginalOrder(message) }));
  }

  /** Everything that it has output since the test began, oldest first. */
  get outputs(): OutputOf<N>[] {
    return this.#simulation.viewOf(this.id).outputs.map(({ value }) => value);
  }

  /** The names of the timers that are set, earliest first. */
  get timers(): string[] {
    const timers = [...this.#simulation.stateOf(this.id).timers];
    return timers.sort(([, a], [, b]) => a.due - b.due).map(([name]) => name);
  }

  /** Key → value, for everything in `this.storage` except the logs. */
  get stored(): { [key: string]: Json } {
    const { keys } = this.#simulation.stateOf(this.id).store.content();
    return Object.fromEntries(keys.map(([key, value]) => [key, inOriginalOrder(value)]));
  }

  /** Name → the entries that have not been discarded, for each log in `this.storage` that has been used. */
  get logs(): { [name: string]: readonly Json[] } {
    const { logs } = this.#simulation.stateOf(this.id).store.content();
    return Object.fromEntries(logs.map(([name, , entries]) => [name, entries.map(inOriginalOrder)]));
  }

  /** Page number → what was last written successfully to its two copies on `this.disk`. */
  get pages(): Map<number, readonly [Json | undefined, Json | undefined]> {
    return new Map(this.#simulation.viewOf(this.id).pages);
  }

  /** Throws if the node is down. */
  get status(): StatusOf<N> {
    this.assertUp('status');
    return this.#simulation.stateOf(this.id).status as StatusOf<N>; // a copy of what its getter returned
  }

  /** Name → value, including `private` fields. The values are not copies. Throws if the node is down. */
  get fields(): { [name: string]: unknown } {
    this.assertUp('fields');
    return { ...this.#simulation.instanceOf(this.id) };
  }

  private assertUp(what: string): void {
    if (!this.isUp) throw new Error(`${this.id} is down, so it has no ${what}. Check isUp first, or restart it.`);
  }
}

/** A node whose peers are played by the test. */
export class SingleNode<N extends AnyNode> extends TestNode<N> {
  readonly #simulation: Simulation;

  constructor(simulation: Simulation, id: NodeId) {
    super(simulation, id);
    this.#simulation = simulation;
  }

  /** Calls `onMessage`. The message is lost if the node is down. Throws if the lab has no such sender or message. */
  receive(from: NodeId, message: MessageOf<N>): void {
    this.#simulation.inject(from, this.id, message as Json); // `inject` validates it
  }

  /** Lets `ms` milliseconds pass. Timers fire, and the node's messages to itself arrive. */
  advance(ms: number): void {
    this.#simulation.advanceTo(this.#simulation.now + ms);
  }
}
