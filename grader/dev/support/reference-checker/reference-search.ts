/**
 * The search in its simplest form: whole states in a queue, and the JSON of each state in a Set. Every step copies the
 * node that changes and runs its handler. The tests check that the model checker finds the same results, and the
 * benchmark compares speeds.
 */
import type { AnyProperty } from '../../../engine/checkers/property.ts';
import { type Goal, judgesCycles, type WorldModel } from '../../../engine/model-checker/model.ts';
import { START } from '../../../engine/simulator/effects.ts';
import { fairStates, type ReferenceStep } from './reference-cycles.ts';
import { nodeDown, nothingDurable, type ReferenceClasses } from './reference-node.ts';
import { ReferenceObservers } from './reference-observers.ts';
import { type Change, ReferenceSteps, type State } from './reference-steps.ts';

export interface ReferenceResult {
  readonly states: number;
  readonly depth: number;
  readonly resting: number;
  readonly crashes: number;
  /** The length of a shortest counterexample for each property that can be violated. */
  readonly violated: ReadonlyMap<AnyProperty, number>;
  readonly reached: ReadonlySet<AnyProperty>;
  readonly missed: readonly Goal[];
  /** The length of a shortest path to an exception, which ends the search. */
  readonly threw: number | undefined;
}

/** The search stops after `statesMax` states. */
export function referenceSearch(
  model: WorldModel,
  classes: ReferenceClasses,
  { statesMax = Number.POSITIVE_INFINITY } = {},
): ReferenceResult {
  return new ReferenceSearch(model, classes).run(statesMax);
}

class ReferenceSearch {
  private readonly model: WorldModel;
  private readonly steps: ReferenceSteps;
  private readonly observers: ReferenceObservers;
  private readonly visited = new Set<string>();
  private readonly queue: (State | undefined)[] = [];
  /** States after a violation, by depth: they are explored last. */
  private readonly later: State[][] = [];
  private readonly violated = new Map<AnyProperty, number>();
  private readonly reached = new Set<AnyProperty>();
  private readonly goals = new Set<Goal>();
  /** Only where cycles are judged: the explored states by key, and the steps without a crash from each. */
  private readonly explored = new Map<string, State>();
  private readonly graph = new Map<string, ReferenceStep[]>();
  private readonly most = { depth: 0, crashes: 0, resting: 0 };

  constructor(model: WorldModel, classes: ReferenceClasses) {
    this.model = model;
    this.steps = new ReferenceSteps(model, classes);
    this.observers = new ReferenceObservers(model);
  }

  run(statesMax: number): ReferenceResult {
    let threw = this.boot();
    const { depth: depthMax = Number.POSITIVE_INFINITY } = this.model.bounds ?? {};
    const visit = (state: State): number | undefined => {
      this.most.depth = Math.max(this.most.depth, state.depth);
      return this.observers.isPruned(state.observed) || state.depth >= depthMax ? undefined : this.expand(state);
    };
    for (let head = 0; head < this.queue.length && threw === undefined && this.visited.size < statesMax; head++) {
      const state = this.queue[head] as State; // head < length, and only the next line empties it
      this.queue[head] = undefined;
      threw = visit(state);
    }
    if (threw === undefined)
      for (let depth = 0; depth < this.later.length && this.visited.size < statesMax; depth++)
        for (const state of this.later[depth] ?? []) visit(state);
    if (threw === undefined && judgesCycles(this.model)) this.judgeCycles();
    const { violated, reached } = this;
    const missed = (this.model.prunes ?? []).flatMap(({ goal }) => (goal && !this.goals.has(goal) ? [goal] : []));
    return { states: this.visited.size, ...this.most, violated, reached, missed, threw };
  }

