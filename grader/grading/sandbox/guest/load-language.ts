/**
 * The course's language as values: the intrinsics that a program can reach. Members that `built-in-members.ts`
 * does not list are removed, so a program behaves the same on every Node.
 */
import { iteratorPrototype } from '../../../engine/base/iterators.ts';
import { programConsole } from '../../../engine/simulator/printing.ts';
import { builtInMembers, tamedMembers } from '../../compiler/built-in-members.ts';
import { languageGlobals } from '../../compiler/globals.ts';
import { courseMath } from './load-math.ts';
import { courseRegExp, type RegExpLike } from './load-regexp.ts';

export interface Language {
  readonly globals: Readonly<Record<string, unknown>>;
  /** The language's own objects, with their names. All boots share them, so `harden` leaves them alone. */
  readonly intrinsics: ReadonlyMap<object, string>;
  /** Prototype → name, for objects that can change even when frozen. */
  readonly unfreezable: ReadonlyMap<object, string>;
}

type Thing = object & { readonly [key: PropertyKey]: unknown };

/** `scope`: the global object to take the language from. `regExp`: replaces its `RegExp`. */
export function languageOf(scope: object, regExp = courseRegExp(RegExp)): Language {
  const globals: Record<string, unknown> = {};
  for (const name of languageGlobals) globals[name] = (scope as Thing)[name];
  globals.console = programConsole;
  globals.Math = courseMath();
  globals.RegExp = regExp;
  const intrinsics = new Map<object, string>();
  for (const [name, value] of Object.entries(globals)) addIntrinsics(value, name, intrinsics, 2);
  return { globals, intrinsics, unfreezable };
}

function addIntrinsics(value: unknown, name: string, into: Map<object, string>, levels: number): void {
  if ((typeof value !== 'object' && typeof value !== 'function') || value === null || into.has(value)) return;
  into.set(value, name);
  if (levels === 0) return;
  for (const key of Reflect.ownKeys(value)) {
    const member = Object.getOwnPropertyDescriptor(value, key);
    for (const each of [member?.value, member?.get, member?.set])
      addIntrinsics(each, `${name}.${String(key)}`, into, levels - 1);
  }
}

/** The prototypes of iterators and generators have no names. */
function unnamedIntrinsics() {
  const prototypeOf = (value: object): object => Object.getPrototypeOf(value);
  const generator = function* () {};
  return {
    '%ArrayIterator%': prototypeOf([].values()),
    '%MapIterator%': prototypeOf(new Map().values()),
    '%SetIterator%': prototypeOf(new Set().values()),
    '%StringIterator%': prototypeOf(''[Symbol.iterator]()),
    '%RegExpStringIterator%': prototypeOf(''.matchAll(/x/g)),
    '%GeneratorFunction%': prototypeOf(generator),
    '%Generator%': prototypeOf(prototypeOf(generator())),
  };
}

const unfreezable: ReadonlyMap<object, string> = new Map([
  [WeakMap.prototype, 'a WeakMap'],
  [WeakSet.prototype, 'a WeakSet'],
  [iteratorPrototype, 'a running generator or an iterator'],
]);

/** Removes every member that `builtInMembers` does not name. */
export function pruneRealm(scope: object): void {
  const hidden: Readonly<Record<string, object>> = unnamedIntrinsics();
  for (const [path, allowed] of Object.entries(builtInMembers)) {
    const target = hidden[path] ?? path.split('.').reduce<unknown>((at, key) => (at as Thing)[key], scope);
    prune(target as object, allowed); // a listed path leads to an intrinsic, or this fails at startup
  }
}

/**
 * SES gives programs its own `Error`, `Symbol` and `RegExp`, with leftovers of the originals. This removes those too.
 */
export function pruneTamed(): RegExpLike {
  prune(Error.prototype.constructor, tamedMembers.Error);
  prune(Symbol.prototype.constructor, tamedMembers.Symbol);
  // SES's own version, which is also a constructor.
  const regExp = courseRegExp(RegExp.prototype.constructor as RegExpLike);
  Object.defineProperty(RegExp.prototype, 'constructor', { value: regExp });
  return regExp;
}

function prune(target: object, allowed: string): void {
  const known = new Set(allowed.split(' '));
  for (const key of Reflect.ownKeys(target)) if (!known.has(memberName(key))) Reflect.deleteProperty(target, key);
}

/** As `builtInMembers` writes it. */
function memberName(key: string | symbol): string {
  return typeof key === 'string' ? key : `@@${(key.description ?? '').replace('Symbol.', '')}`;
}
