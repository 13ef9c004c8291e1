/**
 * Work that must finish although nobody asks for it again. A client's retry, or any other commit at the same group,
 * would hide that the group has stopped ticking.
 */
import { unscored } from '#course';
import {
  append,
  DEADLINE,
  dataFreed,
  get,
  PAYLOAD,
  type Script,
  shardsPlaced,
  showHops,
  storeScenario,
} from '#lab/10-sharded-store';
import { type Change, changesTo, threeGroups } from './changes.ts';

/** After two messages, the votes are under way, and only a living client can show what became of their results. */
const stalledCommit = (shard: string, hops: 2 | 3, { id, title, change }: Change) =>
  storeScenario('D', {
    id: `stalled-${hops}-${shard}-${id}`,
    title: `a client falls silent ${showHops(hops)} into a commit, and shard ${shard} goes through ${title}`,
    owners: threeGroups,
    takesSnapshots: true,
    script(s) {
      s.commit('c1', append(`${shard}/x`));
      s.settle();
      s.start('c1', append('a/x'), append('b/x'));
      s.waitForHops(hops);
      if (hops === 2) s.isolate('c1');
      else s.kill('c1');
      s.cut({ from: ['g1', 'g2'], to: ['g1', 'g2'] });
      s.waitForHops(2);
      change(s);
      s.heal();
      s.finish();
      s.commit('c2', append('b/x'));
      s.commit('c2', append('a/x'));
      s.commit('c2', get('b/x'));
    },
  });

/** In most designs, c2's transaction locks b/x, and is then aborted because c1's holds c/x. g2 hears nothing more. */
const abandonedAbort = (part: 'C' | 'D', shard: string, { id, title, change }: Change) =>
  storeScenario(part, {
    id: `abandoned-abort-${shard}-${id}`,
    title: `two transactions want one key, a client dies, and shard ${shard} goes through ${title}`,
    owners: threeGroups,
    script(s) {
      s.start('c1', append('c/x'), append('a/y'));
      s.start('c2', append('a/x'), append('b/x'), append('c/x'));
      s.waitForHops(3);
      s.kill('c2');
      s.cut({ from: 'g1', to: 'g2' });
      s.waitForHops(2);
      change(s);
      s.heal();
      s.finish();
      for (const key of ['b/x', 'c/x', 'a/x']) s.commit('c1', append(key));
    },
  });

/** Two shards of g2 are asked to leave while one commit has locked both, so its decision must let both of them go. */
const twoBehindCommit = (order: 'abc' | 'bca', hops: number) =>
  storeScenario('D', {
    id: `two-moves-behind-${order}-${hops}`,
    title: `two groups lose contact ${showHops(hops)} into a commit, and two of its shards are asked to move`,
    owners: { a: 'g1', b: 'g2', c: 'g2' },
    properties: [unscored(shardsPlaced)],
    script(s) {
      s.start('c1', ...[...order].map((shard) => append(`${shard}/x`)));
      s.waitForHops(hops);
      s.cut({ from: ['g1', 'g2'], to: ['g1', 'g2'] });
      s.waitForHops(2);
      s.startMove('b', 'g1', 'o1');
      s.startMove('c', 'g3', 'o2');
      s.wait(0.5);
      s.heal('late');
      s.finish();
      s.settle();
    },
  });

/** A group's only clock is its ticks, so a time that moves with a shard means nothing at its new owner. */
const movedToIdleGroup = storeScenario('D', {
  id: 'moved-to-idle-group',
  title: 'after a long outage, the shards of a stalled commit are asked to move to groups that had no work',
  owners: threeGroups,
  script(s) {
    s.isolate('g3');
    s.start('c1', append('a/y'), append('c/x'));
    s.start('c2', append('b/y'), append('c/y'));
    s.wait(2.2 * DEADLINE);
    s.heal();
    s.finish();
    s.settle();
    s.cut({ from: ['g1', 'g2'], to: ['g1', 'g2'] });
    s.start('c1', append('a/x'), append('b/x'));
    s.wait(0.5);
    s.startMove('a', 'g4', 'o1');
    s.startMove('b', 'g3', 'o2');
    s.wait(0.5);
    s.heal();
    s.finish();
    s.commit('c2', append('a/x'), append('b/x'));
  },
});

/** As in `passing-through`, g2 does not hear that shard a has arrived at g3. */
const unconfirmedMove = (part: 'B' | 'D', id: string, title: string, change: (script: Script) => void) =>
  storeScenario(part, {
    id: `unconfirmed-${id}`,
    title: `a former owner hears nothing from the new one for a while, ${title}`,
    properties: [unscored(dataFreed), unscored(shardsPlaced)],
    takesSnapshots: true,
    script(s) {
      s.commit('c1', append('a/x', PAYLOAD));
      s.commit('c1', get('a/y'));
      s.settle();
      s.move('a', 'g2');
      s.settle();
      s.cut({ from: 'g3', to: 'g2' });
      s.startMove('a', 'g3');
      change(s);
      s.heal();
      s.finish();
      s.move('a', 'g1');
      s.wait(DEADLINE);
    },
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
  abandonedAbort('C', 'b', { id: 'outage', title: 'a long outage', change: (s) => s.wait(250) }),
  unconfirmedMove('B', 'move', 'and the shard is asked to move on', (s) => {
    s.startNextMove('a', 'g1');
    s.wait(2);
  }),
  unconfirmedMove('D', 'failover', 'and both ends fail over', (s) => {
    s.wait(2);
    s.restart('g2', 'g3');
  }),
];
