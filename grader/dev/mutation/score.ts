/** Turns Stryker's results into a score. */

export const KILLED_PERCENT_MIN = 90;

export interface Outcome {
  readonly status: string;
  readonly statusReason?: string;
}

/**
 * Stryker counts every timeout as a kill, and leaves crashes out, so a busy machine would raise its score. We count
 * only its hit limit: the mutated code ran a hundred times as often as it did without the mutant.
 */
export const isKilled = ({ status, statusReason = '' }: Outcome): boolean =>
  status === 'Killed' || (status === 'Timeout' && statusReason.startsWith('Hit limit reached'));

/** Rounded down to one decimal. It is 0 if there are no mutants. */
export const killedPercent = (mutants: readonly Outcome[]): number =>
  Math.floor((1000 * mutants.filter(isKilled).length) / Math.max(1, mutants.length)) / 10;

export const describeScore = (mutants: readonly Outcome[]): string =>
  `${mutants.filter(isKilled).length} of ${mutants.length} mutants killed (${killedPercent(mutants)} %)`;
