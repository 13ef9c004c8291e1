/** The two halves of launch-editor, which has no types for them. Its main function does not say when an editor has ended. */
declare module 'launch-editor/guess.js' {
  function guess(named?: string): [editor: string | null, ...args: string[]];
  export = guess;
}

declare module 'launch-editor/get-args.js' {
  function argumentsFor(editor: string, file: string, line: number, column: number): (string | number)[];
  export = argumentsFor;
}
