/** What a front end (CLI, watch, editor, classroom) asks of the judge, and what it gets back. */
import type { Program } from '../sandbox/build/program.ts';
import type { Choice } from '../trace/transcript.ts';
import type { GradeReport, TestResult } from './report.ts';
import type { RuleVerdict } from './verdict.ts';

/** What is to be judged: plain data, which goes between threads. */
export interface Asked {
  /** The student's grading: a share of each long test (`tests/quick.ts`). An official grading is never quick. */
  readonly quick?: boolean | undefined;
  /** What a longer grading has found. A quick one tries a storm with that seed too, and judges any other test to its end. */
  readonly failedBefore?: readonly FailedBefore[] | undefined;
  /** Only this part, only this test (ids as in the manifest and the suite). */
  readonly part?: string | undefined;
  readonly test?: string | undefined;
  /** Only these tests. */
  readonly tests?: readonly string[] | undefined;
  /** Only this seed, in every storm and measure. */
  readonly seed?: number | undefined;
  /** With `test` and `seed`: where the run deviates from its seed. */
  readonly choices?: readonly Choice[] | undefined;
  /** Seeds per storm instead of each storm's own number. */
  readonly seeds?: number | undefined;
  /** The seed with which each storm begins. Default 1. */
  readonly firstSeed?: number | undefined;
  /** At most this many states per exploration. One that needs more is not established. */
  readonly states?: number | undefined;
  /** At most this many runs per measure. One that needs more is not established. */
  readonly runs?: number | undefined;
  /** Failing runs are neither shrunk nor described: each `failure` is null. For gradings by the thousand. */
  readonly verdictsOnly?: boolean | undefined;
  /** Draw the seeds from a course key, so that no local run shows them: what `officialKeyOf` returns. */
  readonly official?: { readonly key: string; readonly student: string } | undefined;
  /** Tests to run before the others (watch puts yesterday's failures first). */
  readonly first?: readonly string[] | undefined;
}

export interface GradeRequest extends Asked {
  /** Folder name in labs/: "01-lamport-clock". */
  readonly lab: string;
  readonly program: Program;
  /** Results of earlier gradings: a test that is among them is not run, and new ones are added. Never a student's, where points count. */
  readonly kept?: Pick<KeptResults, 'get' | 'set' | 'delete'>;
  /** Test id → what stands for all code that its result depends on, in the keys of `kept`. Default: the whole suite and grader. */
  readonly testHashes?: { readonly [test: string]: string };
  /** Start the guest with the inspector and without the watchdog. */
  readonly inspect?: boolean;
  /** What the guest writes to its stderr: with `inspect`, where its debugger listens. */
  readonly onGuestStderr?: (text: string) => void;
  readonly onProgress?: (progress: Progress) => void;
  readonly signal?: AbortSignal;
}

/** The most that one test may take. A test that needs more is cut short, and says nothing about the program. */
export type Limits = Pick<GradeRequest, 'states' | 'runs'>;

/** What a test has found, as JSON can hold it (`lab/kept-results.ts`). */
export interface KeptResult {
  readonly result: TestResult;
  readonly ruleVerdicts: readonly (readonly [rule: string, verdict: RuleVerdict])[];
  readonly engineNotes: readonly string[];
}

/** Key → result. The one that was used last stands last. */
export type KeptResults = Map<string, KeptResult>;

export interface FailedBefore {
  readonly test: string;
  readonly seed: number | null;
}

export interface Progress {
  readonly testsDone: number;
  readonly tests: number;
  /** The test under way. */
  readonly test: string;
  /** The work done in it; absent when it has ended. */
  readonly work?: { readonly done: number; readonly unit: 'run' | 'state' };
  /** Its verdict, when it has just ended. */
  readonly ended?: Pick<TestResult, 'verdict' | 'why'>;
}

export type GradeOutcome =
  | {
      readonly kind: 'graded';
      readonly report: GradeReport;
      /** What Node itself said about an exception, by test id. For the terminal only: never part of a report. */
      readonly engineNotes: readonly { readonly test: string; readonly text: string }[];
    }
  /** The course itself is broken (a suite that throws, a manifest that does not fit). */
  | { readonly kind: 'course-bug'; readonly text: string }
  | { readonly kind: 'interrupted' };

export interface Judge {
  grade(request: GradeRequest): Promise<GradeOutcome>;
  /** The tests of a lab. A worker knows them; to load the suite into the main thread too would take a second. */
  tests(lab: string): Promise<readonly Pick<TestResult, 'id' | 'part'>[]>;
  /** Ends the guest and the worker. */
  close(): Promise<void>;
}
