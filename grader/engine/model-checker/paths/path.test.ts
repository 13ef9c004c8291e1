/** Paths from an edited file: values that are not steps, and steps about things that do not exist, are left out. */
import { expect, test } from 'vitest';
import type { Json } from '#contract';
import { nodeRunnerOf } from '#dev/model-checking/explored';
import { bounds, modelCheckOf } from '#dev/model-checking/explored-run';
import { nodes, program } from '#dev/model-checking/parts';
import { choicesOf, makeWorld } from '../../../grading/course/make-world.ts';
import { blind } from '../../simulator/observer.ts';
import type { TraceEvent } from '../../trace/events.ts';
import { isPathStep, type PathStep } from './path.ts';
import { StateBackend } from './state-backend.ts';

const steps: readonly PathStep[] = [
  { kind: 'request', node: 'a' },
  { kind: 'deliver', from: 'a', to: 'b', message: null },
  { kind: 'timer', node: 'b', name: 't', keep: 0 },
  { kind: 'restart', node: 'b' },
  { kind: 'crash', node: 'b' },
  { kind: 'wake', key: 'k' },
];

test('a step is accepted', () => {
  for (const step of steps) expect(isPathStep({ ...step }), step.kind).toBe(true);
});

const edited: readonly Json[] = [
  null,
  'crash',
  [],
  {},
  { kind: 'sleep', node: 'a' },
  { kind: 'toString' },
  { kind: 'request' },
  { kind: 'request', node: 1 },
  { kind: 'request', node: 'a', keep: -1 },
  { kind: 'request', node: 'a', keep: 0.5 },
  { kind: 'request', node: 'a', keep: null },
  { kind: 'deliver', from: 'a', to: 'b' },
  { kind: 'deliver', from: 'a', to: ['b'], message: 1 },
  { kind: 'timer', node: 'b' },
  { kind: 'crash', node: null },
  { kind: 'wake', key: 7 },
];

test.each(edited)('%j is not a step', (value) => {
  expect(isPathStep(value)).toBe(false);
});

/** Steps about things that do not exist. */
const strange: readonly PathStep[] = [
  { kind: 'request', node: 'x' },
  { kind: 'request', node: '__proto__' },
  { kind: 'deliver', from: 'x', to: 'b', message: 1 },
  { kind: 'deliver', from: 'a', to: 'x', message: 1 },
  { kind: 'deliver', from: 'a', to: 'b', message: { other: [1] } },
  { kind: 'timer', node: 'a', name: 'constructor' },
  { kind: 'restart', node: 'a' },
  { kind: 'wake', key: 'nobody' },
];

test('the rest of the path is replayed unchanged', () => {
  const it = program({ a: { request: (node) => node.send('b', 1) }, b: { message: (node) => node.output('heard') } });
  const requests = [{ at: 0, node: 'a', request: 'ask' }];
  const model = modelCheckOf(it, { nodes: nodes('a', 'b'), network: 'set', requests, properties: [] });
  const whole: readonly PathStep[] = [
    { kind: 'request', node: 'a' },
    { kind: 'deliver', from: 'a', to: 'b', message: 1 },
  ];
  const eventsOf = (path: readonly Json[]) => {
    const events: TraceEvent[] = [];
    const observer = { ...blind, event: (event: TraceEvent) => events.push(event) };
    const run = { seed: 0, choices: choicesOf(path as unknown as readonly PathStep[]) }; // as a file may have it
    makeWorld(model, run, new StateBackend(nodeRunnerOf(model, it)), () => observer, bounds).run();
    return events.map((event) => ('cause' in event ? `${event.node} ${event.cause.kind}` : event.kind));
  };
  const clean = eventsOf(whole.map((step) => ({ ...step })));
  expect(clean).toEqual(['a start', 'b start', 'a request', 'b deliver']);
  const [first, second] = whole.map((step): Json => ({ ...step }));
  const between: readonly Json[] = [...edited, ...strange.map((step) => ({ ...step }))];
  expect(eventsOf([...between, first as Json, ...between, second as Json, ...between])).toEqual(clean);
});
