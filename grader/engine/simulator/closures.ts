/** What a program reveals about its functions during a model check. JavaScript itself hides what they capture. */

export interface CapturedVariable {
  readonly name: string;
  /** Throws if the variable's declaration has not run. */
  readonly get: () => unknown;
  /** Present if the program can assign to the variable. */
  readonly set?: (value: unknown) => void;
}

export interface Closure {
  /** Identifies the function's code, in the same way in every evaluation of the program. */
  readonly code: string;
  /** The variables of enclosing functions and blocks that the code uses, including `this`. */
  readonly variables: readonly CapturedVariable[];
}

export interface Closures {
  /** Undefined for a function that was not recorded. */
  of(fn: object): Closure | undefined;
  /** The variables that module-level code has captured, as in `const nextId = makeCounter()`. Each boot has its own. */
  readonly moduleVariables: readonly CapturedVariable[];
}
