import { expect, test } from 'vitest';
import { type HandlerEvent, refOf, type Send, type TraceEvent } from '../../../engine/trace/events.ts';
import { calmUntil } from './calm-runs.ts';

function timer(n: number, node: string, send: Partial<Send> = {}): HandlerEvent {
  const effect: Send = { kind: 'send', to: 'b', message: null, fate: 'sent', copies: 1, ...send };
  return { n, at: 0, kind: 'handler', node, cause: { kind: 'timer', name: 't' }, effects: [effect] };
}

const receives = (n: number, node: string, type: string, from: string, sentIn: number): HandlerEvent => ({
  ...timer(n, node),
  cause: { kind: 'deliver', from, message: { type }, sent: refOf(sentIn, 1) },
});

const asked = [timer(0, 'a'), receives(1, 'b', 'ask', 'a', 0), receives(2, 'c', 'ask', 'a', 0)];

test.each<[string, number, TraceEvent[]]>([
  ['two replies', Number.POSITIVE_INFINITY, [receives(3, 'a', 'vote', 'c', 2), receives(4, 'a', 'vote', 'b', 1)]],
  ['a rival', 4, [timer(3, 'c'), receives(4, 'b', 'ask', 'c', 3)]],
  ['an overtaken message', 5, [timer(3, 'a'), receives(4, 'd', 'ask', 'a', 3), receives(5, 'd', 'ask', 'a', 0)]],
  ['a lost message', 3, [timer(3, 'a', { fate: 'dropped' })]],
  ['a duplicate', 3, [timer(3, 'a', { copies: 2 })]],
  ['a crash', 3, [{ n: 3, at: 0, kind: 'crash', node: 'a', inHandler: false }]],
])('a run with %s is calm until event %d', (_, end, events) => {
  expect(calmUntil([...asked, ...events])).toBe(end);
});
