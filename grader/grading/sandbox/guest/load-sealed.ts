/**
 * Seals the realm: reduces it to the course's language, locks it down, and creates one compartment for all programs.
 */
// must come first: SES keeps the `Object.freeze` that it finds when it is imported
import { restoreFreeze } from './load-freeze.ts';
import './load-polyfills.ts';
import 'ses';
import { numberMethods } from '../library/number-text.ts';
import { sortMethods } from '../library/sort.ts';
import { type EvaluatedProgram, type Guard, makeStart, type StartBoot } from './load-boot.ts';
import { type Language, languageOf, pruneRealm, pruneTamed } from './load-language.ts';
import { allowOverride } from './load-override.ts';

interface Seal {
  readonly compartment: Compartment;
  readonly language: Language;
}

let seal: Seal | undefined;

restoreFreeze();

/**
 * Takes effect once per process and cannot be undone. Anything outside the language is gone for the grader's code too.
 */
export function sealRealm(): void {
  if (seal !== undefined) return;
  // As in Firefox. SES would take it for V8, because it has this function, and would then fail to hide its stacks.
  const inheritsStack = !Object.hasOwn(new Error(), 'stack');
  if (inheritsStack) Reflect.deleteProperty(Error, 'captureStackTrace');
  repairIntrinsics({
    // hides stacks; the engine's messages stay
    errorTaming: 'safe',
    // the grader's own code keeps `eval` and `Function`, to compile codecs; compartments never see them
    evalTaming: 'unsafe-eval',
    // `severe` would make `push` and `Map.get` getters (measured: handlers 1.5 times as slow): see `allowOverrides`
    overrideTaming: 'min',
    // the grader's own code reports errors itself
    consoleTaming: 'unsafe',
    errorTrapping: 'none',
    unhandledRejectionTrapping: 'none',
    reporting: 'none',
    domainTaming: 'unsafe',
    // nothing to tame: `pruneRealm` removes the locale methods
    localeTaming: 'unsafe',
  });
  // between the two halves of `lockdown`: SES first needs the whole realm, and then freezes what is left
  pruneRealm(globalThis);
  const regExp = pruneTamed();
  Object.assign(Array.prototype, sortMethods);
  Object.assign(Number.prototype, numberMethods);
  Object.defineProperty(Error.prototype.constructor, 'captureStackTrace', { value: captureStackTrace });
  if (inheritsStack) emptyStacks();
  allowOverrides();
  hardenIntrinsics();
  const compartment = new Compartment();
  const scope: object = compartment.globalThis;
  const language = languageOf(scope, regExp);
  for (const key of Reflect.ownKeys(scope)) {
    if (key in language.globals) Object.defineProperty(scope, key, { value: language.globals[key as string] });
    else Reflect.deleteProperty(scope, key);
  }
  harden(language.globals);
  seal = { compartment, language };
  Object.freeze(scope);
  for (const each of [String.prototype, Number.prototype]) makeFast(each);
}

/** Custom errors call it by convention. SES's own version exists only in V8, and makes `stack` read-only. */
const captureStackTrace = (error: object): void => {
  Object.defineProperty(error, 'stack', { value: '', writable: true, configurable: true });
};

/** Gives every error the empty `stack` that SES gives it in V8. */
function emptyStacks(): void {
  Object.defineProperty(Error.prototype, 'stack', { value: '', configurable: true });
  allowOverride(Error.prototype, 'stack');
}

/**
 * V8 turns an object that has lost members into a hash table, and then does not inline `text.charCodeAt`.
 * It converts the object back when a `for … in` encounters it as a prototype.
 */
function makeFast(target: object): void {
  for (const _ in Object.create(target)) break;
}

/** The built-in members that programs assign to, as in `counts[word] = 1` and `this.name = 'Timeout'`. */
function allowOverrides(): void {
  const plan: readonly (readonly [object, readonly string[]])[] = [
    [Object.prototype, Object.getOwnPropertyNames(Object.prototype)],
    ...[Error, AggregateError, EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError].map(
      (each) => [each.prototype, ['constructor', 'name', 'message', 'toString']] as const,
    ),
  ];
  for (const [prototype, keys] of plan) for (const key of keys) allowOverride(prototype, key);
}

declare global {
  /** The two halves of SES's `lockdown`, which its types leave out. */
  var repairIntrinsics: typeof lockdown;
  var hardenIntrinsics: () => void;
}

export function loadSealed(code: string, stateless = false): StartBoot {
  sealRealm();
  const { compartment, language } = seal!; // `sealRealm` has set it
  // What `compiler/wrap.ts` writes.
  const program = compartment.evaluate(code, { __rejectSomeDirectEvalExpressions__: false }) as EvaluatedProgram;
  return makeStart(program, language, guard, stateless);
}

/**
 * A program can catch what a hook throws. Freeze the error and its class, so that they cannot carry state to the next
 * boot.
 */
export const guard: Guard =
  (hook) =>
  (...args) => {
    try {
      return hook(...args);
    } catch (error) {
      if (typeof error === 'object' && error !== null) harden(Object.getPrototypeOf(error));
      throw Object.freeze(error);
    }
  };
