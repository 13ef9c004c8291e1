/**
 * Turns verdicts into points.
 *
 * 1. A rule earns all of its points or none. Some test of its part must establish it, and none may find a violation.
 * 2. A part never loses points for what the tests of a later part find. If only those find a violation, the rule's
 *    points are charged to the later part instead.
 * 3. A safety violation caps its part, and every part that builds on it, unless it `capsOnlyWithHarm` and no run shows
 *    any. An exception caps only its own part. So do runs that do not end, and they cap just one of the parts that run
 *    the same code (`chargedForEndless`).
 * 4. A part that gives up on a duty is capped like an unsafe one, and then loses the points of the duty's rule. Doing
 *    nothing is the easiest way to be safe, so it has to earn less than an attempt with a rare bug.
 * 5. Liveness rules that fail only with our peers share the limit on costs and conventions (`own-nodes.ts`). As an
 *    exception to 2, a later regular part ends that for a rule which it finds violated among the program's own nodes.
 */
import type { Duty, Manifest } from '../../course/manifest.ts';
import { basesOf, establishes, partOf, rulesOf } from '../../course/rules-of.ts';
import { filesOf, type Rule, type Test } from '../../course/suite.ts';
import { severityOf, showsHarmOf, type TestFailure } from '../kinds/test-failure.ts';
import type { GradeReport, PartResult, PropertyResult, TestResult } from '../report.ts';
import { isCutOff, notRun, onOneRule, type RuleVerdict } from '../verdict.ts';
import type { Batch } from './lab-job.ts';
import { establishedAmongOwnNodes, refundOf } from './own-nodes.ts';

/**
 * The result of one test, and its verdict on each rule that it judges, by id. It contains only data, because it is sent
 * between threads.
 */
export interface JudgedTest {
  readonly result: TestResult;
  readonly ruleVerdicts: ReadonlyMap<string, RuleVerdict>;
  readonly failures: readonly TestFailure[];
  /** Present if this is not the test's first result. */
  readonly batch?: Batch;
  /** It also depends on nodes that the test does not run, or on a run that was stopped (`reliance.ts`). */
  readonly isUncacheable?: boolean;
}

/** The default for `safetyCap`, in percent. */
const SAFETY_CAP = 50;

interface Grading {
  readonly manifest: Manifest;
  readonly tests: readonly Test[];
  readonly judged: readonly JudgedTest[];
  /** By id, as the first test that judges it states it. */
  readonly rules: ReadonlyMap<string, Rule>;
  /** The ids of the parts that pay for runs that do not end. */
  readonly endless: readonly string[];
  /** Treats every safety rule as if it capped only with harm, to find out what the others cost. */
  readonly demandsHarm?: boolean;
}

type Part = Manifest['parts'][number];
type Cap = NonNullable<PartResult['cap']>;

/** Scores the parts and rules that `tests` can decide. A test that is missing from `judged` counts as not run. */
export function scoreParts(manifest: Manifest, tests: readonly Test[], judged: readonly JudgedTest[]): PartResult[] {
  const rules = new Map<string, Rule>();
  for (const test of tests) for (const rule of rulesOf(test)) if (!rules.has(rule.id)) rules.set(rule.id, rule);
  const endless = chargedForEndless(manifest, tests, judged).map(({ id }) => id);
  const grading = { manifest, tests, judged, rules, endless };
  const parts = scoredParts(grading);
  if (!parts.some(({ cap }) => cap?.harm === null)) return parts;
  const lenient = scoredParts({ ...grading, demandsHarm: true });
  return parts.map((part, place) => {
    const atStake = (lenient[place]?.points ?? 0) - part.points;
    return part.cap !== null && atStake > 0 ? { ...part, cap: { ...part.cap, atStake } } : part;
  });
}

