import { expect, test } from 'vitest';
import { output, Run, send } from '#dev/run-builder';
import type { FailingRun } from '../../../engine/checkers/failing-run.ts';
import type { JsonTypes } from '../../../engine/trace/facts.ts';
import { occasionOf, outputs, received, sent, sentIn } from '../../course/handlers.ts';
import { failingRunOf } from './failing-run.ts';

type Tagged = { readonly type: 'ask' | 'answer' };
type Types = Omit<JsonTypes, 'message' | 'output'> & { readonly message: Tagged; readonly output: Tagged };

const built = new Run();
built.start('a', 'b'); // #0 and #1
built.ask('a', { type: 'go' }, [send('b', { type: 'ask' })]); // #2
built.deliver(2, 'b', [send('a', { type: 'answer' }), output({ type: 'answer' })]); // #3
built.add({ kind: 'crash', node: 'a', inHandler: false }); // #4
built.handler('a', { kind: 'start', boot: 2 }, []); // #5
built.deliver(3, 'a'); // #6
built.handler('a', { kind: 'timer', name: 'retry' }, [], { cut: { lost: 1 } }); // #7

const run = failingRunOf({
  violation: { rule: 'a-rule', nodes: [], concerns: [], effects: [], kind: undefined, details: {} },
  events: built.events,
  plans: ['a', 'b'].map((id) => ({ id, role: 'peer' })),
  cited: [2, 6],
  wait: undefined,
}) as unknown as FailingRun<Types>;

const numbers = (handlers: readonly { readonly n: number }[]) => handlers.map(({ n }) => n);

test("it selects a node's handlers by boot and by the cited facts", () => {
  expect(numbers(run.handlersOf('a'))).toEqual([0, 2, 5, 6, 7]);
  expect(numbers(run.lastBoot('a'))).toEqual([5, 6, 7]);
  expect(numbers(run.lastBoot('b'))).toEqual([1, 3]);
  expect(numbers(run.bootUpTo({ node: 'a', boot: 2, n: 6 }))).toEqual([5, 6]);
  expect(numbers(run.betweenFacts())).toEqual([2, 5, 6]);
  expect(numbers(run.handlers.filter(({ isBoot }) => isBoot))).toEqual([0, 1, 5]);
  expect(numbers(run.handlers.filter(({ isCutShort }) => isCutShort))).toEqual([7]);
});

test('it knows who sent a message, who crashed, and how each node ends', () => {
  expect([run.senderOf(run.second)?.n, run.senderOf(run.first)]).toEqual([3, undefined]);
  expect([run.crashesOf('a'), run.crashesOf('b')]).toEqual([[4], []]);
  expect([run.viewOf('a')?.boot, run.viewOf('b')?.boot, run.viewOf(undefined)]).toEqual([2, 1, undefined]);
});

test('messages and outputs are selected by their types', () => {
  expect(sent(run.handlers, 'answer')).toMatchObject([{ by: { n: 3 }, to: 'a', message: { type: 'answer' } }]);
  expect(numbers(received(run.handlers, 'ask', 'answer'))).toEqual([3, 6]);
  expect(outputs(run.handlers, 'answer')).toMatchObject([{ by: { n: 3 } }]);
  expect(outputs(run.handlers, 'ask')).toEqual([]);
  expect([sentIn(run.first, 'ask'), sentIn(run.first, 'ask', 'b')]).toEqual([{ type: 'ask' }, { type: 'ask' }]);
  expect([sentIn(run.first, 'ask', 'a'), sentIn(run.first, 'answer')]).toEqual([undefined, undefined]);
});

test('each reason for a handler has its words', () => {
  expect(run.handlersOf('a').slice(1).map(occasionOf)).toEqual([
    'in #2, on the request `go`',
    'in #5, when it boots',
    'in #6, when `answer` arrives from b',
    'in #7, when its timer `retry` fires',
  ]);
});
