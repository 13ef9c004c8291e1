/**
 * The shrinker: reduces a failing run to a small counterexample. `shrink.ts` is the search, and `candidates.ts` lists
 * the ways to simplify a run. It runs nothing itself: the caller tries each candidate and reports a `Trial`.
 * `needed-events.ts` then picks the events of that run that are worth drawing.
 */

export { ordinaryValues } from './candidates.ts';
export { neededEvents } from './needed-events.ts';
export { type Replay, shrink } from './shrink.ts';
export type { Trial } from './trial.ts';
