/**
 * The engine: deterministic simulation and model checking. Import it as `#engine`.
 *
 * This is the pure core. It has no clock, no randomness except from a seed, and nothing from Node.js, so it also runs
 * in a browser. It knows nothing of labs or points. The `index.ts` of each module says what the module is for.
 */
export * from './base/index.ts';
export * from './checkers/index.ts';
export * from './model-checker/index.ts';
export * from './shrinker/index.ts';
export * from './simulator/index.ts';
export * from './trace/index.ts';
export * from './tracer/index.ts';
