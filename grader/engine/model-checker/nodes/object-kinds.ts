/** The kind of an object: its built-in base (a list, a Map …) and its class in the program. */

import { iteratorPrototype } from '../../base/iterators.ts';
import { classFiles } from '../../simulator/class-files.ts';
import { hasPrivateMembers } from '../../simulator/private-fields.ts';

export type Base = 'object' | 'array' | 'map' | 'set' | 'regexp' | 'error' | 'function';

export interface Kind {
  /** The prefix of the object's string. Different kinds have different tags. */
  readonly tag: string;
  readonly base: Base;
  readonly prototype: object | null;
  readonly hasPrivateMembers?: boolean;
}

/** A value that cannot be serialised. `what` it is and the `advice` are two halves of a sentence. */
export class Unwritable extends Error {
  readonly what: string;
  readonly advice: string;

  constructor(what: string, advice: string) {
    super(what);
    this.what = what;
    this.advice = advice;
  }
}

const dataOnly = 'store only JSON data, Maps, Sets or instances of your own classes';
const baseOf = new Map<object, Base>([
  [Object.prototype, 'object'],
  [Array.prototype, 'array'],
  [Map.prototype, 'map'],
  [Set.prototype, 'set'],
  [RegExp.prototype, 'regexp'],
  [Error.prototype, 'error'],
]);

const letters: { readonly [base in Base]: string } = {
  object: '{',
  array: '[',
  map: 'M',
  set: 'S',
  regexp: 'X',
  error: 'E',
  function: 'F',
};

/** Built-in kinds whose data cannot be read from outside. */
const unreadable = new Map<object, string>([
  [WeakMap.prototype, 'a WeakMap'],
  [WeakSet.prototype, 'a WeakSet'],
  [iteratorPrototype, 'an iterator'],
  [Number.prototype, 'a Number object'],
  [String.prototype, 'a String object'],
  [Boolean.prototype, 'a Boolean object'],
  [Symbol.prototype, 'a Symbol object'],
  [BigInt.prototype, 'a BigInt object'],
  [Promise.prototype, 'a promise'],
]);

const functions: Kind = { tag: letters.function, base: 'function', prototype: Function.prototype };
const lists: Kind = { tag: letters.array, base: 'array', prototype: Array.prototype };

/** The classes of one evaluation of a program. Each evaluation creates its own classes. */
export class Kinds {
  private readonly known = new Map<object, Kind>();
  private readonly nodes = new Map<object, Kind>();
  private readonly named = new Map<string, unknown>();
  private readonly nodeClass: object;

  /** `nodeClass`: the prototype from which all nodes inherit. */
  constructor(nodeClass: object) {
    this.nodeClass = nodeClass;
    for (const [prototype, base] of baseOf) this.known.set(prototype, { tag: letters[base], base, prototype });
  }

  of(value: object): Kind {
    const prototype: object | null = Object.getPrototypeOf(value);
    if (typeof value === 'function') {
      if (prototype === Function.prototype) return functions;
      throw new Unwritable('a generator function or a class', 'declare it as a method, or at the top of a file');
    }
    if (Array.isArray(value)) return prototype === Array.prototype ? lists : this.listKind(prototype);
    if (prototype === null) return bare;
    let kind = this.known.get(prototype);
    if (kind === undefined) {
      kind = this.classKind(prototype);
      this.known.set(prototype, kind);
    }
    return kind;
  }

  /** The kind of a node's instance: `of` refuses it, as a field may not hold another node. */
  ofNode(value: object): Kind {
    const prototype: object = Object.getPrototypeOf(value);
    let kind = this.nodes.get(prototype);
    if (kind === undefined) {
      kind = newKind(`N${this.className(prototype)}{`, 'object', prototype);
      this.nodes.set(prototype, kind);
    }
    return kind;
  }

  /** Names a `#private` method, given a function that is not a closure. Undefined for any other function. */
  privateMethodName(fn: object): string | undefined {
    const name: unknown = Object.getOwnPropertyDescriptor(fn, 'name')?.value;
    if (typeof name !== 'string' || !name.startsWith('#')) return undefined;
    this.claim(name, fn, `one of several methods called \`${name}\``);
    return name;
  }

  private listKind(prototype: object | null): Kind {
    const name = prototype === null ? '' : this.className(prototype);
    return newKind(`c${name.length}:${name}[`, 'array', prototype);
  }

  private classKind(prototype: object): Kind {
    let base: Base | undefined;
    for (let at: object | null = prototype; at !== null && base === undefined; at = Object.getPrototypeOf(at)) {
      const what = at === this.nodeClass ? 'another node' : unreadable.get(at);
      if (what !== undefined) throw new Unwritable(what, dataOnly);
      base = baseOf.get(at);
    }
    const name = this.className(prototype);
    return newKind(`c${name.length}:${name}${letters[base ?? 'object']}`, base ?? 'object', prototype);
  }

  private className(prototype: object): string {
    const made: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
    const name: unknown = typeof made === 'function' ? Object.getOwnPropertyDescriptor(made, 'name')?.value : undefined;
    if (typeof name !== 'string') throw new Unwritable('an object whose prototype is not a class', dataOnly);
    // Two files may each have a helper class of this name.
    const isNode = Object.prototype.isPrototypeOf.call(this.nodeClass, prototype);
    const file = isNode ? undefined : classFiles.get(made as object);
    const fullName = file === undefined ? name : `${file} ${name}`;
    this.claim(
      fullName,
      prototype,
      `an object of one of several classes called \`${name}\` (each call of a function makes its own)`,
    );
    return fullName;
  }

  /**
   * Ensures that each name has only one owner. A function that makes a class makes a new one at every call, with its
   * own variables.
   */
  private claim(name: string, value: unknown, what: string): void {
    const owner = this.named.get(name);
    if (owner === undefined) this.named.set(name, value);
    else if (owner !== value) throw new Unwritable(what, 'declare it once, at the top of a file, under a unique name');
  }
}

function newKind(tag: string, base: Base, prototype: object | null): Kind {
  return { tag, base, prototype, hasPrivateMembers: prototype !== null && hasPrivateMembers(prototype) };
}

const bare: Kind = { tag: '0{', base: 'object', prototype: null };
