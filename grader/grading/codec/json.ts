/**
 * Functions for arbitrary JSON, used where a schema leaves the shape open, and the helpers of all generated functions.
 */
import type { Json } from '#contract';
import { Malformed, type Reader, type Writer } from '../../engine/base/bytes.ts';
import { REFUSED } from '../../engine/base/codec.ts';
import { type OriginalKeys, put } from '../../engine/base/key-order.ts';
import { DEPTH_MAX } from './shape.ts';

/**
 * How much of SIZE_MAX is left for the current value. A small value can be enormous when copied, because it may contain
 * the same array a thousand times.
 */
export const budget = { left: 0 };

/** Where the current copy notes the objects whose keys it has moved. Undefined if nobody wants to know. */
export const moved: { keys: OriginalKeys | undefined } = { keys: undefined };

const { getPrototypeOf, keys } = Object;
const { isArray } = Array;
const ROOT = Object.prototype;
const hasOwn = ROOT.hasOwnProperty;
const tagOf = ROOT.toString;

type Plain = { [key: string]: unknown };

/**
 * A plain copy of an object that is not a literal (a class instance, a null prototype): its own enumerable string keys,
 * each read once. Undefined for arrays and for objects whose content JSON would silently drop: Map, Set, Date, Error …
 */
export function plainOf(value: object): Plain | undefined {
  if (isArray(value) || tagOf.call(value) !== '[object Object]') return undefined;
  const out: Plain = {};
  for (const key of keys(value)) put(out, key, (value as Plain)[key]);
  return out;
}

/** An ordinary object without a prototype. */
export const isBare = (value: object): boolean =>
  getPrototypeOf(value) === null && tagOf.call(value) === '[object Object]' && !isArray(value);

/** Whether a plain object has a field that is not in `names` and not undefined. */
export function extra(value: Plain, names: ReadonlySet<string>): boolean {
  for (const key in value) {
    if (!names.has(key) && value[key] !== undefined) return true;
  }
  return false;
}

/** Sorted by UTF-16 code unit. Returns `names` itself if they already are. */
export function sorted(names: readonly string[]): readonly string[] {
  for (let i = 1; i < names.length; i++) {
    if (names[i - 1]! > names[i]!) return sortInPlace(names.slice()); // both in bounds
  }
  return names;
}

/** Most objects have only a few keys, for which an insertion sort is much faster than the built-in one. */
function sortInPlace(names: string[]): string[] {
  if (names.length > 12) return names.sort();
  for (let i = 1; i < names.length; i++) {
    const name = names[i]!; // in bounds, like the two below
    let at = i;
    for (; at > 0 && names[at - 1]! > name; at--) names[at] = names[at - 1]!;
    names[at] = name;
  }
  return names;
}

/** Notes the order of the original of `copy`, whose keys are `names`. */
export function noteOrder(copy: object, names: readonly string[]): void {
  moved.keys?.push([copy, names]);
}

export function malformed(): never {
  throw new Malformed('a value does not fit its schema');
}

const isIndex = (key: string): boolean =>
  key.charCodeAt(0) < 0x3a && /^(?:0|[1-9][0-9]{0,9})$/.test(key) && Number(key) < 0xffff_ffff;

/**
 * Whether key `a` comes before `b` in a copied object: keys are sorted, except that JavaScript puts array indices
 * first.
 */
export function comesBefore(a: string, b: string): boolean {
  if (isIndex(a)) return !isIndex(b) || Number(a) < Number(b);
  return !isIndex(b) && a < b;
}

export function copyAny(value: unknown, depth: number): Json | typeof REFUSED {
  switch (typeof value) {
    case 'string':
      budget.left -= value.length;
      return budget.left < 0 ? REFUSED : value;
    case 'number':
      return Number.isFinite(value) ? value + 0 : REFUSED; // −0 is 0
    case 'boolean':
      return value;
    case 'object':
      if (value === null) return null;
      if (depth >= DEPTH_MAX) return REFUSED;
      return isArray(value) ? copyList(value, depth + 1) : copyObject(value, depth + 1);
    default:
      return REFUSED;
  }
}

function copyList(list: readonly unknown[], depth: number): Json | typeof REFUSED {
  const { length } = list;
  if (!Number.isSafeInteger(length) || length < 0) return REFUSED; // a Proxy may return anything
  budget.left -= length;
  if (budget.left < 0) return REFUSED;
  const out: Json[] = [];
  for (let i = 0; i < length; i++) {
    const item = copyAny(list[i], depth);
    if (item === REFUSED) return REFUSED;
    out.push(item);
  }
  return out;
}

function copyObject(value: object, depth: number): Json | typeof REFUSED {
  const plain = getPrototypeOf(value) === ROOT ? (value as Plain) : plainOf(value);
  if (plain === undefined) return REFUSED;
  const out: { [key: string]: Json } = {};
  const original = keys(plain);
  const names = sorted(original);
  if (names !== original) noteOrder(out, original);
  for (const key of names) {
    const raw = plain[key];
    if (raw === undefined) continue;
    budget.left -= 1 + key.length;
    if (budget.left < 0) return REFUSED;
    const item = copyAny(raw, depth);
    if (item === REFUSED) return REFUSED;
    put(out, key, item);
  }
  return out;
}

