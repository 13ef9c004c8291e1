/**
 * The judge derives verdicts from what a program's nodes did, and returns them as data (`GradeReport`). It never prints
 * or formats a report.
 *
 * Every run is simulated twice. The guest process simulates the world with the student's nodes and records each
 * handler's effects. The judge then simulates the same world again, with that recording in place of the nodes, and
 * checks the rules against the facts of its own simulation. The reason is that the judge does not trust the guest:
 * student code never runs in the judge's process, so even a program that escaped the language sandbox could only submit
 * effects, never a fact or a verdict. The simulator is deterministic, so both sides see the same run, and a recording
 * that does not fit is a replay mismatch.
 *
 * A model check divides the work differently: the judge runs the search, and asks the guest only what one handler does
 * in one local state. `gradeLocally`, `LocalRunner` and `correctPrograms` use no guest, so they are only for trusted
 * programs.
 *
 * - `verdict.ts`: `judgeRule` chooses a test's verdict on a rule, and records why a rule is "not established".
 * - `lab/`: `judge-tests.ts` judges a lab's tests, `score.ts` turns verdicts into points, `importance.ts` orders
 *   the failures, and `lab-report.ts` builds the report.
 * - `kinds/`: each kind of test, from its seeds to its result.
 * - `runs/`: a single run, its counterexample, shrinking and replay.
 * - `quiz/`: questions about a program. `make-quiz.ts` leads from a sample of its runs to the questions.
 * - `workers/`: worker threads and their guest processes.
 *
 * To add a kind of test, start with `course/suite.ts` and `kinds/judge-test.ts`.
 */
export type {
  Asked,
  CachedResult,
  CachedResults,
  EngineNote,
  GradeOutcome,
  GradeRequest,
  Judge,
  Limits,
  Progress,
} from './api.ts';
export { answersOn } from './kinds/judge-model-check.ts';
export { severityOf } from './kinds/test-failure.ts';
export { affectedTests } from './lab/affected.ts';
export { failuresOf, firstCounterexample } from './lab/failures.ts';
export { byImportance, unstartedParts } from './lab/importance.ts';
export { runsOf } from './lab/judge-tests.ts';
export { entriesIn } from './lab/lab-files.ts';
export { type OfficialKey, officialKeyOf, officialSeed } from './lab/official.ts';
export { isOpen, openPoints, pointsOf, safetyCapOf } from './lab/score.ts';
export { type Spectrum, type Suspect, suspectsIn } from './lab/suspects.ts';
export { withMutation } from './quiz/make-quiz.ts';
export {
  type Binding,
  type EventQuestion,
  linesOf,
  type Mutation,
  type MutationQuestion,
  QUESTIONS,
  type Question,
} from './quiz/questions.ts';
export {
  Counterexample,
  Failure,
  GradeReport,
  MetricResult,
  type NextStep,
  OpenedRun,
  PartResult,
  PropertyResult,
  TestResult,
  Verdict,
  type Wait,
} from './report.ts';
export { accused, type CorrectPrograms, correctPrograms } from './runs/correct-programs.ts';
export { counterexampleOf, replayRecorded, runOf, withoutRun } from './runs/counterexample.ts';
export { type DebugTarget, prepareDebugRun } from './runs/debug-run.ts';
export { judgeRun, propertiesOf } from './runs/judge-run.ts';
export { type ReplayOutcome, replayTranscript } from './runs/replay.ts';
export { median } from './runs/tally.ts';
export { gradeLocally } from './workers/grade-locally.ts';
export { LocalRunner } from './workers/guest-runner.ts';
export { defaultJobs, defaultWorkers, type JudgeOptions, openJudge } from './workers/open-judge.ts';
