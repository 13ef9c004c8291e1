/**
 * Strict schemas, with which a page validates what a worker sends. The published schema of the report describes events
 * and pictures only loosely, so that they can change without a new format. These leave nothing open: every union and
 * every object is closed, and every number is finite.
 */
import { type Static, type TProperties, type TSchema, Type } from '@sinclair/typebox';
import { Check } from '@sinclair/typebox/value';
import type * as contract from '#contract';
import type { Action as EngineAction } from '../../engine/simulator/actions.ts';
import { OUTPUTS_MAX, SEATS_MAX, TILES_MAX } from '../../engine/trace/describe-stage.ts';
import type {
  NodeError as EngineNodeError,
  Note as EngineNote,
  TraceEvent as EngineTraceEvent,
} from '../../engine/trace/events.ts';
import type { Picture as EnginePicture } from '../../engine/trace/picture.ts';
import type { NodeState as EngineNodeState, Phrase as EnginePhrase } from '../../engine/trace/stage.ts';
import { FIELDS_MAX } from '../../engine/trace/stage-words.ts';
import type { Choice as EngineChoice } from '../../engine/trace/transcript.ts';
import type {
  Composite as EngineComposite,
  FieldChange as EngineFieldChange,
  Value as EngineValue,
} from '../../engine/trace/values.ts';
import type { Layout as CourseLayout } from '../course/playground.ts';
import type * as loader from '../loader/program.ts';
import * as published from './report.ts';
import {
  closed,
  Ids,
  nullable,
  oneOf,
  RanFunction,
  SliceLine,
  type StagedRun,
  violationSchema,
  Where,
} from './report-schemas.ts';

/** `T` without `readonly`, and with its optional properties marked, so that a missing one makes a difference. */
type Shape<T> = contract.Json extends T
  ? 'json'
  : T extends string | number | boolean | null | undefined
    ? T
    : T extends readonly unknown[]
      ? { -readonly [K in keyof T]: Shape<T[K]> }
      : { -readonly [K in keyof T]-?: [isOptional: undefined extends T[K] ? true : false, Shape<NonOptional<T[K]>>] };
type NonOptional<T> = Exclude<T, undefined>;
type IfSame<A, B> = [Shape<A>, Shape<B>] extends [Shape<B>, Shape<A>] ? unknown : never;

/** `schemaOf<T>()(schema)` compiles only if the schema describes exactly `T`, so the two cannot drift apart. */
function schemaOf<T>() {
  return <S extends TSchema>(schema: S & IfSame<Static<S>, T>) => Type.Unsafe<T>(schema);
}

const object = <T extends TProperties>(properties: T) => Type.Object(properties, closed);
const NodeId = Type.String();
const Copy = Type.Union([Type.Literal(0), Type.Literal(1)]);

export const Json = Type.Unsafe<contract.Json>(
  Type.Recursive(
    (Self) =>
      Type.Union([
        Type.String(),
        Type.Number(),
        Type.Boolean(),
        Type.Null(),
        Type.Array(Self),
        // `Type.Record` would skip the keys that contain a line break. A structured clone keeps undefined properties.
        Type.Object({}, { additionalProperties: Type.Union([Self, Type.Undefined()]) }),
      ]),
    { $id: 'Json' },
  ),
);

const compositeOf = <T extends TSchema>(value: T) =>
  object({
    kind: oneOf('object', 'array', 'map', 'set'),
    type: Type.String(),
    entries: Type.Array(Type.Tuple([Type.String(), value])),
  });

export const Value = Type.Unsafe<EngineValue>(
  Type.Recursive((Self) => Type.Union([Type.String(), compositeOf(Self)]), { $id: 'Value' }),
);

export const Composite = schemaOf<EngineComposite>()(compositeOf(Value));

const Place = object({ ...Where.properties, callers: Type.Optional(Type.Array(Where)) });

export const FieldChange = schemaOf<EngineFieldChange>()(
  object({
    path: Type.Array(Type.String()),
    value: Type.Optional(Value),
    text: Type.Optional(Type.String()),
    at: Type.Optional(Place),
  }),
);

export const Note = schemaOf<EngineNote>()(
  object({ text: Type.String(), at: Type.Optional(Where), after: Type.Integer() }),
);

export const NodeError = schemaOf<EngineNodeError>()(
  object({
    kind: oneOf('threw', 'refused', 'overrun', 'thenable', 'todo', 'missing'),
    text: Type.String(),
    at: Type.Optional(Where),
  }),
);

const WriteOp = Type.Union([
  object({ kind: oneOf('set'), key: Type.String(), value: Json }),
  object({ kind: oneOf('delete'), key: Type.String() }),
  object({ kind: oneOf('append'), log: Type.String(), index: Type.Integer(), value: Json }),
  object({ kind: oneOf('truncate'), log: Type.String(), from: Type.Integer() }),
  object({ kind: oneOf('discard'), log: Type.String(), before: Type.Integer() }),
]);

