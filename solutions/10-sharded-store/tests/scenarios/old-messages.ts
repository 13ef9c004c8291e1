/** Copies of messages that arrive much later than in any storm, when a program may have forgotten all about them. */
import { filters, type MessageFilter, numbered, script, times, unscored } from '#course';
import {
  append,
  DEADLINE,
  DELAY,
  get,
  MOMENT,
  PERIOD,
  remove,
  SETTLING,
  type StoreScript,
  settle,
  shardsPlaced,
  storeScenario,
  waitForHops,
} from '#lab/10-sharded-store';
import { type Change, changesTo, threeGroups } from './changes.ts';

const { cut, heal, isolate, reboot, wait } = script;

/** In periods. */
const MUCH_LATER = 300;

/** Everything that is sent in the first five periods arrives a second time. */
const lateCopies: MessageFilter[] = [filters.duplicate({ window: [0, 5 * PERIOD] }, MUCH_LATER * PERIOD)];

const clients = numbered('c', 40);

const longAgo = (part: 'A' | 'C', shards: readonly string[]) =>
  storeScenario(part, {
    id: part === 'A' ? 'old-request' : 'old-commit',
    title: '40 clients run over 150 transactions, and the messages of the first ones arrive again much later',
    filters: lateCopies,
    script(store) {
      const onEach = (name: string) => shards.map((shard) => append(`${shard}/${name}`));
      return [
        store.commit('c1', ...onEach('x')),
        store.commit('c2', ...onEach('x')),
        times(150, (i) => store.commit(clients[i + 1] ?? 'c2', ...onEach(`${i % 50}`))),
        wait(MUCH_LATER * PERIOD),
        store.commit('c1', ...onEach('x')),
      ];
    },
  });

/** `link` is cut. Depending on the design, the shard travels to g2 directly, or by way of the operator. */
const repeatedMove = (id: string, link: { readonly from: string; readonly to?: string }) =>
  storeScenario('B', {
    id,
    title: 'the messages of a move arrive again while the same move is repeated, and g2 hears nothing from g1',
    takesSnapshots: true,
    filters: lateCopies,
    script: (store) => [
      store.move('a', 'g2'),
      store.move('a', 'g1'),
      store.commit('c1', append('a/x')),
      wait((MUCH_LATER - 25) * PERIOD),
      cut(link),
      store.startMove('a', 'g2'),
      wait(30 * PERIOD),
      heal(),
      store.finish(),
      store.commit('c1', get('a/x')),
    ],
  });

/** c2 meets c1's lock, and c3 does not hear its answer. In the end, shard a has nothing but what it remembers. */
const oldAttempts = ({ id, title, change }: Change) =>
  storeScenario('D', {
    id: `old-attempts-after-${id}`,
    title: `the messages of a commit and of its rival arrive again, after ${title}`,
    owners: threeGroups,
    filters: lateCopies,
    script: (store) => [
      store.start('c1', append('b/x'), append('a/x')),
      waitForHops(2),
      store.start('c2', append('a/x')),
      store.finish(),
      settle(),
      store.start('c3', remove('a/x')),
      waitForHops(1),
      isolate('c3'),
      waitForHops(2),
      change(store),
      heal(),
      store.finish(),
      store.move('a', 'g1'), // where the copies will arrive
      wait(MUCH_LATER * PERIOD),
      store.commit('c3', append('a/x'), append('b/x')),
    ],
  });

/** Shard b has since seen a later transaction of c1, which is no reason to forget the earlier one. */
const oldRequestOfSameClient = ({ id, title, change }: Change) =>
  storeScenario('D', {
    id: `old-request-after-${id}`,
    title: `a request arrives again after its client's commit across groups, and after ${title}`,
    owners: threeGroups,
    filters: lateCopies,
    script: (store) => [
      store.commit('c1', append('b/x')),
      store.commit('c1', append('a/x'), append('b/y')),
      settle(),
      change(store),
      heal(),
      store.finish(),
      store.move('b', 'g2'), // where the copies will arrive
      wait(MUCH_LATER * PERIOD),
      store.commit('c2', get('b/x'), get('b/y')),
    ],
  });

