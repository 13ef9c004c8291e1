/**
 * The rules that a test judges, and the part that each belongs to. In a file of its own, because the judge's thread needs it
 * without the files that read the disk.
 */
import type { Manifest } from './manifest.ts';
import type { Rule, Test } from './suite.ts';

/** The properties of a test, and the rule that the test itself checks. */
export function rulesOf(test: Test): readonly Rule[] {
  switch (test.kind) {
    case 'storm':
    case 'exploration':
      return test.properties;
    case 'scenario':
      return [test.ownRule, ...test.properties];
    case 'law':
      return [test.ownRule];
    case 'measure': {
      const own = test.figures.flatMap(({ held }) => (held === undefined ? [] : [held.rule]));
      return own.filter((rule, place) => own.findIndex(({ id }) => id === rule.id) === place);
    }
    default:
      return test satisfies never;
  }
}

/** Whether the test can show that a program keeps this rule. */
export const establishes = (test: Test, ruleId: string): boolean =>
  rulesOf(test).some(({ id, isInPassing }) => id === ruleId && !isInPassing);

/**
 * The part whose points a rule of a test decides: the test's own, or else the first part that has points for the rule. So a
 * test about the whole also holds the rules of earlier parts; there only a violation counts.
 */
export function partOf(ruleId: string, test: Pick<Test, 'part'>, { parts }: Pick<Manifest, 'parts'>): string {
  const having = parts.filter(({ points }) => points[ruleId] !== undefined).map(({ id }) => id);
  return having.includes(test.part) ? test.part : (having[0] ?? test.part);
}
