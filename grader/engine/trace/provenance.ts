/** Where in the student's source the things in a run come from. No verdict depends on any of this. */

/** Lines count from 1. */
export interface SourceLine {
  readonly file: string;
  readonly line: number;
}

/** A line that was running, and the calls that led to it. */
export interface Place extends SourceLine {
  /** The innermost first. Absent if the line is in the handler itself. */
  readonly callers?: readonly SourceLine[];
}

/** How many lines of the program a failure is shown with. */
export const SHOWN_LINES_MAX = 8;

/** One execution of a line on which a failure depends: a member of its dynamic slice (Korel and Laski, 1988). */
export interface SliceLine extends SourceLine {
  /** What happened there, such as `next = NaN`. */
  readonly text: string;
  /** How far it is from the failure, in no particular unit. The nearest line is the likeliest to explain it. */
  readonly distance: number;
  /** `failure`: it threw, or had the effect that the rule cites. `origin`: a NaN or an `undefined` arose in it. */
  readonly role?: 'failure' | 'origin';
}
