/** `lockstep quiz <lab> <submissions>`: writes the sheets and the key, and says how the marks reach the gradebook. */
import type { Manifest } from '../../grading/course/manifest.ts';
import { defaultJobs } from '../../grading/judge/workers/open-judge.ts';
import { shownFrom } from '../../student/hand-in/files.ts';
import { QUESTIONS } from '../../teacher/class/quiz/questions.ts';
import { openQuiz, type QuizOptions, quizDestinationOf, writeQuiz } from '../../teacher/class/quiz/quiz.ts';
import { enrolledIn, unmatchedWords } from '../../teacher/class/results/roll.ts';
import { displayNamesAmong } from '../../teacher/class/results/tables.ts';
import { plural } from '../../views/reports/style.ts';
import type { Context, Course } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { progressBar } from '../progress.ts';
import { listing, paragraph } from '../say.ts';
import { sayHowMarksCount, sayHowToMark } from './counting-marks.ts';
import { mentionEdited } from './edited-files.ts';
import { folderForNewKey, withFolders } from './locking.ts';
import { courseKey } from './official-key.ts';

export interface QuizArguments extends QuizOptions {
  readonly lab: string;
  readonly jobs?: number;
}

export async function quiz(args: QuizArguments, context: Context): Promise<ExitCode> {
  const course = await context.course();
  const lab = await course.lab(args.lab);
  const where = { root: course.root, cwd: context.cwd };
  const folders = () => [...quizDestinationOf(lab, args, where).locked, ...folderForNewKey(course.root, context)];
  return withFolders(folders, context, () => writeAndReport(lab, args, course, context));
}

async function writeAndReport(lab: Manifest, args: QuizArguments, course: Course, context: Context): Promise<ExitCode> {
  const { terminal, cwd, signal } = context;
  const say = (text: string, lead?: string) => terminal.out(paragraph(terminal, text, lead));
  terminal.status('Reading the submissions …');
  const opened = await openQuiz(lab, args, { root: course.root, cwd });
  const { submissions, assignment, folder } = opened;
  const all = submissions.length;
  const onProgress = (done: number) =>
    terminal.status(`${progressBar(done / all, terminal.unicode)} ${done} of ${all}`);
  const key = courseKey(course.root, context, [folder, opened.out]);
  onProgress(0);
  const made = await writeQuiz({
    ...opened,
    key,
    jobs: args.jobs ?? defaultJobs(),
    openJudge: context.openJudge,
    signal,
    onProgress,
  });
  terminal.status(null);
  if (made === undefined) {
    terminal.err(paragraph(terminal, 'Interrupted. Run the same command again to resume.'));
    return exit.interrupted;
  }

  const { sheets, skipped, replaced } = made;
  const displayName = displayNamesAmong(submissions);
  const namesIn = (some: typeof sheets) => some.map(({ student }) => displayName(student)).join('; ');
  const students = plural(enrolledIn(submissions).length, 'student');
  say(`Lab ${assignment.name}: ${plural(sheets.length, 'sheet')} for ${students}.${unmatchedWords(submissions)}`);
  if (skipped.length > 0) say('No sheet:');
  for (const { student, why } of skipped) say(`${displayName(student)}: ${why}`, '  ');
  const short = sheets.filter(({ questions }) => questions.length < QUESTIONS);
  if (short.length > 0) say(`Fewer than ${QUESTIONS} questions, for lack of working code: ${namesIn(short)}.`);
  if (replaced.length > 0)
    say(
      `These sheets have changed, because the program, the lab or the course key has: ${namesIn(replaced)}. ` +
        'If you have printed the old ones, their answers are in the files named earlier-key, and their runs ' +
        'in earlier/.',
    );
  const contents = [
    ['sheets.html', 'all sheets, to print double-sided from a browser; sheets/ has one file per student'],
    ['key.html', 'the answers, for the examiner; runs/ has the run behind each of them'],
    ['marks.csv', 'the marks: enter them here, or at the desk'],
  ] as const;
  terminal.out(`\nIn ${shownFrom(cwd, folder)}:\n${listing(terminal, contents)}\n`);
  sayHowToMark(opened, cwd, terminal);
  sayHowMarksCount(opened, course.root, terminal);
  mentionEdited(folder, context);
  return exit.ok;
}
