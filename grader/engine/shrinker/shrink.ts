/**
 * Makes a failing run simpler: it leaves out what the failure does not need, and gives the rest rounder times. It
 * expresses both as choices (`engine/simulator/deviations.ts`). A run counts as simpler if it fails in the same way and
 * has no more events. Unusual values and large sizes go first, then a walk's moves, faults, requests, nodes, messages
 * and times, in chunks and then one by one, until nothing more can be removed or the budget is spent. The shrinker uses
 * no randomness and leaves the running to its caller, so it always shrinks the same run in the same way.
 */
import type { Json } from '#contract';
import type { WorldPlan } from '../simulator/plan.ts';
import type { Choice } from '../trace/transcript.ts';
import * as simplify from './candidates.ts';
import type { Choices, Trial } from './trial.ts';

/**
 * Finds the first candidate that fails in the way that `failure` names, within `eventsMax` events; undefined when none
 * does. Later candidates need not run, and no run needs to continue beyond `eventsMax`.
 */
export type Replay = (
  candidates: readonly (readonly Choice[])[],
  failure: string,
  eventsMax: number,
) => { readonly place: number; readonly trial: Trial } | undefined;

export interface Shrinkable {
  /** The plan that the test generates from the seed, with the substitutes that these choices ask for. */
  readonly planOf: (choices: readonly Choice[]) => WorldPlan;
  readonly trial: Trial;
  /** The run has a script. A script names nodes and waits for specific times, so neither may change. */
  readonly scripted: boolean;
  /** Nothing may be left out or moved, so only the test's own substitutes are tried. */
  readonly isFixed?: boolean;
}

/** The maximum number of replays, and of events in all of them. Each replay costs the length of the run it shrinks. */
export interface Budget {
  readonly replays: number;
  readonly events: number;
}

export interface Shrunk {
  readonly choices: readonly Choice[];
  readonly trial: Trial;
  readonly replays: number;
}

/** Candidates in one call of `Replay`, which may run several of them in advance. */
const BATCH = 6;
/** Only a run with more events than this is worth a `jump`. */
const LONG = 20;
/** How much of the budget may go to substitutes before anything is left out. */
const SUBSTITUTES_SHARE = 0.5;

export function shrink({ planOf, trial, scripted, isFixed }: Shrinkable, replay: Replay, budget: Budget): Shrunk {
  const shrinker = new Shrinker(trial, replay, budget);
  shrinker.withShare(isFixed ? 1 : SUBSTITUTES_SHARE, () => substitute(shrinker));
  const plan = planOf(asList(shrinker.choices));
  if (isFixed) return shrinker.result(plan);
  const chances = simplify.filterDecisions(shrinker.trial);
  if (chances.length > 0) shrinker.step([shrinker.with(chances)], shrinker.trial.events);
  const mayBeLate = simplify.delaysVary(plan);
  const passes: readonly (() => boolean)[] = [
    () => shrinker.leaveOut(() => simplify.moves(shrinker.trial)),
    () => shrinker.leaveOut(() => simplify.faults(plan, shrinker.trial, scripted)),
    () => shrinker.leaveOut(() => simplify.goodDisks(plan)),
    () =>
      shrinker.leaveOut(() => simplify.requests(plan, shrinker.trial), {
        also: (choices, chunk) => simplify.renumbered(plan, shrinker.trial, shrinker.choices, choices, chunk),
      }),
    () => !scripted && shrinker.leaveOut(() => simplify.nodes(plan)),
    () => shrinker.leaveOut(() => simplify.ordinaryValues(shrinker.trial)),
    () => !scripted && shrinker.tryAlternatives(simplify.healing(plan)),
    () => shrinker.leaveOut(() => simplify.unfiltered(shrinker.trial)),
    () => shrinker.leaveOut(() => simplify.disks(plan, shrinker.trial)),
    () => mayBeLate && shrinker.leaveOut(() => simplify.kindsLate(shrinker.trial), { fewer: true }),
    () => mayBeLate && shrinker.leaveOut(() => simplify.messagesLate(shrinker.trial), { fewer: true }),
    () =>
      !scripted &&
      simplify
        .earlierRequests(plan, shrinker.choices, shrinker.trial)
        .some((moves) => shrinker.tryAlternatives(moves, true)),
    () => !scripted && shrinker.jump(simplify.redrawn(shrinker.trial, shrinker.choices)),
    () => shrinker.leaveOut(() => simplify.clocks(plan)),
    () => !scripted && shrinker.tryAlternatives([[{ identity: 'times', deviation: 'whole' }]]),
    () => shrinker.tryAlternatives(simplify.delays(plan)),
  ];
  for (let progress = true; progress;) {
    progress = false;
    for (const pass of passes) if (pass()) progress = true;
  }
  return shrinker.result(plan);
}

/**
 * Most failures need no unusual value, which one replay shows. Sizes are tried only here, because a smaller world has
 * other faults and requests, to which later choices would not apply.
 */
function substitute(shrinker: Shrinker): void {
  const values = () => simplify.ordinaryValues(shrinker.trial);
  shrinker.tryAlternatives([values()]);
  const { trial } = shrinker;
  for (const sizes of simplify.smallerSizes(trial)) shrinker.tryAlternatives(sizes);
  // Finding out which values are needed takes many replays, and those are cheaper in a smaller world.
  shrinker.leaveOut(values, { hasTriedAll: shrinker.trial === trial });
}

