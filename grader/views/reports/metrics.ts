/** Describes the metrics of a statistical test. */
import type { MetricResult } from '../../grading/judge/report.ts';
import { decimal } from './style.ts';

export function metricWords(measured: MetricResult): string {
  const { mean, spread, unit, published } = measured;
  const expected = expectationWords(measured);
  const paper = published === null ? '' : `; published: ${published}`;
  return `${metric(mean)} ${unit} (spread ${metric(spread)}); ${expected}${paper}.`;
}

function expectationWords({ reference, tolerance, atMost }: MetricResult): string {
  if (reference === null || tolerance === null) return 'not graded';
  if (atMost) return `expected at most ${metric(reference + tolerance)}`;
  return `expected between ${metric(reference - tolerance)} and ${metric(reference + tolerance)}`;
}

/** Small numbers keep all the digits that are in the report. */
const metric = (value: number): string => (Math.abs(value) < 1 ? String(Number(value.toPrecision(4))) : decimal(value));
