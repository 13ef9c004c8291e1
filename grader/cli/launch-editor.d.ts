/**
 * Types for two internal modules of launch-editor. We use them because its main function does not report when the
 * editor exits.
 */
declare module 'launch-editor/guess.js' {
  function guess(named?: string): [editor: string | null, ...args: string[]];
  export = guess;
}

declare module 'launch-editor/get-args.js' {
  function argumentsFor(editor: string, file: string, line: number, column: number): (string | number)[];
  export = argumentsFor;
}
