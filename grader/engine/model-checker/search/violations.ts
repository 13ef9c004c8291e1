/**
 * The first counterexample that a search finds for each property, and the properties that it leaves undecided.
 *
 * Most properties are judged at every step. Those that need a whole run are judged where a schedule ends, and each one
 * ends in one of three ways: it comes to rest, it is cut off, or it stays on a fair cycle. An unfair cycle needs no
 * verdict, because every prefix of it continues to one of those three.
 */
import type { AnyProperty } from '../../checkers/property.ts';
import { needsWholeRun } from '../../checkers/when-judged.ts';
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

const CUT_OFF = 'This rule is judged at the end of a run, but the search had to cut some schedules short.';
const NEVER_AT_REST = 'This rule is judged at the end of a run, but some schedules never come to rest.';

export class Violations {
  readonly all: FoundViolation[] = [];
  /** The properties that could not be judged on some schedule, each with the first reason. */
  readonly undecided = new Map<AnyProperty, string>();
  /** Whether some fair schedule continues forever. Known only if cycles are judged. */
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
  /** The states of the observers that `atCutOff` has judged. */
  private readonly cutOff = new Set<number>();

  constructor(observers: Observers, ancestry: Ancestry, decided: number) {
    this.observers = observers;
    this.ancestry = ancestry;
    this.decided = decided;
    const bitsOf = (wanted: (property: AnyProperty) => boolean) =>
      observers.properties.reduce((bits, property, place) => (wanted(property) ? bits | (1 << place) : bits), 0);
    this.sometimes = bitsOf(({ kind }) => kind === 'sometimes');
    this.everything = observers.properties.length === 0 ? -1 : bitsOf(() => true);
    const { properties } = observers;
    const places = properties.flatMap((property, place) => (needsWholeRun(property) ? [place] : []));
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
      else if (found !== undefined) this.leaveUndecided(place, found.because);
    }
  }

  /** A path is not followed beyond this state of the observers, although more could happen. */
  atCutOff(observers: number): void {
    if (this.judgedAtRest.length === 0 || this.cutOff.has(observers)) return;
    this.cutOff.add(observers);
    for (const place of this.judgedAtRest) if (!this.wouldHold(observers, place)) this.leaveUndecided(place, CUT_OFF);
  }

  /** Judges the fair schedules that never end. */
  onCycles(graph: StepGraph): void {
    const observersIn = (state: number) => graph.observers.data[state] as number; // a known state
    const cycling = new Set(graph.fair(() => true).flatMap((states) => states.map(observersIn)));
    this.lasts = cycling.size > 0;
    for (const place of this.judgedAtRest) {
      if ((this.bits & (1 << place)) !== 0) continue;
      const unmet = new Set([...cycling].filter((observers) => !this.wouldHold(observers, place)));
      if (unmet.size === 0) continue;
      // An `eventually` property is violated if a fair schedule never reaches its goal. A schedule that keeps reaching
      // the goal and losing it again proves nothing either way: new requests may keep arriving, or old values may.
      const isEventually = this.observers.properties[place]?.kind === 'eventually';
      const [states] = isEventually ? graph.fair((state) => unmet.has(observersIn(state))) : [];
      if (states === undefined) {
        this.leaveUndecided(place, NEVER_AT_REST);
        continue;
      }
      const first = least(states);
      const missing = this.observers.atRest(observersIn(first), place);
      if (typeof missing === 'string') this.add(place, missing, first, [], graph.cycle(states));
    }
  }

  /** Whether the property would hold if a run ended here. If not, that is no violation yet: the run could continue. */
  private wouldHold(observers: number, place: number): boolean {
    return !this.observers.isDropped(observers, place) && this.observers.atRest(observers, place) === undefined;
  }

  private leaveUndecided(place: number, because: string): void {
    const property = this.observers.properties[place] as AnyProperty; // an index of `properties`
    if (!this.undecided.has(property)) this.undecided.set(property, because);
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
