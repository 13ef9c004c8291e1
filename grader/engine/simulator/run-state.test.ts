import { expect, test } from 'vitest';
import type { Json } from '#contract';
import type { Cause, TraceEffect } from '../trace/events.ts';
import { RunState } from './run-state.ts';

const handler = (node: string, effects: TraceEffect[], cause: Cause = { kind: 'timer', name: 't' }, status?: Json) =>
  ({ n: 0, at: 0, kind: 'handler', node, cause, effects, ...(status !== undefined && { status }) }) as const;
const crash = (node: string) => ({ n: 0, at: 0, kind: 'crash', node, inHandler: false }) as const;
const append = (value: Json, lazy: boolean): TraceEffect => ({
  kind: 'write',
  op: { kind: 'append', log: 'log', index: 0, value },
  lazy,
});
const stateOf = (...ids: string[]) => new RunState(ids.map((id) => ({ id, role: 'r' })));

test('a crash keeps the initial storage, durable writes and the status, and loses lazy writes', () => {
  const state = new RunState([{ id: 'a', role: 'r', storage: { keys: [], logs: [['log', 4, ['old']]] } }]);
  state.add(handler('a', [append('durable', false), append('lazy', true)], { kind: 'start', boot: 1 }, 7));
  expect(state.nodes[0]?.log('log')).toEqual(['old', 'durable', 'lazy']);
  state.add(crash('a'));
  const [view] = state.nodes;
  expect([view?.first('log'), view?.log('log'), view?.status, view?.isUp]).toEqual([4, ['old', 'durable'], 7, false]);
  expect(state.picture().rows[0]?.isDown).toBe(true);
  state.add(handler('a', [{ kind: 'output', value: 'x' }], { kind: 'start', boot: 2 }));
  expect(state.nodes[0]).toMatchObject({ isUp: true, outputs: [{ boot: 2, value: 'x' }] });
});

test('a lazy write becomes durable with the next forced write, unless a crash comes first', () => {
  const state = stateOf('a');
  state.add(handler('a', [append(1, false), append('lost', true)]));
  expect(state.nodes[0]?.durable.log('log')).toEqual([1]);
  state.add(crash('a'));
  state.add(handler('a', [append(2, true), append(3, false)]));
  expect(state.nodes[0]?.durable.log('log')).toEqual([1, 2, 3]);
});

test('effects and a status that arrive after their event are applied once', () => {
  const state = stateOf('a', 'b');
  const event = handler('a', [append(1, false)]);
  state.add(event);
  expect(state.nodes[0]?.log('log')).toEqual([1]);
  state.add(handler('b', []));
  event.effects.push(append(2, false));
  Object.assign(event, { status: 'done' });
  state.add(handler('a', []));
  expect([state.nodes[0]?.log('log'), state.nodes[0]?.status]).toEqual([[1, 2], 'done']);
});

test('the default picture has a column for each field, and gives equal values one colour', () => {
  const state = stateOf('a', 'b', 'c');
  for (const [node, leader] of Object.entries({ a: 'a', b: 'b', c: 'a' }))
    state.add(handler(node, [], undefined, { leader }));
  const { columns, rows } = state.picture(() => undefined);
  expect(columns).toEqual(['leader']);
  expect(rows.map(({ boxes }) => `${boxes[0]?.text} ${boxes[0]?.colour}`)).toEqual(['a 1', 'b 2', 'a 1']);
  const failed = state.picture(() => {
    throw new Error('oops');
  });
  expect(failed).toEqual({ columns, rows, legend: "The lab's own picture failed: oops" });
});

test('a picture is harmless and bounded, whatever the lab draws', () => {
  const state = stateOf(...Array.from({ length: 1000 }, (_, i) => `n${i}`));
  const text = `\u001b[2J${'x'.repeat(1e6)}`;
  const boxes = [5000, 39, 1, 0, -1].map((column) => ({ column, span: 2, text }));
  const { legend, columns, rows } = state.picture((nodes) => ({
    legend: 'All.',
    columns: Array.from({ length: 1100 }, () => text),
    rows: nodes.map(({ node }) => ({ node, summary: text, boxes })),
  }));
  expect([legend, columns.length, rows.length]).toEqual(['All. The run has 1000 nodes, too many to show.', 40, 32]);
  const clipped = `\\u{1b}[2J${'x'.repeat(22)}…`;
  expect(rows[0]?.boxes).toEqual([
    { column: 0, span: 2, text: clipped },
    { column: 39, text: clipped },
  ]);
});
