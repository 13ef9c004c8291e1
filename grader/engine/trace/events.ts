/**
 * What happened in a run, as data: the common format of properties, diagrams, reports and transcripts.
 * Times are integer microseconds of virtual time.
 */
import type { Json, NodeId } from '#contract';
import type { Micros, OrPlain } from '../base/time.ts';
import type { Place, SliceLine } from './provenance.ts';
import type { FieldChange } from './values.ts';

/** Identifies a fact in a run: event number × 2²⁰ + position among the effects of that event (0: the event itself). */
export type Ref = number;
export const refOf = (event: number, effect: number): Ref => event * 0x100000 + effect;
export const eventOf = (ref: Ref): number => Math.floor(ref / 0x100000);
export const effectOf = (ref: Ref): number => ref % 0x100000;

export type WriteOp =
  | { readonly kind: 'set'; readonly key: string; readonly value: Json }
  | { readonly kind: 'delete'; readonly key: string }
  | { readonly kind: 'append'; readonly log: string; readonly index: number; readonly value: Json }
  | { readonly kind: 'truncate'; readonly log: string; readonly from: number }
  | { readonly kind: 'discard'; readonly log: string; readonly before: number };

/**
 * The contents of a store as immutable JSON data. Keys and logs are sorted by name, and logs that were never written to
 * are omitted.
 */
export interface StoreContent {
  readonly keys: readonly (readonly [key: string, value: Json])[];
  readonly logs: readonly (readonly [log: string, first: number, values: readonly Json[]])[];
}

/** Which of the two disks of a pair. */
export type Copy = 0 | 1;

/** The outcome of a put: it succeeded, changed nothing, or left the page bad. */
export type PutFate = 'good' | 'null' | 'bad';

/**
 * Why a node's program could not continue. `at` is the location in the student's source, if the guest could determine
 * it.
 */
export interface NodeError {
  readonly kind: 'threw' | 'refused' | 'overrun' | 'thenable' | 'todo' | 'missing';
  /** Written by Lockstep or by the student, never by the JavaScript engine. */
  readonly text: string;
  readonly at?: { readonly file: string; readonly line: number };
}

/** One line from `console` or `this.note`. */
export interface Note {
  readonly text: string;
  /** Absent if Lockstep wrote the line, to say that something was left out. */
  readonly at?: { readonly file: string; readonly line: number };
  /** How many of the handler's effects came before it. */
  readonly after: number;
}

/** A function of the student's, and the part of it that one handler executed. Lines count from 1. */
export interface RanFunction {
  /** "Server.onTimer" */
  readonly name: string;
  readonly file: string;
  /** Its first and last line. */
  readonly from: number;
  readonly to: number;
  /** The lines that ran, at least in part, in ascending order. */
  readonly lines: readonly number[];
  /** For some of `lines`, in ascending order: what the line did the last time, such as `next = 3`. */
  readonly values?: readonly (readonly [line: number, text: string])[];
}

/** The student's code that no handler of a whole run executed. */
export interface Unreached {
  readonly ranges: readonly { readonly file: string; readonly from: number; readonly to: number }[];
  /** Those that were never called. `isUsed`: some code names it. Absent in a run that version 1.0 saved. */
  readonly functions?: readonly (Omit<RanFunction, 'lines' | 'values'> & { readonly isUsed: boolean })[];
  /** The statements that print. */
  readonly prints: readonly { readonly file: string; readonly line: number }[];
}

/** What a node found in its storage after a crash, and never read, although it had lost such fields. */
export interface Unread {
  readonly keys: readonly string[];
  /** The functions in the node's file that read the storage, and never ran. */
  readonly readers: readonly string[];
}

/** What the network did with a message. */
export type Fate = 'sent' | 'dropped' | 'cut' | 'held';

