/** In real databases the general path mostly holds. What fails is the case beside it: no write, or no such key. */
import type { MessageFilter, NodeId } from '#course';
import { append, get, mentionsAny, PERIOD, remove, type Script, storeScenario } from '#lab/10-sharded-store';
import { type Change, changesTo, threeGroups } from './changes.ts';

type Steps = (script: Script) => void;

/**
 * c1's transaction has read b/x but cannot reach g3, while others replace the list. `meanwhile` happens before that,
 * and `whileMissing` between the delete and the append.
 */
const recreated = (part: 'C' | 'D', id: string, what: string, meanwhile: Steps, whileMissing?: Steps) =>
  storeScenario(part, {
    id,
    title: `others try to delete a key and create it again under an open transaction${what}`,
    owners: threeGroups,
    script(s) {
      s.commit('c2', append('b/x'));
      s.settle();
      s.cut({ to: 'g3' });
      s.start('c1', get('a/x'), append('b/x'), append('c/x'));
      s.wait(0.5);
      meanwhile(s);
      s.start('c2', remove('b/x'));
      s.wait(0.5);
      whileMissing?.(s);
      s.start('c3', append('b/x'));
      s.wait(0.5);
      s.heal('late');
      s.finish();
      s.commit('c2', get('b/x'), get('c/x'));
    },
  });

/** c1's transaction has read b/x but not yet c/x, while `meanwhile` happens and c2 writes to both. */
const slowReader = (part: 'C' | 'D', id: string, what: string, meanwhile: Steps) =>
  storeScenario(part, {
    id,
    title: `a writer tries to overtake a transaction that only reads${what}`,
    owners: threeGroups,
    script(s) {
      s.cut({ from: ['c1', 'g1'], to: 'g3' });
      s.start('c1', get('a/x'), get('b/x'), get('c/x'));
      s.wait(0.8);
      meanwhile(s);
      s.start('c2', append('b/x'), append('c/x'));
      s.wait(2.5);
      s.heal('late');
      s.finish();
    },
  });

/** Holds up the messages about a client or its transaction that are sent to a group between two times, in periods. */
const stalled = (ids: readonly string[], to: NodeId, from: number, until: number): MessageFilter => ({
  to,
  where: mentionsAny(ids),
  window: [from * PERIOD, until * PERIOD],
  then: { kind: 'hold', until: until * PERIOD },
});

/** c1 and c2 have both read a/x, and only c2 finishes before c3 writes to the keys of c1. */
const twoReaders = (first: 'c1' | 'c2', { id, title, change }: Change) =>
  storeScenario('D', {
    id: `two-readers-${first}-${id}`,
    title: `two slow transactions read a key, ${first}'s first, and a writer tries to overtake one after ${title}`,
    owners: threeGroups,
    filters: [
      stalled(['c1', first === 'c1' ? 't1' : 't2'], 'g2', 0, 8),
      stalled(['c2', first === 'c1' ? 't2' : 't1'], 'g3', 0, 3),
    ],
    script(s) {
      for (const client of first === 'c1' ? ['c1', 'c2'] : ['c2', 'c1']) {
        s.start(client, get('a/x'), get(client === 'c1' ? 'b/x' : 'c/x'));
        s.wait(0.4);
      }
      change(s);
      s.wait(3.5);
      s.start('c3', append('a/x'), append('b/x'));
      s.wait(4);
      s.heal('late');
      s.finish();
    },
  });

/**
 * c2's commit has only reached g1, and c3's overtakes it to g2. To break that deadlock, g1 must still tell them apart
 * by age, although the last commit that it has seen is c4's, which is older than both.
 */
const overtaken = ({ id, title, change }: Change) =>
  storeScenario('D', {
    id: `overtaken-after-${id}`,
    title: `a commit tries to overtake a stalled one on the same keys, after ${title}`,
    owners: threeGroups,
    filters: [
      stalled(['c4', 't2'], 'g1', 0, 1.3),
      stalled(['c4', 't2'], 'g1', 1.3, 5),
      stalled(['c2', 't3'], 'g2', 0, 5),
    ],
    script(s) {
      s.start('c1', append('a/x'));
      s.start('c4', append('b/y'), append('a/y'));
      s.wait(0.8);
      s.start('c2', append('a/x'), append('b/x'));
      s.wait(1);
      change(s);
      s.start('c3', append('a/x'), append('b/x'));
      s.wait(4);
      s.heal('late');
      s.finish();
    },
  });

