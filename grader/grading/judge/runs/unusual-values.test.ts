import { expect, test } from 'vitest';
import type { Json } from '#contract';
import { micros } from '../../../engine/base/time.ts';
import type { TraceEvent } from '../../../engine/trace/events.ts';
import { diagnosisOf, hasSameSchedule } from './unusual-values.ts';

type Handler = [at: number, request: Json, ...outputs: Json[]];

const runOf = (node: string, handlers: Handler[]) => ({
  nodes: [node],
  events: handlers.map(
    ([at, request, ...outputs], n): TraceEvent => ({
      n,
      at: micros(at),
      kind: 'handler',
      node,
      cause: { kind: 'request', request },
      effects: outputs.map((value) => ({ kind: 'output', value })),
    }),
  ),
});
const put = (key: string) => ({ type: 'put', key });
const failing = runOf('constructor', [
  [1, put('')],
  [2, put('')],
]);

test.each<[string, Handler[], boolean]>([
  [
    'only names differ',
    [
      [1, put('x')],
      [2, put('x')],
    ],
    true,
  ],
  ['the program is the first to differ', [[1, put('x'), 'done']], true],
  [
    'a request comes at another time',
    [
      [1, put('x')],
      [3, put('x'), 'done'],
    ],
    false,
  ],
  ['the test asks for something else', [[1, { type: 'get', key: 'x' }, 'done']], false],
  ['a request never comes', [[1, put('x')]], false],
])('whether the schedule is the same if %s', (_, handlers, isSame) => {
  expect(hasSameSchedule(failing, runOf('s1', handlers))).toBe(isSame);
});

test('a diagnosis stays short', () => {
  expect(diagnosisOf([5, 6, 'k'.repeat(500), '\0', 7].map((value) => ({ what: 'key', value })))).toBe(
    `This failure goes away with ordinary values in place of the key "${'k'.repeat(24)}..." (500 characters), ` +
      'the key "\\u0000", the key 7 and 2 more.',
  );
});
