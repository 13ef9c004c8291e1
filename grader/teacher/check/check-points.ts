/**
 * Checks that a lab's points say how serious a mistake is: unsafe programs score low, programs that give up score
 * lower still, and programs that are safe and live score high.
 */
import type { Duty, Manifest } from '../../grading/course/manifest.ts';
import { isRemark, rulesOf } from '../../grading/course/rules-of.ts';
import type { Rule, Test } from '../../grading/course/suite.ts';
import { isCostOrConvention, MINOR_POINTS_MAX } from '../../grading/judge/lab/own-nodes.ts';
import { pointsOf, safetyCapOf } from '../../grading/judge/lab/score.ts';
import type { GradeReport, PropertyResult } from '../../grading/judge/report.ts';
import type { Variant } from '../../grading/loader/variants.ts';
import { type Caught, type LabCheck, rulesIn, sourceOf } from './lab-check.ts';

/** All in points. The bounds on scores leave out the bonus. */
const limits = { unsafe: 85, safeAndLive: 90, costsAndConventions: MINOR_POINTS_MAX } as const;

export const rulesById = (tests: readonly Test[]): ReadonlyMap<string, Rule> =>
  new Map(tests.flatMap((test) => rulesOf(test)).map((rule) => [rule.id, rule]));

/** The lab that introduced the steps that such a rule stands for has shown which guarantees they protect. */
const isInherited = (id: string, tests: readonly Test[]): boolean =>
  tests.flatMap(rulesOf).some((rule) => rule.id === id && 'inherits' in rule);

/** The problems that are visible without running a program. */
export function weightProblems(manifest: Manifest, tests: readonly Test[], variants: readonly Variant[]): string[] {
  const rules = rulesById(tests);
  const paid = manifest.parts.flatMap(({ points }) => Object.entries(points).filter(([, of]) => of > 0));
  const minor = paid.filter(([id]) => isCostOrConvention(rules.get(id)));
  const sum = minor.reduce((total, [, of]) => total + of, 0);
  const problems: string[] = [];
  if (sum > limits.costsAndConventions)
    problems.push(`Costs and conventions are worth ${sum} points, but the limit is ${limits.costsAndConventions}.`);
  for (const [id] of minor.filter(([id], place) => minor.findIndex(([other]) => other === id) < place))
    problems.push(`"${id}" is a cost or convention, so only one part may have points for it.`);
  for (const [id] of paid) {
    const properties = tests.flatMap(rulesOf).filter((it) => it.id === id && it.class === 'safety');
    if (properties.length === 0 || isInherited(id, tests)) continue;
    const isLenient = properties.some(({ capsOnlyWithHarm }) => capsOnlyWithHarm);
    if (isLenient && !variants.some(({ breaks, isSafe }) => breaks === id && isSafe))
      problems.push(`"${id}" caps only with harm, but no variant shows that a safe design can violate it ("Safe.").`);
    // A rule that is partly a guarantee names what its steps protect.
    if (properties.some(({ isGuarantee }) => isGuarantee)) continue;
    if (!variants.some(({ breaks, leadsTo }) => breaks === id && leadsTo !== undefined))
      problems.push(
        `"${id}" is a safety rule, but no variant shows that violating it can break a guarantee ("Leads to: …").`,
      );
  }
  const guarantees = tests.flatMap(rulesOf).flatMap(({ id, isGuarantee }) => (isGuarantee ? id : []));
  for (const { id, leadsTo } of variants)
    if (leadsTo !== undefined && !guarantees.includes(leadsTo.rule))
      problems.push(`Variant "${id}" leads to "${leadsTo.rule}", which is not a guarantee.`);
  return problems;
}

export interface PointsCheck extends LabCheck {
  readonly caught: readonly Caught[];
  /** The variants that a sample leaves out. */
  readonly unchecked: readonly Variant[];
}

const isUnjudged = ({ why }: PropertyResult): boolean =>
  why === 'not-run' || why === 'quick' || why === 'cut-short' || why === 'skipped';

/** The most that a full run of all tests could give. `assumed`: more rules that count as passed. */
export const bestCase = ({ parts }: GradeReport, assumed: (rule: PropertyResult) => boolean = () => false): number =>
  parts.reduce((sum, part) => sum + (part.bonus ? 0 : pointsOf(part, (it) => isUnjudged(it) || assumed(it))), 0);

const violatedIn = (report: GradeReport): PropertyResult[] => rulesIn(report).filter((it) => it.verdict === 'violated');

export async function checkPoints(check: PointsCheck): Promise<void> {
  await checkUnsafe(check);
  await checkGivingUp(check);
  await checkSafeAndLive(check);
  await checkClaims(check);
}

const isUnsafe = ({ bonus, cap }: GradeReport['parts'][number]): boolean => !bonus && cap?.cause === 'safety';

/** Grades with more tests only where the test that catches a variant does not settle the question. */
async function checkUnsafe({ caught, grade, say }: PointsCheck): Promise<void> {
  const scores: number[] = [];
  for (const { variant, report } of caught.filter((it) => it.report.parts.some(isUnsafe))) {
    const settled = bestCase(report) <= limits.unsafe ? report : await grade(sourceOf(variant), { quick: true });
    const points = bestCase(typeof settled === 'string' ? report : settled);
    scores.push(points);
    if (points > limits.unsafe)
      say(false, `variant ${variant.id}: it is unsafe, but scores ${points} (the limit is ${limits.unsafe})`);
  }
  if (scores.length > 0) say(true, `points: ${scores.length} unsafe variants score at most ${Math.max(...scores)}`);
}

