/**
 * Fields as strings and as copies: what a handler can tell apart has different strings, and a copy equals its original.
 */
import { describe, expect, test } from 'vitest';
import { FieldWriter, type FixedName, type Written } from './fields.ts';
import { Kinds } from './object-kinds.ts';
import { restore } from './restore.ts';

class Holder {
  [field: PropertyKey]: unknown;
}
class Base {}
class Stamp {
  readonly time: number;
  constructor(time: number) {
    this.time = time;
  }
  get later() {
    return this.time + 1;
  }
  set later(_: number) {}
}
class Table extends Map<string, number> {}
class Stack extends Array<number> {}
const storage = Object.freeze({});
const fixedName: FixedName = (it) => (it === storage ? 'storage' : undefined);

const holding = (...pairs: (readonly [PropertyKey, unknown])[]): Holder => {
  const holder = new Holder();
  for (const [key, value] of pairs)
    Object.defineProperty(holder, key, { value, writable: true, enumerable: true, configurable: true });
  return holder;
};
const of = (value: unknown) => holding(['it', value]);
const written = (it: object, writer = new FieldWriter(new Kinds(Base.prototype))): Written => {
  const result = writer.node(it, fixedName);
  if (result.kind === 'refused') throw new Error(`${result.path}: ${result.what}`);
  return result;
};
const text = (it: object): string => written(it).text;
const copyOf = (it: object): Holder => {
  const writer = new FieldWriter(new Kinds(Base.prototype));
  const copy = new Holder();
  restore(copy, it, written(it, writer), writer.kinds, fixedName);
  return copy;
};

const loop: unknown[] = [];
loop.push(loop, 1);
const twice = { n: 1 };
const self = holding(['a', 1]);
self.me = self;
const sparse = Object.assign(new Array(3), { 0: 1, 2: 3 });
const named = Object.assign([1, 2], { extra: true });
const pattern = /a+/giu;
pattern.lastIndex = 3;
const hidden = Object.defineProperty({ seen: 1 }, 'unseen', { value: 2, enumerable: false });
const registered = Symbol.for('mark');
const polluting = JSON.parse('{"__proto__": {"polluted": true}, "constructor": 1, "hasOwnProperty": 2, "toString": 3}');

const values: { readonly what: string; readonly holder: Holder }[] = [
  ...[undefined, null, true, false, 0, -0, 1.5, Number.NaN, Infinity, -Infinity, '', '5', '5;', 'ö\ud800', 5n, -5n].map(
    (value) => ({ what: `${typeof value} ${Object.is(value, -0) ? '-0' : String(value)}`, holder: of(value) }),
  ),
  { what: 'no field', holder: holding() },
  { what: 'another name', holder: holding(['other', 1]) },
  { what: 'two fields', holder: holding(['a', 1], ['b', 2]) },
  { what: 'the same in another order', holder: holding(['b', 2], ['a', 1]) },
  { what: 'an empty list', holder: of([]) },
  { what: 'a list', holder: of([1, 2]) },
  { what: 'a list of lists', holder: of([[1], [2]]) },
  { what: 'a list with a hole', holder: of(sparse) },
  { what: 'undefined instead of the hole', holder: of([1, undefined, 3]) },
  { what: 'a list that is only long', holder: of(new Array(4_000_000_000)) },
  { what: 'a list with a field', holder: of(named) },
  { what: 'a list of a class', holder: of(Stack.of(1, 2)) },
  { what: 'a frozen list', holder: of(Object.freeze([1, 2])) },
  { what: 'an empty object', holder: of({}) },
  { what: 'an object without a prototype', holder: of(Object.create(null)) },
  { what: 'a record', holder: of({ p1: 1, p2: 2 }) },
  { what: 'a record in another order', holder: of({ p2: 2, p1: 1 }) },
  { what: 'a frozen record', holder: of(Object.freeze({ p1: 1, p2: 2 })) },
  { what: 'a field that is not enumerable', holder: of(hidden) },
  { what: 'a field named by a symbol', holder: of({ [registered]: 1 }) },
  { what: 'a symbol', holder: of(registered) },
  { what: 'an unregistered symbol like it', holder: of(Symbol('mark')) },
  { what: 'a well-known symbol', holder: of(Symbol.iterator) },
  { what: 'a symbol with its description', holder: of(Symbol('Symbol.iterator')) },
  { what: 'two symbols of one name', holder: of([Symbol('s'), Symbol('s')]) },
  { what: 'one symbol twice', holder: of(new Array(2).fill(Symbol('s'))) },
  { what: 'an object of a class', holder: of(new Stamp(1)) },
  { what: 'a plain object like it', holder: of({ time: 1 }) },
  {
    what: 'an object with a field that its class has as a setter',
    holder: of(
      Object.defineProperty(new Stamp(1), 'later', { value: 7, writable: true, enumerable: true, configurable: true }),
    ),
  },
  {
    what: 'a Map',
    holder: of(
      new Map([
        ['a', 1],
        ['b', 2],
      ]),
    ),
  },
  {
    what: 'a Map in another order',
    holder: of(
      new Map([
        ['b', 2],
        ['a', 1],
      ]),
    ),
  },
  { what: 'a Map by objects', holder: of(new Map([[{ a: 1 }, new Set([1])]])) },
  { what: 'a Map of a class', holder: of(new Table([['a', 1]])) },
  { what: 'a Set', holder: of(new Set([1, 'a', null])) },
  { what: 'an empty Set', holder: of(new Set()) },
  { what: 'an empty Map', holder: of(new Map()) },
  { what: 'a regular expression', holder: of(/a+/giu) },
  { what: 'a regular expression with another lastIndex', holder: of(pattern) },
  { what: 'two equal objects', holder: holding(['a', { n: 1 }], ['b', { n: 1 }]) },
  { what: 'one object twice', holder: holding(['a', twice], ['b', twice]) },
  { what: 'a list that holds itself', holder: of(loop) },
  { what: 'the node itself', holder: self },
  { what: 'a fixed object', holder: of(storage) },
  { what: 'fields with names that mean something else', holder: of(polluting) },
  { what: 'such a name on the node', holder: holding(['__proto__', 1], ['constructor', 2]) },
];

