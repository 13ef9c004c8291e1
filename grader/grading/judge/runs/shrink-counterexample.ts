/**
 * Shrinks a failing run that is to be shown, to get the same failure with fewer events, faults and requests (step 4 in
 * `views/README.md`).
 */

import { Malformed, Reader } from '../../../engine/base/bytes.ts';
import { type Offer, substitutesOf } from '../../../engine/base/substitutes.ts';
import { ordinaryValues } from '../../../engine/shrinker/candidates.ts';
import { type Replay, shrink } from '../../../engine/shrinker/shrink.ts';
import type { Trial } from '../../../engine/shrinker/trial.ts';
import { Player } from '../../../engine/simulator/answers.ts';
import type { NodeBackend } from '../../../engine/simulator/backend.ts';
import type { Bounds } from '../../../engine/simulator/effects.ts';
import { ReplayMismatch } from '../../../engine/simulator/node-error-bytes.ts';
import type { ChoicePoint } from '../../../engine/simulator/observer.ts';
import { isWalk, withoutOmittedMoves } from '../../../engine/simulator/walk-moves.ts';
import { eventOf, type TraceEvent } from '../../../engine/trace/events.ts';
import type { Choice } from '../../../engine/trace/transcript.ts';
import { isForgoing } from '../../course/liberties.ts';
import { type Run, type WorldTest, worldOf } from '../../course/make-world.ts';
import { withOnly } from '../../course/rules-of.ts';
import { GuestGone } from '../../sandbox/process/frames.ts';
import type { Shown, TestFailure } from '../kinds/test-failure.ts';
import type { Counterexample } from '../report.ts';
import type { Runner } from '../workers/guest-runner.ts';
import { describeRun, type Origin, withDiagnosis, withViolatedStep } from './counterexample.ts';
import { type Ending, judgeRun } from './judge-run.ts';
import { withNeeded } from './needed.ts';
import { diagnosisOf, hasSameSchedule } from './unusual-values.ts';

/** The maximum number of replays for one failing run. */
export const REPLAYS_MAX = 400;
/** The maximum number of events in all those replays: half a second's worth, and more for a named test or a walk. */
const budgets = { usual: 20_000, named: 60_000 };
/** The guest runs ahead of the judge, which wastes too much if the candidates have more events than this. */
const BATCHED_MAX = 100;
/** How many events past the failure a run with ordinary values may take to reach its end. */
const CONFIRMING_MAX = 5000;

export interface Shrinking {
  readonly test: WorldTest;
  readonly bounds: Bounds;
  readonly origin: Origin;
  /** Whether the test was asked for by name, which is worth more replays of a long run. */
  readonly isNamed: boolean;
  /** The same test with only one step. If present, the run must still violate that first, and its result says where. */
  readonly step?: WorldTest;
  /** Called before each replay. It throws if the job has been cancelled. */
  readonly checkCancelled: () => void;
}

/**
 * Simulates the failure's run again, shrinks it and describes it. Returns undefined if the failure does not recur, or
 * if the program has to be stopped.
 */
export function shrinkFailure(shrinking: Shrinking, failure: TestFailure, runner: Runner): Shown | undefined {
  const { run, length } = failure;
  if (run === undefined) return undefined;
  const job = narrowedTo(failure, shrinking);
  const original = unlessStopped(job, runner, () => simulate(job, run, length, runner));
  if (original === undefined) return undefined;
  let best = withLibertyDiagnosis(original.shown, failure);
  unlessStopped(job, runner, () => {
    best = withLibertyDiagnosis(shrinkRun(job, run, original, runner) ?? best, failure);
    best = { ...best, counterexample: withNeeded(best.counterexample, job.test, job.isNamed, runner) };
  });
  return best;
}

/** Like `shrinkFailure`, but without shrinking. */
export function describeUnshrunk(shrinking: Shrinking, failure: TestFailure, runner: Runner): Shown | undefined {
  const { run, length } = failure;
  const job = narrowedTo(failure, shrinking);
  const shown = run && unlessStopped(job, runner, () => simulate(job, run, length, runner))?.shown;
  return shown && withLibertyDiagnosis(shown, failure);
}

const withLibertyDiagnosis = (shown: Shown, { excused }: TestFailure): Shown =>
  excused ? { ...shown, counterexample: withDiagnosis(shown.counterexample, excused.diagnosis) } : shown;

