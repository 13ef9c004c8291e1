/**
 * A program that is extended must still obey its earlier rules. Those of one class count as one rule, and the report
 * names the one that was violated.
 */
import type { Ref } from '../trace/events.ts';
import { Folds, type Violated } from './folds.ts';
import { type AnyProperty, type FactKind, type Facts, type Property, type Rule, Violation } from './property.ts';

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
    // The lab that introduced each step has shown which guarantee it protects.
    safety: { ...kept('safety', 'safety rules'), class: 'safety', isGuarantee: true },
    liveness: { ...kept('liveness', 'liveness rules'), class: 'liveness' },
    conventions: { ...kept('conventions', 'conventions'), class: 'convention' },
  };
}

export interface Inheritance {
  readonly kept: KeptRules;
  /** Where the rules were introduced: "lab 05". */
  readonly from: string;
  /** The folder in lectures/ that explains them. */
  readonly notes: string;
  readonly properties: readonly AnyProperty[];
  /** A run must reach the goal of this property, which covers the new work: the old program alone earns nothing. */
  readonly goalOf: AnyProperty;
}

const groupOf = (rule: Rule): keyof KeptRules =>
  rule.class === 'safety' || rule.class === 'liveness' ? rule.class : 'conventions';

/**
 * Up to three properties, so that a harmless violation neither hides a serious one nor counts as one. For storms and
 * scenarios: a model check cannot serialise their state.
 */
export const inherited = (inheritance: Inheritance): AnyProperty[] =>
  Object.entries(inheritance.kept).flatMap(([group, own]) => {
    const properties = inheritance.properties.filter((it) => groupOf(it) === group);
    return properties.length === 0 ? [] : [combined(own, { ...inheritance, properties })];
  });

interface State {
  readonly earlier: Folds;
  /** Null once the goal is reached. */
  goal: Folds | null;
  last: Ref;
}

function combined(own: Rule, { from, notes, properties, goalOf }: Inheritance): Property<State> {
  const named = ({ property: rule, violation: { because, first, second, drawing } }: Violated) =>
    new Violation(`${because} This is ${rule.id} from ${from}.`, first, second, drawing, { rule, notes });
  const step = (kind: FactKind) => (state: State, fact: Facts[FactKind]) => {
    state.last = fact.ref;
    if (state.goal !== null) {
      state.goal.fact(kind, fact);
      if (state.goal.reached(goalOf)) state.goal = null;
    }
    const violated = state.earlier.fact(kind, fact) ? state.earlier.violated[0] : undefined;
    return violated === undefined ? state : named(violated);
  };
  const goals = [goalOf];
  const kinds = [...properties, goalOf].flatMap(({ on }) => Object.keys(on) as FactKind[]); // the keys of a fold
  return {
    ...own,
    kind: 'always',
    initial: (context) => ({
      earlier: new Folds(properties, context),
      goal: new Folds(goals, context, true),
      last: 0,
    }),
    on: Object.fromEntries(kinds.map((kind) => [kind, step(kind)])),
    goal: 'goal' in goalOf ? goalOf.goal : goalOf.rule,
    exercised: ({ goal }) => goal?.reached(goalOf) ?? true,
    atEnd({ earlier, last }) {
      const { violated, ranOut } = earlier.atEnd(last);
      if (violated[0] !== undefined) return named(violated[0]);
      const [because] = ranOut.values();
      return because === undefined ? undefined : { kind: 'ran-out', because };
    },
  };
}
