/** `#engine`: the engine's public entry point. See README.md. The kit itself imports the file that defines a name. */

export { fromBase64, toBase64 } from './base/base64.ts';
export { Malformed, Reader, Writer } from './base/bytes.ts';
export { type Codec, REFUSED } from './base/codec.ts';
export { type Draw, type DrawKey, type DrawSequence, drawFrom, finish, mix, mixText, unit } from './base/draw.ts';
export { groupBy } from './base/groups.ts';
export { Heap, type HeapItem } from './base/heap.ts';
export { isIterator } from './base/iterators.ts';
export { didYouMean, nearest } from './base/nearest.ts';
export { noSubstitutes, type Offer, type Substitutes, substitutesOf, type UnusualValue } from './base/substitutes.ts';
export {
  type Micros,
  type Millis,
  micros,
  millis,
  millisBetween,
  type OrPlain,
  showMs,
  toMicros,
  toMillis,
} from './base/time.ts';
export { checkLinearizable, checkSequential } from './checkers/consistency/check.ts';
export { drawingOf } from './checkers/consistency/drawing.ts';
export { answeredAt, type CheckResult, type History, type Operation } from './checkers/consistency/history.ts';
export { type AnyModel, type Model, perKey } from './checkers/consistency/model.ts';
export { keyValue, type RegisterInput, register } from './checkers/consistency/models.ts';
export { checkSessions, type Guarantee, guarantees } from './checkers/consistency/sessions.ts';
export { linearizable, sequentiallyConsistent, sessionGuarantees } from './checkers/consistent.ts';
export { Folds, type Violated } from './checkers/folds.ts';
export { inherited, type KeptRules, keptRules } from './checkers/inherited.ts';
export { type Circumstance, circumstancesOf, likelyCause, listOfCauses } from './checkers/likely-cause.ts';
export {
  type Findings,
  type Monitor,
  type MonitoredHandler,
  type MonitoredRule,
  monitored,
} from './checkers/monitor.ts';
export { type Moment, NodeMonitor, PerNode, ROUNDING } from './checkers/node-monitor.ts';
export {
  type AnyProperty,
  contextOf,
  type EarlierRule,
  type Fold,
  type Property,
  type PropertyContext,
  property,
  type Rule,
  type RuleClass,
  ruleClasses,
  unscored,
} from './checkers/property.ts';
export { checkStrictlySerializable } from './checkers/serializability/check.ts';
export { type List, type ListOp, showOp, type Transaction } from './checkers/serializability/history.ts';
export { Votes } from './checkers/votes.ts';
export { type ExploreHooks, explore, type ModelCheck } from './model-checker/explore.ts';
export { defaults, type Goal, isCut, judgesCycles, type Prune, type WorldModel } from './model-checker/model.ts';
export { readAnswer, writeAnswer } from './model-checker/nodes/answer-bytes.ts';
export { canonical, valueIn } from './model-checker/nodes/canonical.ts';
export type { Setting } from './model-checker/nodes/handler-runner.ts';
export { LocalStates } from './model-checker/nodes/local-states.ts';
export type { Answer, LocalHistory, NodeRunner, Question } from './model-checker/nodes/node-runner.ts';
export { GraphPlayer, GraphRecorder, type StateGraph } from './model-checker/nodes/state-graph.ts';
export { isPathStep, type PathStep } from './model-checker/paths/path.ts';
export { durationOf, PathDirector } from './model-checker/paths/path-director.ts';
export { StateBackend, Unreadable } from './model-checker/paths/state-backend.ts';
export type { Observation } from './model-checker/states/observations.ts';
export { ordinaryValues } from './shrinker/candidates.ts';
export { neededEvents } from './shrinker/needed-events.ts';
export { type Replay, shrink } from './shrinker/shrink.ts';
export type { Trial } from './shrinker/trial.ts';
export { type Action, isAction, type MessageName, type Move } from './simulator/actions.ts';
export { Player, Recorder } from './simulator/answers.ts';
export type { NodeBackend } from './simulator/backend.ts';
export type { CapturedVariable, Closure, Closures } from './simulator/closures.ts';
export { enter, SharedNode } from './simulator/current-node.ts';
export { describeThrown, isStackOverflow, tooDeep, tooLong } from './simulator/describe-thrown.ts';
export { Deviations } from './simulator/deviations.ts';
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
} from './simulator/effects.ts';
export type { HandlerPlace } from './simulator/handler-bytes.ts';
export {
  type BootedProgram,
  LiveBackend,
  type LiveProgram,
  type LoadHooks,
  type StartBoot,
} from './simulator/live-backend.ts';
export { ManualWorld } from './simulator/manual-world.ts';
export { randomIn } from './simulator/node-actions.ts';
export { checkedNodeError, isProgramPath, ReplayMismatch } from './simulator/node-error-bytes.ts';
export type { NodeState } from './simulator/node-state.ts';
export { blind, type ChoicePoint, type Observer } from './simulator/observer.ts';
export { PartialReplay, RecordedSchedule } from './simulator/partial-replay.ts';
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
  WorkloadReaction,
  WorkloadRequest,
  WorldPlan,
} from './simulator/plan.ts';
export { listening, programConsole } from './simulator/printing.ts';
export { picturesAfter, RunState } from './simulator/run-state.ts';
export type { Instruction, Watch } from './simulator/script.ts';
export { ScriptRunner } from './simulator/script-runner.ts';
export { Standalone, type StoredWrite } from './simulator/standalone.ts';
export { FOREVER_MS } from './simulator/take-over.ts';
export { World } from './simulator/world.ts';
export type { Outcome } from './simulator/world-state.ts';
export { type Awaited, isFault } from './trace/awaited.ts';
export { type ClientLines, clientLines } from './trace/client-lines.ts';
export { type Cycle, cycleLines } from './trace/cycle.ts';
export {
  describeClock,
  describeCut,
  describeDisk,
  describeEffect,
  describeEvent,
  describeFact,
  describeInFull,
  describeNodeError,
  describeNote,
  describeSides,
  fateOf,
  name,
  nodeList,
  timeOf,
  whyLost,
} from './trace/describe.ts';
export { areDetails, areNotes, type Details, type RunDetails, withDetails } from './trace/details.ts';
export {
  type Cause,
  effectOf,
  eventOf,
  type HandlerEvent,
  type NodeError,
  type Note,
  type Ref,
  refOf,
  type Send,
  sentOf,
  type TraceEffect,
  type TraceEvent,
  type WriteOp,
} from './trace/events.ts';
export type { FactKind, Facts, JsonTypes, ProtocolTypes } from './trace/facts.ts';
export { isIdleEvent } from './trace/idle.ts';
export type { Box, Colour, DrawPicture, NodeView, Picture, PictureRow } from './trace/picture.ts';
export { type Quorums, quorumLines } from './trace/quorums.ts';
export { showName, showValue } from './trace/quote.ts';
export { allFieldsWidth, isRecord, message, short, status, typeOf, word } from './trace/short.ts';
export {
  asciiOf,
  glue,
  harmless,
  harmlessJson,
  padEnd,
  shorten,
  shortenMiddle,
  spelled,
  takeColumns,
  widthOf,
  wrap,
} from './trace/text.ts';
export { type Choice, decodeTranscript, encodeTranscript, type Transcript } from './trace/transcript.ts';
export { explainTranscript, transcriptName } from './trace/transcript-words.ts';
export { type Composite, type FieldChange, noFields, type Value, valueText, withChanges } from './trace/values.ts';
export { type Drawing, Overdue, Violation } from './trace/violation.ts';
export { Printer } from './tracer/printer.ts';
export { snapshotOf } from './tracer/snapshot.ts';
export { Tracer, type Tracing } from './tracer/tracer.ts';
