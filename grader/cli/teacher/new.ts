/** `lockstep new <name>`: creates a lab. */

import { shownInKit } from '../../grading/loader/root.ts';
import { newLab as createLab } from '../../teacher/course/new-lab.ts';
import { shortLab } from '../../views/reports/commands.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { listing } from '../say.ts';

/** What each file contains: the first matching pattern wins. */
const contents = [
  [/README\.md$/, 'the lesson'],
  [/spec\.md$/, 'the specification'],
  [/lab\.json$/, 'parts, points and hints'],
  [/messages\.ts$/, 'the message types'],
  [/\.suite\.ts$/, 'rules and tests'],
  [/\.diff$/, 'known-wrong programs'],
  [/^solutions/, 'the solution'],
] as const;

const wordsOf = (path: string): string => contents.find(([pattern]) => pattern.test(path))?.[1] ?? 'the skeleton';

export async function newLab(name: string, { terminal, course, isCourseFolder }: Context): Promise<ExitCode> {
  const paths = createLab(name, (await course()).root);
  terminal.out(`Lab ${shortLab(name)} is a working ring election. Edit these files to make it your own:
${listing(
  terminal,
  paths.map((path) => [path, wordsOf(path)]),
)}
${listing(terminal, [
  ['Read', shownInKit('grader/docs/writing-a-lab.md')],
  ['Try', `npx lockstep grade ${shortLab(name)} --solution`],
  ['Check', `npx lockstep check ${shortLab(name)}`],
])}`);
  if (isCourseFolder) terminal.out('\nTo hand it out, list it under "labs" in course.yaml.\n');
  return exit.ok;
}
