import fc from 'fast-check';
import { expect, test } from 'vitest';
import { ChallengeProgress } from './progress.ts';

const empty = { moves: [], best: undefined, hasWon: false, isFixed: false };

test('a record has the last game and the shortest win, of one challenge on one site', () => {
  const game = fc.record({ moves: fc.array(fc.string()), isWon: fc.boolean() });
  const property = fc.property(fc.array(game, { minLength: 1 }), (games) => {
    const items = new Map<string, string>();
    const storage = { getItem: (key: string) => items.get(key) ?? null, setItem: items.set.bind(items) };
    const open = (site = '/a/', id = 'duel') => new ChallengeProgress(() => storage, site, id);
    const tabs = [open(), open()];
    for (const [place, { moves, isWon }] of games.entries()) expect(tabs[place % 2]?.save(moves, isWon)).toBe(true);
    const [shortest] = games.filter(({ isWon }) => isWon).sort((a, b) => a.moves.length - b.moves.length);
    const win = { best: shortest?.moves, hasWon: shortest !== undefined };
    expect(open().read()).toEqual({ moves: games.at(-1)?.moves, ...win, isFixed: false });
    expect([open('/b/').read(), open('/a/', 'block').read()]).toEqual([empty, empty]);
  });
  fc.assert(property);
});

test('a win from version 1.0 still counts after its moves are forgotten, and a longer one takes its place', () => {
  let text = '{"moves":["a"],"best":["a"]}';
  const storage = { getItem: () => text, setItem: (_: string, value: string) => (text = value) };
  const progress = new ChallengeProgress(() => storage, '/', 'duel');
  progress.forgetBest();
  progress.save([], false);
  expect(progress.read()).toEqual({ ...empty, hasWon: true });
  progress.save(['b', 'c'], true);
  expect(progress.read().best).toEqual(['b', 'c']);
});

test.each(['{"moves":["a', 'null', '{"moves":[1],"best":"a"}'])('the damaged record %s counts as empty', (text) => {
  expect(new ChallengeProgress(() => ({ getItem: () => text, setItem() {} }), '/', 'duel').read()).toEqual(empty);
});