function scoredParts(grading: Grading): PartResult[] {
  const { manifest } = grading;
  const parts: PartResult[] = [];
  for (const part of manifest.parts) {
    const { id, title, bonus = false } = part;
    const buildsOn = basesOf(id, manifest);
    const rules = Object.entries(part.points).flatMap(([rule, of]) => scoreRule(grading, part, rule, of) ?? []);
    const properties = markedIfOnlyWithOurPeers(grading, part, rules);
    const of = sumOf(properties, 'of');
    const violations = markedIfOnlyWithOurPeers(grading, part, earlierViolations(grading, part));
    // Each rule is paid for once.
    const paid = paidIn(parts);
    const charges = violations.filter((rule) => !paid.some((it) => it.id === rule.id));
    const bases = parts.filter((it) => buildsOn.includes(it.id));
    const cap = capOf(grading, part, of, [...properties, ...violations], bases);
    const refund = refundOf([...parts, { properties, charges }]);
    const points = pointsOf({ properties, charges, refund, cap });
    const uncappedSteps = isInherited(cap) ? [] : uncappedStepsOf(grading, id, [...properties, ...violations]);
    const scored = { id, title, bonus, buildsOn, points, of, properties, charges, ...(refund > 0 && { refund }), cap };
    if (properties.length + charges.length > 0)
      parts.push(uncappedSteps.length === 0 ? scored : { ...scored, uncappedSteps });
  }
  return parts;
}

const establishedIn = ({ tests, judged }: Grading, { id }: Part, kinds: readonly Test['kind'][]): string[] =>
  establishedAmongOwnNodes(
    tests.filter(({ part }) => part === id).map((test) => judged.find(({ result }) => result.id === test.id)),
    kinds,
  );

/**
 * Whether the part is live among the program's own nodes. A storm must establish a liveness rule there. That may be an
 * earlier part's, which says nothing about this part's code, so some test must also establish one of this part's.
 */
function isLiveAmongOwnNodes(grading: Grading, part: Part): boolean {
  const isLiveness = (id: string) => grading.rules.get(id)?.class === 'liveness';
  if (!establishedIn(grading, part, ['storm']).some(isLiveness)) return false;
  const own = Object.keys(part.points).filter(isLiveness);
  return own.length === 0 || establishedIn(grading, part, ['storm', 'scenario']).some((id) => own.includes(id));
}

/** Whether a test finds the rule violated among the program's own nodes. A bonus part costs the others nothing. */
function failsAmongOwnNodes(grading: Grading, part: Part, rule: string): boolean {
  const { manifest } = grading;
  const scoredIn = partOf(rule, { part: part.id }, manifest);
  return witnessesOf(grading, scoredIn, rule)
    .filter(({ result }) => manifest.parts.some(({ id, bonus }) => id === result.part && !bonus))
    .some(({ failures }) => failures.some(({ id, hasOurPeers }) => id === rule && !hasOurPeers));
}

/** Marks the liveness rules that only our peers make it violate, if the part is live among the program's own nodes. */
function markedIfOnlyWithOurPeers(grading: Grading, part: Part, rules: PropertyResult[]): PropertyResult[] {
  const isStuck = (rule: PropertyResult) =>
    rule.class === 'liveness' && isViolated(rule) && !failsAmongOwnNodes(grading, part, rule.id);
  if (!rules.some(isStuck) || !isLiveAmongOwnNodes(grading, part)) return rules;
  return rules.map((rule) => (isStuck(rule) ? { ...rule, isOnlyWithOurPeers: true } : rule));
}

const isViolated = ({ verdict, of }: PropertyResult): boolean => verdict === 'violated' && of > 0;

/** The violations that these parts have lost points for. */
const paidIn = (parts: readonly PartResult[]): PropertyResult[] =>
  parts.flatMap((it) => [...it.properties.filter(isViolated), ...it.charges]);

/** Whether the cap also applies to the parts that build on its own. */
const isInherited = (cap: Cap | null): boolean => cap?.cause === 'safety' || cap?.cause === 'gives-up';

const sumOf = <K extends string>(list: readonly { readonly [key in K]: number }[], key: K): number =>
  list.reduce((sum, it) => sum + it[key], 0);

