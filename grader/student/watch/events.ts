/** What can happen while a lab is watched (`WatchEvent`), and what `watch` can do about it (`WatchEffect`). */

import type { Manifest } from '../../grading/course/manifest.ts';
import type { TypeProblem } from '../../grading/diagnostics/type-checker.ts';
import type { Asked, GradeOutcome, Progress } from '../../grading/judge/api.ts';
import type { LogbookEntry } from '../../grading/loader/logbook.ts';
import type { ReportNotes } from '../../views/reports/topic-entries.ts';

export type WatchEvent =
  /** A hand-in file changed on disk. */
  | { readonly kind: 'saved' }
  /** The files have not changed for a moment, so the save is complete. */
  | { readonly kind: 'settled' }
  /** One character, or one escape sequence. */
  | { readonly kind: 'typed'; readonly text: string }
  | { readonly kind: 'resized'; readonly view: View }
  | { readonly kind: 'progress'; readonly grading: number; readonly progress: Progress }
  /**
   * The short tests of a quick run, or those that failed last time, have found a failure. The others are still to come.
   */
  | { readonly kind: 'early'; readonly grading: number; readonly outcome: Graded }
  | { readonly kind: 'finished'; readonly grading: number; readonly outcome: WatchOutcome }
  /** A message for the student about the outcome of a side effect. */
  | { readonly kind: 'notice'; readonly text: string }
  /** The abort signal: Ctrl-C when there is no screen, or a signal from another process. */
  | { readonly kind: 'stop' };

/** How `watch` is displayed. */
export interface View {
  readonly width: number;
  /** Undefined: lines are printed one below the other, and nothing is redrawn. */
  readonly height: number | undefined;
  readonly color: boolean;
  readonly unicode: boolean;
  readonly diagrams: boolean;
  /** Whether keyboard input is available. */
  readonly keys: boolean;
}

/** How grading ended. `failed`: the files could not be read, or the judge could not start. */
export type WatchOutcome =
  Graded | Exclude<GradeOutcome, { readonly kind: 'graded' }> | { readonly kind: 'failed'; readonly text: string };

/** The program that was graded, and the earlier ones with which to compare it. */
export type Versions = Pick<ReportNotes, 'files' | 'baselines'>;

/** `asked`: the request that gave this report. */
export type Graded = Extract<GradeOutcome, { readonly kind: 'graded' }> &
  Versions & {
    readonly asked: Asked;
    readonly isEarly?: boolean;
    readonly typeErrors: readonly TypeProblem[];
  };

/**
 * A save starts a `quick` run. If that finds nothing, a `full` run follows and then, on request, rounds of `more`
 * seeds. `show` repeats the last run from the cache, to shrink a failure that the student has selected.
 */
export type Depth = 'quick' | 'full' | 'more' | 'show';

/** What the command line does on behalf of `watch`. */
export type SideEffect =
  | { readonly kind: 'log'; readonly entries: readonly LogbookEntry[] }
  | { readonly kind: 'edit'; readonly lab: Manifest; readonly file: string; readonly line: number }
  /**
   * Opens the lab's page: at this topic of a report on `part` or `test`, or else at the playground for `part`. `topic`
   * may also be the id of a test or a check that has passed.
   */
  | {
      readonly kind: 'page';
      readonly lab: Manifest;
      readonly part: string | undefined;
      readonly topic?: string;
      readonly test?: string | undefined;
    }
  | { readonly kind: 'reset'; readonly lab: Manifest; readonly files: readonly string[] };

export type WatchEffect =
  /** The lab has changed: watch its files. */
  | { readonly kind: 'watch' }
  | { readonly kind: 'settle' }
  /** Cancels any grading in progress and starts this request. `failed`: the tests that failed last time. */
  | {
      readonly kind: 'grade';
      readonly grading: number;
      readonly depth: Depth;
      readonly asked: Asked;
      readonly failed: readonly string[];
    }
  | { readonly kind: 'abort' }
  | { readonly kind: 'side-effect'; readonly sideEffect: SideEffect }
  | { readonly kind: 'quit' };