export function cloneAny(value: Json): Json {
  if (typeof value !== 'object' || value === null) return value;
  if (isArray(value)) return value.map((item) => cloneAny(item));
  // Spreading defines each field, so that assigning to it afterwards is safe for any name (see `put`).
  const out = { ...(value as { readonly [key: string]: Json }) }; // neither scalar nor array
  for (const key of keys(out)) {
    const field = out[key];
    if (typeof field === 'object' && field !== null) out[key] = cloneAny(field);
  }
  return out;
}

export function sameAny(raw: unknown, last: Json): boolean {
  if (typeof last !== 'object' || last === null) return raw === last;
  if (typeof raw !== 'object' || raw === null) return false;
  if (isArray(last)) {
    if (!isArray(raw) || raw.length !== last.length) return false;
    for (let i = 0; i < last.length; i++) {
      if (!sameAny(raw[i], last[i] as Json)) return false; // in bounds
    }
    return true;
  }
  if (getPrototypeOf(raw) !== ROOT) return false;
  const fields = last as { readonly [key: string]: Json };
  let n = 0;
  for (const key in raw) {
    if (!hasOwn.call(fields, key) || !sameAny((raw as Plain)[key], fields[key] as Json)) return false; // an own key
    n++;
  }
  return n === keys(fields).length;
}

/** Writes any number. Integers are short; for others, `zigzag(0)` comes before the eight bytes of the number. */
export function encodeNumber(writer: Writer, value: number): void {
  if (Number.isSafeInteger(value) && value < Number.MAX_SAFE_INTEGER) {
    writer.zigzag(value < 0 ? value : value + 1);
  } else {
    writer.zigzag(0);
    writer.f64(value);
  }
}

export function decodeNumber(reader: Reader): number {
  const whole = reader.zigzag();
  if (whole !== 0) return whole < 0 ? whole : whole - 1;
  const value = reader.f64();
  return Number.isFinite(value) ? value + 0 : malformed();
}

// First byte of any JSON; SMALL and above are the numbers 0 … 255 − SMALL.
const NULL = 0;
const FALSE = 1;
const TRUE = 2;
const NUMBER = 3;
const STRING = 4;
const LIST = 5;
const OBJECT = 6;
const SMALL = 7;

export function encodeAny(writer: Writer, value: Json): void {
  if (value === null) {
    writer.u8(NULL);
  } else if (typeof value === 'boolean') {
    writer.u8(value ? TRUE : FALSE);
  } else if (typeof value === 'number') {
    if (Number.isInteger(value) && value >= 0 && value <= 0xff - SMALL) {
      writer.u8(value + SMALL);
    } else {
      writer.u8(NUMBER);
      encodeNumber(writer, value);
    }
  } else if (typeof value === 'string') {
    writer.u8(STRING);
    writer.text(value);
  } else if (isArray(value)) {
    writer.u8(LIST);
    writer.varint(value.length);
    for (const item of value) encodeAny(writer, item);
  } else {
    const fields = value as { readonly [key: string]: Json }; // neither scalar nor array
    const names = keys(fields);
    writer.u8(OBJECT);
    writer.varint(names.length);
    for (const name of names) {
      writer.text(name);
      encodeAny(writer, fields[name] as Json); // an own key
    }
  }
}

export function decodeAny(reader: Reader, depth: number): Json {
  const kind = reader.u8();
  switch (kind) {
    case NULL:
      return null;
    case FALSE:
      return false;
    case TRUE:
      return true;
    case NUMBER:
      return decodeNumber(reader);
    case STRING:
      return decodeText(reader);
    case LIST:
      return decodeList(reader, depth);
    case OBJECT:
      return decodeObject(reader, depth);
    default:
      return kind - SMALL;
  }
}

export function decodeText(reader: Reader): string {
  const text = reader.text();
  budget.left -= text.length;
  return budget.left < 0 ? malformed() : text;
}

/** Reads a length, and throws when the budget does not allow it. */
export function decodeCount(reader: Reader): number {
  const n = reader.varint();
  budget.left -= n;
  return budget.left < 0 ? malformed() : n;
}

function decodeList(reader: Reader, depth: number): Json {
  if (depth >= DEPTH_MAX) malformed();
  const out: Json[] = [];
  for (let n = decodeCount(reader); n > 0; n--) out.push(decodeAny(reader, depth + 1));
  return out;
}

function decodeObject(reader: Reader, depth: number): Json {
  if (depth >= DEPTH_MAX) malformed();
  const out: { [key: string]: Json } = {};
  let last: string | undefined;
  for (let n = decodeCount(reader); n > 0; n--) {
    const key = decodeText(reader);
    if (last !== undefined && !comesBefore(last, key)) malformed();
    put(out, key, decodeAny(reader, depth + 1));
    last = key;
  }
  return out;
}
