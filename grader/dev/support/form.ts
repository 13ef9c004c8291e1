/**
 * The three forms of the kit's own tests, chosen with Vitest's `--mode`. `npm test` grades every solution and variant
 * quickly, and takes samples in the other tests that iterate over them. `npm run test:long` does not sample.
 * `--mode exhaustive` also runs every test in full on every program, which takes hours.
 */
import process from 'node:process';

export const isExhaustive = process.env.MODE === 'exhaustive';
export const isLong = isExhaustive || process.env.MODE === 'long';

/** All of them in the long form; otherwise the first, and every `nth` from there on. */
export const sampled = <T>(all: readonly T[], nth: number): readonly T[] =>
  isLong ? all : all.filter((_, place) => place % nth === 0);