const TraceEffect = Type.Union([
  object({
    kind: oneOf('send'),
    to: NodeId,
    message: Json,
    fate: oneOf('sent', 'dropped', 'cut', 'held'),
    copies: Type.Integer(),
  }),
  object({ kind: oneOf('set-timer'), name: Type.String(), ms: Type.Number() }),
  object({ kind: oneOf('cancel-timer'), name: Type.String() }),
  object({ kind: oneOf('write'), op: WriteOp, lazy: Type.Boolean() }),
  object({ kind: oneOf('put'), copy: Copy, page: Type.Integer(), data: Json, fate: oneOf('good', 'null', 'bad') }),
  object({ kind: oneOf('get'), copy: Copy, page: Type.Integer(), soft: Type.Boolean() }),
  object({ kind: oneOf('output'), value: Json }),
]);

const Cause = Type.Union([
  object({ kind: oneOf('start'), boot: Type.Integer() }),
  object({ kind: oneOf('request'), request: Json }),
  object({ kind: oneOf('deliver'), from: NodeId, message: Json, sent: Type.Integer() }),
  object({ kind: oneOf('timer'), name: Type.String() }),
]);

const range = { file: Type.String(), from: Type.Integer(), to: Type.Integer() };
const moment = { n: Type.Integer(), at: Type.Number() };

export const TraceEvent = schemaOf<EngineTraceEvent>()(
  Type.Union([
    object({
      ...moment,
      kind: oneOf('handler'),
      node: NodeId,
      cause: Cause,
      effects: Type.Array(TraceEffect),
      cut: Type.Optional(object({ lost: Type.Integer() })),
      status: Type.Optional(Json),
      nodeError: Type.Optional(NodeError),
      notes: Type.Optional(Type.Array(Note)),
      changes: Type.Optional(Type.Array(FieldChange)),
      file: Type.Optional(Type.String()),
      ran: Type.Optional(Type.Array(RanFunction)),
      places: Type.Optional(Type.Array(Type.Union([Place, Type.Null()]))),
      errorPlace: Type.Optional(Place),
      slice: Type.Optional(Type.Array(SliceLine)),
      unread: Type.Optional(object({ keys: Ids, readers: Ids })),
      unreached: Type.Optional(
        object({
          ranges: Type.Array(object(range)),
          functions: Type.Optional(Type.Array(object({ ...range, name: Type.String(), isUsed: Type.Boolean() }))),
          prints: Type.Array(Where),
        }),
      ),
    }),
    object({
      ...moment,
      kind: oneOf('lost'),
      node: NodeId,
      from: NodeId,
      message: Json,
      sent: Type.Integer(),
      why: oneOf('cut', 'down', 'dropped'),
    }),
    object({ ...moment, kind: oneOf('lost-request'), node: NodeId, request: Json }),
    object({ ...moment, kind: oneOf('crash'), node: NodeId, inHandler: Type.Boolean() }),
    object({ ...moment, kind: oneOf('pause', 'resume'), node: NodeId }),
    object({
      ...moment,
      kind: oneOf('disk'),
      node: NodeId,
      copy: Copy,
      page: Type.Integer(),
      change: oneOf('decays', 'revives', 'torn'),
    }),
    object({
      ...moment,
      kind: oneOf('clock'),
      node: NodeId,
      rate: Type.Optional(Type.Number()),
      stepMs: Type.Optional(Type.Number()),
    }),
    object({ ...moment, kind: oneOf('partition', 'heal'), sides: Type.Tuple([Ids, Ids]), oneWay: Type.Boolean() }),
    object({ ...moment, kind: oneOf('healed') }),
    object({ ...moment, kind: oneOf('observe'), node: NodeId, status: Json }),
  ]),
);

const Colour = Type.Union([Type.Number(), oneOf('good', 'bad')]);

const Box = object({
  column: Type.Number(),
  span: Type.Optional(Type.Number()),
  text: Type.String(),
  detail: Type.Optional(Type.String()),
  colour: Type.Optional(Colour),
  isTentative: Type.Optional(Type.Boolean()),
});

const PictureRow = object({
  node: NodeId,
  summary: Type.String(),
  badge: Type.Optional(Type.String()),
  colour: Type.Optional(Colour),
  isHighlighted: Type.Optional(Type.Boolean()),
  isDown: Type.Optional(Type.Boolean()),
  boxes: Type.Array(Box),
});

export const Picture = schemaOf<EnginePicture>()(
  object({ legend: Type.String(), columns: Type.Array(Type.String()), rows: Type.Array(PictureRow) }),
);

const Tile = object({
  term: Type.Optional(Type.Number()),
  text: Type.Optional(Type.String()),
  isCommitted: Type.Optional(Type.Boolean()),
});

