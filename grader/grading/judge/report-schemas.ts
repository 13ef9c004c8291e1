/** The parts of the report's schema that describe a single run, and the helpers for all of it. */
import { type Static, type TSchema, Type } from '@sinclair/typebox';
import type { Json } from '#contract';
import type { ClientLines } from '../../engine/trace/client-lines.ts';
import type { Cycle } from '../../engine/trace/cycle.ts';
import type { TraceEvent } from '../../engine/trace/events.ts';
import type { Picture } from '../../engine/trace/picture.ts';
import type { Quorums } from '../../engine/trace/quorums.ts';
import type { NodeState, Phrase } from '../../engine/trace/stage.ts';
import type { ViolationData } from '../../engine/trace/violation-data.ts';
import type { Layout } from '../course/playground.ts';

export const closed = { additionalProperties: false };
export const nullable = <T extends Parameters<typeof Type.Union>[0][number]>(schema: T) =>
  Type.Union([schema, Type.Null()]);
export const oneOf = <const T extends readonly string[]>(...words: T) =>
  Type.Unsafe<T[number]>(Type.Union(words.map((word) => Type.Literal(word))));

const ClientsDrawing = Type.Unsafe<ClientLines>(
  Type.Object(
    {
      operations: Type.Array(
        Type.Object(
          {
            client: Type.String(),
            text: Type.String(),
            asked: Type.Number(),
            answered: nullable(Type.Number()),
            mark: Type.Integer({ minimum: 0, maximum: 3 }),
          },
          closed,
        ),
      ),
      hidden: Type.Integer(),
      orders: Type.Array(Type.Object({ texts: Type.Array(Type.String()), state: Type.String() }, closed)),
    },
    closed,
  ),
);

export const Ids = Type.Array(Type.String());
const QuorumsDrawing = Type.Unsafe<Quorums>(
  Type.Object(
    {
      servers: Ids,
      decisions: Type.Array(Type.Object({ text: Type.String(), carriers: Ids, voters: Type.Array(Ids) }, closed)),
    },
    closed,
  ),
);

const CycleDrawing = Type.Unsafe<Cycle>(
  Type.Object(
    { steps: Type.Array(Type.Object({ transaction: Type.String(), reason: Type.String() }, closed)) },
    closed,
  ),
);

const PictureOfState = Type.Unsafe<Picture>(
  Type.Object({ legend: Type.String(), columns: Type.Array(Type.String()), rows: Type.Array(Type.Object({})) }, closed),
);

const PictureAfter = Type.Object({ event: Type.Integer(), picture: PictureOfState }, closed);

/** A run on the stage. The messages in flight and the cut links follow from its events. */
export interface StagedRun {
  readonly layout: Layout;
  /** For each event that can be shown, in order: the nodes that have changed since the last. The first has all. */
  readonly steps: readonly { readonly event: number; readonly changed: readonly NodeState[] }[];
  /** What the envelopes say. `sent`: the refs of the sends. Any other message is shown by its type. */
  readonly phrases: readonly { readonly phrase: Phrase; readonly sent: readonly number[] }[];
}

/** One side of the contradiction, or the event of an exception. */
const FactText = Type.Object(
  { ref: Type.Integer(), event: Type.Integer(), atMicros: Type.Integer(), text: Type.String() },
  closed,
);

/** A line of the student's own source. */
export const Where = Type.Object({ file: Type.String(), line: Type.Integer() }, closed);

/** See `engine/trace/events.ts`. */
export const RanFunction = Type.Object(
  {
    name: Type.String(),
    file: Type.String(),
    from: Type.Integer(),
    to: Type.Integer(),
    lines: Type.Array(Type.Integer()),
    values: Type.Optional(Type.Array(Type.Tuple([Type.Integer(), Type.String()]))),
  },
  closed,
);

/** See `engine/trace/provenance.ts`. */
export const SliceLine = Type.Object(
  {
    ...Where.properties,
    text: Type.String(),
    distance: Type.Number(),
    role: Type.Optional(oneOf('failure', 'origin')),
  },
  closed,
);

