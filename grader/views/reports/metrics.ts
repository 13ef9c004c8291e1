/** Describes the metrics of a statistical test. */
import type { MetricResult } from '../../grading/judge/report.ts';
import { decimal } from './style.ts';

export function metricWords(measured: MetricResult): string {
  const { mean, spread, reference, tolerance, atMost, unit, published } = measured;
  const expected =
    reference === null || tolerance === null
      ? 'not graded'
      : atMost
        ? `expected at most ${metric(reference + tolerance)}`
        : `expected between ${metric(reference - tolerance)} and ${metric(reference + tolerance)}`;
  const paper = published === null ? '' : `; published: ${published}`;
  return `${metric(mean)} ${unit} (spread ${metric(spread)}); ${expected}${paper}.`;
}

/** Small numbers keep all the digits that are in the report. */
const metric = (value: number): string => (Math.abs(value) < 1 ? String(Number(value.toPrecision(4))) : decimal(value));
