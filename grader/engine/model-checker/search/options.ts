/** The options of a search, and the ways it can end. */
import type { Failure } from '../states/transitions.ts';
import type { Path } from './ancestry.ts';

export interface SearchOptions {
  readonly statesMax: number;
  /** The bound on states once a property has been violated. */
  readonly statesAfterViolation: number;
  readonly depthMax: number;
  readonly crashesMax: number;
  /** Bit of the `sometimes` property that ends the search; 0 for none. */
  readonly goal: number;
  /** The number of goal states to look for. */
  readonly keep: number;
  /** Bits of the properties that earlier stages have decided. */
  readonly decided: number;
  /** Continue even when every property is decided. */
  readonly isExhaustive?: boolean;
  /**
   * `judged`: the properties that need a whole run are judged on cycles too. That takes more memory, so a first search
   * may only notice them.
   */
  readonly cycles: 'ignored' | 'noticed' | 'judged';
  readonly onProgress: ((states: number) => void) | undefined;
}

/** The search cannot claim to be exhaustive. */
export interface Unfinished {
  readonly kind: 'not-established';
  /**
   * `hidden-state`: some state of a node cannot be seen or serialised. `other-rule-violated`: only schedules that
   * violate another property were left. `script-unfinished`: a stage missed its goal.
   */
  readonly why: 'bound' | 'hidden-state' | 'script-unfinished' | 'other-rule-violated';
  readonly because: string;
  /** The bound on states, if the search ended because of it. */
  readonly statesMax?: number;
}

export type SearchEnd =
  | { readonly kind: 'exhausted' }
  | { readonly kind: 'found' }
  /** Every property is violated or, for `sometimes`, reached, so more states would add nothing. */
  | { readonly kind: 'decided' }
  /** Every schedule was explored up to its first violation, but too many states follow the violations. */
  | { readonly kind: 'too-many-violated' }
  | Unfinished
  | { readonly kind: 'threw'; readonly failure: Failure; readonly path: Path }
  /** Everything was seen, and there are cycles: restart and judge them. */
  | { readonly kind: 'cycles-noticed' };

export const notEstablished = (why: Unfinished['why'], because: string): Unfinished => ({
  kind: 'not-established',
  why,
  because,
});

export const stateBoundReached = (statesMax: number, depth: number, left: number): Unfinished => ({
  ...notEstablished(
    'bound',
    `The bound of ${statesMax} states was reached at depth ${depth}, with ${left} of them still to explore.`,
  ),
  statesMax,
});

export const depthBoundReached = (most: number, left: number, states: number): Unfinished =>
  notEstablished(
    'bound',
    `The bound of ${most} steps was reached: ${left} of ${states} states were not explored further.`,
  );

/** A program cannot continue if it has thrown, or if its state cannot be serialised. */
export const failed = (failure: Failure, path: Path): SearchEnd =>
  failure.answer.unreadable === undefined || failure.answer.nodeError !== undefined
    ? { kind: 'threw', failure, path }
    : notEstablished('hidden-state', failure.answer.unreadable);
