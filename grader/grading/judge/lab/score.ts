/**
 * Turns verdicts into points. A rule earns all of its points or none. Every test of its part that can judge it must say
 * "passed", and no other test may find a violation of it.
 */
import type { Manifest } from '../../course/manifest.ts';
import { establishes, partOf, rulesOf } from '../../course/rules-of.ts';
import type { Rule, Test } from '../../course/suite.ts';
import type { GradeReport, TestResult } from '../report.ts';
import { notRun, type RuleVerdict, worstOf } from '../verdict.ts';

/**
 * The result of one test, and its verdict on each rule that it judges, by id. It contains only data, because it is sent
 * between threads.
 */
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

/** `own`: the tests of the rule's part that judge it. `elsewhere`: other tests in which it was violated. */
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
  const violatedIn = elsewhere.map(({ result }) => result.id);
  const judges = own.filter((test) => !leavesToOthers(test, id, verdictOn(test.id))).map((test) => test.id);
  const all = own.map((test) => test.id);
  // Ties go to the first, and what a test observed is more informative than another test not having run.
  const found = [...(judges.length === 0 ? all : judges), ...violatedIn]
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
    tests: [...all, ...violatedIn],
  };
}

/**
 * Whether the test could not tell if the program obeys the rule, for a reason that does not count against the program.
 */
function leavesToOthers(test: Test, rule: string, { why }: RuleVerdict): boolean {
  switch (why) {
    case 'other-rule-violated':
    case 'quick':
    case 'bound': // having more states than a model check can visit is not a mistake
      return true;
    case 'script-unfinished': // a scenario exists to test its own rule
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
