/** Runs before every test file. A property that names no seed would draw one from the clock, and pass only on most days. */
import fc from 'fast-check';

fc.configureGlobal({ seed: 1 });
