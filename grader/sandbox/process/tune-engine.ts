/** Settings of V8 for the judge's process and for guests. No verdict depends on them. */
import { setFlagsFromString } from 'node:v8';

/**
 * A grading lasts seconds, and each worker and guest compiles the same code: that took a third of the CPU time. With less
 * inlining (V8's default is 920) it takes less. Set at run time, since a Node that lacks the flag would not start with it.
 */
export const tuneEngine = (): void => setFlagsFromString('--max-inlined-bytecode-size-cumulative=200');
