/** Compares the means of a statistical test's metrics with the reference values. */
import type { Metric, Rule, StatisticalTest, Table } from '../../course/suite.ts';
import type { MetricResult, TestResult } from '../report.ts';
import type { RunSummary } from '../runs/run-summary.ts';
import type { Tally } from '../runs/tally.ts';
import { noMetric, passed, type RuleVerdict, violated, worstOf } from '../verdict.ts';

export interface JudgedMetrics {
  /** Keyed by rule id. */
  readonly ruleVerdicts: ReadonlyMap<string, RuleVerdict>;
  /** null unless every run ended and produced every metric. */
  readonly shown: MetricResult[] | null;
  /** The rules whose metrics are wrong. */
  readonly wrong: readonly Rule[];
  readonly table: Table | undefined;
}

export class Metrics {
  private readonly test: StatisticalTest;
  private readonly found: readonly number[][];
  private readonly states: unknown[] = [];

  constructor(test: StatisticalTest) {
    this.test = test;
    this.found = test.metrics.map(() => []);
  }

  add({ metrics, state }: Pick<RunSummary, 'metrics' | 'state'>): void {
    if (this.test.table) this.states.push(state);
    for (const [place, value] of metrics.entries()) if (value !== undefined) this.found[place]?.push(value);
  }

  /** Whether the remaining runs are unlikely to change a verdict, which is enough for a quick run. */
  areClear(tried: number): boolean {
    return !this.decisions(tried, QUICK).includes(undefined);
  }

  /**
   * Whether every mean is judged with as much confidence as after all runs. Unless it has `onlyMeansMatter`, a test
   * that may still pass completes its runs, because a mistake may show up in only a few of them. If a wrong program has
   * a second mistake of that kind, it may go unnoticed.
   */
  areFinal(tried: number): boolean {
    if (tried < RUNS_MIN) return false;
    const decisions = this.decisions(tried, FULL);
    return (this.test.onlyMeansMatter === true || decisions.includes('wrong')) && !decisions.includes(undefined);
  }

  private decisions(tried: number, thresholds: Thresholds): readonly Decision[] {
    return this.test.metrics.map((metric, place) => {
      const values = this.found[place] ?? [];
      if (values.length < tried) return metric.held === undefined ? 'correct' : 'wrong';
      return decisionOn(metric, values, this.test.runs, thresholds);
    });
  }

  judge(tally: Tally): JudgedMetrics {
    const { metrics } = this.test;
    const ran = tally.onOwnRule();
    const ruleVerdicts = new Map<string, RuleVerdict>();
    const wrong = new Map<string, Rule>();
    const all = metrics.map((metric, place) => {
      const values = this.found[place] ?? [];
      const missing = tally.tried - values.length;
      return { metric, values, missing, shown: summarise(metric, values) };
    });
    for (const { metric, values, missing, shown } of all) {
      if (metric.held === undefined) continue;
      const { rule } = metric.held;
      const ruleVerdict = ran.verdict !== 'passed' ? ran : compareWithReference(metric, values, missing, shown);
      if (ruleVerdict.verdict === 'violated' && ran.verdict === 'passed') wrong.set(rule.id, rule);
      ruleVerdicts.set(rule.id, worstOf([ruleVerdicts.get(rule.id) ?? passed, ruleVerdict]));
    }
    const whole = ran.verdict === 'passed' && all.every(({ missing, values }) => missing === 0 && values.length > 0);
    return {
      ruleVerdicts,
      shown: whole ? all.map(({ shown }) => shown) : null,
      wrong: [...wrong.values()],
      table: whole ? this.test.table?.(this.states) : undefined,
    };
  }
}

/**
 * A fair tolerance is at least this many standard errors of the mean of all runs. That bounds the spread of a single
 * run.
 */
const ERRORS_IN_TOLERANCE = 5.5;

/** The log odds at which a metric is accepted as correct, or rejected as wrong. */
type Thresholds = Readonly<Record<'correct' | 'wrong', number>>;
/** Accepts a wrong metric one time in 100, and rejects a correct one once in a million. */
const QUICK: Thresholds = { correct: 4.61, wrong: 13.82 };
/** Once in 50 million: as rare as a mean that is off by `ERRORS_IN_TOLERANCE` standard errors. */
const FULL: Thresholds = { correct: 17.8, wrong: 17.8 };
/**
 * Even a correct program has rare outliers, such as an epidemic that dies out immediately. With several runs, an
 * outlier shows up in the spread.
 */
const RUNS_MIN = 4;