/** In most designs, c1's first transaction meets c2's lock, and g1 never hears that g2 knows of the abort. */
const unfinishedAbort = ({ id, title, change }: Change) =>
  storeScenario('D', {
    id: `unfinished-abort-and-${id}`,
    title: `two transactions want one key, and then messages to g1 and to one of the clients are lost, before ${title}`,
    owners: threeGroups,
    filters: [filters.drop({ from: 'g2', to: 'g1', window: [0.3 * PERIOD, 4 * PERIOD] })],
    script: (store) => [
      store.start('c2', append('b/x'), append('c/x')),
      store.start('c1', append('a/x'), append('b/x')),
      store.startNext('c1', append('a/y')),
      waitForHops(5),
      cut({ to: 'c1' }),
      waitForHops(2),
      change(store),
      heal(),
      wait((DEADLINE + 4) * PERIOD), // `finish` allows for only one of c1's requests
      store.finish(),
      store.commit('c2', get('a/y')),
    ],
  });

/**
 * Under wound-wait, `unfinishedAbort` aborts nothing, because c1 waits. Here c1 holds the lock, and the older c2 wounds
 * it.
 */
const unfinishedWound = storeScenario('D', {
  id: 'unfinished-wound',
  title: 'a transaction wants the key of a younger one that is stuck, and replies are lost before a failover',
  owners: threeGroups,
  script: (store) => [
    cut({ from: 'g3', to: 'g1' }),
    store.start('c2', append('b/x'), append('a/x')),
    waitForHops(1),
    store.start('c1', append('a/x'), append('c/x')),
    store.startNext('c1', append('a/y')),
    wait(0.3 * PERIOD),
    cut({ to: 'c1' }),
    waitForHops(2),
    reboot('g1'),
    wait(MOMENT),
    heal(),
    wait(DEADLINE * PERIOD), // `finish` allows for only one of c1's requests
    store.finish(),
    store.commit('c2', get('a/y')),
  ],
});

/** g1 never hears that shard a has reached g2. The shard changes there, comes back by way of g3, and leaves again. */
const oldCopy = (part: 'B' | 'D', id: string, what: string, begin: StoreScript) =>
  storeScenario(part, {
    id,
    title: `a shard is asked to leave g1${what}, return and leave again, while g1 hears nothing from g2`,
    owners: { a: 'g1', b: 'g3' },
    takesSnapshots: true,
    script: (store) => [
      store.commit('c1', append('a/y')),
      begin(store),
      cut({ from: 'g2', to: ['g1', 'o1', 'c1'] }),
      store.startMove('a', 'g2'),
      ['g3', 'g1', 'g4'].map((to) => store.startNextMove('a', to)),
      wait(0.5 * PERIOD),
      store.start('c1', append('a/y')),
      wait(2.5 * PERIOD),
      heal(),
      cut({ from: 'g2', to: 'g1' }),
      cut({ to: 'g4' }),
      isolate('c1'),
      wait(5 * PERIOD),
      heal(),
      wait(3 * DEADLINE * PERIOD), // `finish` allows for only one of the four moves
      store.finish(),
      store.commit('c1', append('a/x'), get('a/y')),
    ],
  });

/** c1 meets c2's lock at g2, whose reply is slow. A retry finds the lock gone, and then g2 stops hearing from g1. */
const oldRefusal = (hops: number) =>
  storeScenario('C', {
    id: `old-refusal-${hops}`,
    title: "two transactions want one key, g2's first messages are slow, and then g1 and g2 lose contact",
    owners: threeGroups,
    filters: [filters.holdUntil({ from: 'g2', to: ['g1', 'c1'], window: [0, PERIOD / 2] }, 1.8 * PERIOD)],
    script: (store) => [
      store.start('c2', append('b/x'), append('c/x')),
      store.start('c1', append('a/x'), append('b/x')),
      wait(PERIOD),
      waitForHops(hops),
      cut({ from: ['g1', 'g2'], to: ['g1', 'g2'] }),
      wait(PERIOD),
      heal(),
      store.finish(),
      store.commit('c2', append('a/x'), append('b/x')),
    ],
  });

