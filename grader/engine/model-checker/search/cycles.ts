/**
 * Infinite schedules. Each ends up in a strongly connected set of states. It is fair if every step that is possible
 * infinitely often is taken infinitely often: messages arrive and timers fire. Only crashes are exempt. Without that
 * assumption no program could guarantee liveness, because no message would ever have to be delivered. Nor can a
 * schedule choose what `random()` returns: wherever it is called infinitely often, every outcome comes up.
 *
 * States where a possible step always leads out of their set are removed from it, until every remaining set is fair
 * (Lichtenstein & Pnueli, "Checking that finite state concurrent programs satisfy their linear specification", 1985).
 */
import { IntList } from '../states/tables.ts';

/**
 * Numbers for each step: the state it leads to (−1: one that is not explored), its event, its index in `Machine.fill`.
 * Outcomes of the same event are consecutive.
 */
const STEP = 3;

/** The crash-free steps between the states of a search. */
export class StepGraph {
  /** The observers for each state. */
  readonly observers = new IntList();
  private readonly from = new IntList();
  private readonly to = new IntList();
  private readonly steps = new IntList();

  get size(): number {
    return this.observers.length;
  }

  /** States are numbered in the order in which they are added. */
  add(observers: number): void {
    this.observers.push(observers);
    this.from.push(0);
    this.to.push(0);
  }

  /** The steps up to the next call come from this state. */
  begin(state: number): void {
    this.from.data[state] = this.steps.length;
    this.to.data[state] = this.steps.length;
    this.current = state;
  }
  private current = 0;

  step(target: number, event: number, place: number): void {
    this.steps.push(target);
    this.steps.push(event);
    this.steps.push(place);
    this.to.data[this.current] = this.steps.length;
  }

  /** The largest sets of states in which a fair schedule can stay forever, where `holds` is true. Earliest first. */
  fair(holds: (state: number) => boolean): readonly (readonly number[])[] {
    const components = new Components(this.from.data, this.to.data, this.steps.data, this.size);
    const found: { readonly states: readonly number[]; readonly first: number }[] = [];
    const waiting: (readonly number[])[] = [Array.from({ length: this.size }, (_, state) => state).filter(holds)];
    for (let states = waiting.pop(); states !== undefined; states = waiting.pop()) {
      for (const component of components.within(states)) {
        const left = this.withoutExits(component);
        if (left.length < states.length) waiting.push(left);
        else found.push({ states: left, first: least(left) });
      }
    }
    return found.sort((a, b) => a.first - b.first).map(({ states }) => states);
  }

  /** Removes the states in which some possible event always leads out of the set. */
  private withoutExits(states: readonly number[]): readonly number[] {
    const inside = new Set(states);
    const staying = new Set<number>();
    for (const state of states) {
      const leaving = new Set<number>();
      this.forEachStep(state, (target, event) => {
        if (!inside.has(target)) leaving.add(event);
      });
      this.forEachStep(state, (_, event) => {
        if (!leaving.has(event)) staying.add(event);
      });
    }
    return states.filter((state) => {
      let remains = true;
      this.forEachStep(state, (_, event) => {
        remains &&= staying.has(event);
      });
      return remains;
    });
  }

  /** A fair cycle through the first of these states, as indexes of steps. The states come from `fair`. */
  cycle(states: readonly number[]): readonly number[] {
    const inside = new Set(states);
    const start = least(states);
    const taken = new Set<number>();
    const possible = new Set<number>();
    const places: number[] = [];
    let at = start;
    const visit = (state: number) => this.forEachStep(state, (_, event) => possible.add(event));
    visit(start);
    for (;;) {
      const isDue = [...possible].some((event) => !taken.has(event));
      if (!isDue && at === start) return places;
      const path = this.shortestPath(at, inside, (target, event) =>
        isDue ? possible.has(event) && !taken.has(event) : target === start,
      );
      for (const { target, event, place } of path) {
        places.push(place);
        taken.add(event);
        visit(target);
        at = target;
      }
    }
  }

