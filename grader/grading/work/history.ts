/** The earlier versions of a student's program, with which a report compares the one that fails. */

/** Path in the lab's folder → text. */
export type Texts = { readonly [path: string]: string };

/** An earlier version of the program. */
export interface Baseline {
  readonly files: Texts;
  /** The id of the step or the part that it passed. Absent for the program with which the lab starts. */
  readonly passed?: string;
}
