import { expect, test } from 'vitest';
import { type HandlerEvent, refOf } from '../../engine/trace/events.ts';
import type { Composite, FieldChange } from '../../engine/trace/values.ts';
import { originOfField, originOfMessage } from './origins.ts';

const at = (line: number) => ({ file: 'a.ts', line });
const handler = (n: number, more: Partial<HandlerEvent>): HandlerEvent => ({
  kind: 'handler',
  n,
  at: n,
  node: 'a',
  cause: { kind: 'timer', name: 'beat' },
  effects: [],
  ...more,
});
const object = (fields: Record<string, string>): Composite => ({
  kind: 'object',
  type: '',
  entries: Object.entries(fields),
});

test('a field leads to the last change of its own value, even inside a value that was replaced whole', () => {
  const changes: FieldChange[] = [
    { path: ['next'], value: object({ s1: '1', s2: '1', s3: '1' }) },
    { path: ['next', 's2'], value: '2' },
    { path: ['next'], value: object({ s1: '1', s2: '2', s3: '5' }) },
    { path: ['next', 's4'], value: '1' },
    { path: ['term'], value: '1' },
  ];
  const handlers = changes.map((change, n) => handler(n, { changes: [{ ...change, at: at(10 + n) }] }));
  const paths = [['next', 's1'], ['next', 's2'], ['next', 's3'], ['next']];
  expect(paths.map((path) => originOfField(handlers, path))).toEqual(
    [0, 1, 2, 3].map((event) => ({ event, place: at(10 + event) })),
  );
  expect(originOfField(handlers, ['other'])).toBeUndefined();
});

test('a message leads to the line of its own send, if the run has that event', () => {
  const sender = handler(1, { places: [at(5), at(6), null] });
  const receipt = (effect: number) =>
    handler(2, { cause: { kind: 'deliver', from: 'a', message: 0, sent: refOf(1, effect) } });
  expect(originOfMessage([sender], receipt(2))).toEqual({ event: 1, place: at(6) });
  expect(originOfMessage([sender], receipt(3))).toEqual({ event: 1, place: undefined });
  expect(originOfMessage([], receipt(2))).toBeUndefined();
});
