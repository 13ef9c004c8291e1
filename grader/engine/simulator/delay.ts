/**
 * Draws delays in microseconds from distributions. Uses only + − × ÷, so that every JavaScript engine draws the same
 * delay.
 */
import { unit } from '../base/draw.ts';
import { toMicros } from '../base/time.ts';
import type { Distribution } from './plan.ts';

/** The value at quantile u ∈ [0, 1) of the distribution, in whole microseconds. */
function delayAt(distribution: Distribution, u: number): number {
  if (typeof distribution === 'number') return toMicros(distribution);
  if ('mean' in distribution) return toMicros(Math.min(distribution.max, -distribution.mean * naturalLog(1 - u)));
  return toMicros(distribution[0] + u * (distribution[1] - distribution[0]));
}

export const delayFrom = (distribution: Distribution, hash: number): number => delayAt(distribution, unit(hash));

/** The longest delay that the distribution can draw, in microseconds. */
export function delayMax(distribution: Distribution): number {
  if (typeof distribution === 'number') return toMicros(distribution);
  return toMicros('mean' in distribution ? distribution.max : distribution[1]);
}

/** The shortest, in microseconds. */
export const delayMin = (distribution: Distribution): number => delayAt(distribution, 0);

/**
 * ln x for x in (0, 1], to about 1e−15, by doublings and the series of artanh: `Math.log` may differ between engines.
 */
function naturalLog(x: number): number {
  let m = x;
  let doublings = 0;
  while (m < 0.5) {
    m *= 2;
    doublings++;
  }
  const s = (m - 1) / (m + 1);
  const square = s * s;
  let sum = 0;
  for (let k = 29; k >= 1; k -= 2) sum = sum * square + 1 / k;
  // biome-ignore lint/suspicious/noApproximativeNumericConstant: ln 2, written out because this file uses no constants of Math
  return 2 * s * sum - doublings * 0.6931471805599453;
}
