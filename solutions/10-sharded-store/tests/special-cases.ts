/** In real databases the general path mostly holds. What fails is the case beside it: no write, or no such key. */
import { append, get, remove, type Script, storeScenario } from '#lab/10-sharded-store';
import { changesTo, threeGroups } from './changes.ts';

/** c1's transaction has read b/x but cannot reach g3, while `meanwhile` happens and c2 replaces the list. */
const recreated = (part: 'C' | 'D', id: string, what: string, meanwhile: (script: Script) => void) =>
  storeScenario(part, {
    id,
    title: `a key is deleted and created again under an open transaction${what}`,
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
      s.start('c3', append('b/x'));
      s.wait(0.5);
      s.heal('late');
      s.finish();
      s.commit('c2', get('b/x'), get('c/x'));
    },
  });

/** c1's transaction has read b/x but not yet c/x, while `meanwhile` happens and c2 writes to both. */
const slowReader = (part: 'C' | 'D', id: string, what: string, meanwhile: (script: Script) => void) =>
  storeScenario(part, {
    id,
    title: `a writer overtakes a transaction that only reads${what}`,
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

export const specialCases = [
  storeScenario('B', {
    id: 'deleted-while-away',
    title: 'a shard returns without the key that it left with',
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
    title: 'a read reaches the former owner, which has not heard that the shard has arrived',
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
    title: 'a delete empties a shard, which then moves before the retry',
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
    title: 'two groups exchange their shards at the same moment',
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
    title: 'a group fails over while two of its shards are on their way',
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
