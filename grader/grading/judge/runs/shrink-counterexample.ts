/**
 * Shrinks a failing run before it is shown, to get the same failure with fewer events, faults and requests (step 3 in
 * `views/reports/index.ts`).
 */

import type { Bounds, ChoicePoint, NodeBackend, Trial } from '#engine';
import { Malformed, Player, Reader, type Replay, ReplayMismatch, shrink } from '#engine';
import { type Run, type WorldTest, worldOf } from '../../course/make-world.ts';
import { GuestGone } from '../../sandbox/process/frames.ts';
import type { Runner } from '../workers/guest-runner.ts';
import { type Ending, judgeRun } from './judge-run.ts';
import type { FailingRun } from './tally.ts';

/** The maximum number of replays for one failing run. Together they take a fraction of a second. */
export const REPLAYS_MAX = 400;
/**
 * As many events as a person can follow. If a shrunk run has more, the next failing run is tried: it may become
 * shorter.
 */
export const EVENTS_AIM = 40;

/**
 * The run to show: the first one, shrunk, or a later one if the first is still long. `alive` is called before each
 * replay and may throw.
 */
export function shortest(
  test: WorldTest,
  failing: readonly FailingRun[],
  runner: Runner,
  bounds: Bounds,
  alive: () => void,
): FailingRun | undefined {
  let best: FailingRun | undefined;
  for (const candidate of failing) {
    if (best !== undefined && (best.length <= EVENTS_AIM || best.ending.kind !== candidate.ending.kind)) break;
    // A model check has already found a shortest path.
    const asItIs = test.kind === 'model-check' || isFinal(test, candidate);
    const simpler = asItIs ? candidate : shrunk(test, candidate, runner, bounds, alive);
    if (simpler === undefined) return best ?? candidate;
    if (best === undefined || simpler.length < best.length) best = simpler;
  }
  return best;
}

/**
 * Whether the run must not be shrunk. A Todo says what to write next, not what went wrong. A scenario's own rule refers
 * to the steps of its script. And if a hand-written schedule violates a liveness property, a shorter schedule may be
 * one in which the expected event need not happen.
 */
function isFinal(test: WorldTest, { ending }: FailingRun): boolean {
  if (ending.kind === 'node-error') return ending.nodeError.kind === 'todo';
  const { property } = ending.violation;
  return property === null || (test.kind === 'scenario' && property.kind === 'eventually');
}

/** Returns the run itself if nothing can be removed, or undefined if the program had to be stopped. */
function shrunk(
  test: Exclude<WorldTest, { readonly kind: 'model-check' }>,
  worst: FailingRun,
  runner: Runner,
  bounds: Bounds,
  alive: () => void,
): FailingRun | undefined {
  const { run, length } = worst;
  const scripted = test.kind === 'scenario';
  try {
    const trial = tried(test, run, new Player(new Reader(worst.answers)), bounds);
    if (trial === undefined) return worst;
    const { plan } = worldOf(test, run.seed);
    const replay = replayer(test, run.seed, runner, bounds, alive);
    const { choices, replays, trial: simplest } = shrink({ plan, trial, scripted }, replay, REPLAYS_MAX);
    // The reader knows what the script does, so change the run only if that saves events.
    if (choices.length === 0 || (scripted && simplest.events === length)) return worst;
    const simpler = { seed: run.seed, choices };
    runner.begin(test, [simpler]);
    const { ending, events } = judgeRun(test, simpler, runner.next(), bounds);
    const answers = runner.answers().slice();
    runner.end();
    if (!isFailing(ending)) return worst;
    return { run: simpler, ending, length: events, answers, shrunk: { fromEvents: length, replays } };
  } catch (error) {
    alive();
    if (!isOfGuest(error)) throw error;
    // The program had to be stopped in a replay, but it had already failed in a run with the original seed, so show
    // that one.
    runner.discard();
    return undefined;
  }
}

const replayer =
  (test: WorldTest, seed: number, runner: Runner, bounds: Bounds, alive: () => void): Replay =>
  (candidates, failure, eventsMax) => {
    const runs = candidates.map((choices): Run => ({ seed, choices, eventsMax }));
    let found: ReturnType<Replay>;
    runner.begin(test, runs);
    for (const [place, run] of runs.entries()) {
      alive();
      const trial = triedIfPossible(test, run, runner.next(), bounds);
      if (trial?.failure !== failure || trial.events > eventsMax) continue;
      found = { place, trial };
      break;
    }
    runner.end();
    return found;
  };

const isOfGuest = (error: unknown): boolean =>
  error instanceof ReplayMismatch || error instanceof Malformed || error instanceof GuestGone;

/**
 * A test may rely on a node or a request that a smaller world lacks, and throw there. That must not cost the student
 * the report.
 */
function triedIfPossible(test: WorldTest, run: Run, backend: NodeBackend, bounds: Bounds): Trial | undefined {
  try {
    return tried(test, run, backend, bounds);
  } catch (error) {
    if (isOfGuest(error)) throw error;
    return undefined;
  }
}

function tried(test: WorldTest, run: Run, backend: NodeBackend, bounds: Bounds): Trial | undefined {
  const choicePoints: ChoicePoint[] = [];
  const { ending, world, events } = judgeRun(test, run, backend, bounds, {
    choicePoint: (it) => choicePoints.push(it),
  });
  const failure = nameOf(ending);
  return failure === undefined ? undefined : { failure, events, end: world.now, choicePoints };
}

const isFailing = (ending: Ending): ending is FailingRun['ending'] =>
  ending.kind === 'violated' || ending.kind === 'node-error';

/** Identical failures get the same name: the rule, or the kind of node error and its place in the source. */
function nameOf(ending: Ending): string | undefined {
  switch (ending.kind) {
    case 'violated':
      return `rule ${(ending.violation.earlier?.rule ?? ending.violation.property)?.id ?? ''}`;
    case 'node-error': {
      const { kind, text, at } = ending.nodeError;
      return `${kind} ${at === undefined ? text : `${at.file}:${at.line}`}`;
    }
    case 'held':
    case 'not-established':
    case 'endless':
      return undefined;
    default:
      return ending satisfies never;
  }
}
