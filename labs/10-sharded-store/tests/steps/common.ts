/** What the checks of all parts share. */

import { filters, type MessageFilter, type Script, script, testNamed, withHint } from '#course';
import * as lab from '../index.ts';
import { publicTests } from '../public.suite.ts';

const { cut, heal, wait } = script;
const { PERIOD, append, get } = lab;

type Check = Omit<lab.StoreScenario, 'id'>;

/** A check is about one `hint`. Each `commit` and `move` of its script must succeed. */
const checksOf = (part: lab.Part) => (hint: string, check: Check) =>
  withHint(hint, lab.storeScenario(part, { id: 'step', ownRule: lab.succeedsAlone, ...check }));
export const inA = checksOf('A');
export const inB = checksOf('B');
export const inC = checksOf('C');
export const inD = checksOf('D');
export const named = (hint: string, test: string) => withHint(hint, testNamed(publicTests, test));

/** In periods. By then, even a design that acts only on ticks has done what a script begins with. */
export const LATER = 30;

/** What is sent on these links in the first periods arrives again `LATER`. */
export const lateCopies = (link: Pick<MessageFilter, 'from' | 'to'>, periods = 3): Pick<Check, 'filters'> => ({
  filters: [filters.duplicate({ ...link, window: [0, periods * PERIOD] }, LATER * PERIOD)],
});
export const awaitCopies = () => wait((LATER + 3) * PERIOD);

export const placed = { properties: [lab.shardsPlaced] };
export const independent = { ownRule: lab.shardsIndependent };
export const threeGroups = { owners: { a: 'g1', b: 'g2', c: 'g3' } };
export const betweenGroups = { from: ['g1', 'g2'], to: ['g1', 'g2'] };
export const both = [append('a/x'), append('b/x')];

/** Reads the keys one at a time, so that no read depends on a commit across shards. */
export const readEach = (store: lab.Store, ...keys: string[]): Script =>
  keys.map((key) => store.commit('c3', get(key)));

/** c1 has read b/x but not yet c/x, when `meanwhile` happens and c2 writes to both. */
export const overtakesReader = (meanwhile: lab.StoreScript) => (store: lab.Store) => [
  cut({ from: ['c1', 'g1'], to: 'g3' }),
  store.start('c1', get('a/x'), get('b/x'), get('c/x')),
  wait(0.8 * PERIOD),
  meanwhile(store),
  store.start('c2', append('b/x'), append('c/x')),
  wait(2.5 * PERIOD),
  heal('late'),
  store.finish(),
];
