/**
 * Serialises a node's own fields. Two nodes yield equal strings exactly when no handler can tell their fields apart:
 * the string captures the order of fields and of Maps and Sets, holes, −0, shared objects, classes, and what is frozen.
 * A function is written as its code and the variables that it has captured.
 *
 * Getters are never run. A value that cannot be serialised is refused, with the path to it. Bounds are counts, so every
 * machine refuses the same values.
 */
import type { CapturedVariable, Closures } from '../../simulator/closures.ts';
import { privateFieldsOf } from '../../simulator/private-fields.ts';
import { Entry, pathText } from './field-path.ts';
import { type Kind, type Kinds, Unwritable } from './object-kinds.ts';

export interface Written {
  readonly kind: 'written';
  readonly text: string;
  /** Like `text`, but it does not distinguish one shared object from two equal ones. */
  readonly value: string;
  /** Whether any object is reachable by two paths. */
  readonly shared: boolean;
  /** False if there is a closure, an accessor, an Error or a private member, which only the program can make again. */
  readonly copyable: boolean;
  /**
   * Objects with unusual properties, which `restore` copies by descriptor. Undefined if there are none, as is usual.
   */
  readonly odd: ReadonlySet<object> | undefined;
}

export interface Refused {
  readonly kind: 'refused';
  /** For example "queue[2].after". */
  readonly path: string;
  /** For example "a function". */
  readonly what: string;
  /** What to do instead, as the end of a sentence. */
  readonly advice: string;
}

/**
 * Names an immutable value, so that the name can be serialised in its place: something that Lockstep gives a node (its
 * storage, a log, `this.nodes`), or a constant outside the program's nodes. Undefined for any other value.
 */
export type FixedName = (value: object | symbol) => string | undefined;

/** Bounds on the fields of one node: how deeply values may be nested, and how many there may be in all. */
const DEPTH_MAX = 400;
const PARTS_MAX = 200_000;

/** These built-ins are captured when this file loads, so that no program can replace them. */
export const mapEach = Map.prototype.forEach;
export const setEach = Set.prototype.forEach;
// `source` and `flags` are getters in every engine that we support.
const getterOf = (key: string) => Object.getOwnPropertyDescriptor(RegExp.prototype, key)?.get as () => string;
export const sourceOf = getterOf('source');
export const flagsOf = getterOf('flags');
const { apply, ownKeys, getOwnPropertyDescriptor } = Reflect;

export class FieldWriter {
  readonly kinds: Kinds;
  private fixedName: FixedName = () => undefined;
  private closures: Closures | undefined;
  /** The assignable variables that have been written so far. */
  private variables: CapturedVariable[] = [];
  /** The symbols without a name that have been written so far, numbered in that order. */
  private symbols: Map<symbol, number> | undefined;
  private copyable = true;
  private readonly seen = new Map<object, number>();
  private readonly path: unknown[] = [];
  private out = '';
  private depth = 0;
  private parts = 0;
  private shared = false;
  private odd: Set<object> | undefined;
  /**
   * Write a shared object in full each time, not as a reference. `open` then holds the objects in progress, with their
   * depths.
   */
  private repeating = false;
  private readonly open = new Map<object, number>();
  private partsMax = PARTS_MAX;

  constructor(kinds: Kinds) {
    this.kinds = kinds;
  }

  /** All fields of `node`, an instance of a node's class. It may refer to itself. */
  node(node: object, fixedName: FixedName, closures?: Closures): Written | Refused {
    return this.serialise(fixedName, closures, () => {
      this.body(node, this.kinds.ofNode(node));
      this.depth = 0; // these count as further fields
      for (const variable of closures?.moduleVariables ?? []) this.variable(variable);
    });
  }

  /** One value that `node` holds. */
  value(value: unknown, node: object, fixedName: FixedName, closures?: Closures): Written | Refused {
    return this.serialise(fixedName, closures, () => {
      this.seen.set(node, 0);
      if (this.repeating) this.open.set(node, -1);
      this.writeValue(value);
    });
  }

  private serialise(fixedName: FixedName, closures: Closures | undefined, write: () => void): Written | Refused {
    this.fixedName = fixedName;
    this.closures = closures;
    try {
      this.begin();
      write();
      const { out: text, shared, copyable, odd } = this;
      return { kind: 'written', text, value: shared ? this.repeated(text, write) : text, shared, copyable, odd };
    } catch (error) {
      const path = pathText(this.path, this.depth);
      if (error instanceof Unwritable) return { kind: 'refused', path, what: error.what, advice: error.advice };
      return { kind: 'refused', path, what: 'something that throws when it is read', advice: 'store only data' };
    }
  }

