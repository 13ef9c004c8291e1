/** What the local server sends to its page. */
import type { PooledBaselines } from '../../grading/work/text-pool.ts';
import type { PlayedRun } from '../playground/frame.ts';
import type { PageProgram } from '../playground/inputs.ts';
import type { Files, LabPageData, Outcome, TestsDone } from './page-data.ts';

export interface LocalData extends LabPageData {
  /** The run from a file, if the page was opened with one. */
  readonly run?: PlayedRun | undefined;
}

/** The program as it is on disk now. */
export interface SavedProgram {
  readonly kind: 'saved';
  readonly files: Files;
  readonly program: PageProgram;
}

/** The answer to a request for a grading. */
export type ServedOutcome =
  | (Omit<Extract<Outcome, { kind: 'graded' }>, 'baselines'> & { readonly baselines: PooledBaselines })
  | Exclude<Outcome, { kind: 'graded' }>;

export type ServerEvent =
  SavedProgram | { readonly kind: 'unreadable'; readonly text: string } | ({ readonly kind: 'progress' } & TestsDone);

/** What the page opens with, from the fragment of its URL. Default: the playground. */
export interface Fragment {
  /** The id of a topic or a passed test, to show with its run. The first grading then covers only `part` or `test`. */
  readonly topic?: string | undefined;
  readonly test?: string | undefined;
  /** Without a topic, the playground opens a world for this part. */
  readonly part?: string | undefined;
  /** Instead, it runs one of the worlds for these parts under random faults: "ABC". */
  readonly faults?: string | undefined;
  /** A screen of the lesson, to show beside the code. */
  readonly step?: string | undefined;
}

/** "part=B", or '' for the default. */
export const fragmentText = (fragment: Fragment): string =>
  String(new URLSearchParams(Object.entries(fragment).filter(([, value]) => value !== undefined)));
