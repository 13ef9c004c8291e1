/**
 * One search: takes every step from every state it finds, until there are no new states, a bound is reached, the goal
 * is found, or every property is decided.
 *
 * Schedules that violate a property wait until all others have been explored. They then continue, to check the other
 * properties, for up to the same number of states (at least `LATE_MIN`). An exception after a violation only ends its
 * path.
 */
import { isStackOverflow } from '../../simulator/describe-thrown.ts';
import { LANES } from '../states/hashes.ts';
import { CRASHES, type Machine, SENDER, STEP, STEP_ROW } from '../states/machine.ts';
import { DELTA, EVENT, FACTS, FAILURE, NEXT, POSTING, ROW } from '../states/rows.ts';
import type { Failure } from '../states/transitions.ts';
import { Ancestry, type Path, STEPS_MAX } from './ancestry.ts';
import { Asking } from './asking.ts';
import { StepGraph } from './cycles.ts';
import { Visited } from './fingerprints.ts';
import { Waiting } from './frontier.ts';
import {
  depthBoundReached,
  failed,
  notEstablished,
  type SearchEnd,
  type SearchOptions,
  stateBoundReached,
} from './options.ts';
import { Violations } from './violations.ts';

/** A program may violate a rule in its first steps, so at least this many states after a violation are explored. */
const LATE_MIN = 100_000;

export class Search {
  states = 0;
  transitions = 0;
  depth = 0;
  /** The largest number of crashes on the path to any state. */
  crashes = 0;
  /** States that only a crash can change. Receiving an old message again without effect does not count as a change. */
  resting = 0;
  /** Bits of the properties that were exercised or reached. */
  reached = 0;
  readonly violations: Violations;
  readonly found: { readonly state: Int32Array; readonly path: Path }[] = [];
  private readonly machine: Machine;
  private readonly options: SearchOptions;
  private readonly visited: Visited;
  private readonly waiting: Waiting;
  private statesMax: number;
  /** States that were not expanded, because they are too deep. */
  private tooDeepCount = 0;
  private readonly ancestry = new Ancestry();
  /** Used only when cycles are judged. */
  private readonly graph: StepGraph | undefined;
  /** Some step leads to a state that was found before. Without such a step there is no cycle. */
  private leadsBack = false;
  /** Whether a step without a crash leads from the current state to another one. */
  private moved = false;
  private readonly asking: Asking;

  constructor(machine: Machine, options: SearchOptions) {
    this.machine = machine;
    this.options = options;
    this.statesMax = options.statesMax;
    this.visited = new Visited(options.statesMax, options.cycles !== 'ignored');
    this.graph = options.cycles === 'judged' ? new StepGraph() : undefined;
    // In the queue, each state is followed by its depth and its number.
    this.waiting = new Waiting(machine.stateLength + 2);
    this.asking = new Asking(machine, options.crashesMax);
    this.violations = new Violations(machine.observers, this.ancestry, options.decided);
  }

  run(roots: readonly Int32Array[]): SearchEnd {
    try {
      for (const root of roots) this.addRoot(root);
      const end = this.exploreAll();
      if (end.kind !== 'exhausted' && end.kind !== 'too-many-violated') return end;
      if (this.options.cycles === 'noticed' && this.leadsBack) return { kind: 'cycles-noticed' };
      if (this.graph !== undefined) this.violations.onCycles(this.graph);
      return end;
    } catch (error) {
      // Engines throw a RangeError when an array or a map cannot grow.
      if (!(error instanceof RangeError) || isStackOverflow(error)) throw error;
      if (this.waiting.isLate) return { kind: 'too-many-violated' };
      return notEstablished('bound', `Memory ran out after ${this.states} states, at depth ${this.depth}.`);
    }
  }

  private exploreAll(): SearchEnd {
    const end = this.loop() ?? this.endWhenEmpty();
    if (this.waiting.later.size === 0 || end.kind !== 'exhausted') return end;
    this.waiting.isLate = true;
    this.statesMax = Math.min(this.statesMax, this.states + Math.max(this.states, LATE_MIN));
    const late = this.loop() ?? this.endWhenEmpty();
    return late.kind === 'not-established' ? { kind: 'too-many-violated' } : late;
  }

  pathTo = (ordinal: number, ...more: number[]): Path => this.ancestry.pathTo(ordinal, more);

