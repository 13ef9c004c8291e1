/** `lockstep class <lab> <submissions>`: grades a class, prints its table, and says where the results are. */
import { join } from 'node:path';
import { shorten } from '../../engine/trace/text.ts';
import { UsageError } from '../../grading/course/errors.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import { defaultJobs } from '../../grading/judge/workers/open-judge.ts';
import { readCourseKey } from '../../grading/loader/course-key.ts';
import { isWithin, shownFrom } from '../../student/hand-in/files.ts';
import { runClass } from '../../teacher/class/class.ts';
import type { ClassProgress } from '../../teacher/class/grading/grade-class.ts';
import { localGraders } from '../../teacher/class/grading/graders.ts';
import type { Seeds } from '../../teacher/class/grading/seeds.ts';
import { type ClassOptions, openClass } from '../../teacher/class/open-class.ts';
import { destinationOf, foldersToLock } from '../../teacher/class/open-uploads.ts';
import { claimFolder } from '../../teacher/class/results/folder.ts';
import { enrolledIn, unmatchedWords } from '../../teacher/class/results/roll.ts';
import { diffLines, overviewLines, pointsOf, reviewLines, tableLines } from '../../teacher/class/results/tables.ts';
import { accountWords } from '../../teacher/class/results/uploads.ts';
import { skippedIn } from '../../teacher/class/submissions/batch.ts';
import { formatTime } from '../../teacher/course/time.ts';
import { quoted, shortLab } from '../../views/reports/commands.ts';
import { plural, sanitised, styleOf } from '../../views/reports/style.ts';
import type { Context, Course } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { progressBar } from '../progress.ts';
import { listing, paragraph } from '../say.ts';
import { contentsOf } from './class-contents.ts';
import { mentionEdited } from './edited-files.ts';
import { folderForNewKey, withFolders } from './locking.ts';
import { mentionMissingTests } from './missing-tests.ts';
import { courseKey } from './official-key.ts';

export interface ClassArguments extends ClassOptions {
  readonly lab: string;
  readonly diff?: boolean;
  /** These two are known only in order to say that they were removed. */
  readonly sameSeeds?: boolean;
  readonly seedsPerStudent?: boolean;
  readonly fullFeedback?: boolean;
  readonly jobs?: number;
  /** In seconds. */
  readonly cpuLimit?: number;
  readonly queue?: string;
}

const platformNames = { moodle: 'the Moodle export', canvas: 'the Canvas export', gradescope: 'the Gradescope export' };

export async function gradeClass(args: ClassArguments, context: Context): Promise<ExitCode> {
  if (args.seedsPerStudent || args.sameSeeds)
    throw new UsageError(
      `${args.sameSeeds ? '--same-seeds' : '--seeds-per-student'} no longer exists: a class shares its seeds, so that ` +
        'equal programs get equal points. Run the command without it. Existing results keep their seeds.',
    );
  const course = await context.course();
  const lab = await course.lab(args.lab);
  const where = { root: course.root, cwd: context.cwd };
  const folders = () => [...foldersToLock(destinationOf(lab, args, where)), ...folderForNewKey(course.root, context)];
  return withFolders(folders, context, () => gradeAndReport(lab, args, course, context));
}