export const specialCases = [
  storeScenario('B', {
    id: 'deleted-while-away',
    title: 'a shard is asked to move away and back, and in between a client tries to delete its only key',
    script(s) {
      s.commit('c1', append('a/x'));
      s.cut({ from: 'g2', to: 'g1' });
      s.startMove('a', 'g2');
      s.wait(1);
      s.start('c1', remove('a/x'));
      s.wait(0.5);
      s.heal();
      s.finish();
      s.move('a', 'g1');
      s.commit('c1', get('a/x'));
    },
  }),
  storeScenario('B', {
    id: 'read-at-former-owner',
    title: 'a write and a read follow a request to move, while the old owner hears nothing from the new one',
    script(s) {
      s.cut({ from: 'g2', to: 'g1' });
      s.startMove('a', 'g2');
      s.wait(0.5);
      s.start('c1', append('a/x'));
      s.wait(1.5);
      s.start('c2', get('a/x'));
      s.wait(0.5);
      s.heal();
      s.finish();
    },
  }),
  storeScenario('B', {
    id: 'empty-shard',
    title: "a client is cut off as it tries to delete a shard's only key, and the shard is asked to move",
    script(s) {
      s.commit('c1', append('a/x'));
      s.start('c1', remove('a/x'));
      s.waitForHops(1);
      s.isolate('c1');
      s.startMove('a', 'g2');
      s.wait(2);
      s.start('c2', append('a/x'));
      s.wait(2);
      s.heal();
      s.finish();
      s.commit('c2', get('a/x'));
    },
  }),
  storeScenario('B', {
    id: 'swap',
    title: 'two groups are asked to exchange their shards at the same moment',
    script(s) {
      s.commit('c1', append('a/x'));
      s.startMove('a', 'g2', 'o1');
      s.startMove('b', 'g1', 'o2');
      s.finish();
      s.commit('c1', get('a/x'));
      s.commit('c1', get('b/x'));
    },
  }),
  storeScenario('C', {
    id: 'three-in-a-ring',
    title: 'each of three transactions needs a key of the next',
    owners: threeGroups,
    script(s) {
      s.start('c1', append('a/x'), append('b/x'));
      s.start('c2', append('b/x'), append('c/x'));
      s.start('c3', append('c/x'), append('a/x'));
      s.finish();
      s.commit('c1', get('a/x'), get('b/x'), get('c/x'));
    },
  }),
  ...Object.entries({ 'created-again': recreated, 'slow-reader': slowReader }).flatMap(([id, scenarioOf]) => [
    scenarioOf('C', id, '', () => {}),
    ...changesTo('b').map((it) => scenarioOf('D', `${id}-after-${it.id}`, `, after ${it.title}`, it.change)),
  ]),
  ...changesTo('b').map(({ id, title, change }) =>
    recreated('D', `missing-during-${id}`, `, with ${title} in between`, () => {}, change),
  ),
  ...changesTo('a').flatMap((change) => [twoReaders('c1', change), twoReaders('c2', change), overtaken(change)]),
  slowReader('C', 'slow-reader-after-reader', ', after another reader has come and gone', (s) => {
    s.start('c3', get('b/x'), get('a/x'));
    s.wait(0.8);
  }),
  storeScenario('D', {
    id: 'news-before-shard',
    title: 'a group needs a shard for a commit, and may hear that it is the new owner before the transfer arrives',
    takesSnapshots: true,
    script(s) {
      s.commit('c1', append('a/y'));
      s.cut({ to: 'g2' });
      s.startMove('a', 'g2');
      s.waitForHops(3);
      s.heal();
      s.start('c1', append('b/x'), append('a/x'));
      s.finish();
      s.commit('c1', get('a/x'), get('a/y'));
    },
  }),
  storeScenario('D', {
    id: 'two-in-transit',
    title: 'two shards are asked to move to a group that cannot be reached, and their owner fails over',
    owners: { a: 'g1', b: 'g1' },
    script(s) {
      s.commit('c1', append('a/x'));
      s.commit('c1', append('b/x'));
      s.cut({ to: 'g2' });
      s.startMove('a', 'g2', 'o1');
      s.startMove('b', 'g2', 'o2');
      s.wait(1.5);
      s.restart('g1');
      s.heal();
      s.finish();
      s.commit('c1', get('a/x'), get('b/x'));
    },
  }),
  storeScenario('D', {
    id: 'group-without-shards',
    title: 'a group gives away its last shard, and fails over twice',
    script(s) {
      s.move('a', 'g2');
      s.commit('c1', append('a/x'));
      for (const client of ['c2', 'c3']) {
        s.restart('g1', 'g2');
        s.commit(client, append('a/x'), get('b/x'));
      }
      s.move('a', 'g1');
      s.commit('c1', get('a/x'));
    },
  }),
];
