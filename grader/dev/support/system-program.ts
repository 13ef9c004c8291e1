/** Finds the system programs that tests need. */
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

export const onPath = (...names: string[]): string | undefined =>
  names
    .flatMap((name) => (process.env.PATH ?? '').split(delimiter).map((folder) => join(folder, name)))
    .find(existsSync);

/** For a test that was started directly, without the script that provides what it needs. */
export const notInstalled = (name: string, script: 'test:all' | 'test:slow'): Error =>
  new Error(`This test needs ${name}. \`npm run ${script}\` installs it, or tells you how to.`);
