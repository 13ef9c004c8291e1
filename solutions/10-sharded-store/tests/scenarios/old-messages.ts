/** Copies of messages that arrive much later than in any storm, when a program may have forgotten all about them. */
import { type MessageFilter, numbered, unscored } from '#course';
import {
  append,
  DEADLINE,
  DELAY,
  get,
  PERIOD,
  remove,
  type Script,
  SETTLING,
  shardsPlaced,
  storeScenario,
} from '#lab/10-sharded-store';
import { type Change, changesTo, threeGroups } from './changes.ts';

/** In periods. */
const MUCH_LATER = 300;

/** Everything that is sent in the first five periods arrives a second time. */
const lateCopies: MessageFilter[] = [
  { window: [0, 5 * PERIOD], then: { kind: 'duplicate', copies: 1, spread: MUCH_LATER * PERIOD } },
];

const clients = numbered('c', 40);

const longAgo = (part: 'A' | 'C', shards: readonly string[]) =>
  storeScenario(part, {
    id: part === 'A' ? 'old-request' : 'old-commit',
    title: '40 clients run over 150 transactions, and the messages of the first ones arrive again much later',
    filters: lateCopies,
    script(s) {
      const onEach = (name: string) => shards.map((shard) => append(`${shard}/${name}`));
      s.commit('c1', ...onEach('x'));
      s.commit('c2', ...onEach('x'));
      for (let i = 0; i < 150; i++) s.commit(clients[i + 1] ?? 'c2', ...onEach(`${i % 50}`));
      s.wait(MUCH_LATER);
      s.commit('c1', ...onEach('x'));
    },
  });

/** `link` is cut. Depending on the design, the shard travels to g2 directly, or by way of the operator. */
const repeatedMove = (id: string, link: { readonly from: string; readonly to?: string }) =>
  storeScenario('B', {
    id,
    title: 'the messages of a move arrive again while the same move is repeated, and g2 hears nothing from g1',
    takesSnapshots: true,
    filters: lateCopies,
    script(s) {
      s.move('a', 'g2');
      s.move('a', 'g1');
      s.commit('c1', append('a/x'));
      s.wait(MUCH_LATER - 25);
      s.cut(link);
      s.startMove('a', 'g2');
      s.wait(30);
      s.heal();
      s.finish();
      s.commit('c1', get('a/x'));
    },
  });

/** c2 meets c1's lock, and c3 does not hear its answer. In the end, shard a has nothing but what it remembers. */
const oldAttempts = ({ id, title, change }: Change) =>
  storeScenario('D', {
    id: `old-attempts-after-${id}`,
    title: `the messages of a commit and of its rival arrive again, after ${title}`,
    owners: threeGroups,
    filters: lateCopies,
    script(s) {
      s.start('c1', append('b/x'), append('a/x'));
      s.waitForHops(2);
      s.start('c2', append('a/x'));
      s.finish();
      s.settle();
      s.start('c3', remove('a/x'));
      s.waitForHops(1);
      s.isolate('c3');
      s.waitForHops(2);
      change(s);
      s.heal();
      s.finish();
      s.move('a', 'g1'); // where the copies will arrive
      s.wait(MUCH_LATER);
      s.commit('c3', append('a/x'), append('b/x'));
    },
  });

/** Shard b has since seen a later transaction of c1, which is no reason to forget the earlier one. */
const oldRequestOfSameClient = ({ id, title, change }: Change) =>
  storeScenario('D', {
    id: `old-request-after-${id}`,
    title: `a request arrives again after its client's commit across groups, and after ${title}`,
    owners: threeGroups,
    filters: lateCopies,
    script(s) {
      s.commit('c1', append('b/x'));
      s.commit('c1', append('a/x'), append('b/y'));
      s.settle();
      change(s);
      s.heal();
      s.finish();
      s.move('b', 'g2'); // where the copies will arrive
      s.wait(MUCH_LATER);
      s.commit('c2', get('b/x'), get('b/y'));
    },
  });

/** In most designs, c1's first transaction meets c2's lock, and g1 never hears that g2 knows of the abort. */
const unfinishedAbort = ({ id, title, change }: Change) =>
  storeScenario('D', {
    id: `unfinished-abort-and-${id}`,
    title: `two transactions want one key, and then messages to g1 and to one of the clients are lost, before ${title}`,
    owners: threeGroups,
    filters: [{ from: 'g2', to: 'g1', window: [0.3 * PERIOD, 4 * PERIOD], then: { kind: 'drop' } }],
    script(s) {
      s.start('c2', append('b/x'), append('c/x'));
      s.start('c1', append('a/x'), append('b/x'));
      s.startNext('c1', append('a/y'));
      s.waitForHops(5);
      s.cut({ to: 'c1' });
      s.waitForHops(2);
      change(s);
      s.heal();
      s.wait(DEADLINE + 4); // `finish` allows for only one of c1's requests
      s.finish();
      s.commit('c2', get('a/y'));
    },
  });

/**
 * Under wound-wait, `unfinishedAbort` aborts nothing, because c1 waits. Here c1 holds the lock, and the older c2 wounds
 * it.
 */
