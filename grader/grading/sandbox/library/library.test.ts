/** The course's own versions of Node's functions agree with Node's. */
import nodeAssert from 'node:assert';
import { createHash } from 'node:crypto';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { builtInMembers, mutatorsOf } from '../../compiler/built-in-members.ts';
import { makeAssert } from './assert.ts';
import { makeBytes } from './bytes.ts';
import { makeComparable } from './locale-compare.ts';
import { makeLocalized } from './locale-text.ts';
import { numberMethods } from './number-text.ts';
import { sortMethods } from './sort.ts';
import { makeStructuredClone } from './structured-clone.ts';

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

/** Later versions of V8 are free to sort and to round in another way. */
const isNode20 = process.versions.node.startsWith('20.');
const sortNames = fc.constantFrom('sort', 'toSorted');

test('sort agrees with the engine for a consistent comparator, with holes, undefined and array-likes', () => {
  const element = fc.oneof(fc.nat(20), fc.string({ maxLength: 2 }), fc.tuple(fc.nat(3)), fc.constant(undefined));
  const lists = fc.oneof(
    fc.sparseArray(element, { maxLength: 300, size: 'max' }),
    fc.array(fc.string(), { maxLength: 300, size: 'max' }),
  );
  const byLength = (a: unknown, b: unknown) => String(a).length - String(b).length;
  const comparators = fc.constantFrom(undefined, byLength);
  fc.assert(
    fc.property(lists, sortNames, comparators, fc.boolean(), (list, name, comparator, isArray) => {
      const copy = () => (isArray ? list.slice() : { ...list, length: list.length });
      const ours = copy();
      const theirs = copy();
      const expected = Reflect.apply(Array.prototype[name], theirs, [comparator]);
      expect([sortMethods[name].call(ours, comparator), ours]).toStrictEqual([expected, theirs]);
    }),
  );
});

test.runIf(isNode20)('sort makes the comparisons of Node 20 on a short list, whatever the comparator answers', () => {
  const answers = fc.array(fc.constantFrom<unknown>(-1, 0, 1, true, false, Number.NaN, undefined, '-1'), {
    minLength: 1,
  });
  fc.assert(
    fc.property(fc.nat(63), answers, sortNames, (length, given, name) => {
      const traceOf = (method: (comparator: never) => unknown) => {
        const calls: unknown[] = [];
        const comparator = (...pair: unknown[]) => given[calls.push(pair) % given.length];
        return [Reflect.apply(method, [...Array(length).keys()], [comparator]), calls];
      };
      expect(traceOf(sortMethods[name])).toEqual(traceOf(Array.prototype[name]));
    }),
  );
});

test('sort leaves the list as it was if the comparator throws, and refuses what the engine refuses', () => {
  const list = [3n, 1n, 2n];
  expect(() => sortMethods.sort.call(list, (a: bigint, b: bigint) => a - b)).toThrow(TypeError);
  expect(list).toEqual([3n, 1n, 2n]);
  expect(() => sortMethods.sort.call([], null)).toThrow(TypeError);
  expect(() => sortMethods.sort.call(Object.freeze([2, 1]), undefined)).toThrow(TypeError);
});

test.runIf(isNode20)('toString gives the digits of Node 20 in every radix', () => {
  const numbers = fc.oneof(fc.double(), fc.noBias(fc.double({ min: 0.001, max: 1e20 })));
  fc.assert(
    fc.property(numbers, fc.integer({ min: 2, max: 36 }), (value, radix) => {
      expect(numberMethods.toString.call(value, radix)).toBe(value.toString(radix));
    }),
    { numRuns: 2000 },
  );
});

test('toLocaleString writes numbers as en-US does', () => {
  const numbers = fc.oneof(
    fc.double(),
    fc.bigInt(),
    fc.integer().map((n) => n / 2000),
  );
  const options = fc.constantFrom(
    undefined,
    { maximumFractionDigits: 0 } as const,
    { minimumFractionDigits: 2 } as const,
  );
  fc.assert(
    fc.property(numbers, options, (n, chosen) => {
      expect((makeLocalized(free)(n) as number).toLocaleString('en-US', chosen)).toBe(
        n.toLocaleString('en-US', chosen),
      );
    }),
    { numRuns: 1000 },
  );
});

test('hashes and bytes are the same', () => {
  const ours = makeBytes(free);
  const algorithms = fc.constantFrom('md5', 'sha1', 'SHA-256', 'sha512');
  const encodings = fc.constantFrom('hex', 'HEX' as 'hex', 'base64', 'base64url', 'binary');
  const readers = Object.keys(Buffer.prototype).filter((name) => /^read.*int/i.test(name));
  const viewsOf = (bytes: Buffer) => [
    readers.map((name) => Reflect.get(bytes, name).call(bytes, 1, 5)),
    JSON.stringify(bytes.subarray(2, -2).map((byte) => byte * 3)),
    bytes.toString(),
    bytes.toString('ascii'),
    bytes.constructor.name,
  ];
  fc.assert(
    fc.property(algorithms, fc.string({ unit: 'binary' }), encodings, (algorithm, text, encoding) => {
      const digest = createHash(algorithm).update(text).digest();
      const encoded = ours.crypto.hash(algorithm, text, encoding);
      expect(encoded).toBe(digest.toString(encoding));
      expect(viewsOf(ours.Buffer.from(encoded, encoding) as unknown as Buffer)).toEqual(viewsOf(digest));
    }),
  );
});

test('each method that a Buffer shares with arrays gives the same result, unless it would change the bytes', () => {
  const ours = makeBytes(free);
  const names = builtInMembers['Array.prototype']?.split(' ') ?? [];
  const shared = names.filter((it) => it in Buffer.prototype && !/^(length|constructor|toString)$/.test(it));
  const readers = shared.filter((it) => !mutatorsOf.Array.includes(it));
  const index = fc.integer({ min: -3, max: 3 });
  const argumentsOf = (name: string): fc.Arbitrary<readonly unknown[]> => {
    if (/^(includes|indexOf|lastIndexOf)$/.test(name))
      return fc.oneof(fc.tuple(fc.constantFrom(9, 256 + 9, 'd', '\nd'), index), fc.constant(['0a64', 'hex']));
    if (/^(at|slice|with)$/.test(name)) return fc.tuple(index, fc.integer({ min: -300, max: 300 }));
    return fc.constant(/^(join|toSorted)$/.test(name) ? [] : [(byte: number) => byte % 2]);
  };
  const bytes = fc.array(fc.constantFrom(9, 10, 100), { minLength: 4 });
  for (const name of readers)
    fc.assert(
      fc.property(bytes, argumentsOf(name), (list, args) => {
        const resultOf = (buffer: object) => {
          const result = Reflect.get(buffer, name).apply(buffer, args);
          return typeof result === 'object' ? [String(result), ...result] : result;
        };
        expect(resultOf(ours.Buffer.from(list)), name).toEqual(resultOf(Buffer.from(list)));
      }),
    );
});

test('a hash takes no array, but `Buffer.from` takes its own JSON', () => {
  const ours = makeBytes(free);
  expect(() => ours.crypto.hash('md5', ['a', 'b'])).toThrow(TypeError);
  expect(String(ours.Buffer.from(JSON.parse(JSON.stringify(ours.Buffer.from('ab')))))).toBe('ab');
});
