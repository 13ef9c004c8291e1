import { describe, expect, test } from 'vitest';
import { drawFrom } from './draw.ts';

const draw = drawFrom(1);
const keys = Array.from({ length: 600 }, (_, i) => i);

test('oneIn and happens are true when pick would choose from the start of a list', () => {
  for (const key of keys) {
    expect(draw.oneIn(3, key)).toBe(draw.pick([true, false, false], key));
    expect(draw.happens(3 / 4, key)).toBe(draw.pick([true, true, true, false], key));
  }
});

test('pick may choose undefined, but refuses an empty list', () => {
  expect(draw.pick([undefined], 'victim')).toBeUndefined();
  expect(() => draw.pick([], 'victim', 2)).toThrow('draw.pick(victim, 2): the list is empty.');
});

test('shuffle returns each order about equally often, and leaves its argument alone', () => {
  const list = Object.freeze(['a', 'b', 'c']);
  const orders = keys.map((key) => draw.shuffle(list, key).join(''));
  for (const order of ['abc', 'acb', 'bac', 'bca', 'cab', 'cba'])
    expect(orders.filter((it) => it === order).length / orders.length).toBeCloseTo(1 / 6, 1);
});

test('shuffleBy keeps the order of the other items when one is removed', () => {
  const shuffle = (list: number[]) => draw.shuffleBy(list, (item) => ['place', item]);
  expect(shuffle(keys)).not.toEqual(keys);
  expect(shuffle(keys.slice(1))).toEqual(shuffle(keys).filter((item) => item !== 0));
});

describe('a sequence', () => {
  test('numbers its draws, whichever method makes them', () => {
    const { chance, pick } = draw.sequence('faults');
    expect(chance()).toBe(draw.chance('faults', 0));
    expect(pick(keys)).toBe(draw.pick(keys, 'faults', 1));
    expect(chance()).toBe(draw.chance('faults', 2));
  });

  test('forgets its earlier draws when it restarts', () => {
    const { chance, restart } = draw.sequence('move', 1);
    chance();
    restart('move', 2);
    expect(chance()).toBe(draw.sequence('move', 2).chance());
  });
});
