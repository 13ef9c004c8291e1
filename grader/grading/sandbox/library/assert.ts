/** The assertions of `node:assert` about values, with messages that are the same on every version of Node. */

import { valueText } from '../../../engine/trace/values.ts';
import { snapshotOf } from '../../../engine/tracer/snapshot.ts';
import type { assertMembers } from '../../compiler/built-in-modules.ts';
import { isDeepEqual, isLooselyEqual } from './deep-equal.ts';
import type { Spend } from './spend.ts';

type Assert = { readonly [name in (typeof assertMembers)[number]]: unknown };
type Test = (actual: unknown, expected: unknown) => boolean;

/** Two values of this many characters fit into the message of a report. */
const VALUE_WIDTH = 100;

const describeValue = (value: unknown): string => valueText(snapshotOf(value), VALUE_WIDTH);

/** Returns the default export, for one evaluation of a program. The caller must freeze it. */
export function makeAssert(spend: Spend): Assert {
  // A program can reach the base class. In a sealed realm, the global `Error` has powers that this one lacks.
  class AssertionError extends (Error.prototype.constructor as ErrorConstructor) {
    override readonly name = 'AssertionError';
    readonly code = 'ERR_ASSERTION';

    constructor(options?: { readonly message?: string }) {
      super(options?.message);
    }
  }

  // Reports show this name, which a bundler may change.
  Object.defineProperty(AssertionError, 'name', { value: 'AssertionError' });

  /** `message` is the program's own, and takes precedence. */
  const fail = (message: unknown, reason?: string): never => {
    if (message instanceof Error) throw message;
    const standard = reason === undefined ? 'Assertion failed' : `Assertion failed: ${reason}`;
    throw new AssertionError({ message: String(message ?? standard) });
  };

  const ok = (value: unknown, message?: unknown): void => {
    if (!value) fail(message, `the condition is ${describeValue(value)}`);
  };

  const should = (verb: string, test: Test) => (actual: unknown, expected: unknown, message?: unknown) => {
    if (!test(actual, expected)) fail(message, `${describeValue(actual)} should ${verb} ${describeValue(expected)}`);
  };
  const shouldNot = (verb: string, test: Test) => should(`not ${verb}`, (a, b) => !test(a, b));

  /** Somebody who knows Python expects `equal([1], [1])` to pass. */
  const shouldBe = (test: Test) => (actual: unknown, expected: unknown, message?: unknown) => {
    if (test(actual, expected)) return;
    const areObjects = Object(actual) === actual && Object(expected) === expected;
    const hint = areObjects ? ' (the same object; deepStrictEqual compares contents)' : '';
    fail(message, `${describeValue(actual)} should be ${describeValue(expected)}${hint}`);
  };

  const isDeepLoose: Test = (a, b) => isDeepEqual(a, b, false, spend);
  const isDeepStrict: Test = (a, b) => isDeepEqual(a, b, true, spend);
  const matches: Test = (text, pattern) => typeof text === 'string' && pattern instanceof RegExp && pattern.test(text);

  const common = {
    AssertionError,
    ok,
    fail: (message?: unknown) => fail(message),
    ifError: (value: unknown) => {
      if (value !== undefined && value !== null) fail(undefined, `${describeValue(value)} should be undefined or null`);
    },
    strictEqual: shouldBe(Object.is),
    notStrictEqual: shouldNot('be', Object.is),
    deepStrictEqual: should('equal', isDeepStrict),
    notDeepStrictEqual: shouldNot('equal', isDeepStrict),
    match: should('match', matches),
    doesNotMatch: shouldNot('match', matches),
  };
  const callable = () => (value: unknown, message?: unknown) => ok(value, message);
  const strict = callable();
  Object.assign(strict, common, {
    strict,
    equal: common.strictEqual,
    notEqual: common.notStrictEqual,
    deepEqual: common.deepStrictEqual,
    notDeepEqual: common.notDeepStrictEqual,
  });
  return Object.assign(callable(), common, {
    strict,
    equal: shouldBe(isLooselyEqual),
    notEqual: shouldNot('be', isLooselyEqual),
    deepEqual: should('equal', isDeepLoose),
    notDeepEqual: shouldNot('equal', isDeepLoose),
  });
}
