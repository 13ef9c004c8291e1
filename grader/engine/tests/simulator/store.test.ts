import { expect, test } from 'vitest';
import { Store } from '../../simulator/store.ts';

test.each([
  { before: 0, left: [1, ['a', 'b']] },
  { before: 2, left: [2, ['b']] },
  { before: 7, left: [7, []] },
])('discarding before $before leaves $left, and a crash undoes it if it was lazy', ({ before, left }) => {
  const store = new Store();
  const content = { keys: [], logs: [['log', 1, ['a', 'b']]] } as const;
  store.load(content);
  store.write({ kind: 'discard', log: 'log', before });
  store.settle(true);
  expect(store.content().logs).toEqual([['log', ...left]]);
  expect(store.length('log')).toBe(Math.max(2, before - 1));
  store.crash();
  expect(store.content()).toEqual(content);
});
