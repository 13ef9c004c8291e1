/** The schema of a test of any kind, and the check of the worlds that it draws. */
import type { Goal, Prune, SearchBounds, Stage } from '../../../engine/model-checker/model.ts';
import { modelErrors } from '../../../engine/model-checker/model.ts';
import { errorMessage } from '../errors.ts';
import { worldOf } from '../make-world.ts';
import type * as Suite from '../suite.ts';
import { foldFields, property, protocol, rule } from './protocol-schema.ts';
import {
  anything,
  atLeast,
  byKind,
  described,
  either,
  flag,
  func,
  isObject,
  list,
  number,
  object,
  oneOf,
  optional,
  type Scope,
  satisfying,
  text,
} from './schema.ts';
import { nodeIds, nodes, requests, script, sides, workload, workloadReaction, world } from './world-schema.ts';

const step = object<Suite.LessonStep>({ id: text, title: text, file: text });

const common = {
  id: text,
  title: described('a line for the report that says what the test tries', text),
  part: described('the id of a part in lab.json', text),
  step: optional(step),
  about: optional(text),
};

const properties = described('a list of properties, which may be empty', list(property));
const drawsWorld = described('a function that draws a world: (draw) => ({ plan, workload })', func);

const table = object({ table: list(list(anything)) });
const generated = object({
  arbitrary: satisfying('an arbitrary of fast-check', (value) => isObject(value) && 'generate' in value),
  runs: atLeast(1),
});
const cases = either('{ table } or { arbitrary, runs }', (value) => {
  if (!isObject(value)) return undefined;
  return 'arbitrary' in value || 'runs' in value ? generated : table;
});

const reference = object<Suite.Reference>({
  mean: number,
  tolerance: number,
  runs: atLeast(1),
  atMost: optional(flag),
  median: optional(number),
});

const percentiles = object<Suite.Row['published']>({
  p5: number,
  p50: number,
  p90: number,
  p99: number,
  max: number,
  mean: number,
});

const metric = object<Suite.Metric>({
  of: func,
  unit: text,
  held: optional(object({ rule, reference })),
  published: optional(object({ value: text, source: text })),
  row: optional(object<Suite.Row>({ table: text, name: text, published: percentiles, cutOff: number })),
  point: optional(object<Suite.Point>({ table: text, quantity: text, name: text, published: number })),
});

const network = oneOf('set', 'multiset', 'fifo');
const bounds = optional(object<SearchBounds>({ states: optional(number), depth: optional(number) }));
const goal = object<Goal>({ what: text, reached: func });
const prunes = optional(list(object<Prune>({ ...foldFields, when: func, goal: optional(goal) }, { isOpen: true })));
const stage = object<Stage>({ goal: text, keep: optional(number), bounds, crashes: optional(number) });
const fallback = object<Suite.Fallback>({ restriction: text, network: optional(network), prunes, bounds });

const test = byKind<Suite.Test>(
  'a test',
  {
    storm: {
      ...common,
      protocol,
      properties,
      seeds: optional(atLeast(1)),
      features: optional(list(text)),
      world: drawsWorld,
    },
    sweep: {
      ...common,
      protocol,
      properties,
      cases: func,
      world: described('a function that builds the world of a case: (it) => ({ plan, workload })', func),
    },
    scenario: {
      ...common,
      protocol,
      properties,
      ownRule: described("the rule that the script's `expect` and `never` check", rule),
      world,
      script,
      rebuild: optional(func),
      demonstrates: optional(property),
      pinnedFrom: optional(text),
    },
    'model-check': {
      ...common,
      protocol,
      nodes,
      network,
      partition: optional(sides),
      workload: optional(workload),
      requests: optional(requests),
      timers: optional(oneOf('any', 'ordered')),
      crashes: optional(object({ most: number, among: optional(nodeIds), betweenHandlers: optional(flag) })),
      properties,
      prunes,
      ignoresPrunedSteps: optional(flag),
      bounds,
      stages: optional(list(stage)),
      randoms: optional(object({ outcomes: list(number), nodes: optional(nodeIds) })),
      fallbacks: optional(list(fallback)),
    },
    'property-test': {
      ...common,
      ownRule: described('the rule that `check` checks', rule),
      call: object({ file: text, export: text }),
      cases,
      check: func,
    },
    'statistical-test': {
      ...common,
      protocol,
      runs: atLeast(1),
      world: drawsWorld,
      fold: object(foldFields, { isOpen: true }),
      metrics: list(metric),
      onlyMeansMatter: optional(flag),
      table: optional(func),
    },
  },
  { isOpen: true },
);

/** The first mistake in a test, with the path of its field. It calls none of the test's functions. */
export function fieldProblem(value: Suite.Test, lab: Scope): string | undefined {
  const problem = test.problem(value, '', { ...lab });
  return problem ?? (value.kind === 'model-check' ? modelErrors(value)[0] : undefined);
}

/** The same for the check of a step. */
export const stepCheckProblem = (check: Suite.StepCheck, lab: Scope): string | undefined =>
  fieldProblem(check, lab) ??
  oneOf('scenario', 'property-test').problem(check.kind, 'kind', lab) ??
  step.problem(check.step, 'step', lab);

/** The first mistake in the world of this seed, or in its workload's `init`. The test's fields must be valid. */
export function worldProblem(value: Suite.Test, seed: number, lab: Scope): string | undefined {
  if (value.kind === 'property-test') return undefined;
  const scope: Scope = { ...lab, protocol: value.protocol, isLaterWorld: seed !== 1 };
  if (value.kind === 'model-check')
    return nodes.problem(value.nodes, 'nodes', scope) ?? initProblem(value, 'workload', scope);
  // Its world is one of its fields. Only the nodes are checked again, to put them into the scope.
  if (value.kind === 'scenario')
    return (
      nodes.problem(value.world.plan.nodes, 'world.plan.nodes', scope) ??
      initProblem(value.world, 'world.workload', scope) ??
      recoveryProblem(value, value.world, 'world')
    );
  const path = 'world(…)';
  try {
    const drawn = worldOf(value, seed);
    const problem =
      world.problem(drawn, path, scope) ??
      initProblem(drawn, `${path}.workload`, scope) ??
      recoveryProblem(value, drawn, path);
    // The guest and the judge each draw the world, and any difference would look like a lie of the program's.
    if (problem !== undefined || JSON.stringify(worldOf(value, seed).plan) === JSON.stringify(drawn.plan))
      return problem;
    return `${path} returns different plans for one seed. Use only \`draw\`: no Math.random, clock or outer variable.`;
  } catch (error) {
    return `${path} threw: ${errorMessage(error)}`;
  }
}

/** A liveness property is judged at `until`, and may expect nothing before the faults have healed. */
function recoveryProblem(value: Suite.Test, { plan }: Suite.PlannedWorld, path: string): string | undefined {
  const liveness = 'properties' in value ? value.properties.find(({ kind }) => kind === 'eventually') : undefined;
  if (liveness === undefined || plan.healAt === undefined || plan.healAt < plan.until) return undefined;
  return `${path}.plan.until is not after healAt (${plan.healAt} ms). Leave programs time to satisfy "${liveness.id}".`;
}

function initProblem(owner: Pick<Suite.PlannedWorld, 'workload'>, path: string, scope: Scope): string | undefined {
  try {
    return owner.workload && workloadReaction.problem(owner.workload.init(), `${path}.init()`, scope);
  } catch (error) {
    return `${path}.init threw: ${errorMessage(error)}`;
  }
}
