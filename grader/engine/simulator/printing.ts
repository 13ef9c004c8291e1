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
  /** It has had enough for now, so the program need not compute what it would print. */
  readonly isFull: boolean;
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

export const isListening = (): boolean => listener !== undefined && !listener.isFull;

let isSkipped = false;

/** Whether the code that is running only prints. A graded run skips it, so it must leave no mark on this run either. */
export const isInSkippedCode = (): boolean => isSkipped;

export function runSkippedCode<T>(code: () => T): T {
  const previous = isSkipped;
  isSkipped = true;
  try {
    return code();
  } finally {
    isSkipped = previous;
  }
}

const methodOf = (method: ConsoleMethod) =>
  Object.freeze((...values: readonly unknown[]): void => listener?.print(method, values));

/** The `console` of all programs in this process. */
export const programConsole = Object.freeze(Object.fromEntries(consoleMethods.map((it) => [it, methodOf(it)]))) as {
  readonly [M in ConsoleMethod]: ReturnType<typeof methodOf>;
};
