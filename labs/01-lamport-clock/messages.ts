/**
 * The messages, requests, outputs and statuses of lab 01. Each schema is both a type and a run-time check. Every object
 * is closed: an extra field is rejected, just like a missing one.
 */
import { record, type Static, Type, tagged } from '#schemas';

const Id = Type.String({ minLength: 1 });
const Process = Type.String({ minLength: 1 });
/** A reading of a logical clock. */
const Time = Type.Integer({ minimum: 0 });

/** Only for the processes in `tests/played.ts`: where their clocks start, and how far each event advances them. */
export interface PlayedOptions {
  readonly start: number;
  readonly step: number;
}

// ── A. Logical clock ────────────────────────────────────────────────────────────────────────────────────────────────

/** Sent on a `send` request. `stamp` is T_m: the time of the event that sent it. */
export const ClockMessage = tagged('event', { id: Id, stamp: Time });
export type ClockMessage = Static<typeof ClockMessage>;

export const ClockRequest = Type.Union([tagged('local', { id: Id }), tagged('send', { id: Id, to: Process })]);
export type ClockRequest = Static<typeof ClockRequest>;

const EventKind = Type.Union([Type.Literal('local'), Type.Literal('send'), Type.Literal('receive')]);

/** Output exactly one per event, from the handler in which it happens. `id` is the id of the request or message. */
export const ClockOutput = tagged('event', { kind: EventKind, id: Id, stamp: Time });
export type ClockOutput = Static<typeof ClockOutput>;

export const ClockStatus = record({ time: Time });
export type ClockStatus = Static<typeof ClockStatus>;

/** An event's place in the total order ⇒: its time, and the process to break ties. */
export interface Stamped {
  readonly time: number;
  readonly process: string;
}

// ── B. Mutual exclusion ─────────────────────────────────────────────────────────────────────────────────────────────

/** `time` is the time of the event that sent the message. A request has the same time for all receivers. */
export const MutexMessage = Type.Union([
  tagged('request', { time: Time }),
  tagged('acknowledge', { time: Time }),
  tagged('release', { time: Time }),
]);
export type MutexMessage = Static<typeof MutexMessage>;

/** `release` comes only after `granted`, with the same id; the next `request` only after `release`. */
export const MutexRequest = Type.Union([tagged('request', { id: Id }), tagged('release', { id: Id })]);
export type MutexRequest = Static<typeof MutexRequest>;

/** The process holds the resource from this output until the `release` request. */
export const MutexOutput = tagged('granted', { id: Id });
export type MutexOutput = Static<typeof MutexOutput>;

export const MutexStatus = record({
  time: Time,
  /** The T_m of this process's request while it is waiting or granted, otherwise null. */
  requested: Type.Union([Time, Type.Null()]),
  holding: Type.Boolean(),
  /** The requests that this process has queued and has not seen released, in any order. */
  queue: Type.Array(record({ process: Process, time: Time })),
});
export type MutexStatus = Static<typeof MutexStatus>;

// ── C. Vector clock and causal broadcast ────────────────────────────────────────────────────────────────────────────

/** One entry per process, in the order of `nodes`. You may use a different representation inside your class. */
export const Vector = Type.Array(Time);
export type Vector = Static<typeof Vector>;

export const VectorMessage = Type.Union([
  /** Sent on a `send` request. */
  tagged('event', { id: Id, stamp: Vector }),
  /**
   * Sent to every other process on a `broadcast` request. The sender (`from`) is its origin. `stamp` orders events, and
   * `after` orders deliveries: it counts how many of each process's broadcasts must be delivered before this one. The
   * stamp cannot do that, because it also counts receive events and local events.
   */
  tagged('broadcast', { id: Id, stamp: Vector, after: Vector }),
]);
export type VectorMessage = Static<typeof VectorMessage>;

export const VectorRequest = Type.Union([
  tagged('local', { id: Id }),
  tagged('send', { id: Id, to: Process }),
  tagged('broadcast', { id: Id }),
]);
export type VectorRequest = Static<typeof VectorRequest>;

export const VectorOutput = Type.Union([
  /** As in part A. A broadcast is one event of kind `send`, and each arrival of it is an event of kind `receive`. */
  tagged('event', { kind: EventKind, id: Id, stamp: Vector }),
  /** Delivers a broadcast to the application. Deliver your own too. A delivery is not an event. */
  tagged('deliver', { id: Id, origin: Process }),
]);
export type VectorOutput = Static<typeof VectorOutput>;

export const VectorStatus = record({ time: Vector });
export type VectorStatus = Static<typeof VectorStatus>;

// ── D ★. Physical clock ─────────────────────────────────────────────────────────────────────────────────────────────

/** `time` is T_m in ms: the value of the sender's clock C when it sent the message. */
export const PhysicalMessage = tagged('sync', { time: Type.Number() });
export type PhysicalMessage = Static<typeof PhysicalMessage>;

export const PhysicalRequest = tagged('read', { id: Id });
export type PhysicalRequest = Static<typeof PhysicalRequest>;

/** Output from the handler of the `read` request. `time` is the current value of C, in ms. */
export const PhysicalOutput = tagged('reading', { id: Id, time: Type.Number() });
export type PhysicalOutput = Static<typeof PhysicalOutput>;

/** `time` is the current value of C, in ms. */
export const PhysicalStatus = record({ time: Type.Number() });
export type PhysicalStatus = Static<typeof PhysicalStatus>;

/** `this.options`: what each process knows about its world. */
export const PhysicalOptions = record({
  /** The processes that this one sends its time to. */
  neighbours: Type.Array(Process),
  /** τ: a message must be sent on every out-arc at least once every τ ms of real time. */
  tau: Type.Number({ exclusiveMinimum: 0 }),
  /** μ in ms: the minimum delay of a message from each process that sends to this one. */
  mu: Type.Record(Process, Type.Number({ minimum: 0 })),
  /** ξ in ms: every message from p takes less than mu[p] + ξ. */
  xi: Type.Number({ exclusiveMinimum: 0 }),
  /** κ: one ms of `now()` lasts between 1/(1+κ) and 1/(1−κ) ms of real time. */
  kappa: Type.Number({ minimum: 0, exclusiveMaximum: 1 }),
});
export type PhysicalOptions = Static<typeof PhysicalOptions>;
