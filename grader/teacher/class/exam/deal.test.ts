import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ExamRecord } from '../records/records.ts';
import { deal, flawsAt, versionAt, versionsOf } from './deal.ts';

const keys = fc.nat().map((nth) => `the course key number ${nth}`);
const lengths = fc.array(fc.integer({ min: 6, max: 14 }), { minLength: 6, maxLength: 9 });

function recordOf(moves: readonly number[], key: string, name = 'exam 20'): ExamRecord {
  const texts = { flaw: '', guarantee: '', cause: '', nodes: [] };
  const flaws = moves.map((fewestMoves, nth) => ({ ...texts, variant: `variant-${nth}`, fewestMoves }));
  return { name, material: '', versions: versionsOf(flaws, key, name), exams: [], batches: [], marked: [] };
}

const classOf = (length: number) => Array.from({ length }, (_, nth) => ({ name: 'Kim', id: `k${nth}`, aliases: [] }));
const spreadOf = (values: readonly number[]) => Math.max(...values) - Math.min(...values);

function totalsOfAllPairings([first, ...rest]: readonly number[]): number[][] {
  if (first === undefined) return [[]];
  return rest.flatMap((other, nth) => totalsOfAllPairings(rest.toSpliced(nth, 1)).map((it) => [first + other, ...it]));
}

test('versions share no flaw, and no other pairing of their flaws is more even', () => {
  fc.assert(
    fc.property(lengths, keys, (moves, key) => {
      const { versions } = recordOf(moves, key);
      expect(versions.map(({ length }) => length)).toEqual(Array(Math.floor(moves.length / 2)).fill(2));
      expect(new Set(versions.flat()).size).toBe(2 * versions.length);
      const totals = versions.map((flaws) => flaws.reduce((sum, it) => sum + it.fewestMoves, 0));
      const all = totalsOfAllPairings(versions.flat().map((it) => it.fewestMoves));
      expect(spreadOf(totals)).toBe(Math.min(...all.map(spreadOf)));
    }),
  );
});

test('late joiners change nothing, even with another key; neighbours differ, and no number repeats', () => {
  const property = fc.property(lengths, keys, keys, fc.nat(130), fc.nat(20), (moves, key, laterKey, size, late) => {
    const first = deal(recordOf(moves, key), classOf(size), key);
    const record = deal(first, classOf(size + late), laterKey);
    const { exams, versions } = record;
    expect(exams.slice(0, size)).toEqual(first.exams);
    expect(exams.map(({ seat }) => seat)).toEqual(classOf(size + late).map((_, nth) => nth + 1));
    const dealt = exams.map(({ seat }) => versionAt(seat, record));
    expect(dealt.filter((version, nth) => version === dealt[nth + 1])).toEqual([]);
    expect(spreadOf(versions.map((_, version) => dealt.filter((it) => it === version).length))).toBeLessThan(2);
    const own = exams.flatMap(({ numbers, code, file }) => [...numbers, code, file]);
    expect(new Set(own).size).toBe(own.length);
    const numbers = exams.map((it) => it.numbers);
    expect(numbers.map((it) => it.toSorted())).toEqual(numbers);
    expect(numbers.map((it) => it.toSorted((a, b) => Number(a) - Number(b)))).toEqual(numbers);
  });
  fc.assert(property, { numRuns: 15, examples: [[[6, 7, 8, 9, 10, 11], 'one key', 'another', 99, 5]] });
});

test("the deal depends on the key and the round, but not on the roster's order", () => {
  const seatsOf = (key: string, name: string, students = classOf(12)) =>
    deal(recordOf([6, 7, 8, 9], key, name), students, key).exams.map(({ id }) => id);
  expect(seatsOf('one', 'exam 20', classOf(12).reverse())).toEqual(seatsOf('one', 'exam 20'));
  expect(seatsOf('two', 'exam 20')).not.toEqual(seatsOf('one', 'exam 20'));
  expect(seatsOf('one', 'exam 20 round 2')).not.toEqual(seatsOf('one', 'exam 20'));
});

test('a second round gives nobody a flaw from their first', () => {
  fc.assert(
    fc.property(lengths, keys, (moves, key) => {
      const first = deal(recordOf(moves, key), classOf(6), key);
      const second = deal(recordOf(moves, key, 'exam 20 round 2'), classOf(4), key, [first]);
      const given = [first, second].flatMap((round) =>
        round.exams.flatMap(({ id, seat }) => flawsAt(seat, round).map(({ variant }) => `${id} ${variant}`)),
      );
      expect(new Set(given).size).toBe(2 * (6 + 4));
    }),
  );
});
