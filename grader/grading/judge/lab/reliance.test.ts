import { expect, test } from 'vitest';
import type { Liberty } from '../../course/liberty.ts';
import { timersUpTo } from '../../course/prunes.ts';
import { Type } from '../../course/schemas.ts';
import { testsOf } from '../../course/suite.ts';
import { withLibertiesPruned } from './reliance.ts';

const liberty: Liberty = {
  id: 'talks',
  does: 'sends anything',
  convention: { id: 'copes', class: 'convention', rule: 'A node copes.', source: '', cause: [] },
  triedIn: 'talkative-peer',
  watchedIn: [],
  instead: () => [],
};

test('every search of a model check forgoes a liberty, even a fallback with prunes of its own', () => {
  const loose = timersUpTo({ a: 2 });
  const tight = timersUpTo({ a: 1 });
  const modelCheck = testsOf('A', { id: 'any', message: Type.Null(), roles: {} }).modelCheck({
    id: 'all',
    title: '',
    nodes: [],
    network: 'set',
    properties: [],
    prunes: [loose],
    fallbacks: [
      { restriction: 'without duplicates', network: 'multiset' },
      { restriction: 'with one timeout', prunes: [tight] },
    ],
  });
  const pruned = withLibertiesPruned(modelCheck, [liberty]);
  const ofLiberty = pruned.prunes?.[1] ?? expect.unreachable();
  expect(pruned.fallbacks?.map(({ prunes }) => prunes ?? pruned.prunes)).toEqual([
    [loose, ofLiberty],
    [tight, ofLiberty],
  ]);
});
