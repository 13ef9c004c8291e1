/** Chooses the programs that `check --sample` runs. The others keep the verdicts that are recorded for them. */
import { createHash } from 'node:crypto';
import type { Variants } from '../../grading/loader/load-variants.ts';
import { recordedLines } from './verdicts.ts';

/** One in this many variants is checked, and one in this many alternatives. */
const ONE_IN = 3;

/** A program's label, such as "variant no-vote" → its line of verdicts.txt. */
export type Skipped = ReadonlyMap<string, string>;

/**
 * The programs that this seed leaves out. `verdicts`: the text of the lab's verdicts.txt. A program that has no line
 * there is never left out, because nobody has checked it yet.
 */
export function skippedBy(seed: string, { variants, alternatives }: Variants, verdicts: string): Skipped {
  const recorded = recordedLines(verdicts);
  const rankOf = (label: string) => createHash('sha256').update(`${seed}\0${label}`).digest('hex');
  const leftOut = (labels: readonly string[]): string[] =>
    labels
      .map((label) => ({ label, rank: rankOf(label) }))
      .sort((a, b) => (a.rank < b.rank ? -1 : 1))
      .slice(Math.ceil(labels.length / ONE_IN))
      .map(({ label }) => label);
  const labels = new Set([
    ...leftOut(alternatives.map(({ id }) => `alternative ${id}`)),
    ...leftOut(variants.map(({ id }) => `variant ${id}`)),
  ]);
  return new Map([...recorded].filter(([label]) => labels.has(label)));
}
