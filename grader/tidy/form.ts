/**
 * The three forms of the kit's own tests, chosen with Vitest's `--mode`. `npm test` grades every solution and variant quickly,
 * and takes samples for everything else that goes through all of them. `npm run test:long` takes them all. `--mode exhaustive`
 * also gives every program every test in full, which takes hours.
 */
import process from 'node:process';

export const isExhaustive = process.env.MODE === 'exhaustive';
export const isLong = isExhaustive || process.env.MODE === 'long';

/** All of them in the long form; otherwise the first, and every `nth` from there on. */
export const sampled = <T>(all: readonly T[], nth: number): readonly T[] =>
  isLong ? all : all.filter((_, place) => place % nth === 0);
