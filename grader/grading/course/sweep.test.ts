import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { AnyProperty } from '../../engine/checkers/property.ts';
import { worldOf } from './make-world.ts';
import { establishes } from './rules-of.ts';
import { type Protocol, type SweepDefinition, testsOf } from './suite.ts';
import { caseOf, caseWords, type Dimensions, sequencesOf } from './sweep.ts';

const { sweep } = testsOf('A', {} as Protocol);

const sweepOver = (dimensions: Dimensions, more: Partial<SweepDefinition<Dimensions>> = {}) =>
  sweep({
    id: 'sweep',
    title: '',
    properties: [],
    dimensions,
    world: (it) => ({ plan: { nodes: [{ id: caseWords(it), role: '' }], network: { delay: 1 }, until: 1 } }),
    ...more,
  });

test('the seeds from 1 run every combination exactly once, and then start again', () => {
  const values = fc.uniqueArray(fc.nat(9), { minLength: 1, maxLength: 4 });
  fc.assert(
    fc.property(values, values, values, (a, b, c) => {
      const swept = sweepOver({ a, b, c }, { skips: (it) => it.a !== a[0] && it.a === it.b });
      const expected = a.flatMap((x) =>
        b.flatMap((y) => (x !== a[0] && x === y ? [] : c.map((z) => `a = ${x}; b = ${y}; c = ${z}`))),
      );
      const wordsOf = (seed: number) => worldOf(swept, seed).plan.nodes[0]?.id;
      expect(expected.map((_, i) => wordsOf(i + 1)).sort()).toEqual(expected.sort());
      expect(wordsOf(expected.length + 1)).toBe(wordsOf(1));
    }),
  );
});

test('the first cases have several values of every dimension', () => {
  const digits = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9];
  const first = sweepOver({ a: digits, b: digits, c: digits }).cases().slice(0, 20);
  for (const name of ['a', 'b', 'c']) expect(new Set(first.map((it) => it[name])).size).toBeGreaterThan(5);
});

test('a sweep without cases is a mistake', () => {
  expect(() => caseOf(sweepOver({ a: [1], b: [] }), 1)).toThrow('The sweep has no cases.');
});

test('passing a sweep establishes no rule', () => {
  expect(establishes(sweepOver({}, { properties: [{ id: 'rule' } as AnyProperty] }), 'rule')).toBe(false);
});

test('a case is put into words', () => {
  expect(caseWords({ requests: [{ name: 'add s4' }, 'read'], before: [], limit: null, batch: 8 })).toBe(
    'requests = add s4, then read; before = none; limit = none; batch = 8',
  );
});

test('sequences have repetitions, and the shortest come first', () => {
  const words = (from: number, to: number) => sequencesOf(['a', 'b'], from, to).map((it) => it.join(''));
  expect(words(0, 1)).toEqual(['', 'a', 'b']);
  expect(words(1, 2)).toEqual(['a', 'b', 'aa', 'ab', 'ba', 'bb']);
  expect(words(3, 3)).toHaveLength(8);
});
