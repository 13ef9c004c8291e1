/**
 * Work that must finish although nobody asks for it again. A client's retry, or any other commit at the same group,
 * would hide that the group has stopped ticking.
 */
import { script, unscored } from '#course';
import {
  append,
  DEADLINE,
  dataFreed,
  get,
  MOMENT,
  PAYLOAD,
  PERIOD,
  type StoreScript,
  settle,
  shardsPlaced,
  showHops,
  storeScenario,
  waitForHops,
} from '#lab/10-sharded-store';
import { type Change, changesTo, threeGroups } from './changes.ts';

const { crash, cut, heal, isolate, reboot, wait } = script;

/** After two messages, the votes are under way, and only a living client can show what became of their results. */
const stalledCommit = (shard: string, hops: 2 | 3, { id, title, change }: Change) =>
  storeScenario('D', {
    id: `stalled-${hops}-${shard}-${id}`,
    title: `a client falls silent ${showHops(hops)} into a commit, and shard ${shard} goes through ${title}`,
    owners: threeGroups,
    takesSnapshots: true,
    script: (store) => [
      store.commit('c1', append(`${shard}/x`)),
      settle(),
      store.start('c1', append('a/x'), append('b/x')),
      waitForHops(hops),
      hops === 2 ? isolate('c1') : crash('c1'),
      cut({ from: ['g1', 'g2'], to: ['g1', 'g2'] }),
      waitForHops(2),
      change(store),
      heal(),
      store.finish(),
      store.commit('c2', append('b/x')),
      store.commit('c2', append('a/x')),
      store.commit('c2', get('b/x')),
    ],
  });

/** In most designs, c2's transaction locks b/x, and is then aborted because c1's holds c/x. g2 hears nothing more. */
const abandonedAbort = (part: 'C' | 'D', shard: string, { id, title, change }: Change) =>
  storeScenario(part, {
    id: `abandoned-abort-${shard}-${id}`,
    title: `two transactions want one key, a client dies, and shard ${shard} goes through ${title}`,
    owners: threeGroups,
    script: (store) => [
      store.start('c1', append('c/x'), append('a/y')),
      store.start('c2', append('a/x'), append('b/x'), append('c/x')),
      waitForHops(3),
      crash('c2'),
      cut({ from: 'g1', to: 'g2' }),
      waitForHops(2),
      change(store),
      heal(),
      store.finish(),
      ['b/x', 'c/x', 'a/x'].map((key) => store.commit('c1', append(key))),
    ],
  });

/** Two shards of g2 are asked to leave while one commit has locked both, so its decision must let both of them go. */
const twoBehindCommit = (order: 'abc' | 'bca', hops: number) =>
  storeScenario('D', {
    id: `two-moves-behind-${order}-${hops}`,
    title: `two groups lose contact ${showHops(hops)} into a commit, and two of its shards are asked to move`,
    owners: { a: 'g1', b: 'g2', c: 'g2' },
    properties: [unscored(shardsPlaced)],
    script: (store) => [
      store.start('c1', ...[...order].map((shard) => append(`${shard}/x`))),
      waitForHops(hops),
      cut({ from: ['g1', 'g2'], to: ['g1', 'g2'] }),
      waitForHops(2),
      store.startMove('b', 'g1', 'o1'),
      store.startMove('c', 'g3', 'o2'),
      wait(0.5 * PERIOD),
      heal('late'),
      store.finish(),
      settle(),
    ],
  });

/** A group's only clock is its ticks, so a time that moves with a shard means nothing at its new owner. */
const movedToIdleGroup = storeScenario('D', {
  id: 'moved-to-idle-group',
  title: 'after a long outage, the shards of a stalled commit are asked to move to groups that had no work',
  owners: threeGroups,
  script: (store) => [
    isolate('g3'),
    store.start('c1', append('a/y'), append('c/x')),
    store.start('c2', append('b/y'), append('c/y')),
    wait(2.2 * DEADLINE * PERIOD),
    heal(),
    store.finish(),
    settle(),
    cut({ from: ['g1', 'g2'], to: ['g1', 'g2'] }),
    store.start('c1', append('a/x'), append('b/x')),
    wait(0.5 * PERIOD),
    store.startMove('a', 'g4', 'o1'),
    store.startMove('b', 'g3', 'o2'),
    wait(0.5 * PERIOD),
    heal(),
    store.finish(),
    store.commit('c2', append('a/x'), append('b/x')),
  ],
});

/** As in `passing-through`, g2 does not hear that shard a has arrived at g3. */
const unconfirmedMove = (part: 'B' | 'D', id: string, title: string, change: StoreScript) =>
  storeScenario(part, {
    id: `unconfirmed-${id}`,
    title: `a former owner hears nothing from the new one for a while, ${title}`,
    properties: [unscored(dataFreed), unscored(shardsPlaced)],
    takesSnapshots: true,
    script: (store) => [
      store.commit('c1', append('a/x', PAYLOAD)),
      store.commit('c1', get('a/y')),
      settle(),
      store.move('a', 'g2'),
      settle(),
      cut({ from: 'g3', to: 'g2' }),
      store.startMove('a', 'g3'),
      change(store),
      heal(),
      store.finish(),
      store.move('a', 'g1'),
      wait(DEADLINE * PERIOD),
    ],
  });

export const silence = [
  ...(['a', 'b'] as const).flatMap((shard) =>
    changesTo(shard).flatMap((change) => [
      stalledCommit(shard, 2, change),
      stalledCommit(shard, 3, change),
      abandonedAbort('D', shard, change),
    ]),
  ),
  ...[2, 3, 4, 5].flatMap((hops) => [twoBehindCommit('abc', hops), twoBehindCommit('bca', hops)]),
  movedToIdleGroup,
  abandonedAbort('C', 'b', { id: 'outage', title: 'a long outage', change: () => [wait(250 * PERIOD)] }),
  unconfirmedMove('B', 'move', 'and the shard is asked to move on', (store) => [
    store.startNextMove('a', 'g1'),
    wait(2 * PERIOD),
  ]),
  unconfirmedMove('D', 'failover', 'and both ends fail over', () => [
    wait(2 * PERIOD),
    reboot('g2', 'g3'),
    wait(MOMENT),
  ]),
];
