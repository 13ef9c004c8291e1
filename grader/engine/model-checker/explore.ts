/** Runs a model check from the first boots to its result: one search per stage, and an audit of some of its states. */
import type { AnyProperty } from '../checkers/property.ts';
import type { ProtocolCodecs } from '../simulator/effects.ts';
import type { NodeError } from '../trace/events.ts';
import { defaults, type Goal, judgesCycles, modelErrors, type Stage, type WorldModel } from './model.ts';
import type { NodeRunner } from './nodes/node-runner.ts';
import { boot } from './paths/boots.ts';
import { follow, idleAt, type PathStep, type ReachedState } from './paths/path.ts';
import { Stepper } from './paths/stepper.ts';
import type { Path } from './search/ancestry.ts';
import { collisionBound } from './search/fingerprints.ts';
import { notEstablished, type SearchEnd, type SearchOptions, type Unfinished } from './search/options.ts';
import { Search } from './search/search.ts';
import { ClockRead, Renumbered } from './states/answers.ts';
import { Machine } from './states/machine.ts';
import type { Failure } from './states/transitions.ts';

/**
 * How many states of each search are audited, in addition to those that violate a property. An audit reruns the nodes
 * from their boots, to find state that the search cannot see.
 */
const AUDITED = 64;

export interface ViolatedProperty {
  readonly property: AnyProperty;
  readonly because: string;
  readonly steps: readonly PathStep[];
  /**
   * For a property that is violated because something never happens: the steps that are still possible but change
   * nothing, or the steps that repeat forever (`again`). Otherwise empty.
   */
  readonly idle: readonly PathStep[];
}

export interface ModelCheck {
  /** Distinct states, summed over the stages; the same on every machine. */
  readonly states: number;
  /** Steps taken, to new states and to known ones. */
  readonly transitions: number;
  /** The largest distance, in steps, from the start of a stage to one of its states. */
  readonly depth: number;
  /** States that only a crash can change. A `set` may still deliver messages that every node ignores. */
  readonly resting: number;
  /** Whether some fair schedule continues forever. Known only if some property needs a whole run. */
  readonly lasts: boolean;
  /** The largest number of crashes on the path to any state. */
  readonly crashes: number;
  /** An upper bound on the probability that two distinct states were mistaken for one. */
  readonly collisionBound: number;
  /** The properties that were exercised or, for `sometimes`, reached. */
  readonly reached: ReadonlySet<AnyProperty>;
  /** Goals of prunes that no path reached. */
  readonly missed: readonly Goal[];
  /** The first path found that violates each property. The search is breadth-first, so it is a shortest one. */
  readonly violated: readonly ViolatedProperty[];
  /** The properties that are not violated, but could not be judged on some schedule, each with the reason. */
  readonly undecided: ReadonlyMap<AnyProperty, string>;
  readonly end:
    | { readonly kind: 'exhausted' }
    /** The search stopped early: every property was violated or, for `sometimes`, reached. */
    | { readonly kind: 'decided' }
    | Unfinished
    | { readonly kind: 'threw'; readonly nodeError: NodeError; readonly steps: readonly PathStep[] };
}

export interface ExploreHooks {
  /** Called every 16,384 states with the number of states so far. May throw to stop the model check. */
  readonly onProgress?: (states: number) => void;
  /** Once a property is violated, stop at this many states. Default: continue for the other properties. */
  readonly statesAfterViolation?: number | undefined;
  /** Do not stop when every property is decided. A path still ends once it has violated them all. */
  readonly isExhaustive?: boolean;
  /** The search starts after these moves: see `Stepper`. */
  readonly opening?: readonly string[];
  /** Receives some schedules of each stage, spread evenly over its search. */
  readonly onSample?: (schedules: readonly (readonly PathStep[])[]) => void;
}

export function explore(
  model: WorldModel,
  protocol: ProtocolCodecs,
  nodeRunner: NodeRunner,
  hooks: ExploreHooks = {},
): ModelCheck {
  const errors = modelErrors(model);
  if (errors.length > 0)
    throw new Error(`This model check cannot run:\n${errors.map((error) => `  ${error}`).join('\n')}`);
  // The search starts again if the program turns out to read its clock, or to depend on which objects are shared.
  let clocked = false;
  for (;;) {
    try {
      return new ModelChecker(model, protocol, nodeRunner, hooks, clocked).run();
    } catch (error) {
      if (error instanceof ClockRead) clocked = true;
      else if (!(error instanceof Renumbered)) throw error;
    }
  }
}

