/**
 * The state of a running world, shared by everything that changes it: handlers, effects, crashes, faults, directors.
 * `World` (`world.ts`) adds the loop.
 */
import type { Json, NodeId } from '#contract';
import { finish, mix, unit } from '../base/draw.ts';
import { Heap } from '../base/heap.ts';
import { type Micros, micros, toMicros } from '../base/time.ts';
import type { HandlerEvent, NodeError, Ref, TraceEffect, TraceEvent } from '../trace/events.ts';
import type { FactKind, Facts } from '../trace/facts.ts';
import type { Overdue, Violation } from '../trace/violation.ts';
import type { NodeBackend, WorldView } from './backend.ts';
import type { Deviations } from './deviations.ts';
import type { Bounds, ProtocolCodecs } from './effects.ts';
import type { HeldMessage, Sent } from './messages.ts';
import { Network } from './network.ts';
import { NodeState, namesIn } from './node-state.ts';
import type { Observer } from './observer.ts';
import {
  type AnyWorkload,
  defaults,
  type RequestPlan,
  type TriggeredFault,
  type WorkloadReaction,
  type WorldPlan,
} from './plan.ts';
import { Entry } from './queue.ts';

export interface WorldSetup {
  readonly plan: WorldPlan;
  readonly workload?: AnyWorkload | undefined;
  readonly seed: number;
  readonly backend: NodeBackend;
  readonly protocol: ProtocolCodecs;
  readonly bounds: Bounds;
  readonly observer: Observer;
  readonly director?: Director | undefined;
  /** Where the run departs from what the seed says; whatever it leaves out is already removed from `plan`. */
  readonly deviations?: Deviations | undefined;
  /** Stop the run at the first event after its `messages` exceed this. Default: no limit. */
  readonly messagesMax?: number | undefined;
  readonly newInterceptor?: (() => Interceptor) | undefined;
}

export interface Send<Message = Json> {
  readonly node: NodeId;
  readonly to: NodeId;
  readonly message: Message;
  /** Always 0 in a model check. */
  readonly at: Micros;
}

/** Changes what nodes send, before any rule or script sees it. */
export interface Interceptor {
  /** The messages that the handler sends in place of this one. */
  replace(send: Send): readonly Json[];
  /** Called for each message that is really sent, which a crash may prevent. */
  sent(send: Send): void;
}

/** A run with the default limit could not even process this many entries of the queue. */
const PENDING_MAX = defaults.eventsMax;

/** With a `tieOrder`, timers and requests share this tie, so they keep the order in which they were queued. */
const LOCAL_TIE = 1;

/** How a run ended. */
export type Outcome =
  /** `again`: this many steps at the end may repeat forever. `from` is the number of their first event. */
  | { readonly kind: 'finished'; readonly again?: { readonly steps: number; readonly from: number } }
  /** An adversary has made its last move (`walk-director.ts`). */
  | { readonly kind: 'walked' }
  /** The observer ended the run. */
  | { readonly kind: 'stopped' }
  | { readonly kind: 'node-error'; readonly node: NodeId; readonly event: number; readonly nodeError: NodeError }
  /** An `expect` of the script timed out. */
  | { readonly kind: 'overdue'; readonly violation: Overdue }
  /** A `never` of the script did not hold. */
  | { readonly kind: 'unexpected'; readonly violation: Violation }
  /** An `assume` of the script never happened. */
  | { readonly kind: 'unmet-assumption'; readonly because: string }
  /** The run had more than `max` events, or more than `max` of something that leads to ever more events. */
  | { readonly kind: 'events-max'; readonly max: number; readonly of?: Counted };

type Counted = 'messages' | 'messages and timers pending' | 'repeats of the same exchange of messages';

/** Directs a run from outside the nodes: a scenario's script, a path that a model check found, or a walk. */
export interface Director {
  begin(world: WorldState): void;
  /** Called after each event. */
  settle(): void;
  /** Called when any request reaches a node. */
  requested?(node: NodeId): void;
  /**
   * 'held': the director holds the message back. 'sent': it is in flight, and the director delivers it. Undefined: the
   * network routes it.
   */
  sent(sent: Sent, fact: Facts['send']): 'held' | 'sent' | undefined;
  /** The messages that it has not yet allowed to arrive. */
  held(): readonly HeldMessage[];
  /** By send: the messages that it held back, but then dropped, or released at the same instant. */
  readonly finalFates?: ReadonlyMap<Ref, 'sent' | 'dropped'>;
  delivered(from: NodeState, to: NodeState, fact: Facts['deliver']): void;
  output(fact: Facts['output']): void;
  status(fact: Facts['status']): void;
  /**
   * Why the director did not reach its end within the world's time; undefined when it did, unless the end is a special
   * one.
   */
  unfinished(): Extract<Outcome, { kind: 'unmet-assumption' | 'finished' }> | undefined;
  /**
   * If set, nothing happens automatically: requests, timers and wakes wait for the director, and boots keep the order
   * of `nodes`.
   */
  readonly takesOver?: {
    planned(requests: readonly RequestPlan[]): void;
    applied(step: WorkloadReaction<Json>): void;
  };
}

/**
 * The current handler's event. The observer receives it immediately, to keep events in order, and effects are added as
 * they are applied.
 */
type Draft = { -readonly [K in keyof HandlerEvent]: HandlerEvent[K] } & { readonly effects: TraceEffect[] };
/** A TraceEvent without its number and time. */
type Recorded = TraceEvent extends infer E ? (E extends TraceEvent ? Omit<E, 'n' | 'at'> : never) : never;

