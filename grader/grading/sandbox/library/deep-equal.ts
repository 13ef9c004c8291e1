/** The comparisons of `node:assert` and `node:util`. */
import type { Spend } from './spend.ts';

/** A count, so that the result does not depend on the size of the machine's stack. */
const DEPTH_MAX = 400;

// biome-ignore lint/suspicious/noDoubleEquals: that is what `assert.equal` means
export const isLooselyEqual = (a: unknown, b: unknown): boolean => a == b || Object.is(a, b);

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;
const isEnumerable = (value: object, key: PropertyKey) => Object.prototype.propertyIsEnumerable.call(value, key);
const builtInClassOf = (value: object) => [Array, Map, Set, RegExp, Error].find((it) => value instanceof it);

/** `isStrict`: compare primitives with `Object.is` instead of `==`, and compare classes too. */
export function isDeepEqual(actual: unknown, expected: unknown, isStrict: boolean, spend: Spend): boolean {
  /** The pairs that are being compared. Meeting one again closes a cycle. */
  const open: (readonly [object, object])[] = [];

  function areEqual(a: unknown, b: unknown): boolean {
    spend(1);
    if (!isObject(a) && !isObject(b)) return isStrict ? Object.is(a, b) : isLooselyEqual(a, b);
    if (!isObject(a) || !isObject(b)) return false;
    if (a === b || open.some(([x, y]) => x === a && y === b)) return true;
    if (builtInClassOf(a) !== builtInClassOf(b)) return false;
    if (isStrict && Object.getPrototypeOf(a) !== Object.getPrototypeOf(b)) return false;
    if (open.length === DEPTH_MAX) throw new Error(`Values nested more than ${DEPTH_MAX} deep cannot be compared.`);
    open.push([a, b]);
    const result = haveEqualContents(a, b) && haveEqualProperties(a, b);
    open.pop();
    return result;
  }

  function haveEqualContents(a: object, b: object): boolean {
    if (Array.isArray(a) && Array.isArray(b)) return a.length === b.length;
    if (a instanceof Error && b instanceof Error)
      return ['name', 'message', 'cause', 'errors'].every((key) => areEqual(Reflect.get(a, key), Reflect.get(b, key)));
    if (a instanceof WeakMap || a instanceof WeakSet) return false;
    if (a instanceof Number || a instanceof Boolean) return Object.is(a.valueOf(), b.valueOf());
    if (a instanceof RegExp) return String(a) === String(b);
    if ((a instanceof Map && b instanceof Map) || (a instanceof Set && b instanceof Set))
      return a.size === b.size && haveEqualEntries(new Map(a.entries()), new Map(b.entries()));
    return true;
  }

  /** In any order. It removes the entries that it has matched. */
  function haveEqualEntries(a: Map<unknown, unknown>, b: Map<unknown, unknown>): boolean {
    for (const [key, value] of a) {
      if (!b.has(key) || !areEqual(value, b.get(key))) continue;
      a.delete(key);
      b.delete(key);
    }
    return [...a].every(([key, value]) => {
      for (const [otherKey, other] of b)
        if (areEqual(key, otherKey) && areEqual(value, other)) return b.delete(otherKey);
      return false;
    });
  }

  function haveEqualProperties(a: object, b: object): boolean {
    const keys = keysOf(a);
    if (keys.length !== keysOf(b).length) return false;
    return keys.every((key) => isEnumerable(b, key) && areEqual(Reflect.get(a, key), Reflect.get(b, key)));
  }

  function keysOf(value: object): PropertyKey[] {
    const symbols = isStrict ? Object.getOwnPropertySymbols(value) : [];
    return [...Object.keys(value), ...symbols.filter((key) => isEnumerable(value, key))];
  }

  return areEqual(actual, expected);
}
