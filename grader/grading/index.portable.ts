/** `#grading/portable`: the part of grading that needs nothing from Node.js, so that it also runs in a browser. */
export { compileProtocol } from './course/compile-protocol.ts';
export { CourseError } from './course/errors.ts';
export { hintsOf } from './course/hints.ts';
export { partOfStep, stepInHeading, stepTodosIn } from './course/lesson-steps.ts';
export { actionChoices, backendOf, makeWorld, splitChoices, type WorldTest, worldOf } from './course/make-world.ts';
export { givenFiles } from './course/manifest.ts';
export {
  CHALLENGE_DELAY,
  type Challenge,
  defaultPlayground,
  type Layout,
  type Playground,
  type PlaygroundWorld,
  playTestId,
  type RequestButton,
  rulesOut,
  testsIn,
} from './course/playground.ts';
export { withOnly } from './course/rules-of.ts';
export type { Protocol, Test } from './course/suite.ts';
export * as checked from './judge/checked.ts';
export { matches } from './judge/checked.ts';
export { judgeTests } from './judge/lab/judge-tests.ts';
export { type LabJob, usablePart } from './judge/lab/lab-job.ts';
export { reportOf } from './judge/lab/lab-report.ts';
export type { Counterexample } from './judge/report.ts';
export { counterexampleOf } from './judge/runs/counterexample.ts';
export { propertiesOf, watchRun } from './judge/runs/judge-run.ts';
export { localRunner } from './judge/workers/guest-runner.ts';
export { carriedFile } from './loader/carried-file.ts';
export { handInOf, hashedText, isEdited, mayBeOwnPath, programFiles, withStandIns } from './loader/program-files.ts';
export { decodeText, reasonOf, SIZE_MAX } from './loader/text-file.ts';
export type { BuildResult, BuiltProgram, Problem } from './sandbox/build/program.ts';
export { loadUnsandboxed } from './sandbox/guest/load-unsandboxed.ts';
export { whereIn } from './sandbox/guest/where.ts';
