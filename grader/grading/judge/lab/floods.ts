/**
 * Keeps a full run from establishing the same endless run in test after test.
 *
 * At first, each test stops at its first flood (`kinds/message-budget.ts`). A test that had to do so is
 * then run again without the budget, and only that result counts. The exception is a program that is already capped for
 * an endless run of the same code. Its other floods are finished only if a rule is still open, or to decide the cap.
 * The rest count like endless runs: for the violations that they had when they were stopped.
 *
 * In a part that is capped for any reason, a sample of failing floods is enough. Elsewhere, that could hide a rare bug.
 */
import type { Manifest } from '../../course/manifest.ts';
import { basesOf, establishes } from '../../course/rules-of.ts';
import { filesOf, type Suite, type Test } from '../../course/suite.ts';
import { unjudged } from '../kinds/judge-test.ts';
import { onFloodOf } from '../kinds/message-budget.ts';
import type { PartResult } from '../report.ts';
import { notRunAfter } from '../verdict.ts';
import { visibilityOf, wantedTests } from './judge-tests.ts';
import type { LabJob } from './lab-job.ts';
import { chargedForEndless, hasEndlessRun, indexOfPart, type JudgedTest, runSameCode, scoreParts } from './score.ts';
import { withWaiting } from './stand-ins.ts';
import { STOPS_MAX } from './test-queue.ts';

/** `judged`: the wanted tests by id. Returns the same, with the results of `rerun` where they are needed. */
export function withFloodsFinished(
  judged: ReadonlyMap<string, JudgedTest>,
  job: LabJob,
  suite: Suite,
  rerun: (test: Test, onFlood: 'sample' | 'finish') => JudgedTest,
): ReadonlyMap<string, JudgedTest> {
  if (onFloodOf(job) !== 'postpone') return judged;
  const { manifest } = job;
  const tests = wantedTests(job, suite);
  const merged = new Map(judged);
  // The first part with an endless run pays for it. A scenario shows one soonest, because it has only one run.
  let postponed = tests
    .filter(({ id, step }) => step === undefined && judged.get(id)?.result.isFlooded)
    .sort(
      (a, b) =>
        indexOfPart(manifest, a.part) - indexOfPart(manifest, b.part) ||
        Number(b.kind === 'scenario') - Number(a.kind === 'scenario'),
    );
  while (postponed.length > 0) {
    const counted = withWaiting(merged, job, suite);
    const parts = scoreParts(manifest, tests, [...counted.values()]);
    const test = postponed.find(isNeededIn(counted, parts, tests, manifest));
    if (test === undefined) break;
    postponed = postponed.filter((it) => it !== test);
    const stops = tests.slice(0, tests.indexOf(test)).filter(({ id }) => merged.get(id)?.result.verdict === 'stopped');
    if (stops.length < STOPS_MAX) merged.set(test.id, rerun(test, isCapped(test.part, parts) ? 'sample' : 'finish'));
    else merged.set(test.id, unjudged({ test, visibility: visibilityOf(test, suite) }, notRunAfter(STOPS_MAX)));
  }
  return merged;
}

const isCapped = (part: string, parts: readonly PartResult[]): boolean =>
  parts.some(({ id, cap }) => id === part && cap !== null);

/** Returns a function that says whether the floods of a test must be finished, given the results so far. */
function isNeededIn(
  judged: ReadonlyMap<string, JudgedTest>,
  parts: readonly PartResult[],
  tests: readonly Test[],
  manifest: Manifest,
) {
  // A teacher can turn the cap off.
  const charged = chargedForEndless(manifest, tests, [...judged.values()]).filter(({ id }) => isCapped(id, parts));
  const verdictOn = (rule: string, test: string) => judged.get(test)?.ruleVerdicts.get(rule)?.verdict;
  return (test: Test): boolean => {
    const place = indexOfPart(manifest, test.part);
    const { bonus, duties = [] } = manifest.parts[place] ?? {};
    const code = { id: test.part, bases: basesOf(test.part, manifest), files: filesOf(test) };
    const payer = charged.find(
      (it) => (bonus || !it.bonus) && (it.isCostly || indexOfPart(manifest, it.id) <= place) && runSameCode(it, code),
    );
    if (payer === undefined) return true;

    const { properties = [] } = parts.find(({ id }) => id === test.part) ?? {};
    const rules = properties.filter(({ id, of }) => of > 0 && establishes(test, id));
    if (rules.some(({ verdict }) => verdict !== 'passed' && verdict !== 'violated')) return true;
    // If this test violates the rule too, the later part does not have to pay for it.
    const charges = parts.slice(parts.findIndex(({ id }) => id === test.part) + 1).flatMap((it) => it.charges);
    if (charges.some(({ id }) => establishes(test, id))) return true;

    // A flood is likely to violate a limit on costs, unless even an endless run has not. The part with that limit pays.
    const costs = rules.filter((rule) => rule.class === 'cost');
    const endless = [...judged.values()].filter((it) => it.result.part === test.part && hasEndlessRun(it));
    const isUntried = (rule: string) => !endless.some(({ ruleVerdicts }) => ruleVerdicts.has(rule));
    if (costs.some(({ id, verdict }) => verdict === 'passed' && isUntried(id))) return true;
    const mayPayInstead = !payer.isCostly || place < indexOfPart(manifest, payer.id);
    if (mayPayInstead && costs.some(({ id }) => verdictOn(id, test.id) === 'violated')) return true;

    return duties.some(
      ({ rule, scenarios }) => scenarios.includes(test.id) && !scenarios.some((id) => verdictOn(rule, id) === 'passed'),
    );
  };
}
