/** The command lines of a term: those of the teacher, and those that only the students' copy has. */
import { Argument, Option } from 'commander';
import type { Host } from '../classroom/index.ts';
import type { ClassArguments } from './commands/class.ts';
import type { HandoutArguments } from './commands/handout.ts';
import { type Commands, day, moment, positive } from './flags.ts';

const aLab = '01, or a part of its name';
const host = () => new Argument('<platform>').choices(['gradescope', 'prairielearn', 'classroom50'] satisfies Host[]);
const jobs = () =>
  new Option('--jobs <n>', 'how many submissions to grade at the same time (default: one per core)').argParser(
    positive,
  );

export function classroomCommands({ add, context, end }: Commands): void {
  add('handout', "make the students' copy of the course, or bring it up to date")
    .argument('<folder>', 'a folder, or a file that ends in .zip')
    .option('--up-to <lab>', 'only the labs up to this one (default: as last time, or else all)')
    .option('--solutions <labs...>', 'also hand out the solutions of these labs, or "none" (default: as last time)')
    .option('--reference', "the solution's nodes, minified, for the tests that run them beside a student's (default)")
    .option('--no-reference', "leave them out: the student's own nodes take their place, except in your gradings")
    .option('--date <day>', 'the lecture notes as of this day (default: today)', day)
    .action(async (folder: string, flags: Omit<HandoutArguments, 'folder'>) =>
      end(await (await import('./commands/handout.ts')).handout({ ...flags, folder }, context)),
    );
  add('class', 'grade the submissions of a class, and write grades and feedback')
    .showHelpAfterError('For example: npx lockstep class 01 ../submissions.zip')
    .argument('<lab>', aLab)
    .argument(
      '<submissions>',
      'a folder with a folder or an archive for each student, or an export of Moodle, Canvas or Gradescope',
    )
    .option('--out <folder>', 'where the results go (default: beside the submissions, in NAME-results/NN)')
    .option('--diff', 'show who has gained and who has lost since the last different results, instead of the table')
    .option('--same-seeds', 'the same secret seeds for everybody, so that equal programs get equal points')
    .option('--due <time>', "mark what came later than this; only Gradescope's export has the times", moment)
    .addOption(jobs().conflicts('queue'))
    .option('--queue <url>', 'let workers grade: redis://host:6379')
    .action(async (lab: string, submissions: string, flags: Omit<ClassArguments, 'lab' | 'submissions'>) =>
      end(await (await import('./commands/class.ts')).gradeClass({ ...flags, lab, submissions }, context)),
    );
  add('worker', 'grade what `class --queue` puts on a queue, until Ctrl-C')
    .requiredOption('--queue <url>', 'redis://host:6379')
    .addOption(jobs())
    .action(async (flags: { queue: string; jobs?: number }) =>
      end(await (await import('./commands/worker.ts')).worker(flags, context)),
    );
  add('autograder', 'make the autograder of a lab for Gradescope, PrairieLearn or Classroom 50')
    .argument('<lab>', aLab)
    .addArgument(host())
    .option('--out <path>', 'where to (default: in .lockstep/)')
    .action(async (lab: string, platform: Host, { out }: { out?: string }) =>
      end(await (await import('./commands/autograder.ts')).autograder({ lab, platform, out }, context)),
    );
  add('new', 'begin a lab of your own, from a small one that works')
    .argument('<name>', 'its folder: 08-ring-election')
    .action(async (name: string) => end(await (await import('./commands/new.ts')).newLab(name, context)));
}

export function studentCommands({ add, context, end }: Commands): void {
  add('update', 'take a new version of the course, and keep what you have written')
    .argument('[version]', 'the zip archive or the folder that your teacher has handed out')
    .option('--undo', 'take the last update back')
    .action(async (source: string | undefined, { undo }: { undo?: boolean }) =>
      end(await (await import('./commands/update.ts')).update({ source, undo }, context)),
    );
  add('lectures', 'open the lecture notes in your browser').action(async () =>
    end(await (await import('./commands/lectures.ts')).openLectures(context)),
  );
  add('autograde', 'grade one submission on a platform, for its autograder', { hidden: true })
    .argument('<lab>', aLab)
    .addArgument(host())
    .argument('<folder>', "the platform's folder")
    .action(async (lab: string, platform: Host, folder: string) =>
      end(await (await import('./commands/autograder.ts')).autograde({ lab, platform, folder }, context)),
    );
}