  private addRoot(root: Int32Array): void {
    const { machine } = this;
    const frontier = this.waiting.for(false);
    const [a = 0, b = 0, c = 0] = machine.fingerprint(root);
    const fresh = this.visited.add(a, b, c, this.states);
    const ordinal = this.states++;
    this.graph?.add(root[machine.observersAt] as number); // inside the state, here and below
    this.ancestry.addRoot();
    this.reached |= machine.observers.reached(root[machine.observersAt] as number); // inside the state
    if (!fresh) return;
    const from = frontier.add();
    frontier.data.set(root, from);
    frontier.data[from + machine.stateLength] = 0;
    frontier.data[from + machine.stateLength + 1] = ordinal;
    this.noteIfGoal(root, ordinal);
  }

  /** Returns undefined when no states are left. */
  private loop(): SearchEnd | undefined {
    const { machine, options } = this;
    const state = new Int32Array(machine.stateLength + 2);
    for (;;) {
      if (options.goal !== 0 && this.found.length >= options.keep) return { kind: 'found' };
      if (!options.isExhaustive && this.violations.isDecided(this.reached)) return { kind: 'decided' };
      const frontier = this.waiting.next(machine.stateLength);
      if (frontier.size === 0) return undefined;
      const most = this.violations.bits === 0 ? this.statesMax : Math.min(this.statesMax, options.statesAfterViolation);
      if (this.states > most) return stateBoundReached(most, this.depth, frontier.size);
      frontier.take(state);
      const depth = state[machine.stateLength] as number; // set by `addRoot` or `visit`
      if (depth > this.depth) this.depth = depth;
      const observers = state[machine.observersAt] as number; // inside the state
      if (machine.observers.isPruned(observers)) {
        this.violations.atCutOff(observers);
        continue;
      }
      if (depth >= options.depthMax) {
        this.tooDeepCount++;
        continue;
      }
      const count = this.asking.fill(state, frontier);
      if (count > STEPS_MAX)
        return notEstablished('bound', `A state has ${count} steps; a search supports ${STEPS_MAX}.`);
      const end = this.expand(state, count, depth);
      if (end !== undefined) return end;
    }
  }

  /** The result of the search when no states are left. */
  private endWhenEmpty(): SearchEnd {
    if (this.tooDeepCount > 0) return depthBoundReached(this.options.depthMax, this.tooDeepCount, this.states);
    return { kind: 'exhausted' };
  }

  private expand(state: Int32Array, count: number, depth: number): SearchEnd | undefined {
    const { machine } = this;
    this.moved = false;
    const end = this.visit(state, count, depth);
    if (!this.moved && end === undefined) {
      this.resting++;
      const ordinal = state[machine.stateLength + 1] as number; // inside the state, here and below
      this.violations.atRest(state[machine.observersAt] as number, ordinal);
    }
    return end;
  }

