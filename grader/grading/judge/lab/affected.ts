/** Finds the tests of a lab that a change to some files can affect. All others keep their verdicts. */
import { filesOf, type Test } from '../../course/suite.ts';
import { programFiles } from '../../loader/program-files.ts';
import type { TextFile } from '../../loader/text-file.ts';

/** The file and everything it imports. */
function closure(files: ReadonlyMap<string, string>, from: string): string[] {
  const readFile = (path: string): TextFile => {
    const text = files.get(path);
    return text === undefined ? { kind: 'missing' } : { kind: 'text', text };
  };
  return [...programFiles({ handIn: [from] }, readFile, () => true).keys()];
}

/** `files`: the program with the change. */
export function affectedTests(
  tests: readonly Test[],
  files: ReadonlyMap<string, string>,
  changed: readonly string[],
): readonly Test[] {
  const entries = new Set(tests.flatMap((test) => filesOf(test)));
  const affected = [...entries].filter((entry) => closure(files, entry).some((file) => changed.includes(file)));
  return tests.filter((test) => filesOf(test).some((file) => affected.includes(file)));
}
