/**
 * Sweeps: every combination of a few values, in a small and calm world. A storm samples a large space, and finds a bug
 * that needs three particular things at once only by luck. Most bugs show in a small space too (the small scope
 * hypothesis: Jackson, Software Abstractions), and that can be enumerated, as in Mohan et al. 2018 for file systems.
 */
import { drawFrom } from '../../engine/base/draw.ts';

/** A value that a report can put into words. A list is a sequence, such as of requests. */
export type SweptValue = string | number | boolean | null | { readonly name: string } | readonly SweptValue[];

/** A dimension's name → its value in this case. */
export type SweepCase = { readonly [dimension: string]: SweptValue };

/** A dimension's name → its values. Reports show both, so choose words that a student understands. */
export type Dimensions = { readonly [dimension: string]: readonly SweptValue[] };

export type CaseOf<D extends Dimensions> = { readonly [K in keyof D]: D[K][number] };

/** Every way to choose one value for each dimension. */
const combinationsOf = (dimensions: Dimensions): SweepCase[] =>
  Object.entries(dimensions).reduce<SweepCase[]>(
    (cases, [name, values]) => cases.flatMap((it) => values.map((value) => ({ ...it, [name]: value }))),
    [{}],
  );

/** For `Sweep.cases`. They are shuffled, so that the first few are a fair sample if the test ends early. */
export function casesOf(dimensions: Dimensions, skips?: (it: SweepCase) => boolean): () => readonly SweepCase[] {
  let cases: readonly SweepCase[] | undefined;
  return () => (cases ??= drawFrom(0).shuffle(combinationsOf(dimensions).filter((it) => !skips?.(it))));
}

/** Seed 1 is the first case. After the last they repeat, with other timeouts. Throws if the sweep has no cases. */
export function caseOf({ cases }: { readonly cases: () => readonly SweepCase[] }, seed: number): SweepCase {
  const all = cases();
  const found = all.at((seed - 1) % all.length);
  if (found === undefined) throw new Error('The sweep has no cases. Is a dimension empty, or is every case skipped?');
  return found;
}

function valueWords(value: SweptValue): string {
  if (value === null) return 'none';
  if (typeof value !== 'object') return String(value);
  return 'name' in value ? value.name : value.map(valueWords).join(', then ') || 'none';
}

/** "requests = add s4, then remove s2; maxEntries = 1" */
export const caseWords = (it: SweepCase): string =>
  Object.entries(it)
    .map(([dimension, value]) => `${dimension} = ${valueWords(value)}`)
    .join('; ');

/** Every sequence of `from` to `to` of these items, with repetitions, the shortest first. */
export function sequencesOf<T>(items: readonly T[], from: number, to: number): T[][] {
  const all: T[][] = [];
  let sequences: T[][] = [[]];
  for (let length = 0; length <= to; length++) {
    if (length > 0) sequences = sequences.flatMap((start) => items.map((item) => [...start, item]));
    if (length >= from) all.push(...sequences);
  }
  return all;
}

/** Both ends of a range, such as an entry of the lab's domain. */
export const endsOf = ({ from, to }: { readonly from: number; readonly to: number }): number[] => [from, to];