/** `assumed`: rules that count as passed. Default: none. */
export function pointsOf(
  { properties, charges, refund = 0, cap }: Pick<PartResult, 'properties' | 'charges' | 'refund' | 'cap'>,
  assumed: (rule: PropertyResult) => boolean = () => false,
): number {
  const earned = properties.reduce((sum, rule) => sum + (assumed(rule) ? rule.of : rule.points), 0);
  return Math.max(0, Math.min(earned - sumOf(charges, 'of') + refund, cap?.points ?? Infinity));
}

/** Whether a violation of the rule, in a test of this part, could still cost points: alone, or together with others. */
export function isAtStake(parts: readonly PartResult[], partId: string, rule: Pick<Rule, 'id' | 'class'>): boolean {
  const place = parts.findIndex(({ id }) => id === partId);
  const part = parts[place];
  if (part === undefined) return false;
  const earlier = parts.slice(0, place);
  const isRule = ({ id }: PropertyResult) => id === rule.id;
  const own = part.properties.find(isRule);
  const scored = own ?? earlier.flatMap(({ properties }) => properties).find(isRule);
  // Getting stuck among its own nodes ends what a program is allowed for getting stuck only with our peers.
  const affected = [...part.properties, ...part.charges, ...(scored === undefined || part.bonus ? [] : [scored])];
  if (rule.class === 'liveness' && affected.some((it) => it.isOnlyWithOurPeers)) return true;
  if (scored === undefined || scored.of === 0) return false;
  if (rule.class === 'safety' && !isInherited(part.cap)) return true;
  return own === undefined ? !paidIn([...earlier, part]).some(isRule) : own.points > 0;
}

/**
 * The most that violations of all these rules, in tests of this part, would cost it beyond what its cap takes already.
 * Infinity if they would bring a new cap, or one that the later parts inherit.
 */
export function costOf(parts: readonly PartResult[], partId: string, rules: readonly Pick<Rule, 'id' | 'class'>[]) {
  const part = parts.find(({ id }) => id === partId);
  if (part === undefined) return 0;
  if (!isInherited(part.cap) && rules.some((rule) => rule.class === 'safety')) return Number.POSITIVE_INFINITY;
  const scored = [part, ...parts].flatMap(({ properties }) => properties);
  const ids = [...new Set(rules.map(({ id }) => id))];
  const worth = sumOf(
    ids.flatMap((id) => scored.find((it) => it.id === id) ?? []),
    'of',
  );
  const absorbed = pointsOf({ ...part, cap: null }) - part.points;
  // Getting stuck among the own nodes, in any part, ends the refunds.
  const endsRefunds = scored.some(({ id, isOnlyWithOurPeers }) => isOnlyWithOurPeers && ids.includes(id));
  const refunds = endsRefunds ? parts.reduce((sum, { refund = 0 }) => sum + refund, 0) : 0;
  return Math.max(0, Math.min(worth - absorbed, part.points)) + refunds;
}

/** The most that a part with `of` points can earn after a safety violation. */
export const safetyCapOf = ({ safetyCap = SAFETY_CAP }: Manifest, of: number): number =>
  Math.ceil((of * safetyCap) / 100);

function capOf(
  grading: Grading,
  part: Part,
  of: number,
  rules: readonly PropertyResult[],
  bases: readonly PartResult[],
): Cap | null {
  const percent = grading.manifest.safetyCap ?? SAFETY_CAP;
  if (percent === 100) return null;
  const points = safetyCapOf(grading.manifest, of);
  const duty = abandonedDuty(grading, part);
  if (duty !== undefined) {
    const left = Math.max(0, points - worthOf(duty, part));
    return { cause: 'gives-up', part: part.id, rule: duty.rule, duty: duty.does, percent, points: left };
  }
  const cause = causeOfCap(grading, part.id, rules, bases);
  return cause === undefined ? null : { ...cause, percent, points };
}

const worthOf = ({ rule }: Duty, { points }: Part): number => points[rule] ?? 0;

