/** Transactions that try to overtake each other, also when one only reads, or its key no longer exists. */
import { filters, type MessageFilter, type NodeId, script } from '#course';
import {
  append,
  get,
  mentionsAny,
  PERIOD,
  remove,
  type StoreScript,
  settle,
  storeScenario,
} from '#lab/10-sharded-store';
import { type Change, changesTo, threeGroups } from './changes.ts';

const { cut, heal, wait } = script;

/**
 * c1's transaction has read b/x but cannot reach g3, while others replace the list. `meanwhile` happens before that,
 * and `whileMissing` between the delete and the append.
 */
const recreated = (
  part: 'C' | 'D',
  id: string,
  what: string,
  meanwhile: StoreScript,
  whileMissing: StoreScript = () => [],
) =>
  storeScenario(part, {
    id,
    title: `others try to delete a key and create it again under an open transaction${what}`,
    owners: threeGroups,
    script: (store) => [
      store.commit('c2', append('b/x')),
      settle(),
      cut({ to: 'g3' }),
      store.start('c1', get('a/x'), append('b/x'), append('c/x')),
      wait(0.5 * PERIOD),
      meanwhile(store),
      store.start('c2', remove('b/x')),
      wait(0.5 * PERIOD),
      whileMissing(store),
      store.start('c3', append('b/x')),
      wait(0.5 * PERIOD),
      heal('late'),
      store.finish(),
      store.commit('c2', get('b/x'), get('c/x')),
    ],
  });

/** c1's transaction has read b/x but not yet c/x, while `meanwhile` happens and c2 writes to both. */
const slowReader = (part: 'C' | 'D', id: string, what: string, meanwhile: StoreScript) =>
  storeScenario(part, {
    id,
    title: `a writer tries to overtake a transaction that only reads${what}`,
    owners: threeGroups,
    script: (store) => [
      cut({ from: ['c1', 'g1'], to: 'g3' }),
      store.start('c1', get('a/x'), get('b/x'), get('c/x')),
      wait(0.8 * PERIOD),
      meanwhile(store),
      store.start('c2', append('b/x'), append('c/x')),
      wait(2.5 * PERIOD),
      heal('late'),
      store.finish(),
    ],
  });

/** Holds up the messages about a client or its transaction that are sent to a group between two times, in periods. */
const stalled = (ids: readonly string[], to: NodeId, from: number, until: number): MessageFilter =>
  filters.holdUntil({ to, where: mentionsAny(ids), window: [from * PERIOD, until * PERIOD] }, until * PERIOD);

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
    script: (store) => [
      (first === 'c1' ? ['c1', 'c2'] : ['c2', 'c1']).map((client) => [
        store.start(client, get('a/x'), get(client === 'c1' ? 'b/x' : 'c/x')),
        wait(0.4 * PERIOD),
      ]),
      change(store),
      wait(3.5 * PERIOD),
      store.start('c3', append('a/x'), append('b/x')),
      wait(4 * PERIOD),
      heal('late'),
      store.finish(),
    ],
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
    script: (store) => [
      store.start('c1', append('a/x')),
      store.start('c4', append('b/y'), append('a/y')),
      wait(0.8 * PERIOD),
      store.start('c2', append('a/x'), append('b/x')),
      wait(PERIOD),
      change(store),
      store.start('c3', append('a/x'), append('b/x')),
      wait(4 * PERIOD),
      heal('late'),
      store.finish(),
    ],
  });

export const isolation = [
  storeScenario('C', {
    id: 'three-in-a-ring',
    title: 'each of three transactions needs a key of the next',
    owners: threeGroups,
    script: (store) => [
      store.start('c1', append('a/x'), append('b/x')),
      store.start('c2', append('b/x'), append('c/x')),
      store.start('c3', append('c/x'), append('a/x')),
      store.finish(),
      store.commit('c1', get('a/x'), get('b/x'), get('c/x')),
    ],
  }),
  ...Object.entries({ 'created-again': recreated, 'slow-reader': slowReader }).flatMap(([id, scenarioOf]) => [
    scenarioOf('C', id, '', () => []),
    ...changesTo('b').map((it) => scenarioOf('D', `${id}-after-${it.id}`, `, after ${it.title}`, it.change)),
  ]),
  ...changesTo('b').map(({ id, title, change }) =>
    recreated('D', `missing-during-${id}`, `, with ${title} in between`, () => [], change),
  ),
  ...changesTo('a').flatMap((change) => [twoReaders('c1', change), twoReaders('c2', change), overtaken(change)]),
  slowReader('C', 'slow-reader-after-reader', ', after another reader has come and gone', (store) => [
    store.start('c3', get('b/x'), get('a/x')),
    wait(0.8 * PERIOD),
  ]),
];