  private judgeCycles(): void {
    for (const property of this.model.properties) {
      if (property.kind !== 'eventually' || this.violated.has(property)) continue;
      const missing = [...this.explored].filter(([, { observed }]) =>
        this.observers.missing(observed).includes(property),
      );
      const fair = fairStates(this.graph, new Set(missing.map(([key]) => key)));
      const depths = [...fair].map((key) => this.explored.get(key)?.depth ?? 0);
      if (depths.length > 0) this.violated.set(property, Math.min(...depths));
    }
  }

  private boot(): number | undefined {
    const size = this.model.nodes.length;
    const none = Array.from({ length: size }, () => []);
    const unbooted: State = {
      nodes: this.model.nodes.map((_, place) => nodeDown(place, nothingDurable, 0)),
      outboxes: this.model.nodes.map(() => none),
      sent: none.map(() => none.join('|')),
      observed: this.observers.initial,
      crashes: 0,
      depth: -1,
    };
    let booted = [unbooted];
    for (let place = 0; place < size; place++) {
      const next: State[] = [];
      for (const state of booted)
        for (const change of this.steps.handled(state, place, START, null, -1)) {
          if (change.threw === true) return 0;
          if (change.crashes === 0) next.push({ ...this.after(state, change), depth: -1 });
        }
      booted = next;
    }
    for (const state of booted) this.add({ ...state, depth: 0 });
    return undefined;
  }

  private expand(state: State): number | undefined {
    let rests = true;
    const steps: ReferenceStep[] = [];
    if (judgesCycles(this.model)) {
      this.explored.set(stateKey(state), state);
      this.graph.set(stateKey(state), steps);
    }
    for (const change of this.steps.changes(state)) {
      const next = this.after(state, change);
      if (change.crashes === 0) steps.push({ event: change.event, to: change.threw ? undefined : stateKey(next) });
      const violated = this.observers.violated(next.observed);
      for (const property of violated) if (!this.violated.has(property)) this.violated.set(property, state.depth + 1);
      if (change.threw === true && violated.length > 0) {
        if (change.crashes === 0) rests = false;
        continue;
      }
      if (change.threw === true) return state.depth + 1;
      const isNew = this.add(next);
      if (change.crashes === 0 && (isNew || stateKey(next) !== stateKey(state))) rests = false;
    }
    if (!rests) return undefined;
    this.most.resting++;
    for (const property of this.observers.missing(state.observed))
      if (!this.violated.has(property)) this.violated.set(property, state.depth);
    return undefined;
  }

  private add(state: State): boolean {
    const key = stateKey(state);
    if (this.visited.has(key)) return false;
    for (const property of this.observers.reached(state.observed)) this.reached.add(property);
    for (const goal of this.observers.goals(state.observed)) this.goals.add(goal);
    if (state.depth > 0 && this.observers.isPruned(state.observed)) return true;
    this.visited.add(key);
    if (this.observers.violated(state.observed).length === 0) this.queue.push(state);
    else {
      const sameDepth = this.later[state.depth] ?? [];
      sameDepth.push(state);
      this.later[state.depth] = sameDepth;
    }
    this.most.crashes = Math.max(this.most.crashes, state.crashes);
    return true;
  }

  private after(state: State, { place, node, outbox, taken, seen, crashes }: Change): State {
    const observed = this.observers.step(state.observed, seen);
    const nodes = place < 0 ? state.nodes : state.nodes.with(place, node);
    let { outboxes, sent } = state;
    const post = (from: number, to: readonly (readonly string[])[]) => {
      outboxes = outboxes.with(from, to);
      sent = sent.with(from, to.map((texts) => texts.join(' ')).join('|'));
    };
    if (place >= 0 && outbox !== outboxes[place]) post(place, outbox);
    if (taken !== undefined) post(taken.place, taken.outbox);
    return { nodes, outboxes, sent, observed, crashes: state.crashes + crashes, depth: state.depth + 1 };
  }
}

const stateKey = ({ nodes, sent, observed, crashes }: State): string =>
  `${nodes.map(({ text }) => text).join('\n')}\n${sent.join('\n')}\n${observed.text} ${crashes}`;