/** The most valuable duty that the program does in none of its scenarios, so that dropping another never pays. */
function abandonedDuty(grading: Grading, part: Part): Duty | undefined {
  const fails = (found: RuleVerdict) =>
    isNotDone(found) || (found.why === 'endless' && grading.endless.includes(part.id));
  return (part.duties ?? [])
    .filter((duty) => worthOf(duty, part) > 0)
    .sort((a, b) => worthOf(b, part) - worthOf(a, part))
    .filter(({ rule, scenarios }) => scenarios.every((test) => fails(verdictIn(grading, test, rule))))
    .find((duty) => !isDoneAmongOwnNodes(grading, part, duty));
}

/** Whether all scenarios of the duty have our peers, and a storm without them establishes its rule. */
const isDoneAmongOwnNodes = (grading: Grading, part: Part, { rule, scenarios }: Duty): boolean =>
  scenarios.every((id) => grading.judged.some(({ result }) => result.id === id && result.hasOurPeers)) &&
  establishedIn(grading, part, ['storm']).includes(rule);

/** A Todo is not among these, because it already costs every rule of its test. */
const isNotDone = ({ verdict, why }: RuleVerdict): boolean =>
  verdict === 'violated' || verdict === 'threw' || why === 'script-unfinished' || why === 'never-happened';

/** A safety violation comes first, because it also caps other parts. Of these, harm explains it best. */
function causeOfCap(
  grading: Grading,
  part: string,
  rules: readonly PropertyResult[],
  bases: readonly PartResult[],
): Omit<Cap, 'percent' | 'points'> | undefined {
  const inherited = bases.find(({ cap }) => isInherited(cap))?.cap;
  if (inherited) return inherited;
  const unsafe = rules
    .filter((rule) => rule.class === 'safety' && isViolated(rule))
    // If this part's tests show the harm of such a step, the violated guarantee caps the part.
    .filter(({ id }) => !needsHarm(grading, part, id))
    .map(({ id }) => ({ rule: id, harm: harmOf(grading.judged, id)?.id ?? null }))
    .filter(({ harm }) => harm !== null || !grading.demandsHarm);
  const clearest =
    unsafe.find(({ rule, harm }) => harm === rule) ??
    unsafe.find(({ harm }) => harm !== null) ??
    unsafe.find(({ rule }) => ruleOf(grading, rule).isGuarantee) ??
    unsafe[0];
  if (clearest !== undefined) {
    const hasOurPeers = clearest.harm === null && isViolatedGuarantee(grading.judged, clearest.rule);
    return { cause: 'safety', part, ...clearest, ...(hasOurPeers && { hasOurPeers }) };
  }
  const results = grading.judged.flatMap(({ result }) => (result.part === part ? [result] : []));
  if (results.some(({ verdict }) => verdict === 'threw')) return { cause: 'exception', part, rule: null };
  // A stop keeps the tests of other parts from running, so without a cap in each it would hide their bugs for free.
  const isStopped = results.some(({ verdict }) => verdict === 'stopped');
  return isStopped || grading.endless.includes(part) ? { cause: 'endless', part, rule: null } : undefined;
}

/** A failure that shows the harm of violating this safety rule. */
const harmOf = (judged: readonly JudgedTest[], rule: string): TestFailure | undefined =>
  judged.flatMap(({ failures }) => failures).find((failure) => showsHarmOf(rule, failure));

const isViolatedGuarantee = (judged: readonly JudgedTest[], rule: string): boolean =>
  judged.some(({ failures }) => failures.some(({ id, isGuarantee }) => id === rule && isGuarantee));

function uncappedStepsOf(grading: Grading, part: string, rules: readonly PropertyResult[]): string[] {
  if (grading.manifest.safetyCap === 100) return [];
  const violated = rules.filter(isViolated).map(({ id }) => id);
  return violated.filter((id) => needsHarm(grading, part, id));
}

