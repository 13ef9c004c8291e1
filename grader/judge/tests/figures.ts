/** The figures of a measure: their means over the runs, compared with the reference. */
import type { Figure, Measure, Rule } from '../../course/suite.ts';
import type { Measured } from '../report.ts';
import type { Tally } from '../runs/tally.ts';
import { noFigure, passed, type RuleVerdict, violated, worstOf } from '../verdict.ts';

export interface JudgedFigures {
  /** By the id of the rule. */
  readonly ruleVerdicts: ReadonlyMap<string, RuleVerdict>;
  /** null unless every run ended and had every figure. */
  readonly shown: Measured[] | null;
  /** The rule of the first figure that is wrong. */
  readonly wrong: Rule | undefined;
}

export class Figures {
  private readonly test: Measure;
  private readonly found: readonly number[][];

  constructor(test: Measure) {
    this.test = test;
    this.found = test.figures.map(() => []);
  }

  /** `state`: the measure's fold after a run. */
  add(state: unknown): void {
    this.test.figures.forEach((figure, place) => {
      const value = figure.of(state);
      if (value !== undefined) this.found[place]?.push(value);
    });
  }

  /** Whether the other runs of the measure would hardly change a verdict: enough for a quick grading. */
  areClear(tried: number): boolean {
    return !this.decisions(tried, QUICK).includes(undefined);
  }

  /**
   * Whether a figure is wrong, and the means of all are judged as surely as after all runs. A measure that may still pass has all
   * its runs, since a mistake may show in only a few. Such a second mistake of a wrong program may go unseen.
   */
  areFinal(tried: number): boolean {
    if (tried < RUNS_MIN) return false;
    const decisions = this.decisions(tried, FULL);
    return decisions.includes('wrong') && !decisions.includes(undefined);
  }

  private decisions(tried: number, thresholds: Thresholds): readonly Decision[] {
    return this.test.figures.map((figure, place) => {
      const values = this.found[place] ?? [];
      if (values.length < tried) return figure.held === undefined ? 'right' : 'wrong';
      return decisionOn(figure, values, this.test.runs, thresholds);
    });
  }

  judge(tally: Tally): JudgedFigures {
    const { figures } = this.test;
    const ran = tally.onOwnRule();
    const ruleVerdicts = new Map<string, RuleVerdict>();
    let wrong: Rule | undefined;
    const all = figures.map((figure, place) => {
      const values = this.found[place] ?? [];
      const missing = tally.tried - values.length;
      return { figure, values, missing, shown: shownOf(figure, values) };
    });
    for (const { figure, values, missing, shown } of all) {
      if (figure.held === undefined) continue;
      const { rule } = figure.held;
      const ruleVerdict = ran.verdict !== 'passed' ? ran : compared(figure, values, missing, shown);
      if (ruleVerdict.verdict === 'violated' && ran.verdict === 'passed') wrong ??= rule;
      ruleVerdicts.set(rule.id, worstOf([ruleVerdicts.get(rule.id) ?? passed, ruleVerdict]));
    }
    const whole = ran.verdict === 'passed' && all.every(({ missing, values }) => missing === 0 && values.length > 0);
    return { ruleVerdicts, shown: whole ? all.map(({ shown }) => shown) : null, wrong };
  }
}

/** A fair tolerance is at least this many standard errors of the mean of all runs. That bounds the spread of a single run. */
const ERRORS_IN_TOLERANCE = 5.5;

/** The logarithms of the odds at which a figure is taken for right, and for wrong. */
type Thresholds = Readonly<Record<'right' | 'wrong', number>>;
/** A wrong figure is taken for right once in 100 gradings, a right one for wrong once in a million. */
const QUICK: Thresholds = { right: 4.61, wrong: 13.82 };
/** Once in 50 million: as seldom as a mean is off by `ERRORS_IN_TOLERANCE` standard errors. */
const FULL: Thresholds = { right: 17.8, wrong: 17.8 };
/** A right program has rare runs that are far off: an epidemic that dies at once. Among several, such a run shows in the spread. */
const RUNS_MIN = 4;

