/**
 * A program that is extended must still obey its earlier rules. Those of one class count as one rule, and the report
 * names the one that was violated.
 */

import { Violation } from '../trace/violation.ts';
import { type AnyProperty, type Inherited, property, type Rule } from './property.ts';

/** One rule for the earlier safety rules, one for the liveness rules, and one for all the others. */
export type KeptRules = { readonly [group in 'safety' | 'liveness' | 'conventions']: Rule };

/** `keptRules('election', 'lab 05', …)` makes `election-safety-kept`, `election-liveness-kept` and so on. */
export function keptRules(prefix: string, from: string, about: Pick<Rule, 'source' | 'cause' | 'lecture'>): KeptRules {
  const kept = (group: keyof KeptRules, what: string) => ({
    ...about,
    id: `${prefix}-${group}-kept`,
    rule: `The ${what} of ${from} still hold.`,
  });
  return {
    safety: { ...kept('safety', 'safety rules'), class: 'safety' },
    liveness: { ...kept('liveness', 'liveness rules'), class: 'liveness' },
    conventions: { ...kept('conventions', 'conventions'), class: 'convention' },
  };
}

export interface Inheritance extends Inherited {
  readonly kept: KeptRules;
  /** A run must reach the goal of this property, which covers the new work: the old program alone earns nothing. */
  readonly goalOf: AnyProperty;
}

/** The groups that are judged separately: which rules belong to each, and the rule that stands for them. */
function groupsOf({ safety, liveness, conventions }: KeptRules): { has: (rule: Rule) => boolean; own: Rule }[] {
  const isStep = (rule: Rule) => rule.class === 'safety' && !rule.isGuarantee;
  return [
    { has: (rule) => isStep(rule) && !rule.capsOnlyWithHarm, own: safety },
    { has: (rule) => isStep(rule) && rule.capsOnlyWithHarm === true, own: { ...safety, capsOnlyWithHarm: true } },
    { has: (rule) => rule.class === 'safety' && !isStep(rule), own: { ...safety, isGuarantee: true } },
    { has: (rule) => rule.class === 'liveness', own: liveness },
    { has: (rule) => rule.class !== 'safety' && rule.class !== 'liveness', own: conventions },
  ];
}

/**
 * One property for each group that has rules, so that a harmless violation neither hides a serious one nor counts as
 * one. For storms and scenarios: a model check rejects them.
 */
export const inherited = ({ kept, ...inheritance }: Inheritance): AnyProperty[] =>
  groupsOf(kept).flatMap(({ has, own }) => {
    const properties = inheritance.properties.filter(has);
    return properties.length === 0 ? [] : [combined(own, { ...inheritance, properties })];
  });

interface State {
  goal: unknown;
  isOver: boolean;
}

function goalPredicate(rule: AnyProperty): (state: unknown) => boolean {
  if ('exercised' in rule) return rule.exercised;
  return 'reached' in rule ? rule.reached : () => true;
}

/** The property's own fold only follows the goal, until it is reached or its rule is violated. */
function combined(own: Rule, { goalOf, ...inherits }: Omit<Inheritance, 'kept'>): AnyProperty {
  const isReached = goalPredicate(goalOf);
  const following = (step: (state: unknown, fact: never) => unknown) => (state: State, fact: unknown) => {
    if (state.isOver) return state;
    const next = step(state.goal, fact as never); // `on` pairs each step with its kind of fact
    if (!(next instanceof Violation)) state.goal = next;
    state.isOver = next instanceof Violation || isReached(next);
    return state;
  };
  return property<State>({
    ...own,
    inherits,
    kind: 'always',
    watches: goalOf.watches,
    initial: (context) => ({ goal: goalOf.initial(context), isOver: false }),
    on: Object.fromEntries(Object.entries(goalOf.on).map(([kind, step]) => [kind, following(step)])),
    goal: 'goal' in goalOf ? goalOf.goal : goalOf.rule,
    exercised: ({ goal }) => isReached(goal),
  });
}
