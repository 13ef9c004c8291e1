/** Describes what a program threw, in the same words on every JavaScript engine. */
const MESSAGE_MAX = 300;

/** An engine quotes the expression that failed, which may include a call or a variable that the build has added. */
const GENERATED = /\$lockstep(?:_closures\.)?\w*(?:\(\.\.\.\))?/g;

/** How the engines word a change to a frozen object. Plain Node may have allowed it, so it needs an explanation. */
const FROZEN = /read[ -]?only(?!.* of string)|not extensible|Cannot delete property/;
const FROZEN_ADVICE =
  '(If this is a constant outside the nodes, Lockstep has frozen it, so change a copy from `structuredClone`.)';

/** Where the engines quote code. The rest of a message may quote data, such as the id `s2`, which must not change. */
const QUOTED_CODE =
  /\S+(?= is not (?:a function|a constructor|iterable)| is (?:undefined|null)$| as it is | before init)/g;
const VARIABLE = /(?<![.\w$])[\w$]+/g;

/**
 * Quotes the student's own messages but not the engine's, because engines word the same error differently.
 * `writtenNames`: see `BootedProgram`.
 */
export function describeThrown(
  error: unknown,
  engineNote: (text: string) => void,
  writtenNames: { readonly [name: string]: string } = {},
): string {
  if (typeof error === 'string') return `threw "${error.slice(0, MESSAGE_MAX)}"`;
  if (error === null) return 'threw null';
  if (!(error instanceof Error)) return typeof error === 'object' ? 'threw an object' : `threw a ${typeof error}`;
  const name = String(error.name);
  const message = String(error.message).replace(GENERATED, '(...)').slice(0, MESSAGE_MAX);
  if (name === 'InternalError' && message === 'allocation size overflow') {
    // Firefox's error for a string that is too long.
    engineNote(`${name}: ${message}`);
    return 'threw a RangeError';
  }
  const isFromEngine =
    error instanceof TypeError ||
    error instanceof RangeError ||
    error instanceof ReferenceError ||
    error instanceof SyntaxError;
  if (isFromEngine || name === 'URIError' || name === 'EvalError') {
    const written = new Map(Object.entries(writtenNames));
    const asWritten = (code: string) => code.replace(VARIABLE, (word) => written.get(word) ?? word);
    const note = `${name}: ${message.replace(QUOTED_CODE, asWritten)}`;
    engineNote(FROZEN.test(message) ? `${note}. ${FROZEN_ADVICE}` : note);
    return `threw a ${/^[A-Za-z]+$/.test(name) ? name : 'TypeError'}`;
  }
  return message === '' ? 'threw an Error without a message' : `threw "${message}"`;
}

/**
 * The depth of the native stack differs between machines. Recursion through the program's functions hits our own depth
 * limit first, but recursion through `JSON.stringify` may not, so a stack overflow also counts as exceeding that limit.
 */
export function isStackOverflow(error: unknown): boolean {
  // Safari ends the message with a full stop, and Firefox has a class of its own.
  if (error instanceof RangeError) return /^Maximum call stack size exceeded\.?$/.test(error.message);
  return error instanceof Error && error.name === 'InternalError' && error.message === 'too much recursion';
}

/** The message for infinite recursion, whether our depth limit or the native stack stopped it. */
export const tooDeep = (name: string): string => `${name} calls itself too deeply. Look for infinite recursion.`;

export const tooLong = (name: string, stepsMax: number): string =>
  `${name} took more than ${stepsMax} steps. Look for a loop that never ends; ` +
  'work on long arrays and strings counts too.';
