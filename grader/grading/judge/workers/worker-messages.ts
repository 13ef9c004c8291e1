/** The messages between the main thread and the threads of its workers. */
import type { MessagePort } from 'node:worker_threads';
import type { BuiltProgram } from '../../compiler/program.ts';
import type { ChannelData } from '../../sandbox/process/worker-channel.ts';
import type { Task } from '../api.ts';
import type { TestFiles } from '../lab/cached-results.ts';
import type { TestProgress } from '../lab/judge-tests.ts';
import type { Entry } from '../lab/lab-files.ts';
import type { LabJob } from '../lab/lab-job.ts';
import type { Reported } from '../lab/lab-report.ts';
import type { JudgedTest } from '../lab/score.ts';
import type { Sharing } from '../lab/test-queue.ts';

/** Shared memory for a thread that blocks: 32-bit counters. */
export interface WorkerData {
  /** For this thread alone: one counter, the guests handed over to it so far. */
  readonly guests: SharedArrayBuffer;
  /** For all threads of a pool: one counter, the number of the last job that was cancelled. */
  readonly cancelled: SharedArrayBuffer;
}

export type ToWorker =
  /** `guests` delivers a `GuestDelivery` for each `need-guest`. */
  | { readonly kind: 'begin'; readonly guests: MessagePort }
  /** Take and judge tests until none are left. `number`: counts this pool's jobs. */
  | {
      readonly kind: 'grade';
      /** Whether this version of the suite has passed `validateSuite` before. */
      readonly isValid: boolean;
      readonly number: number;
      readonly job: LabJob;
      readonly program: BuiltProgram;
      readonly sharing: Sharing | undefined;
      /** The previous job's guest is still running, and may be reused for this program. */
      readonly hasGuest: boolean;
    }
  | { readonly kind: 'task'; readonly job: Task; readonly hasGuest: boolean }
  /** All tests of the last job have been judged; build the report. */
  | { readonly kind: 'report'; readonly job: LabJob; readonly judged: readonly JudgedTest[] };

export type FromWorker =
  /** The suite is loaded; `entries` are the classes and functions that its tests use. */
  | { readonly kind: 'ready'; readonly entries: readonly Entry[]; readonly tests: readonly TestFiles[] }
  | { readonly kind: 'need-guest' }
  | { readonly kind: 'progress'; readonly progress: TestProgress }
  | Answer;

/** The last message about a request. */
export type Answer =
  | { readonly kind: 'judged'; readonly judged: readonly JudgedTest[] }
  | ({ readonly kind: 'graded' } & Reported)
  | { readonly kind: 'done'; readonly result: unknown }
  | { readonly kind: 'cancelled' }
  | { readonly kind: 'course-bug'; readonly text: string };

export type GuestDelivery = ChannelData;
