/** Runs before every test file. Any counterexample kills a mutant, so shrinking it would only take time. */
import fc from 'fast-check';

fc.configureGlobal({ ...fc.readConfigureGlobal(), endOnFailure: true });
