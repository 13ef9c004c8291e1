/**
 * The search and the replay must agree on what "at rest" means: whenever the search judges a state because nothing can
 * change any more, the replay of its path is judged too. Otherwise the violation is lost, and the program is blamed for
 * hidden state.
 */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { about } from '#dev/model-checking/about';
import { exploreModel } from '#dev/model-checking/explored';
import { ending, modelCheckOf } from '#dev/model-checking/explored-run';
import { nodes, type Part, program } from '#dev/model-checking/parts';
import { property } from '../../../engine/checkers/property.ts';
import type { WorldModel } from '../../../engine/model-checker/model.ts';
import { Violation } from '../../../engine/trace/violation.ts';

/** Like `linearizable`, it is judged only at the end. Every run with that many crashes violates it. */
const failsAtEnd = (crashes: number) =>
  property<number>({
    ...about('at-end'),
    kind: 'always',
    goal: 'anything',
    exercised: () => true,
    initial: () => 0,
    on: { crash: (count) => count + 1 },
    atEnd: (count) => (count === crashes ? new Violation({ facts: [0] }, 'The run has ended.') : undefined),
  });

/** How the replay of the search's counterexample ends. Undefined if the search finds none. */
function replayed(a: Part, b: Part, changes: Partial<WorldModel> = {}) {
  const parts = program({ a, b });
  const check = modelCheckOf(parts, {
    nodes: nodes('a', 'b'),
    network: 'set',
    requests: [{ at: 0, node: 'a', request: 'ask' }],
    properties: [failsAtEnd(changes.crashes?.most ?? 0)],
    bounds: { states: 200 },
    ...changes,
  });
  const [found] = exploreModel(check, parts).violated;
  return found && ending(check, parts, [...found.steps, ...found.idle]).kind;
}

test('a message that was sent twice', () => {
  const request: Part['request'] = (node) => {
    node.send('b', 'ping');
    node.send('b', 'ping');
  };
  expect(replayed({ request }, {})).toBe('violated');
});

test('a message that a timer resends forever', () => {
  const resend: Part['request'] = (node) => {
    node.send('b', 'ping');
    node.setTimer('resend', 1);
  };
  expect(replayed({ request: resend, timer: resend }, {})).toBe('violated');
});

test('a message that a node keeps sending to itself', () => {
  const spin: Part['request'] = (node) => node.send('a', 'again');
  expect(replayed({ request: spin, message: spin }, {})).toBe('violated');
});

const workloads = {
  'asks again after every output': {
    init: () => ({ state: null }),
    onOutput: (state, node) => ({ state, requests: [{ node, after: 1, request: 'ask' }] }),
  },
  'keeps waking up': {
    init: () => ({ state: null, wake: [{ after: 1, key: 'poll' }] }),
    onTime: (state, key) => ({ state, wake: [{ after: 1, key }] }),
  },
} satisfies Record<string, WorldModel['workload']>;

test.each(Object.entries(workloads))('a workload that %s', (_, workload) => {
  expect(replayed({ request: (node) => node.output('refused') }, {}, { workload })).toBe('violated');
});

test('generated programs, on every network, with and without a crash', () => {
  type Handler = NonNullable<Part['start']>;
  const effect = fc.constantFrom<Handler>(
    (node) => node.send('a', 'ping'),
    (node) => node.send('b', 'ping'),
    (node) => node.broadcast('pong'),
    (node) => node.broadcast(node.random() < 0.5 ? 'ping' : 'pong'),
    (node) => node.broadcast(node.storage.get('word') ?? 'ping'),
    (node) => node.storage.set('word', 'pong'),
    (node) => node.setTimer('short', 1),
    (node) => node.setTimer('long', 5),
    (node) => node.cancelTimer('short'),
    (node) => node.output('done'),
  );
  const effects = fc.array(effect, { maxLength: 2 });
  const role = fc.record({ start: effects, request: effects, ping: effects, pong: effects, timer: effects });
  const run = (handlers: readonly Handler[], node: Parameters<Handler>[0]) => {
    for (const handler of handlers) handler(node);
  };
  const partOf = (on: Record<'start' | 'request' | 'ping' | 'pong' | 'timer', Handler[]>): Part => ({
    start: (node) => run(on.start, node),
    request: (node) => run(on.request, node),
    message: (node, message) => run(message === 'ping' ? on.ping : on.pong, node),
    timer: (node) => run(on.timer, node),
  });
  const world = fc.record({
    network: fc.constantFrom('set', 'multiset', 'fifo'),
    hasCrash: fc.boolean(),
    workload: fc.constantFrom({ init: () => ({ state: null }) }, ...Object.values(workloads)),
  });
  fc.assert(
    fc.property(role, role, world, (a, b, { hasCrash, ...changes }) => {
      const kind = replayed(partOf(a), partOf(b), { ...changes, ...(hasCrash && { crashes: { most: 1 } }) });
      fc.pre(kind !== undefined);
      expect(kind).toBe('violated');
    }),
    { numRuns: 150 },
  );
});
