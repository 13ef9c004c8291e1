/**
 * Course: what a lab is. This file is `#course`, the words in which rules and tests are written; main type: `Test`.
 * `catalogue.ts` reads labs, solutions and suites from the disk. This room never runs a test and never prints.
 *
 * `typed.ts` gives rules and tests the types of a lab's protocol.
 * `domain.ts`: what a lab promises about its worlds. `codec/` compiles the schemas of messages; `histories/` reads hand-written
 * histories for the tests of rules. A new kind of test begins in `suite.ts`, a new field of `lab.json` in `manifest.ts`.
 */
export { type Static, type TSchema, Type } from '@sinclair/typebox';
export * as fc from 'fast-check';
export type { Json, NodeId } from '#contract';
export { type Draw, drawFrom } from '../base/draw.ts';
export { checkLinearizable, checkSequential } from '../checkers/consistency/check.ts';
export type { CheckResult, History, Operation } from '../checkers/consistency/history.ts';
export { type Model, perKey } from '../checkers/consistency/model.ts';
export * from '../checkers/consistency/models.ts';
export { checkSessions, type Guarantee, guarantees } from '../checkers/consistency/sessions.ts';
export { linearizable, sequentiallyConsistent, sessionGuarantees } from '../checkers/consistent.ts';
export { inherited } from '../checkers/inherited.ts';
export {
  type AnyProperty,
  type Facts,
  type Fold,
  inPassing,
  type Property,
  type PropertyContext,
  property,
  Violation,
} from '../checkers/property.ts';
export type {
  Environment,
  EnvironmentStep,
  Fault,
  MessageFilter,
  MessageMatch,
  NodePlan,
  RequestPlan,
  WorldPlan,
} from '../simulator/plan.ts';
export type { Step, Watch } from '../simulator/script.ts';
export { eventOf, type Ref } from '../trace/events.ts';
export { domain, type FirstRequests, maybe, sharesOf, textsOf, within } from './domain.ts';
export { entry, own } from './entry.ts';
export { type Amount, drawFaults, type FaultProfile, type FaultScope } from './fault-profile.ts';
export { record, tagged } from './schemas.ts';
export * as steps from './steps.ts';
export * from './suite.ts';
export { type Loose, optionsAt, sharedOptions, type TypesOf, typed } from './typed.ts';
