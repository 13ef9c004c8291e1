import { expect, test } from 'vitest';
import { askedOnce } from './asked-once.ts';
import { ask, crash, restart, wait } from './script.ts';

const requests = ['read', 'write'].map((id) => ({ id, title: `a ${id}`, ask: [ask('a', id)], answer: [wait(1)] }));
const changes = ['b', 'c'].map((id) => ({
  id,
  title: `${id} restarts`,
  stall: [crash(id)],
  change: [restart(id)],
  nodes: ['a', id],
}));

test('each request meets each change', () => {
  const ids = askedOnce(requests, changes).map(({ id }) => id);
  expect(ids).toEqual(['read-across-b', 'write-across-b', 'read-across-c', 'write-across-c']);
});

test('the request comes between the stall and the change, and the change keeps its other fields', () => {
  expect(askedOnce(requests, changes)[2]).toEqual({
    id: 'read-across-c',
    title: 'a read is requested only once, and waits while c restarts',
    script: [crash('c'), ask('a', 'read'), restart('c'), wait(1)],
    nodes: ['a', 'c'],
  });
});
