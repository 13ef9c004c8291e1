/** The history of a shared object (what clients requested and what it answered), and the verdict on one. Pure data. */
import type { Json } from '#contract';

/** One operation of one client, from its invocation to its answer. */
export interface Operation<I = Json> {
  readonly client: string;
  readonly input: I;
  /** On any clock that the whole history shares, such as a `Ref` or a column of a drawing. */
  readonly asked: number;
  /**
   * Absent if the answer is unknown. The operation may have taken effect at any time after `asked`, or may do so later,
   * or never.
   */
  readonly answer?: { readonly at: number; readonly output: Json };
}

/** In any order: only `asked` and `answer.at` matter. Equal times are concurrent. */
export type History<I = Json> = readonly Operation<I>[];

/** An order of some operations that the object could have followed, as indices into the history. */
export interface LegalOrder {
  readonly order: readonly number[];
  /** The object's state after them, in words. */
  readonly state: string;
}

export type CheckResult =
  /** `orders` prove it: one for each part of the history that was judged separately. */
  | { readonly kind: 'ok'; readonly orders: readonly LegalOrder[] }
  | {
      readonly kind: 'illegal';
      readonly because: string;
      /**
       * Two operations that cannot both be correct, or the same one twice if nothing explains it. `second` has an
       * answer.
       */
      readonly first: number;
      readonly second: number;
      /** The longest legal orders after which `second` does not fit; they end in different states. */
      readonly prefixes: readonly LegalOrder[];
      /** If the model has `parts`: those in which the two conflict. The orders are about these parts alone. */
      readonly parts?: readonly string[];
    }
  | { readonly kind: 'not-established'; readonly because: string };

export type Illegal = Extract<CheckResult, { kind: 'illegal' }>;

export interface Limits {
  /**
   * The search may try this many operations and compare this many configurations. Default 10,000,000: a few seconds.
   */
  readonly stepsMax?: number;
}

/** `place` must be an index into this history, as all those in orders and results are. */
export const operationAt = <I>(history: History<I>, place: number): Operation<I> => history[place] as Operation<I>;

export const answeredAt = (operation: Operation<unknown>): number => operation.answer?.at ?? Number.POSITIVE_INFINITY;
