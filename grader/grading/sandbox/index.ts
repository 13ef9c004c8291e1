/**
 * The sandbox runs a student's program so that it can reach only the simulated world and behaves the same on every
 * machine. It never judges: the judge derives every verdict from what the guest process sends. The main type is
 * `BuiltProgram`.
 *
 * - `build/` compiles TypeScript into one function. It rejects restricted source and adds counters, but never runs the
 *   program.
 * - `guest/` runs in the guest process. It loads a program under SES and executes the judge's commands.
 * - `library/` has our own `assert`, `structuredClone`, `localeCompare`, `sort` and `toString(radix)`, which behave
 *   the same on every machine.
 * - `process/` starts, confines and monitors the guest process, and provides the channel between it and the judge's
 *   worker.
 * - `warnings/` uses the compiler's types to find code that means something else than in Python or Java.
 *
 * Add a restriction in `build/restrictions.ts` or the tables of `build/globals.ts`, a counter in `build/instrument.ts`,
 * a built-in method whose work grows with its input in `build/native-work.ts`, and a guest command in
 * `guest/messages.ts`. This entry is for the main thread; guests and workers import individual files.
 */
export { type BuildCache, buildProgram } from './build/build-program.ts';
export type { BuiltProgram } from './build/program.ts';
export { GAVE_UP, placeOf, readSource } from './build/source-file.ts';
export { childrenOf } from './build/syntax.ts';
export { type Diagnostics, diagnose, diagnoseAll, type TypeProblem, type Warning } from './build/type-checker.ts';
export { loadUnsandboxed } from './guest/load-unsandboxed.ts';
export { recordFailure } from './guest/needed.ts';
export { whereIn } from './guest/where.ts';
export { bundleEntry } from './process/bundle.ts';
export { guardOrphan } from './process/orphan-guard.ts';
export { cpuSeconds } from './process/proc.ts';
export { isAlive, makeTempFolder, removeTempFolder } from './process/temp-folder.ts';
