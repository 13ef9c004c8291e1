/** How often a statistical test errs because it ends early. */
import { beforeEach, describe, expect, test } from 'vitest';
import { drawFrom } from '../../../engine/base/draw.ts';
import type { StatisticalTest } from '../../course/suite.ts';
import { Metrics } from './metrics.ts';

describe('the sequential test, at the largest spread that a tolerance allows', () => {
  const runs = 60;
  const tolerance = 1;
  const trials = 4000;
  const spread = (tolerance * Math.sqrt(runs)) / 5.5;
  const draw = drawFrom(1);
  let drawn = 0;
  beforeEach(() => {
    drawn = 0;
  });
  const normal = () => Array.from({ length: 12 }, () => draw.chance('run', drawn++)).reduce((a, b) => a + b) - 6;
  /** A metric for each of `means`; the correct mean is 0. */
  const trialsOf = (means: readonly number[], ends: 'areClear' | 'areFinal', firstRun = 0) =>
    Array.from({ length: trials }, () => {
      const held = { reference: { mean: 0, tolerance } };
      const metrics = means.map(() => ({ unit: '', held }));
      const seen = new Metrics({ runs, metrics } as unknown as StatisticalTest); // the fields that are read
      let tried = 0;
      let sums = means.map(() => 0);
      do {
        const run = means.map((mean) => mean + spread * normal() + (tried === 0 ? firstRun : 0));
        seen.add({ metrics: run, state: undefined });
        sums = sums.map((sum, place) => sum + (run[place] ?? 0));
      } while (++tried < runs && !seen[ends](tried));
      return { tried, passes: sums.map((sum) => Math.abs(sum / tried) <= tolerance).join() };
    });
  const meanRuns = (all: readonly { tried: number }[]) => all.reduce((sum, { tried }) => sum + tried, 0) / trials;

  test('stays within the stated error rates of a quick run', () => {
    const correct = trialsOf([0], 'areClear');
    const off = trialsOf([2 * tolerance], 'areClear');
    expect(correct.filter(({ passes }) => passes !== 'true').length).toBe(0);
    expect(off.filter(({ passes }) => passes === 'true').length).toBeLessThanOrEqual(trials / 100);
    expect(meanRuns(correct)).toBeLessThan(runs / 5);
  });

  test('does not stop a full run early for a correct program, even if its first value is an outlier', () => {
    expect(meanRuns(trialsOf([0, 0], 'areFinal'))).toBe(runs);
    expect(meanRuns(trialsOf([0], 'areFinal', 20 * spread))).toBe(runs);
  });

  test('waits for the other metrics if one is clearly wrong', () => {
    const all = trialsOf([50 * tolerance, 0, 2 * tolerance], 'areFinal');
    expect(new Set(all.map(({ passes }) => passes))).toEqual(new Set(['false,true,false']));
    expect(meanRuns(all)).toBeLessThan(runs / 2);
  });
});
