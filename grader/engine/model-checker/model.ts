/** A model check as data: what is explored, and how. Bounds are counts, not times. Default values are in `defaults`. */
import type { NodeId } from '#contract';
import type { AnyProperty, Fold } from '../checkers/property.ts';
import { needsWholeRun } from '../checkers/when-judged.ts';
import type { AnyWorkload, NodePlan, RequestPlan } from '../simulator/plan.ts';
import type { JsonTypes, ProtocolTypes } from '../trace/facts.ts';

/**
 * `set`: a message may arrive any number of times, or never: loss, duplication and reordering all at once. `multiset`:
 * each message arrives at most once, in any order. `fifo`: each link is a queue that loses nothing. On every network, a
 * node's messages to itself arrive once, in order and before anything else happens. Only a crash of the node can
 * precede them, in which case they are lost. That leaves one order to the simulator, where an event that is already due
 * can overtake such a message. If the search allowed it, every retry could lengthen the node's own queue: the ABD
 * example then exceeds five million states before it finds its known bug.
 */
export type ExploredNetwork = 'set' | 'multiset' | 'fifo';

/**
 * Ends a path where `when` holds. The last step is still judged, but its state is neither counted nor explored. If an
 * `eventually` property is still missing something there, the model check does not establish it.
 */
// biome-ignore lint/suspicious/noExplicitAny: only the fold knows the type of its state
export type Prune<S = any, T extends ProtocolTypes = JsonTypes> = Fold<S, T> & {
  readonly when: (state: S) => boolean;
  readonly goal?: Goal;
};

/**
 * A condition on a prune's state that some path must reach. If none does, the search has not exercised what the model
 * check is about, and the rules that were not violated are not established. It is part of a prune because a separate
 * fold would add states.
 */
export interface Goal {
  /** A sentence without its full stop: "p1 makes a second attempt". */
  readonly what: string;
  // biome-ignore lint/suspicious/noExplicitAny: as above
  readonly reached: (state: any) => boolean;
}

export interface SearchBounds {
  /** Distinct states. Default 5,000,000. */
  readonly states?: number;
  /** Steps from the states where the search began. Default: no bound. */
  readonly depth?: number;
}

/** A search that looks for certain states. The next search begins there. */
export interface Stage {
  /**
   * Id of a `sometimes` property. The next stage begins in the first states that reach it, in the order of the search.
   */
  readonly goal: string;
  /** How many such states. Default 1. */
  readonly keep?: number;
  readonly bounds?: SearchBounds;
  /**
   * The maximum number of crashes up to the end of this stage, including those of earlier stages. Default: the model
   * check's `crashes.most`.
   */
  readonly crashes?: number;
}

export interface WorldModel {
  /** Programs see the nodes in this order. Only timers move clocks; write latencies are ignored. */
  readonly nodes: readonly NodePlan[];
  readonly network: ExploredNetwork;
  /**
   * No message passes between these two sides. A prune could express this too, but every undelivered message would add
   * states.
   */
  readonly partition?: readonly [readonly NodeId[], readonly NodeId[]];
  readonly workload?: AnyWorkload;
  /** Each node receives its requests in the order of `at`, but at any time: `at` only orders them. */
  readonly requests?: readonly RequestPlan[];
  /**
   * When an armed timer may fire: at any time, or only in an order that the durations of the node's timers allow.
   * Default 'any'.
   */
  readonly timers?: 'any' | 'ordered';
  /**
   * A crash may happen between any two effects, at the nodes listed in `among` (default: all), and `most` limits the
   * total. A crashed node may restart at any time. With `betweenHandlers`, no crash interrupts a handler, which leaves
   * far fewer states. Default: no crashes.
   */
  readonly crashes?: { readonly most: number; readonly among?: readonly NodeId[]; readonly betweenHandlers?: boolean };
  readonly properties: readonly AnyProperty[];
  readonly prunes?: readonly Prune[];
  /** A step that a prune ends violates nothing. Default: it is judged like any other. */
  readonly ignoresPrunedSteps?: boolean;
  readonly bounds?: SearchBounds;
  /** The searches to run before the final one. Default: none. */
  readonly stages?: readonly Stage[];
  /**
   * What `random()` may return at these nodes (default: all nodes): every outcome of the first calls in a handler is
   * explored (`OUTCOMES_MAX`). Without it, each call has one outcome, which depends on what the node can see.
   */
  readonly randoms?: { readonly outcomes: readonly number[]; readonly nodes?: readonly NodeId[] };
}