/** The stage draws something for each item and each seat, so they are bounded. */
const StageValue = Type.Union([
  Type.String(),
  object({ kind: oneOf('term'), number: Type.Number(), text: Type.Optional(Type.String()) }),
  object({
    kind: oneOf('seats'),
    filled: Type.Array(NodeId, { maxItems: SEATS_MAX }),
    needed: Type.Integer({ minimum: 0, maximum: SEATS_MAX }),
  }),
  object({
    kind: oneOf('tiles'),
    tiles: Type.Array(Tile, { maxItems: TILES_MAX }),
    omitted: Type.Optional(Type.Number()),
  }),
]);

const StageField = object({ label: Type.String(), memory: Type.Optional(StageValue), disk: Type.Optional(StageValue) });

export const NodeState = schemaOf<EngineNodeState>()(
  object({
    id: NodeId,
    isUp: Type.Boolean(),
    role: object({ word: Type.String(), authority: Type.Optional(oneOf('holds', 'bids')) }),
    fields: Type.Array(StageField, { maxItems: FIELDS_MAX }),
    outputs: Type.Array(Type.String(), { maxItems: OUTPUTS_MAX }),
  }),
);

export const Phrase = schemaOf<EnginePhrase>()(object({ words: Type.String(), seal: Type.Optional(Type.Number()) }));

export const Layout = schemaOf<CourseLayout>()(
  Type.Union([oneOf('ring'), object({ rows: Type.Array(Ids) }), object({ columns: Type.Array(Ids) })]),
);

const Stage = schemaOf<StagedRun>()(
  object({
    layout: Layout,
    steps: Type.Array(object({ event: Type.Integer(), changed: Type.Array(NodeState) })),
    phrases: Type.Array(object({ phrase: Phrase, sent: Type.Array(Type.Integer()) })),
  }),
);

const when = { at: Type.Number(), after: Type.Optional(Type.Integer()) };
const messageName = { from: NodeId, to: NodeId, type: Type.String(), nth: Type.Optional(Type.Integer()) };

export const Action = schemaOf<EngineAction>()(
  Type.Union([
    object({ ...when, kind: oneOf('crash', 'restart', 'pause', 'resume'), node: NodeId }),
    object({ ...when, kind: oneOf('request'), node: NodeId, request: Json }),
    object({ ...when, kind: oneOf('fire'), node: NodeId, timer: Type.String() }),
    object({ ...when, kind: oneOf('cut', 'heal'), from: NodeId, to: NodeId, oneWay: Type.Optional(Type.Boolean()) }),
    object({ ...when, ...messageName, kind: oneOf('deliver', 'drop', 'duplicate') }),
    object({ ...when, ...messageName, kind: oneOf('delay'), ms: Type.Number() }),
    object({ ...when, kind: oneOf('take-over') }),
    object({ ...when, kind: oneOf('stop') }),
  ]),
);

export const Choice = schemaOf<EngineChoice>()(object({ identity: Type.String(), deviation: Json }));

export const Problem = schemaOf<loader.Problem>()(published.GradeReport.properties.problems.items);

const PictureAfter = object({ event: Type.Integer(), picture: Picture });

/** The properties of a run that the published schema leaves open. */
const run = {
  events: Type.Array(TraceEvent),
  pictures: Type.Optional(Type.Array(PictureAfter)),
  stage: Type.Optional(Stage),
  call: Type.Optional(
    object({ args: Type.Array(Json), notes: Type.Array(Note), slice: Type.Optional(Type.Array(SliceLine)) }),
  ),
};

/** Replaces some properties of an object's schema with stricter schemas of the same types. */
function stricter<S extends TSchema & { readonly properties: TProperties }>(
  schema: S,
  properties: { readonly [K in keyof Static<S>]?: TSchema & { readonly static: Static<S>[K] } },
) {
  return Type.Unsafe<Static<S>>(object({ ...schema.properties, ...properties } as TProperties));
}

export const Counterexample = stricter(published.Counterexample, {
  ...run,
  violation: Type.Optional(violationSchema(Json)),
  earlier: Type.Optional(PictureAfter),
});
export const OpenedRun = stricter(published.OpenedRun, run);
const Harm = stricter(published.Harm, { counterexample: nullable(Counterexample) });
export const Failure = stricter(published.Failure, {
  counterexample: nullable(Counterexample),
  harm: Type.Optional(Harm),
});
export const TestResult = stricter(published.TestResult, { demonstration: Type.Optional(nullable(Counterexample)) });

const NextStep = stricter(published.GradeReport.properties.nextSteps.items, { check: TestResult, failure: Failure });

export const GradeReport = stricter(published.GradeReport, {
  failures: Type.Array(Failure),
  nextSteps: Type.Optional(Type.Array(NextStep)),
  tests: Type.Array(TestResult),
  run: Type.Optional(OpenedRun),
});

/** Whether an untrusted value fits a schema. It never throws. */
export function matches<S extends TSchema>(schema: S, value: unknown): value is Static<S> {
  try {
    return Check(schema, value);
  } catch {
    // A structured clone may contain a cycle, which overflows the stack.
    return false;
  }
}
