/**
 * The observers of the nodes: the workload, and the folds of properties and prunes. Their combined state has a number,
 * and each transition (a state plus a list of observations) is computed once.
 */
import type { Json } from '#contract';
import { guarded } from '../../base/results.ts';
import {
  type AnyProperty,
  contextOf,
  foundAtEnd,
  isReachedIn,
  missingIn,
  type RanOut,
} from '../../checkers/property.ts';
import { onEveryPrefix } from '../../checkers/when-judged.ts';
import type { ProtocolCodecs } from '../../simulator/effects.ts';
import type { FactKind } from '../../trace/facts.ts';
import { Violation } from '../../trace/violation.ts';
import type { WorldModel } from '../model.ts';
import { valueIn } from '../nodes/canonical.ts';
import type { Events } from './event-numbers.ts';
import { Hashes } from './hashes.ts';
import { type FoldViolation, NumberedFold } from './numbered-fold.ts';
import type { Observation } from './observations.ts';
import { ABSENT, Interner, IntList, PairMap, TupleInterner } from './tables.ts';
import { type WorkloadState, WorkloadStates } from './workload.ts';

/** Replaces a fold's state when the property was violated earlier on the path. */
const VIOLATED = -1;

/**
 * Flags above those of the 30 properties and prunes. `PRUNED`: the path ends, because of a prune or because no property
 * is left.
 */
const AFTER_VIOLATION = 1 << 30;
const PRUNED = 1 << 31;

/** A step that violates properties. */
export interface ViolatingStep {
  /** In the order in which they were violated. */
  readonly violations: readonly FoldViolation[];
  /** The observers' state after the step. */
  readonly after: number;
}

export class Observers {
  readonly hashes = new Hashes(2);
  private readonly violations: FoldViolation[] = [];
  /** Steps that violated properties, in the order in which the search found them. */
  private readonly violating: ViolatingStep[] = [];
  /** The kinds of facts that some observer uses. */
  readonly wants: ReadonlySet<FactKind>;
  readonly properties: readonly AnyProperty[];
  /** The properties that could not decide some prefix of a schedule, each with the first reason. */
  readonly undecided = new Map<AnyProperty, string>();
  private readonly folds: readonly NumberedFold[];
  private readonly ignoresPrunedSteps: boolean;
  /** The workload's state, then each fold's. */
  private readonly parts: TupleInterner;
  private readonly memo = new PairMap();
  private readonly workloadStates: WorkloadStates;
  private readonly factNumbers = new Interner();
  private readonly factLists: (readonly Observation[])[] = [[]];
  /**
   * For each state: bit p is set when property p has been exercised or reached. Above those are the goals of prunes,
   * `AFTER_VIOLATION`, `PRUNED`.
   */
  private readonly flags = new IntList();
  readonly initial: number;

  constructor(model: WorldModel, protocol: ProtocolCodecs, events: Events) {
    this.properties = model.properties;
    this.ignoresPrunedSteps = model.ignoresPrunedSteps === true;
    const prunes = model.prunes ?? [];
    this.folds = [
      ...model.properties.map((fold, i) => {
        if (fold.inherits) throw new Error(`A model check cannot judge ${fold.id}. List the rules that it inherits.`);
        const isReached = reachedBy(fold);
        const on = onEveryPrefix(fold, ({ because }) => this.undecided.set(fold, this.undecided.get(fold) ?? because));
        const flagsOf = (state: Json) => (isReached(state) ? 1 << i : 0);
        return new NumberedFold({ ...fold, on }, fold, `The property ${fold.id}`, flagsOf);
      }),
      ...prunes.map((fold, i) => {
        const goal = 1 << (model.properties.length + i);
        const flagsOf = (state: Json) => (fold.when(state) ? PRUNED : 0) | (fold.goal?.reached(state) ? goal : 0);
        return new NumberedFold(fold, undefined, `prunes[${i}]`, flagsOf);
      }),
    ];
    this.parts = new TupleInterner(1 + this.folds.length);
    this.factNumbers.of('');
    const kinds = [...model.properties, ...prunes].flatMap((fold) => Object.keys(fold.on) as FactKind[]);
    this.wants = new Set(model.workload?.onOutput === undefined ? kinds : [...kinds, 'output', 'crash']);
    const context = contextOf(model.nodes);
    const states = [...model.properties, ...prunes].map((fold, i) => {
      const numbered = this.folds[i] as NumberedFold; // in the same order
      return numbered.number(guarded(numbered.name, 'its initial state', () => fold.initial(context)));
    });
    this.workloadStates = new WorkloadStates(model, protocol, events);
    this.initial = this.number([this.workloadStates.initial, ...states]);
  }

  /** The number of a list of observations; 0 for none. */
  facts(observations: readonly Observation[]): number {
    if (observations.length === 0) return 0;
    // JSON is enough as a key: the fields of all these values are in order.
    return this.factNumbers.of(JSON.stringify(observations), () => this.factLists.push(observations));
  }

