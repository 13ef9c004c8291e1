/**
 * The explorer: plays every schedule of a small world, within its bounds, where a storm plays only some. It reports
 * each property that can break. It never runs student code itself: a `NodeAnswerer` says what a handler does. Begin with
 * `Model` in `model.ts` (what is explored) and `explore.ts` (how).
 *
 * `nodes/`: what one handler does in one local state. `states/`: global states and their steps, as numbers. `search/`: the
 * breadth-first search through them, and the schedules that go on for ever (`cycles.ts`). `paths/`: a found path as an
 * ordinary run. `shrink/`: makes any failing run simpler, also those of storms. `plain/`: the same search without any tricks,
 * for tests and the benchmark. `models/`: programs with published numbers of states.
 *
 * A new option begins in `model.ts`, a new kind of step in `states/event-numbers.ts`.
 */
export { explore } from './explore.ts';
export type { Model } from './model.ts';
