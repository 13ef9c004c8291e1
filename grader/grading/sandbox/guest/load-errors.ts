/**
 * Replaces the messages of exceptions that the engine throws: `null.x`, a bad regular expression, a stack overflow.
 * They differ between versions of Node, so a program that catches one reads our message instead. The name (`TypeError`)
 * is unchanged.
 */
import { isStackOverflow } from '../../../engine/simulator/describe-thrown.ts';

export interface ErrorMessages {
  /** Marks and returns what the program itself throws, so that its message is preserved. */
  readonly thrown: (value: unknown) => unknown;
  /**
   * Called first in every `catch`. True for an overflow of the engine's stack, which counts as calls nested too deeply.
   */
  readonly caught: (error: unknown) => boolean;
}

const engineErrors = new Set<object>(
  [TypeError, RangeError, ReferenceError, SyntaxError, URIError].map((each) => each.prototype),
);

export function makeErrorMessages(): ErrorMessages {
  const own = new WeakSet<object>();
  return {
    thrown(value) {
      if (typeof value === 'object' && value !== null) own.add(value);
      return value;
    },
    caught(error) {
      if (typeof error !== 'object' || error === null || own.has(error)) return false;
      if (isStackOverflow(error)) return true;
      if (!engineErrors.has(Object.getPrototypeOf(error))) return false;
      own.add(error);
      const found = Object.getOwnPropertyDescriptor(error, 'message');
      if (found?.configurable === true) Object.defineProperty(error, 'message', { ...found, value: messageFor(error) });
      return false;
    },
  };
}

/** Returns `value`, for `value.stack`. Where the realm is not sealed, the engine has put our own functions there. */
export function withoutStack(value: unknown): unknown {
  if (value instanceof Error && /\n {4}at /.test(value.stack ?? '')) Reflect.set(value, 'stack', '');
  return value;
}

function messageFor(error: object): string {
  return (
    `JavaScript raised this ${(error as Error).name}; ` +
    'its message is omitted because it differs between versions of Node.'
  );
}
