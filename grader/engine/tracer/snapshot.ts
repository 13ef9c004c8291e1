/**
 * Copies any value of a program into a `Value`. Unlike `util.inspect`, it gives the same result on every engine, and
 * never runs the program's code, such as a getter.
 */
import { isIterator } from '../base/iterators.ts';
import { privateFieldsOf } from '../simulator/private-fields.ts';
import { contentsOfLog, nameOfLog } from '../simulator/storage-view.ts';
import { DEPTH_MAX } from '../trace/details.ts';
import { type Composite, type Entry, MORE, noFields, type Value, valueText } from '../trace/values.ts';

/** In characters. */
const STRING_MAX = 200;
const KEY_MAX = 60;
/** The number of parts that are read from one collection, from one field, and from one node. */
const ENTRIES_MAX = 500;
const FIELD_PARTS_MAX = 2_000;
const NODE_PARTS_MAX = 10_000;

const FUNCTION = '[function]';
const GETTER = Symbol();

/** A value that is printed. A log from `storage` shows its entries. */
export const snapshotOf = (value: unknown): Value => new Snapshot(true).of(value);

/** How much of a value is read for a text that stands beside a line of code. */
const BRIEF = { parts: 12, characters: 48 };
/** Listing this many keys takes about as long as reading one value. */
const KEYS_PER_PART = 16;

/** A short text for an object. `parts`: how many values and keys had to be read. */
export function briefText(value: object): { readonly text: string; readonly parts: number } {
  const snapshot = new Snapshot(false, undefined, BRIEF.parts);
  return {
    text: valueText(snapshot.of(value), BRIEF.characters),
    parts: snapshot.parts + Math.floor(snapshot.keys / KEYS_PER_PART),
  };
}

/** The size of an array, a Map or a Set, and otherwise undefined. `ofKeys`: how many keys `for … in` finds in it. */
export function collectionSizeOf(value: unknown, ofKeys = false): number | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  if (Array.isArray(value)) return value.length;
  return ofKeys ? Object.keys(value).length : (builtIn(Map, 'size', value) ?? builtIn(Set, 'size', value));
}

interface Fields {
  readonly fields: Composite;
  /** How many values had to be read. */
  readonly parts: number;
}

type Property = readonly [key: string, value: unknown];

const propertiesOf = (owner: object): Property[] => [
  ...Object.keys(owner).map((key): Property => [key, propertyOf(owner, key)]),
  ...privateFieldsOf(owner),
];

/**
 * A node's own fields, apart from its methods. `hosted`: as `Role.hostedFields`. If there is only one, the result has
 * the fields of that object, under the names that its own code uses.
 */
export function fieldsOf(node: object, hosted?: readonly string[]): Fields {
  const all = propertiesOf(node);
  if (hosted === undefined) return snapshotsOf(all, new Map([[node, '[this]']]));
  const ofHost = [node, ...all.flatMap(([key, value]) => (hosted.includes(key) ? [] : [value]))];
  const names = new Map<unknown, string>(ofHost.map((it) => [it, '[host]']));
  const owner = ownerOfFields(node, hosted);
  if (owner !== node) return snapshotsOf(propertiesOf(owner), names.set(owner, '[this]'));
  return snapshotsOf(
    all.filter(([key]) => hosted.includes(key)),
    names,
  );
}

/** The object whose properties `fieldsOf` lists. */
export function ownerOfFields(node: object, hosted: readonly string[] = []): object {
  const own = hosted.length === 0 ? [] : propertiesOf(node).filter(([key]) => hosted.includes(key));
  const only = own.length === 1 ? own[0]?.[1] : undefined;
  return typeof only === 'object' && only !== null ? only : node;
}

/**
 * Helper objects often point to the node and to each other. Following those would list each change several times, so
 * an object in `names` is only named.
 */
function snapshotsOf(properties: readonly Property[], names: Map<unknown, string>): Fields {
  const entries: Entry[] = [];
  let parts = 0;
  for (const [key, field] of properties) {
    if (parts > NODE_PARTS_MAX) break;
    // Writes to storage are shown as effects, so they need not appear as changes too.
    const snapshot = new Snapshot(false, names);
    const value = snapshot.of(field);
    if (typeof value === 'object' && value.type !== '') names.set(field, `[this.${keyText(key)}]`);
    if (value !== FUNCTION) entries.push([keyText(key), value]);
    parts += snapshot.parts;
  }
  return { fields: { ...noFields, entries: distinct(entries) }, parts };
}

class Snapshot {
  parts = 0;
  /** How many keys were listed, whether or not their values were read. */
  keys = 0;
  private readonly partsMax: number;
  private readonly readsLogs: boolean;
  private readonly names: ReadonlyMap<unknown, string> | undefined;
  private readonly ancestors: object[] = [];

  constructor(readsLogs: boolean, names?: ReadonlyMap<unknown, string>, partsMax = FIELD_PARTS_MAX) {
    this.partsMax = partsMax;
    this.readsLogs = readsLogs;
    this.names = names;
  }

  of(value: unknown): Value {
    this.parts++;
    if (typeof value !== 'object' || value === null) return primitiveText(value);
    const name = this.names?.get(value);
    if (name !== undefined) return name;
    if (this.ancestors.includes(value)) return '[circular]';
    if (this.ancestors.length === DEPTH_MAX) return MORE;
    this.ancestors.push(value);
    const result = this.ofObject(value);
    this.ancestors.pop();
    return result;
  }

