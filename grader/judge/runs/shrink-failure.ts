/**
 * Makes a failing run simpler before it is shown: the same failure with fewer events, faults and requests (step 3 in
 * `reports/index.ts`).
 */
import { Malformed, Reader } from '../../base/bytes.ts';
import { type Run, type WorldTest, worldOf } from '../../course/make-world.ts';
import { type Replay, shrink } from '../../explorer/shrink/shrink.ts';
import type { Trial } from '../../explorer/shrink/trial.ts';
import { GuestGone } from '../../sandbox/process/frames.ts';
import { Player } from '../../simulator/answers.ts';
import type { Bounds } from '../../simulator/effects.ts';
import type { Host } from '../../simulator/host.ts';
import type { ChoicePoint } from '../../simulator/observer.ts';
import { Misfit } from '../../simulator/trouble-bytes.ts';
import type { Answerer } from '../workers/answerer.ts';
import { type Ending, judgeRun } from './judge-run.ts';
import type { FailingRun } from './tally.ts';

/** The most replays for one failure: all of them together take a fraction of a second. */
export const REPLAYS_MAX = 400;
/** As many events as a person can follow. If a shrunk run has more, the next failing run is tried: it may become shorter. */
export const EVENTS_AIM = 40;

/**
 * The run to show: the first one, shrunk, or a later one when the first stays long. `alive` is called before each replay and
 * may throw.
 */
export function shortest(
  test: WorldTest,
  failing: readonly FailingRun[],
  answerer: Answerer,
  bounds: Bounds,
  alive: () => void,
): FailingRun | undefined {
  let best: FailingRun | undefined;
  for (const candidate of failing) {
    if (best !== undefined && (best.length <= EVENTS_AIM || best.ending.kind !== candidate.ending.kind)) break;
    // An exploration has already found a shortest path.
    const asItIs = test.kind === 'exploration' || isFinal(test, candidate);
    const simpler = asItIs ? candidate : shrunk(test, candidate, answerer, bounds, alive);
    if (simpler === undefined) return best ?? candidate;
    if (best === undefined || simpler.length < best.length) best = simpler;
  }
  return best;
}

/**
 * Whether the run must stay as it is. A Todo says what to write next, not what went wrong. A scenario's own rule is about
 * the steps of its script. And when a hand-written schedule breaks a rule about what must happen in the end, a shorter
 * schedule may be one in which it need not happen.
 */
function isFinal(test: WorldTest, { ending }: FailingRun): boolean {
  if (ending.kind === 'trouble') return ending.trouble.kind === 'todo';
  const { property } = ending.breach;
  return property === null || (test.kind === 'scenario' && property.kind === 'eventually');
}

/** The run itself when nothing can be left out; undefined when the program had to be stopped. */
function shrunk(
  test: Exclude<WorldTest, { readonly kind: 'exploration' }>,
  worst: FailingRun,
  answerer: Answerer,
  bounds: Bounds,
  alive: () => void,
): FailingRun | undefined {
  const { run, length } = worst;
  const scripted = test.kind === 'scenario';
  try {
    const trial = tried(test, run, new Player(new Reader(worst.answers)), bounds);
    if (trial === undefined) return worst;
    const { plan } = worldOf(test, run.seed);
    const replay = replayer(test, run.seed, answerer, bounds, alive);
    const { choices, replays, trial: simplest } = shrink({ plan, trial, scripted }, replay, REPLAYS_MAX);
    // The reader knows what the script does: change the run only if that saves events.
    if (choices.length === 0 || (scripted && simplest.events === length)) return worst;
    const simpler = { seed: run.seed, choices };
    answerer.begin(test, [simpler]);
    const { ending, events } = judgeRun(test, simpler, answerer.next(), bounds);
    const answers = answerer.answers().slice();
    answerer.end();
    if (!isFailing(ending)) return worst;
    return { run: simpler, ending, length: events, answers, shrunk: { fromEvents: length, replays } };
  } catch (error) {
    alive();
    if (!isOfGuest(error)) throw error;
    // The program had to be stopped in a replay, but it had already failed in a run of its own seed: that one is shown.
    answerer.discard();
    return undefined;
  }
}

const replayer =
  (test: WorldTest, seed: number, answerer: Answerer, bounds: Bounds, alive: () => void): Replay =>
  (candidates, failure, eventsMax) => {
    const runs = candidates.map((choices): Run => ({ seed, choices, eventsMax }));
    let found: ReturnType<Replay>;
    answerer.begin(test, runs);
    for (const [place, run] of runs.entries()) {
      alive();
      const trial = triedIfPossible(test, run, answerer.next(), bounds);
      if (trial?.failure !== failure || trial.events > eventsMax) continue;
      found = { place, trial };
      break;
    }
    answerer.end();
    return found;
  };

const isOfGuest = (error: unknown): boolean =>
  error instanceof Misfit || error instanceof Malformed || error instanceof GuestGone;

/** A test may rely on a node or a request that a smaller world lacks, and throw there. That must not cost the student the report. */
function triedIfPossible(test: WorldTest, run: Run, host: Host, bounds: Bounds): Trial | undefined {
  try {
    return tried(test, run, host, bounds);
  } catch (error) {
    if (isOfGuest(error)) throw error;
    return undefined;
  }
}

function tried(test: WorldTest, run: Run, host: Host, bounds: Bounds): Trial | undefined {
  const choicePoints: ChoicePoint[] = [];
  const { ending, world, events } = judgeRun(test, run, host, bounds, { choicePoint: (it) => choicePoints.push(it) });
  const failure = nameOf(ending);
  return failure === undefined ? undefined : { failure, events, end: world.now, choicePoints };
}

const isFailing = (ending: Ending): ending is FailingRun['ending'] =>
  ending.kind === 'broken' || ending.kind === 'trouble';

/** Equal failures have equal names: the rule, or the kind of trouble and its place in the source. */
function nameOf(ending: Ending): string | undefined {
  switch (ending.kind) {
    case 'broken':
      return `rule ${(ending.breach.earlier?.rule ?? ending.breach.property)?.id ?? ''}`;
    case 'trouble': {
      const { kind, text, at } = ending.trouble;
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
