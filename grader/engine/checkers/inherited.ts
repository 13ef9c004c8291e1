/**
 * A program that is extended must still obey its earlier rules. Together they count as one rule, and the report names
 * the one that was violated.
 */
import type { Ref } from '../trace/events.ts';
import { Folds, type Violated } from './folds.ts';
import { type AnyProperty, type FactKind, type Facts, type Property, type Rule, Violation } from './property.ts';

export interface Inheritance extends Rule {
  /** Where the rules were introduced: "lab 05". */
  readonly from: string;
  /** The folder in lectures/ that explains them. */
  readonly notes: string;
  readonly properties: readonly AnyProperty[];
  /** A run must reach the goal of this property, which covers the new work: the old program alone earns nothing. */
  readonly goalOf: AnyProperty;
}

interface State {
  readonly earlier: Folds;
  /** Null once the goal is reached. */
  goal: Folds | null;
  last: Ref;
}

/** For storms and scenarios: a model check cannot serialise its state. */
export function inherited({ from, notes, properties, goalOf, ...own }: Inheritance): Property<State> {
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
