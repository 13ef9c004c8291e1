/** Judges one model check. The search runs here; the guest only answers what a node does in one of its local states. */

import { Writer } from '../../../engine/base/bytes.ts';
import type { AnyProperty } from '../../../engine/checkers/property.ts';
import { type ModelCheck as Explored, type ExploreHooks, explore } from '../../../engine/model-checker/explore.ts';
import { defaults, type WorldModel } from '../../../engine/model-checker/model.ts';
import type { NodeRunner } from '../../../engine/model-checker/nodes/node-runner.ts';
import type { PathStep } from '../../../engine/model-checker/paths/path.ts';
import { StateBackend, Unreadable } from '../../../engine/model-checker/paths/state-backend.ts';
import { Recorder } from '../../../engine/simulator/answers.ts';
import type { Bounds } from '../../../engine/simulator/effects.ts';
import { blind } from '../../../engine/simulator/observer.ts';
import { compileProtocol } from '../../course/compile-protocol.ts';
import { ourPeers } from '../../course/liberties.ts';
import { choicesOf, makeWorld, type Run } from '../../course/make-world.ts';
import { withOnly } from '../../course/rules-of.ts';
import type { ModelCheck } from '../../course/suite.ts';
import type { Counterexample, TestResult } from '../report.ts';
import { describeRun, type Origin } from '../runs/counterexample.ts';
import {
  byRule,
  judgeRule,
  neverAtRest,
  neverHappened,
  neverReached,
  notEstablished,
  type RuleVerdict,
} from '../verdict.ts';
import { nodeErrorFailure, ruleFailure, type TestFailure } from './test-failure.ts';

export interface JudgedModelCheck {
  readonly ruleVerdicts: ReadonlyMap<string, RuleVerdict>;
  readonly explored: NonNullable<TestResult['explored']>;
  readonly failures: readonly TestFailure[];
}

interface LimitedModelCheck extends Pick<ExploreHooks, 'statesAfterViolation'> {
  readonly test: ModelCheck;
  readonly bounds: Bounds;
  readonly statesMax?: number | undefined;
}

export function judgeModelCheck(
  { test, bounds, statesMax = Number.POSITIVE_INFINITY, statesAfterViolation }: LimitedModelCheck,
  nodeRunner: NodeRunner,
  origin: Origin,
  onProgress: (states: number) => void,
): JudgedModelCheck {
  const search = (model: WorldModel): Explored => {
    const states = Math.min(statesMax, model.bounds?.states ?? defaults.states);
    const bounded = { ...model, bounds: { ...model.bounds, states } };
    return explore(bounded, compileProtocol(test.protocol), nodeRunner, { onProgress, statesAfterViolation });
  };
  const { explored, ...restricted } = searchWithFallbacks(test, search, statesMax);
  const { states, transitions, depth, resting, crashes, collisionBound, undecided, end } = explored;
  const metrics = { states, transitions, depth, resting, crashes, collisionBound };
  const counterexample = replayFirstFailure(test, explored, nodeRunner, bounds, origin);
  // A violation that cannot be reproduced is not a counterexample, and makes the whole search unreliable.
  const because = typeof counterexample === 'string' ? counterexample : undefined;
  const ruleVerdict = (property: AnyProperty): RuleVerdict =>
    because === undefined ? verdictOn(property, explored, statesMax) : notEstablished('hidden-state', because);
  const exhausted = end.kind === 'exhausted' && undecided.size === 0 && because === undefined;
  return {
    ruleVerdicts: byRule(test.properties, ruleVerdict),
    explored: { exhausted, ...restricted, ...metrics },
    failures:
      typeof counterexample === 'string' || counterexample === null
        ? []
        : failuresOfSearch(test, explored, counterexample),
  };
}

/** The search that gives the verdict. One that only the grade request has cut short, at `statesMax`, is final. */
function searchWithFallbacks(
  test: ModelCheck,
  search: (model: WorldModel) => Explored,
  statesMax: number,
): { readonly explored: Explored; readonly restriction?: string } {
  const whole = search(test);
  const isTooLarge =
    whole.end.kind === 'not-established' && whole.end.why === 'bound' && whole.end.statesMax !== statesMax;
  if (!isTooLarge || whole.violated.length > 0) return { explored: whole };
  for (const { restriction, ...smaller } of test.fallbacks ?? []) {
    const explored = search({ ...test, ...smaller });
    const { end, violated, missed } = explored;
    const hasFailed = violated.length > 0 || end.kind === 'threw';
    if (hasFailed || (end.kind === 'exhausted' && missed.length === 0)) return { explored, restriction };
  }
  return { explored: whole };
}

