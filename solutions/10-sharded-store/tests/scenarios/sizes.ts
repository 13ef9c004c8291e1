/** Many programs are correct only up to the size of some cache or batch. */
import { filters, numbered, script, times } from '#course';
import { append, DEADLINE, get, PERIOD, remove, storeScenario, waitForHops } from '#lab/10-sharded-store';

const { cut, heal, wait } = script;

const clients = numbered('c', 40);

/** A request's number or timestamp must rise even if the clock has hardly moved. */
const burst = storeScenario('A', {
  id: 'burst',
  title: 'two clients make equal requests in quick succession, over a very fast network',
  filters: [filters.delay({ window: [0, PERIOD / 20] }, 0.05)],
  script: (store) => [
    ['c1', 'c2'].map((client) => [
      store.start(client, append('a/x')),
      [get, get, remove, remove, append, append, get].map((op) => store.startNext(client, op('a/x'))),
    ]),
    wait(DEADLINE * PERIOD),
    store.finish(),
    store.commit('c1', get('a/x')),
  ],
});

export const sizes = [
  burst,
  storeScenario('B', {
    id: 'large-shard',
    title: 'a shard with 150 keys is asked to move, while the replies to 40 clients are lost',
    script(store) {
      const batches = times(5, (batch) => times(30, (i) => `a/${30 * batch + i}`));
      return [
        batches.map((keys) => store.commit('c1', ...keys.map((key) => append(key)))),
        cut({ to: clients }),
        clients.map((client, i) => store.start(client, append(`a/${i}`))),
        waitForHops(2),
        store.startMove('a', 'g2'),
        wait(1.5 * PERIOD),
        heal(),
        store.finish(),
        store.move('a', 'g2'),
        batches.map((keys) => store.commit('c1', ...keys.map(get))),
      ];
    },
  }),
  storeScenario('C', {
    id: 'large-transaction',
    title: 'transactions with 30 ops on four shards',
    owners: { a: 'g1', b: 'g2', c: 'g3', d: 'g2' },
    script(store) {
      const keys = times(30, (i) => `${'dacb'.charAt(i % 4)}/${i % 3}`);
      return [
        store.commit('c1', ...keys.map((key, i) => append(key, `op${i}-`))),
        store.commit('c2', ...keys.map(get)),
      ];
    },
  }),
];
