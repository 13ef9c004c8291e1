/** `#grading`: grading's public entry point. See README.md. The kit itself imports the file that defines a name. */

export { anyJson, compileCodec } from './codec/codec.ts';
export { type BuildCache, buildProgram } from './compiler/build-program.ts';
export type { BuiltProgram } from './compiler/program.ts';
export { GAVE_UP, placeOf, readSource } from './compiler/source-file.ts';
export { childrenOf } from './compiler/syntax.ts';
export { codecsOf, compileProtocol } from './course/compile-protocol.ts';
export type {
  BatchJob,
  Deployment,
  KeyValueStore,
  Leader,
  Operator,
  Replacement,
  ShardedStore,
} from './course/deployment.ts';
export { coverageOf, domainTable } from './course/domain.ts';
export { CourseError, UsageError } from './course/errors.ts';
export { featureProblems } from './course/features.ts';
export { type Hints, hintsOf } from './course/hints.ts';
export { partOfStep, stepsOf, stepTodosIn } from './course/lesson-steps.ts';
export {
  actionChoices,
  backendOf,
  boundsOf,
  choicesOf,
  isPath,
  makeWorld,
  type Run,
  splitChoices,
  type WorldTest,
  worldOf,
} from './course/make-world.ts';
export {
  type Duty,
  givenFiles,
  givenPath,
  LAB_FOLDER,
  Manifest,
  referenceName,
  solutionPath,
} from './course/manifest.ts';
export { isPlayed, isPlayTest } from './course/playground.ts';
export type {
  RedisCall,
  RedisClient,
  RedisCommand,
  RedisCommands,
  RedisConnection,
  RedisExperiment,
  RedisNode,
  RedisNodes,
  RedisReply,
  RedisService,
} from './course/redis-service.ts';
export { basesOf, isRemark, partOf, rulesOf, withOnly, withoutRemarks } from './course/rules-of.ts';
export { record } from './course/schemas.ts';
export * as script from './course/script.ts';
export {
  allTests,
  type LessonStep,
  type ModelCheck,
  type PlannedWorld,
  type Protocol,
  type Rule,
  type Scenario,
  type StatisticalTest,
  type Storm,
  type Suite,
  type Sweep,
  type Test,
  testsOf,
} from './course/suite.ts';
export {
  type Diagnostics,
  diagnose,
  diagnoseAll,
  type TypeProblem,
  type Warning,
} from './diagnostics/type-checker.ts';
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
} from './judge/api.ts';
export { answersOn } from './judge/kinds/judge-model-check.ts';
export { severityOf } from './judge/kinds/test-failure.ts';
export { affectedTests } from './judge/lab/affected.ts';
export { failuresOf, firstCounterexample } from './judge/lab/failures.ts';
export { byImportance, unstartedParts } from './judge/lab/importance.ts';
export { runsOf } from './judge/lab/judge-tests.ts';
export { entriesIn } from './judge/lab/lab-files.ts';
export { type OfficialKey, officialKeyOf, officialSeed } from './judge/lab/official.ts';
export { isOpen, openPoints, pointsOf, safetyCapOf } from './judge/lab/score.ts';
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
} from './judge/report.ts';
export { accused, type CorrectPrograms, correctPrograms } from './judge/runs/correct-programs.ts';
export { counterexampleOf, replayRecorded, savedRunOf, withoutRun } from './judge/runs/counterexample.ts';
export { type DebugTarget, prepareDebugRun } from './judge/runs/debug-run.ts';
export { judgeRun, propertiesOf } from './judge/runs/judge-run.ts';
export { type ReplayOutcome, replayTranscript } from './judge/runs/replay.ts';
export { median } from './judge/runs/tally.ts';
export { gradeLocally } from './judge/workers/grade-locally.ts';
export { LocalRunner } from './judge/workers/guest-runner.ts';
export { defaultJobs, defaultWorkers, type JudgeOptions, openJudge } from './judge/workers/open-judge.ts';
export { cacheKeyOf, codeHash, graderSources, testKeysOf } from './loader/cache-key.ts';
export { isChapterFolder } from './loader/chapters.ts';
export { isClutter, listFolder } from './loader/clutter.ts';
export { checkedKey, KEY_FILE, makeCourseKey, readCourseKey } from './loader/course-key.ts';
export { isDay } from './loader/day.ts';
export { hashFiles, judgedFields, modulesOf, sourceHash, suiteHash } from './loader/hash.ts';
export { INSTALL_RECORD, installRecordText, isInstalledLab, readInstallRecord } from './loader/installed.ts';
export { dotFiles, kitVersion } from './loader/kit.ts';
export { labAmong, labFolders, listLabs, resolveLab } from './loader/labs.ts';
export { loadManifest } from './loader/load-manifest.ts';
export { loadPlayground, loadSavedTest, playgroundEntry } from './loader/load-playground.ts';
export {
  domainEntry,
  hiddenEntry,
  loadDomain,
  loadSuite,
  pictureEntry,
  publicEntry,
  stepsEntry,
  suiteEntries,
  suiteSource,
} from './loader/load-suite.ts';
export { loadEquivalents, loadStepEdits, loadVariants, variantProblems } from './loader/load-variants.ts';
export {
  brokenRule,
  currentLab,
  failedBefore,
  hintsUsed,
  hintsUsedIn,
  type Logbook,
  type LogbookEntry,
  logbookPath,
  partsDone,
  withEntries,
} from './loader/logbook.ts';
export { ownPathsOf, testModulesOf } from './loader/own-files.ts';
export { type Problem, type Program, wholeFile } from './loader/program.ts';
export { applyEdits } from './loader/program-edits.ts';
export { asProgramFile, handInOf, programFiles, withStandIns } from './loader/program-files.ts';
export { knownPrograms, type ProgramSource, programFilesIn, readProgram, withGiven } from './loader/read-program.ts';
export { readText } from './loader/read-text.ts';
export {
  courseRoot,
  foldersAround,
  isCourseFolder,
  KIT_PACKAGE,
  kitOf,
  kitRoot,
  rootFor,
  shownInKit,
} from './loader/root.ts';
export {
  describeFileError,
  discard,
  draftFor,
  isDraft,
  removeBelow,
  removeDrafts,
  type Saved,
  save,
  saveOrThrow,
} from './loader/save.ts';
export { editedFiles, readSkeleton, shippedSkeleton, skeletonPath, staleSkeletons } from './loader/skeletons.ts';
export {
  builtGraph,
  builtTests,
  isStudentCopy,
  pendingUpdatePath,
  readRecord,
  recordIn,
  recordPath,
  type Selection,
  type StudentCopyRecord,
  withParts,
} from './loader/student-copy.ts';
export { decodeText, reasonOf, SIZE_MAX, type TextFile, tooLargeFile } from './loader/text-file.ts';
export type { Alternative, Equivalent, Variant } from './loader/variants.ts';
export { loadUnsandboxed } from './sandbox/guest/load-unsandboxed.ts';
export { recordFailure } from './sandbox/guest/needed.ts';
export { whereIn } from './sandbox/guest/where.ts';
export { bundleEntry } from './sandbox/process/bundle.ts';
export { guardOrphan } from './sandbox/process/orphan-guard.ts';
export { cpuSeconds } from './sandbox/process/proc.ts';
export { isAlive, makeTempFolder, removeTempFolder } from './sandbox/process/temp-folder.ts';
export { carryOver, skeletonProblems } from './start/carry-over.ts';
