/**
 * Builds the world for a test and a seed. Guest, judge and replay all call this, so a seed means the same thing to
 * each.
 */

import type { Bounds, Choice, NodeBackend, Observer, Setting, WorldPlan } from '#engine';
import {
  Deviations,
  drawFrom,
  durationOf,
  finish,
  isPathStep,
  LiveBackend,
  type LiveProgram,
  LocalStates,
  mix,
  mixText,
  PathDirector,
  type PathStep,
  ScriptRunner,
  StateBackend,
  World,
} from '#engine';
import { compileProtocol } from './compile-protocol.ts';
import { mixtureOf } from './features.ts';
import type { Manifest } from './manifest.ts';
import type { ModelCheck, PlannedWorld, Scenario, StatisticalTest, Storm } from './suite.ts';

/** A test that runs worlds. */
export type WorldTest = Storm | Scenario | ModelCheck | StatisticalTest;

/** A model check's run draws nothing: its choices are the steps of a path. */
export const choicesOf = (steps: readonly PathStep[]): Choice[] =>
  steps.map((step, i) => ({ identity: `step ${i + 1}`, deviation: step }));

/** Whether a run is a path of a model check. Such a run has no seed. */
export const isPath = (choices: readonly Choice[]): boolean => choices[0]?.identity === 'step 1';

/** Together with its test, this determines a run. */
export interface Run {
  readonly seed: number;
  /** Where the run differs from what the seed draws (`engine/simulator/deviations.ts`). */
  readonly choices: readonly Choice[];
  /** Stop the run after this many events. Default: the plan's own bound. */
  readonly eventsMax?: number;
}

export const boundsOf = (manifest: Pick<Manifest, 'bounds'>): Bounds => ({
  stepsMax: manifest.bounds?.stepsMax ?? 1_000_000,
  effectsMax: manifest.bounds?.effectsMax ?? 10_000,
});

/** Two tests draw different worlds from the same seed. */
export const worldSeed = (test: WorldTest, seed: number): number => finish(mixText(mix(0, seed), test.id));

/** The world that a seed draws, before any choices. */
export function worldOf(test: Exclude<WorldTest, ModelCheck>, seed: number): PlannedWorld {
  if (test.kind === 'scenario') return test.world;
  const draw = drawFrom(worldSeed(test, seed));
  return test.kind === 'storm' ? test.world(draw, mixtureOf(draw, test.features)) : test.world(draw);
}

export function makeWorld(
  test: WorldTest,
  { seed, choices, eventsMax }: Run,
  backend: NodeBackend,
  observer: (plan: World['setup']['plan']) => Observer,
  bounds: Bounds,
): World {
  if (test.kind === 'model-check') return pathWorld(test, choices, backend, observer, bounds);
  const { plan: whole, workload } = worldOf(test, seed);
  const deviations = choices.length === 0 ? undefined : new Deviations(choices, whole);
  const applied = deviations?.applied(whole, workload) ?? whole;
  const plan = eventsMax === undefined ? applied : { ...applied, eventsMax };
  return new World({
    plan,
    workload,
    seed: worldSeed(test, seed),
    backend,
    protocol: compileProtocol(test.protocol),
    bounds,
    observer: observer(plan),
    director: test.kind === 'scenario' ? new ScriptRunner(test.script) : undefined,
    deviations,
  });
}

function pathWorld(
  test: ModelCheck,
  choices: readonly Choice[],
  backend: NodeBackend,
  observer: (plan: WorldPlan) => Observer,
  bounds: Bounds,
): World {
  const steps = choices.flatMap(({ deviation }) => (isPathStep(deviation) ? [deviation] : []));
  const { nodes, requests = [], workload, network, protocol } = test;
  const plan = { nodes, requests, network: { delay: 0 }, until: durationOf(steps) };
  return new World({
    plan,
    workload,
    seed: 0,
    backend,
    protocol: compileProtocol(protocol),
    bounds,
    observer: observer(plan),
    director: new PathDirector(network, steps),
  });
}

/** Runs the program itself in the worlds of this test. */
export const backendOf = (test: WorldTest, program: LiveProgram, bounds: Bounds): NodeBackend =>
  test.kind === 'model-check'
    ? new StateBackend(new LocalStates({ ...settingOf(test, bounds), tellsApart: true }, program))
    : new LiveBackend(program);

/** The nodes of a model check, as `LocalStates` and the guest need them. */
export const settingOf = (test: ModelCheck, bounds: Bounds): Setting => ({
  nodes: test.nodes,
  protocol: compileProtocol(test.protocol),
  bounds,
});