const unfinishedWound = storeScenario('D', {
  id: 'unfinished-wound',
  title: 'a transaction wants the key of a younger one that is stuck, and replies are lost before a failover',
  owners: threeGroups,
  script(s) {
    s.cut({ from: 'g3', to: 'g1' });
    s.start('c2', append('b/x'), append('a/x'));
    s.waitForHops(1);
    s.start('c1', append('a/x'), append('c/x'));
    s.startNext('c1', append('a/y'));
    s.wait(0.3);
    s.cut({ to: 'c1' });
    s.waitForHops(2);
    s.restart('g1');
    s.heal();
    s.wait(DEADLINE); // `finish` allows for only one of c1's requests
    s.finish();
    s.commit('c2', get('a/y'));
  },
});

/** g1 never hears that shard a has reached g2. The shard changes there, comes back by way of g3, and leaves again. */
const oldCopy = (part: 'B' | 'D', id: string, what: string, begin: (script: Script) => void) =>
  storeScenario(part, {
    id,
    title: `a shard is asked to leave g1${what}, return and leave again, while g1 hears nothing from g2`,
    owners: { a: 'g1', b: 'g3' },
    takesSnapshots: true,
    script(s) {
      s.commit('c1', append('a/y'));
      begin(s);
      s.cut({ from: 'g2', to: ['g1', 'o1', 'c1'] });
      s.startMove('a', 'g2');
      for (const to of ['g3', 'g1', 'g4']) s.startNextMove('a', to);
      s.wait(0.5);
      s.start('c1', append('a/y'));
      s.wait(2.5);
      s.heal();
      s.cut({ from: 'g2', to: 'g1' });
      s.cut({ to: 'g4' });
      s.isolate('c1');
      s.wait(5);
      s.heal();
      s.wait(3 * DEADLINE); // `finish` allows for only one of the four moves
      s.finish();
      s.commit('c1', append('a/x'), get('a/y'));
    },
  });

/** c1 meets c2's lock at g2, whose reply is slow. A retry finds the lock gone, and then g2 stops hearing from g1. */
const oldRefusal = (hops: number) =>
  storeScenario('C', {
    id: `old-refusal-${hops}`,
    title: "two transactions want one key, g2's first messages are slow, and then g1 and g2 lose contact",
    owners: threeGroups,
    filters: [{ from: 'g2', to: ['g1', 'c1'], window: [0, PERIOD / 2], then: { kind: 'hold', until: 1.8 * PERIOD } }],
    script(s) {
      s.start('c2', append('b/x'), append('c/x'));
      s.start('c1', append('a/x'), append('b/x'));
      s.wait(1);
      s.waitForHops(hops);
      s.cut({ from: ['g1', 'g2'], to: ['g1', 'g2'] });
      s.wait(1);
      s.heal();
      s.finish();
      s.commit('c2', append('a/x'), append('b/x'));
    },
  });