/** `wrong` also if a run had no such figure; undefined if it takes more runs. */
type Decision = 'right' | 'wrong' | undefined;

/**
 * The sequential probability ratio test (Wald 1945) for a normal mean: the reference's, against one that is off by twice the
 * tolerance. A few runs say little about their own spread, so it is never taken to be less than the tolerance allows.
 */
function decisionOn(figure: Figure, values: readonly number[], runs: number, thresholds: Thresholds): Decision {
  if (figure.row !== undefined || figure.held?.reference.median !== undefined) return undefined; // percentiles need all runs
  if (figure.held === undefined) return 'right';
  const { mean: wanted, tolerance, atMost } = figure.held.reference;
  const { mean, spread } = shownOf(figure, values);
  const allowed = (tolerance * Math.sqrt(runs)) / ERRORS_IN_TOLERANCE;
  const variance = Math.max(spread * spread, allowed * allowed);
  const distance = atMost ? mean - wanted : Math.abs(mean - wanted);
  const logRatio = (2 * values.length * tolerance * (distance - tolerance)) / variance;
  return logRatio <= -thresholds.right ? 'right' : logRatio >= thresholds.wrong ? 'wrong' : undefined;
}

/** Three decimal places; below 1, four significant digits. */
function rounded(value: number): number {
  const thousandths = Math.round(value * 1000) / 1000;
  return Math.abs(value) < 1 ? Number(value.toPrecision(4)) : thousandths;
}

function shownOf(figure: Figure, values: readonly number[]): Measured {
  const mean = values.reduce((sum, value) => sum + value, 0) / values.length;
  const spread = Math.sqrt(values.reduce((sum, value) => sum + (value - mean) * (value - mean), 0) / values.length);
  const reference = figure.held?.reference;
  return {
    unit: figure.unit,
    mean: rounded(mean),
    spread: rounded(spread),
    reference: reference?.mean ?? null,
    tolerance: reference === undefined ? null : rounded(reference.tolerance),
    atMost: reference?.atMost === true,
    published: figure.published === undefined ? null : `${figure.published.value} (${figure.published.source})`,
    ...(figure.row && { row: { ...figure.row, found: { ...percentilesOf(values), mean: rounded(mean) } } }),
  };
}

/** By nearest rank. */
function percentilesOf(values: readonly number[]) {
  const sorted = Float64Array.from(values).sort();
  const at = (percent: number) => rounded(sorted[Math.ceil((percent * sorted.length) / 100) - 1] ?? 0);
  return { p5: at(5), p50: at(50), p90: at(90), p99: at(99), max: at(100) };
}

function compared(figure: Figure, values: readonly number[], missing: number, shown: Measured): RuleVerdict {
  const tried = missing + values.length;
  if (missing > 0 || values.length === 0) return noFigure(missing, tried, figure.unit);
  const { mean, reference, tolerance, atMost } = shown;
  if (reference === null || tolerance === null) return passed;
  const over = values.length === 1 ? '1 run' : `${values.length} runs`;
  const verdictOn = (found: number, wanted: number, what: string): RuleVerdict => {
    if (found <= wanted + tolerance && (atMost || found >= wanted - tolerance)) return passed;
    const [least, most] = [rounded(wanted - tolerance), rounded(wanted + tolerance)];
    const right = atMost ? `at most ${most}` : `between ${least} and ${most}`;
    return violated(`${found} ${figure.unit} ${what} ${over}. It should be ${right}.`);
  };
  const median = figure.held?.reference.median;
  const onMedian = median === undefined ? passed : verdictOn(percentilesOf(values).p50, median, 'in the median of');
  return worstOf([verdictOn(mean, reference, 'over'), onMedian]);
}