/** The test judges only the rule that the failure violates, if any. */
function narrowedTo(failure: TestFailure, shrinking: Shrinking): Shrinking {
  const { id, verdict } = failure.excused ?? failure;
  return { ...shrinking, test: withOnly(shrinking.test, verdict === 'violated' ? id : null) };
}

/** Returns undefined if the program has to be stopped during `work`. */
export function unlessStopped<T>(
  { checkCancelled }: Pick<Shrinking, 'checkCancelled'>,
  runner: Runner,
  work: () => T,
): T | undefined {
  try {
    return work();
  } catch (error) {
    checkCancelled();
    if (!isGuestError(error)) throw error;
    runner.discard();
    return undefined;
  }
}

interface Simulated {
  readonly shown: Shown;
  readonly ending: Ending;
  readonly answers: Uint8Array;
}

/** `length`: the guest need not simulate more events than this. A path of a model check ends by itself. */
function simulate(job: Shrinking, run: Run, length: number, runner: Runner) {
  const { test, bounds, origin } = job;
  runner.engineNotes();
  runner.begin(test, [test.kind === 'model-check' ? run : { ...run, eventsMax: length }]);
  const { ending } = judgeRun(test, run, runner.next(), bounds);
  const answers = runner.answers().slice();
  runner.end();
  const counterexample = describeRun(test, run, answers, bounds, origin);
  const engineNote = ending.kind === 'node-error' ? runner.engineNotes().at(-1) : undefined;
  if (counterexample === null) return undefined;
  const step = violatedStepIn(job, run, length, answers);
  const shown = { counterexample: step ? withViolatedStep(counterexample, step) : counterexample, engineNote };
  return { shown, ending, answers };
}

/** How the first so many events of a recorded run violate the job's step. Undefined if they do not, or it has none. */
function violatedStepIn(
  { step, bounds }: Shrinking,
  run: Run,
  eventsMax: number,
  answers: Uint8Array,
): Counterexample['violatedStep'] {
  const { ending } = step ? judgeRun(step, { ...run, eventsMax }, new Player(new Reader(answers)), bounds) : {};
  if (ending?.kind !== 'violated' || ending.violation.property === null) return undefined;
  const { property, found, because } = ending.violation;
  return { id: property.id, event: eventOf(found), because };
}

/**
 * Whether the schedule must stay as it is. A scenario's own rule refers to the steps of its script. And if a scenario
 * violates a liveness property, a shorter schedule may be one in which the expected event need not happen.
 */
function isFixed(test: WorldTest, ending: Ending): boolean {
  if (ending.kind === 'node-error') return false;
  const property = ending.kind === 'violated' ? ending.violation.property : null;
  return property === null || (test.kind === 'scenario' && property.kind === 'eventually');
}

/** Returns undefined if the run should not be shrunk. */
function shrinkRun(
  job: Shrinking,
  run: Run,
  { shown: original, ending, answers }: Simulated,
  runner: Runner,
): Shown | undefined {
  const { test, bounds, isNamed } = job;
  // A model check has already found a shortest path, and a run with other choices is the one that was asked for.
  if (test.kind === 'model-check' || !(isWalk(run.choices) || run.choices.every(isForgoing))) return undefined;
  // A Todo says what to write next, not what went wrong.
  if (ending.kind === 'node-error' && ending.nodeError.kind === 'todo') return undefined;
  const scripted = test.kind === 'scenario';
  const trial = runTrial(test, run, new Player(new Reader(answers)), bounds);
  if (trial === undefined) return undefined;
  const planOf = (choices: readonly Choice[]) => worldOf(test, run.seed, substitutesOf(choices)).plan;
  const budget = { replays: REPLAYS_MAX, events: isNamed || isWalk(run.choices) ? budgets.named : budgets.usual };
  const {
    choices,
    replays,
    trial: simplest,
  } = shrink({ planOf, trial, scripted, isFixed: isFixed(test, ending) }, replayer(job, run, runner), budget);
  // The reader knows what the script does, so change the run only if that saves events or takes a substitute.
  const isSimpler = simplest.events < trial.events || simplest.offers?.length !== trial.offers?.length;
  if (choices.length === 0 || (scripted && !isSimpler)) return withValueDiagnosis(job, run, trial, original, runner);
  const smaller = { seed: run.seed, choices: withoutOmittedMoves([...run.choices, ...choices]) };
  const shown = simulate(job, smaller, simplest.events, runner)?.shown;
  if (shown === undefined) return undefined;
  const counterexample = { ...shown.counterexample, shrunk: { fromEvents: trial.events, replays } };
  return withValueDiagnosis(job, smaller, simplest, { ...shown, counterexample }, runner);
}