  /** The string with shared objects repeated, or `text` if that would be much longer. */
  private repeated(text: string, write: () => void): string {
    this.partsMax = Math.min(PARTS_MAX, 4 * this.parts + 100);
    this.begin();
    this.repeating = true;
    try {
      write();
      return this.out;
    } catch (error) {
      if (!(error instanceof Unwritable)) throw error;
      return text;
    } finally {
      this.repeating = false;
      this.open.clear();
      this.partsMax = PARTS_MAX;
    }
  }

  private begin(): void {
    this.seen.clear();
    this.out = '';
    this.depth = -1;
    this.parts = 0;
    this.shared = false;
    this.copyable = true;
    this.variables = [];
    this.symbols = undefined;
    this.odd = undefined;
  }

  private writeValue(value: unknown): void {
    switch (typeof value) {
      case 'number':
        this.out += Object.is(value, -0) ? '-0;' : `${value};`;
        return;
      case 'string':
        this.out += `"${value.length}:${value}`;
        return;
      case 'boolean':
        this.out += value ? 't' : 'f';
        return;
      case 'undefined':
        this.out += 'u';
        return;
      case 'bigint':
        this.out += `g${value.toString(16)};`; // hexadecimal is fast for long numbers
        return;
      case 'symbol':
        this.symbol(value);
        return;
      case 'function':
        this.function(value);
        return;
      default:
        if (value === null) this.out += 'n';
        else this.object(value as object); // all other types are handled above
    }
  }

  private function(value: object): void {
    const name = this.fixedName(value) ?? (this.closures?.of(value) ? undefined : this.kinds.privateMethodName(value));
    if (name === undefined) this.object(value);
    else this.out += `p${name.length}:${name}`;
  }

  private closure(fn: object): void {
    const closure = this.closures?.of(fn);
    if (closure === undefined) throw new Unwritable('a function', 'make it a method, and store what it needs as data');
    this.copyable = false;
    this.writeValue(closure.code);
    for (const variable of closure.variables) this.variable(variable);
    this.out += '|';
  }

  private variable(variable: CapturedVariable): void {
    this.path[this.depth] = variable.name;
    this.countPart();
    if (!isInitialised(variable)) {
      this.out += 'x';
      return;
    }
    if (variable.set !== undefined) {
      const before = indexOfVariable(this.variables, variable);
      if (before >= 0) {
        this.out += `v${before};`;
        return;
      }
      this.variables.push(variable);
    }
    this.writeValue(variable.get());
  }

  private symbol(symbol: symbol): void {
    const name = globalSymbolName(symbol) ?? this.fixedName(symbol);
    if (name !== undefined) {
      this.out += `@${name.length}:${name}`;
      return;
    }
    // The node has made it, so all that it can tell is where else it keeps the same one.
    this.symbols ??= new Map();
    if (!this.symbols.has(symbol)) this.symbols.set(symbol, this.symbols.size);
    this.out += `s${this.symbols.get(symbol)};`;
    this.writeValue(symbol.description);
  }

  private privateFields(owner: object): void {
    this.copyable = false;
    for (const [name, value] of privateFieldsOf(owner)) {
      this.path[this.depth] = name;
      this.countPart();
      this.out += `${name}:`;
      this.writeValue(value);
    }
  }

  private object(value: object): void {
    const before = this.seen.get(value);
    if (before !== undefined) {
      this.shared = true;
      const around = this.open.get(value);
      if (!this.repeating || around !== undefined) {
        this.out += around === undefined ? `r${before};` : `^${this.depth - around};`;
        return;
      }
    }
    if (!Object.isExtensible(value)) {
      const name = this.fixedName(value);
      if (name !== undefined) {
        this.out += `p${name.length}:${name}`;
        return;
      }
    }
    this.body(value, this.kinds.of(value));
  }