/** Whether all violations of the rule that count against this part cap it only with harm. */
function needsHarm({ manifest, judged }: Grading, part: string, rule: string): boolean {
  const violations = judged
    .filter(({ result }) => result.part === part || partOf(rule, result, manifest) === part)
    .filter(({ result }) => indexOfPart(manifest, result.part) <= indexOfPart(manifest, part))
    .flatMap(({ failures }) => failures.filter(({ id }) => id === rule));
  return violations.length > 0 && violations.every(({ capsOnlyWithHarm }) => capsOnlyWithHarm);
}

const didNotEnd = ({ verdict, why }: Pick<TestResult, 'verdict' | 'why'>): boolean =>
  verdict === 'stopped' || isCutOff(why);

/** The test's verdict does not always show this, because a violation takes precedence. */
export const hasEndlessRun = ({ result, failures }: JudgedTest): boolean =>
  result.why === 'endless' || failures.some(({ id }) => id === 'endless');

/**
 * A flood of messages reaches every part that runs its code, but it is one mistake. Of the parts that it reaches, it
 * belongs to the one whose limit on costs it violates, or else to the first. A bonus part never pays for a regular one.
 */
export function chargedForEndless(manifest: Manifest, tests: readonly Test[], judged: readonly JudgedTest[]) {
  const reached = manifest.parts.flatMap(({ id, bonus = false, points }) => {
    const endless = judged.filter((it) => it.result.part === id && hasEndlessRun(it));
    if (endless.length === 0) return [];
    const files = tests.filter((test) => endless.some(({ result }) => result.id === test.id)).flatMap(filesOf);
    const isCostly = endless.some(({ failures }) =>
      failures.some((it) => it.severity === severityOf('cost') && points[it.id] !== undefined),
    );
    const own = manifest.handIn.filter((file) => files.includes(file));
    return [{ id, bonus, isCostly, bases: basesOf(id, manifest), files: own }];
  });
  reached.sort((a, b) => Number(a.bonus) - Number(b.bonus) || Number(b.isCostly) - Number(a.isCostly));
  const charged: typeof reached = [];
  for (const part of reached) if (!charged.some((it) => runSameCode(it, part))) charged.push(part);
  return charged;
}

/** A part, the parts that it builds on, and the files that some of its tests use. */
interface CodeOfPart {
  readonly id: string;
  readonly bases: readonly string[];
  readonly files: readonly string[];
}

export const runSameCode = (a: CodeOfPart, b: CodeOfPart): boolean =>
  a.bases.includes(b.id) || b.bases.includes(a.id) || a.files.some((file) => b.files.includes(file));

function ruleOf({ rules }: Grading, id: string): Rule {
  const rule = rules.get(id);
  if (rule === undefined) throw new Error(`No test judges "${id}".`);
  return rule;
}

export const indexOfPart = ({ parts }: Manifest, part: string): number => parts.findIndex(({ id }) => id === part);

/** The tests that count a violation of the rule against this part's rule, whichever part they belong to. */
const witnessesOf = ({ manifest, judged }: Grading, part: string, rule: string): JudgedTest[] =>
  judged.filter(({ result, ruleVerdicts }) => {
    const verdict = ruleVerdicts.get(rule)?.verdict;
    return (verdict === 'violated' || verdict === 'remark') && partOf(rule, result, manifest) === part;
  });

/** The rules of earlier parts that this part's tests find violated. */
function earlierViolations(grading: Grading, part: Part): PropertyResult[] {
  const { manifest } = grading;
  return manifest.parts.slice(0, indexOfPart(manifest, part.id)).flatMap((earlier) =>
    Object.entries(earlier.points).flatMap(([id, of]) => {
      const here = witnessesOf(grading, earlier.id, id).filter(({ result }) => result.part === part.id);
      const tests = here.map(({ result }) => result.id);
      return of === 0 || here.length === 0 ? [] : [ruleResultOf(grading, id, of, tests, tests)];
    }),
  );
}

