import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Json } from '#contract';
import type { HandlerEvent } from './events.ts';
import { firstDifference, hashesOf } from './same-run.ts';

const handler = (n: number, node: string, ...values: Json[]): HandlerEvent => ({
  kind: 'handler',
  n,
  at: 0,
  node,
  cause: { kind: 'timer', name: 'tick' },
  effects: values.map((value) => ({ kind: 'output', value })),
});

const graded = [handler(0, 'a', 1, 2), handler(1, 'b', { x: 1, y: [2, 3] }), handler(2, 'a', 3, 4)];
const differenceFrom = (traced: HandlerEvent[]) => firstDifference(hashesOf(graded), traced);

test('the order of keys makes no difference, and neither does a last handler that is still writing', () => {
  expect(differenceFrom(graded.with(1, handler(1, 'b', { y: [2, 3], x: 1 })))).toBe(Number.POSITIVE_INFINITY);
  expect(differenceFrom(graded.with(2, handler(2, 'a', 3)))).toBe(Number.POSITIVE_INFINITY);
});

test('another node, a missing effect and a missing event do', () => {
  expect(differenceFrom(graded.with(1, handler(1, 'c', { x: 1, y: [2, 3] })))).toBe(1);
  expect(differenceFrom(graded.with(0, handler(0, 'a', 1)))).toBe(0);
  expect(differenceFrom(graded.slice(0, 2))).toBe(2);
});

test('and so does any other value', () => {
  const holds = (x: number, y: (number | string)[]) => {
    fc.pre(x !== 1 || JSON.stringify(y) !== '[2,3]');
    expect(differenceFrom(graded.with(1, handler(1, 'b', { x, y })))).toBe(1);
  };
  fc.assert(fc.property(fc.nat(3), fc.array(fc.oneof(fc.nat(3), fc.constantFrom('2', '3')), { maxLength: 3 }), holds));
});
