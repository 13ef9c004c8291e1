import { expect, test } from 'vitest';
import { Overdue } from '../../../engine/checkers/violation.ts';
import { refOf, type TraceEvent } from '../../../engine/trace/events.ts';
import { locateViolation } from './locate-violation.ts';

const ping = { kind: 'send', to: 'b', message: { type: 'ping' } };
// These are the only fields that are read.
const events = [1, 2, 3].map((n) => ({ kind: 'handler', n, node: 'a', effects: [ping] })) as unknown as TraceEvent[];

test('what is absent was due in the handler of the last fact, unless the rule says when', () => {
  const evidence = { facts: [refOf(1, 0), refOf(3, 0)], absent: { kind: 'output' } } as const;
  expect(locateViolation('rule', evidence, events).absent?.due).toEqual({ from: 3, to: 3 });
  const due = [refOf(1, 0), refOf(2, 1)] as const;
  expect(locateViolation('rule', { ...evidence, due }, events).absent?.due).toEqual({ from: 1, to: 2 });
});

test('a wait for a node to stop names the effect in which it goes on', () => {
  const subject = { kind: 'send', in: refOf(3, 1) } as const;
  const { evidence } = new Overdue(
    { nodes: ['a'], must: 'stop', absent: { kind: 'status' }, since: refOf(1, 0), subject },
    'a still pings.',
  );
  expect(locateViolation('rule', evidence, events).subject).toMatchObject({ ref: refOf(3, 1), value: ping.message });
});
