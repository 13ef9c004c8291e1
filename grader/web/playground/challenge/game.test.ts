import { describe, expect, test } from 'vitest';
import type { Challenge } from '#course';
import { Client, search, totalIsNever } from '../../../dev/support/small-challenge.ts';
import type { Prune } from '../../../engine/model-checker/model.ts';
import type { StageDescription } from '../../../engine/trace/stage.ts';
import type { Game } from './game.ts';

/** Tries every sequence of the moves that the page offers. */
function canWinWithin(game: Game, movesMax: number, moves: readonly string[] = []): boolean {
  const { violation, options } = game.position(moves);
  if (violation !== undefined) return true;
  if (moves.length === movesMax) return false;
  return options.some(({ move, refusal }) => refusal === undefined && canWinWithin(game, movesMax, [...moves, move]));
}

const sent = ['request c1', 'deliver c1 c1 think'];

describe.each(['set', 'multiset', 'fifo'] as const)('on a %s network', (network) => {
  describe.each<[string, Partial<Challenge>]>([
    ['crashes', { crashes: { most: 1 } }],
    ['ordered timers and an opening', { timers: 'ordered', opening: sent }],
  ])('with %s', (_, changes) => {
    const { game, answer, newGame } = search({ network, ...changes });

    test('the fewest moves are enough, and one less is not', () => {
      const { fewestMoves } = game.position([]);
      expect(game.judge(answer)).toEqual({ made: fewestMoves, isWon: true });
      expect(canWinWithin(game, fewestMoves - 1)).toBe(false);
    });

    test('the page, the judgement and the simulator agree, whatever was played before', () => {
      for (let seed = 1; seed <= 40; seed++) {
        const { moves, isWon } = game.playAtRandom(seed, seed % 12, { duplicates: true });
        const position = game.position(moves);
        expect(newGame().position(moves)).toEqual(position);
        expect(game.counterexample(moves) !== null).toBe(isWon);
        expect(new Set(position.log.map(({ move }) => move)).size).toBe(moves.length + 1);
        expect(new Set(position.options.map(({ move }) => move)).size).toBe(position.options.length);
        expect(position.history).toHaveLength(moves.length);
        const deliveries = position.options.filter(({ kind }) => kind === 'deliver').map(({ move }) => move);
        const envelopes = [...position.waiting, ...position.received];
        if (!isWon) expect(new Set(envelopes.map(({ move }) => move))).toEqual(new Set(deliveries));
        expect(new Set(envelopes.map(({ key }) => key)).size).toBe(envelopes.length);
        for (const { move, refusal } of position.options) expect(game.judge([...moves, move]).refusal).toBe(refusal);
      }
    });
  });
});

test.each<[string, Partial<Challenge>, string[]]>([
  ['which allows one timeout', {}, [...sent, 'fire c1 soon', 'fire c1 later']],
  ['is due first', { timers: 'ordered' }, [...sent, 'fire c1 later']],
  ['arrive in order', { network: 'fifo' }, [...sent, 'deliver c1 s1 add 2']],
  ['message to itself', { crashes: { most: 1 } }, ['request c1', 'crash s1']],
  ['s1 is down', { crashes: { most: 1 } }, [...sent, 'crash s1', 'deliver c1 s1 add']],
  ['no such move', { crashes: { most: 1 } }, ['crash s1', 'crash c1']],
  ['no such move', { crashes: { most: 1, among: ['s1'] } }, ['crash c1']],
  ['no such move', {}, [...sent, 'request c1']],
  ['no such move', {}, [...sent, 'deliver c1 s1 add 2', 'deliver c1 s1 add 2']],
])('the last move is refused: %s (%#)', (words, changes, moves) => {
  const refusal = expect.stringContaining(words);
  expect(search(changes).game.judge(moves)).toEqual({ made: moves.length - 1, isWon: false, refusal });
});

test('a move beyond the limits is refused even if it would win', () => {
  const noDeliveryAfterATimeout: Prune<{ hasFired: boolean; isOver: boolean }> = {
    initial: () => ({ hasFired: false, isOver: false }),
    on: {
      timer: ({ hasFired }) => ({ hasFired: true, isOver: hasFired }),
      deliver: ({ hasFired }) => ({ hasFired, isOver: hasFired }),
    },
    when: ({ isOver }) => isOver,
  };
  const world = { goal: totalIsNever(1), prunes: [noDeliveryAfterATimeout] };
  const { game } = search({ ...world, opening: sent });
  expect(game.judge(['deliver c1 s1 add']).isWon).toBe(true);
  expect(game.judge(['fire c1 soon', 'deliver c1 s1 add']).refusal).toContain('goes beyond');
  expect(() => search({ ...world, opening: [...sent, 'fire c1 soon'] })).toThrow('cannot be won');
});

