/** Finds the tests of a lab that a change to some files can affect. All others keep their verdicts. */
import { filesOf, type Test } from '../../course/suite.ts';

/**
 * Names of hand-in files that a source imports, as `./x.ts`, `./x.js` or `./x`. A wrong name does no harm: it only adds
 * a test.
 */
const importsIn = (source: string): readonly string[] =>
  [...source.matchAll(/['"](?:\.\/|\.\.\/\.\.\/)([\w-]+)(?:\.[jt]s)?['"]/g)].map(([, stem]) => `${stem}.ts`);

/** The file and everything it imports. */
function closure(files: ReadonlyMap<string, string>, from: string): ReadonlySet<string> {
  const found = new Set<string>([from]);
  // The loop also visits the names that it adds.
  for (const file of found) for (const name of importsIn(files.get(file) ?? '')) found.add(name);
  return found;
}

/** `files`: the program with the change. */
export const affectedTests = (
  tests: readonly Test[],
  files: ReadonlyMap<string, string>,
  changed: readonly string[],
): readonly Test[] =>
  tests.filter((test) => filesOf(test).some((file) => changed.some((one) => closure(files, file).has(one))));
