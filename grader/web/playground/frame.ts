/**
 * What the page shows of a run at one moment. Times are in µs. Frames come from a worker in which a program runs, so
 * the page checks each one against these schemas.
 */
import { type Static, type TObject, type TProperties, type TSchema, Type } from '@sinclair/typebox';
import type { Action } from '../../engine/simulator/actions.ts';
import type { Choice } from '../../engine/trace/transcript.ts';
import * as checked from '../../grading/judge/checked.ts';

/** Everything that determines a run, apart from the program. */
export interface PlayedRun {
  /** A test of the lab, or `play-` and the id of a world. */
  readonly test: string;
  readonly seed: number;
  /** For a counterexample: how it was shrunk, and the rule that it violates. */
  readonly choices?: readonly Choice[];
  readonly rule?: string | null;
  readonly actions: readonly Action[];
}

/** A moment of a run that still means something after the program has changed. */
export type Moment = Pick<Frame, 'at' | 'taken'>;

/** Exactly where the user is in a run. Unlike a `Moment`, it means something only for the same program. */
export interface RunPosition extends Pick<Frame, 'step' | 'steps'> {
  /** The time on screen, in µs. */
  readonly now: number;
  /** The selected node. */
  readonly node?: string | undefined;
}

/** More would be unreadable, and slow to draw. */
export const NODES_MAX = 40;
export const MESSAGES_MAX = 200;
export const EVENTS_MAX = 40;

export const object = <T extends TProperties>(properties: T) =>
  Type.Unsafe<Readonly<Static<TObject<T>>>>(Type.Object(properties, { additionalProperties: false }));
const list = <T extends TSchema>(item: T, maxItems = Number.MAX_SAFE_INTEGER) =>
  Type.Unsafe<readonly Static<T>[]>(Type.Array(item, { maxItems }));
export const optional = <T extends TSchema>(value: T) => Type.Optional(Type.Union([value, Type.Undefined()]));

const NodeId = Type.String();
const Time = Type.Number();
const Count = Type.Integer({ minimum: 0 });

const FrameNode = object({
  id: NodeId,
  isUp: Type.Boolean(),
  state: checked.NodeState,
  hasStarted: Type.Boolean(),
  isPaused: Type.Boolean(),
  /** Messages, requests and timers that are waiting for it to resume. */
  waiting: Count,
  status: Type.String(),
  /** Its own fields, now and before the latest event. Absent if it is down, or does not run the student's code. */
  fields: optional(object({ now: checked.Composite, before: checked.Composite })),
  /** Earliest first. `label` is for its button. `due` is undefined if the timer fires only by hand. */
  timers: list(object({ name: Type.String(), label: Type.String(), ms: Type.Number(), due: optional(Time) })),
  /** The labels of the requests that it can be sent. */
  buttons: list(Type.String()),
  /** A request as JSON, to edit. */
  sample: Type.String(),
});
export type FrameNode = Static<typeof FrameNode>;

const envelope = {
  /** Stays the same while the message is in flight. */
  key: Type.String(),
  from: NodeId,
  to: NodeId,
  phrase: checked.Phrase,
  raw: Type.String(),
};

const FrameMessage = object({
  ...envelope,
  type: Type.String(),
  nth: Count,
  /** Undefined while a test's schedule holds it back. */
  arrives: optional(Time),
});
export type FrameMessage = Static<typeof FrameMessage>;

/** `sentence` is short, and has the words of the stage. `text` has all that the event did. */
const FrameEvent = object({ n: Count, step: Count, sentence: Type.String(), text: Type.String() });
export type FrameEvent = Static<typeof FrameEvent>;

/** Moves that a world rules out. */
const Restriction = object({
  /** A kind of move, and perhaps a node: see `restrictionOn` in `move-names.ts`. */
  moves: list(Type.String()),
  reason: Type.String(),
  /** The simulator can make these moves, although even a correct program may then fail. */
  canBeIgnored: Type.Boolean(),
});
export type Restriction = Static<typeof Restriction>;

const Ending = Type.Union([
  object({
    kind: Type.Literal('failed'),
    /** `events` has only the last event. */
    counterexample: checked.Counterexample,
    /** The nodes and the messages that the violation points to. */
    blame: object({
      nodes: list(NodeId, NODES_MAX),
      former: list(object({ node: NodeId, words: Type.String(), hadAuthority: Type.Boolean() }), NODES_MAX),
      messages: list(object({ ...envelope, note: Type.String() }), MESSAGES_MAX),
    }),
    /** What the JavaScript engine says about an exception. */
    engineNote: optional(Type.String()),
  }),
  object({ kind: Type.Union([Type.Literal('finished'), Type.Literal('too-long')]) }),
]);
export type Ending = Static<typeof Ending>;

export const Frame = object({
  at: Time,
  /** How many actions have happened. */
  taken: Count,
  /** Nothing happens between `at` and this time, so the page can animate that stretch by itself. */
  nextAt: Time,
  /** Nothing will happen unless the user acts. */
  isIdle: Type.Boolean(),
  /** The position on the timeline, and the furthest one that the run has reached. */
  step: Count,
  steps: Count,
  actions: list(checked.Action),
  /** How many actions did nothing, because the program has changed since they were made. */
  skipped: Count,
  /** A test's own schedule is still in charge. */
  isScripted: Type.Boolean(),
  hasManualTimers: Type.Boolean(),
  /** The run still follows a model check's path, which has an order but no clock. */
  isUntimed: Type.Boolean(),
  msPerSecond: Type.Number(),
  rules: list(Type.String()),
  layout: checked.Layout,
  nodes: list(FrameNode, NODES_MAX),
  messages: list(FrameMessage, MESSAGES_MAX),
  /** Including those that `messages` leaves out. */
  messageCount: Count,
  cuts: list(Type.Unsafe<readonly [from: string, to: string]>(Type.Tuple([NodeId, NodeId])), NODES_MAX ** 2),
  /** The latest events that pass the filter, newest first. */
  events: list(FrameEvent, EVENTS_MAX),
  /** The very latest, whether or not it passes. */
  latest: optional(FrameEvent),
  restrictions: list(Restriction),
  /** The kinds of actions so far that the lab's model rules out. */
  outsideModel: list(Type.String()),
  ending: optional(Ending),
  /** Why the last command was not carried out. */
  refusal: optional(Type.String()),
});
export type Frame = Static<typeof Frame>;

/** The run so far. It has no source code, because the user will run what the page saves. */
export const SavedRun = object({
  actions: list(checked.Action),
  /** `status` is null if the node is down or has none. */
  nodes: list(object({ id: Type.String(), status: checked.Json, outputs: list(checked.Json) })),
  transcript: Type.Unsafe<Uint8Array<ArrayBuffer>>(Type.Uint8Array()),
});
export type SavedRun = Static<typeof SavedRun>;
