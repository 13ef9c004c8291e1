/** How surely each known-wrong program is caught, and what it costs in rules that it keeps. */
import type { Test } from '../course/suite.ts';
import type { Variant } from '../course/variants.ts';
import { runsOf } from '../judge/lab/judge-tests.ts';
import { median } from '../judge/runs/tally.ts';
import { type Judged, killersOf } from './results.ts';

/** With seven failing runs expected, one grading in a thousand sees none (e⁻⁷). */
const failingMin = 7;
/** Points that a variant may cost in other rules without a written reason. */
const collateralMax = 15;
/** The same for the median of a lab's variants, which no reason excuses. */
const medianMax = 5;

export interface JudgedVariant extends Judged {
  readonly variant: Variant;
  /** Expected failing runs in one grading, in the storm that catches it best; null: some test catches it always. */
  readonly failing: number | null;
  /** Points lost in rules that it does not break. */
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
    // Only a storm has other runs next time. What no run established is missing in all of them.
    return test?.kind === 'storm' && failed > 0 ? (failed / tried) * runsOf(test) : Number.POSITIVE_INFINITY;
  });
  const best = Math.max(0, ...expected);
  return best === Number.POSITIVE_INFINITY ? null : Math.round(best * 10) / 10;
}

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

/** A sentence if the program is caught by luck. */
export function luckFaults(label: string, failing: number | null): string[] {
  const lucky = `The ${label} is caught by luck: ${failing} failing runs are expected in one grading, and ${failingMin} are needed.`;
  return failing !== null && failing < failingMin ? [lucky] : [];
}

/** Sentences about a variant that is caught. */
export function surenessFaults({ label, variant, failing, collateral }: JudgedVariant): string[] {
  const costly = `The ${label} costs ${collateral} points in rules other than ${variant.breaks}, and solutions/ gives no reason ("Also costs other points: …").`;
  return [
    ...luckFaults(label, failing),
    ...(collateral > collateralMax && variant.alsoCosts === undefined ? [costly] : []),
  ];
}

/** A sentence if a typical mistake of the lab costs too much in other rules. */
export function collateralFaults(variants: readonly Pick<JudgedVariant, 'collateral'>[]): string[] {
  const points = median(variants.map(({ collateral }) => collateral));
  const costly = `In the median a variant costs ${points} points in other rules than its own, and ${medianMax} are allowed. Do two rules judge the same thing, or does a test of one rule need another to hold?`;
  return points > medianMax ? [costly] : [];
}

export function collateralText(variants: readonly JudgedVariant[]): string {
  const points = variants.map(({ collateral }) => collateral);
  return `${median(points)} in the median, ${Math.max(0, ...points)} at most`;
}

export function surenessText(variants: readonly JudgedVariant[]): string {
  const caught = variants.filter((variant) => killersOf(variant).length > 0);
  const byStorms = caught.flatMap(({ failing }) => failing ?? []);
  const always = `${caught.length - byStorms.length} always`;
  if (byStorms.length === 0) return always;
  return `${always}; ${byStorms.length} by storms alone, in at least ${Math.min(...byStorms)} runs of a grading (${failingMin} are needed)`;
}