/** What the part earns if the program is complete, but violates the part's most valuable safety rule. */
function pointsWithRareBug({ manifest, tests }: PointsCheck, { points }: Manifest['parts'][number]): number {
  const rules = rulesById(tests);
  const all = Object.values(points).reduce((sum, of) => sum + of, 0);
  const safety = Object.entries(points).flatMap(([id, of]) => (rules.get(id)?.class === 'safety' ? of : []));
  return Math.min(safetyCapOf(manifest, all), all - Math.max(0, ...safety));
}

/** Every duty needs a variant that gives up on it, and every such variant must rank below a rare safety bug. */
async function checkGivingUp(check: PointsCheck): Promise<void> {
  const { manifest, tests, caught, unchecked, grade, say } = check;
  if (manifest.safetyCap === 100) return;
  for (const part of manifest.parts) {
    const duties = (part.duties ?? []).filter(({ rule }) => part.points[rule] !== 0);
    const limit = pointsWithRareBug(check, part);
    const givesUpHere = ({ givesUp, caughtBy, breaks }: Variant) =>
      givesUp && part.points[breaks] !== 0 && tests.some((test) => test.id === caughtBy && test.part === part.id);
    // A variant that was not run is taken at its word.
    const claimed = unchecked.filter(givesUpHere).map(({ breaks }) => breaks);
    const abandoned = new Set<Duty>(duties.filter(({ rule }) => claimed.includes(rule)));
    for (const { variant } of caught.filter((it) => givesUpHere(it.variant))) {
      const scores: number[] = [];
      // One duty at a time, because a report names only the one that costs most.
      for (const duty of duties.filter(({ rule }) => rule === variant.breaks)) {
        const report = await grade(sourceOf(variant), { tests: duty.scenarios, quick: true });
        const scored = typeof report === 'string' ? undefined : report.parts.find(({ id }) => id === part.id);
        if (scored?.cap?.cause !== 'gives-up') continue;
        abandoned.add(duty);
        scores.push(pointsOf(scored, isUnjudged));
      }
      const points = Math.min(...scores);
      say(
        points === 0 || points < limit,
        scores.length === 0
          ? `variant ${variant.id}: it should give up, but does every duty of part ${part.id} for ${variant.breaks}`
          : `variant ${variant.id}: it gives up and earns at most ${points} in part ${part.id} ` +
              `(a rare safety bug earns ${limit} or more)`,
      );
    }
    for (const { does } of duties.filter((duty) => !abandoned.has(duty)))
      say(false, `part ${part.id}: the duty "${does}" needs a variant that never does it ("Gives up.")`);
  }
}

/**
 * A variant claims to be safe and live by naming a cost or a convention as the rule that it violates. It passes nearly
 * every test, so the long ones would take as much time as the rest of `check`. Only `--full` runs them all.
 */
async function checkSafeAndLive({ manifest, tests, caught, grade, isFull, say }: PointsCheck): Promise<void> {
  const rules = rulesById(tests);
  const all = caught.filter(
    ({ variant: { breaks }, report }) =>
      isCostOrConvention(rules.get(breaks)) && (isRemark(breaks, manifest) || violatedIn(report).length > 0),
  );
  const scores: number[] = [];
  for (const { variant } of all) {
    const report = await grade(sourceOf(variant), { quick: true, longTests: isFull ? undefined : [variant.caughtBy] });
    const fail = (text: string) => say(false, `variant ${variant.id}: ${text}`);
    if (typeof report === 'string') {
      fail(report);
      continue;
    }
    const violated = violatedIn(report);
    const names = (list: readonly PropertyResult[]) => [...new Set(list.map(({ id }) => id))].join(', ');
    const serious = violated.filter((it) => it.class === 'safety' || it.class === 'liveness');
    const charged = violated.filter((it) => it.of > 0 && isCostOrConvention(it));
    const points = bestCase(report, (it) => it.class === 'result');
    scores.push(points);
    if (serious.length > 0) fail(`it should be safe and live, but it violates ${names(serious)}`);
    else if (points < limits.safeAndLive)
      fail(`it is safe and live, but scores ${points} (it needs ${limits.safeAndLive})`);
    if (charged.length > 1 && variant.alsoCosts === undefined)
      fail(`one habit is charged more than once: ${names(charged)}`);
  }
  if (scores.length > 0)
    say(true, `points: ${scores.length} safe and live variants score at least ${Math.min(...scores)}`);
}

/** Checks the sentences "Leads to: …" and "Scores: …" of each variant. */
async function checkClaims({ caught, grade, isFull, say }: PointsCheck): Promise<void> {
  for (const { variant } of caught) {
    const { id, breaks, leadsTo, scores } = variant;
    if (leadsTo !== undefined) {
      const { rule, test, seed } = leadsTo;
      const report = await grade(sourceOf(variant), { test, seed, quick: true });
      const isShown = typeof report !== 'string' && violatedIn(report).some((it) => it.id === rule);
      say(isShown, `variant ${id}: violating ${breaks} ${isShown ? 'breaks' : 'does NOT break'} ${rule} in ${test}`);
    }
    if (scores !== undefined) {
      const report = await grade(sourceOf(variant), { quick: !isFull });
      const points = typeof report === 'string' ? Number.NaN : bestCase(report);
      const isWithin = scores.bound === 'least' ? points >= scores.points : points <= scores.points;
      say(isWithin, `variant ${id}: scores ${points} (it should score at ${scores.bound} ${scores.points})`);
    }
  }
}