/**
 * Adds a diagnosis if the run still has unusual values, and with ordinary ones the same schedule runs to its end
 * without this failure.
 */
function withValueDiagnosis(job: Shrinking, run: Run, trial: Trial, shown: Shown, runner: Runner): Shown {
  const values = trial.offers?.filter((it) => it.kind === 'unusual') ?? [];
  if (values.length === 0) return shown;
  const choices = [...run.choices, ...ordinaryValues(trial)];
  const ordinary = { seed: run.seed, choices, eventsMax: trial.events + CONFIRMING_MAX };
  const events: TraceEvent[] = [];
  runner.begin(job.test, [ordinary]);
  const backend = runner.next();
  const judged = ifPossible(() =>
    judgeRun(job.test, ordinary, backend, job.bounds, { event: (it) => events.push(it) }),
  );
  runner.end();
  if (judged?.ending.kind !== 'held') return shown;
  if (!hasSameSchedule(shown.counterexample, { nodes: judged.world.nodes, events })) return shown;
  return { ...shown, counterexample: withDiagnosis(shown.counterexample, diagnosisOf(values)) };
}

/** Whether the failure's run has no unusual values, or fails in the same way with ordinary ones in their place. */
export function failsWithOrdinaryValues(shrinking: Shrinking, failure: TestFailure, runner: Runner): boolean {
  const { run, length } = failure;
  if (run === undefined) return false;
  const job = narrowedTo(failure, shrinking);
  const trialOf = (choices: readonly Choice[], eventsMax: number) => {
    const changed = { seed: run.seed, choices: [...run.choices, ...choices], eventsMax };
    job.checkCancelled();
    runner.begin(job.test, [changed]);
    const backend = runner.next();
    const trial = ifPossible(() => runTrial(job.test, changed, backend, job.bounds));
    runner.end();
    return trial;
  };
  const isOrdinary = unlessStopped(job, runner, () => {
    const trial = trialOf([], length);
    if (trial === undefined) return false;
    if (!trial.offers?.some((it) => it.kind === 'unusual')) return true;
    return trialOf(ordinaryValues(trial), length + CONFIRMING_MAX)?.failure === trial.failure;
  });
  return isOrdinary ?? false;
}

const replayer =
  (job: Shrinking, { seed, choices: kept }: Run, runner: Runner): Replay =>
  (candidates, failure, eventsMax) => {
    const { test, bounds, step, checkCancelled } = job;
    const runs = candidates.map((choices): Run => ({ seed, choices: [...kept, ...choices], eventsMax }));
    const size = eventsMax > BATCHED_MAX ? 1 : runs.length;
    let found: ReturnType<Replay>;
    for (const [place, run] of runs.entries()) {
      checkCancelled();
      if (place % size === 0) runner.begin(test, runs.slice(place, place + size));
      const backend = runner.next();
      const trial = ifPossible(() => runTrial(test, run, backend, bounds));
      if (trial?.failure !== failure || trial.events > eventsMax) continue;
      if (step && !ifPossible(() => violatedStepIn(job, run, trial.events, runner.answers()))) continue;
      found = { place, trial };
      break;
    }
    runner.end();
    return found;
  };

const isGuestError = (error: unknown): boolean =>
  error instanceof ReplayMismatch || error instanceof Malformed || error instanceof GuestGone;

/**
 * A test may rely on a node or a request that a smaller world lacks, and throw there. That must not cost the student
 * the report.
 */
function ifPossible<T>(judge: () => T): T | undefined {
  try {
    return judge();
  } catch (error) {
    if (isGuestError(error)) throw error;
    return undefined;
  }
}

function runTrial(test: WorldTest, run: Run, backend: NodeBackend, bounds: Bounds): Trial | undefined {
  const choicePoints: ChoicePoint[] = [];
  const offers = new Map<string, Offer>();
  const onOffer = (it: Offer) => offers.set(it.identity, it);
  const { ending, world, events } = judgeRun(test, { ...run, onOffer }, backend, bounds, {
    choicePoint: (it) => choicePoints.push(it),
  });
  const failure = failureSignature(ending);
  return failure === undefined
    ? undefined
    : { failure, events, end: world.now, choicePoints, offers: [...offers.values()] };
}

/** Identical failures get the same name: the rule, or the kind of node error and its place in the source. */
function failureSignature(ending: Ending): string | undefined {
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