class ModelChecker {
  private readonly model: WorldModel;
  private readonly clocked: boolean;
  private readonly nodeRunner: NodeRunner;
  private readonly machine: Machine;
  private readonly hooks: ExploreHooks;
  private readonly violated: ViolatedProperty[] = [];
  private readonly totals = { states: 0, transitions: 0, depth: 0, resting: 0, lasts: false, crashes: 0 };
  /** Those of the latest stage: an earlier one only looks for where to begin, and does not cover every schedule. */
  private undecided: ModelCheck['undecided'] = new Map();
  private reached = 0;
  private collision = 0;
  private readonly audited = new Set<string>();

  constructor(
    model: WorldModel,
    protocol: ProtocolCodecs,
    nodeRunner: NodeRunner,
    hooks: ExploreHooks,
    clocked: boolean,
  ) {
    this.model = model;
    this.clocked = clocked;
    this.nodeRunner = nodeRunner;
    this.hooks = hooks;
    this.machine = new Machine(model, protocol, nodeRunner, clocked);
  }

  run(): ModelCheck {
    const first = boot(this.machine);
    this.violated.push(...first.violated);
    if ('failure' in first) return this.result(this.bootFailure(first.failure, first.steps));
    let roots = first.booted;
    const { opening } = this.hooks;
    if (opening !== undefined) roots = roots.map((root) => new Stepper(this.machine, this.model).begin(root, opening));
    const stages: readonly (Stage | undefined)[] = [...(this.model.stages ?? []), undefined];
    for (const [i, stage] of stages.entries()) {
      const found = this.runStage(roots, stage);
      if ('end' in found) return this.result(found.end);
      if (stage !== undefined && found.next.length === 0) {
        const because = `No state of stage ${i + 1} reached its goal: ${this.property(stage.goal).rule}`;
        return this.result(notEstablished('script-unfinished', because));
      }
      roots = found.next;
    }
    return this.result({ kind: 'exhausted' });
  }

  private bootFailure(failure: number, steps: readonly PathStep[]): ModelCheck['end'] {
    const { answer } = this.machine.transitions.failures[failure] as Failure; // a known failure
    if (answer.nodeError !== undefined) return { kind: 'threw', nodeError: answer.nodeError, steps };
    return notEstablished('hidden-state', answer.unreadable ?? 'A node has no state.');
  }

  private runStage(
    roots: readonly ReachedState[],
    stage: Stage | undefined,
  ): { readonly next: readonly ReachedState[] } | { readonly end: ModelCheck['end'] } {
    let cycles: SearchOptions['cycles'] = judgesCycles(this.model) ? 'noticed' : 'ignored';
    for (;;) {
      const options = { ...this.options(stage), cycles };
      const search = new Search(this.machine, options);
      const end = search.run(roots.map((root) => root.state));
      if (end.kind !== 'cycles-noticed') return this.finishStage(search, options, end, roots, stage === undefined);
      cycles = 'judged';
    }
  }

  private options(stage: Stage | undefined): Omit<SearchOptions, 'cycles'> {
    const { model, hooks } = this;
    const bounds = stage?.bounds ?? model.bounds;
    return {
      statesMax: bounds?.states ?? defaults.states,
      statesAfterViolation: hooks.statesAfterViolation ?? Number.POSITIVE_INFINITY,
      depthMax: bounds?.depth ?? Number.POSITIVE_INFINITY,
      crashesMax: stage?.crashes ?? model.crashes?.most ?? 0,
      goal: stage === undefined ? 0 : 1 << model.properties.indexOf(this.property(stage.goal)),
      keep: stage?.keep ?? defaults.keep,
      decided: this.decided,
      isExhaustive: hooks.isExhaustive === true,
      onProgress: hooks.onProgress,
    };
  }

  private get decided(): number {
    const { properties } = this.model;
    return properties.reduce((bits, property, place) => {
      const isReached = property.kind === 'sometimes' && (this.reached & (1 << place)) !== 0;
      return isReached || this.violated.some((known) => known.property === property) ? bits | (1 << place) : bits;
    }, 0);
  }

