/** `structuredClone` for the course's language. The host's own counts no steps, and its errors are host objects. */
import { isIterator } from '../../../engine/base/iterators.ts';
import type { Spend } from './spend.ts';

const errorClasses = [EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError];

/** As in Node, shared objects and cycles are preserved, and an instance of a class becomes a plain object. */
export const makeStructuredClone =
  (spend: Spend) =>
  (root: unknown): unknown => {
    const copies = new Map<object, object>();
    const copyOf = (value: unknown): unknown => {
      spend(1);
      if (typeof value === 'function' || typeof value === 'symbol') refuse(`a ${typeof value}`);
      if (typeof value !== 'object' || value === null) return value;
      if (!copies.has(value)) copies.set(value, emptyCopyOf(value));
      return copies.get(value);
    };
    const result = copyOf(root);
    // The loop also visits the objects that it adds. Recursion would depend on the size of the machine's stack.
    for (const [original, copy] of copies) fill(copy, original, copyOf);
    return result;
  };

function emptyCopyOf(value: object): object {
  if (Array.isArray(value)) return new Array(value.length);
  if (Object.getPrototypeOf(value) === Object.prototype) return {};
  if (value instanceof Map) return new Map();
  if (value instanceof Set) return new Set();
  // A program's `constructor` is the course's `RegExp`, which refuses newer syntax.
  if (value instanceof RegExp) return new (RegExp.prototype.constructor as RegExpConstructor)(value);
  if (value instanceof Error) return new (errorClasses.find(({ name }) => name === value.name) ?? Error)(value.message);
  if (value instanceof WeakMap || value instanceof WeakSet) refuse('a WeakMap or a WeakSet');
  if (isIterator(value)) refuse('an iterator');
  return {};
}

function fill(copy: object, original: object, copyOf: (value: unknown) => unknown): void {
  if (copy instanceof Error && 'cause' in original)
    Object.defineProperty(copy, 'cause', { value: copyOf(original.cause), writable: true, configurable: true });
  if (copy instanceof RegExp || copy instanceof Error) return;
  if (copy instanceof Map) {
    Map.prototype.forEach.call(original, (value, key) => copy.set(copyOf(key), copyOf(value)));
  } else if (copy instanceof Set) {
    Set.prototype.forEach.call(original, (value) => copy.add(copyOf(value)));
  } else {
    for (const [key, part] of Object.entries(original)) {
      const value = copyOf(part);
      // Assignment would not create an inherited key, such as `__proto__`.
      if (key in copy)
        Object.defineProperty(copy, key, { value, writable: true, enumerable: true, configurable: true });
      else (copy as { [key: string]: unknown })[key] = value;
    }
  }
}

function refuse(what: string): never {
  const error = new Error(`structuredClone cannot copy ${what}. Clone only the data.`);
  throw Object.defineProperty(error, 'name', { value: 'DataCloneError' });
}