  private ofObject(value: object): Value {
    const type = classOf(value);
    if (Array.isArray(value)) {
      const entryAt = (index: number): Entry => [String(index), this.of(propertyOf(value, index))];
      const entries = this.entries(Array.prototype.keys.call(value), value.length, entryAt);
      return { kind: 'array', type: type === 'Array' ? '' : type, entries };
    }
    const keys = Object.keys(value);
    this.keys += keys.length;
    const properties = (prefix: string) =>
      this.entries(keys, keys.length, (key) => [prefix + keyText(key), this.of(propertyOf(value, key))]);
    if (type === 'Object') return this.ofLog(value) ?? { kind: 'object', type: '', entries: properties('') };
    const mapSize = builtIn(Map, 'size', value);
    if (mapSize !== undefined) {
      const entries = this.entries(Map.prototype.entries.call(value), mapSize, ([key, part]) => [
        valueText(this.of(key), KEY_MAX),
        this.of(part),
      ]);
      // `map[key] = …` adds a property and no entry, which is worth seeing.
      return { kind: 'map', type, entries: distinct([...entries, ...properties('property ')]) };
    }
    const setSize = builtIn(Set, 'size', value);
    if (setSize !== undefined) {
      const entries = this.entries(Set.prototype.values.call(value), setSize, (member) => {
        const part = this.of(member);
        return [valueText(part, KEY_MAX), part];
      });
      return { kind: 'set', type, entries: distinct(entries) };
    }
    if (value instanceof Error) return `${type}(${valueText(this.of(propertyOf(value, 'message') ?? ''), STRING_MAX)})`;
    const pattern = builtIn(RegExp, 'source', value);
    if (pattern !== undefined) return `/${clipped(pattern)}/`;
    if (type === 'Iterator') return '[iterator]'; // reading it would use it up
    const privateFields = privateFieldsOf(value);
    const privateEntries = this.entries(privateFields, privateFields.length, ([name, it]) => [name, this.of(it)]);
    return { kind: 'object', type, entries: distinct([...properties(''), ...privateEntries]) };
  }

  private ofLog(value: object): Value | undefined {
    const name = nameOfLog(value);
    if (name === undefined) return undefined;
    if (!this.readsLogs) return `storage.log(${primitiveText(name)})`;
    const { size, entries } = contentsOfLog(value);
    return { kind: 'map', type: 'Log', entries: this.entries(entries, size, ([at, it]) => [String(at), this.of(it)]) };
  }

  private entries<T>(items: Iterable<T>, size: number, entryOf: (item: T) => Entry): Entry[] {
    const entries: Entry[] = [];
    for (const item of items) {
      if (entries.length === ENTRIES_MAX || this.parts > this.partsMax)
        return [...entries, [MORE, `${size - entries.length} more`]];
      entries.push(entryOf(item));
    }
    return entries;
  }
}

/** Equal objects are different members of a Set, and different keys of a Map. Private names can recur too. */
function distinct(entries: readonly Entry[]): Entry[] {
  const counts = new Map<string, number>();
  return entries.map(([key, value]) => {
    const count = (counts.get(key) ?? 0) + 1;
    counts.set(key, count);
    return [count === 1 ? key : `${key} #${count}`, value];
  });
}

export function primitiveText(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(clipped(value));
  if (typeof value === 'function') return FUNCTION;
  if (value === GETTER) return '[getter]';
  return clipped(typeof value === 'bigint' ? `${value}n` : String(value));
}

const clipped = (text: string): string => (text.length > STRING_MAX ? `${text.slice(0, STRING_MAX)}…` : text);

const keyText = (key: string): string => (/^[\w$#]{1,60}$/.test(key) ? key : primitiveText(key));

/** An own property. It does not call a getter. */
export function propertyOf(owner: object, key: PropertyKey): unknown {
  const property = Object.getOwnPropertyDescriptor(owner, key);
  return property?.get === undefined ? property?.value : GETTER;
}

/** Reads a property with the built-in getter. Undefined unless the value really is of that built-in class. */
function builtIn<T extends object, K extends keyof T>(type: { prototype: T }, key: K, value: object): T[K] | undefined {
  if (!Object.prototype.isPrototypeOf.call(type.prototype, value)) return undefined;
  try {
    return Reflect.get(type.prototype, key, value) as T[K];
  } catch {
    return undefined; // it only has the prototype
  }
}

/** Whether a value is an instance of a class, rather than plain data. */
export const isInstance = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && !['Object', 'Array'].includes(classOf(value));

function classOf(value: object): string {
  const prototype: object | null = Object.getPrototypeOf(value);
  if (prototype === null || prototype === Object.prototype) return 'Object';
  if (isIterator(value)) return 'Iterator';
  // The sandbox turns their `constructor` into a getter, and its own `Error` has whatever name a bundler gives it.
  const errors = { Error, AggregateError, TypeError, RangeError, SyntaxError, ReferenceError, URIError, EvalError };
  const [error] = Object.entries(errors).find(([, it]) => it.prototype === prototype) ?? [];
  if (error !== undefined) return error;
  const type = propertyOf(prototype, 'constructor');
  const name = typeof type === 'function' ? propertyOf(type, 'name') : undefined;
  return typeof name === 'string' ? clipped(name) : 'Object';
}
