/**
 * A failing run as a likely cause examines it. It has what any rule can see, and neither the program's own fields nor
 * the violation's sentence.
 */
import type { NodeId } from '#contract';
import type { Fate, HandlerEvent, TraceEvent, WriteOp } from '../trace/events.ts';
import type { JsonTypes, ProtocolTypes } from '../trace/facts.ts';
import type { NodeView } from '../trace/picture.ts';
import type { DetailedViolation } from '../trace/violation-data.ts';

export interface FailingRun<T extends ProtocolTypes = JsonTypes> {
  readonly violation: DetailedViolation;
  readonly events: readonly TraceEvent[];
  /** Every handler that ran, in order. */
  readonly handlers: readonly RanHandler<T>[];
  /** Those of the facts ① and ②, which are the same if there is one fact. Undefined if the event is not a handler. */
  readonly first: RanHandler<T> | undefined;
  readonly second: RanHandler<T> | undefined;
  /** The nodes at the end of the run. */
  readonly nodes: readonly NodeView<T>[];
  /** Set if something did not happen. */
  readonly wait: Waiting | undefined;
  /** One of `nodes`. */
  viewOf(node: NodeId | null | undefined): NodeView<T> | undefined;
  /** The handlers of one node, in all of its boots. */
  handlersOf(node: NodeId | null | undefined): RanHandler<T>[];
  /** The handlers of a node since it last booted, even if it has crashed since. */
  lastBoot(node: NodeId | null | undefined): RanHandler<T>[];
  /** The handlers of the same node and boot, up to and including this one. */
  bootUpTo(handler: Pick<RanHandler, 'n' | 'node' | 'boot'>): RanHandler<T>[];
  /** The handlers of the node of ②, from ① to ②, both included. Empty unless both are handlers. */
  betweenFacts(): RanHandler<T>[];
  /** The handler that sent the message which this one received. */
  senderOf(handler: Pick<RanHandler, 'event'> | undefined): RanHandler<T> | undefined;
  /** The numbers of the events in which a node crashes. */
  crashesOf(node: NodeId | null | undefined): number[];
}

/** A part of `Wait` in the report's schema. */
interface Waiting {
  /** Empty if any node could have ended the wait. */
  readonly nodes: readonly NodeId[];
  /** The number of the event with which it began; null if it began with the run. */
  readonly since: number | null;
  /** Those that are set when the run ends. */
  readonly timers: readonly { readonly node: NodeId; readonly name: string }[];
}

export interface RanHandler<T extends ProtocolTypes = JsonTypes> {
  /** The number of its event, which a sentence cites as `#7`. */
  readonly n: number;
  readonly node: NodeId;
  /** Counts from 1. */
  readonly boot: number;
  readonly isBoot: boolean;
  /** Why it ran. At a boot, none of these is set. */
  readonly request?: T['request'];
  readonly from?: NodeId;
  readonly message?: T['message'];
  readonly timer?: string;
  readonly sends: readonly { readonly to: NodeId; readonly message: T['message']; readonly fate: Fate }[];
  readonly outputs: readonly T['output'][];
  readonly writes: readonly { readonly op: WriteOp; readonly lazy: boolean }[];
  readonly timersSet: readonly { readonly name: string; readonly ms: number }[];
  /** The node's status. At a restart, `before` is its last one before the crash. */
  readonly before: T['status'] | null;
  readonly after: T['status'] | null;
  /**
   * A crash kept some of its effects from happening. One that lost none still has `event.cut`, and reports no status.
   */
  readonly isCutShort: boolean;
  /** For everything else, such as cancelled timers and the order of the effects. */
  readonly event: HandlerEvent;
}