  private property(id: string): AnyProperty {
    return this.model.properties.find((property) => property.id === id) as AnyProperty; // `modelErrors` has checked it
  }

  private finishStage(
    search: Search,
    options: SearchOptions,
    end: Exclude<SearchEnd, { kind: 'cycles-noticed' }>,
    roots: readonly ReachedState[],
    isLast: boolean,
  ): { readonly next: readonly ReachedState[] } | { readonly end: ModelCheck['end'] } {
    const { totals } = this;
    totals.states += search.states;
    totals.transitions += search.transitions;
    totals.resting += search.resting;
    totals.lasts ||= search.violations.lasts;
    totals.depth = Math.max(totals.depth, search.depth);
    totals.crashes = Math.max(totals.crashes, search.crashes);
    this.reached |= search.reached;
    this.undecided = search.violations.undecided;
    this.collision += collisionBound(search.states);
    const reach = (path: Path): ReachedState =>
      follow(this.machine, roots[path.root] as ReachedState, path, options.crashesMax); // a root
    for (const { property, because, path, isAtRest, cycle } of search.violations.all) {
      if (this.violated.some((known) => known.property === property)) continue;
      const reached = reach(path);
      const round = reach({ ...path, steps: [...path.steps, ...cycle] }).steps.slice(reached.steps.length);
      let idle: readonly PathStep[] = [];
      if (isAtRest) idle = idleAt(this.machine, reached);
      else if (round.length > 0) idle = [...round, { kind: 'again', steps: round.length }];
      this.violated.push({ property, because, steps: reached.steps, idle });
    }
    const sampled = sample(search).map(reach);
    this.hooks.onSample?.(sampled.map(({ steps }) => steps));
    const hidden = this.audit(sampled);
    if (hidden !== undefined) {
      this.violated.length = 0;
      this.reached = 0; // these states may not exist
      return { end: notEstablished('hidden-state', hidden) };
    }
    switch (end.kind) {
      case 'threw':
        // `nodeError` is set: an unreadable state ends as 'not-established'
        return {
          end: { kind: 'threw', nodeError: end.failure.answer.nodeError as NodeError, steps: reach(end.path).steps },
        };
      case 'not-established':
      case 'decided':
        return { end };
      case 'too-many-violated': {
        const rule = this.violated[0]?.property.rule; // there is one
        const because = `Some schedules could not be followed to their end, because they violate another rule: ${rule}`;
        return { end: notEstablished('other-rule-violated', because) };
      }
      case 'exhausted':
      case 'found':
        return { next: isLast ? [] : search.found.map(({ path }) => reach(path)) };
      default:
        return end satisfies never;
    }
  }

  private audit(states: readonly ReachedState[]): string | undefined {
    for (const { histories } of states) {
      for (const history of histories) {
        if (history === null) continue;
        const key = JSON.stringify(history);
        if (this.audited.has(key)) continue;
        this.audited.add(key);
        const difference = this.nodeRunner.audit(history);
        if (difference !== undefined) return difference;
      }
    }
    return undefined;
  }

  private result(end: ModelCheck['end']): ModelCheck {
    const { properties, prunes = [] } = this.model;
    const isReached = (place: number) => (this.reached & (1 << place)) !== 0;
    const undecided = new Map([...this.undecided, ...this.machine.observers.undecided]);
    for (const { property } of this.violated) undecided.delete(property);
    if (end.kind === 'not-established' && this.clocked)
      end = {
        ...end,
        because:
          `${end.because} A node reads now(), so states that differ only in time count as different. ` +
          'A timer would avoid that.',
      };
    return {
      ...this.totals,
      collisionBound: this.collision,
      reached: new Set(properties.filter((_, place) => isReached(place))),
      missed: prunes.flatMap(({ goal }, i) => (goal === undefined || isReached(properties.length + i) ? [] : [goal])),
      violated: this.violated,
      undecided,
      end,
    };
  }
}

/** The paths to audit: every counterexample, and paths to states spread evenly over the search. */
function sample(search: Search): Path[] {
  const paths = search.violations.all.map(({ path }) => path);
  const count = Math.min(AUDITED, search.states);
  for (let i = 1; i <= count; i++) paths.push(search.pathTo(Math.floor((i * search.states) / count) - 1));
  return paths;
}
