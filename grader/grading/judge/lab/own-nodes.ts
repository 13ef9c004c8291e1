/**
 * Our peers are more awkward than a program's own nodes, and not everything that they do is a named liberty. A program
 * that gets stuck only with them still works, so it loses no more for that than for its conventions.
 */
import { severityOf, type TestFailure } from '../kinds/test-failure.ts';
import type { PartResult, PropertyResult, TestResult } from '../report.ts';
import type { RuleVerdict } from '../verdict.ts';

/** The most points that costs, conventions and rules with `isOnlyWithOurPeers` take from a lab. */
export const MINOR_POINTS_MAX = 10;

export const isCostOrConvention = (rule: Pick<PropertyResult, 'class'> | undefined): boolean =>
  rule?.class === 'cost' || rule?.class === 'convention';

/** What this file needs of a `JudgedTest`. */
interface Judged {
  readonly result: TestResult;
  readonly ruleVerdicts: ReadonlyMap<string, RuleVerdict>;
  readonly failures: readonly TestFailure[];
}

const hasRun = ({ result: { verdict, why } }: Judged): boolean =>
  verdict !== 'rejected' && why !== 'skipped' && why !== 'not-run' && why !== 'waiting';

/**
 * The ids of the rules that the part's tests of these kinds establish among the program's own nodes. There are none
 * unless all of its tests have run, and none of their runs among those nodes is stuck, or worse. `tests`: the results
 * of the part's tests, with undefined for each that is missing.
 */
export function establishedAmongOwnNodes(
  tests: readonly (Judged | undefined)[],
  kinds: readonly TestResult['kind'][],
): string[] {
  const judged = tests.filter((it) => it !== undefined).filter(hasRun);
  const hasFailed = judged
    .flatMap(({ failures }) => failures)
    .some(({ severity, hasOurPeers }) => !hasOurPeers && severity <= severityOf('liveness'));
  if (hasFailed || judged.length < tests.length) return [];
  return judged
    .filter(({ result }) => kinds.includes(result.kind) && !result.hasOurPeers)
    .flatMap(({ ruleVerdicts }) => [...ruleVerdicts].flatMap(([id, { verdict }]) => (verdict === 'passed' ? id : [])));
}

/** What the last of these parts gets back, so that together they lose at most `MINOR_POINTS_MAX` for such rules. */
export function refundOf(parts: readonly Pick<PartResult, 'properties' | 'charges' | 'refund'>[]): number {
  const violated = parts
    .flatMap(({ properties, charges }) => [...properties, ...charges])
    .filter(({ verdict }) => verdict === 'violated');
  const worthOf = (rules: readonly PropertyResult[]) => rules.reduce((sum, { of }) => sum + of, 0);
  const forPeers = worthOf(violated.filter((it) => it.isOnlyWithOurPeers));
  const forConventions = worthOf(violated.filter(isCostOrConvention));
  // A teacher may have made conventions worth more than the limit, and then they cost that much.
  const excess = Math.max(0, Math.min(forPeers, forPeers + forConventions - MINOR_POINTS_MAX));
  return excess - parts.reduce((sum, { refund = 0 }) => sum + refund, 0);
}
