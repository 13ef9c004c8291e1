/**
 * Runs all the properties of a test over one run, passing each fact to the properties that watch its kind. A violated
 * property stops watching. The others continue, so that one mistake fails only one rule.
 */
import type { Ref } from '../trace/events.ts';
import type { FactKind, Facts } from '../trace/facts.ts';
import { type AnyProperty, type PropertyContext, Violation } from './property.ts';

// biome-ignore lint/suspicious/noExplicitAny: a step takes facts of its own kind and the state of its own property; `watchers` keeps them together
type Step = (state: any, fact: any) => any;

/** What the end of a run shows. */
export interface AtEnd {
  readonly violated: readonly Violated[];
  /** The properties that hit a bound, each with its explanation. */
  readonly ranOut: ReadonlyMap<AnyProperty, string>;
}

export interface Violated {
  readonly property: AnyProperty;
  readonly violation: Violation;
  /**
   * The fact at which it was found, which may be later than the facts it names; at the end of a run, the last event.
   */
  readonly found: Ref;
}

/** For each kind of fact: the properties that watch it, by their index in the list. */
type Watchers = { readonly [K in FactKind]: readonly { readonly place: number; readonly step: Step }[] };

const byKind = <T>(of: (kind: FactKind) => T) =>
  Object.fromEntries(kinds.map((kind) => [kind, of(kind)])) as { readonly [K in FactKind]: T };

/** All runs of a test have the same list of properties, so they share its tables. */
const tables = new WeakMap<readonly AnyProperty[], { readonly watchers: Watchers; readonly wants: Folds['wants'] }>();

function tablesOf(properties: readonly AnyProperty[]) {
  let found = tables.get(properties);
  if (found === undefined) {
    const watchers = byKind((kind) =>
      properties.flatMap(({ on }, place) => (on[kind] === undefined ? [] : [{ place, step: on[kind] as Step }])),
    );
    found = { watchers, wants: byKind((kind) => watchers[kind].length > 0) };
    tables.set(properties, found);
  }
  return found;
}

export class Folds {
  readonly wants: { readonly [K in FactKind]: boolean };
  /** In the order in which they were found. */
  readonly violated: Violated[] = [];
  private readonly properties: readonly AnyProperty[];
  private readonly states: unknown[];
  private watchers: Watchers;
  private readonly toTheEnd: boolean;

  /** `toTheEnd`: the run continues after a violation. Default: it ends at the first violation. */
  constructor(properties: readonly AnyProperty[], context: PropertyContext, toTheEnd = false) {
    this.properties = properties;
    this.toTheEnd = toTheEnd;
    this.states = properties.map((property) => property.initial(context));
    ({ watchers: this.watchers, wants: this.wants } = tablesOf(properties));
  }

  /** True when the run may end here. */
  fact<K extends FactKind>(kind: K, fact: Facts[K]): boolean {
    const { states } = this;
    const watchers = this.watchers[kind];
    for (let i = 0; i < watchers.length; i++) {
      const { place, step } = watchers[i] as Watchers[K][number]; // i < length
      const state = states[place];
      const next = step(state, fact);
      if (next === state) continue; // the usual case, and much cheaper than `instanceof`
      if (!(next instanceof Violation)) states[place] = next;
      else if (this.recordViolation(place, next, fact.ref)) return true;
    }
    return false;
  }

  private recordViolation(place: number, violation: Violation, found: Ref): boolean {
    this.violated.push({ property: this.properties[place] as AnyProperty, violation, found });
    if (!this.toTheEnd) return true;
    this.watchers = byKind((kind) => this.watchers[kind].filter((it) => it.place !== place));
    return false;
  }

  /**
   * Whether this run exercised the property (`always`, `atMost`: its goal; `sometimes`: the thing itself).
   */
  reached(property: AnyProperty): boolean {
    const state = this.states[this.properties.indexOf(property)];
    if (property.kind === 'eventually') return true;
    return property.kind === 'sometimes' ? property.reached(state) : property.exercised(state);
  }

  /** Judges the end of a run for the properties that have not been violated. `last`: the run's last event. */
  atEnd(last: Ref): AtEnd {
    const violated: Violated[] = [];
    const ranOut = new Map<AnyProperty, string>();
    const open = [...this.properties.entries()].filter(([, property]) => !this.isViolated(property));
    for (const [place, property] of open) {
      if (property.kind !== 'always' && property.kind !== 'atMost') continue;
      const found = property.atEnd?.(this.states[place]);
      if (found instanceof Violation) violated.push({ property, violation: found, found: last });
      else if (found !== undefined) ranOut.set(property, found.because);
    }
    for (const [place, property] of open) {
      if (property.kind !== 'eventually') continue;
      const state = this.states[place];
      const because = property.missing(state);
      if (because === undefined) continue;
      const shown = property.shownBy?.(state) ?? last;
      violated.push({ property, violation: new Violation(because, shown, shown), found: last });
    }
    return { violated, ranOut };
  }

  private isViolated(property: AnyProperty): boolean {
    return this.violated.some((it) => it.property === property);
  }

  stateAt(place: number): unknown {
    return this.states[place];
  }
}

/** A record, so that a new kind of fact does not compile until it is listed here. */
const kindsWatched: { readonly [K in FactKind]: true } = {
  request: true,
  send: true,
  deliver: true,
  output: true,
  write: true,
  put: true,
  disk: true,
  status: true,
  handled: true,
  observe: true,
  crash: true,
  resume: true,
  boot: true,
  healed: true,
};
const kinds = Object.keys(kindsWatched) as readonly FactKind[];