/** One call of a function in a property test, and what it printed (`Note` in `engine/trace/events.ts`). */
const Call = Type.Object(
  {
    args: Type.Array(Type.Unsafe<Json>(Type.Unknown())),
    notes: Type.Array(Type.Object({ text: Type.String(), at: Type.Optional(Where), after: Type.Integer() }, closed)),
    /** For a call that fails: the lines on which its result depends. */
    slice: Type.Optional(Type.Array(SliceLine)),
  },
  closed,
);
export type Call = Static<typeof Call>;

/** What a run waited for in vain (`Awaited` in `engine/trace/awaited.ts`), and what was pending when it ended. */
const Wait = Type.Object(
  {
    nodes: Type.Array(Type.String()),
    /** Set if any one of `nodes` could end the wait. */
    isAny: Type.Optional(Type.Boolean()),
    duty: Type.String(),
    /** The number of the event with which the wait began; null if it began with the run. */
    since: nullable(Type.Integer()),
    /** The number of the event that ended the wait too late, if there is one. */
    until: Type.Optional(Type.Integer()),
    /** For a script's `expect`: what the nodes did instead, as a sentence. */
    instead: Type.Optional(Type.String()),
    /** When the run ended; null if its timers do not follow the clock, as in a model check. */
    endMicros: nullable(Type.Number()),
    /** In a model check: the events from this number on can repeat forever. */
    cycleFrom: Type.Optional(Type.Integer()),
    timers: Type.Array(Type.Object({ node: Type.String(), name: Type.String(), dueMicros: Type.Number() }, closed)),
    /** The refs of the sends whose messages are still on their way, or held back by the test. */
    inFlight: Type.Array(Type.Integer()),
  },
  closed,
);
export type Wait = Static<typeof Wait>;

const EffectKind = oneOf('send', 'output', 'write', 'put', 'set-timer', 'cancel-timer', 'status');

/** See `engine/trace/violation-data.ts`. `json`: the schema of the values that come from a program or a rule. */
export function violationSchema(json: TSchema) {
  const optional = (...names: string[]) => Object.fromEntries(names.map((name) => [name, Type.Optional(json)]));
  const expected = Type.Object(optional('is', 'isNot', 'oneOf', 'atLeast', 'atMost', 'above', 'below'), closed);
  const subject = {
    kind: EffectKind,
    node: Type.String(),
    ref: Type.Integer(),
    path: Type.Array(json),
    value: Type.Optional(json),
    expected: Type.Optional(expected),
  };
  const absent = {
    kind: EffectKind,
    nodes: Ids,
    pattern: Type.Optional(json),
    types: Type.Optional(Ids),
    to: Type.Optional(Ids),
    due: Type.Object({ from: Type.Integer(), to: Type.Integer() }, closed),
  };
  const violation = {
    rule: nullable(Type.String()),
    nodes: Ids,
    effects: Type.Array(Type.Integer()),
    subject: Type.Optional(Type.Object(subject, closed)),
    absent: Type.Optional(Type.Object(absent, closed)),
  };
  return Type.Unsafe<ViolationData>(Type.Object(violation, closed));
}