  /** The observers' state after these facts; or −2 − (index in `violating`) when the facts violate a property. */
  step(observers: number, facts: number): number {
    const known = this.memo.get(observers, facts);
    if (known !== ABSENT) return known;
    const next = this.computeOrEndPath(observers, facts);
    this.memo.set(observers, facts, next);
    return next;
  }

  /** What a negative result of `step` stands for. */
  violated(result: number): ViolatingStep {
    return this.violating[-2 - result] as ViolatingStep; // a result of `step`
  }

  /** The first request waiting for the node, as an event; −1 for none. */
  pending(observers: number, node: number): number {
    return this.workloadAt(observers).pending[node]?.[0] ?? -1;
  }

  /** Whether a request or a wake-up is pending. In most states neither is, so the search can skip both. */
  isWaiting(observers: number): boolean {
    return this.workloadAt(observers).isWaiting;
  }

  wakes(observers: number): readonly string[] {
    return this.workloadAt(observers).wakes;
  }

  /** Bits of the properties that have been exercised or reached, and of the prunes whose goals are reached. */
  reached(observers: number): number {
    return (this.flags.data[observers] as number) & (AFTER_VIOLATION - 1); // a known number
  }

  /** Whether a property was violated earlier on the path. That property is no longer judged, but the others are. */
  isAfterViolation(observers: number): boolean {
    return ((this.flags.data[observers] as number) & AFTER_VIOLATION) !== 0; // a known number
  }

  isPruned(observers: number): boolean {
    return (this.flags.data[observers] as number) < 0; // as above
  }

  /** Whether the property at index `place` is no longer judged on this path. */
  isDropped(observers: number, place: number): boolean {
    return this.partOf(observers, place) === VIOLATED;
  }

  /** Judges the property at index `place` where nothing more can happen: why it is violated, or undefined. */
  atRest(observers: number, place: number): string | RanOut | undefined {
    const property = this.properties[place] as AnyProperty; // an index of `properties`
    if (this.isDropped(observers, place)) return undefined;
    return guarded(`The property ${property.id}`, 'the end', () => {
      if (property.kind === 'eventually') return missingIn(property, this.foldState(observers, place))?.because;
      const found = foundAtEnd(property, this.foldState(observers, place));
      return found instanceof Violation ? found.because : found;
    });
  }

  private computeOrEndPath(observers: number, facts: number): number {
    if (!this.isAfterViolation(observers)) return this.compute(observers, facts);
    try {
      return this.compute(observers, facts);
    } catch {
      // After a violation, the suite's code may see input that it was not written for. End the path.
      return this.number([this.workloadStates.initial, ...this.folds.map(() => VIOLATED)]);
    }
  }

  private compute(observers: number, facts: number): number {
    const observations = this.factLists[facts] as readonly Observation[]; // a known number
    const parts = [this.workloadStates.step(this.parts.item(observers, 0), facts, observations)];
    const violations: FoldViolation[] = [];
    for (const fold of this.folds) {
      const before = this.parts.item(observers, parts.length);
      const next = before === VIOLATED ? VIOLATED : fold.step(before, facts, observations, this.violations);
      if (next < VIOLATED) violations.push(this.violations[-2 - next] as FoldViolation); // a result of `step`
      parts.push(Math.max(next, VIOLATED));
    }
    const after = this.number(parts);
    if (violations.length === 0) return after;
    if (this.ignoresPrunedSteps && this.somePruneHolds(after)) return after;
    // As in a run, the earliest fact that violates a property comes first; at the same fact, the first property.
    violations.sort((a, b) => a.at - b.at);
    return -1 - this.violating.push({ violations, after });
  }

  /** Unlike `isPruned`, this is false if the path ends only because no property is left. */
  private somePruneHolds(observers: number): boolean {
    return this.folds.some((fold, i) => ((fold.flags[this.partOf(observers, i)] ?? 0) & PRUNED) !== 0);
  }

  private number(parts: readonly number[]): number {
    const number = this.parts.of(parts);
    if (number < this.flags.length) return number;
    this.hashes.add();
    let flags = 0;
    let violated = 0;
    this.folds.forEach((fold, i) => {
      const part = this.partOf(number, i);
      if (part === VIOLATED) violated++;
      else flags |= fold.flags[part] as number; // a state of this fold
    });
    if (violated > 0) flags |= violated >= this.properties.length ? AFTER_VIOLATION | PRUNED : AFTER_VIOLATION;
    this.flags.push(flags);
    return number;
  }

  private workloadAt(observers: number): WorkloadState {
    return this.workloadStates.at(this.parts.item(observers, 0));
  }

  /** The number of a fold's state, or `VIOLATED`. */
  private partOf(observers: number, fold: number): number {
    return this.parts.item(observers, 1 + fold);
  }

  private foldState(observers: number, fold: number): Json {
    return valueIn((this.folds[fold] as NumberedFold).texts[this.partOf(observers, fold)] as string); // a known number
  }
}

function reachedBy(property: AnyProperty): (state: Json) => boolean {
  if (property.kind === 'eventually') return () => false;
  return (state) => isReachedIn(property, state);
}
