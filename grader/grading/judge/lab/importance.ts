/**
 * Merges the failures of all tests, and puts first the one that the student should fix next:
 *
 * 1. A bonus part, or a part that has reached a Todo, waits until the parts before it work.
 * 2. While a part's simplest test fails, that comes first (`simplestFailing`), unless it may be only a symptom.
 * 3. Otherwise exceptions come first, then safety violations, the next Todo, and the other classes of rules.
 * 4. Causes come before symptoms: the first violation in a run before later ones, a step before a guarantee, and a
 *    broken step before an exception or a long wait (`rankOf`).
 * 5. Then come the earlier part and the shorter run.
 */

import { byClarity, EVENTS_AIM, EVENTS_SHRINKABLE, severityOf, type TestFailure } from '../kinds/test-failure.ts';
import type { GradeReport, TestResult, Verdict } from '../report.ts';
import { isCutOff } from '../verdict.ts';
import type { JudgedTest } from './score.ts';

/** One run that shows a failure. */
export interface Occurrence {
  readonly test: TestResult;
  readonly failure: TestFailure;
}

export interface Occurrences {
  /** The earliest part in which the failure occurs. */
  readonly part: string;
  /** The clearest first. */
  readonly all: readonly [Occurrence, ...Occurrence[]];
}

/** Like `byImportance`, but the failures that only the tests of the `unfinished` parts find come last. */
export function finishedFirst(
  judged: readonly JudgedTest[],
  report: Pick<GradeReport, 'parts' | 'unstarted'>,
  unfinished: readonly string[],
): Occurrences[] {
  const isFinished = ({ result }: JudgedTest) => !unfinished.includes(result.part);
  const first = byImportance(judged.filter(isFinished), report);
  const isNew = ({ all: [{ failure }] }: Occurrences) =>
    failure.verdict === 'todo' || !first.some(({ all }) => all[0].failure.id === failure.id);
  const others = judged.filter((test) => !isFinished(test));
  return [...first, ...byImportance(others, report).filter(isNew)];
}

export function byImportance(
  judged: readonly JudgedTest[],
  { parts, unstarted }: Pick<GradeReport, 'parts' | 'unstarted'>,
): Occurrences[] {
  const hasTodo = (part: string) =>
    judged.some(({ result, failures }) => result.part === part && failures.some(({ verdict }) => verdict === 'todo'));
  const found = judged
    .flatMap(({ result, failures }) => failures.map((failure) => ({ test: result, failure })))
    .filter(
      ({ test, failure }) => failure.verdict === 'todo' || !(unstarted.includes(test.part) && hasTodo(test.part)),
    );
  const all = found.map((it) => ({ ...it, rank: rankOf(it, found) }));
  const waits = parts.map(({ id, bonus }) => bonus || hasTodo(id));
  const partIndexOf = ({ test }: Occurrence) => parts.findIndex(({ id }) => id === test.part);
  const stageOf = (it: Occurrence) => waits.slice(0, partIndexOf(it) + 1).filter(Boolean).length;
  const flag = (value: boolean | undefined) => Number(value ?? false);
  const simplest = simplestFailing(
    judged,
    found.toSorted((a, b) => partIndexOf(a) - partIndexOf(b)),
  );
  const isSimplest = (it: Occurrence) => it.test === simplest?.test && isBasic(it, simplest.isFirst, found);
  const bySimplicity = (a: Occurrence, b: Occurrence) => flag(isSimplest(b)) - flag(isSimplest(a));
  const ordered = all.toSorted(
    (a, b) =>
      stageOf(a) - stageOf(b) ||
      bySimplicity(a, b) ||
      a.rank.severity - b.rank.severity ||
      flag(a.rank.isConsequence) - flag(b.rank.isConsequence) ||
      flag(a.failure.isGuarantee) - flag(b.failure.isGuarantee) ||
      partIndexOf(a) - partIndexOf(b) ||
      (a.failure.verdict === 'todo' ? 0 : a.failure.length - b.failure.length), // Todos keep the order of the tests
  );
  const groups = new Map<string, [Occurrence, ...Occurrence[]]>();
  for (const it of ordered) {
    // Each part has its own next step, even if it is the same line.
    const key = it.failure.verdict === 'todo' ? `${it.test.part} ${it.failure.id}` : it.failure.id;
    groups.set(key, [...(groups.get(key) ?? []), it]);
  }
  return [...groups.values()].map((group) => ({
    part: group.reduce((a, b) => (partIndexOf(b) < partIndexOf(a) ? b : a)).test.part,
    all: group.sort((a, b) => stageOf(a) - stageOf(b) || bySimplicity(a, b) || byClarity(a.failure, b.failure)),
  }));
}

