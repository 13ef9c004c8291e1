/**
 * Runs all properties of a test over one run: each fact goes to the properties that watch its kind. A property that broke
 * watches no more; the others go on, since one mistake costs one rule.
 */
import type { Ref } from '../trace/events.ts';
import type { FactKind, Facts } from '../trace/facts.ts';
import { type AnyProperty, type PropertyContext, Violation } from './property.ts';

// biome-ignore lint/suspicious/noExplicitAny: a step takes facts of its own kind and the state of its own property; `watching` keeps them together
type Step = (state: any, fact: any) => any;

/** What the end of a run shows. */
export interface AtEnd {
  readonly broken: readonly Broken[];
  /** The properties for which a bound ran out, and the sentence that says so. */
  readonly ranOut: ReadonlyMap<AnyProperty, string>;
}

export interface Broken {
  readonly property: AnyProperty;
  readonly violation: Violation;
  /** The fact at which it was found, which may be later than what it names; at the end of a run, the last event. */
  readonly found: Ref;
}

export class Folds {
  readonly wants: { readonly [K in FactKind]: boolean };
  /** In the order in which they broke. */
  readonly broken: Broken[] = [];
  private readonly properties: readonly AnyProperty[];
  private readonly states: unknown[];
  /** For each kind of fact: the places of the properties that watch it, and their steps. */
  private readonly watching: { readonly [K in FactKind]: { readonly places: number[]; readonly steps: Step[] } };
  private readonly toTheEnd: boolean;

  /** `toTheEnd`: the run goes on when a property breaks. Default: it ends at the first violation. */
  constructor(properties: readonly AnyProperty[], context: PropertyContext, toTheEnd = false) {
    this.properties = properties;
    this.toTheEnd = toTheEnd;
    this.states = properties.map((property) => property.initial(context));
    const watching = {} as { [K in FactKind]: { places: number[]; steps: Step[] } };
    const wants = {} as { [K in FactKind]: boolean };
    for (const kind of kinds) {
      watching[kind] = { places: [], steps: [] };
      properties.forEach((property, place) => {
        const step = property.on[kind] as Step | undefined;
        if (step === undefined) return;
        watching[kind].places.push(place);
        watching[kind].steps.push(step);
      });
      wants[kind] = watching[kind].places.length > 0;
    }
    this.watching = watching;
    this.wants = wants;
  }

  /** True when the run may end here. */
  fact<K extends FactKind>(kind: K, fact: Facts[K]): boolean {
    const { places, steps } = this.watching[kind];
    for (let i = 0; i < steps.length; i++) {
      const place = places[i] as number; // i < length
      const next = (steps[i] as Step)(this.states[place], fact); // i < length
      if (next instanceof Violation) {
        if (this.breaks(place, next, fact.ref)) return true;
        i--; // the next step has moved here
      } else this.states[place] = next;
    }
    return false;
  }

  private breaks(place: number, violation: Violation, found: Ref): boolean {
    this.broken.push({ property: this.properties[place] as AnyProperty, violation, found });
    if (!this.toTheEnd) return true;
    for (const kind of kinds) {
      const { places, steps } = this.watching[kind];
      const i = places.indexOf(place);
      if (i < 0) continue;
      places.splice(i, 1);
      steps.splice(i, 1);
    }
    return false;
  }

  /** Whether this run reached what the property is about (`always`, `atMost`: its goal; `sometimes`: the thing itself). */
  reached(property: AnyProperty): boolean {
    const state = this.states[this.properties.indexOf(property)];
    if (property.kind === 'eventually') return true;
    return property.kind === 'sometimes' ? property.reached(state) : property.exercised(state);
  }

  /** Judges the end of a run for the properties that have not broken. `last`: the run's last event. */
  atEnd(last: Ref): AtEnd {
    const broken: Broken[] = [];
    const ranOut = new Map<AnyProperty, string>();
    const open = [...this.properties.entries()].filter(([, property]) => !this.isBroken(property));
    for (const [place, property] of open) {
      if (property.kind !== 'always' && property.kind !== 'atMost') continue;
      const found = property.atEnd?.(this.states[place]);
      if (found instanceof Violation) broken.push({ property, violation: found, found: last });
      else if (found !== undefined) ranOut.set(property, found.because);
    }
    for (const [place, property] of open) {
      if (property.kind !== 'eventually') continue;
      const state = this.states[place];
      const because = property.missing(state);
      if (because === undefined) continue;
      const shown = property.shownBy?.(state) ?? last;
      broken.push({ property, violation: new Violation(because, shown, shown), found: last });
    }
    return { broken, ranOut };
  }

  private isBroken(property: AnyProperty): boolean {
    return this.broken.some((it) => it.property === property);
  }

  stateAt(place: number): unknown {
    return this.states[place];
  }
}

/** A record, so that a new kind of fact does not compile until it is here. */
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
