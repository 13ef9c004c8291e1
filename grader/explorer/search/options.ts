/** The options of a search, and the ways it can end. */
import type { Failure } from '../states/transitions.ts';
import type { Path } from './ancestry.ts';

export interface SearchOptions {
  readonly statesMax: number;
  /** The bound on states from the moment at which a property is broken. */
  readonly statesOnceBroken: number;
  readonly depthMax: number;
  readonly crashesMax: number;
  /** Bit of the `sometimes` property that ends the search; 0 for none. */
  readonly goal: number;
  /** How many states that reach the goal the search looks for. */
  readonly keep: number;
  /** Bits of the properties that earlier stages have decided. */
  readonly decided: number;
  /** `judged`: `eventually` properties are judged on cycles too. That takes more memory, so a first search may only notice them. */
  readonly cycles: 'ignored' | 'noticed' | 'judged';
  readonly onProgress: ((states: number) => void) | undefined;
}

/** The search cannot say that it has seen everything. */
export interface Unfinished {
  readonly kind: 'not-established';
  /**
   * `undecided`: a history at rest could not be judged. `hidden-state`: some state of a node cannot be seen or written down.
   * `other-rule-broken`: only schedules in which another property is broken were left. `script-unfinished`: a stage missed its goal.
   */
  readonly why: 'bound' | 'undecided' | 'hidden-state' | 'script-unfinished' | 'other-rule-broken';
  readonly because: string;
  /** The bound on states, if the search ended because of it. */
  readonly statesMax?: number;
}

export type SearchEnd =
  | { readonly kind: 'exhausted' }
  | { readonly kind: 'found' }
  /** Every property is broken, or reached if it is a `sometimes`: more states would say nothing new. */
  | { readonly kind: 'decided' }
  /** Every schedule was seen up to a broken property, but too many go on after it. */
  | { readonly kind: 'too-many-broken' }
  | Unfinished
  | { readonly kind: 'threw'; readonly failure: Failure; readonly path: Path }
  /** Everything was seen, and there are cycles: begin again and judge them. */
  | { readonly kind: 'cycles-noticed' };

export const notEstablished = (why: Unfinished['why'], because: string): Unfinished => ({
  kind: 'not-established',
  why,
  because,
});

export const tooManyStates = (statesMax: number, depth: number, left: number): Unfinished => ({
  ...notEstablished(
    'bound',
    `The bound of ${statesMax} states was reached at depth ${depth}, with ${left} of them still to explore.`,
  ),
  statesMax,
});

export const tooDeep = (most: number, left: number, states: number): Unfinished =>
  notEstablished(
    'bound',
    `The bound of ${most} steps was reached: ${left} of ${states} states were not explored further.`,
  );

/** A program that could not go on has thrown, or has a state that nobody can write down. */
export const failed = (failure: Failure, path: Path): SearchEnd =>
  failure.answer.unreadable === undefined || failure.answer.trouble !== undefined
    ? { kind: 'threw', failure, path }
    : notEstablished('hidden-state', failure.answer.unreadable);
