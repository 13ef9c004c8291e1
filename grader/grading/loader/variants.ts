/**
 * The programs that the grader itself is tested on. All are edits of a lab's solution, in the format that
 * `program-edits.ts` describes.
 */
import type { Edit } from './program-edits.ts';

/** A known-wrong program. */
export interface Variant {
  /** Kebab-case, unique in the lab. */
  readonly id: string;
  /** What is wrong with it, one line. */
  readonly title: string;
  /** Where the bug was seen: a paper's section, an issue in a public project, "students". */
  readonly source: string;
  /** The test that must catch it … */
  readonly caughtBy: string;
  /** … and the rule it must violate there. */
  readonly breaks: string;
  /** Why it also loses many points for other rules; undefined if no reason is given. */
  readonly alsoCosts?: string | undefined;
  /**
   * "Leads to: GUARANTEE in TEST, seed N.": the run that shows how violating a step breaks a guarantee. Without a seed,
   * the test runs as usual.
   */
  readonly leadsTo?: { readonly rule: string; readonly test: string; readonly seed: number | undefined } | undefined;
  /** "Scores: at least N." or "Scores: at most N.": a bound on its points, beyond those that all variants obey. */
  readonly scores?: { readonly bound: 'least' | 'most'; readonly points: number } | undefined;
  /** "Escaped a trial.": it once got full points in a blind trial, or was caught only by luck. */
  readonly hasEscaped?: boolean;
  /** "Gives up.": it never does a duty of the part that `caughtBy` belongs to. */
  readonly givesUp?: boolean;
  /** "Safe.": it violates a step that `capsOnlyWithHarm`, but can do no harm, so it must not be capped. */
  readonly isSafe?: boolean;
  /** "Needs liberty ID.": its bug shows only if a peer takes that liberty, which its own nodes do. */
  readonly needsLiberty?: string | undefined;
  /** The alternative that the edits change (`=== ID of ALTERNATIVE breaks …`); undefined: the solution. */
  readonly of?: string | undefined;
  readonly edits: readonly Edit[];
}

/** A correct program with a different design. */
export interface Alternative {
  /** Kebab-case, unique in the lab. */
  readonly id: string;
  readonly title: string;
  /** The part it applies to: "A". */
  readonly part: string;
  /** The hand-in files that differ from the solution. Unedited ones come from `continues`, or `alternatives/<id>/`. */
  readonly files: readonly string[];
  /**
   * The earlier lab's program that the edits change (`=== ID continues EARLIER, part A`): an alternative, or without
   * one its solution. Default: the edits change this lab's solution.
   */
  readonly continues?: { readonly lab: string; readonly alternative: Alternative | undefined } | undefined;
  readonly edits: readonly Edit[];
  /** The steps of the lesson that this design does without: "Skips step B2." */
  readonly skips: readonly string[];
}

/**
 * A mutant of the solution, or a variant's edits in an alternative, that still does everything that the lab promises,
 * so no test can catch it. An entry that explains no survivor is stale, which is an error.
 */
export interface Equivalent {
  /** Kebab-case, unique in the lab. For a variant's edits in an alternative: `<variant>-in-<alternative>`. */
  readonly id: string;
  /** One sentence: why nobody who relies on the lab's promises can tell the two programs apart. */
  readonly why: string;
  /** The mutant, as an edit of the solution. */
  readonly edit?: Edit | undefined;
}
