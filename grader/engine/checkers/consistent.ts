/**
 * Properties of what clients saw: they fold the requests and outputs of a run into a history, and judge it. A system is
 * graded on what it promises: `linearizable`, `sequentiallyConsistent` or `sessionGuarantees`.
 */
import type { Json } from '#contract';
import type { Ref } from '../trace/events.ts';
import type { Facts } from '../trace/facts.ts';
import { Violation } from '../trace/violation.ts';
import { type Described, violationKind } from '../trace/violation-data.ts';
import { checkLinearizable, checkSequential } from './consistency/check.ts';
import { drawingOf } from './consistency/drawing.ts';
import {
  answeredAt,
  type CheckResult,
  type History,
  type Limits,
  type Operation,
  operationAt,
} from './consistency/history.ts';
import type { AnyModel, Model } from './consistency/model.ts';
import { checkSessions, type Guarantee } from './consistency/sessions.ts';
import { type Property, property, type RanOut, type Rule } from './property.ts';

/** How a suite reads operations out of a run, and when they are judged. */
export interface Operations<S, I> extends Rule {
  readonly model: Model<S, I>;
  /** The operation that a request starts, if any. A second request with the same id is the same operation. */
  readonly invoke: (
    fact: Facts['request'],
  ) => { readonly client: string; readonly id: string; readonly input: I } | undefined;
  /**
   * The operation that an output answers, if any. An operation without an answer may or may not have taken
   * effect, so a crash of the node that received it needs no special case.
   */
  readonly answer: (
    fact: Facts['output'],
  ) => { readonly client: string; readonly id: string; readonly output: Json } | undefined;
  /**
   * `end` (default): once, when the run has ended. `answers`: at each answer, so that the run ends at the first wrong
   * one; for small worlds. `doubling`: also whenever the history has doubled, so that a long run which fails early can
   * be shrunk. A model check judges every prefix, whatever this says.
   */
  readonly judged?: 'end' | 'answers' | 'doubling';
}

/**
 * JSON data. `asked` and `answer.at` are indices into `refs`, so they preserve the order of the run even where the refs
 * alone do not.
 */
export interface Recorded<I> {
  readonly operations: Operation<I>[];
  /** "client id" → index in `operations`. */
  readonly places: { [operation: string]: number };
  readonly refs: Ref[];
  /** For `doubling`: how many operations there were when they were last judged. */
  judged: number;
  /** For a rule that judges parts of the history along the way: set once one of them could not be decided. */
  ranOut?: RanOut;
}

/**
 * How these rules are violated if no order explains a history. The two operations cannot both be correct, and are the
 * same if nothing explains that one. `second` has an answer.
 */
export const conflictingOperations = violationKind(
  ({ first, second }: { readonly first: Operation<unknown>; readonly second: Operation<unknown> }) =>
    `No order explains the operations of both ${first.client} and ${second.client}.`,
);

/** The checker has worded it, from its proof. */
export const describeConflict = (
  history: History<unknown>,
  { first, second, because }: Extract<CheckResult, { kind: 'illegal' }>,
): Described => ({
  ...conflictingOperations({ first: operationAt(history, first), second: operationAt(history, second) }),
  sentence: because,
});

export const linearizable = <S, I>(definition: Operations<S, I> & Limits): Property<Recorded<I>> =>
  consistent(definition, (history) => checkLinearizable(history, definition.model, definition));

export const sequentiallyConsistent = <S, I>(definition: Operations<S, I> & Limits): Property<Recorded<I>> =>
  consistent(definition, (history) => checkSequential(history, definition.model, definition));

/** `initial`: the initial value of every key. */
export const sessionGuarantees = <S, I>(
  definition: Operations<S, I> & { readonly promised: readonly Guarantee[]; readonly initial: Json },
): Property<Recorded<I>> =>
  consistent(definition, (history) =>
    checkSessions(history, definition.model, definition.promised, definition.initial),
  );

