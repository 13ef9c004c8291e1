/**
 * The rules that a test judges, and the part that each belongs to. This is a separate file so that the judge's thread
 * can import it without the code that reads the disk.
 */
import type { Manifest } from './manifest.ts';
import type { Rule, Test } from './suite.ts';

/** The properties of a test, and the rule that the test itself checks. */
export function rulesOf(test: Test): readonly Rule[] {
  switch (test.kind) {
    case 'storm':
    case 'model-check':
      return test.properties;
    case 'scenario':
      return [test.ownRule, ...test.properties];
    case 'property-test':
      return [test.ownRule];
    case 'statistical-test': {
      const own = test.metrics.flatMap(({ held }) => (held === undefined ? [] : [held.rule]));
      return own.filter((rule, place) => own.findIndex(({ id }) => id === rule.id) === place);
    }
    default:
      return test satisfies never;
  }
}

/** Whether the test can show that a program obeys this rule. */
export const establishes = (test: Test, ruleId: string): boolean =>
  rulesOf(test).some(({ id, isUnscored }) => id === ruleId && !isUnscored);

/**
 * The part that a test's rule counts towards: the test's own, or else the first part that has points for the rule.
 * A test of the whole program therefore also checks the rules of earlier parts, but for those only a violation counts.
 */
export function partOf(ruleId: string, test: Pick<Test, 'part'>, { parts }: Pick<Manifest, 'parts'>): string {
  const having = parts.filter(({ points }) => points[ruleId] !== undefined).map(({ id }) => id);
  return having.includes(test.part) ? test.part : (having[0] ?? test.part);
}
