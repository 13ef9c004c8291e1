/** What a student's test can do to a cluster and its network. Times are ms of virtual time. */
import type { Json, NodeId } from '#contract';
import type { MessageName } from '../../engine/simulator/actions.ts';
import { type AnyNode, type NodeClass, TestNode } from './node.ts';
import type { Simulation } from './simulation.ts';

interface Link {
  readonly from: NodeId;
  readonly to: NodeId;
  /** Default: both directions. */
  readonly oneWay?: boolean;
}

/**
 * Time stands still between calls. A call throws if the program throws, reaches a todo or violates a rule, and if it
 * names a node or a message that does not exist.
 */
export class TestCluster {
  readonly #simulation: Simulation;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  /** Pass the node's class to get typed requests, outputs and status. */
  node<N extends AnyNode = AnyNode>(id: NodeId, type?: NodeClass<N>): TestNode<N> {
    const name = this.#simulation.classOf(id);
    if (type !== undefined && type.name !== name) throw new Error(`${id} runs the class ${name}, not ${type.name}.`);
    return new TestNode(this.#simulation, id);
  }

  /** All nodes, or those of one class. */
  nodes<N extends AnyNode = AnyNode>(type?: NodeClass<N>): TestNode<N>[] {
    const ids = this.#simulation.world.nodes.filter((id) => !type || this.#simulation.classOf(id) === type.name);
    if (ids.length === 0) throw new Error(`No node runs the class ${type?.name}. Start the cluster of another part.`);
    return ids.map((id) => this.node(id, type));
  }

  get now(): number {
    return this.#simulation.now;
  }

  /** The messages on their way, oldest first. Each can be passed to `deliver`, `drop`, `duplicate` or `delay`. */
  get inFlight(): (MessageName & { message: Json })[] {
    return this.#simulation.world
      .inFlight()
      .map(({ from, to, type, nth, message }) => ({ from, to, type, nth, message }));
  }

  /** One line for each event so far. */
  get trace(): string {
    return this.#simulation.trace;
  }

  /** The report of the violation or exception that has ended the run, if one has. */
  get failure(): string | undefined {
    return this.#simulation.failure;
  }

  /** Lets time pass. Messages arrive and timers fire. */
  advance(ms: number): void {
    this.advanceTo(this.now + ms);
  }

  /** If several things are due at exactly that time, only the first `steps` of them happen. Default: all. */
  advanceTo(ms: number, { steps }: { readonly steps?: number } = {}): void {
    this.#simulation.advanceTo(ms, steps);
  }

  /** Lets time pass until the condition holds. Throws if it still does not after `withinMs`. */
  advanceUntil(condition: () => boolean, withinMs = 10_000): void {
    this.#simulation.advanceTo(this.now + withinMs, undefined, condition);
    if (!condition())
      throw new Error(`The condition is still false after ${withinMs} ms. Print cluster.trace to see what happened.`);
  }

  /** The message arrives now. If the lab's links keep messages in order, those ahead of it arrive first. */
  deliver(message: MessageName): void {
    this.#simulation.act({ ...message, kind: 'deliver' });
  }

  drop(message: MessageName): void {
    this.#simulation.act({ ...message, kind: 'drop' });
  }

  duplicate(message: MessageName): void {
    this.#simulation.act({ ...message, kind: 'duplicate' });
  }

  delay(message: MessageName, ms: number): void {
    if (!(ms >= 0)) throw new Error(`A message cannot be delayed by ${ms} ms.`);
    this.#simulation.act({ ...message, kind: 'delay', ms });
  }

  /** The link loses its messages until it is healed. */
  cut(link: Link): void {
    this.#simulation.act({ ...link, kind: 'cut' });
  }

  /** Cuts every link between the two sides. By default, the other side is all the other nodes. */
  partition(side: readonly NodeId[], otherSide?: readonly NodeId[]): void {
    const others = otherSide ?? this.#simulation.world.nodes.filter((id) => !side.includes(id));
    for (const from of side) for (const to of others) this.cut({ from, to });
  }

  /** Heals one link, or all of them. */
  heal(link?: Link): void {
    if (link !== undefined) return this.#simulation.act({ ...link, kind: 'heal' });
    const { states, network } = this.#simulation.world;
    for (const from of states)
      for (const to of states) if (network.isCut(from.index, to.index)) this.heal({ from: from.id, to: to.id });
  }

  /** In a scenario that began as a counterexample: cancels the rest of that test's faults and requests. */
  takeOver(): void {
    this.#simulation.act({ kind: 'take-over' });
  }
}
