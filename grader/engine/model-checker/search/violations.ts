/** The first counterexample that a search finds for each property. */
import type { AnyProperty } from '../../checkers/property.ts';
import type { FoldViolation } from '../states/numbered-fold.ts';
import type { Observers } from '../states/observers.ts';
import type { Ancestry, Path } from './ancestry.ts';
import { least, type StepGraph } from './cycles.ts';

export interface FoundViolation {
  readonly property: AnyProperty;
  readonly because: string;
  readonly path: Path;
  /** Violated because nothing more happens, not by a step. */
  readonly isAtRest: boolean;
  /** Violated because these steps repeat forever after the path: their indexes. Otherwise empty. */
  readonly cycle: readonly number[];
}

export class Violations {
  readonly all: FoundViolation[] = [];
  /** Why a property could not be judged at rest. */
  unjudged: string | undefined;
  /** Whether some fair schedule continues forever. Known only if cycles are judged, and no state is at rest. */
  lasts = false;
  /** Bits of the properties in `all`. */
  bits = 0;
  private readonly observers: Observers;
  private readonly ancestry: Ancestry;
  /** Bits of the properties that earlier searches decided, of the `sometimes` properties, and of all. */
  private readonly decided: number;
  private readonly sometimes: number;
  private readonly everything: number;
  /** Indexes of the properties that are judged where nothing more can happen. */
  private readonly judgedAtRest: readonly number[];

  constructor(observers: Observers, ancestry: Ancestry, decided: number) {
    this.observers = observers;
    this.ancestry = ancestry;
    this.decided = decided;
    const bitsOf = (wanted: (property: AnyProperty) => boolean) =>
      observers.properties.reduce((bits, property, place) => (wanted(property) ? bits | (1 << place) : bits), 0);
    this.sometimes = bitsOf(({ kind }) => kind === 'sometimes');
    this.everything = observers.properties.length === 0 ? -1 : bitsOf(() => true);
    const { properties } = observers;
    const places = properties.flatMap((property, place) =>
      property.kind === 'eventually' || 'atEnd' in property ? [place] : [],
    );
    // `eventually` properties come last, as at the end of a run.
    const isLast = (place: number) => Number(properties[place]?.kind === 'eventually');
    this.judgedAtRest = places.sort((a, b) => isLast(a) - isLast(b));
  }

  /** Whether more states would add nothing. `reached`: bits of the properties that were exercised or reached. */
  isDecided(reached: number): boolean {
    return (this.decided | this.bits | (reached & this.sometimes)) === this.everything;
  }

  /** The step at index `place` out of state `ordinal` violated these properties. */
  byStep(violations: readonly FoldViolation[], ordinal: number, place: number): void {
    for (const { property, because } of violations)
      this.add(this.observers.properties.indexOf(property), because, ordinal, [place]);
  }

  /** Judges state `ordinal`, in which nothing more can happen. */
  atRest(observers: number, ordinal: number): void {
    for (const place of this.judgedAtRest) {
      if ((this.bits & (1 << place)) !== 0) continue;
      const found = this.observers.atRest(observers, place);
      if (typeof found === 'string') this.add(place, found, ordinal, []);
      else this.unjudged ??= found?.because;
    }
  }

  /** Judges infinite schedules: an `eventually` property is violated if a fair one never reaches its goal. */
  onCycles(graph: StepGraph, someRest: boolean): void {
    this.lasts = !someRest && graph.fair(() => true) !== undefined;
    for (const place of this.judgedAtRest) {
      if (this.observers.properties[place]?.kind !== 'eventually' || (this.bits & (1 << place)) !== 0) continue;
      const missing = new Map<number, string | undefined>();
      const missingIn = (state: number): string | undefined => {
        const observers = graph.observers.data[state] as number; // a known state
        if (!missing.has(observers)) {
          const found = this.observers.atRest(observers, place);
          missing.set(observers, typeof found === 'string' ? found : undefined);
        }
        return missing.get(observers);
      };
      const states = graph.fair((state) => missingIn(state) !== undefined);
      if (states === undefined) continue;
      const first = least(states);
      this.add(place, missingIn(first) as string, first, [], graph.cycle(states)); // the goal is unmet in all of them
    }
  }

  private add(
    place: number,
    because: string,
    ordinal: number,
    more: readonly number[],
    cycle: readonly number[] = [],
  ): void {
    if ((this.bits & (1 << place)) !== 0) return;
    this.bits |= 1 << place;
    const property = this.observers.properties[place] as AnyProperty; // an index of `properties`
    const isAtRest = more.length + cycle.length === 0;
    this.all.push({ property, because, path: this.ancestry.pathTo(ordinal, more), isAtRest, cycle });
  }
}