  private body(value: object, kind: Kind): void {
    if (++this.depth >= DEPTH_MAX)
      throw new Unwritable(`values nested more than ${DEPTH_MAX} levels deep`, 'use an array instead of a chain');
    this.path[this.depth] = undefined; // until the first field
    this.seen.set(value, this.seen.size);
    if (this.repeating) this.open.set(value, this.depth);
    this.out += kind.tag;
    const keys = ownKeys(value);
    switch (kind.base) {
      case 'object':
        this.fields(value, keys, 0);
        break;
      case 'array':
        this.list(value as readonly unknown[], keys);
        break;
      case 'map':
        this.entries((visit) => apply(mapEach, value, [visit]), true);
        this.fields(value, keys, 0);
        break;
      case 'set':
        this.entries((visit) => apply(setEach, value, [visit]), false);
        this.fields(value, keys, 0);
        break;
      case 'regexp':
        this.writeValue(apply(sourceOf, value, []));
        this.writeValue(apply(flagsOf, value, []));
        this.fields(value, keys, 0);
        break;
      case 'error':
        this.copyable = false;
        this.fields(
          value,
          keys.filter((key) => key !== 'stack'),
          0,
        ); // the stack depends on the machine
        break;
      case 'function':
        this.closure(value);
        this.fields(value, keys, 0);
        break;
      default:
        kind.base satisfies never;
    }
    if (kind.hasPrivateMembers) this.privateFields(value);
    if (!Object.isExtensible(value)) {
      this.markOdd(value);
      this.out += 'z';
    }
    this.out += '}';
    if (this.repeating) this.open.delete(value);
    this.depth--;
  }

  /** Keys that are whole numbers come first, in order: a list has no holes exactly when `keys[length]` is 'length'. */
  private list(value: readonly unknown[], keys: readonly PropertyKey[]): void {
    const { length } = value;
    this.out += `${length}`;
    if (keys[length] === 'length') {
      this.out += ':';
      for (let i = 0; i < length; i++) this.field(value, i, false);
      if (keys.length > length + 1) this.markOdd(value);
      this.fields(value, keys, length);
    } else {
      this.markOdd(value);
      this.out += ',';
      this.fields(value, keys, 0);
    }
  }

  private fields(value: object, keys: readonly PropertyKey[], from: number): void {
    for (let i = from; i < keys.length; i++) this.field(value, keys[i] as PropertyKey, true); // i < length
  }

  private field(value: object, key: PropertyKey, named: boolean): void {
    this.path[this.depth] = key;
    this.countPart();
    const found = getOwnPropertyDescriptor(value, key) as PropertyDescriptor; // one of its own keys
    if (key === 'length' && Array.isArray(value)) {
      if (found.writable !== true) this.out += '!';
      return;
    }
    if (found.writable !== true || found.enumerable !== true || found.configurable !== true) {
      if (key !== 'lastIndex') this.markOdd(value); // every regular expression has this one
      this.out += `!${found.writable ? 'w' : ''}${found.enumerable ? 'e' : ''}${found.configurable ? 'c' : ''}`;
    }
    if (typeof key === 'symbol') {
      this.markOdd(value);
      this.symbol(key);
    } else if (named) this.out += `${(key as string).length}:${key as string}`; // a list's indexes are not written
    if ('value' in found) this.writeValue(found.value);
    else this.accessor(found);
  }

  private accessor({ get, set }: PropertyDescriptor): void {
    this.copyable = false;
    this.out += 'a';
    for (const part of [get, set]) {
      if (part !== undefined && this.closures?.of(part) === undefined && this.fixedName(part) === undefined)
        throw new Unwritable('a getter or setter of its own', 'declare it in the class');
      this.writeValue(part);
    }
  }

  private countPart(): void {
    if (++this.parts > this.partsMax) throw new Unwritable(`more than ${PARTS_MAX} values`, 'store less');
  }

  private markOdd(value: object): void {
    this.odd ??= new Set();
    this.odd.add(value);
  }

  private entries(each: (visit: (value: unknown, key: unknown) => void) => void, pairs: boolean): void {
    each((value, key) => {
      this.path[this.depth] = new Entry(key);
      this.countPart();
      if (pairs) this.writeValue(key);
      this.writeValue(value);
    });
    this.out += '|';
  }
}

/** Names a symbol that any code can get: a well-known one, or one from `Symbol.for`. */
function globalSymbolName(symbol: symbol): string | undefined {
  const { description = '' } = symbol;
  if (Symbol.keyFor(symbol) !== undefined) return `for ${description}`;
  const wellKnown = getOwnPropertyDescriptor(Symbol, description.replace('Symbol.', ''))?.value;
  return wellKnown === symbol ? description : undefined;
}

function isInitialised(variable: CapturedVariable): boolean {
  try {
    variable.get();
    return true;
  } catch {
    return false;
  }
}

/**
 * Two closures that share a variable behave differently from two that have one each, even if the values are equal. The
 * only way to tell is to assign to it, and see which of the `known` variables changes. Returns −1 if none does.
 */
function indexOfVariable(known: readonly CapturedVariable[], { get, set }: CapturedVariable): number {
  const value = get();
  const marker = {};
  set?.(marker);
  const index = known.findIndex((other) => other.get() === marker);
  set?.(value);
  return index;
}