/** `counterexample`: that of the exception or, if there is none, of the first violation. */
function failuresOfSearch(
  test: ModelCheck,
  { end, violated }: Explored,
  counterexample: Counterexample,
): TestFailure[] {
  const hasOurPeers = ourPeers(test.nodes, test.protocol).length > 0;
  const pathOf = (steps: readonly PathStep[]) => ({
    run: { seed: 0, choices: choicesOf(steps) },
    length: counterexample.nodes.length + steps.length, // every node boots first
    ...(hasOurPeers && { hasOurPeers }),
  });
  return [
    ...(end.kind === 'threw' ? [{ ...nodeErrorFailure(end.nodeError), ...pathOf(end.steps) }] : []),
    ...violated.map((it) => ({ ...ruleFailure(it.property, it.because), ...pathOf([...it.steps, ...it.idle]) })),
  ].map((failure, place) => (place === 0 ? { ...failure, shown: { counterexample } } : failure));
}

/** `statesMax`: the limit set by the grade request. */
function verdictOn(
  property: AnyProperty,
  { end, violated, undecided, reached, missed, states, resting, lasts }: Explored,
  statesMax: number,
): RuleVerdict {
  const lasting = property.kind === 'eventually';
  const [goal] = missed;
  const unjudged = undecided.get(property);
  return judgeRule({
    nodeError: end.kind === 'threw' ? end.nodeError : undefined,
    violation: violated.find((it) => it.property === property)?.because,
    open:
      end.kind === 'not-established' && !(property.kind === 'sometimes' && reached.has(property))
        ? notEstablished(end.statesMax === statesMax ? 'cut-short' : end.why, end.because)
        : goal && neverReached(states, goal.what),
    // An exception ends the search, so what it has seen so far establishes nothing.
    tested: end.kind !== 'threw' && unjudged === undefined && (lasting ? resting > 0 || lasts : reached.has(property)),
    untested() {
      if (unjudged !== undefined) return notEstablished('undecided', unjudged);
      return lasting ? neverAtRest(states) : neverHappened(`${states} states`, property);
    },
  });
}

/**
 * Replays the path as a run in an ordinary world, querying the program again. Returns an explanation if that run does
 * not violate the same rule.
 */
function replayFirstFailure(
  test: ModelCheck,
  { end, violated }: Explored,
  nodeRunner: NodeRunner,
  bounds: Bounds,
  origin: Origin,
): Counterexample | string | null {
  const first = end.kind === 'threw' ? end : violated[0];
  if (first === undefined) return null;
  const steps = 'idle' in first ? [...first.steps, ...first.idle] : first.steps;
  const run: Run = { seed: 0, choices: choicesOf(steps) };
  const rule = 'property' in first ? first.property.id : null;
  try {
    // A replay ends where a cycle closes, so there it could violate another rule that the search has left undecided.
    const answers = answersOn(test, steps, nodeRunner, bounds);
    const counterexample = describeRun(withOnly(test, rule), run, answers, bounds, origin);
    if (counterexample?.property === rule) return counterexample;
  } catch (error) {
    if (!(error instanceof Unreadable)) throw error;
    return error.message;
  }
  return (
    'The search found a schedule that violates a rule, but the program behaves differently when that schedule is ' +
    'replayed. It keeps state where the model checker cannot see it. Keep all state in fields of the node.'
  );
}

/** The answers of the nodes on the path, in transcript form. */
export function answersOn(
  test: ModelCheck,
  steps: readonly PathStep[],
  nodeRunner: NodeRunner,
  bounds: Bounds,
): Uint8Array {
  const writer = new Writer();
  const backend = new Recorder(new StateBackend(nodeRunner), writer);
  makeWorld(test, { seed: 0, choices: choicesOf(steps) }, backend, () => blind, bounds).run();
  return writer.take();
}
