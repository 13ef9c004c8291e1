/** Moves beside the usual path: of an empty shard, of two shards at once, or of a group's last one. */

import { script } from '#course';
import { append, get, MOMENT, PERIOD, remove, storeScenario, waitForHops } from '#lab/10-sharded-store';

const { cut, heal, isolate, reboot, wait } = script;

export const moves = [
  storeScenario('B', {
    id: 'deleted-while-away',
    title: 'a shard is asked to move away and back, and in between a client tries to delete its only key',
    script: (store) => [
      store.commit('c1', append('a/x')),
      cut({ from: 'g2', to: 'g1' }),
      store.startMove('a', 'g2'),
      wait(PERIOD),
      store.start('c1', remove('a/x')),
      wait(0.5 * PERIOD),
      heal(),
      store.finish(),
      store.move('a', 'g1'),
      store.commit('c1', get('a/x')),
    ],
  }),
  storeScenario('B', {
    id: 'read-at-former-owner',
    title: 'a write and a read follow a request to move, while the old owner hears nothing from the new one',
    script: (store) => [
      cut({ from: 'g2', to: 'g1' }),
      store.startMove('a', 'g2'),
      wait(0.5 * PERIOD),
      store.start('c1', append('a/x')),
      wait(1.5 * PERIOD),
      store.start('c2', get('a/x')),
      wait(0.5 * PERIOD),
      heal(),
      store.finish(),
    ],
  }),
  storeScenario('B', {
    id: 'empty-shard',
    title: "a client is cut off as it tries to delete a shard's only key, and the shard is asked to move",
    script: (store) => [
      store.commit('c1', append('a/x')),
      store.start('c1', remove('a/x')),
      waitForHops(1),
      isolate('c1'),
      store.startMove('a', 'g2'),
      wait(2 * PERIOD),
      store.start('c2', append('a/x')),
      wait(2 * PERIOD),
      heal(),
      store.finish(),
      store.commit('c2', get('a/x')),
    ],
  }),
  storeScenario('B', {
    id: 'swap',
    title: 'two groups are asked to exchange their shards at the same moment',
    script: (store) => [
      store.commit('c1', append('a/x')),
      store.startMove('a', 'g2', 'o1'),
      store.startMove('b', 'g1', 'o2'),
      store.finish(),
      store.commit('c1', get('a/x')),
      store.commit('c1', get('b/x')),
    ],
  }),
];

/** The same with commits across groups, and failovers. */
export const disturbedMoves = [
  storeScenario('D', {
    id: 'news-before-shard',
    title: 'a group needs a shard for a commit, and may hear that it is the new owner before the transfer arrives',
    takesSnapshots: true,
    script: (store) => [
      store.commit('c1', append('a/y')),
      cut({ to: 'g2' }),
      store.startMove('a', 'g2'),
      waitForHops(3),
      heal(),
      store.start('c1', append('b/x'), append('a/x')),
      store.finish(),
      store.commit('c1', get('a/x'), get('a/y')),
    ],
  }),
  storeScenario('D', {
    id: 'two-in-transit',
    title: 'two shards are asked to move to a group that cannot be reached, and their owner fails over',
    owners: { a: 'g1', b: 'g1' },
    script: (store) => [
      store.commit('c1', append('a/x')),
      store.commit('c1', append('b/x')),
      cut({ to: 'g2' }),
      store.startMove('a', 'g2', 'o1'),
      store.startMove('b', 'g2', 'o2'),
      wait(1.5 * PERIOD),
      reboot('g1'),
      wait(MOMENT),
      heal(),
      store.finish(),
      store.commit('c1', get('a/x'), get('b/x')),
    ],
  }),
  storeScenario('D', {
    id: 'group-without-shards',
    title: 'a group gives away its last shard, and fails over twice',
    script: (store) => [
      store.move('a', 'g2'),
      store.commit('c1', append('a/x')),
      ['c2', 'c3'].map((client) => [reboot('g1', 'g2'), wait(MOMENT), store.commit(client, append('a/x'), get('b/x'))]),
      store.move('a', 'g1'),
      store.commit('c1', get('a/x')),
    ],
  }),
];