/** `wrong` also if a run did not produce the metric; undefined if more runs are needed. */
type Decision = 'correct' | 'wrong' | undefined;

/**
 * The sequential probability ratio test (Wald 1945) for a normal mean: it tests the reference mean against one that is
 * off by twice the tolerance. A few runs say little about their own spread, so it is never assumed to be less than the
 * tolerance allows.
 */
function decisionOn(metric: Metric, values: readonly number[], runs: number, thresholds: Thresholds): Decision {
  // Percentiles need all runs.
  if (metric.row !== undefined || metric.held?.reference.median !== undefined) return undefined;
  if (metric.held === undefined) return 'correct';
  const { mean: wanted, tolerance, atMost } = metric.held.reference;
  const { mean, spread } = summarise(metric, values);
  const allowed = (tolerance * Math.sqrt(runs)) / ERRORS_IN_TOLERANCE;
  const variance = Math.max(spread * spread, allowed * allowed);
  const distance = atMost ? mean - wanted : Math.abs(mean - wanted);
  const logRatio = (2 * values.length * tolerance * (distance - tolerance)) / variance;
  if (logRatio <= -thresholds.correct) return 'correct';
  if (logRatio >= thresholds.wrong) return 'wrong';
  return undefined;
}

/** Three decimal places; below 1, four significant digits. */
function rounded(value: number): number {
  const thousandths = Math.round(value * 1000) / 1000;
  return Math.abs(value) < 1 ? Number(value.toPrecision(4)) : thousandths;
}

function summarise(metric: Metric, values: readonly number[]): MetricResult {
  const mean = values.reduce((sum, value) => sum + value, 0) / values.length;
  const spread = Math.sqrt(values.reduce((sum, value) => sum + (value - mean) * (value - mean), 0) / values.length);
  const reference = metric.held?.reference;
  return {
    unit: metric.unit,
    mean: rounded(mean),
    spread: rounded(spread),
    reference: reference?.mean ?? null,
    tolerance: reference === undefined ? null : rounded(reference.tolerance),
    atMost: reference?.atMost === true,
    published: metric.published === undefined ? null : `${metric.published.value} (${metric.published.source})`,
    ...(metric.row && { row: { ...metric.row, found: { ...percentilesOf(values), mean: rounded(mean) } } }),
    ...(metric.point && { point: metric.point }),
  };
}

export function reproducedBy({ metrics }: StatisticalTest): Pick<TestResult, 'reproduces'> {
  const [first] = metrics.flatMap(({ row, point }) => (row ?? point)?.table ?? []);
  return first === undefined ? {} : { reproduces: first };
}

/** By nearest rank. */
function percentilesOf(values: readonly number[]) {
  const sorted = Float64Array.from(values).sort();
  const at = (percent: number) => rounded(sorted[Math.ceil((percent * sorted.length) / 100) - 1] ?? 0);
  return { p5: at(5), p50: at(50), p90: at(90), p99: at(99), max: at(100) };
}

function compareWithReference(
  metric: Metric,
  values: readonly number[],
  missing: number,
  summary: MetricResult,
): RuleVerdict {
  const tried = missing + values.length;
  if (missing > 0 || values.length === 0) return noMetric(missing, tried, metric.unit);
  const { mean, reference, tolerance, atMost } = summary;
  if (reference === null || tolerance === null) return passed;
  const over = values.length === 1 ? '1 run' : `${values.length} runs`;
  const cutOff = metric.row?.cutOff ?? Infinity;
  const cut = values.filter((value) => value >= cutOff).length;
  const aboutCut = cut === 0 ? '' : ` (${cut === 1 ? '1 run was' : `${cut} runs were`} cut off at ${cutOff})`;
  const verdictOn = (found: number, wanted: number, what: 'mean' | 'median'): RuleVerdict => {
    if (found <= wanted + tolerance && (atMost || found >= wanted - tolerance)) return passed;
    const least = rounded(wanted - tolerance);
    const most = rounded(wanted + tolerance);
    const expected = atMost ? `at most ${most}` : `between ${least} and ${most}`;
    const isLowerBound = what === 'mean' ? cut > 0 : found >= cutOff;
    const value = `${isLowerBound ? 'at least ' : ''}${found} ${metric.unit}`;
    return violated(`The ${what} of ${over} is ${value}${aboutCut}. It should be ${expected}.`);
  };
  const median = metric.held?.reference.median;
  const onMedian = median === undefined ? passed : verdictOn(percentilesOf(values).p50, median, 'median');
  return worstOf([verdictOn(mean, reference, 'mean'), onMedian]);
}