export type TraceEffect =
  | { readonly kind: 'send'; readonly to: NodeId; readonly message: Json; readonly fate: Fate; readonly copies: number }
  | { readonly kind: 'set-timer'; readonly name: string; readonly ms: number }
  | { readonly kind: 'cancel-timer'; readonly name: string }
  | { readonly kind: 'write'; readonly op: WriteOp; readonly lazy: boolean }
  | { readonly kind: 'put'; readonly copy: Copy; readonly page: number; readonly data: Json; readonly fate: PutFate }
  /** A get that looked bad; the others are not recorded. `soft`: the page was actually good. */
  | { readonly kind: 'get'; readonly copy: Copy; readonly page: number; readonly soft: boolean }
  | { readonly kind: 'output'; readonly value: Json };

/** Why a node's handler ran. */
export type Cause =
  | { readonly kind: 'start'; readonly boot: number }
  | { readonly kind: 'request'; readonly request: Json }
  /** `sent`: the send effect that put the message on the network. */
  | { readonly kind: 'deliver'; readonly from: NodeId; readonly message: Json; readonly sent: Ref }
  | { readonly kind: 'timer'; readonly name: string };

/**
 * One event of a run, in order. A handler's event carries its effects, or only a prefix of them if a crash interrupted
 * it.
 */
export type TraceEvent = { readonly n: number; readonly at: OrPlain<Micros> } & (
  | {
      readonly kind: 'handler';
      readonly node: NodeId;
      readonly cause: Cause;
      /** The effects that took place. */
      readonly effects: readonly TraceEffect[];
      /** Set if the node crashed inside this handler: `effects` happened, and this many more were lost. */
      readonly cut?: { readonly lost: number };
      /** The status that the node reported afterwards, if it changed. */
      readonly status?: Json;
      readonly nodeError?: NodeError;
      /** The rest are only in a run that is shown; see `details.ts`. */
      readonly notes?: readonly Note[];
      readonly changes?: readonly FieldChange[];
      /** At a boot: the file with the node's class. */
      readonly file?: string;
      /** In the order in which they were first entered. In a long run, only some events have it. */
      readonly ran?: readonly RanFunction[];
      /** Where each effect was made, or null if not in the student's code. In a long run, only some events have it. */
      readonly places?: readonly (Place | null)[];
      /** Where `nodeError` arose. */
      readonly errorPlace?: Place;
      /** In a counterexample: the lines of this handler on which the failure depends. */
      readonly slice?: readonly SliceLine[];
      /** At a restart. */
      readonly unread?: Unread;
      /** In the last handler of the student's nodes. */
      readonly unreached?: Unreached;
    }
  /** A message that was not delivered: the link was cut, the node was down, or a person dropped it. */
  | {
      readonly kind: 'lost';
      readonly node: NodeId;
      readonly from: NodeId;
      readonly message: Json;
      readonly sent: Ref;
      readonly why: 'cut' | 'down' | 'dropped';
    }
  | { readonly kind: 'lost-request'; readonly node: NodeId; readonly request: Json }
  /** A crash inside the previous event's handler (`inHandler`), or at any other moment, such as during a slow write. */
  | { readonly kind: 'crash'; readonly node: NodeId; readonly inHandler: boolean }
  | { readonly kind: 'pause' | 'resume'; readonly node: NodeId }
  /**
   * One copy of a page changed spontaneously, or was `torn` because the previous event was a crash in the middle of a
   * put.
   */
  | {
      readonly kind: 'disk';
      readonly node: NodeId;
      readonly copy: Copy;
      readonly page: number;
      readonly change: 'decays' | 'revives' | 'torn';
    }
  | { readonly kind: 'clock'; readonly node: NodeId; readonly rate?: number; readonly stepMs?: number }
  | {
      readonly kind: 'partition' | 'heal';
      readonly sides: readonly [readonly NodeId[], readonly NodeId[]];
      readonly oneWay: boolean;
    }
  | { readonly kind: 'healed' }
  | { readonly kind: 'observe'; readonly node: NodeId; readonly status: Json }
);

export type HandlerEvent = Extract<TraceEvent, { readonly kind: 'handler' }>;
export type Send = Extract<TraceEffect, { readonly kind: 'send' }>;

/** The send effect whose message this event received or lost. */
export function sentOf(event: TraceEvent): Ref | undefined {
  if (event.kind === 'lost') return event.sent;
  return event.kind === 'handler' && event.cause.kind === 'deliver' ? event.cause.sent : undefined;
}
