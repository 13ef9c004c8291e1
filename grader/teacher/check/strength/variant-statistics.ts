/** How reliably each known-wrong program is caught, and how many points it loses on rules that it obeys. */
import type { Test } from '../../../grading/course/suite.ts';
import { runsOf } from '../../../grading/judge/lab/judge-tests.ts';
import { median } from '../../../grading/judge/runs/tally.ts';
import type { Variant } from '../../../grading/loader/variants.ts';
import { type Judged, killersOf, type Result } from './results.ts';

/** If seven failing runs are expected, there is a one in a thousand chance (e⁻⁷) that a full run sees none. */
const failingMin = 7;
/** Points that a variant may lose on other rules without a written reason. */
const collateralMax = 15;
/** The same limit for the median of a lab's variants. No written reason can lift it. */
const medianMax = 5;

export interface JudgedVariant extends Judged {
  readonly variant: Variant;
  /** The expected number of failing runs in all storms together. Null if some test always catches it. */
  readonly failing: number | null;
  /** Points lost on rules that it does not violate. */
  readonly collateral: number;
}

type Graded = Judged & {
  readonly runs: { readonly [test: string]: { readonly tried: number; readonly failed: number } };
};
type Known = Graded & { readonly variant: Variant };

/** See `JudgedVariant.failing`. */
export function failingOf(known: Graded, tests: readonly Test[]): number | null {
  const expected = killersOf(known).map((id) => {
    const test = tests.find((one) => one.id === id);
    const { tried, failed } = known.runs[id] ?? { tried: 0, failed: 0 };
    // Only a storm has a rate of failure. A rule that no run established is missing from all of them.
    return test?.kind === 'storm' && failed > 0 ? (failed / tried) * runsOf(test) : Number.POSITIVE_INFINITY;
  });
  const total = expected.reduce((sum, runs) => sum + runs, 0);
  return total === Number.POSITIVE_INFINITY ? null : Math.round(total * 10) / 10;
}

/** Whether the tests that ran are enough to catch the program: it loses points, and not by luck. */
export const failsReliably = (result: Result, tests: readonly Test[]): boolean =>
  result.kind !== 'graded' ||
  (Object.values(result.runs).some(({ failed }) => failed > 0) &&
    (failingOf({ label: '', ...result }, tests) ?? failingMin) >= failingMin);

export function judgedVariant(known: Known, tests: readonly Test[]): JudgedVariant {
  const { label, verdicts, variant, lost } = known;
  const others = Object.entries(lost).filter(([rule]) => rule !== variant.breaks);
  return {
    label,
    verdicts,
    lost,
    variant,
    failing: failingOf(known, tests),
    collateral: others.reduce((sum, [, points]) => sum + points, 0),
  };
}

/** Returns a message if the program is caught only by luck. */
export function luckProblems(label: string, failing: number | null): string[] {
  const lucky =
    `The ${label} is caught by luck: ${failing} failing runs are expected when it is graded, but ` +
    `${failingMin} are needed.`;
  return failing !== null && failing < failingMin ? [lucky] : [];
}

/** Returns messages about a variant that is caught. */
export function surenessProblems({ label, variant, failing, collateral }: JudgedVariant): string[] {
  const costly =
    `The ${label} loses ${collateral} points on rules other than ${variant.breaks}, and solutions/ gives no reason ` +
    `("Also costs other points: …").`;
  return [
    ...luckProblems(label, failing),
    ...(collateral > collateralMax && variant.alsoCosts === undefined ? [costly] : []),
  ];
}

/** Returns a message if a typical mistake in this lab loses too many points on other rules. */
export function collateralProblems(variants: readonly Pick<JudgedVariant, 'collateral'>[]): string[] {
  const points = median(variants.map(({ collateral }) => collateral));
  const costly =
    `The median variant loses ${points} points on rules other than its own, but the limit is ${medianMax}. ` +
    'Do two rules check the same thing, or does a test of one rule depend on another rule?';
  return points > medianMax ? [costly] : [];
}

export function collateralText(variants: readonly JudgedVariant[]): string {
  const points = variants.map(({ collateral }) => collateral);
  return `median ${median(points)}, maximum ${Math.max(0, ...points)}`;
}

export function surenessText(variants: readonly JudgedVariant[]): string {
  const caught = variants.filter((variant) => killersOf(variant).length > 0);
  const byStorms = caught.flatMap(({ failing }) => failing ?? []);
  const always = `${caught.length - byStorms.length} always`;
  if (byStorms.length === 0) return always;
  return (
    `${always}; ${byStorms.length} only by storms, with at least ${Math.min(...byStorms)} failing runs expected ` +
    `(${failingMin} are needed)`
  );
}
