/**
 * What a shared object does when its operations come one at a time, as pure functions. Add new objects to `models.ts`.
 */
import type { Json } from '#contract';
import { type History, operationAt } from './history.ts';

export interface Model<S, I> {
  readonly init: S;
  /**
   * The state after `input` was answered with `output`; undefined when that answer is impossible in `state`. Without
   * `output` the answer is unknown: then it is the state after whatever the object would have answered, or undefined if
   * it would not answer yet.
   */
  readonly step: (state: S, input: I, output: Json | undefined) => S | undefined;
  /** True when this input with this answer changes no state at all: the search places it as soon as it fits. */
  readonly reads?: (input: I, output: Json) => boolean;
  /** Equal states have equal keys. Default: their JSON. */
  readonly key?: (state: S) => string;
  /**
   * These three make the search fast, for objects that hold a value. `sees`: the key of the one state in which `input`
   * is answered with `output` (without `output`: in which it has an effect). `brings`: the key of the state after
   * `input`, whatever it was before. `adds`: what `input` adds to the end of the key. No other operation changes a key,
   * and none both brings and adds.
   */
  readonly sees?: (input: I, output: Json | undefined) => string | undefined;
  readonly brings?: (input: I) => string | undefined;
  readonly adds?: (input: I) => string | undefined;
  /** Whether the three above are valid for this history. Default: always. */
  readonly sound?: (history: History<I>) => boolean;
  /** If the state consists of many independent objects: the object that an input touches. */
  readonly partition?: (input: I) => string;
  /** The model of one of those objects. Default: this model. */
  readonly alone?: AnyModel;
  /** A compact description of an operation: "w x=1". `output` is undefined when there was no answer. */
  readonly describe: (input: I, output: Json | undefined) => string;
  readonly describeState: (state: S) => string;
  /** If this is a read: what it returned and what `state` has, each cut down to the place where they differ. */
  readonly contrast?: (state: S, input: I, output: Json) => readonly [returned: string, held: string] | undefined;
  /** If the state has named parts, such as the cells of a row. A report then names only the parts that are wrong. */
  readonly parts?: {
    /** The parts that the operation writes or returns. None if it writes all of them. */
    readonly of: (input: I, output: Json | undefined) => readonly string[];
    /** The same object, with all other parts ignored in its steps and left out of its descriptions. */
    readonly only: (parts: readonly string[]) => Model<S, I>;
  };
  /** For session guarantees: what a simple read returned or a simple write wrote; undefined when it is neither. */
  readonly access?: (input: I, output: Json | undefined) => Access | undefined;
}

export interface Access {
  readonly kind: 'read' | 'write';
  readonly key: string;
  /** undefined: a read without an answer. */
  readonly value: Json | undefined;
}

// biome-ignore lint/suspicious/noExplicitAny: a checker hands states and inputs back to the model they came from
export type AnyModel = Model<any, any>;

export const stateKey = (model: AnyModel, state: unknown): string => model.key?.(state) ?? JSON.stringify(state);

/** "c1's `w x=1`" */
export function describeOperation(history: History<unknown>, model: AnyModel, place: number): string {
  const { client, input, answer } = operationAt(history, place);
  return `${client}'s \`${model.describe(input, answer?.output)}\``;
}

/** Equality of values that came from nodes: their keys are sorted. */
export const same = (a: Json | undefined, b: Json | undefined): boolean =>
  a === b || (typeof a === 'object' && typeof b === 'object' && JSON.stringify(a) === JSON.stringify(b));

/** Many objects of one kind, each under the `key` of its inputs. */
export function perKey<S, I>(model: Model<S, I>): Model<ReadonlyMap<string, S>, I & { readonly key: string }> {
  const { reads, access } = model;
  const sorted = (state: ReadonlyMap<string, S>) => [...state].sort(([a], [b]) => (a < b ? -1 : 1));
  return {
    init: new Map(),
    step: (state, input, output) => {
      const stored = state.get(input.key);
      const before = stored === undefined ? model.init : stored; // null is a state like any other
      const after = model.step(before, input, output);
      if (after === undefined) return undefined;
      return after === before ? state : new Map(state).set(input.key, after);
    },
    ...(reads && { reads }),
    key: (state) => JSON.stringify(sorted(state).map(([key, value]) => [key, stateKey(model, value)])),
    partition: (input) => input.key,
    alone: model,
    describe: model.describe,
    describeState: (state) =>
      sorted(state)
        .map(([key, value]) => `${key}=${model.describeState(value)}`)
        .join(' '),
    ...(access && { access }),
  };
}
