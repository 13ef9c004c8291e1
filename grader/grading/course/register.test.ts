import { expect, test } from 'vitest';
import { registerClients } from './register.ts';

const workload = registerClients([
  [
    { type: 'write', node: 'a' },
    { type: 'read', node: 'b', after: 5 },
  ],
  [{ type: 'write', node: 'b' }],
]);
const first = workload.init();
const reply = { type: 'done', id: 'c1.1', value: null };
const read = { node: 'b', after: 5, request: { type: 'read', id: 'c1.2' } };

test('each client starts with its first operation, and no two writes have the same value', () => {
  expect(first.requests).toMatchObject([
    { node: 'a', request: { type: 'write', id: 'c1.1', value: 1 } },
    { node: 'b', request: { type: 'write', id: 'c2.1', value: 2 } },
  ]);
});

test('a reply starts the next operation, but a repeated reply or another output does not', () => {
  const second = workload.onOutput?.(first.state, 'a', reply) ?? first;
  expect(second.requests).toMatchObject([read]);
  for (const output of [reply, null, { type: 'elected', id: 'c1.2' }])
    expect(workload.onOutput?.(second.state, 'a', output)).toEqual({ state: second.state });
});

test('a client goes on if the shrinker removes an operation', () => {
  const next = first.requests?.map((request) => workload.onLeftOut?.(first.state, request).requests);
  expect(next).toMatchObject([[read], []]);
});
