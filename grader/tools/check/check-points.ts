/**
 * Checks that a lab's points say how serious a mistake is: unsafe programs score low, and programs that are safe and
 * live score high.
 */
import type { GradeReport, Manifest, PropertyResult, Rule, Test, Variant } from '#grading';
import { basesOf, isRemark, median, pointsOf, rulesOf } from '#grading';
import { type Caught, type LabCheck, rulesIn, sourceOf } from './lab-check.ts';

/** All in points. The bounds on scores leave out the bonus. */
const limits = { unsafe: 85, unsafeMedian: 65, safeAndLive: 90, costsAndConventions: 10 } as const;

export const isCostOrConvention = (rule: Pick<Rule, 'class'> | undefined): boolean =>
  rule?.class === 'cost' || rule?.class === 'convention';

export const rulesById = (tests: readonly Test[]): ReadonlyMap<string, Rule> =>
  new Map(tests.flatMap((test) => rulesOf(test)).map((rule) => [rule.id, rule]));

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
    const rule = rules.get(id);
    if (rule?.class !== 'safety' || rule.isGuarantee) continue;
    if (!variants.some(({ breaks, leadsTo }) => breaks === id && leadsTo !== undefined))
      problems.push(
        `"${id}" is a safety rule, but no variant shows that violating it can break a guarantee ("Leads to: …").`,
      );
  }
  for (const { id, leadsTo } of variants)
    if (leadsTo !== undefined && !rules.get(leadsTo.rule)?.isGuarantee)
      problems.push(`Variant "${id}" leads to "${leadsTo.rule}", which is not a guarantee.`);
  return problems;
}

export interface PointsCheck extends LabCheck {
  readonly caught: readonly Caught[];
}

const isUnjudged = ({ why }: PropertyResult): boolean => why === 'not-run' || why === 'quick' || why === 'cut-short';

/** The most that a full run of all tests could give. `assumed`: more rules that count as passed. */
export const bestCase = ({ parts }: GradeReport, assumed: (rule: PropertyResult) => boolean = () => false): number =>
  parts.reduce((sum, part) => sum + (part.bonus ? 0 : pointsOf(part, (it) => isUnjudged(it) || assumed(it))), 0);

const violatedIn = (report: GradeReport): PropertyResult[] => rulesIn(report).filter((it) => it.verdict === 'violated');

export async function checkPoints(check: PointsCheck): Promise<void> {
  await checkUnsafe(check);
  await checkSafeAndLive(check);
  await checkClaims(check);
}

/**
 * Whether no part builds on another. Such parts are set as separate assignments, and a cap on one of them cannot reach
 * the rest, so the median is taken over percentages of the capped part.
 */
function hasSeparateParts(manifest: Manifest): boolean {
  const regular = manifest.parts.filter(({ bonus }) => !bonus);
  return regular.length > 1 && regular.every(({ id }) => basesOf(id, manifest).length === 0);
}

const isUnsafe = ({ bonus, cap }: GradeReport['parts'][number]): boolean => !bonus && cap?.cause === 'safety';

/** Grades with more tests only where the test that catches a variant does not settle the question. */
async function checkUnsafe({ manifest, caught, grade, say }: PointsCheck): Promise<void> {
  const isSeparate = hasSeparateParts(manifest);
  const scoresOf = (report: GradeReport) => {
    const points = bestCase(report);
    const capped = report.parts.find(isUnsafe);
    return {
      points,
      share: isSeparate && capped ? Math.round((100 * pointsOf(capped, isUnjudged)) / capped.of) : points,
    };
  };
  const unsafe = caught
    .filter(({ report }) => report.parts.some(isUnsafe))
    .map(({ variant, report }) => ({ variant, ...scoresOf(report) }));
  if (unsafe.length === 0) return;
  const middle = () => median(unsafe.map(({ share }) => share));
  for (const one of [...unsafe].sort((a, b) => a.points - b.points)) {
    if (one.points <= (middle() > limits.unsafeMedian ? limits.unsafeMedian : limits.unsafe)) continue;
    const report = await grade(sourceOf(one.variant), { quick: true });
    if (typeof report !== 'string') Object.assign(one, scoresOf(report));
    if (one.points > limits.unsafe)
      say(false, `variant ${one.variant.id}: it is unsafe, but scores ${one.points} (the limit is ${limits.unsafe})`);
  }
  say(
    middle() <= limits.unsafeMedian,
    `points: ${unsafe.length} unsafe variants score at most ${Math.max(...unsafe.map(({ points }) => points))}, ` +
      `and their median is at most ${middle()}${isSeparate ? ' % of their part' : ''} ` +
      `(the limit is ${limits.unsafeMedian})`,
  );
}

/** A variant claims to be safe and live by naming a cost or a convention as the rule that it violates. */
async function checkSafeAndLive({ manifest, tests, caught, grade, say }: PointsCheck): Promise<void> {
  const rules = rulesById(tests);
  const all = caught.filter(
    ({ variant: { breaks }, report }) =>
      isCostOrConvention(rules.get(breaks)) && (isRemark(breaks, manifest) || violatedIn(report).length > 0),
  );
  const scores: number[] = [];
  for (const { variant } of all) {
    const report = await grade(sourceOf(variant), { quick: true });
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
    if (charged.length > 1) fail(`one habit is charged more than once: ${names(charged)}`);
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
