import fc from 'fast-check';
import { expect, test } from 'vitest';
import { listening, programConsole } from '../simulator/printing.ts';
import { areDetails } from '../trace/details.ts';
import { changesBetween, withChanges } from '../trace/values.ts';
import { Printer } from './printer.ts';
import { fieldsOf } from './snapshot.ts';

function printed(print: (console: typeof programConsole) => void): string[] {
  const printer = new Printer(() => ({ at: undefined }));
  listening(printer, () => print(programConsole));
  return printer.take().map(({ text }) => text);
}

class Entry {
  term = 1;
  self: unknown = this;
}
const shared = [1];

test.each<[unknown, string]>([
  [new Set('s1'), 'Set{"s", "1"}'],
  [new Map([[{ a: 1 }, [undefined, Number.NaN, 2n]]]), 'Map{{a: 1} => [undefined, NaN, 2n]}'],
  [new Set([{}, {}]), 'Set{{}, {}}'],
  [Object.assign(new Map(), { s1: 3 }), 'Map{property s1 => 3}'],
  [new Entry(), 'Entry{term: 1, self: [circular]}'],
  [[shared, shared], '[[1], [1]]'],
  [{ '[object Object]': () => {} }, '{"[object Object]": [function]}'],
  [[new TypeError('no'), /a+/, Symbol('s'), [].keys()], '[TypeError("no"), /a+/, Symbol(s), [iterator]]'],
  [Object.create(Map.prototype), 'Map{}'],
])('value %#', (value, text) => {
  expect(printed(({ log }) => log(value))).toEqual([text]);
});

test("printing runs none of the value's code", () => {
  const fail = () => expect.unreachable();
  const traps = { size: { get: fail }, 0: { get: fail, enumerable: true }, [Symbol.iterator]: { get: fail } };
  const values = [{ toString: fail, toJSON: fail }, [1], new Map([[1, 2]]), new Set([1])];
  for (const value of values) Object.defineProperties(value, traps);
  expect(printed(({ log }) => log('%s %d', ...values))).toHaveLength(1);
});

test('the other methods of the console', () => {
  const lines = printed(({ assert, count, error, group, groupEnd, table }) => {
    group('%s has %i votes', 's1', 2.5, true);
    error('two\nlines');
    groupEnd();
    assert(true, 'holds');
    assert(0, 'term', 3);
    count();
    count();
    table([{ term: 1 }]);
  });
  expect(lines).toEqual([
    's1 has 2 votes true',
    '  two',
    '  lines',
    'Assertion failed: term 3',
    'default: 1',
    'default: 2',
    '0: {term: 1}',
  ]);
});

test('output is bounded, however large or deep the values are', () => {
  let wide: unknown[] = [];
  for (let i = 0; i < 10_000; i++) wide = [wide, wide, wide, wide, wide, wide];
  const lines = printed(({ log }) => {
    for (const value of [wide, Array(2 ** 31), 'x'.repeat(1e6), 'x\n'.repeat(1e6), 'unseen']) log(value);
  });
  expect(lines).toHaveLength(101);
  expect(lines.at(-1)).toContain('only the first 100 lines');
  expect(Math.max(...lines.map(({ length }) => length))).toBe(1001);
  expect(areDetails([{ n: 0, changes: changesOf({}, { wide }) }])).toBe(true);
});

const changesOf = (before: object, after: object) => changesBetween(fieldsOf(before).fields, fieldsOf(after).fields);
const ids = ['s1', 's2', 's3', 's4'];

test.each<[unknown, unknown, string]>([
  [1, '1', 'x 1 → "1"'],
  [new Set(), new Set('s1'), 'x Set{} → Set{"s", "1"}'],
  [new Set(ids), new Set([...ids.slice(1), 's5']), 'x (adds "s5"), x (removes "s1")'],
  [ids, [...ids, 's5'], 'x[4] = "s5"'],
  [new Map([['s1', { next: 1, match: 0 }]]), new Map([['s1', { next: 2, match: 0 }]]), 'x["s1"].next 1 → 2'],
  [new Map([['s1', ids]]), new Map([['s1', [...ids]]]), ''],
])('change %#', (before, after, text) => {
  expect(
    changesOf({ x: before }, { x: after })
      .map((it) => it.text)
      .join(', '),
  ).toBe(text);
});

test('an object that two fields share is shown once', () => {
  const match = new Map();
  expect(changesOf({}, { match, next: match }).map(({ text }) => text)).toEqual([
    'match = Map{}',
    'next = [this.match]',
  ]);
});

test('the changes turn any state into any other', () => {
  const key = fc.constantFrom('a', 'b', '__proto__', '…');
  const values = [fc.constantFrom(0, undefined, 'long enough not to be written out whole')];
  const value = fc.anything({ key, values, withMap: true, withSet: true, maxDepth: 4 });
  fc.assert(
    fc.property(value, value, value, (same, from, to) => {
      const before = { x: { same, other: from } };
      const after = { x: { same, other: to } };
      const changes = changesOf(before, after);
      expect(withChanges(fieldsOf(before).fields, changes)).toEqual(fieldsOf(after).fields);
      expect(areDetails([{ n: 0, changes }])).toBe(true);
    }),
    { numRuns: 500 },
  );
});

test.each(
  [
    {},
    [null],
    [{ n: 0, effects: [] }],
    [{ n: 0, notes: [{ text: 1, after: 0 }] }],
    [{ n: 0, changes: [{ path: ['x'], value: { kind: 'set', type: '', entries: [[]] } }] }],
  ].map((it) => [it]),
)('details of another shape are refused: %j', (details) => {
  expect(areDetails(details)).toBe(false);
});

test('a new order is listed as a change of an array, but not of the keys of an object', () => {
  const listed = (before: object, after: object) =>
    changesOf({ x: before }, { x: after }).flatMap((it) => it.text ?? []);
  expect(listed({ b: [{ d: 1, c: 2 }], a: 1 }, { a: 1, b: [{ c: 2, d: 1 }] })).toEqual([]);
  expect(listed({ b: 1, a: 1 }, { a: 1, b: 2 })).toHaveLength(1);
  expect(listed([1, 2], [2, 1])).toHaveLength(1);
});
