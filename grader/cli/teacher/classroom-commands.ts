/** Defines the commands for running a class. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { Platform } from '../../student/hand-in/hosted.ts';
import { labAndPart } from '../../teacher/course/assignment-name.ts';
import { parseTime, type Time } from '../../teacher/course/time.ts';
import { type Commands, day, labHelp, partLetter, platform, portNumber, positive } from '../flags.ts';
import type { AppealArguments } from './appeal.ts';
import type { ClassArguments } from './class.ts';
import type { DeskArguments } from './desk.ts';
import type { GradebookArguments } from './gradebook.ts';
import type { HandoutArguments } from './handout.ts';
import type { QuizArguments } from './quiz.ts';

type QuizFlags = Omit<QuizArguments, 'lab' | 'submissions'> & { readonly exam?: boolean };

const jobs = () =>
  new Option('--jobs <n>', 'how many submissions to work on in parallel (default: one per core)').argParser(positive);
const part = () =>
  new Option('--part <letter>', 'if course.yaml splits the lab: the assignment that has this part').argParser(
    partLetter,
  );
const roster = () =>
  new Option('--roster <file>', "Moodle's grading worksheet, Canvas's gradebook, or a CSV with id and name");
const adjustments = () =>
  new Option('--adjustments <file>', 'overrides, extensions and comments (default: adjustments.csv in the results)');
const layout = () =>
  new Option('--layout <layout>', 'how to read the names of the uploads, if they are ambiguous').choices([
    'canvas',
    'folders',
  ]);
const allowLower = () => new Option('--allow-lower', 'go ahead even if that lowers or removes recorded grades');

export function classroomCommands({ add, context, end }: Commands): void {
  add('handout', 'create or update the student copy of the course')
    .argument('<folder>', 'a folder, or a file that ends in .zip')
    .option('--up-to <lab>', 'include only the labs up to this one (default: as course.yaml says, or as last time)')
    .option('--solutions <labs...>', 'include the solutions to these labs, or "none" (default: same as last time)')
    .option('--date <day>', 'include the notes, and the labs in course.yaml, as of this day (default: today)', day)
    .action(async (folder: string, flags: Omit<HandoutArguments, 'folder'>) => {
      const { handout } = await import('./handout.ts');
      end(await handout({ ...flags, folder }, context));
    });
  add('class', 'grade the submissions from a class, and write grades and feedback')
    .showHelpAfterError('For example: npx lockstep class 01 ../submissions.zip')
    .argument('<lab>', labHelp)
    .argument(
      '<submissions>',
      'a folder with one subfolder or archive per student, or a Moodle, Canvas or Gradescope export',
    )
    .addOption(part())
    .addOption(roster())
    .option('--add', 'add these uploads to those that were graded before, as for a batch of late work')
    .addOption(allowLower())
    .addOption(layout())
    .addOption(adjustments())
    .option('--out <folder>', 'where to write the results (default: as course.yaml says, or in NAME-results/NN)')
    .option('--diff', 'instead of the table, show who gained or lost points when the results last changed')
    .addOption(new Option('--seeds-per-student').hideHelp()) // `class` says that these two were removed
    .addOption(new Option('--same-seeds').hideHelp())
    .option('--full-feedback', 'include the reports, which reveal seeds, even if someone can still hand in')
    .option('--due <time>', 'flag submissions made after this time, if course.yaml sets no deadline', moment)
    .option('--earlier <folders...>', 'also compare the programs with these folders or exports from earlier terms')
    .option(
      '--released <labs...>',
      'earlier labs whose solutions you gave out without `handout`; similarity ignores them',
    )
    .option(
      '--cpu-limit <seconds>',
      'CPU time for each program; a slower one gets no grade (default: 3 to 12 minutes)',
      positive,
    )
    .addOption(jobs().conflicts('queue'))
    .option('--queue <url>', 'distribute grading to workers through a queue: redis://host:6379')
    .action(async (lab: string, submissions: string, flags: Omit<ClassArguments, 'lab' | 'submissions'>) => {
      const { gradeClass } = await import('./class.ts');
      end(await gradeClass({ ...flags, ...labAndPart(lab), submissions }, context));
    });
  add('quiz', "write questions about each student's own program, or set and mark an exam")
    .showHelpAfterError('For example: npx lockstep quiz 06 ../submissions.zip, or npx lockstep quiz 05 --exam')
    .argument('<lab>', labHelp)
    .argument('[submissions]', 'the folder or export that you passed to `class`; with --exam, the hand-ins to mark')
    .addOption(
      new Option('--exam', 'set an exam in which each student breaks two flawed programs, or mark it').conflicts([
        'adjustments',
        'jobs',
      ]),
    )
    .addOption(part())
    .addOption(roster())
    .addOption(adjustments())
    .addOption(layout())
    .option('--add', 'add these uploads to those that already have sheets, as for a batch of late work')
    .option(
      '--replace',
      'go ahead even if students lose their sheets, or the course key has changed; ' +
        'with --exam, forget the earlier batches of hand-ins',
    )
    .option('--round <n>', 'choose other questions, as for a resit (default: 1)', positive)
    .option('--out <folder>', "where to write the files (default: quiz-NN or exam-NN, next to the lab's results)")
    .addOption(jobs())
    .action(async (lab: string, submissions: string | undefined, { exam, ...flags }: QuizFlags, command: Command) => {
      const args = { ...flags, ...labAndPart(lab) };
      if (exam) return end(await (await import('./exam.ts')).exam({ ...args, handIns: submissions }, context));
      if (submissions === undefined) command.error("error: missing required argument 'submissions'");
      return end(await (await import('./quiz.ts')).quiz({ ...args, submissions }, context));
    });
  add('gradebook', "write the term's table, its exports, and the feedback on quizzes and exams")
    .argument('[folders...]', 'folders with results from `class` (default: the one in course.yaml)')
    .option('--out <file>', 'where to write the table (default: gradebook.csv, with the results)')
    .addOption(allowLower())
    .option('--recover <folder>', 'instead of writing the table, recover the damaged or missing records of a folder')
    .action(async (folders: string[], flags: Omit<GradebookArguments, 'folders'>) => {
      const { gradebook } = await import('./gradebook.ts');
      end(await gradebook({ ...flags, folders }, context));
    });
  add('desk', 'open a page to review grades, hear appeals, adjust, mark exams and return results')
    .argument('[folders...]', 'folders with results (default: the one in course.yaml)')
    .option('--port <n>', 'the port to serve the page on (default: a free one)', portNumber)
    .option('--no-open', 'print the address, but do not open a browser')
    .action(async (folders: string[], flags: Omit<DeskArguments, 'folders'>) => {
      const { desk } = await import('./desk.ts');
      end(await desk({ ...flags, folders }, context));
    });
  add('appeal', 'show the files that counted for a student, grade them again, and explain the grade')
    .showHelpAfterError('For example: npx lockstep appeal ada@example.edu 05')
    .argument('<student>', 'an id or a name')
    .argument('[work]', 'a lab such as 05, or a column such as exam-05 (default: all of them)')
    .option('--results <folders...>', 'folders with results from `class` (default: the one in course.yaml)')
    .action(async (student: string, work: string | undefined, flags: Pick<AppealArguments, 'results'>) => {
      const { appeal } = await import('./appeal.ts');
      end(await appeal({ ...flags, student, work }, context));
    });
  add('worker', 'grade submissions queued by `class --queue`, until Ctrl-C')
    .requiredOption('--queue <url>', 'redis://host:6379')
    .addOption(jobs())
    .action(async (flags: { queue: string; jobs?: number }) => {
      const { worker } = await import('./worker.ts');
      end(await worker(flags, context));
    });
  add('autograder', "build a lab's autograder for Gradescope, PrairieLearn or Classroom 50")
    .argument('<lab>', labHelp)
    .addArgument(platform())
    .option('--out <path>', 'where to write it (default: in .lockstep/)')
    .addOption(part())
    .action(async (lab: string, platform: Platform, flags: { out?: string; part?: string }) => {
      const { autograder } = await import('./autograder.ts');
      end(await autograder({ ...flags, ...labAndPart(lab), platform }, context));
    });
  add('new', 'create your own lab from a small working example')
    .argument('<name>', 'the folder name, such as 20-ring-election')
    .action(async (name: string) => {
      const { newLab } = await import('./new.ts');
      end(await newLab(name, context));
    });
}

function moment(text: string): Time {
  const time = parseTime(text);
  if (time === undefined) throw new InvalidArgumentError('Use the format 2027-03-01T23:59, or 2027-03-01T23:59-08:00.');
  return time;
}