/** Whether the model's partition separates the nodes at these indexes. */
export function isCut({ nodes, partition }: WorldModel, from: number, to: number): boolean {
  const sideOf = (place: number) => partition?.findIndex((side) => side.includes(nodes[place]?.id ?? ''));
  const fromSide = sideOf(from);
  const toSide = sideOf(to);
  return (fromSide === 0 && toSide === 1) || (fromSide === 1 && toSide === 0);
}

export const defaults = { states: 5_000_000, keep: 1 } as const;

/** Whether the search must look for schedules that never end (`search/cycles.ts`). */
export const judgesCycles = ({ properties }: WorldModel): boolean => properties.some(needsWholeRun);

/** What is wrong with a model, as sentences: names that do not exist, and bounds that are invalid or unreachable. */
export function modelErrors(model: WorldModel): string[] {
  const errors = limitErrors(model);
  const ids = model.nodes.map((node) => node.id);
  const checkNodes = (what: string, named: readonly NodeId[]) => {
    for (const id of named) if (!ids.includes(id)) errors.push(`${what} names ${id}, which is not among the nodes.`);
  };
  if (ids.length === 0) errors.push('nodes is empty: there is nothing to explore.');
  if (new Set(ids).size < ids.length) errors.push('nodes lists the same node twice.');
  checkNodes('requests', [...new Set((model.requests ?? []).map((request) => request.node))]);
  checkNodes('partition', model.partition?.flat() ?? []);
  if (model.crashes !== undefined) {
    const { most, among } = model.crashes;
    checkNodes('crashes.among', among ?? []);
    if (!isCount(most))
      errors.push(
        `crashes.most must be a whole number ≥ 1, but it is ${most}. To disable crashes, omit the crashes field.`,
      );
    if (among?.length === 0) errors.push('crashes.among is empty, so crashes.most can never be reached.');
  }
  if (model.randoms !== undefined) {
    const { outcomes, nodes } = model.randoms;
    checkNodes('randoms.nodes', nodes ?? []);
    if (outcomes.length === 0 || outcomes.some((outcome) => !(outcome >= 0 && outcome < 1)))
      errors.push(
        'randoms.outcomes must be numbers that are at least 0 and less than 1, but they are ' +
          `[${outcomes.join(', ')}].`,
      );
  }
  errors.push(...boundErrors('bounds', model.bounds));
  for (const [i, stage] of (model.stages ?? []).entries()) errors.push(...stageErrors(model, stage, `stages[${i}]`));
  return errors;
}

/** The search stores nodes and properties as bits of a number, and has hashes for up to 255 crashes. */
function limitErrors({ nodes, properties, prunes = [], crashes }: WorldModel): string[] {
  const errors: string[] = [];
  const limit = (what: string, count: number, most: number) => {
    if (count > most) errors.push(`${what}: ${count} is more than the model checker's limit of ${most}.`);
  };
  limit('nodes', nodes.length, 30);
  limit('properties and prunes', properties.length + prunes.length, 30);
  limit('crashes.most', crashes?.most ?? 0, 255);
  for (const { id, on } of properties) {
    for (const kind of ['observe', 'healed', 'handled'] as const)
      if (on[kind] !== undefined)
        errors.push(`the property ${id} watches \`${kind}\`, which never happens in a model check.`);
  }
  return errors;
}

function stageErrors(
  { properties, crashes: mayCrash }: WorldModel,
  { goal, keep, bounds, crashes }: Stage,
  place: string,
): string[] {
  const errors = boundErrors(`${place}.bounds`, bounds);
  const found = properties.find((property) => property.id === goal);
  if (found === undefined) errors.push(`${place}.goal is "${goal}", which is not among the properties.`);
  else if (found.kind !== 'sometimes')
    errors.push(`${place}.goal is "${goal}", which is not a \`sometimes\` property: no state reaches it.`);
  if (keep !== undefined && !isCount(keep)) errors.push(`${place}.keep must be a whole number ≥ 1, but it is ${keep}.`);
  if (crashes !== undefined && crashes > 0 && !mayCrash)
    errors.push(`${place}.crashes is ${crashes}, but the model check allows no crashes: set its crashes field too.`);
  if (crashes !== undefined && crashes !== 0 && !isCount(crashes))
    errors.push(`${place}.crashes must be a whole number ≥ 0, but it is ${crashes}.`);
  return errors;
}

function boundErrors(place: string, bounds: SearchBounds | undefined): string[] {
  return Object.entries(bounds ?? {}).flatMap(([name, value]) =>
    isCount(value) && value < 2_000_000_000
      ? []
      : [`${place}.${name} must be a whole number from 1 to 1,999,999,999, but it is ${value}.`],
  );
}

const isCount = (value: number): boolean => Number.isSafeInteger(value) && value >= 1;
