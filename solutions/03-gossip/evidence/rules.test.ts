/** What `rules.txt` cannot express: a long history, a function's results, and the worlds of the statistical tests. */
import { expect, test } from 'vitest';
import { contextOf } from '#engine';
import * as gossip from '#lab/03-gossip';
import { judge } from '../../../grader/teacher/check/histories/check-histories.ts';

test('checksum-first counts only what an exchange between equal copies sends', () => {
  const nodes = ['n2', 'n10'];
  const context = contextOf(nodes.map((id) => ({ id, role: 'site' })));
  const copies = nodes.flatMap((node) => Array.from({ length: 20 }, (_, i) => `${node} says stored k${i} v 1 n2`));
  const exchange = (messages: number) => [
    'n2 asked cycle 1',
    ...Array(messages).fill('n2 > n10 contents [[x a 5 n2]] no'),
  ];
  const verdict = (...facts: readonly string[]) =>
    judge({ property: gossip.checksumFirst, protocol: gossip.exchanges }, facts.join(';'), context);
  expect(verdict(...copies, ...exchange(1))).toBe('holds');
  expect(verdict(...copies, ...exchange(11))).toMatch(/^All copies were equal/);
  expect(verdict(...copies.slice(1), ...exchange(11))).toBe('holds, not exercised');
});

test('newer: equal times by the order of nodes', () => {
  const args = [{ time: 3, site: 'n10' }, { time: 3, site: 'n2' }, ['n2', 'n10']];
  expect(gossip.checkNewer(args, true)).toBeUndefined();
  expect(gossip.checkNewer(args, false)).toMatchObject({
    sentence: 'the times are equal, so the order of nodes breaks the tie, and n10 comes last: true.',
  });
});

test.each([
  ['all', ['a', 'b', 'c'], ['a', 'b', 'c']],
  ['storing', [], ['a', 'c']],
] as const)('a cycle starts at %s sites', (at, first, second) => {
  const { init, onTime, onOutput } = gossip.rounds(['a', 'b', 'c'], { most: 2, at });
  let { state } = init();
  const next = () => {
    const reaction = onTime?.(state, 'cycle');
    state = reaction?.state ?? state;
    return reaction?.requests?.map(({ node }) => node);
  };
  expect(next()).toEqual(first);
  for (const node of ['a', 'c', 'a']) state = onOutput?.(state, node, { type: 'stored' }).state ?? state;
  state = onOutput?.(state, 'b', { type: 'value' }).state ?? state;
  expect(next()).toEqual(second);
  expect(next()).toBeUndefined();
});
