/**
 * Spectrum-based fault localisation: code is suspect if failing runs execute it and passing runs do not. The score is
 * the Ochiai coefficient (Abreu, Zoeteweij and van Gemund, "On the Accuracy of Spectrum-based Fault Localization").
 */
import type { Probe } from '../../compiler/program.ts';

/** Numbers of runs. */
interface Counts {
  readonly failing: number;
  readonly passing: number;
}

export interface Spectrum extends Counts {
  /** The probes that the counterexample reaches, in that order, each with the runs that reach it. */
  readonly probes: readonly (Probe & Counts)[];
}

/** A function, represented by its most suspect line. `score` is between 0 and 1. */
export type Suspect = Probe & Counts & { readonly score: number };

/**
 * Every function that the counterexample executes, most suspect first. Ties go to the code that it reaches latest for
 * the first time. (The code that runs last of all is routine, such as `status`.)
 */
export function suspectsIn(spectrum: Spectrum): Suspect[] {
  // One division of whole numbers, so that equal scores are exactly equal.
  const ochiai = ({ failing, passing }: Counts) =>
    Math.sqrt((failing * failing) / (spectrum.failing * (failing + passing)));
  const ranked = spectrum.probes
    .map((probe) => ({ ...probe, score: ochiai(probe) }))
    .reverse()
    .sort((a, b) => b.score - a.score);
  const byFunction = new Map<string, Suspect>();
  for (const suspect of ranked) {
    const key = `${suspect.file}:${suspect.function.from} ${suspect.function.name}`;
    if (!byFunction.has(key)) byFunction.set(key, suspect);
  }
  return [...byFunction.values()];
}
