/** Defines the teachers' commands. The student copy has neither this file nor anything that only it imports. */
import { type Command, Option } from 'commander';
import { type Commands, labHelp, outputFile, positive } from '../flags.ts';
import type { CheckArguments } from './check.ts';
import { classroomCommands } from './classroom-commands.ts';
import { courseFolderCommands, prepareCourse } from './course-folder-commands.ts';
import { lectureCommands } from './lecture-commands.ts';
import type { StrengthArguments } from './strength.ts';

export function teacherCommands(program: Command, commands: Commands): void {
  program.hook('preAction', (_, command) => prepareCourse(command.name(), commands.context));
  courseFolderCommands(commands);
  classroomCommands(commands);
  lectureCommands(commands);
  authorCommands(commands);
}

function authorCommands({ add, context, end }: Commands): void {
  add('check', 'validate the course: every skeleton, solution, alternative and variant')
    .argument('[lab]', 'only this lab')
    .option('--update', 'rewrite verdicts.txt and the other generated files, but never with a wrong verdict')
    .option('--full', 'also grade the alternatives in full, and measure the storms on more runs (much slower)')
    .addOption(
      new Option('--sample <seed>', 'check only a third of the variants and alternatives, chosen by this string') //
        .conflicts(['update', 'full']),
    )
    .option('--verbose', 'also list everything that passes')
    .option('--jobs <n>', 'how many labs to check in parallel (default: one per core)', positive)
    .action(async (lab: string | undefined, flags: Omit<CheckArguments, 'lab'>) => {
      const { check } = await import('./check.ts');
      end(await check({ ...flags, lab }, context));
    });
  add('strength', 'measure how many known-wrong programs the tests for a lab catch')
    .argument('<lab>', labHelp)
    .option('--seeds <n>', 'seeds per storm for the programs that must pass', positive, 1000)
    .option('--jobs <n>', 'how many programs to grade in parallel (default: one per core)', positive)
    .option('--fresh', 'grade every program again, ignoring cached results')
    .option('--cells', 'only count the runs that reach each cell, and write no page')
    .option('--out <file>', 'write the page to this file and leave the course unchanged', outputFile)
    .action(async (lab: string, flags: Omit<StrengthArguments, 'lab'>) => {
      const { strength } = await import('./strength.ts');
      end(await strength({ ...flags, lab }, context));
    });
  add('demo', "grade a lab's solution, then add a known bug and show its counterexample")
    .argument('<lab>', labHelp)
    .argument('<variant>', "an id from the lab's variants.diff")
    .action(async (lab: string, variant: string) => {
      const { demo } = await import('./demo.ts');
      end(await demo({ lab, variant }, context));
    });
}
