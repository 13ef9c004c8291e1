/** Deeply freezes the values that are declared outside functions, so that a program cannot keep state in them. */
import { hasPrivateMembers, privateFieldsOf } from '../../../engine/simulator/private-fields.ts';
import { mutatorsOf } from '../../compiler/built-in-members.ts';
import type { ClosureRecorder } from './load-closures.ts';
import type { Language } from './load-language.ts';
import { allowOverride } from './load-override.ts';

export interface Harden {
  /** Freezes its arguments and returns the first. */
  readonly harden: (...values: readonly unknown[]) => unknown;
  /** Resets what can still change in a frozen value: the `lastIndex` of a regular expression. */
  readonly onReset: () => void;
  /** Names a constant, a method or a built-in function: the same name in every evaluation. Otherwise undefined. */
  readonly constantName: (value: object | symbol) => string | undefined;
}

type Thing = object & { readonly [key: PropertyKey]: unknown };

const standardKeys: ReadonlySet<PropertyKey> = new Set(['length', 'name', 'prototype', 'arguments', 'caller']);

/**
 * `shared`: the program serves several boots, so methods of its classes are frozen too.
 * `position`: position number of the statement whose values are being frozen.
 */
export function makeHarden(
  language: Language,
  shared: boolean,
  position: () => number,
  closures: ClosureRecorder,
): Harden {
  const patterns: RegExp[] = [];
  const names = new Map<object | symbol, string>();
  /** Position → constants seen there so far: a line may contain several. */
  const counts = new Map<number, number>();
  /** A getter from `allowOverride` → the method that it returns. */
  const methods = new Map<object, unknown>();
  let revisited: Set<object> | undefined;

  function visit(value: unknown, name: string): void {
    if (typeof value === 'symbol' && !names.has(value)) names.set(value, name);
    if ((typeof value !== 'object' && typeof value !== 'function') || value === null) return;
    const thing = value as Thing;
    if (language.intrinsics.has(thing)) return;
    if (!names.has(thing)) {
      names.set(thing, name);
      visitInternals(thing, name);
    }
    if (Object.isFrozen(thing)) {
      // frozen by the program itself, or by an earlier visit: its contents may not be frozen yet
      revisited ??= new Set();
      if (revisited.has(thing)) return;
      revisited.add(thing);
    } else if (thing instanceof RegExp) {
      Object.preventExtensions(thing);
      patterns.push(thing);
      return;
    } else Object.freeze(thing);
    refuseUnfreezable(thing, language);
    if (typeof value === 'function') {
      if (shared) visitMethods(dataOf(thing, 'prototype'));
      visitProperties(
        thing,
        Reflect.ownKeys(thing).filter((key) => !standardKeys.has(key)),
        name,
      );
    } else if (Array.isArray(thing)) for (let i = 0; i < thing.length; i++) visit(thing[i], `${name}.${i}`);
    else visitProperties(thing, Reflect.ownKeys(thing), name);
  }

  function visitProperties(thing: object, keys: readonly (string | symbol)[], name: string): void {
    for (const [index, key] of keys.entries()) {
      // Two symbols may have the same description.
      const path = typeof key === 'symbol' ? `${name}[${index}]` : `${name}.${key}`;
      if (typeof key === 'symbol') visit(key, `${path} key`);
      const { value, get, set } = Object.getOwnPropertyDescriptor(thing, key) ?? {};
      visit(value, path);
      for (const accessor of [get, set]) Object.freeze(accessor);
    }
  }

  /**
   * Deals with what freezing does not reach. A program with such a value is evaluated for each boot, so whatever can
   * still change belongs to one node, and a model check counts it as that node's state.
   */
  function visitInternals(thing: object, name: string): void {
    if (closures.isOn && hasPrivateMembers(thing))
      closures.moduleVariables.push({ name: 'constant', get: () => privateFieldsOf(thing) });
    if (!(thing instanceof Map || thing instanceof Set)) return;
    // A subclass may have an `add` or a `set` that changes nothing.
    const isPlain = [Map.prototype, Set.prototype].includes(Object.getPrototypeOf(thing));
    if (isPlain && Object.isExtensible(thing)) forbidChanges(thing);
    else closures.moduleVariables.push({ name: 'constant', get: () => contentsOf(thing) });
    for (const [index, part] of contentsOf(thing).entries()) visit(part, `${name}<${index}>`);
  }

  /** A program must not store anything on a class that serves several boots, or on its methods. */
  function visitMethods(prototype: unknown): void {
    if (typeof prototype !== 'object' || prototype === null || Object.isFrozen(prototype)) return;
    for (const key of Reflect.ownKeys(prototype)) {
      const method = dataOf(prototype, key);
      if (typeof method === 'function') Object.freeze(method);
      // The tracer and the model checker read `constructor`, and they never run a getter.
      if (key !== 'constructor') allowOverride(prototype, key);
      const { get, set } = Object.getOwnPropertyDescriptor(prototype, key) ?? {};
      if (get !== undefined) methods.set(get, method);
      for (const accessor of [get, set]) Object.freeze(accessor);
    }
    Object.freeze(prototype);
  }

  function methodOf(prototype: object, key: PropertyKey): unknown {
    const { get, value } = Object.getOwnPropertyDescriptor(prototype, key) ?? {};
    return get === undefined ? value : methods.get(get);
  }

  /** Names a method of a frozen class, or of a class that it extends. Few programs store one, so it searches. */
  function methodName(method: object): string | undefined {
    for (const [owner, name] of names) {
      let path = name;
      for (let at = owner; typeof at === 'function' && !language.intrinsics.has(at); at = Object.getPrototypeOf(at)) {
        const prototype = Object(dataOf(at, 'prototype'));
        const key = Reflect.ownKeys(prototype).find((it) => methodOf(prototype, it) === method);
        if (key !== undefined) return `${path}.prototype.${String(key)}`;
        path += '.super';
      }
    }
    return undefined;
  }

  function constantName(value: object | symbol): string | undefined {
    const known = names.get(value);
    if (known !== undefined || typeof value !== 'function') return known;
    if (closures.of(value) !== undefined) return undefined;
    return language.intrinsics.get(value) ?? methodName(value);
  }

  return {
    harden: (...values) => {
      const at = position();
      for (const value of values) {
        const nth = counts.get(at) ?? 0;
        counts.set(at, nth + 1);
        visit(value, `${at}:${nth}`);
      }
      return values[0];
    },
    onReset: () => {
      for (const pattern of patterns) pattern.lastIndex = 0;
      // Each role evaluates the files that it imports. Names must not depend on which role came first.
      if (counts.size > 0) counts.clear();
    },
    constantName,
  };
}

