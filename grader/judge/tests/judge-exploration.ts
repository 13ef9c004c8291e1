/** Judges one exploration. The search runs here; the guest only answers what a node does in one of its local states. */
import { Writer } from '../../base/bytes.ts';
import type { AnyProperty } from '../../checkers/property.ts';
import { compileProtocol } from '../../course/compile-protocol.ts';
import { choicesOf, makeWorld, type Run } from '../../course/make-world.ts';
import type { Exploration } from '../../course/suite.ts';
import { type Exploration as Explored, type ExploreHooks, explore } from '../../explorer/explore.ts';
import { defaults } from '../../explorer/model.ts';
import type { NodeAnswerer } from '../../explorer/nodes/node-answerer.ts';
import type { PathStep } from '../../explorer/paths/path.ts';
import { StateHost, Unreadable } from '../../explorer/paths/state-host.ts';
import { Recorder } from '../../simulator/answers.ts';
import type { Bounds } from '../../simulator/effects.ts';
import { blind } from '../../simulator/observer.ts';
import type { Failure, TestResult } from '../report.ts';
import { describeRun, type Origin } from '../runs/failure.ts';
import {
  byRule,
  judgeRule,
  neverAtRest,
  neverHappened,
  neverReached,
  notEstablished,
  type RuleVerdict,
} from '../verdict.ts';

export interface JudgedExploration {
  readonly ruleVerdicts: ReadonlyMap<string, RuleVerdict>;
  readonly explored: NonNullable<TestResult['explored']>;
  readonly failure: Failure | null;
}

interface LimitedExploration extends Pick<ExploreHooks, 'statesOnceBroken'> {
  readonly test: Exploration;
  readonly bounds: Bounds;
  readonly statesMax?: number | undefined;
}

export function judgeExploration(
  { test, bounds, statesMax = Number.POSITIVE_INFINITY, statesOnceBroken }: LimitedExploration,
  answering: NodeAnswerer,
  origin: Origin,
  onProgress: (states: number) => void,
): JudgedExploration {
  const of = Math.min(statesMax, test.bounds?.states ?? defaults.states);
  const explored = explore(
    { ...test, bounds: { ...test.bounds, states: of } },
    compileProtocol(test.protocol),
    answering,
    { onProgress, statesOnceBroken },
  );
  const { states, transitions, depth, resting, crashes, collisionBound, end } = explored;
  const figures = { states, transitions, depth, resting, crashes, collisionBound };
  const failure = failureOf(test, explored, answering, bounds, origin);
  // A violation that cannot be run again is no failure, and makes the whole search unreliable.
  const because = typeof failure === 'string' ? failure : undefined;
  const ruleVerdict = (property: AnyProperty): RuleVerdict =>
    because === undefined ? verdictOn(property, explored, statesMax) : notEstablished('hidden-state', because);
  return {
    ruleVerdicts: byRule(test.properties, ruleVerdict),
    explored: { exhausted: end.kind === 'exhausted' && because === undefined, ...figures },
    failure: typeof failure === 'string' ? null : failure,
  };
}

/** `statesMax`: the limit of the grading. */
function verdictOn(
  property: AnyProperty,
  { end, broken, reached, missed, states, resting, lasts }: Explored,
  statesMax: number,
): RuleVerdict {
  const lasting = property.kind === 'eventually';
  const [goal] = missed;
  return judgeRule({
    trouble: end.kind === 'threw' ? end.trouble : undefined,
    violation: broken.find((it) => it.property === property)?.because,
    open:
      end.kind === 'not-established' && !(property.kind === 'sometimes' && reached.has(property))
        ? notEstablished(end.statesMax === statesMax ? 'cut-short' : end.why, end.because)
        : goal && neverReached(states, goal.what),
    tested: lasting ? resting > 0 || lasts : reached.has(property),
    untested: () => (lasting ? neverAtRest(states) : neverHappened(`${states} states`, property)),
  });
}

/**
 * Plays the path as a run in an ordinary world: the program answers once more. Returns a sentence if that run does not
 * break the same rule.
 */
function failureOf(
  test: Exploration,
  { end, broken }: Explored,
  answering: NodeAnswerer,
  bounds: Bounds,
  origin: Origin,
): Failure | string | null {
  const first = end.kind === 'threw' ? end : broken[0];
  if (first === undefined) return null;
  const steps = 'idle' in first ? [...first.steps, ...first.idle] : first.steps;
  const run: Run = { seed: 0, choices: choicesOf(steps) };
  try {
    const failure = describeRun(test, run, answersOn(test, steps, answering, bounds), bounds, origin);
    if (failure !== null && failure.property === ('property' in first ? first.property.id : null)) return failure;
  } catch (error) {
    if (!(error instanceof Unreadable)) throw error;
    return error.message;
  }
  return 'The search found a way to break a rule, but when that way is run again, the program does something else: it keeps something where an exploration cannot see it. Keep everything in fields of the node.';
}

/** The answers of the nodes on the path, as a transcript keeps them. */
export function answersOn(
  test: Exploration,
  steps: readonly PathStep[],
  answering: NodeAnswerer,
  bounds: Bounds,
): Uint8Array {
  const writer = new Writer();
  const host = new Recorder(new StateHost(answering), writer);
  makeWorld(test, { seed: 0, choices: choicesOf(steps) }, host, () => blind, bounds).run();
  return writer.take();
}
