/** What a front end (CLI, watch, editor, classroom) asks of the judge, and what it gets back. */

import type { Choice } from '../../engine/trace/transcript.ts';
import type { BuiltProgram, Program } from '../compiler/program.ts';
import type { Manifest } from '../course/manifest.ts';
import type { TestFailure } from './kinds/test-failure.ts';
import type { GradeReport, TestResult } from './report.ts';
import type { RuleVerdict } from './verdict.ts';

/** Which tests to judge. Default: all that are assigned. */
interface TestSelection {
  /** Only this part, only this test (ids as in the manifest and the suite). */
  readonly part?: string | undefined;
  readonly test?: string | undefined;
  /** Only these parts, unless a part or a test is named. Default: those that the student copy assigns. */
  readonly parts?: readonly string[] | undefined;
  /** Only these tests. */
  readonly tests?: readonly string[] | undefined;
  /** No tests at all, but the step checks of every part. */
  readonly onlySteps?: boolean | undefined;
}

/** How much work to spend on them. Default: a full run. */
interface Effort {
  /** A quick run, which executes a share of each long test (`kinds/quick.ts`). An official run is never quick. */
  readonly quick?: boolean | undefined;
  /** In a quick run: skip the long tests that cannot find anything more important than a failure before them. */
  readonly failFast?: boolean | undefined;
  /** Skip all long tests except these. The short ones take about a second, and find most mistakes. */
  readonly longTests?: readonly string[] | undefined;
  /**
   * Failures found by an earlier, longer run. A quick run adds the failing seed to a storm or a sweep, and runs any
   * other such test to completion.
   */
  readonly failedBefore?: readonly FailedBefore[] | undefined;
  /** At most this many states per model check. One that needs more is not established. */
  readonly states?: number | undefined;
  /** At most this many runs per sweep or statistical test. A statistical test that needs more is not established. */
  readonly runs?: number | undefined;
  /**
   * The failures that get a counterexample. Default: the most important one, which also stands in for an id that is
   * not among the failures.
   */
  readonly show?: 'all' | 'none' | { readonly id: string } | undefined;
  /**
   * For a report that is read later: the first few failures get a counterexample too. In an official run, each of the
   * others gets its run as it was found, which replays without the course key, the program or the solution's nodes.
   */
  readonly showsMore?: boolean | undefined;
  /**
   * Also show one run that need not fail: that of the test that `show` names, or that of `test` if it has no
   * counterexample. Without either, it is one in which the program prints something.
   */
  readonly opensRun?: boolean | undefined;
}

/** Which runs to simulate. Default: each test's own number of seeds, from 1. */
interface Seeds {
  /** Only this seed, in every storm, sweep and statistical test. */
  readonly seed?: number | undefined;
  /** With `test` and `seed`: where the run deviates from its seed. */
  readonly choices?: readonly Choice[] | undefined;
  /** Seeds per storm instead of each storm's own number. */
  readonly seeds?: number | undefined;
  /** The first seed of each storm. Default 1. */
  readonly firstSeed?: number | undefined;
  /** Derives the seeds from a course key, so that no local run reveals them. Pass the result of `officialKeyOf`. */
  readonly official?: { readonly key: string; readonly student: string } | undefined;
}

/** What to judge. It contains only data, because it is sent between threads. */
export interface Asked extends TestSelection, Effort, Seeds {}

export interface GradeRequest extends Asked {
  /** Folder name in labs/: "01-lamport-clock". */
  readonly lab: string;
  readonly program: Program;
  /**
   * Cached results. A test that is in the cache is not run, and new results are added. Never use a student's cache when
   * the points count.
   */
  readonly cached?: Pick<CachedResults, 'get' | 'set' | 'delete'>;
  /** The result of `testKeysOf`, so that fewer results in `cached` expire. Default: one key for all tests. */
  readonly testKeys?: { readonly [test: string]: string };
  /** Receives the process id of each guest that starts to run the program. */
  readonly onGuest?: (pid: number) => void;
  readonly onProgress?: (progress: Progress) => void;
  readonly signal?: AbortSignal;
}

/** Limits for one test. A test that needs more is cut short, and says nothing about the program. */
export type Limits = Pick<GradeRequest, 'states' | 'runs'>;

/** A test's result in JSON form (`lab/cached-results.ts`). */
export interface CachedResult {
  readonly result: TestResult;
  readonly ruleVerdicts: readonly (readonly [rule: string, verdict: RuleVerdict])[];
  readonly failures: readonly TestFailure[];
}

/** Key → result, with the most recently used last. */
export type CachedResults = Map<string, CachedResult>;

export interface FailedBefore {
  readonly test: string;
  readonly seed: number | null;
}

export interface Progress {
  readonly testsDone: number;
  readonly tests: number;
  /** The test in progress. */
  readonly test: string;
  /** The work done so far; absent once the test has ended. */
  readonly work?: { readonly done: number; readonly unit: 'run' | 'state' };
  /** Its verdict, when it has just ended. */
  readonly ended?: Pick<TestResult, 'verdict' | 'why'>;
}

export interface EngineNote {
  readonly failure: string;
  readonly text: string;
}

export type GradeOutcome =
  | {
      readonly kind: 'graded';
      readonly report: GradeReport;
      /** Node's own message for an exception, by failure id. For the terminal only: never part of a report. */
      readonly engineNotes: readonly EngineNote[];
    }
  /** A bug in the course itself, such as a suite that throws or a manifest that does not match. */
  | { readonly kind: 'course-bug'; readonly text: string }
  | { readonly kind: 'interrupted' };

/** Work other than grading, for a worker thread. A `TaskHandler` gets a copy of it, with any further fields. */
export interface Task {
  readonly manifest: Manifest;
  readonly program: BuiltProgram;
}

export interface TaskWorker {
  build(program: Program, measuresCoverage: boolean): Promise<BuiltProgram>;
  /** What the `TaskHandler` returns, or undefined if the program has to be stopped. */
  run(task: Task): Promise<unknown>;
}

export interface Judge {
  grade(request: GradeRequest): Promise<GradeOutcome>;
  /**
   * Lets `work` run tasks in one worker and its guest. Undefined if the request is aborted or the worker has ended.
   * Throws a `CourseError` for a bug in the course.
   */
  withWorker<T>(
    request: Pick<GradeRequest, 'lab' | 'onGuest' | 'signal'>,
    work: (worker: TaskWorker) => Promise<T>,
  ): Promise<T | undefined>;
  /**
   * The tests of a lab. They come from a worker, because loading the suite in the main thread too would take a second.
   */
  tests(lab: string): Promise<readonly Pick<TestResult, 'id' | 'part'>[]>;
  /** Ends the guest and the worker. */
  close(): Promise<void>;
}
