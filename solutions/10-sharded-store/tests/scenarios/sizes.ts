/** Many programs are correct only up to the size of some cache or batch. */
import { numbered, times } from '#course';
import { append, DEADLINE, get, PERIOD, remove, storeScenario } from '#lab/10-sharded-store';

const clients = numbered('c', 40);

/** A request's number or timestamp must rise even if the clock has hardly moved. */
const burst = storeScenario('A', {
  id: 'burst',
  title: 'two clients make equal requests in quick succession, over a very fast network',
  filters: [{ window: [0, PERIOD / 20], then: { kind: 'deliver', delay: 0.05 } }],
  script(s) {
    for (const client of ['c1', 'c2']) {
      s.start(client, append('a/x'));
      for (const op of [get, get, remove, remove, append, append, get]) s.startNext(client, op('a/x'));
    }
    s.wait(DEADLINE);
    s.finish();
    s.commit('c1', get('a/x'));
  },
});

export const sizes = [
  burst,
  storeScenario('B', {
    id: 'large-shard',
    title: 'a shard with 150 keys is asked to move, while the replies to 40 clients are lost',
    script(s) {
      const batches = times(5, (batch) => times(30, (i) => `a/${30 * batch + i}`));
      for (const keys of batches) s.commit('c1', ...keys.map((key) => append(key)));
      s.cut({ to: clients });
      for (const [i, client] of clients.entries()) s.start(client, append(`a/${i}`));
      s.waitForHops(2);
      s.startMove('a', 'g2');
      s.wait(1.5);
      s.heal();
      s.finish();
      s.move('a', 'g2');
      for (const keys of batches) s.commit('c1', ...keys.map(get));
    },
  }),
  storeScenario('C', {
    id: 'large-transaction',
    title: 'transactions with 30 ops on four shards',
    owners: { a: 'g1', b: 'g2', c: 'g3', d: 'g2' },
    script(s) {
      const keys = times(30, (i) => `${'dacb'.charAt(i % 4)}/${i % 3}`);
      s.commit('c1', ...keys.map((key, i) => append(key, `op${i}-`)));
      s.commit('c2', ...keys.map(get));
    },
  }),
];