  /** A shortest path within these states whose last step is the wanted one. */
  private shortestPath(
    start: number,
    inside: ReadonlySet<number>,
    isWanted: (target: number, event: number) => boolean,
  ): Taken[] {
    const reachedBy = new Map<number, Taken | undefined>([[start, undefined]]);
    for (const state of reachedBy.keys()) {
      let last: Taken | undefined;
      this.forEachStep(state, (target, event, place) => {
        if (!inside.has(target)) return;
        const step = { state, target, event, place };
        if (isWanted(target, event)) last ??= step;
        if (!reachedBy.has(target)) reachedBy.set(target, step);
      });
      if (last === undefined) continue;
      const path: Taken[] = [];
      for (let step: Taken | undefined = last; step !== undefined; step = reachedBy.get(step.state)) path.push(step);
      return path.reverse();
    }
    throw new Error('a fair set of states has no such step');
  }

  private forEachStep(state: number, visit: (target: number, event: number, place: number) => void): void {
    const { data } = this.steps;
    const to = this.to.data[state] as number; // a known state, here and below
    for (let at = this.from.data[state] as number; at < to; at += STEP)
      visit(data[at] as number, data[at + 1] as number, data[at + 2] as number); // inside the list
  }
}

interface Taken {
  readonly state: number;
  readonly target: number;
  readonly event: number;
  readonly place: number;
}

/** The first of these states. */
export const least = (states: readonly number[]): number => states.reduce((a, b) => Math.min(a, b));

const OUTSIDE = -1;
const DONE = -2;

/**
 * Strongly connected components, without recursion (Tarjan, "Depth-first search and linear graph algorithms", 1972).
 * Single-state components are omitted: a state that no step leaves is at rest, and judged as such.
 */
class Components {
  private readonly from: Int32Array;
  private readonly to: Int32Array;
  private readonly steps: Int32Array;
  /** For each state: its visit number, 0 if not visited yet, `DONE` or `OUTSIDE`. */
  private readonly order: Int32Array;
  private readonly low: Int32Array;
  /** The next step to follow from each state. */
  private readonly next: Int32Array;

  constructor(from: Int32Array, to: Int32Array, steps: Int32Array, size: number) {
    this.from = from;
    this.to = to;
    this.steps = steps;
    this.order = new Int32Array(size).fill(OUTSIDE);
    this.low = new Int32Array(size);
    this.next = new Int32Array(size);
  }

  within(states: readonly number[]): readonly (readonly number[])[] {
    const { order, low, next, from, to, steps } = this;
    for (const state of states) order[state] = 0;
    const found: number[][] = [];
    const open: number[] = [];
    const path: number[] = [];
    let visited = 0;
    const enter = (state: number) => {
      order[state] = ++visited;
      low[state] = visited;
      next[state] = from[state] as number; // a known state, here and below
      open.push(state);
      path.push(state);
    };
    for (const root of states) {
      if (order[root] !== 0) continue;
      enter(root);
      while (path.length > 0) {
        const state = path[path.length - 1] as number; // it is not empty
        const at = next[state] as number;
        if (at < (to[state] as number)) {
          next[state] = at + STEP;
          const target = steps[at] as number; // inside the list
          if (order[target] === DONE || !this.staysInside(state, at)) continue;
          if (order[target] === 0) enter(target);
          else low[state] = Math.min(low[state] as number, order[target] as number);
          continue;
        }
        path.pop();
        const parent = path[path.length - 1];
        if (parent !== undefined) low[parent] = Math.min(low[parent] as number, low[state] as number);
        if (low[state] !== order[state]) continue;
        const component = open.splice(open.lastIndexOf(state));
        for (const done of component) order[done] = DONE;
        if (component.length > 1) found.push(component);
      }
    }
    for (const state of states) order[state] = OUTSIDE;
    return found;
  }

  /** Whether every outcome of this step's event leads to one of the states. */
  private staysInside(state: number, step: number): boolean {
    const { steps, order, from, to } = this;
    const event = steps[step + 1];
    const isInside = (at: number) => steps[at] !== -1 && order[steps[at] as number] !== OUTSIDE; // inside the list
    let at = step;
    while (at > (from[state] as number) && steps[at - STEP + 1] === event) at -= STEP; // a known state, here and below
    for (; at < (to[state] as number) && steps[at + 1] === event; at += STEP) if (!isInside(at)) return false;
    return true;
  }
}
