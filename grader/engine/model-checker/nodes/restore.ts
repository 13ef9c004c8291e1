/** Deep-copies a node's fields into another instance. `FieldWriter` has read them first. */
import { type FixedName, flagsOf, mapEach, setEach, sourceOf, type Written } from './fields.ts';
import type { Kinds } from './object-kinds.ts';

const mapSet = Map.prototype.set;
const setAdd = Set.prototype.add;
const { apply, ownKeys, defineProperty, getOwnPropertyDescriptor } = Reflect;

/**
 * Fills `target`, an instance without fields, with copies of the fields of `from`. `written` describes these, and they
 * are copyable and have not changed since. Fixed objects are not copied.
 */
export function restore(target: object, from: object, written: Written, kinds: Kinds, fixedName: FixedName): void {
  new Copier(written, kinds, fixedName).fill(target, from);
}

class Copier {
  private readonly odd: ReadonlySet<object> | undefined;
  private readonly kinds: Kinds;
  private readonly fixedName: FixedName;
  /** Original → copy; only where fields share an object. */
  private readonly copies: Map<object, object> | undefined;

  constructor(written: Written, kinds: Kinds, fixedName: FixedName) {
    this.odd = written.odd;
    this.kinds = kinds;
    this.fixedName = fixedName;
    this.copies = written.shared ? new Map() : undefined;
  }

  fill(copy: object, original: object): void {
    this.copies?.set(original, copy);
    if (this.odd?.has(original)) return this.fillExactly(copy, original);
    const keys = Object.keys(original);
    for (let i = 0; i < keys.length; i++) {
      const key = keys[i] as string; // i < length
      const value = this.copy((original as { readonly [key: string]: unknown })[key]);
      // the prototype may have a setter of that name, or forbid the assignment
      if (key in copy) defineProperty(copy, key, { value, writable: true, enumerable: true, configurable: true });
      else (copy as { [key: string]: unknown })[key] = value;
    }
  }

  private fillExactly(copy: object, original: object): void {
    for (const key of ownKeys(original)) {
      const found = getOwnPropertyDescriptor(original, key) as PropertyDescriptor; // one of its own keys
      defineProperty(copy, key, { ...found, value: this.copy(found.value) });
    }
    if (!Object.isExtensible(original)) Object.preventExtensions(copy);
  }

  private copy(value: unknown): unknown {
    if (typeof value !== 'object' || value === null) return value;
    const before = this.copies?.get(value);
    if (before !== undefined) return before;
    if (!Object.isExtensible(value) && this.fixedName(value) !== undefined) return value;
    const { base, prototype } = this.kinds.of(value);
    switch (base) {
      case 'object': {
        const copy = prototype === Object.prototype ? {} : Object.create(prototype);
        this.fill(copy, value);
        return copy;
      }
      case 'array': {
        const copy: unknown[] = [];
        if (prototype !== Array.prototype) Object.setPrototypeOf(copy, prototype);
        if (this.odd?.has(value)) this.fill(copy, value);
        else {
          this.copies?.set(value, copy);
          const { length } = value as readonly unknown[];
          for (let i = 0; i < length; i++) copy[i] = this.copy((value as readonly unknown[])[i]);
        }
        return copy;
      }
      case 'map': {
        const copy = withPrototype(new Map(), prototype);
        this.copies?.set(value, copy);
        apply(mapEach, value, [
          (item: unknown, key: unknown) => apply(mapSet, copy, [this.copy(key), this.copy(item)]),
        ]);
        this.fill(copy, value);
        return copy;
      }
      case 'set': {
        const copy = withPrototype(new Set(), prototype);
        this.copies?.set(value, copy);
        apply(setEach, value, [(item: unknown) => apply(setAdd, copy, [this.copy(item)])]);
        this.fill(copy, value);
        return copy;
      }
      case 'regexp': {
        const copy = withPrototype(new RegExp(apply(sourceOf, value, []), apply(flagsOf, value, [])), prototype);
        copy.lastIndex = (value as RegExp).lastIndex;
        this.fill(copy, value);
        return copy;
      }
      case 'error':
      case 'function':
        throw new Error('these fields are not copyable');
      default:
        return base satisfies never;
    }
  }
}

function withPrototype<T extends object>(made: T, prototype: object | null): T {
  if (Object.getPrototypeOf(made) !== prototype) Object.setPrototypeOf(made, prototype);
  return made;
}
