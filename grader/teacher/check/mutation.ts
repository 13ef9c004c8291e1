/** What a quiz needs to know about a mutant. It is apart from `mutants.ts`, because a worker cannot load Stryker. */

/** A change to one line of a program. */
export interface Mutation {
  readonly file: string;
  /** From 1. */
  readonly line: number;
  /** The new line. A statement that is removed becomes `{}`. */
  readonly text: string;
}

/** As the compiler counts them. */
export const linesOf = (text = ''): string[] => text.split(/\r\n|[\n\r\u2028\u2029]/);