export const oldMessages = [
  ...[2, 3].map(oldRefusal),
  oldCopy('B', 'old-copy', '', () => []),
  oldCopy('D', 'old-copy-with-lock', ' during a commit', (store) => [
    store.start('c2', append('b/x'), append('a/x')),
    waitForHops(2),
  ]),
  storeScenario('D', {
    id: 'old-copy-and-newer-route',
    title: 'a shard is asked to move twice while other groups hardly hear from g2, and its first owner fails over',
    owners: { a: 'g1', b: 'g1' },
    // Between two of g1's ticks, only the reply to c2's commit gets through from g2.
    filters: [
      filters.delay({ from: 'g2', to: 'g1', window: [1.15 * PERIOD, 1.5 * PERIOD] }, DELAY),
      filters.drop({ from: 'g2', to: ['g1', 'g3'], window: [0, 4 * PERIOD] }),
    ],
    script: (store) => [
      wait(0.5 * PERIOD),
      store.startMove('a', 'g2'),
      store.startNextMove('a', 'g3'),
      waitForHops(1),
      store.start('c1', append('a/x')),
      waitForHops(5),
      store.start('c2', append('b/x'), append('a/y')),
      waitForHops(5),
      reboot('g1'),
      wait(MOMENT),
      wait(DEADLINE * PERIOD), // `finish` allows for only one of the two moves
      store.finish(),
      store.commit('c1', get('a/x')),
    ],
  }),
  ...changesTo('a').map(oldAttempts),
  ...changesTo('a').map(unfinishedAbort),
  unfinishedWound,
  ...changesTo('b').map(oldRequestOfSameClient),
  longAgo('A', ['a']),
  longAgo('C', ['a', 'b']),
  storeScenario('D', {
    id: 'old-commits-of-many',
    title: 'the messages of a commit arrive again after those of 39 other clients, moves, failovers and a long outage',
    owners: { a: 'g1', b: 'g2', c: 'g3' },
    filters: lateCopies,
    script: (store) => [
      clients.map((client) => store.commit(client, append(`a/${client}`), append(`b/${client}`))),
      store.move('a', 'g2'),
      store.move('b', 'g1'),
      reboot('g1', 'g2'),
      wait(MOMENT),
      // A group can measure time only while it has something to do.
      isolate('g3'),
      store.start('c39', append('a/x'), append('c/x')),
      store.start('c40', append('b/x'), append('c/y')),
      wait((MUCH_LATER / 2) * PERIOD),
      heal(),
      store.finish(),
      wait((MUCH_LATER / 2) * PERIOD),
      store.commit('c40', ...clients.slice(0, 15).flatMap((client) => [get(`a/${client}`), get(`b/${client}`)])),
    ],
  }),
  storeScenario('D', {
    id: 'news-from-third-group',
    title: 'a shard is asked to move to a group that cannot be reached, while old messages of a third group arrive',
    owners: { a: 'g1', b: 'g3', c: 'g3' },
    takesSnapshots: true,
    filters: lateCopies,
    script: (store) => [
      store.commit('c1', append('a/x'), append('c/x')),
      store.move('c', 'g1'),
      store.commit('c1', append('c/y')),
      settle(),
      cut({ to: 'g2' }),
      store.startMove('c', 'g2'),
      wait(0.5 * PERIOD),
      store.start('c2', append('b/x'), append('c/x')),
      wait(MUCH_LATER * PERIOD),
      heal(),
      store.finish(),
      store.commit('c1', get('c/x'), get('c/y')),
    ],
  }),
  storeScenario('B', {
    id: 'old-move',
    title: 'a shard is asked to move 21 times, and the messages of the first moves arrive again much later',
    properties: [unscored(shardsPlaced)],
    filters: lateCopies,
    script: (store) => [
      times(21, (i) => i + 1).map((i) => [
        store.commit('c1', append('a/x')),
        store.move('a', `g${1 + (i % 3)}`, i % 4 === 0 ? 'o2' : 'o1'),
      ]),
      wait(MUCH_LATER * PERIOD),
      store.commit('c2', append('a/x')),
      store.commit('c1', get('a/x')),
      settle(),
    ],
  }),
  storeScenario('B', {
    id: 'old-transfer-after-delete',
    title: 'the messages of a move arrive again after one key of the shard was deleted, and another has changed',
    filters: lateCopies,
    script: (store) => [
      store.commit('c1', append('a/x'), append('a/y')),
      store.move('a', 'g2'),
      settle(),
      store.commit('c2', remove('a/x'), append('a/y')),
      wait(MUCH_LATER * PERIOD),
      store.commit('c1', get('a/x'), get('a/y')),
    ],
  }),
  repeatedMove('old-acknowledgement', { from: 'g1', to: 'g2' }),
  repeatedMove('old-last-step', { from: 'g1' }),
  storeScenario('A', {
    id: 'old-request-to-empty-shard',
    title: 'an append arrives again after its key was deleted, and the group has failed over',
    filters: lateCopies,
    script: (store) => [
      store.commit('c1', append('a/x')),
      settle(),
      store.commit('c2', remove('a/x')),
      reboot('g1'),
      wait(MOMENT),
      wait(MUCH_LATER * PERIOD),
      store.commit('c2', get('a/x')),
    ],
  }),
  storeScenario('D', {
    id: 'old-move-in-commit',
    title: 'a move meets a commit, where it may be refused, and arrives again when the shard is idle',
    properties: [unscored(shardsPlaced)],
    filters: lateCopies,
    script: (store) => [
      cut({ to: 'g2' }),
      store.start('c1', append('a/x'), append('b/x')),
      wait(0.5 * PERIOD),
      store.startMove('a', 'g3'),
      wait(PERIOD),
      heal(),
      store.finish(),
      reboot('g1'),
      wait(MOMENT),
      wait((MUCH_LATER + SETTLING) * PERIOD),
    ],
  }),
  storeScenario('D', {
    id: 'old-messages-after-failover',
    title: 'the messages of commits and moves arrive again, after more moves and a failover of every group',
    properties: [unscored(shardsPlaced)],
    filters: lateCopies,
    script: (store) => [
      store.startMove('b', 'g2', 'o2'),
      store.startMove('a', 'g2'),
      store.start('c1', append('a/x'), append('b/x')),
      store.start('c2', append('b/x'), append('a/x')),
      store.finish(),
      settle(),
      store.move('a', 'g3'),
      store.move('b', 'g1'),
      settle(),
      reboot('g1', 'g2', 'g3'),
      wait(MOMENT),
      wait(MUCH_LATER * PERIOD),
      store.commit('c1', append('a/x'), append('b/x')),
      settle(),
    ],
  }),
  storeScenario('D', {
    id: 'old-commit-after-moves',
    title: 'the messages of a commit arrive again, after both shards have been away',
    filters: lateCopies,
    script: (store) => [
      store.commit('c1', append('a/x'), append('b/x')),
      settle(),
      store.move('a', 'g2'),
      store.move('b', 'g1'),
      store.move('a', 'g1'),
      store.move('b', 'g2'),
      wait(MUCH_LATER * PERIOD),
      store.commit('c2', append('a/x'), append('b/x')),
    ],
  }),
  storeScenario('B', {
    id: 'old-misrouted-move',
    title: 'a second operator repeats a move, and its messages arrive again after the shard was asked to move back',
    properties: [unscored(shardsPlaced)],
    filters: lateCopies,
    script: (store) => [
      store.move('a', 'g2', 'o1'),
      store.move('a', 'g2', 'o2'),
      store.move('a', 'g1', 'o1'),
      wait((MUCH_LATER + SETTLING) * PERIOD),
    ],
  }),
  storeScenario('B', {
    id: 'old-move-to-owner',
    title: 'the replies to a move to the current owner are lost, and its messages arrive again after the next move',
    properties: [unscored(shardsPlaced)],
    filters: lateCopies,
    script: (store) => [
      cut({ to: 'o1' }),
      store.startMove('a', 'g1'),
      wait(2.5 * PERIOD),
      heal(),
      store.finish(),
      settle(),
      store.move('a', 'g2', 'o2'),
      wait(MUCH_LATER * PERIOD),
    ],
  }),
];
