/** The course's own versions of Node's functions agree with Node's. */
import nodeAssert from 'node:assert';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { makeAssert } from '../../sandbox/library/assert.ts';
import { makeComparable } from '../../sandbox/library/locale-compare.ts';
import { makeStructuredClone } from '../../sandbox/library/structured-clone.ts';

const free = () => {};
const clone = makeStructuredClone(free);
const comparable = (text: string) => makeComparable(free)(text) as Pick<string, 'localeCompare'>;
const collections = { withMap: true, withSet: true };

test('localeCompare orders printable ASCII as English does', () => {
  const ascii = Array.from({ length: 95 }, (_, i) => String.fromCharCode(32 + i));
  expect(ascii.toSorted((a, b) => comparable(a).localeCompare(b))).toEqual(ascii.toSorted(Intl.Collator('en').compare));
  const text = fc.string({ unit: fc.constantFrom(...'aAbB0019-+'), maxLength: 4 });
  const options = fc.record({
    numeric: fc.boolean(),
    ignorePunctuation: fc.boolean(),
    sensitivity: fc.constantFrom('base', 'accent', 'case', 'variant'),
    caseFirst: fc.constantFrom('upper', 'lower'),
  });
  fc.assert(
    fc.property(text, text, options, (a, other, chosen) => {
      for (const b of [other, a.toLowerCase(), a + other])
        expect(comparable(a).localeCompare(b, 'en', chosen)).toBe(a.localeCompare(b, 'en', chosen));
    }),
    { numRuns: 1000 },
  );
});

test('structuredClone makes the same copies', () => {
  fc.assert(
    fc.property(fc.anything({ ...collections, withBigInt: true, withNullPrototype: true }), (value) => {
      nodeAssert.deepStrictEqual(clone(value), structuredClone(value));
    }),
  );
  expect(() => clone({ free })).toThrow('cannot copy a function');
});

const comparisons = [
  'equal',
  'notEqual',
  'strictEqual',
  'notStrictEqual',
  'deepEqual',
  'notDeepEqual',
  'deepStrictEqual',
  'notDeepStrictEqual',
] as const;

test.each(comparisons)('assert.%s accepts the same values', (name) => {
  const assert = makeAssert(free) as typeof nodeAssert;
  const failure = new Error(); // saves Node from formatting a difference
  const values = [fc.constantFrom(1, '1', 2, null, undefined)];
  const value = fc.anything({ ...collections, values, key: fc.constantFrom('a', 'b'), maxDepth: 2, maxKeys: 2 });
  fc.assert(
    fc.property(value, value, fc.boolean(), (a, other, isCopy) => {
      const passes = (check: (a: unknown, b: unknown, message: Error) => void) => {
        try {
          check(a, isCopy ? clone(a) : other, failure);
          return true;
        } catch {
          return false;
        }
      };
      expect(passes(assert[name])).toBe(passes(nodeAssert[name]));
      expect(passes(assert.strict[name])).toBe(passes(nodeAssert.strict[name]));
    }),
    { numRuns: 300 },
  );
});