async function gradeAndReport(
  lab: Manifest,
  args: ClassArguments,
  course: Course,
  context: Context,
): Promise<ExitCode> {
  const { terminal, cwd, signal } = context;
  const warn = (text: string) => terminal.err(paragraph(terminal, text));
  terminal.status('Reading the submissions …');
  const opened = await openClass(lab, args, { root: course.root, cwd });
  const { platform, submissions, batches, roster, out, assignment } = opened;
  const shownOut = args.out ?? shownFrom(cwd, out);
  const known = readCourseKey(course.root, context.env);
  const { key, seeds } = claimFolder(out, shownOut, assignment, known, () => courseKey(course.root, context));
  const from = batches
    .map((it) =>
      it.platform === 'folders' ? join(it.shown, ...it.wrappers) : `${platformNames[it.platform]} ${it.shown}`,
    )
    .join(' and ');
  const enrolled = roster ? `, and ${roster.members.length} in ${roster.shown}` : '';
  const uploaded = enrolledIn(submissions).filter(({ found }) => found.kind !== 'missing').length;
  const parts = assignment.parts
    ? ` (${assignment.parts.length === 1 ? 'part' : 'parts'} ${assignment.parts.join(', ')})`
    : '';
  const unmatched = unmatchedWords(submissions);
  warn(`Lab ${shortLab(lab.id)}${parts}: ${plural(uploaded, 'student')} in ${from}${enrolled}.${unmatched}`);
  if (
    (opened.terms.due ?? opened.terms.late) !== undefined &&
    !submissions.some((it) => it.submitted) &&
    platform !== 'canvas'
  )
    warn('There are no submission times, so late work cannot be detected. Use a roster that includes them.');

  const graders =
    args.queue === undefined
      ? localGraders(context.openJudge, args.jobs ?? defaultJobs())
      : await (await import('../../teacher/class/grading/queue.ts')).queueGraders(args.queue, reportOnce(warn));
  const progress = progressOf(context);
  let unwritten: string | undefined;
  const onUnwritten = ({ why }: { why: string }) => {
    if (unwritten === undefined) warn(`Results cannot be written to ${shownOut}: ${why}. Grading continues.`);
    unwritten = why;
  };
  const graded = await runClass({
    ...opened,
    key,
    seeds,
    now: new Date(),
    fullFeedback: args.fullFeedback,
    graders,
    cpuLimit: args.cpuLimit,
    signal,
    onUnwritten,
    allowLower: args.allowLower,
    onProgress: progress.show,
    onFeedback: (done) => terminal.status(`Writing feedback: ${done} of ${submissions.length} …`),
  });
  terminal.status(null);
  const { done, all, reused } = progress.last();
  if (graded === undefined) {
    warn(`Interrupted after ${done} of ${all}. Nothing is lost: run the same command again to resume.`);
    return exit.interrupted;
  }

  const style = styleOf(terminal);
  const { results, before, isNew } = graded;
  const changes = () => {
    if (before === undefined) return ['Nothing has changed since the class was first graded.'];
    const diff = diffLines(opened.counted, before, pointsOf(results), style);
    return isNew ? diff : ['This run did not change any points. The last change was:', ...diff];
  };
  const lines = [
    '',
    ...(args.diff ? changes() : tableLines(opened.counted, results, style)),
    '',
    ...reviewLines(results, style, [
      'guessed',
      'closest',
      'stranger',
      'refused',
      'versions',
      'failed',
      'slow',
      'byHand',
    ]),
    ...overviewLines(results, style),
  ];
  terminal.out(`${lines.join('\n')}\n`);
  const strays = skippedIn(opened.strays);
  terminal.out(paragraph(terminal, `Found ${accountWords(graded.accounts)}.`));
  if (strays.length > 0)
    terminal.out(
      paragraph(
        terminal,
        `Skipped (not a student's folder or archive): ` +
          `${strays.slice(0, 5).join(', ')}${strays.length > 5 ? ` and ${strays.length - 5} more` : ''}.`,
      ),
    );
  if (reused > 0) terminal.out(paragraph(terminal, `Reused from an earlier run: ${plural(reused, 'result')}.`));
  if (before !== undefined && isNew && !args.diff)
    terminal.out(paragraph(terminal, 'Add --diff to see who gained or lost points.'));
  if (unwritten !== undefined) {
    warn(
      `The points above are valid, but ${shownOut} is incomplete: ${unwritten}. ` +
        'Fix this and run the command again; the results already written will be reused.',
    );
    return exit.usage;
  }
  terminal.out(`\nIn ${shownOut}:\n${listing(terminal, contentsOf(graded, opened))}`);
  const isInCourse = opened.course !== undefined && isWithin(opened.course.results, out);
  const adjustments = shownFrom(cwd, opened.adjustmentsFile);
  const advice = `To review the grades and adjust them, edit ${adjustments} and run this again, or open the desk:`;
  terminal.out(`\n${paragraph(terminal, advice)}  npx lockstep desk${isInCourse ? '' : ` ${quoted(shownOut)}`}\n`);
  const appeal = `npx lockstep appeal ID ${assignment.name}${isInCourse ? '' : ` --results ${quoted(shownOut)}`}`;
  terminal.out(`\n${paragraph(terminal, seedWords(seeds))}  ${appeal}\n`);
  if (graded.withheldUntil !== undefined)
    terminal.out(`\n${paragraph(terminal, withheldWords(enrolledIn(submissions).length, graded.withheldUntil))}`);
  mentionEdited(out, context);
  mentionMissingTests(lab.id, course.root, context);
  return results.some(({ concerns }) => concerns.some(({ kind }) => kind === 'failed')) ? exit.course : exit.ok;
}

const seedWords = ({ sameSeeds }: Seeds): string =>
  sameSeeds
    ? 'Everyone was graded with the same secret seeds. To reproduce a result:'
    : 'In this folder of results, each student has their own seeds, so equal programs may get different points. ' +
      'To reproduce a result:';

const withheldWords = (students: number, until: number): string =>
  `The feedback for ${plural(students, 'student')} has no report yet, and class.html has none of their runs. ` +
  'Those would reveal seeds, and with late days and extensions, work can be handed in until ' +
  `${formatTime(until)}. Run this again after that; nothing is tested twice. ` +
  'If nobody will hand in any more, add --full-feedback.';

/** Reports each problem once when it starts, not repeatedly while it lasts. */
export function reportOnce(tell: (text: string) => void): (why: string | undefined) => void {
  let last: string | undefined;
  return (why) => {
    if (why !== undefined && why !== last) tell(why);
    last = why;
  };
}

/** The interval between progress lines when the output is not a terminal, in ms. */
const LOG_MS = 60_000;

function progressOf({ terminal, now }: Context) {
  let last: ClassProgress = { done: 0, all: 0, graded: 0, reused: 0, waitingFor: [] };
  let began = now();
  let logged = now();
  const show = (progress: ClassProgress) => {
    const { done, all, graded, waitingFor } = progress;
    // Cached results take no time, so they would skew the estimate.
    if (graded === 0 && waitingFor.length === 0) began = now();
    last = progress;
    const minutes = Math.round((((now() - began) / graded) * (all - done)) / 60_000);
    const estimate = minutes === 0 ? 'less than a minute' : `about ${plural(minutes, 'minute')}`;
    const left = graded < 2 || done === all ? '' : `, ${estimate} left`;
    const more = waitingFor.length > 2 ? ` and ${waitingFor.length - 2} more` : '';
    const names = waitingFor.length === 0 ? '' : `; waiting for ${waitingFor.slice(0, 2).join(', ')}${more}`;
    const words = `${done} of ${all}${left}${sanitised(names, terminal.unicode)}`;
    terminal.status(shorten(`${progressBar(done / all, terminal.unicode)} ${words}`, terminal.width - 1, '...'));
    if (terminal.live || now() - logged < LOG_MS) return;
    logged = now();
    terminal.err(`${words}\n`);
  };
  return { show, last: () => last };
}
