/** What every benchmark needs: its type, repetition and medians. */

export type Say = (line: string) => void;

export interface Benchmark {
  /** What is compared with what, and the aim. */
  readonly what: string;
  /** Prints its results, one per line. */
  readonly run: (say: Say) => Promise<void>;
}

export const median = (values: readonly number[]): number =>
  [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN;

/** The duration of one call, in milliseconds of real time. */
async function wallTimeMs(work: () => unknown): Promise<number> {
  const from = process.hrtime.bigint();
  await work();
  return Number(process.hrtime.bigint() - from) / 1e6;
}

/**
 * The median duration of each function, in milliseconds. They run in turn, `rounds` times after a warm-up, so that a
 * change in the machine's speed affects all of them.
 */
export async function medianTimesMs(rounds: number, ...works: readonly (() => unknown)[]): Promise<number[]> {
  const times = works.map((): number[] => []);
  for (let round = -1; round < rounds; round++) {
    for (const [place, work] of works.entries()) {
      const ms = await wallTimeMs(work);
      if (round >= 0) times[place]?.push(ms);
    }
  }
  return times.map(median);
}

export const fixed = (value: number, digits = 2): string => value.toFixed(digits);

export const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

export const mean = (values: readonly number[]): number => sum(values) / values.length;

export const cpuRatio = (seconds: number, baselineSeconds: number, aim: number): string =>
  `${fixed(seconds / baselineSeconds)} (aim: ≤ ${aim}; ${fixed(seconds, 1)} s / ${fixed(baselineSeconds, 1)} s)`;
