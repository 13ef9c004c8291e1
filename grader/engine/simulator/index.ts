/**
 * The simulator: runs one world (`World`) from a plan and a seed, the same way everywhere. It reads no real clock, gets
 * all randomness from the seed, and leaves judging to an `Observer`.
 *
 * - The world: `plan.ts` describes it, `world-state.ts` is its state, `world.ts` the loop; `handlers.ts`,
 *   `apply-effect.ts`, `crashes.ts`, `faults.ts`, `workload.ts` and `network.ts` change it.
 * - The node backend (`backend.ts`): the program (`live-backend.ts`) or its record (`answers.ts`).
 * - `manual-world.ts` lets a person steer a world with `actions.ts`, for the playground.
 * - `partial-replay.ts` repeats some of the events of a run, to find out which of them a failure needs.
 * - `run-state.ts` follows the events of a run, for pictures of state.
 * - `standalone.ts` runs one node without a world, for real clusters.
 *
 * To add a fault, add a kind of `Fault` to `plan.ts`. The compiler then points to the places that must handle it:
 * `strike` in `faults.ts` (what it does) and `among` in `deviations.ts` (which nodes it affects).
 */
export { type Action, isAction, type MessageName, type Move } from './actions.ts';
export { Player, Recorder } from './answers.ts';
export type { NodeBackend } from './backend.ts';
export type { CapturedVariable, Closure, Closures } from './closures.ts';
export { enter, SharedNode } from './current-node.ts';
export { describeThrown, isStackOverflow, tooDeep, tooLong } from './describe-thrown.ts';
export { Deviations } from './deviations.ts';
export {
  type Bounds,
  type CallKind,
  type Effect,
  MESSAGE,
  type ProtocolCodecs,
  REQUEST,
  type RoleCodecs,
  START,
  TIMER,
} from './effects.ts';
export type { HandlerPlace } from './handler-bytes.ts';
export { type BootedProgram, LiveBackend, type LiveProgram, type LoadHooks, type StartBoot } from './live-backend.ts';
export { FOREVER_MS, ManualWorld } from './manual-world.ts';
export { randomIn } from './node-actions.ts';
export { checkedNodeError, isProgramPath, ReplayMismatch } from './node-error-bytes.ts';
export type { NodeState } from './node-state.ts';
export { blind, type ChoicePoint, type Observer } from './observer.ts';
export { PartialReplay, RecordedSchedule } from './partial-replay.ts';
export type {
  AnyWorkload,
  Fault,
  FilterAction,
  MessageFilter,
  MessageMatch,
  NodePlan,
  RequestPlan,
  TriggeredFault,
  Workload,
  WorkloadRequest,
  WorkloadStep,
  WorldPlan,
} from './plan.ts';
export { isListening, listening, programConsole, runSkippedCode } from './printing.ts';
export { picturesAfter, RunState } from './run-state.ts';
export type { Step, Watch } from './script.ts';
export { ScriptRunner } from './script-runner.ts';
export { Standalone, type StoredWrite } from './standalone.ts';
export { World } from './world.ts';
export type { Outcome } from './world-state.ts';
