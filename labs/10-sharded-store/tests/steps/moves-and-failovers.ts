/** The checks of part D: moves and failovers during commits. */
import { lessonStep, script } from '#course';
import * as lab from '../index.ts';
import {
  awaitCopies,
  betweenGroups,
  both,
  inD,
  independent,
  lateCopies,
  named,
  overtakesReader,
  placed,
  readEach,
  threeGroups,
} from './common.ts';

const { cut, heal, isolate, reboot, wait } = script;
const { MOMENT, PERIOD, append, settle, waitForHops } = lab;

export const movesAndFailovers = [
  ...lessonStep('D1', 'Move during a commit', 'group.ts', [
    named('Groups need routes too', 'commit-after-moves'),
    inD('Groups need routes too', {
      title: 'a group needs a shard whose transfer to that group was lost',
      script: (store) => [
        cut({ to: 'g2' }),
        store.startMove('a', 'g2'),
        waitForHops(3),
        heal(),
        store.start('c1', ...both.toReversed()),
        store.finish(),
        readEach(store, 'a/x'),
      ],
    }),
    named('Leaving the locks behind', 'move-b-in-commit'),
    inD('Leaving the locks behind', {
      title: 'a writer tries to overtake a reader after a move',
      ...threeGroups,
      script: overtakesReader((store) => [store.startMove('b', 'g4'), wait(0.8 * PERIOD)]),
    }),
    inD('Leaving the locks behind', {
      title: 'the first messages of a commit arrive again after a shard has been away',
      ...lateCopies({ to: 'g2' }, 0.15),
      script: (store) => [
        store.commit('c1', ...both),
        wait(PERIOD),
        store.move('b', 'g1'),
        store.move('b', 'g2'),
        awaitCopies(),
        readEach(store, 'b/x'),
      ],
    }),
    named('Losing the coordinator', 'move-a-in-commit'),
    inD('If you drain or refuse', {
      title: 'a move meets a commit, and arrives again later',
      ...placed,
      ...lateCopies({ from: 'o1' }),
      script: (store) => [
        cut({ to: 'g2' }),
        store.start('c1', ...both),
        wait(0.5 * PERIOD),
        store.startMove('a', 'g3'),
        wait(PERIOD),
        heal(),
        store.finish(),
        awaitCopies(),
        settle(),
      ],
    }),
    inD('If you drain or refuse', {
      title: 'a move meets a blocked commit, and another shard is used',
      ...independent,
      owners: { a: 'g1', b: 'g2', c: 'g1' },
      script: (store) => [
        store.commit('c2', append('c/x')),
        settle(),
        isolate('g2'),
        store.start('c1', ...both),
        wait(0.5 * PERIOD),
        store.startMove('a', 'g3'),
        wait(0.5 * PERIOD),
        store.commit('c2', append('c/x')),
      ],
    }),
  ]),
  ...lessonStep('D2', 'Fail over at any time', 'group.ts', [
    inD('Leaving a transfer out of the snapshot', {
      title: "a shard's second owner fails over after its transfer was lost",
      script: (store) => [
        store.commit('c1', append('a/x')),
        store.move('a', 'g2'),
        settle(),
        cut({ to: 'g3' }),
        store.startMove('a', 'g3'),
        wait(0.6 * PERIOD),
        reboot('g2'),
        wait(MOMENT),
        heal(),
        store.finish(),
        readEach(store, 'a/x'),
      ],
    }),
    named('Go through your fields', 'failover-in-commit'),
    inD('Go through your fields', {
      title: 'a writer tries to overtake a reader after a failover',
      ...threeGroups,
      script: overtakesReader(() => [reboot('g2'), wait(MOMENT)]),
    }),
    inD('Go through your fields', {
      title: 'the groups lose contact late in a commit, and fail over',
      script: (store) => [
        store.start('c1', ...both),
        waitForHops(3),
        cut(betweenGroups),
        wait(0.5 * PERIOD),
        reboot('g1', 'g2'),
        wait(MOMENT),
        heal(),
        store.finish(),
        readEach(store, 'a/x', 'b/x'),
      ],
    }),
    inD("Keeping the constructor's shards", {
      title: 'both groups fail over after a move',
      ...placed,
      script: (store) => [
        store.commit('c1', append('a/x')),
        store.move('a', 'g2'),
        settle(),
        reboot('g1', 'g2'),
        wait(MOMENT),
        readEach(store, 'a/x'),
        settle(),
      ],
    }),
    named('Leaving a transfer out of the snapshot', 'failover-in-move'),
  ]),
];
