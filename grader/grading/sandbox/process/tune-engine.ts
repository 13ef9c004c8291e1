/** V8 settings for the judge's process, guests and the nodes of a real cluster. No verdict depends on them. */
import { setFlagsFromString } from 'node:v8';

/**
 * Grading takes only seconds, and every worker and guest compiles the same code. Without these flags, compiling took a
 * third of the CPU time.
 */
const flags = [
  '--max-inlined-bytecode-size-cumulative=200', // V8's default is 920
  '--no-turbo-inline-array-builtins',
  '--no-allocation-site-pretenuring', // what a run allocates dies with the run
];

/** Set at run time, since Node refuses to start if given a flag it does not support. */
export function tuneEngine(): void {
  for (const flag of flags) setFlagsFromString(flag);
}
