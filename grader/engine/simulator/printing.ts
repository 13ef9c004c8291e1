/**
 * `console` and `this.note`. They do nothing unless somebody is listening, and nobody listens to a run that is graded.
 * Handlers run one at a time, so one variable is enough.
 */

/** Those of the WHATWG Console Standard, and the three that Node.js and browsers add for their profilers. */
export const consoleMethods = [
  'assert',
  'clear',
  'count',
  'countReset',
  'debug',
  'dir',
  'dirxml',
  'error',
  'group',
  'groupCollapsed',
  'groupEnd',
  'info',
  'log',
  'profile',
  'profileEnd',
  'table',
  'time',
  'timeEnd',
  'timeLog',
  'timeStamp',
  'trace',
  'warn',
] as const;
export type ConsoleMethod = (typeof consoleMethods)[number];

export interface Listener {
  print(method: ConsoleMethod, values: readonly unknown[]): void;
}

let listener: Listener | undefined;

/** Passes everything that a program prints during `work` to `next`. */
export function listening<T>(next: Listener | undefined, work: () => T): T {
  const previous = listener;
  listener = next;
  try {
    return work();
  } finally {
    listener = previous;
  }
}

let isInPrint = false;

/** Whether the code that is running appears only to print. That is a guess, so it must still get valid answers. */
export const isPrinting = (): boolean => isInPrint;

export function whilePrinting<T>(code: () => T): T {
  const previous = isInPrint;
  isInPrint = true;
  try {
    return code();
  } finally {
    isInPrint = previous;
  }
}

/** The guess was wrong: the rest of the current print is ordinary code. */
export function endPrint(): void {
  isInPrint = false;
}

const methodOf = (method: ConsoleMethod) =>
  Object.freeze((...values: readonly unknown[]): void => listener?.print(method, values));

/** The `console` of all programs in this process. */
export const programConsole = Object.freeze(Object.fromEntries(consoleMethods.map((it) => [it, methodOf(it)]))) as {
  readonly [M in ConsoleMethod]: ReturnType<typeof methodOf>;
};
