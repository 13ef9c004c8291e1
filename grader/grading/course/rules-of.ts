/**
 * The rules that a test judges, and the part that each belongs to. This is a separate file so that the judge's thread
 * can import it without the code that reads the disk.
 */

import { libertiesOf } from './liberties.ts';
import type { Manifest } from './manifest.ts';
import type { Rule, Test } from './suite.ts';

/** The properties of a test, the rule that the test itself checks, and the conventions of its liberties. */
export function rulesOf(test: Test): readonly Rule[] {
  let rules = statedRulesOf(test);
  for (const { convention } of libertiesOf(test))
    if (!rules.some(({ id }) => id === convention.id)) rules = [...rules, { ...convention, isUnscored: true }];
  return rules;
}

function statedRulesOf(test: Test): readonly Rule[] {
  switch (test.kind) {
    case 'storm':
    case 'sweep':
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
  statedRulesOf(test).some(({ id, isUnscored }) => id === ruleId && !isUnscored);

/**
 * The part that a test's rule counts towards: the test's own, or else the first part that lists the rule.
 * A test of the whole program therefore also checks the rules of earlier parts, but for those only a violation counts.
 */
export function partOf(ruleId: string, test: Pick<Test, 'part'>, { parts }: Pick<Manifest, 'parts'>): string {
  const having = parts.filter(({ points }) => points[ruleId] !== undefined).map(({ id }) => id);
  return having.includes(test.part) ? test.part : (having[0] ?? test.part);
}

/** Whether the rule has 0 points in every part that lists it. Violating it is reported, but fails no test. */
export function isRemark(ruleId: string, { parts }: Pick<Manifest, 'parts'>): boolean {
  const listed = parts.flatMap(({ points }) => points[ruleId] ?? []);
  return listed.length > 0 && listed.every((points) => points === 0);
}

/** The test without the properties that are remarks, so that a run ends only at a violation that counts. */
export function withoutRemarks<T extends Test>(test: T, manifest: Pick<Manifest, 'parts'>): T {
  if (!('properties' in test) || !test.properties.some(({ id }) => isRemark(id, manifest))) return test;
  return { ...test, properties: test.properties.filter(({ id }) => !isRemark(id, manifest)) };
}

/** The test with only one rule, or with none, so that no other violation ends a run first. */
export const withOnly = <T extends Test>(test: T, ruleId: string | null): T =>
  'properties' in test ? { ...test, properties: test.properties.filter(({ id }) => id === ruleId) } : test;

/** For a run that shows harm. A step may have the same id as the guarantee, and must not end the run first. */
export const withOnlyGuarantees = <T extends Test>(test: T): T =>
  'properties' in test ? { ...test, properties: test.properties.filter(({ isGuarantee }) => isGuarantee) } : test;

/** The ids of the parts that this part builds on, directly or indirectly, in the order of the manifest. */
export function basesOf(partId: string, { parts }: Pick<Manifest, 'parts'>): string[] {
  const place = parts.findIndex(({ id }) => id === partId);
  const earlier = parts.slice(0, place);
  const direct = parts[place]?.buildsOn ?? earlier.flatMap(({ id, bonus }) => (bonus ? [] : [id]));
  const all = new Set(direct.flatMap((id) => [id, ...basesOf(id, { parts })]));
  return earlier.map(({ id }) => id).filter((id) => all.has(id));
}
