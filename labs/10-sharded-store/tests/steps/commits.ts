/** The checks of part C: transactions across groups. */

import { filters, lessonStep, script } from '#course';
import * as lab from '../index.ts';
import {
  awaitCopies,
  betweenGroups,
  both,
  inC,
  independent,
  LATER,
  lateCopies,
  named,
  overtakesReader,
  readEach,
  threeGroups,
} from './common.ts';

const { crash, cut, heal, isolate, wait } = script;
const { DELAY, PERIOD, append, get, remove, settle, waitForHops } = lab;

/** All messages are lost for a while, this many message delays into a commit. */
const outageAfter = (hint: string, hops: number) =>
  inC(hint, {
    title: `messages are lost from ${lab.showHops(hops)} into a commit`,
    script: (store) => [
      store.start('c1', ...both),
      waitForHops(hops),
      cut({}),
      wait(2.5 * PERIOD),
      heal(),
      store.finish(),
      readEach(store, 'a/x', 'b/x'),
    ],
  });

export const commits = [
  // There are no locks yet, so each commit gets time to reach its participants.
  ...lessonStep('C1', 'Commit', 'group.ts', [
    inC('One way to commit', {
      title: 'a transaction appends in two groups',
      script: (store) => [store.commit('c1', ...both), settle(), readEach(store, 'a/x', 'b/x')],
    }),
    named('Returning the results by shard', 'two-groups'),
    inC('One way to commit', {
      title: 'one of three participants is slow',
      ...threeGroups,
      script: (store) => [
        store.commit('c1', append('c/x')),
        cut({ to: 'g3' }),
        store.start('c1', ...both, append('c/x')),
        wait(0.6 * PERIOD),
        heal('late'),
        store.finish(),
        settle(),
        readEach(store, 'c/x'),
      ],
    }),
    inC('Who takes part', {
      title: 'a transaction uses three shards in two groups, and a third group cannot be reached',
      ...independent,
      owners: { a: 'g2', b: 'g3', c: 'g3', d: 'g1' },
      script: (store) => [
        store.commit('c1', ...both, append('c/x')),
        settle(),
        isolate('g1'),
        store.commit('c1', ...both, append('c/x')),
      ],
    }),
    ...['c1', 'g2'].map((to) =>
      inC('Starting a second commit for a retry', {
        title: `the messages of a commit to ${to} are held up`,
        script: (store) => [
          cut({ to }),
          store.start('c1', ...both),
          wait(1.7 * PERIOD),
          heal('late'),
          store.finish(),
          settle(),
          readEach(store, 'a/x', 'b/x'),
        ],
      }),
    ),
  ]),
  ...lessonStep('C2', 'Isolate', 'group.ts', [
    named('No-wait in detail', 'opposite-orders'),
    ...[append, remove].map((write) =>
      inC('Locking only the writes', {
        title: 'each of two transactions reads what the other writes',
        script: (store) => [
          store.commit('c1', ...both),
          settle(),
          store.start('c1', get('a/x'), write('b/x')),
          store.start('c2', get('b/x'), write('a/x')),
          store.finish(),
        ],
      }),
    ),
    inC('Locking only the writes', {
      title: 'a writer tries to overtake a reader',
      ...threeGroups,
      script: overtakesReader(() => []),
    }),
    ...[append, get].map((op) =>
      inC('Keeping the shortcut from part A', {
        title: 'a transaction on one shard meets a commit that is held up',
        script: (store) => [
          store.start('c1', ...both),
          waitForHops(3),
          cut({ from: 'g1', to: 'g2' }),
          waitForHops(3),
          store.start('c2', op('b/x')),
          waitForHops(3),
          heal('late'),
          store.finish(),
          readEach(store, 'b/x'),
        ],
      }),
    ),
    inC('Forgetting an abort', {
      title: 'a request meets a commit, and arrives again later',
      ...lateCopies({ from: 'c2' }, 0.2),
      script: (store) => [
        store.start('c1', ...both),
        waitForHops(2),
        store.start('c2', append('a/x')),
        store.finish(),
        awaitCopies(),
        readEach(store, 'a/x'),
      ],
    }),
    named('Conflicts that are not real', 'no-conflicts'),
    named('Conflicts that are not real', 'blocked-commit'),
  ]),
  ...lessonStep('C3', 'Finish', 'group.ts', [
    ...[1, 2].map((hops) => outageAfter('Repeating a phase', hops)),
    ...[3, 4, 5].map((hops) => outageAfter('Sending the decision only once', hops)),
    inC('Sending the decision only once', {
      title: 'two transactions want one key, and messages to a third group are lost',
      ...threeGroups,
      script: (store) => [
        store.start('c1', append('c/x'), append('a/y')),
        store.start('c2', ...both, append('c/x')),
        waitForHops(3),
        cut({ to: 'g2' }),
        wait(1.5 * PERIOD),
        heal(),
        store.finish(),
        readEach(store, 'b/x'),
      ],
    }),
    inC('Counting a vote twice', {
      title: "g2's messages arrive twice, while g3 is slow",
      ...threeGroups,
      filters: [filters.duplicate({ from: 'g2' }, DELAY)],
      script: (store) => [
        store.commit('c1', append('c/x')),
        cut({ to: 'g3' }),
        store.start('c1', ...both, append('c/x')),
        wait(1.5 * PERIOD),
        heal(),
        store.finish(),
        readEach(store, 'b/x', 'c/x'),
      ],
    }),
    inC('Locking for a late prepare', {
      title: 'the first messages of a commit arrive again after it has ended',
      ...lateCopies({ to: 'g2' }, 0.15),
      script: (store) => [store.commit('c1', ...both), awaitCopies(), readEach(store, 'b/x')],
    }),
    inC('Locking for a late prepare', {
      title: 'the first messages of two competing commits arrive again after they have ended',
      ...lateCopies({}, 0.15),
      script: (store) => [
        store.start('c1', ...both),
        store.start('c2', ...both.toReversed()),
        store.finish(),
        awaitCopies(),
        readEach(store, 'a/x', 'b/x'),
      ],
    }),
    ...[2, 3].map((hops) =>
      inC('When nobody is left to ask', {
        title: `a client dies ${lab.showHops(hops)} into a commit, and the groups lose contact`,
        script: (store) => [
          store.start('c1', ...both),
          waitForHops(hops),
          crash('c1'),
          cut(betweenGroups),
          wait(LATER * PERIOD),
          heal(),
          readEach(store, 'a/x', 'b/x'),
        ],
      }),
    ),
    inC('Locking for a late prepare', {
      title: "one commit's last messages arrive again, and then the first ones of the next",
      filters: [
        filters.duplicate({ to: 'g2', window: [0, PERIOD] }, 20 * PERIOD),
        filters.duplicate({ to: 'g2', window: [5 * PERIOD, 5.6 * PERIOD] }, LATER * PERIOD),
      ],
      script: (store) => [
        store.commit('c1', ...both),
        wait(5 * PERIOD),
        store.commit('c1', ...both),
        awaitCopies(),
        readEach(store, 'b/x'),
      ],
    }),
  ]),
];
