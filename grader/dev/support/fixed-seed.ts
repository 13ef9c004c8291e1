/** Runs before every test file. A property that names no seed would take one from the clock, and be flaky. */
import fc from 'fast-check';

fc.configureGlobal({ seed: 1 });