/** Undefined if none of the tests can decide the rule. */
function scoreRule(grading: Grading, part: Part, id: string, of: number): PropertyResult | undefined {
  const { manifest, tests, judged } = grading;
  const own = tests.filter((test) => test.part === part.id && establishes(test, id));
  const all = own.map((test) => test.id);
  const witnesses = witnessesOf(grading, part.id, id)
    // A rule without points lowers no score, so any test may report it.
    .filter(({ result }) => of === 0 || indexOfPart(manifest, result.part) <= indexOfPart(manifest, part.id))
    .flatMap(({ result }) => (all.includes(result.id) ? [] : [result.id]));
  if (all.length + witnesses.length === 0) return undefined;
  const isExcused =
    judged.some(({ result }) => result.part === part.id && isFailure(result)) && !abandonedDuty(grading, part);
  const judges = own.flatMap((test) =>
    leavesToOthers(test, id, verdictIn(grading, test.id, id), isExcused) ? [] : [test.id],
  );
  return ruleResultOf(grading, id, of, [...(judges.length === 0 ? all : judges), ...witnesses], [...all, ...witnesses]);
}

const isFailure = (result: TestResult): boolean =>
  result.verdict === 'violated' || result.verdict === 'threw' || didNotEnd(result);

const verdictIn = ({ judged }: Grading, test: string, rule: string): RuleVerdict =>
  judged.find(({ result }) => result.id === test)?.ruleVerdicts.get(rule) ?? notRun(test);

/** `judges`: the tests that decide. `tests`: those that the report lists. */
function ruleResultOf(grading: Grading, id: string, of: number, judges: string[], tests: string[]): PropertyResult {
  const { rule, source, class: kind } = ruleOf(grading, id);
  // Ties go to the first, and what a test observed is more informative than another test not having run.
  const found = judges
    .map((test) => verdictIn(grading, test, id))
    .sort((a, b) => Number(a.why === 'not-run') - Number(b.why === 'not-run'));
  const worst = onOneRule(found);
  return { id, rule, source, class: kind, points: worst.verdict === 'passed' ? of : 0, of, ...worst, tests };
}

/**
 * Whether the test could not tell if the program obeys the rule, for a reason that does not count against the rule.
 * `isExcused`: the part has a violation, an exception or an endless run, which is already paid for and may well be why
 * a situation never arose. Giving up is no excuse: a rule about takeovers needs a takeover.
 */
function leavesToOthers(test: Test, rule: string, found: RuleVerdict, isExcused: boolean): boolean {
  if (found.verdict === 'threw' || didNotEnd(found)) return true;
  switch (found.why) {
    case 'other-rule-violated':
    case 'quick':
    case 'skipped':
    case 'waiting':
    case 'undecided': // many overlapping operations are not a mistake, nor is a schedule that never rests
    case 'bound': // having more states than a model check can visit is not a mistake
    case 'hidden-state': // nor is a state that it cannot read
      return true;
    case 'script-unfinished': // a scenario exists to test its own rule
      return isExcused || test.kind !== 'scenario' || test.ownRule.id !== rule;
    case 'never-happened':
    case 'no-metric':
      return isExcused;
    default:
      return false;
  }
}

export function totals(parts: readonly PartResult[]): Pick<GradeReport, 'points' | 'of' | 'bonus' | 'bonusOf'> {
  const regular = parts.filter((part) => !part.bonus);
  const bonus = parts.filter((part) => part.bonus);
  return {
    points: sumOf(regular, 'points'),
    of: sumOf(regular, 'of'),
    bonus: sumOf(bonus, 'points'),
    bonusOf: sumOf(bonus, 'of'),
  };
}

/** No violation of the rule was seen, but it still earns no points. */
export const isOpen = ({ verdict, of }: PropertyResult): boolean =>
  of > 0 && (verdict === 'not-established' || verdict === 'stopped');

/** The points that a program would gain if all its open rules held, not counting the bonus. */
export const openPoints = ({ parts }: { readonly parts: readonly PartResult[] }): number =>
  parts.filter(({ bonus }) => !bonus).reduce((sum, part) => sum + pointsOf(part, isOpen) - part.points, 0);
