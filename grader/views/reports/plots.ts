/** Lays out a program's measurements next to the published ones. `web/report/measurements.browser.ts` draws them. */
import { groupBy } from '../../engine/base/groups.ts';
import type { GradeReport, MetricResult, TestResult } from '../../grading/judge/report.ts';
import { percentileCell, percentileColumns } from './distributions.ts';
import { isWaiting } from './next-step.ts';
import { count } from './style.ts';

/** A figure or a table of a paper, and the tests that repeat its experiment. */
export interface Comparison {
  readonly title: string;
  readonly part: string;
  /** Empty if nothing was measured. */
  readonly plots: readonly Plot[];
  /** The numbers behind a box plot. The first row has the headings. */
  readonly percentiles: string[][] | undefined;
  /** The tests that measured nothing. */
  readonly missing: readonly TestResult[];
}

/** Every position is a fraction of the axis, from 0 to 1. */
export interface Plot {
  readonly caption: string;
  /** What the number next to each bar is. */
  readonly statistic: 'mean' | 'median';
  readonly ticks: readonly { readonly at: number; readonly text: string }[];
  readonly pairs: readonly Pair[];
}

export interface Pair {
  readonly name: string;
  /** How many runs `measured` comes from. */
  readonly runs: number;
  readonly measured: Bar;
  readonly published: Bar;
}

export interface Bar {
  readonly text: string;
  readonly from: number;
  readonly to: number;
  /** Only in a box plot. `isBeyond`: the whisker, at least, continues past the end of the axis. */
  readonly box?: { readonly median: number; readonly whisker: number; readonly isBeyond: boolean };
}

type Row = NonNullable<MetricResult['row']> & { readonly runs: number };
type Point = NonNullable<MetricResult['point']> & { readonly mean: number; readonly runs: number };

/** Leaves out a comparison that has no measurements because its part has yet to be written. */
export function comparisonsOf(report: GradeReport): Comparison[] {
  const byTitle = groupBy(
    report.tests.filter(({ reproduces }) => reproduces !== undefined),
    ({ reproduces = '' }) => reproduces,
  );
  return [...byTitle]
    .map(([title, tests]) => comparisonOf(title, tests))
    .filter(({ plots, part }) => plots.length > 0 || !(report.unstarted.includes(part) || isWaiting(report, part)));
}

function comparisonOf(title: string, tests: readonly TestResult[]): Comparison {
  const metrics = tests.flatMap(({ measured, runs }) => (measured ?? []).map((it) => ({ ...it, runs: runs.tried })));
  const rows = metrics.flatMap(({ row, runs }) => (row ? { ...row, runs } : []));
  const points = metrics.flatMap(({ point, mean, runs }) => (point ? { ...point, mean, runs } : []));
  const barCharts = [...groupBy(points, ({ quantity }) => quantity)].map(([caption, some]) => barChart(caption, some));
  return {
    title,
    part: tests[0]?.part ?? '',
    plots: rows.length === 0 ? barCharts : [boxPlot(rows), ...barCharts],
    percentiles: rows.length === 0 ? undefined : percentileRows(rows),
    missing: tests.filter(({ measured }) => measured === null),
  };
}

/** The axis is linear and starts at 0, so that lengths can be compared. */
function barChart(caption: string, points: readonly Point[]): Plot {
  const most = Math.max(...points.flatMap(({ mean, published }) => [mean, published])) || 1;
  const barOf = (value: number): Bar => ({ text: String(Number(value.toPrecision(3))), from: 0, to: value / most });
  const pairs = points.map(({ name, runs, mean, published }) => ({
    name,
    runs,
    measured: barOf(mean),
    published: { ...barOf(published), text: String(published) },
  }));
  return { caption, statistic: 'mean', ticks: [], pairs };
}

/** The axis is logarithmic, because tails are long. It ends where runs are cut off, or at the longest whisker. */
function boxPlot(rows: readonly Row[]): Plot {
  const summaries = rows.flatMap(({ found, published }) => [found, published]);
  const end = Math.min(Math.max(...rows.map(({ cutOff }) => cutOff)), Math.max(...summaries.map(({ p99 }) => p99)));
  // The axis spans at least a factor of ten, so that it has a tick.
  const start = Math.min(end / 10, ...summaries.flatMap(({ p5 }) => (p5 > 0 ? 0.8 * p5 : [])));
  const placeOf = (value: number) => Math.max(0, Math.min(1, Math.log(value / start) / Math.log(end / start)));
  const barOf = (values: Row['found'], cutOff: number): Bar => ({
    text: percentileCell({ values, cutOff }, 'p50'),
    from: placeOf(values.p5),
    to: placeOf(values.p90),
    box: {
      median: placeOf(values.p50),
      whisker: placeOf(values.p99),
      isBeyond: values.p99 >= cutOff || values.p99 > end,
    },
  });
  const powersOfTen = Array.from({ length: 10 }, (_, exponent) => 10 ** exponent);
  const isCutOff = rows.some(({ found, cutOff }) => found.max >= cutOff);
  return {
    caption:
      'A box extends from the 5th to the 90th percentile, with a mark at the median and a line to the 99th. The axis ' +
      'is logarithmic, and an arrow means that the values continue past its end.' +
      (isCutOff ? ' “>” means that runs were stopped, so the true value is greater.' : ''),
    statistic: 'median',
    ticks: powersOfTen.filter((it) => start <= it && it <= end).map((it) => ({ at: placeOf(it), text: count(it) })),
    pairs: rows.map(({ name, runs, found, published, cutOff }) => ({
      name,
      runs,
      measured: barOf(found, cutOff),
      published: barOf(published, Infinity),
    })),
  };
}

const percentileRows = (rows: readonly Row[]): string[][] => [
  ['', ...percentileColumns],
  ...rows.flatMap(({ name, found, published, cutOff }) => [
    [name],
    ['measured', ...percentileColumns.map((column) => percentileCell({ values: found, cutOff }, column))],
    [
      'published',
      ...percentileColumns.map((column) => percentileCell({ values: published, cutOff: Infinity }, column)),
    ],
  ]),
];
