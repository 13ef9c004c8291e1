/**
 * Finds the events that a failure needs. That takes hundreds of replays, so the guest checks the rule itself. The judge
 * can afford to believe it, because the answer only chooses what is drawn.
 */

import { Folds } from '../../../engine/checkers/folds.ts';
import { contextOf } from '../../../engine/checkers/property.ts';
import { neededEvents } from '../../../engine/shrinker/needed-events.ts';
import type { NodeBackend } from '../../../engine/simulator/backend.ts';
import type { Bounds } from '../../../engine/simulator/effects.ts';
import type { Observer } from '../../../engine/simulator/observer.ts';
import { PartialReplay, RecordedSchedule } from '../../../engine/simulator/partial-replay.ts';
import type { WorldPlan } from '../../../engine/simulator/plan.ts';
import type { World } from '../../../engine/simulator/world.ts';
import { isFault } from '../../../engine/trace/awaited.ts';
import { eventOf, type HandlerEvent, refOf, type TraceEvent } from '../../../engine/trace/events.ts';
import { makeWorld, type Run, type WorldTest } from '../../course/make-world.ts';
import { withOnly, withOnlyGuarantees } from '../../course/rules-of.ts';

export interface NeededRequest {
  readonly run: Run;
  /** The property that the run violates; null if it ends in a node error. */
  readonly property: string | null;
  /** Only a guarantee with that id counts. Default: a step does too. */
  readonly isGuarantee?: boolean;
  /** In events replayed. */
  readonly budget: number;
}

/** How a run or a replay fails: the sentence, and the numbers of the events that it cites. */
interface Failure {
  readonly because: string;
  readonly cited: readonly number[];
}

/** Simulates a run up to its failure, so that parts of it can be replayed with this program or with another. */
export function recordFailure(
  given: WorldTest,
  { run, property, isGuarantee = false }: Omit<NeededRequest, 'budget'>,
  backend: NodeBackend,
  bounds: Bounds,
) {
  const test = withOnly(isGuarantee ? withOnlyGuarantees(given) : given, property);
  const properties = 'properties' in test ? test.properties : [];
  const schedule = new RecordedSchedule();
  const { events } = schedule;
  let folds: Folds;
  const observerOf = (plan: WorldPlan): Observer => {
    folds = new Folds(properties, contextOf(plan.nodes, plan));
    return { wants: folds.wants, fact: (kind, fact) => folds.fact(kind, fact) };
  };
  const failureIn = ({ outcome }: World): Failure | undefined => {
    if (outcome?.kind === 'node-error') return { because: outcome.nodeError.text, cited: [outcome.event] };
    const { violation } = folds.violated[0] ?? folds.atEnd(refOf(events.length - 1, 0)).violated[0] ?? {};
    return violation && { because: violation.because, cited: [violation.first, violation.second].map(eventOf) };
  };
  const recording = (plan: WorldPlan): Observer => ({
    ...observerOf(plan),
    event: (event) => schedule.add(event, world),
  });
  const world = makeWorld(test, run, backend, recording, bounds);
  world.run();
  return {
    events,
    played: new Set(world.states.filter(({ role }) => test.protocol.roles[role]?.isPlayed).map(({ id }) => id)),
    preloaded: new Set(world.states.filter(({ plan }) => plan.storage !== undefined).map(({ id }) => id)),
    failure: failureIn(world),
    replay(numbers: readonly number[], program: NodeBackend) {
      const { setup } = world;
      const replay = new PartialReplay({ ...setup, backend: program, observer: observerOf(setup.plan) }, schedule);
      try {
        replay.run(numbers, world.now);
        return { done: replay.done, failure: failureIn(replay.world) };
      } catch {
        return { done: replay.done, failure: undefined }; // a rule may rely on an event that is missing
      }
    },
  };
}

/**
 * The numbers of the events to draw, in order: the faults, and what else it takes to fail with the same sentence and
 * the same values. The events of played nodes are left out, and so are first boots from empty storage that only set
 * timers. Null if the failure does not recur when its schedule is replayed.
 */
export function findNeeded(
  test: WorldTest,
  request: NeededRequest,
  newBackend: () => NodeBackend,
  bounds: Bounds,
): number[] | null {
  const { events, played, preloaded, failure, replay } = recordFailure(test, request, newBackend(), bounds);
  if (failure === undefined) return null;
  const isPlayed = (event: TraceEvent) => event.kind === 'handler' && played.has(event.node);
  const isAlwaysDrawn = (event: TraceEvent) => isFault(event) || failure.cited.includes(event.n);
  const recorded = events.map(valuesIn);
  // A diagram shows the recorded values. If one of them came from an event that is left out, it would seem to come
  // from nowhere, like the commit of a transaction that nobody began.
  const actsAlike = (event: TraceEvent) => isPlayed(event) || valuesIn(event) === recorded[event.n];
  const needed = neededEvents({
    events,
    budget: request.budget,
    isFixed: (event) => isPlayed(event) || isAlwaysDrawn(event),
    replay(numbers) {
      const { done, failure: found } = replay(numbers, newBackend());
      const isSame = JSON.stringify(found) === JSON.stringify(failure);
      return { done, failsAlike: isSame && [...done.values()].every(actsAlike) };
    },
  });
  const isPlainBoot = (event: TraceEvent) =>
    event.kind === 'handler' &&
    event.cause.kind === 'start' &&
    !preloaded.has(event.node) &&
    visibleEffects(event).length === 0;
  const hidden = new Set(
    events.filter((event) => (isPlayed(event) || isPlainBoot(event)) && !isAlwaysDrawn(event)).map(({ n }) => n),
  );
  return needed?.filter((n) => !hidden.has(n)) ?? null;
}

/** What a handler receives, sends, stores and outputs, as a string to compare. */
function valuesIn(event: TraceEvent): string {
  if (event.kind !== 'handler') return '';
  return JSON.stringify([event.cause.kind === 'deliver' ? event.cause.message : null, visibleEffects(event)]);
}

/** A send lacks its fate, because a replay has no network. */
function visibleEffects({ effects }: HandlerEvent): object[] {
  return effects.flatMap((effect): object[] => {
    if (effect.kind === 'send') return [{ to: effect.to, message: effect.message }];
    return effect.kind === 'write' || effect.kind === 'put' || effect.kind === 'output' ? [effect] : [];
  });
}
