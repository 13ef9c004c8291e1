/**
 * Turns verdicts into points: a rule earns all its points or none. Every test of its part that can judge it must say "passed"
 * for it, and no other test may see it broken.
 */
import type { Manifest } from '../../course/manifest.ts';
import { establishes, partOf, rulesOf } from '../../course/rules-of.ts';
import type { Rule, Test } from '../../course/suite.ts';
import type { GradeReport, TestResult } from '../report.ts';
import { notRun, type RuleVerdict, worstOf } from '../verdict.ts';

/** The result of one test, and its verdict on each rule that it judges, by id. Plain data: it goes between threads. */
export interface JudgedTest {
  readonly result: TestResult;
  readonly ruleVerdicts: ReadonlyMap<string, RuleVerdict>;
}

export type Parts = GradeReport['parts'];

export function scoreParts(
  manifest: Manifest,
  all: readonly Test[],
  judged: readonly JudgedTest[],
  part: string | undefined,
): Parts {
  return manifest.parts
    .filter(({ id }) => part === undefined || id === part)
    .map(({ id: partId, title, bonus = false, points }) => {
      const properties = Object.entries(points).map(([id, of]) => {
        const own = all.filter((test) => test.part === partId && establishes(test, id));
        const elsewhere = judged.filter(
          ({ result, ruleVerdicts }) =>
            ruleVerdicts.get(id)?.verdict === 'violated' &&
            !own.some((test) => test.id === result.id) &&
            partOf(id, result, manifest) === partId,
        );
        const rule = [...own, ...all].flatMap((test) => rulesOf(test)).find((it) => it.id === id);
        if (rule === undefined || own.length + elsewhere.length === 0)
          throw new Error(`No test of its part judges "${id}".`);
        return scoreProperty(rule, of, own, elsewhere, judged);
      });
      return {
        id: partId,
        title,
        bonus,
        points: properties.reduce((sum, property) => sum + property.points, 0),
        of: properties.reduce((sum, property) => sum + property.of, 0),
        properties,
      };
    });
}

/** `own`: the tests of the rule's part that judge it. `elsewhere`: other tests in which it broke. */
function scoreProperty(
  rule: Rule,
  of: number,
  own: readonly Test[],
  elsewhere: readonly JudgedTest[],
  judged: readonly JudgedTest[],
): Parts[number]['properties'][number] {
  const { id } = rule;
  const verdictOn = (test: string): RuleVerdict =>
    judged.find(({ result }) => result.id === test)?.ruleVerdicts.get(id) ?? notRun(test);
  const brokenIn = elsewhere.map(({ result }) => result.id);
  const judges = own.filter((test) => !leavesToOthers(test, id, verdictOn(test.id))).map((test) => test.id);
  const all = own.map((test) => test.id);
  // Of equals the first counts, and what a test saw says more than that another did not run.
  const found = [...(judges.length === 0 ? all : judges), ...brokenIn]
    .map(verdictOn)
    .sort((a, b) => Number(a.why === 'not-run') - Number(b.why === 'not-run'));
  const worst = worstOf(found);
  return {
    id,
    rule: rule.rule,
    source: rule.source,
    points: worst.verdict === 'passed' ? of : 0,
    of,
    ...worst,
    tests: [...all, ...brokenIn],
  };
}

/** The test could not see whether the program keeps the rule, and this says nothing against the program. */
function leavesToOthers(test: Test, rule: string, { why }: RuleVerdict): boolean {
  switch (why) {
    case 'other-rule-broken':
    case 'quick':
    case 'bound': // more states than an exploration can visit are no mistake
      return true;
    case 'script-unfinished': // a scenario is there for its own rule
      return test.kind !== 'scenario' || test.ownRule.id !== rule;
    default:
      return false;
  }
}

export function totals(parts: Parts): Pick<GradeReport, 'points' | 'of' | 'bonus' | 'bonusOf'> {
  const sum = (bonus: boolean, key: 'points' | 'of') =>
    parts.filter((part) => part.bonus === bonus).reduce((total, part) => total + part[key], 0);
  return { points: sum(false, 'points'), of: sum(false, 'of'), bonus: sum(true, 'points'), bonusOf: sum(true, 'of') };
}