test.each(values)('a copy equals its original: $what', ({ holder }) => {
  const copy = copyOf(holder);
  expect(text(copy)).toBe(text(holder));
  expect(copy).toStrictEqual(holder);
  expect(Object.getPrototypeOf(copy)).toBe(Holder.prototype);
});

test('all of these have different strings', () => {
  const owners = new Map<string, string>();
  for (const { what, holder } of values) {
    expect(owners.get(text(holder)), what).toBe(undefined);
    owners.set(text(holder), what);
  }
});

test('a copy shares nothing with its original but fixed objects', () => {
  const queue = [{ n: 1 }];
  const before = holding(['queue', queue], ['storage', storage]);
  const copy = copyOf(before);
  queue[0] = { n: 2 };
  expect(copy.queue).toEqual([{ n: 1 }]);
  expect(copy.storage).toBe(storage);
  const both = copyOf(holding(['a', twice], ['b', twice]));
  expect(both.a).toBe(both.b);
  expect(both.a).not.toBe(twice);
  expect(copyOf(self).me).not.toBe(self);
  expect(({} as { polluted?: boolean }).polluted).toBe(undefined);
});

describe('a value that cannot be serialised is named', () => {
  const chain = () => {
    let it: unknown = null;
    for (let i = 0; i < 100_000; i++) it = { next: it };
    return it;
  };
  const madeInside = () => new (class Inner {})();
  const throwing = new Proxy(
    {},
    {
      ownKeys() {
        throw new Error('hostile');
      },
    },
  );
  test.each<{ what: string; field: unknown; path: string; is: RegExp }>([
    { what: 'a function', field: () => 1, path: 'it', is: /^a function$/ },
    {
      what: 'a function inside',
      field: { handlers: [1, { request: () => 1 }] },
      path: 'it.handlers[1].request',
      is: /^a function$/,
    },
    {
      what: 'a function in a Map',
      field: new Map([['a b', { f: () => 1 }]]),
      path: 'it.get("a b").f',
      is: /^a function$/,
    },
    { what: 'a class', field: Stamp, path: 'it', is: /^a function$/ },
    {
      what: 'a getter of its own',
      field: {
        get now() {
          throw new Error('looked');
        },
      },
      path: 'it.now',
      is: /getter/,
    },
    { what: 'a WeakMap', field: [new WeakMap()], path: 'it[0]', is: /^a WeakMap$/ },
    { what: 'a WeakSet', field: new WeakSet(), path: 'it', is: /^a WeakSet$/ },
    { what: 'an iterator', field: new Map().entries(), path: 'it', is: /^an iterator$/ },
    {
      what: 'a generator',
      field: (function* () {
        yield 1;
      })(),
      path: 'it',
      is: /^an iterator$/,
    },
    { what: 'a promise', field: Promise.resolve(1), path: 'it', is: /^a promise$/ },
    { what: 'another node', field: new (class Peer extends Base {})(), path: 'it', is: /^another node$/ },
    {
      what: 'a class made at every call',
      field: [madeInside(), madeInside()],
      path: 'it[1]',
      is: /several classes called `Inner`/,
    },
    { what: 'a made-up prototype', field: Object.create({ x: 1 }), path: 'it', is: /not a class|two classes/ },
    { what: 'a false Map', field: Object.create(Map.prototype), path: 'it', is: /throws/ },
    { what: 'what throws', field: { deep: throwing }, path: 'it.deep', is: /throws/ },
    { what: 'a chain', field: chain(), path: 'it.next.next.next.next.next.next.next', is: /levels deep/ },
    { what: 'a flood', field: new Array(300_000).fill(0), path: '', is: /more than 200000 values/ },
  ])('$what', ({ field, path, is }) => {
    const result = new FieldWriter(new Kinds(Base.prototype)).node(of(field), fixedName);
    expect(result).toMatchObject({ kind: 'refused', what: expect.stringMatching(is) });
    if (path !== '' && result.kind === 'refused') expect(result.path).toBe(path);
  });
});

test('a copy shares no object with its original, wherever that object is held', () => {
  const objectsIn = (value: unknown): unknown[] => {
    if (typeof value !== 'object' || value === null) return [];
    const items = value instanceof Map || value instanceof Set ? [...value.keys(), ...value.values()] : [];
    return [value, ...[...items, ...Object.values(value)].flatMap(objectsIn)];
  };
  const holders: ((it: object) => object)[] = [
    (it) => [it],
    (it) => ({ it }),
    (it) => new Set([it]),
    (it) => new Map([[it, 1]]),
    (it) => new Map([[1, it]]),
  ];
  for (const outer of holders) {
    for (const inner of holders) {
      const original = of(outer(inner(new Stamp(1))));
      expect(objectsIn(copyOf(original)).filter((it) => objectsIn(original).includes(it))).toEqual([]);
    }
  }
});