interface LeavingOut {
  /** Accept a run only if it has fewer events: delaying a message does not in itself simplify a run. */
  readonly fewer?: boolean;
  /** Leaving out everything has just been tried, so start with halves. */
  readonly hasTriedAll?: boolean;
  /** Other ways to leave a chunk out, tried after the direct one. */
  readonly also?: (choices: Choices, chunk: readonly Choice[]) => readonly Choices[];
}

class Shrinker {
  trial: Trial;
  choices: Choices = new Map();
  private replays = 0;
  private events = 0;
  private readonly replay: Replay;
  private budget: Budget;

  constructor(trial: Trial, replay: Replay, budget: Budget) {
    this.trial = trial;
    this.replay = replay;
    this.budget = budget;
  }

  /** How many more replays the budget allows. */
  private get replaysLeft(): number {
    const affordable = Math.floor((this.budget.events - this.events) / this.trial.events);
    return Math.max(0, Math.min(this.budget.replays - this.replays, affordable));
  }

  /** During `work`, the budget is only this share of the whole, from 0 to 1. */
  withShare(share: number, work: () => void): void {
    const whole = this.budget;
    this.budget = { replays: Math.floor(share * whole.replays), events: share * whole.events };
    work();
    this.budget = whole;
  }

  /**
   * Tries to leave out everything, then halves, quarters and so on down to single items. Calls `list` again after each
   * success, because leaving out one item may remove others too.
   */
  leaveOut(list: () => readonly Choice[], how: LeavingOut = {}): boolean {
    let progress = false;
    const largest = Math.ceil(this.notYetChosen(list()).length / (how.hasTriedAll ? 2 : 1));
    for (let size = largest; size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
      let rest = this.notYetChosen(list());
      while (rest.length > 0 && this.replaysLeft > 0) {
        const chunks = chunked(rest, size).slice(0, BATCH);
        const tries = chunks.flatMap((chunk, place) => this.ways(chunk, how).map((choices) => ({ choices, place })));
        const taken = this.step(
          tries.map(({ choices }) => choices),
          this.trial.events - (how.fewer ? 1 : 0),
        );
        rest = rest.slice(size * (taken === undefined ? chunks.length : (tries[taken]?.place ?? 0) + 1));
        if (taken === undefined) continue;
        progress = true;
        const still = new Set(list().map(({ identity }) => identity));
        rest = rest.filter(({ identity }) => still.has(identity));
      }
    }
    return progress;
  }

  /** Uses the first of these candidates that works. */
  tryAlternatives(ways: readonly (readonly Choice[])[], fewer = false): boolean {
    if (!fewer && ways.some((way) => this.notYetChosen(way).length === 0)) return false;
    const candidates = ways.map((way) => this.with(way));
    return this.step(candidates, this.trial.events - (fewer ? 1 : 0)) !== undefined;
  }

  /** Moves on to a different, shorter run that fails in the same way: for when small steps make no progress. */
  jump(candidates: readonly Choices[]): boolean {
    if (this.trial.events <= LONG) return false;
    for (const some of chunked(candidates, BATCH))
      if (this.step(some, this.trial.events - 1) !== undefined) return true;
    return false;
  }

  /** Continues from the first candidate that makes the run simpler, and returns its index. */
  step(wanted: readonly Choices[], eventsMax: number): number | undefined {
    const candidates = wanted.slice(0, this.replaysLeft);
    if (candidates.length === 0) return undefined;
    const simpler = this.replay(candidates.map(asList), this.trial.failure, eventsMax);
    const replays = simpler === undefined ? candidates.length : simpler.place + 1;
    this.replays += replays;
    this.events += replays * this.trial.events;
    if (simpler === undefined) return undefined;
    this.trial = simpler.trial;
    this.choices = candidates[simpler.place] as Choices; // one of the candidates
    return simpler.place;
  }

  with(chunk: readonly Choice[]): Choices {
    const map = new Map(this.choices);
    for (const { identity, deviation } of chunk) map.set(identity, merged(map.get(identity), deviation));
    return map;
  }

  /** The result, without choices that turned out to have no effect. */
  result(plan: WorldPlan): Shrunk {
    const needed = simplify.needed(plan, this.trial, this.choices);
    const { trial, replays, choices } = this;
    const enough =
      needed.size < choices.size && this.replay([asList(needed)], trial.failure, trial.events)?.trial.end === trial.end;
    return { choices: asList(enough ? needed : choices), trial, replays };
  }

  private ways(chunk: readonly Choice[], { also }: LeavingOut): readonly Choices[] {
    const direct = this.with(chunk);
    return [direct, ...(also?.(direct, chunk) ?? [])];
  }

  private notYetChosen(list: readonly Choice[]): readonly Choice[] {
    return list.filter(({ identity, deviation }) => {
      const had = this.choices.get(identity);
      return had === undefined || JSON.stringify(merged(had, deviation)) !== JSON.stringify(had);
    });
  }
}

const chunked = <T>(list: readonly T[], size: number): readonly (readonly T[])[] =>
  Array.from({ length: Math.ceil(list.length / size) }, (_, i) => list.slice(i * size, (i + 1) * size));

const asList = (choices: Choices): readonly Choice[] =>
  [...choices].map(([identity, deviation]) => ({ identity, deviation }));

const isRecord = (value: Json | undefined): value is { readonly [key: string]: Json } =>
  typeof value === 'object' && value !== null;

/** Two deviations of one message are merged field by field. */
const merged = (had: Json | undefined, more: Json): Json =>
  isRecord(had) && isRecord(more) ? { ...had, ...more } : more;