function consistent<S, I>(
  definition: Operations<S, I>,
  judge: (history: History<I>) => CheckResult,
): Property<Recorded<I>> {
  const { id, class: kind, isGuarantee = false, rule, source, cause, lecture, model } = definition;
  return property<Recorded<I>>({
    kind: 'always',
    id,
    class: kind,
    isGuarantee,
    rule,
    source,
    cause,
    lecture,
    initial: () => ({ operations: [], places: {}, refs: [], judged: 0 }),
    on: {
      request: (state, fact) => {
        const asked = definition.invoke(fact);
        if (asked === undefined) return state;
        const key = operationKey(asked);
        if (Object.hasOwn(state.places, key)) return state;
        state.places[key] = state.operations.length;
        state.operations.push({ client: asked.client, input: asked.input, asked: state.refs.length });
        state.refs.push(fact.ref);
        return state;
      },
      output: (state, fact) => {
        const answered = definition.answer(fact);
        if (answered === undefined) return state;
        const wrong = recordAnswer(state, answered, fact.ref);
        if (wrong !== undefined) return wrong;
        const { length } = state.operations;
        if (definition.judged === 'doubling' && length >= 2 * state.judged) state.judged = length;
        else if (definition.judged !== 'answers') return state;
        const found = violationOf(state, model, judge(state.operations));
        return found instanceof Violation ? found : state;
      },
    },
    atEnd: (state) => violationOf(state, model, judge(state.operations)),
    judgesPrefixes: true,
    goal: 'two operations overlapped and both were answered',
    exercised: ({ operations }) => hasOverlap(operations),
  });
}

/**
 * Ids come from programs, so the space prevents clashes with names that every object inherits, such as `constructor`.
 */
const operationKey = ({ client, id }: { readonly client: string; readonly id: string }): string => `${client} ${id}`;

/**
 * Records an answer. Returns a violation if the client never made the request or already got a different answer, since
 * there is then no history to judge.
 */
function recordAnswer<I>(
  { operations, places, refs }: Recorded<I>,
  answered: { readonly client: string; readonly id: string; readonly output: Json },
  ref: Ref,
): Violation | undefined {
  const { client, id, output } = answered;
  const place = places[operationKey(answered)];
  const operation = place === undefined ? undefined : operations[place];
  if (place === undefined || operation === undefined)
    return new Violation({ facts: [ref] }, `${client} received an answer to ${id}, a request that it never made.`);
  const { answer } = operation;
  if (answer === undefined) operations[place] = { ...operation, answer: { at: refs.push(ref) - 1, output } };
  else if (JSON.stringify(answer.output) !== JSON.stringify(output))
    return new Violation(
      { facts: [refs[answer.at] ?? ref, ref] },
      `${client} received two different answers to ${id}.`,
    );
  return undefined;
}

function violationOf(
  { operations: history, refs }: Recorded<unknown>,
  model: AnyModel,
  verdict: CheckResult,
): Violation | RanOut | undefined {
  if (verdict.kind === 'ok') return undefined;
  if (verdict.kind === 'not-established') return { kind: 'ran-out', because: verdict.because };
  // The times in this history are indices into `refs`.
  const [first, second] = momentsToCite(history, verdict).map((moment) => refs[moment] as Ref) as [Ref, Ref];
  const description = describeConflict(history, verdict);
  const subject = { kind: 'output', in: second } as const;
  if (first <= second)
    return new Violation({ facts: [first, second], subject, drawing: drawingOf(history, model, verdict) }, description);
  // Orders are drawn as "without the second". The operation they lack is now the first, so none are drawn.
  const turned = { ...verdict, first: verdict.second, second: verdict.first };
  const drawing = { ...drawingOf(history, model, turned), orders: [] };
  return new Violation({ facts: [second, first], subject, drawing }, description);
}

/** When the two operations were answered; if the first was not answered before the second, when the first was asked. */
function momentsToCite(
  history: History<unknown>,
  { first, second }: { readonly first: number; readonly second: number },
): readonly [number, number] {
  const a = operationAt(history, first);
  const b = operationAt(history, second);
  const end = answeredAt(b);
  return [first !== second && answeredAt(a) < end ? answeredAt(a) : a.asked, end];
}

function hasOverlap(operations: History<unknown>): boolean {
  let latest = Number.NEGATIVE_INFINITY;
  for (const { asked, answer } of operations) {
    if (answer === undefined) continue;
    if (asked < latest) return true;
    latest = Math.max(latest, answer.at);
  }
  return false;
}
