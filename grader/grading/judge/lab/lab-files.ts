/** What the judge must know about a lab's tests before any of them runs. */
import { type Suite, testsAndChecks } from '../../course/suite.ts';

/** A class or function of the program that a test uses. */
export interface Entry {
  readonly file: string;
  readonly export: string;
}

/** Every class and function that some test uses. */
export function entriesIn(suite: Suite): Entry[] {
  const entries = new Map<string, Entry>();
  for (const test of testsAndChecks(suite)) {
    const wanted = test.kind === 'property-test' ? [test.call] : Object.values(test.protocol.roles);
    for (const { file, export: name } of wanted) entries.set(`${file} ${name}`, { file, export: name });
  }
  return [...entries.values()];
}