export const Counterexample = Type.Object(
  {
    /** The property or rule; null for an exception, a refused value, a Todo. */
    property: nullable(Type.String()),
    rule: nullable(Type.String()),
    source: nullable(Type.String()),
    /** What contradicts what, or what went wrong, in one sentence. */
    because: Type.String(),
    where: nullable(Where),
    cause: nullable(Type.String()),
    /** "01-lamport-clock/notes.md#mutual-exclusion" */
    lecture: nullable(Type.String()),
    /** The section that states the rule, in labs/: "01-lamport-clock/spec.md#gc1-one-holder". */
    spec: Type.Optional(Type.String()),
    /** null for a property test. */
    seed: nullable(Type.Integer()),
    /** How the run was shrunk; null if it was not. */
    shrunk: nullable(Type.Object({ fromEvents: Type.Integer(), replays: Type.Integer() }, closed)),
    facts: Type.Array(FactText),
    /** What `because` says, as data. Absent if no run violates a rule or throws, as in a property test or a flood. */
    violation: Type.Optional(violationSchema(Type.Unknown())),
    /**
     * Set if the failure is that something did not happen. `facts` then cites where the wait began,
     * and what happened instead or too late.
     */
    wait: Type.Optional(Wait),
    nodes: Type.Array(Type.String()),
    /** The nodes that the test plays (`Role.isPlayed`). Absent if there are none. */
    played: Type.Optional(Ids),
    /** Set for a path of a model check. Its events have an order but no times: `at` only counts the steps. */
    isUntimed: Type.Optional(Type.Boolean()),
    /** Set if the search for harm has steered the run, so that its test and seed alone do not reproduce it. */
    isWalk: Type.Optional(Type.Boolean()),
    /** For a sweep: the value of each dimension in this case, in words. A shrunk run may show only some of them. */
    sweepCase: Type.Optional(Type.String()),
    /** Sentences about the test that no event shows: it has no clock, fixes the random numbers or fills a storage. */
    caveat: Type.Optional(Type.String()),
    /** The number of the event whose handler broke the rule. Absent if no single handler is to blame. */
    focus: Type.Optional(Type.Integer()),
    /** The run to the end of the handler with the violation; empty for a property test. */
    events: Type.Array(
      Type.Unsafe<TraceEvent>(Type.Object({ n: Type.Integer(), at: Type.Integer(), kind: Type.String() })),
    ),
    /**
     * The numbers of the events to draw: the faults, and the events without which the program does not fail in this
     * way. Absent for a short run, a model check, a wait and a scenario's own rule.
     */
    needed: Type.Optional(Type.Array(Type.Integer())),
    /**
     * A drawing that shows the contradiction better than the run does. See `client-lines.ts`, `quorums.ts` and
     * `cycle.ts` in `engine/trace/`.
     */
    drawing: Type.Optional(Type.Union([ClientsDrawing, QuorumsDrawing, CycleDrawing])),
    /**
     * The last item is the state of the nodes at the end. Only the reports of version 1.0 have others. See
     * `engine/trace/picture.ts`.
     */
    pictures: Type.Optional(Type.Array(PictureAfter)),
    /** The node of the first fact, as it was after that event. Absent if the last picture still shows the same. */
    earlier: Type.Optional(PictureAfter),
    stage: Type.Optional(
      Type.Unsafe<StagedRun>(
        Type.Object({}, { description: 'For the stage of the HTML report. Its form may change.' }),
      ),
    ),
    call: Type.Optional(Call),
    /** A sentence that names the test's unusual values, if the failure goes away with ordinary ones. */
    diagnosis: Type.Optional(Type.String()),
    /** If the run shows the harm of a step: that rule's id, the event that violates it, and how. */
    violatedStep: Type.Optional(
      Type.Object({ id: Type.String(), event: Type.Integer(), because: Type.String() }, closed),
    ),
    /** File name under .lockstep/ and its bytes (base64): replays on any machine. null for a property test. */
    transcript: nullable(Type.Object({ name: Type.String(), base64: Type.String() }, closed)),
  },
  closed,
);
export type Counterexample = Static<typeof Counterexample>;

/** A run that is shown although it need not fail. */
export const OpenedRun = Type.Object(
  {
    test: Type.String(),
    seed: Type.Integer(),
    /** Its test was asked for. Otherwise it was opened because the program prints something in it. */
    isNamed: Type.Boolean(),
    /** How it ends, in one sentence. */
    ending: Type.String(),
    ...Type.Pick(Counterexample, [
      'nodes',
      'played',
      'isUntimed',
      'isWalk',
      'caveat',
      'events',
      'pictures',
      'stage',
      'call',
      'transcript',
    ]).properties,
  },
  closed,
);
export type OpenedRun = Static<typeof OpenedRun>;
