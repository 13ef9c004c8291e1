import { expect, test } from 'vitest';
import type { HandlerEvent } from './events.ts';
import { isIdleEvent } from './idle.ts';

const heartbeat: HandlerEvent = {
  kind: 'handler',
  n: 7,
  at: 0,
  node: 'a',
  cause: { kind: 'timer', name: 'beat' },
  effects: [
    { kind: 'send', to: 'b', message: { type: 'Beat' }, fate: 'sent', copies: 1 },
    { kind: 'set-timer', name: 'beat', ms: 50 },
  ],
};

test('a heartbeat is idle, and a fault is not', () => {
  expect(isIdleEvent(heartbeat)).toBe(true);
  expect(isIdleEvent({ kind: 'crash', n: 8, at: 0, node: 'a', inHandler: false })).toBe(false);
});

test.each<Partial<HandlerEvent>>([
  { status: null },
  { cause: { kind: 'request', request: 1 } },
  { cause: { kind: 'start', boot: 2 } },
  { effects: [{ kind: 'output', value: 1 }] },
  { effects: [{ kind: 'write', op: { kind: 'delete', key: 'k' }, lazy: false }] },
  { notes: [{ text: 'here', after: 0 }] },
  { nodeError: { kind: 'threw', text: 'no' } },
  { cut: { lost: 1 } },
])('a handler with %j is not idle', (more) => {
  expect(isIdleEvent({ ...heartbeat, ...more })).toBe(false);
});