export const oldMessages = [
  ...[2, 3].map(oldRefusal),
  oldCopy('B', 'old-copy', '', () => {}),
  oldCopy('D', 'old-copy-with-lock', ' during a commit', (s) => {
    s.start('c2', append('b/x'), append('a/x'));
    s.waitForHops(2);
  }),
  storeScenario('D', {
    id: 'old-copy-and-newer-route',
    title: 'a shard is asked to move twice while other groups hardly hear from g2, and its first owner fails over',
    owners: { a: 'g1', b: 'g1' },
    // Between two of g1's ticks, only the reply to c2's commit gets through from g2.
    filters: [
      { from: 'g2', to: 'g1', window: [1.15 * PERIOD, 1.5 * PERIOD], then: { kind: 'deliver', delay: DELAY } },
      { from: 'g2', to: ['g1', 'g3'], window: [0, 4 * PERIOD], then: { kind: 'drop' } },
    ],
    script(s) {
      s.wait(0.5);
      s.startMove('a', 'g2');
      s.startNextMove('a', 'g3');
      s.waitForHops(1);
      s.start('c1', append('a/x'));
      s.waitForHops(5);
      s.start('c2', append('b/x'), append('a/y'));
      s.waitForHops(5);
      s.restart('g1');
      s.wait(DEADLINE); // `finish` allows for only one of the two moves
      s.finish();
      s.commit('c1', get('a/x'));
    },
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
    script(s) {
      for (const client of clients) s.commit(client, append(`a/${client}`), append(`b/${client}`));
      s.move('a', 'g2');
      s.move('b', 'g1');
      s.restart('g1', 'g2');
      // A group can measure time only while it has something to do.
      s.isolate('g3');
      s.start('c39', append('a/x'), append('c/x'));
      s.start('c40', append('b/x'), append('c/y'));
      s.wait(MUCH_LATER / 2);
      s.heal();
      s.finish();
      s.wait(MUCH_LATER / 2);
      s.commit('c40', ...clients.slice(0, 15).flatMap((client) => [get(`a/${client}`), get(`b/${client}`)]));
    },
  }),
  storeScenario('D', {
    id: 'news-from-third-group',
    title: 'a shard is asked to move to a group that cannot be reached, while old messages of a third group arrive',
    owners: { a: 'g1', b: 'g3', c: 'g3' },
    takesSnapshots: true,
    filters: lateCopies,
    script(s) {
      s.commit('c1', append('a/x'), append('c/x'));
      s.move('c', 'g1');
      s.commit('c1', append('c/y'));
      s.settle();
      s.cut({ to: 'g2' });
      s.startMove('c', 'g2');
      s.wait(0.5);
      s.start('c2', append('b/x'), append('c/x'));
      s.wait(MUCH_LATER);
      s.heal();
      s.finish();
      s.commit('c1', get('c/x'), get('c/y'));
    },
  }),
  storeScenario('B', {
    id: 'old-move',
    title: 'a shard is asked to move 21 times, and the messages of the first moves arrive again much later',
    properties: [unscored(shardsPlaced)],
    filters: lateCopies,
    script(s) {
      for (let i = 1; i <= 21; i++) {
        s.commit('c1', append('a/x'));
        s.move('a', `g${1 + (i % 3)}`, i % 4 === 0 ? 'o2' : 'o1');
      }
      s.wait(MUCH_LATER);
      s.commit('c2', append('a/x'));
      s.commit('c1', get('a/x'));
      s.settle();
    },
  }),
  storeScenario('B', {
    id: 'old-transfer-after-delete',
    title: 'the messages of a move arrive again after one key of the shard was deleted, and another has changed',
    filters: lateCopies,
    script(s) {
      s.commit('c1', append('a/x'), append('a/y'));
      s.move('a', 'g2');
      s.settle();
      s.commit('c2', remove('a/x'), append('a/y'));
      s.wait(MUCH_LATER);
      s.commit('c1', get('a/x'), get('a/y'));
    },
  }),
  repeatedMove('old-acknowledgement', { from: 'g1', to: 'g2' }),
  repeatedMove('old-last-step', { from: 'g1' }),
  storeScenario('A', {
    id: 'old-request-to-empty-shard',
    title: 'an append arrives again after its key was deleted, and the group has failed over',
    filters: lateCopies,
    script(s) {
      s.commit('c1', append('a/x'));
      s.settle();
      s.commit('c2', remove('a/x'));
      s.restart('g1');
      s.wait(MUCH_LATER);
      s.commit('c2', get('a/x'));
    },
  }),
  storeScenario('D', {
    id: 'old-move-in-commit',
    title: 'a move meets a commit, where it may be refused, and arrives again when the shard is idle',
    properties: [unscored(shardsPlaced)],
    filters: lateCopies,
    script(s) {
      s.cut({ to: 'g2' });
      s.start('c1', append('a/x'), append('b/x'));
      s.wait(0.5);
      s.startMove('a', 'g3');
      s.wait(1);
      s.heal();
      s.finish();
      s.restart('g1');
      s.wait(MUCH_LATER + SETTLING);
    },
  }),
  storeScenario('D', {
    id: 'old-messages-after-failover',
    title: 'the messages of commits and moves arrive again, after more moves and a failover of every group',
    properties: [unscored(shardsPlaced)],
    filters: lateCopies,
    script(s) {
      s.startMove('b', 'g2', 'o2');
      s.startMove('a', 'g2');
      s.start('c1', append('a/x'), append('b/x'));
      s.start('c2', append('b/x'), append('a/x'));
      s.finish();
      s.settle();
      s.move('a', 'g3');
      s.move('b', 'g1');
      s.settle();
      s.restart('g1', 'g2', 'g3');
      s.wait(MUCH_LATER);
      s.commit('c1', append('a/x'), append('b/x'));
      s.settle();
    },
  }),
  storeScenario('D', {
    id: 'old-commit-after-moves',
    title: 'the messages of a commit arrive again, after both shards have been away',
    filters: lateCopies,
    script(s) {
      s.commit('c1', append('a/x'), append('b/x'));
      s.settle();
      s.move('a', 'g2');
      s.move('b', 'g1');
      s.move('a', 'g1');
      s.move('b', 'g2');
      s.wait(MUCH_LATER);
      s.commit('c2', append('a/x'), append('b/x'));
    },
  }),
  storeScenario('B', {
    id: 'old-misrouted-move',
    title: 'a second operator repeats a move, and its messages arrive again after the shard was asked to move back',
    properties: [unscored(shardsPlaced)],
    filters: lateCopies,
    script(s) {
      s.move('a', 'g2', 'o1');
      s.move('a', 'g2', 'o2');
      s.move('a', 'g1', 'o1');
      s.wait(MUCH_LATER + SETTLING);
    },
  }),
  storeScenario('B', {
    id: 'old-move-to-owner',
    title: 'the replies to a move to the current owner are lost, and its messages arrive again after the next move',
    properties: [unscored(shardsPlaced)],
    filters: lateCopies,
    script(s) {
      s.cut({ to: 'o1' });
      s.startMove('a', 'g1');
      s.wait(2.5);
      s.heal();
      s.finish();
      s.settle();
      s.move('a', 'g2', 'o2');
      s.wait(MUCH_LATER);
    },
  }),
];
