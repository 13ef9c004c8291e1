/** A lab's types are not checked when it is loaded, so one that still uses the API of 1.0 fails in several ways. */
export const PORTING_ADVICE =
  'If this was written for Lockstep 1.0, see "Porting a lab or a figure" in Lockstep\'s grader/docs/changelog.md.';
