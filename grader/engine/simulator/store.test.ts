import fc from 'fast-check';
import { expect, test } from 'vitest';
import { Store } from './store.ts';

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

test('a crash leaves exactly the writes up to the last durable one', () => {
  const key = fc.constantFrom('a', 'b');
  const op = fc.oneof(
    fc.record({ kind: fc.constant('set'), key, value: fc.nat() }),
    fc.record({ kind: fc.constant('delete'), key }),
  );
  fc.assert(
    fc.property(fc.array(fc.record({ op, isLazy: fc.boolean() })), fc.array(op), (settled, open) => {
      const store = new Store();
      let durable = structuredClone(store.content());
      for (const { op, isLazy } of settled) {
        store.write(op);
        store.settle(isLazy);
        if (!isLazy) durable = structuredClone(store.content());
      }
      for (const op of open) store.write(op);
      store.crash();
      expect(store.content()).toEqual(durable);
    }),
  );
});