test('the player is told when something is lost at a node that is down', () => {
  const { game } = search({ network: 'fifo', crashes: { most: 1 } });
  const causeAfter = (...moves: string[]) => game.position(moves).history.at(-1)?.cause;
  expect(causeAfter('crash c1', 'request c1')).toBe('c1 is down, so the request is lost');
  expect(causeAfter(...sent, 'crash s1', 'deliver c1 s1 add')).toBe('s1 is down, so the message is lost');
});

test('random play without duplicates does not repeat a delivery of the opening', () => {
  const add = 'deliver c1 s1 add';
  const { game } = search({ network: 'set', opening: [...sent, add] });
  for (let seed = 1; seed <= 10; seed++)
    expect(game.playAtRandom(seed, 10, { duplicates: false }).moves).not.toContain(add);
});

test('in a small world, a position is proven lost exactly if no moves win', () => {
  const { game } = search({ network: 'fifo', goal: totalIsNever(7) });
  const verdicts = new Set<boolean>();
  for (let seed = 1; seed <= 20; seed++) {
    const { moves } = game.playAtRandom(seed, seed % 9, { duplicates: true });
    const isLost = game.isProvenLost(moves);
    expect(isLost).toBe(!canWinWithin(game, Number.POSITIVE_INFINITY, moves));
    verdicts.add(isLost);
  }
  expect(verdicts.size).toBe(2);
});

test('a world can choose its words, and hide fields from the envelopes but not from the log', () => {
  const stage: StageDescription = { message: ({ type }) => (type === 'add' ? 'More!' : 'Hm'), request: () => 'Go' };
  const { waiting, history, log } = search({ stage, hiddenFields: ['amount'] }).game.position(sent);
  expect(history.map(({ cause, effects }) => [cause, effects])).toEqual([
    ['c1 gets the request “Go”', 'It sends “Hm” to itself.'],
    ['c1 receives “Hm” from itself', 'It sends “More!” to s1.'],
  ]);
  expect(waiting[0]).toMatchObject({ phrase: { words: 'More!' }, raw: 'add', sentIn: 2 });
  expect(log.at(-1)?.text).toContain('amount=2');
});

test('moves after a win are ignored', () => {
  const { game, answer } = search();
  expect(game.position([...answer, 'anything'])).toMatchObject({ moves: answer, refusal: undefined, options: [] });
});

test('on a set, each copy of a message is an envelope, and only the last delivery leaves it at its receiver', () => {
  const { game } = search({ network: 'set', opening: sent, goal: totalIsNever(3) });
  const add = 'deliver c1 s1 add';
  const keysAfter = (...moves: string[]) => {
    const { waiting, received } = game.position(moves);
    return [waiting, received].map((envelopes) => envelopes.filter(({ move }) => move === add).map(({ key }) => key));
  };
  const [[first, second] = []] = keysAfter();
  expect(keysAfter()).toEqual([[first, second], []]);
  expect(keysAfter(add)).toEqual([[second], []]);
  expect(keysAfter(add, add)).toEqual([[], [second]]);
  expect(keysAfter(add, add, 'fire c1 soon').map(({ length }) => length)).toEqual([1, 0]);

  const { blame } = game.position([add, 'fire c1 soon', add, add]);
  expect(blame, 'the third copy, not the first').toMatchObject({
    nodes: ['s1'],
    moves: [4],
    messages: [{ sentIn: 2 }],
  });
});

test.each<[string, Partial<Challenge>]>([
  ['cannot be won', { goal: totalIsNever(100) }],
  ['cannot be won', { partition: [['c1'], ['s1']] }],
  ['is not possible. The possible moves are: request c1.', { opening: ['crash s1'] }],
  ['already wins', { goal: totalIsNever(1), opening: [...sent, 'deliver c1 s1 add'] }],
  ['must win with its last move', { tutorial: [{ move: 'request c1', text: '' }] }],
])("an author's mistake is reported: %s (%#)", (words, changes) => {
  expect(() => search(changes)).toThrow(words);
});

test('a program must neither throw nor lose at once', () => {
  class Throwing extends Client {
    override onTimer(): void {
      throw new Error('no');
    }
  }
  class Losing extends Client {
    override onStart(): void {
      this.output(5);
    }
  }
  expect(() => search({}, Throwing)).toThrow('has a program that fails');
  expect(() => search({}, Losing)).toThrow('is won without a single move');
});
