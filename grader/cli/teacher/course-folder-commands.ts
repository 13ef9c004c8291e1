/** Defines `init` and `adopt`, and prepares a course folder for every other command. */

import { relative, resolve } from 'node:path';
import { UsageError } from '../../grading/course/errors.ts';
import { foldersAround } from '../../grading/loader/root.ts';
import { isStudentCopy } from '../../grading/loader/student-copy.ts';
import { quoted } from '../../views/reports/commands.ts';
import type { Context } from '../context.ts';
import type { Commands } from '../flags.ts';
import { listing, paragraph } from '../say.ts';

export function courseFolderCommands({ add, context }: Commands): void {
  const { terminal, cwd } = context;
  add('init', 'create a folder for your own course, which depends on Lockstep')
    .argument('<folder>', 'a new folder, or one that has no course yet')
    .option('--from <source>', "Lockstep's folder, tarball or Git address (default: where this copy came from)")
    .action(async (folder: string, { from }: { from?: string }) => {
      const dependency = (await import('../../teacher/course/init.ts')).initCourse({ folder, cwd, from });
      const steps: [label: string, command: string][] = [
        ['Install', 'npm install'],
        ['Choose labs', 'edit course.yaml'],
        ['Hand out', 'npx lockstep handout ../students'],
      ];
      const isElsewhere = relative(cwd, resolve(cwd, folder)) !== '';
      if (isElsewhere) steps.unshift(['Go there', `cd ${quoted(folder)}`]);
      terminal.out(`Created a course that gets Lockstep from ${dependency}\n\n${listing(terminal, steps)}`);
    });
  add('adopt', "make one of Lockstep's labs part of your course folder, to edit it")
    .argument('<lab>', 'a number such as 01, or a folder such as lectures/01-lamport-clock or labs/shared')
    .action(async (lab: string) => {
      const { root } = await context.course();
      const folders = (await import('../../teacher/course/install.ts')).adopt(lab, root);
      const text =
        `Adopted ${folders.join(', ')}. Commit these files; new versions of Lockstep no longer change them. ` +
        'If course.yaml has "points" for an adopted lab, check that its lab.json has them too, and remove them.';
      terminal.out(paragraph(terminal, text));
    });
}

/** In a course folder, installs what course.yaml lists. Throws a UsageError. */
export async function prepareCourse(command: string, context: Context): Promise<void> {
  if (!context.isCourseFolder || command === 'init') return;
  const { terminal, cwd } = context;
  const { root } = await context.course();
  // npx has found the course's command, because the copy's own is not installed yet.
  const copy = foldersAround(cwd).find((folder) => folder.startsWith(root) && isStudentCopy(folder));
  if (copy !== undefined)
    throw new UsageError(`${copy} is a student copy. Run \`npm ci\` there, then run the same command again.`);
  const { installCourse } = await import('../../teacher/course/install.ts');
  await installCourse(root, {
    refreshSpec: async (lab, spec) =>
      (await (await import('../../teacher/check/specification.ts')).refreshedSpec(lab, spec)).text,
    onNotice: (text) => terminal.err(paragraph(terminal, text)),
    isAdopting: command === 'adopt',
  });
}
