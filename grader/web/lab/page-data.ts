/** What a lab's page knows about its lab, and what it asks of whoever grades the program. */

import type { Manifest } from '../../grading/course/manifest.ts';
import type { TypeProblem } from '../../grading/diagnostics/type-checker.ts';
import type { Asked, EngineNote } from '../../grading/judge/api.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import type { Baselines } from '../../grading/work/history.ts';
import type { Menu } from '../playground/lab.ts';

export interface LabPageData {
  readonly manifest: Manifest;
  readonly suiteHash: string;
  readonly menu: Menu;
  /** The URL of the course site, relative to the page, with a slash at its end. */
  readonly site: string;
  /** The folders of the chapters that the site has so far. */
  readonly chapters: readonly string[];
}

/** What the page may choose about a grading. */
export interface Request extends Pick<Asked, 'part' | 'test' | 'seed' | 'failedBefore'> {
  /** Default: a quick run. */
  readonly isFull?: boolean | undefined;
  /** The id of the failure, or of the test, whose run to show. Default: the most important failure. */
  readonly show?: string | undefined;
}

/** The same as `grade` asks for in a terminal. */
export function askedOf({ part, test, seed, failedBefore, isFull, show }: Request): Asked {
  return {
    part,
    test,
    seed,
    opensRun: true,
    ...(isFull ? {} : { quick: true, failFast: true, failedBefore }),
    ...(show !== undefined && { show: { id: show } }),
  };
}

/** Path in the lab's folder → text. */
export type Files = { readonly [path: string]: string };

export type Outcome =
  | {
      readonly kind: 'graded';
      readonly report: GradeReport;
      readonly engineNotes: readonly EngineNote[];
      readonly typeErrors?: readonly TypeProblem[];
      /** The files that were graded. */
      readonly files: Files;
      readonly baselines: Baselines;
    }
  /** `text` says why there is no report, and what to do. */
  | { readonly kind: 'failed'; readonly text: string };

/** How many tests have ended. */
export interface TestsDone {
  readonly done: number;
  readonly of: number;
}
