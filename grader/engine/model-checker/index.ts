/**
 * The model checker explores every schedule of a small world, within bounds, whereas a storm only samples schedules. It
 * reports each property that can be violated. It never runs student code itself: it asks a `NodeRunner` what a handler
 * does. Start with `WorldModel` in `model.ts` (what is checked) and `explore.ts` (how).
 *
 * `nodes/` computes what one handler does in one local state. `states/` represents global states and their steps as
 * numbers. `search/` is the breadth-first search, including infinite schedules (`cycles.ts`). `paths/` replays a path
 * as an ordinary run. The tests compare it with the unoptimised search in `dev/support/reference-checker/`, and with
 * the published state counts of `dev/support/models/`.
 *
 * To add an option, start in `model.ts`. To add a kind of step, start in `states/event-numbers.ts`.
 */
export { type ExploreHooks, explore, type ModelCheck } from './explore.ts';
export { defaults, type Goal, isCut, judgesCycles, type Prune, type WorldModel } from './model.ts';
export { readAnswer, writeAnswer } from './nodes/answer-bytes.ts';
export { canonical, valueIn } from './nodes/canonical.ts';
export type { Setting } from './nodes/handler-runner.ts';
export { LocalStates } from './nodes/local-states.ts';
export type { Answer, LocalHistory, NodeRunner, Question } from './nodes/node-runner.ts';
export { GraphPlayer, GraphRecorder, OutsideGraph, type StateGraph } from './nodes/state-graph.ts';
export { isPathStep, type PathStep } from './paths/path.ts';
export { durationOf, PathDirector } from './paths/path-director.ts';
export { StateBackend, Unreadable } from './paths/state-backend.ts';
export type { Observation } from './states/observations.ts';
