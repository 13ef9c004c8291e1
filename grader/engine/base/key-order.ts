/**
 * A program must get its values back with their keys in the order that it chose, but no rule, draw or recording may
 * depend on that order. So the codecs' copies have one canonical order, and the copy of a message or a stored value
 * also remembers the original one. Only `inOriginalOrder` reveals it, and serialising or spreading the copy drops it.
 */
import type { Json } from '#contract';

export type JsonObject = { readonly [key: string]: Json };

/** The objects in a copy whose originals had another order, each with the keys of its original. */
export type OriginalKeys = [copy: object, keys: readonly string[]][];

/** A hidden property, because a WeakMap becomes very slow with the millions of entries in a real node's log. */
const ORIGINAL = Symbol('original key order');

/** Most stored values are never read, so the keys are replaced with the reordered value only on demand. */
type Remembering = { [ORIGINAL]?: { keys: OriginalKeys | undefined; value: Json } };

export function rememberOrder(copy: object, keys: OriginalKeys): void {
  Object.defineProperty(copy, ORIGINAL, { value: { keys, value: null } });
}

/** For a result of `Codec.copyWithOrder`: an equal value in the original order, which must not be changed. */
export function inOriginalOrder(copy: Json): Json {
  const original = typeof copy === 'object' && copy !== null ? (copy as Remembering)[ORIGINAL] : undefined;
  if (original === undefined) return copy;
  if (original.keys !== undefined) {
    const keys = new Map(original.keys);
    original.value = reordered(copy, (object) => keysLike(object, keys.get(object)));
    original.keys = undefined;
  }
  return original.value;
}

/** A copy lacks the undefined fields of its original, and may have some that were not enumerable there. */
function keysLike(copy: JsonObject, original: readonly string[] | undefined): readonly string[] {
  const own = Object.keys(copy);
  const kept = original?.filter((key) => Object.hasOwn(copy, key));
  return kept?.length === own.length ? kept : own;
}

/** `JSON.stringify`, with every copy in `value` in its original order. */
export const jsonInOriginalOrder = (value: unknown): string =>
  JSON.stringify(value, (_, part) => inOriginalOrder(part));

/** A deep copy. `keysOf` lists all keys of an object in their new order. */
export function reordered(value: Json, keysOf: (object: JsonObject) => readonly string[]): Json {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => reordered(item, keysOf));
  const object = value as JsonObject; // neither scalar nor array
  const out: { [key: string]: Json } = {};
  for (const key of keysOf(object)) put(out, key, reordered(object[key] as Json, keysOf)); // an own key
  return out;
}

const ROOT_NAMES = new Set(Object.getOwnPropertyNames(Object.prototype));
/** The length of the shortest of these names. Most keys are shorter, and need no look-up. */
const ROOT_NAME_MIN = Math.min(...[...ROOT_NAMES].map((name) => name.length));

/**
 * Sets a field. Plain assignment would call the setter of `__proto__`, and would fail on names of a frozen
 * Object.prototype.
 */
export function put(out: { [key: string]: unknown }, key: string, value: unknown): void {
  if (key.length >= ROOT_NAME_MIN && ROOT_NAMES.has(key))
    Object.defineProperty(out, key, { value, writable: true, enumerable: true, configurable: true });
  else out[key] = value;
}
