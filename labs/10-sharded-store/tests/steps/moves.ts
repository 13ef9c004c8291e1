/** The checks of part B: moving shards. */

import { lessonStep, script } from '#course';
import * as lab from '../index.ts';
import { awaitCopies, inB, independent, LATER, lateCopies, named, placed, readEach } from './common.ts';

const { cut, heal, isolate, wait } = script;
const { PERIOD, append, get, settle, waitForHops } = lab;

export const moves = [
  ...lessonStep('B1', 'Hand over', 'group.ts', [
    inB('One way to move a shard', {
      title: 'a shard moves, and is then read',
      ...placed,
      script: (store) => [
        store.commit('c1', append('a/x')),
        store.move('a', 'g2'),
        readEach(store, 'a/x', 'b/x'),
        settle(),
      ],
    }),
    inB('Losing a shard that stays where it is', {
      title: 'a shard is asked to move to its owner',
      ...placed,
      script: (store) => [store.commit('c1', append('a/x')), store.move('a', 'g1'), readEach(store, 'a/x'), settle()],
    }),
    named('Finding a shard', 'first-move'),
    named('Finding a shard', 'former-owner-gone'),
    inB('Finding a shard', {
      title: 'a second operator moves a shard on, and a new client looks for it',
      ...placed,
      script: (store) => [store.move('a', 'g2'), store.move('a', 'g3', 'o2'), readEach(store, 'a/x'), settle()],
    }),
    inB('Only one owner', {
      title: 'a client appends while a transfer is held up',
      script: (store) => [
        store.commit('c1', append('a/x')),
        cut({ from: 'g1', to: 'g2' }),
        store.startMove('a', 'g2'),
        waitForHops(3),
        store.start('c1', append('a/x')),
        waitForHops(5),
        heal('late'),
        store.finish(),
        readEach(store, 'a/x'),
      ],
    }),
    inB('Obeying an old move', {
      title: "an operator's first message arrives again after the shard has come back",
      ...placed,
      ...lateCopies({ from: 'o1' }, 0.05),
      script: (store) => [store.move('a', 'g2'), store.move('a', 'g1'), awaitCopies(), settle()],
    }),
  ]),
  ...lessonStep('B2', 'Retry after a move', 'group.ts', [
    named('Leaving the answers behind', 'retry-after-move'),
    inB('Two tables meet', {
      title: 'a reply about shard b is lost, and shard a joins it before the retry',
      script: (store) => [
        store.commit('c1', append('a/x')),
        store.start('c1', append('b/x')),
        waitForHops(1),
        isolate('c1'),
        store.startMove('a', 'g2'),
        wait(3 * PERIOD),
        heal(),
        store.finish(),
        readEach(store, 'b/x'),
      ],
    }),
  ]),
  ...lessonStep('B3', 'Resend', 'group.ts', [
    named('Never asking for ticks', 'lost-transfer'),
    inB('Installing a transfer twice', {
      title: 'a transfer arrives again after an append',
      ...lateCopies({ to: 'g2' }),
      script: (store) => [
        store.move('a', 'g2'),
        wait(3 * PERIOD),
        store.commit('c1', append('a/x')),
        awaitCopies(),
        readEach(store, 'a/x'),
      ],
    }),
    inB('Installing a transfer twice', {
      title: 'a transfer arrives again after the shard has left',
      ...placed,
      ...lateCopies({ to: 'g2' }),
      script: (store) => [store.move('a', 'g2'), wait(3 * PERIOD), store.move('a', 'g1'), awaitCopies(), settle()],
    }),
    inB('Accepting an old confirmation', {
      title: "a move is repeated and its transfer lost, while g2's old messages arrive again",
      ...lateCopies({ from: 'g2' }),
      script: (store) => [
        store.move('a', 'g2'),
        wait(3 * PERIOD),
        store.move('a', 'g1'),
        store.commit('c1', append('a/x')),
        cut({ to: 'g2' }),
        store.startMove('a', 'g2'),
        awaitCopies(),
        heal(),
        store.finish(),
        readEach(store, 'a/x'),
      ],
    }),
    inB('When the new owner is silent', {
      title: 'the old owner hears nothing from the new one for a long time',
      ...placed,
      script: (store) => [
        cut({ from: 'g2', to: 'g1' }),
        store.startMove('a', 'g2'),
        wait(PERIOD),
        store.start('c1', append('a/x')),
        wait(LATER * PERIOD),
        store.start('c2', get('a/x')),
        wait(PERIOD),
        heal(),
        store.finish(),
        settle(),
      ],
    }),
    inB('Shards that are leaving', {
      title: 'one shard cannot reach its destination, and another is used',
      ...independent,
      owners: { a: 'g1', b: 'g1' },
      script: (store) => [
        store.commit('c1', append('b/x')),
        settle(),
        isolate('g2'),
        store.startMove('a', 'g2'),
        wait(PERIOD),
        store.commit('c1', append('b/x')),
      ],
    }),
  ]),
  ...lessonStep('B4', 'Free', 'group.ts', [
    inB('Where values hide', {
      title: 'a shard passes through g2',
      properties: [lab.dataFreed],
      takesSnapshots: true,
      script: (store) => [
        store.commit('c1', append('a/x', lab.PAYLOAD)),
        store.commit('c1', get('a/y')),
        settle(),
        store.move('a', 'g2'),
        settle(),
        store.move('a', 'g3'),
        wait(lab.DEADLINE * PERIOD),
      ],
    }),
    named('Confirming only the first copy', 'passing-through'),
  ]),
];