  /**
   * The hot loop. It derives each successor's fingerprint (`fa`, `fb`, `fc`) from the parent's, and builds the
   * successor only if that is new. It therefore repeats `Machine.apply` and `Machine.fingerprint`, and must agree with
   * them.
   */
  private visit(state: Int32Array, count: number, depth: number): SearchEnd | undefined {
    const { machine, visited, options, graph, waiting } = this;
    const { size, stateLength, observers, transitions, steps } = machine;
    const { outboxes } = transitions;
    const rows = transitions.rows.data;
    const bare = machine.events.bare.data;
    const crashHashes = machine.crashHashes.lanes.data;
    // A step may add observers and outboxes, which can replace these arrays: read them again after each such call.
    let observerHashes = observers.hashes.lanes.data;
    let outboxHashes = outboxes.hashes.lanes.data;
    const observersState = state[machine.observersAt] as number; // inside the state, here and below
    const crashed = state[machine.crashesAt] as number;
    const ordinal = state[stateLength + 1] as number;
    const base = machine.nodesSum(state);
    const a = base[0] as number;
    const b = base[1] as number;
    const c = base[2] as number; // three lanes
    graph?.begin(ordinal);
    for (let place = 0; place < count; place++) {
      const at = place * STEP;
      const node = steps[at] as number; // inside the list, here and below
      const row = ROW * (steps[at + STEP_ROW] as number);
      const facts = rows[row + FACTS] as number;
      let next = observersState;
      if (facts !== 0) {
        next = observers.step(observersState, facts);
        if (next < 0) {
          if (steps[at + CRASHES] === 0) this.moved = true;
          const { violations, after } = observers.violated(next);
          this.violations.byStep(violations, ordinal, place);
          next = after;
        }
        observerHashes = observers.hashes.lanes.data;
        // A pruned state is not stored: when prunes bound a world with many timers, storing them was most of the work.
        if (options.goal === 0 && (rows[row + NEXT] as number) >= 0 && observers.isPruned(next)) {
          if (steps[at + CRASHES] === 0) {
            this.moved = true;
            graph?.step(-1, bare[rows[row + EVENT] as number] as number, place);
          }
          this.transitions++;
          this.reached |= observers.reached(next);
          this.violations.atCutOff(next);
          continue;
        }
      }
      const local = rows[row + NEXT] as number;
      if (local < 0) {
        if (observers.isAfterViolation(next)) {
          if (steps[at + CRASHES] === 0) this.moved = true;
          graph?.step(-1, bare[rows[row + EVENT] as number] as number, place);
          this.violations.atCutOff(next);
          continue;
        }
        return failed(transitions.failures[rows[row + FAILURE] as number] as Failure, this.pathTo(ordinal, place));
      }
      this.transitions++;
      const crashes = crashed + (steps[at + CRASHES] as number);
      const before = node < 0 ? -1 : (state[size + node] as number);
      const posting = rows[row + POSTING] as number;
      const outbox = posting === 0 ? before : outboxes.after(before, posting);
      const sender = steps[at + SENDER] as number;
      if (crashes === crashed) {
        const stays =
          (node < 0 || (local === state[node] && outbox === before)) && next === observersState && sender < 0;
        if (stays) {
          graph?.step(ordinal, bare[rows[row + EVENT] as number] as number, place);
          continue;
        }
        this.moved = true;
      }
      const observersLane = LANES * next;
      const crashesLane = LANES * crashes;
      let fa =
        a +
        (rows[row + DELTA] as number) +
        (observerHashes[observersLane] as number) +
        (crashHashes[crashesLane] as number);
      let fb =
        b +
        (rows[row + DELTA + 1] as number) +
        (observerHashes[observersLane + 1] as number) +
        (crashHashes[crashesLane + 1] as number);
      let fc =
        c +
        (rows[row + DELTA + 2] as number) +
        (observerHashes[observersLane + 2] as number) +
        (crashHashes[crashesLane + 2] as number);
      if (outbox !== before) {
        outboxHashes = outboxes.hashes.lanes.data;
        const from = LANES * before;
        const to = LANES * outbox;
        fa += (outboxHashes[to] as number) - (outboxHashes[from] as number);
        fb += (outboxHashes[to + 1] as number) - (outboxHashes[from + 1] as number);
        fc += (outboxHashes[to + 2] as number) - (outboxHashes[from + 2] as number);
      }
      let senderOutbox = -1;
      if (sender >= 0) {
        const before = state[size + sender] as number;
        senderOutbox = outboxes.without(before, node, bare[rows[row + EVENT] as number] as number);
        outboxHashes = outboxes.hashes.lanes.data;
        const from = LANES * before;
        const to = LANES * senderOutbox;
        fa += (outboxHashes[to] as number) - (outboxHashes[from] as number);
        fb += (outboxHashes[to + 1] as number) - (outboxHashes[from + 1] as number);
        fc += (outboxHashes[to + 2] as number) - (outboxHashes[from + 2] as number);
      }
      const isNew = visited.add(fa | 0, fb | 0, fc | 0, this.states);
      if (graph !== undefined && crashes === crashed)
        graph.step(visited.last, bare[rows[row + EVENT] as number] as number, place);
      if (!isNew) {
        if (visited.last < ordinal) this.leadsBack = true;
        continue;
      }
      graph?.add(next);
      const frontier = waiting.for(observers.isAfterViolation(next));
      const to = frontier.add();
      const { data } = frontier;
      for (let i = 0; i < machine.observersAt; i++) data[to + i] = state[i] as number;
      if (node >= 0) data[to + node] = local;
      if (node >= 0) data[to + size + node] = outbox;
      if (senderOutbox >= 0) data[to + size + sender] = senderOutbox;
      data[to + machine.observersAt] = next;
      data[to + machine.crashesAt] = crashes;
      data[to + stateLength] = depth + 1;
      data[to + stateLength + 1] = this.states;
      this.ancestry.add(ordinal, place);
      this.reached |= observers.reached(next);
      if (crashes > this.crashes) this.crashes = crashes;
      this.states++;
      if (options.goal !== 0) this.noteIfGoal(data.subarray(to, to + stateLength), this.states - 1);
      if (options.onProgress !== undefined && (this.states & 0x3fff) === 0) options.onProgress(this.states);
    }
    return undefined;
  }

  private noteIfGoal(state: Int32Array, ordinal: number): void {
    const { goal, keep } = this.options;
    if (goal === 0 || this.found.length >= keep) return;
    const { machine } = this;
    if ((machine.observers.reached(state[machine.observersAt] as number) & goal) === 0) return; // inside the state
    this.found.push({ state: state.slice(), path: this.pathTo(ordinal) });
  }
}
