/** Work that takes time (`WorkloadRequest.isWork`), in a simulation and in a model check. */
import { expect, test } from 'vitest';
import { about } from '#dev/model-checking/about';
import { exploreModel } from '#dev/model-checking/explored';
import { bounds, ending, modelCheckOf } from '#dev/model-checking/explored-run';
import { nodes, program } from '#dev/model-checking/parts';
import { backendOf } from '../../grading/course/make-world.ts';
import type { Scenario } from '../../grading/course/suite.ts';
import { judgeRun } from '../../grading/judge/runs/judge-run.ts';
import { property } from '../checkers/property.ts';
import type { WorldModel } from '../model-checker/model.ts';
import { Violation } from '../trace/violation.ts';
import type { Fault, Workload } from './plan.ts';

/** Starts a piece of work at its first boot, and another 5 ms later. */
const worker = program({
  w: {
    start(node) {
      if (node.storage.get('booted')) return;
      node.storage.set('booted', true);
      node.output('first');
      node.setTimer('next', 5);
    },
    timer: (node) => node.output('second'),
  },
});

/** Each piece takes 10 ms. Its result is its name and its number. */
const workloadOf = (isWork: boolean): Workload<number> => ({
  init: () => ({ state: 0 }),
  onOutput: (count, node, name) => ({
    state: count + 1,
    requests: [{ node, after: 10, request: `${name} ${count + 1}`, isWork }],
  }),
});

/** Only the result of the last work of the current boot arrives. */
const onlyCurrent = property<{ count: number; current: string; hasArrived: boolean }>({
  ...about('only-current'),
  kind: 'always',
  goal: 'a result arrives',
  exercised: ({ hasArrived }) => hasArrived,
  initial: () => ({ count: 0, current: '', hasArrived: false }),
  on: {
    output: (state, { value }) => ({ ...state, count: state.count + 1, current: `${value} ${state.count + 1}` }),
    crash: (state) => ({ ...state, current: '' }),
    request: (state, { request, ref }) =>
      request === state.current
        ? { ...state, hasArrived: true }
        : new Violation({ facts: [ref] }, `${request} arrived`),
  },
});

const modelOf = (isWork: boolean): WorldModel => ({
  nodes: nodes('w'),
  network: 'fifo',
  crashes: { most: 1 },
  workload: workloadOf(isWork),
  properties: [onlyCurrent],
});

function resultsWith(faults: readonly Fault[]): string[] {
  const { protocol } = modelCheckOf(worker, modelOf(true));
  const world = { plan: { nodes: nodes('w'), network: { delay: 1 }, faults, until: 100 }, workload: workloadOf(true) };
  const scenario: Scenario = {
    kind: 'scenario',
    id: 'work',
    title: '',
    part: 'A',
    ownRule: onlyCurrent,
    protocol,
    world,
    properties: [],
    script: [],
  };
  const live: Parameters<typeof backendOf>[1] = {
    start: ({ Node }) => ({ exports: { 'model.ts': worker.make(Node) }, reset() {}, position: () => -1 }),
    classes: protocol.roles,
    where: () => undefined,
  };
  const results: string[] = [];
  judgeRun(scenario, { seed: 1, choices: [] }, backendOf(scenario, live, bounds), bounds, {
    event(it) {
      if (it.kind === 'handler' && it.cause.kind === 'request') results.push(`${it.cause.request} at ${it.at / 1000}`);
    },
  });
  return results;
}

test('new work cancels the work before it, even a result that is waiting for a pause to end', () => {
  expect(resultsWith([])).toEqual(['second 2 at 15']);
  expect(resultsWith([{ kind: 'pause', node: 'w', at: 2, for: 20 }])).toEqual(['second 2 at 32']);
});

test('work dies with its node', () => {
  expect(resultsWith([{ kind: 'crash', node: 'w', at: 6, restartAfter: 1 }])).toEqual([]);
});

test('a model check cancels work in the same way', () => {
  expect(exploreModel(modelOf(true), worker)).toMatchObject({ violated: [], end: { kind: 'exhausted' } });
  expect(exploreModel(modelOf(false), worker).violated).toHaveLength(1);
});

test('the path of a model check replays with the same results', () => {
  const second = property({
    ...about('no-second-result'),
    kind: 'always',
    goal: '',
    exercised: () => true,
    initial: () => null,
    on: {
      request: (state, { request, ref }) =>
        request === 'second 2' ? new Violation({ facts: [ref] }, 'it came') : state,
    },
  });
  const model = { ...modelOf(true), properties: [second] };
  const steps = exploreModel(model, worker).violated[0]?.steps ?? [];
  expect(ending(modelCheckOf(worker, model), worker, steps)).toMatchObject({ kind: 'violated', because: 'it came' });
});
