/** The rules work out replies and snapshots from the checker's model. They must agree with the solution's store. */
import { expect, test } from 'vitest';
import { fc } from '#course';
import { dataOf, extend, historyOf, valueIn } from '../../../labs/06-raft-replication/tests/rules/history.ts';
import { Store } from '../store.ts';

const key = fc.constantFrom('x', 'y', '__proto__');
const value = fc.constantFrom('', 'a', 'b', 'ab');
const command = fc.record({
  type: fc.constant('client' as const),
  client: fc.constantFrom('ann', 'bob', 'cy'),
  seq: fc.integer({ min: 1, max: 12 }),
  op: fc.oneof(
    fc.record({ type: fc.constantFrom('put' as const, 'append' as const), key, value }),
    fc.record({ type: fc.constant('cas' as const), key, old: value, value }),
  ),
});

test('a history implies what the store does, also when both start again from a snapshot', () => {
  fc.assert(
    fc.property(fc.array(fc.tuple(command, fc.boolean()), { maxLength: 40 }), (steps) => {
      let history = historyOf();
      let store = new Store();
      for (const [it, restarts] of steps) {
        extend(history, it);
        store.apply(it.client, it.seq, it.op);
        expect([dataOf(history), valueIn(history, it.op.key)]).toEqual([store.data, store.read(it.op.key)]);
        if (restarts) [history, store] = [historyOf(store.data), new Store(dataOf(history))];
      }
    }),
  );
});
