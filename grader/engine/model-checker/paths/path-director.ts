/**
 * Replays a search's path in an ordinary world, one step per millisecond. Nothing happens spontaneously: every event
 * waits for its step. If the program has changed since, a step whose message, timer or node no longer exists is
 * skipped.
 */
import type { Json, NodeId } from '#contract';
import { jsonInOriginalOrder } from '../../base/key-order.ts';
import { toMicros } from '../../base/time.ts';
import { crash, restart } from '../../simulator/crashes.ts';
import type { HeldMessage, Sent } from '../../simulator/messages.ts';
import type { NodeState } from '../../simulator/node-state.ts';
import type { RequestPlan, WorkloadReaction, WorkloadRequest } from '../../simulator/plan.ts';
import { controlEntry, Entry } from '../../simulator/queue.ts';
import { requestEntry, wake } from '../../simulator/workload.ts';
import type { Director, WorldState } from '../../simulator/world-state.ts';
import type { Facts } from '../../trace/facts.ts';
import type { ExploredNetwork } from '../model.ts';
import { canonical } from '../nodes/canonical.ts';
import type { PathStep } from './path.ts';

/** Virtual time for a path: one millisecond per step, plus one. */
export const durationOf = (steps: readonly PathStep[]): number => steps.length + 1;

interface InFlight extends HeldMessage {
  /** The sender's boot when it sent the message. */
  readonly boot: number;
  /** Whether it has arrived at least once. On a `set` it stays in flight even then. */
  arrived: boolean;
}

type Asked = Omit<WorkloadRequest, 'after'>;

export class PathDirector implements Director {
  private readonly network: ExploredNetwork;
  private readonly steps: readonly PathStep[];
  private world!: WorldState; // set by `begin`, before anything happens
  private messages: InFlight[] = [];
  private readonly pending = new Map<NodeId, Asked[]>();
  private readonly wakes: string[] = [];
  /** The latest steps that were followed without a gap, each as the number of its first event. */
  private followed: number[] = [];
  /** The steps that may repeat forever after the path. */
  private again: { readonly steps: number; readonly from: number } | undefined;
  /** For each node, by index: the timers that have fired since its last non-timer event. */
  private readonly fired: Set<string>[] = [];

  constructor(network: ExploredNetwork, steps: readonly PathStep[]) {
    this.network = network;
    this.steps = steps;
  }

  begin(world: WorldState): void {
    this.world = world;
    for (const step of this.steps) if (step.kind === 'boot') this.setOutcomes(step.node, step.outcomes);
    for (const [i, step] of this.steps.entries())
      world.queue.push(controlEntry(toMicros(i + 1), () => this.take(step)));
  }

  settle(): void {}
  delivered(): void {}
  output(): void {}
  status(): void {}
  /** At the end of a path that stops halfway, nothing counts as missing: it could still happen. */
  unfinished(): ReturnType<Director['unfinished']> {
    if (this.again !== undefined) return { kind: 'finished', again: this.again };
    const requests = [...this.pending.values()].flat();
    const resting =
      requests.length + this.awaited().length + this.wakes.length === 0 && this.world.states.every(this.isAtRest);
    return resting
      ? undefined
      : { kind: 'unmet-assumption', because: 'The path ends before everything has come to rest.' };
  }

  held(): readonly HeldMessage[] {
    return this.messages.filter((message) => !message.arrived && mayArrive(message));
  }

  /**
   * The messages that keep the world from being at rest. To the search, equal messages in a `set` are one message, so a
   * path delivers only one of the copies.
   */
  private awaited(): readonly HeldMessage[] {
    const arrived = new Set(this.messages.filter((message) => message.arrived).map(messageKey));
    return this.held().filter((message) => !arrived.has(messageKey(message)));
  }

  private readonly isAtRest = ({ up, index, timers }: NodeState): boolean =>
    up && [...timers.keys()].every((name) => this.fired[index]?.has(name));

  sent(sent: Sent, fact: Facts['send']): 'sent' {
    this.messages.push({ sent, ref: fact.ref, boot: sent.from.boot, arrived: false });
    return 'sent';
  }

  readonly takesOver = {
    planned: (requests: readonly RequestPlan[]): void => {
      for (const asked of [...requests].sort((a, b) => a.at - b.at)) this.addPending(asked);
    },
    applied: (step: WorkloadReaction<Json>): void => {
      const requests: WorkloadRequest[] = [...(step.requests ?? [])].sort((a, b) => a.after - b.after);
      for (const asked of requests) this.addPending(asked);
      this.wakes.push(...(step.wake ?? []).map(({ key }) => key));
    },
  };