/**
 * The simplest test of the earliest part with a mistake, if it fails: the part's first test, or else its first scenario
 * without faults. A program that fails there has a basic mistake, and whatever it does in harder tests only distracts
 * from that. `found`: in the order of the parts.
 */
function simplestFailing(judged: readonly JudgedTest[], found: readonly Occurrence[]) {
  const mistakes = found.filter(({ failure }) => failure.verdict !== 'todo');
  const tests = judged.map(({ result }) => result).filter(({ part }) => part === mistakes[0]?.test.part);
  const written = tests.filter(({ kind }) => kind === 'scenario' || kind === 'property-test');
  const faultFree = written.find(({ kind, intensity }) => kind === 'scenario' && intensity.faults === 0);
  const test = [written[0], faultFree].find((it) => mistakes.some((mistake) => mistake.test === it));
  return test && { test, isFirst: test === written[0] };
}

/**
 * Whether this failure of the simplest test should come before those of the others. A cost or a convention never comes
 * before something more serious. A hang does not come before a broken step, nor before a wrong result in a hand-written
 * test of its part, unless the hang is in the part's first test (`isFirst`). An exception that needs a liberty says
 * less than the rule that the same liberty breaks in another test.
 */
function isBasic({ test, failure }: Occurrence, isFirst: boolean, all: readonly Occurrence[]): boolean {
  if (failure.verdict === 'todo' || failure.excused?.verdict === 'threw') return false;
  if (failure.severity < severityOf('liveness')) return true;
  const worse = all.filter((it) => it.failure.verdict !== 'todo' && it.failure.severity < failure.severity);
  if (failure.severity > severityOf('result')) return worse.length === 0;
  return !worse.some(
    (it) => isBrokenStep(it) || (!isFirst && it.test.part === test.part && it.test.kind === 'scenario'),
  );
}

/** Whether a short, hand-written test shows that the program gets a step of the protocol wrong, in an unsafe way. */
const isBrokenStep = ({ test, failure }: Occurrence): boolean =>
  test.kind === 'scenario' &&
  failure.verdict === 'violated' &&
  failure.severity === severityOf('safety') &&
  !failure.isGuarantee &&
  !failure.isConsequence &&
  failure.length <= EVENTS_AIM;

/**
 * An exception is often thrown by code that is right, about a state that is wrong. So a broken step comes first.
 *
 * Hundreds of events in which something fails to happen say little about why. If no test shows the liveness violation
 * in a short run, and the runs that were kept all break the same convention first, that is probably the cause.
 */
function rankOf(
  { failure: own }: Occurrence,
  all: readonly Occurrence[],
): Pick<TestFailure, 'severity' | 'isConsequence'> {
  if (own.verdict === 'threw' && (own.follows !== undefined || all.some(isBrokenStep)))
    return { severity: severityOf('safety'), isConsequence: true };
  if (own.severity !== severityOf('liveness')) return own;
  const same = all.filter(({ failure }) => failure.id === own.id).map(({ failure }) => failure);
  if (same.some(({ length }) => length <= EVENTS_SHRINKABLE)) return own;
  const hasCause = own.follows?.some((id) => same.every(({ follows }) => follows?.includes(id)));
  return hasCause ? { severity: severityOf('convention'), isConsequence: true } : own;
}

/** The verdicts for a node that does nothing: it reaches a Todo, never answers, or never gets to be tested. */
const idleVerdicts: readonly Verdict[] = ['todo', 'violated', 'not-established'];

/**
 * The parts that score on no rule, fail only as an idle node does, and reach a Todo. A bonus part needs no Todo,
 * because nobody has to start it, unless it is among the parts whose own files have been `edited`. If a part or a test
 * was asked for by name, every failure counts as an attempt.
 */
export function unstartedParts(
  { parts, tests, asked }: Pick<GradeReport, 'parts' | 'tests' | 'asked'>,
  edited: readonly string[] = [],
): string[] {
  const isNamed = asked.part !== null || asked.test !== null;
  return parts.flatMap(({ id, properties, bonus }) => {
    const run = tests
      .filter(({ part, why }) => part === id && why !== 'quick' && why !== 'skipped')
      // A sweep has no goals, so a node that does nothing may pass it.
      .filter(({ kind, verdict }) => !(kind === 'sweep' && verdict === 'passed'));
    const hasTodo = run.some(({ verdict }) => verdict === 'todo');
    const isIdle = run.every(({ verdict }) => (isNamed ? verdict === 'todo' : idleVerdicts.includes(verdict)));
    const isUntouchedBonus = bonus && !isNamed && !edited.includes(id) && !run.some(({ why }) => isCutOff(why));
    const isSilent = isIdle && (hasTodo || isUntouchedBonus);
    return isSilent && properties.every(({ points }) => points === 0) ? [id] : [];
  });
}
