/** A fold with numbered states. Each transition (a state plus a list of facts) is computed once. */
import { checkedState, guarded } from '../../base/results.ts';
import type { AnyProperty, Fold } from '../../checkers/property.ts';
import { Violation } from '../../trace/violation.ts';
import { canonical, NotJson, valueIn } from '../nodes/canonical.ts';
import type { Observation } from './observations.ts';
import { ABSENT, Interner, PairMap } from './tables.ts';

/** A step that violated a property. */
export interface FoldViolation {
  readonly property: AnyProperty;
  readonly because: string;
  /** Index of the fact that violated it, among the step's observations. */
  readonly at: number;
}

export class NumberedFold {
  readonly texts: string[] = [];
  /** The result of `flagsOf` for each state, indexed by state number. */
  readonly flags: number[] = [];
  readonly property: AnyProperty | undefined;
  private readonly numbers = new Interner();
  private readonly memo = new PairMap();
  /** Maps the number of a fact list to the number of the part that this fold sees. */
  private readonly views: number[] = [];
  private readonly viewNumbers = new Interner();
  // biome-ignore lint/suspicious/noExplicitAny: a fold takes the fact of its own kind and its own state
  private readonly on: { readonly [kind: string]: ((state: any, fact: any) => unknown) | undefined };
  private readonly watches: AnyProperty['watches'];
  /** How error messages refer to it. */
  readonly name: string;
  // biome-ignore lint/suspicious/noExplicitAny: as above
  private readonly flagsOf: (state: any) => number;

  /** `flagsOf` is called once for each state. */
  // biome-ignore lint/suspicious/noExplicitAny: its state is its own business
  constructor(fold: Fold<any>, property: AnyProperty | undefined, name: string, flagsOf: (state: any) => number) {
    this.on = fold.on;
    this.watches = fold.watches;
    this.property = property;
    this.name = name;
    this.flagsOf = flagsOf;
  }

  number(state: unknown): number {
    let text: string;
    try {
      text = canonical(state);
    } catch (error) {
      if (!(error instanceof NotJson)) throw error;
      throw new Error(
        `${this.name} has a state that cannot be explored: ${error.message}. A fold's state must be JSON data.`,
      );
    }
    return this.numbers.of(text, () => {
      this.texts.push(text);
      this.flags.push(guarded(this.name, 'its state', () => this.flagsOf(state)));
    });
  }

  /** The state after these observations, whose number is `facts`; or −2 − (index in `violations`). */
  step(state: number, facts: number, observations: readonly Observation[], violations: FoldViolation[]): number {
    const view = this.views[facts] ?? this.viewOf(facts, observations);
    const known = this.memo.get(state, view);
    if (known !== ABSENT) return known;
    const next = this.compute(state, observations, violations);
    this.memo.set(state, view, next);
    return next;
  }

  /**
   * Lists that differ only in facts of other kinds get the same number. The index of a fact matters, for
   * `FoldViolation.at`.
   */
  private viewOf(facts: number, observations: readonly Observation[]): number {
    const seen = observations.flatMap((it, at) => ('fact' in it && this.on[it.kind] !== undefined ? [at, it] : []));
    this.views[facts] = this.viewNumbers.of(JSON.stringify(seen));
    return this.views[facts];
  }

  private compute(state: number, observations: readonly Observation[], violations: FoldViolation[]): number {
    let value: unknown;
    let read = false;
    for (const [at, observation] of observations.entries()) {
      if (!('fact' in observation)) continue;
      const { kind, fact } = observation;
      const fold = this.on[kind];
      if (fold === undefined || this.watches?.(fact.node) === false) continue;
      if (!read) value = valueIn(this.texts[state] as string); // a known number
      read = true;
      const next = guarded(this.name, `the fact ${kind}`, () => checkedState(value, fold(value, fact)));
      if (next instanceof Violation && this.property !== undefined) {
        violations.push({ property: this.property, because: next.because, at });
        return -1 - violations.length;
      }
      value = next;
    }
    return read ? this.number(value) : state;
  }
}
