/** For tests of course folders: the course that `grader/docs/course-folder.md` describes. */
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { KIT_PACKAGE, kitRoot } from '../../grading/loader/root.ts';
import { started } from './commands.ts';
import { examplesIn } from './examples.ts';

/** What `npm install` does with a dependency on a folder. */
export function linkKit(root: string): void {
  mkdirSync(join(root, 'node_modules'));
  symlinkSync(kitRoot, join(root, KIT_PACKAGE), 'junction');
}

/** Runs the kit's command in `cwd`. Returns a line such as "exit 0", followed by what it printed. */
export async function lockstepIn(cwd: string, command: string): Promise<string> {
  const running = started(kitRoot, command.split(' '), [], cwd);
  return `exit ${await running.ended}\n${running.printed()}`;
}

/** Adds the ABD register as the teacher's own lab 20, and the guide's course file, which changes lab 00's points. */
export function followGuide(root: string): void {
  for (const top of ['labs', 'solutions'])
    cpSync(join(kitRoot, 'grader/teacher/course/example', top, 'abd'), join(root, top, '20-abd'), { recursive: true });
  writeFileSync(join(root, 'course.yaml'), examplesIn('grader/docs/course-folder.md', 'yaml').join(''));
}