function dataOf(thing: object, key: PropertyKey): unknown {
  return Object.getOwnPropertyDescriptor(thing, key)?.value;
}

/** The keys and values of a Map, or the members of a Set, whatever a subclass overrides. */
const contentsOf = (collection: object): unknown[] =>
  collection instanceof Map
    ? [...Map.prototype.entries.call(collection)].flat()
    : [...Set.prototype.values.call(collection)];

/** Hides the methods that change a collection. This catches mistakes: no two boots share one in any case. */
function forbidChanges(collection: object): void {
  const type = collection instanceof Map ? 'Map' : 'Set';
  for (const method of mutatorsOf[type]) {
    const refuse = () => {
      throw new Error(
        `This ${type} is a constant outside the nodes, so \`${method}\` cannot change it. ` +
          `Give the node a copy: \`new ${type}(constant)\`.`,
      );
    };
    Object.defineProperty(collection, method, { value: refuse });
  }
}

/** Freezing does not stop a WeakMap, a WeakSet or an iterator from changing. */
function refuseUnfreezable(thing: Thing, language: Language): void {
  for (let at: object | null = Object.getPrototypeOf(thing); at !== null; at = Object.getPrototypeOf(at)) {
    const name = language.unfreezable.get(at);
    if (name === undefined) continue;
    throw new Error(
      `A constant outside the nodes contains ${name}, which can change even when frozen. ` +
        'Make it a field of the node.',
    );
  }
}
