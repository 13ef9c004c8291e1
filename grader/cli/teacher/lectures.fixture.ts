import { expect } from 'vitest';
import { fakeContext } from '../fakes.fixture.ts';
import { main } from '../main.ts';
import { thisCourse } from '../this-course.ts';

/** Runs a command in the course at `root`, and resolves to its exit code and its output. */
export async function run(root: string, line: string, env = {}) {
  const context = fakeContext({
    env,
    cwd: root,
    course: async () => ({ ...thisCourse(root), root }),
  });
  return [await main(line.split(' '), context), context.terminal.printed];
}

export const says = (words: string) => expect.stringContaining(words);
