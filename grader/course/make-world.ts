/** Makes the world of a test and a seed. Guest, judge and replay all call this, so a seed means the same to each. */
import { drawFrom, finish, mix, mixText } from '../base/draw.ts';
import type { Setting } from '../explorer/nodes/handler-runner.ts';
import { LocalStates } from '../explorer/nodes/local-states.ts';
import { isPathStep, type PathStep } from '../explorer/paths/path.ts';
import { durationOf, PathDirector } from '../explorer/paths/path-director.ts';
import { StateHost } from '../explorer/paths/state-host.ts';
import { Deviations } from '../simulator/deviations.ts';
import type { Bounds } from '../simulator/effects.ts';
import type { Host } from '../simulator/host.ts';
import { LiveHost, type LiveProgram } from '../simulator/live-host.ts';
import type { Observer } from '../simulator/observer.ts';
import type { WorldPlan } from '../simulator/plan.ts';
import { ScriptRunner } from '../simulator/script-runner.ts';
import { World } from '../simulator/world.ts';
import type { Choice } from '../trace/transcript.ts';
import { compileProtocol } from './compile-protocol.ts';
import type { Manifest } from './manifest.ts';
import type { Exploration, Measure, PlannedWorld, Scenario, Storm } from './suite.ts';

/** A test that runs worlds. */
export type WorldTest = Storm | Scenario | Exploration | Measure;

/** The run of an exploration makes no draws: its choices are the steps of a path. */
export const choicesOf = (steps: readonly PathStep[]): Choice[] =>
  steps.map((step, i) => ({ identity: `step ${i + 1}`, deviation: step }));

/** Whether a run is a path of an exploration. Such a run has no seed. */
export const isPath = (choices: readonly Choice[]): boolean => choices[0]?.identity === 'step 1';

/** Together with its test, this determines a run. */
export interface Run {
  readonly seed: number;
  /** Where the run differs from what the seed draws (`simulator/deviations.ts`). */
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
export const worldOf = (test: Exclude<WorldTest, Exploration>, seed: number): PlannedWorld =>
  test.kind === 'scenario' ? test.world : test.world(drawFrom(worldSeed(test, seed)));

export function makeWorld(
  test: WorldTest,
  { seed, choices, eventsMax }: Run,
  host: Host,
  observer: (plan: World['setup']['plan']) => Observer,
  bounds: Bounds,
): World {
  if (test.kind === 'exploration') return pathWorld(test, choices, host, observer, bounds);
  const { plan: whole, environment } = worldOf(test, seed);
  const deviations = choices.length === 0 ? undefined : new Deviations(choices, whole);
  const applied = deviations?.applied(whole, environment) ?? whole;
  const plan = eventsMax === undefined ? applied : { ...applied, eventsMax };
  return new World({
    plan,
    environment,
    seed: worldSeed(test, seed),
    host,
    protocol: compileProtocol(test.protocol),
    bounds,
    observer: observer(plan),
    director: test.kind === 'scenario' ? new ScriptRunner(test.script) : undefined,
    deviations,
  });
}

function pathWorld(
  test: Exploration,
  choices: readonly Choice[],
  host: Host,
  observer: (plan: WorldPlan) => Observer,
  bounds: Bounds,
): World {
  const steps = choices.flatMap(({ deviation }) => (isPathStep(deviation) ? [deviation] : []));
  const { nodes, requests = [], environment, network, protocol } = test;
  const plan = { nodes, requests, network: { delay: 0 }, until: durationOf(steps) };
  return new World({
    plan,
    environment,
    seed: 0,
    host,
    protocol: compileProtocol(protocol),
    bounds,
    observer: observer(plan),
    director: new PathDirector(network, steps),
  });
}

/** Runs the program itself in the worlds of this test. */
export const hostOf = (test: WorldTest, program: LiveProgram, bounds: Bounds): Host =>
  test.kind === 'exploration'
    ? new StateHost(new LocalStates({ ...settingOf(test, bounds), tellsApart: true }, program))
    : new LiveHost(program);

/** The nodes of an exploration, as `LocalStates` and the guest need them. */
export const settingOf = (test: Exploration, bounds: Bounds): Setting => ({
  nodes: test.nodes,
  protocol: compileProtocol(test.protocol),
  bounds,
});