  private addPending(asked: Asked): void {
    if (asked.isWork) this.cancelWork(asked.node);
    this.pending.set(asked.node, [...(this.pending.get(asked.node) ?? []), asked]);
  }

  private cancelWork(node: NodeId): void {
    this.pending.set(node, this.pending.get(node)?.filter(({ isWork }) => !isWork) ?? []);
  }

  private take(step: PathStep): void {
    const { world } = this;
    if (world.outcome !== undefined) return;
    if (step.kind === 'again') {
      const from = this.followed.at(-step.steps);
      this.again = from === undefined ? undefined : { steps: step.steps, from };
      return;
    }
    this.followed.push(world.event + 1);
    if (!this.follow(step)) this.followed = [];
    for (const { id, up } of world.states) if (!up) this.cancelWork(id);
  }

  /** False when the step no longer exists. */
  private follow(step: Exclude<PathStep, { kind: 'again' }>): boolean {
    const { world } = this;
    if (step.kind === 'boot') return true;
    if (step.kind === 'wake') return this.wake(step.key);
    const node = world.findNode(step.kind === 'deliver' ? step.to : step.node);
    if (node === undefined) return false;
    if (step.kind !== 'timer') this.fired[node.index] = new Set();
    if (step.kind === 'crash') {
      crash(world, node, undefined, false);
      return true;
    }
    const { keep } = step;
    node.outcomes = step.outcomes;
    if (keep !== undefined) node.armed = { keep: () => keep, restartAfter: undefined, deadline: undefined };
    const entry = this.entry(step, node);
    if (entry !== undefined) world.step(entry);
    else if (step.kind === 'restart') restart(world, node);
    node.armed = undefined;
    return entry !== undefined || step.kind === 'restart';
  }

  private setOutcomes(id: NodeId, outcomes: readonly number[]): void {
    const node = this.world.findNode(id);
    if (node !== undefined) node.outcomes = outcomes;
  }

  private wake(key: string): boolean {
    const place = this.wakes.indexOf(key);
    if (place < 0) return false;
    this.wakes.splice(place, 1);
    wake(this.world, key);
    return true;
  }

  /** What starts the step's handler. Undefined for a restart, and for what no longer exists. */
  private entry(
    step: Exclude<PathStep, { kind: 'wake' | 'crash' | 'again' | 'boot' }>,
    node: NodeState,
  ): Entry | undefined {
    const { world } = this;
    switch (step.kind) {
      case 'restart':
        return undefined;
      case 'timer': {
        const timer = node.timers.get(step.name);
        if (timer !== undefined) this.fired[node.index] = new Set(this.fired[node.index]).add(step.name);
        return timer;
      }
      case 'request': {
        const request = this.pending.get(step.node)?.shift()?.request;
        return request === undefined ? undefined : requestEntry(world, step.node, world.now, request);
      }
      case 'deliver': {
        const found = this.message(step);
        if (found === undefined) return undefined;
        const { sent, ref } = found;
        return new Entry(world.now, 0, 'message', node.index, sent.message, sent.from.index, ref);
      }
      default:
        return step satisfies never;
    }
  }

  /** The first message in flight that matches the step. A `set` keeps it. */
  private message(step: Extract<PathStep, { kind: 'deliver' }>): InFlight | undefined {
    const own = step.from === step.to;
    const wanted = canonical(step.message);
    const equal = this.messages.filter((inFlight) => {
      const { from, to, message } = inFlight.sent;
      return from.id === step.from && to.id === step.to && mayArrive(inFlight) && canonical(message) === wanted;
    });
    // A recording has no key orders, but it answers the same whichever of the equal messages arrives.
    const found = equal.find(({ sent }) => jsonInOriginalOrder(sent.message) === step.json) ?? equal[0];
    if (found === undefined) return undefined;
    found.arrived = true;
    if (own || this.network !== 'set') this.messages = this.messages.filter((message) => message !== found);
    return found;
  }
}

const messageKey = ({ sent }: HeldMessage): string => canonical([sent.from.id, sent.to.id, sent.message]);

/** A node's messages to itself are lost in a crash. */
const mayArrive = ({ sent, boot }: InFlight): boolean => sent.from !== sent.to || boot === sent.from.boot;