export abstract class WorldState implements WorldView {
  /** Changes only when a person or an adversary takes over (`take-over.ts`). */
  setup: WorldSetup;
  readonly interceptor: Interceptor | undefined;
  readonly nodes: readonly NodeId[];
  readonly roles: readonly string[];
  readonly placeOf = new Map<NodeId, number>();
  readonly states: readonly NodeState[];
  readonly protocol: ProtocolCodecs;
  readonly bounds: Bounds;
  readonly network: Network;
  readonly queue = new Heap<Entry>();
  now = micros(0);
  /** When the run ends, in µs, as far as is known now. */
  end: number;
  /** Number of the current event. */
  event = -1;
  /** How many messages have been sent, whatever became of them. They include the `shortTimers`. */
  messages = 0;
  /** The timers that were set for less than 1 ms. Each keeps its node as busy as a message to itself would. */
  shortTimers = 0;
  deliveries = 0;
  /** Faults that actually disrupted a message or an active node. */
  faults = 0;
  outcome: Outcome | undefined;
  isHealed = false;
  /** The plan's `endsWhen` may now give a different answer. */
  statusChanged = false;
  /** The workload's state. */
  workload: Json = null;
  readonly wants: { readonly [K in FactKind]: boolean };
  readonly eventsMax: number;
  /** If false, a timer waits outside the queue until a director or a person fires it. */
  firesTimers: boolean;
  /** Undefined when no handler is running, or when the run is not recorded. */
  draft: Draft | undefined;
  /** The triggered faults that are waiting, and how many more matching messages each waits for. */
  readonly triggers = new Map<TriggeredFault, number>();
  readonly tieOrder: readonly NodeId[] | undefined;

  constructor(setup: WorldSetup) {
    const { plan, protocol, deviations } = setup;
    this.setup = setup;
    this.end = toMicros(plan.until);
    this.interceptor = setup.newInterceptor?.();
    this.protocol = protocol;
    this.bounds = setup.bounds;
    this.wants = setup.observer.wants;
    this.eventsMax = plan.eventsMax ?? defaults.eventsMax;
    this.firesTimers = setup.director?.takesOver === undefined && plan.hasManualTimers !== true;
    this.tieOrder = plan.tieOrder;
    this.nodes = namesIn(plan.nodes);
    this.roles = plan.nodes.map(({ role }) => role);
    this.states = plan.nodes.map((node, index) => {
      this.placeOf.set(node.id, index);
      const codecs = protocol.roles[node.role];
      if (codecs === undefined)
        throw new Error(`The world's plan gives ${node.id} the role "${node.role}", which the protocol does not have.`);
      return new NodeState(
        index,
        node,
        this.nodes,
        codecs,
        setup.seed,
        deviations?.placeOf(node.id),
        deviations?.disk(node.id),
      );
    });
    if (plan.network.fifo && plan.faults?.some((it) => (it.kind === 'triggered' ? it.fault : it.kind) === 'partition'))
      throw new Error('A FIFO network is reliable: it cannot be partitioned. Use a hold filter.');
    this.network = new Network(
      plan.network,
      this.nodes.length,
      plan.healAt === undefined ? undefined : toMicros(plan.healAt),
      deviations,
    );
    setup.backend.begin(this);
  }

  findNode(id: NodeId): NodeState | undefined {
    return this.states[this.placeOf.get(id) ?? -1];
  }

  /** Processes one entry now, or defers it if its node is paused or busy. */
  abstract step(entry: Entry): void;

  /** Gives the next event its number, and stops a run that has too many. */
  nextEvent(): void {
    this.event++;
    if (this.event >= this.eventsMax && this.outcome === undefined)
      this.outcome = { kind: 'events-max', max: this.eventsMax };
    // Nodes that answer with a broadcast would fill the memory before the run had too many events.
    if (this.queue.size > PENDING_MAX)
      this.outcome ??= { kind: 'events-max', max: PENDING_MAX, of: 'messages and timers pending' };
    const { messagesMax } = this.setup;
    if (messagesMax !== undefined && this.messages > messagesMax)
      this.outcome ??= { kind: 'events-max', max: messagesMax, of: 'messages' };
  }

  /** Passes a fact to the observer, which may end the run. It sees no fact after that. */
  emit<K extends FactKind>(kind: K, fact: Facts[K]): void {
    if (this.outcome === undefined && this.setup.observer.fact(kind, fact)) this.outcome = { kind: 'stopped' };
  }

  /**
   * Whether the current handler runs to completion. It does even if the observer has just ended the run, because a
   * node that has done half of a handler is in a state that no real run has.
   */
  get finishesHandler(): boolean {
    return this.outcome === undefined || this.outcome.kind === 'stopped';
  }

  record(event: Recorded): void {
    this.setup.observer.event?.({ n: this.event, at: this.now, ...event } as TraceEvent);
  }

  /** Boots come before messages at the same moment; the seed orders them among themselves. */
  startEntry(node: NodeState): Entry {
    const ordered = this.setup.director?.takesOver !== undefined;
    const tie = ordered ? node.index - this.nodes.length : unit(this.tie(node.identity, node.boot)) - 1;
    return new Entry(this.now, tie, 'start', node.index, null, -1, 0);
  }

  tie(identity: number, salt: number): number {
    return this.tieOrder === undefined ? finish(mix(identity, salt)) : LOCAL_TIE;
  }

  /** Orders one copy of a message among everything that happens at the same moment. */
  messageTie({ from, to, tie }: Sent, copy: number): number {
    const ring = this.tieOrder;
    if (ring === undefined) return copy === 0 ? tie : finish(mix(tie, copy));
    const distance = (ring.indexOf(to.id) - ring.indexOf(from.id) + ring.length) % ring.length;
    return LOCAL_TIE + 1 + distance;
  }
}
