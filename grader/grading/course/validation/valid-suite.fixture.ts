/** A small valid suite with every kind of test, and most of the fields that tests can have. */
import fc from 'fast-check';
import type { AnyProperty } from '../../../engine/checkers/property.ts';
import { Overdue } from '../../../engine/trace/violation.ts';
import { lessonStep } from '../lesson-steps.ts';
import type { Manifest } from '../manifest.ts';
import { Type, tagged } from '../schemas.ts';
import * as script from '../script.ts';
import { type PlannedWorld, type Protocol, type Rule, roleOf, type Suite, testsOf } from '../suite.ts';

export const manifest: Manifest = {
  format: 1,
  id: '20-echo',
  title: 'Echo',
  order: 20,
  hours: 1,
  handIn: ['echo.ts'],
  parts: [{ id: 'A', title: 'Echo', points: { safe: 40, live: 30, right: 30 }, hints: ['Why?'] }],
};

/** A correct `echo.ts`. */
export const program = `import { Node } from '#contract';
export class Echo extends Node {
  onRequest({ value }) { this.send('b', { type: 'ping', value }); }
  onMessage(from, { value }) { this.output(value); }
}
export const double = (n) => 2 * n;
`;

const value = Type.Integer();
const protocol: Protocol = {
  id: 'echo',
  message: Type.Union([tagged('ping', { value }), tagged('pong', { value })]),
  roles: { echo: roleOf('Echo', { request: tagged('say', { value }), output: value }) },
};

const ruleOf = (id: string, kind: Rule['class']): Rule => ({
  id,
  class: kind,
  rule: `It is ${id}.`,
  source: 'folklore',
  cause: ['A slip.', { text: 'A crash.', when: ['crash'] }],
});
const right = ruleOf('right', 'result');
const counting = { initial: () => 0, on: { output: (count: number) => count + 1 } };
const safe: AnyProperty = {
  ...ruleOf('safe', 'safety'),
  ...counting,
  kind: 'always',
  goal: 'A node outputs a value.',
  exercised: (count) => count > 0,
  atEnd: () => undefined,
};
const live: AnyProperty = {
  ...ruleOf('live', 'liveness'),
  ...counting,
  kind: 'eventually',
  missing: (count) =>
    count > 0
      ? undefined
      : new Overdue({ nodes: ['b'], must: 'output', absent: { kind: 'output' }, since: 'start' }, 'Nothing came.'),
};

const say = { type: 'say', value: 7 };
const nodes = [
  { id: 'a', role: 'echo', clock: { offset: 1, rate: 1 } },
  { id: 'b', role: 'echo', writeLatency: { mean: 1, max: 2 } },
];
const workload = {
  init: () => ({ state: 0, requests: [{ node: 'a', after: 1, request: say }] }),
  onOutput: (state: number) => ({ state }),
};

export const world: PlannedWorld = {
  plan: {
    nodes,
    network: {
      delay: [1, 2],
      filters: [{ from: 'b', type: ['pong'], window: [0, 9], chance: 0.5, then: { kind: 'reorder', by: 3 } }],
    },
    faults: [
      { kind: 'crash', node: 'a', at: 50, restartAfter: 5 },
      { kind: 'pause', node: 'b', at: 60, for: 5 },
      { kind: 'partition', at: 70, for: 5, sides: [['a'], ['b']], oneWay: true },
      { kind: 'triggered', at: 80, trigger: () => true, victim: 'sender', among: ['a'], fault: 'pause', for: 1 },
    ],
    requests: [{ at: 10, node: 'a', request: say }],
    observe: [20],
    healAt: 100,
    up: ['a', 'b'],
    until: 200,
    endsWhen: { holds: () => true, for: 10 },
  },
  workload,
};

const instructions = [
  script.hold({ to: 'b', type: 'ping' }),
  script.ask('a', say),
  script.expect(script.sendsMatching({ from: 'a', where: () => true }), 5, 'a sent nothing.'),
  script.never(script.output('b'), 1, 'b was early.'),
  script.heal('late'),
  script.expect(script.output('b'), 9, 'b output nothing.'),
  script.wait(1),
];

const { storm, scenario, modelCheck } = testsOf('A', protocol);
const common = { title: 'a test', part: 'A' };
const doubling = {
  call: { file: 'echo.ts', export: 'double' },
  check: ([n]: readonly unknown[], answer: unknown) => (answer === 2 * Number(n) ? undefined : 'it is not double.'),
};

export const suite: Suite = {
  lab: manifest.id,
  public: [
    scenario({ ...common, id: 'scripted', properties: [safe], ownRule: right, world, script: instructions }),
    storm({ ...common, id: 'stormy', properties: [safe, live], seeds: 3, world: () => world }),
    modelCheck({
      ...common,
      id: 'explored',
      nodes: nodes.map(({ id, role }) => ({ id, role })),
      network: 'multiset',
      workload,
      requests: [{ at: 0, node: 'b', request: say }],
      timers: 'any',
      crashes: { most: 1, among: ['a'] },
      properties: [safe],
      prunes: [{ ...counting, when: (count) => count > 5 }],
      bounds: { states: 1000 },
      fallbacks: [{ restriction: 'in order', network: 'fifo' }],
    }),
  ],
  hidden: [
    {
      ...common,
      ...doubling,
      kind: 'property-test',
      id: 'generated',
      ownRule: right,
      cases: { arbitrary: fc.tuple(fc.nat(9)), runs: 3 },
    },
    {
      ...common,
      kind: 'statistical-test',
      id: 'measured',
      protocol,
      runs: 3,
      world: () => world,
      fold: counting,
      metrics: [
        { of: (count) => count, unit: 'outputs', held: { rule: right, reference: { mean: 2, tolerance: 1, runs: 3 } } },
      ],
    },
  ],
  stepChecks: lessonStep('A1', 'Echo', 'echo.ts', [
    { protocol, world, script: instructions },
    { ...doubling, cases: { table: [[1]] } },
  ]),
};
