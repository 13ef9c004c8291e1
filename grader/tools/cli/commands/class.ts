/** `lockstep class <lab> <submissions>`: grades a class, prints its table, and says where the results are. */
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { shorten } from '#engine';
import { readCourseKey, UsageError } from '#grading';
import { plural, shortLab, shown, styleOf } from '#views';
import type { ClassProgress, GradedClass } from '../../classroom/index.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { courseKey } from '../official-key.ts';
import { progressBar } from '../progress.ts';
import { listing, paragraph } from '../say.ts';

export interface ClassArguments {
  readonly lab: string;
  readonly submissions: string;
  readonly out?: string;
  readonly diff?: boolean;
  readonly sameSeeds?: boolean;
  /** In ms since 1970. */
  readonly due?: number;
  readonly jobs?: number;
  /** In seconds. */
  readonly cpuLimit?: number;
  readonly queue?: string;
}

const platformNames = { moodle: 'the Moodle export', canvas: 'the Canvas export', gradescope: 'the Gradescope export' };

export async function gradeClass(args: ClassArguments, context: Context): Promise<ExitCode> {
  const { terminal, cwd, signal } = context;
  const warn = (text: string) => terminal.err(paragraph(terminal, text));
  const course = await context.course();
  const lab = await course.lab(args.lab);
  terminal.status('Reading the submissions …');
  const classroom = await context.classroom();
  const source = resolve(cwd, args.submissions);
  const collected = await classroom.collect(source, args.submissions, { lab, due: args.due });
  const { platform, submissions, strays } = collected;
  const { sameSeeds = false } = args;
  const defaultOut = join(
    dirname(source),
    `${basename(source).replace(/\.(zip|tar|tar\.gz|tgz)$/i, '')}-results`,
    shortLab(lab.id),
  );
  const shownOut = args.out ?? (isAbsolute(args.submissions) ? defaultOut : relative(cwd, defaultOut));
  const out = resolve(cwd, shownOut);
  if (!relative(source, out).startsWith('..') && !isAbsolute(relative(source, out)))
    throw new UsageError(
      `${shownOut} is inside the submissions folder and would be treated as a submission. ` +
        'Use --out to choose another folder.',
    );
  if (args.due !== undefined && platform !== 'gradescope')
    throw new UsageError('Only Gradescope exports include submission times. Remove --due.');
  const key = classroom.claimFolder(
    out,
    shownOut,
    { lab: lab.id, sameSeeds },
    readCourseKey(course.root, context.env),
    () => courseKey(course.root, context),
  );
  const from = platform === 'folders' ? args.submissions : platformNames[platform];
  warn(`Lab ${shortLab(lab.id)}: ${plural(submissions.length, 'student')} in ${from}.`);

  const graders =
    args.queue === undefined
      ? classroom.localGraders(context.openJudge, args.jobs ?? classroom.defaultJobs())
      : await (await classroom.loadQueue()).queueGraders(args.queue, reportOnce(warn));
  const progress = progressOf(context);
  let unwritten: string | undefined;
  const onUnwritten = ({ why }: { why: string }) => {
    if (unwritten === undefined) warn(`Results cannot be written to ${shownOut}: ${why}. Grading continues.`);
    unwritten = why;
  };
  const graded = await classroom.runClass({
    ...collected,
    lab,
    key,
    sameSeeds,
    out,
    graders,
    cpuLimit: args.cpuLimit,
    signal,
    onUnwritten,
    onProgress: progress.show,
  });
  terminal.status(null);
  const { done, all, graded: fresh } = progress.last();
  if (graded === undefined) {
    warn(`Interrupted after ${done} of ${all}. Nothing is lost: run the same command again to resume.`);
    return exit.interrupted;
  }

  const style = styleOf(terminal);
  const { results, before, isNew } = graded;
  const changes = () => [
    ...(before === undefined
      ? ['Nothing has changed since the class was first graded.']
      : isNew
        ? []
        : ['This run did not change any points. The last change was:']),
    ...(before === undefined ? [] : classroom.diffLines(before, classroom.pointsOf(results), style)),
  ];
  const lines = [
    '',
    ...(args.diff ? changes() : classroom.tableLines(lab, results, style)),
    '',
    ...classroom.reviewLines(results, style, ['refused', 'failed', 'slow']),
    ...classroom.overviewLines(results, style),
  ];
  terminal.out(`${lines.join('\n')}\n`);
  if (strays.length > 0)
    terminal.out(
      paragraph(
        terminal,
        `Skipped (not a student's folder or archive): ` +
          `${strays.slice(0, 5).join(', ')}${strays.length > 5 ? ` and ${strays.length - 5} more` : ''}.`,
      ),
    );
  const cached = submissions.filter(({ found }) => found.kind === 'found').length - fresh;
  if (cached > 0) terminal.out(paragraph(terminal, `Reused from an earlier run: ${plural(cached, 'result')}.`));
  if (before !== undefined && isNew && !args.diff)
    terminal.out(paragraph(terminal, 'Add --diff to see who gained or lost points.'));
  if (unwritten !== undefined) {
    warn(
      `The points above are valid, but ${shownOut} is incomplete: ${unwritten}. ` +
        'Fix this and run the command again; the results already written will be reused.',
    );
    return exit.usage;
  }
  terminal.out(`\nIn ${shownOut}:\n${listing(terminal, contentsOf(graded, platform))}`);
  return results.some(({ concerns }) => concerns.some(({ kind }) => kind === 'failed')) ? exit.course : exit.ok;
}

function contentsOf({ results, similarity, hasEdited }: GradedClass, platform: string): (readonly [string, string])[] {
  const concerned = results.filter(({ concerns }) => concerns.length > 0).length;
  const alike =
    `${plural(similarity.pairs.length + similarity.more, 'pair')} of similar programs, ` +
    `${plural(new Set(similarity.solution.map(({ names }) => names[0])).size, 'program')} similar to the solution`;
  const ungraded = results.filter(({ score }) => score === undefined).length;
  const without = ungraded === 0 ? '' : `. Omits the ${plural(ungraded, 'student')} without a grade`;
  const uploads: Record<string, (readonly [string, string])[]> = {
    moodle: [
      [
        'moodle.csv',
        `for "Upload grading worksheet"; tick "Allow updating records". Not for group assignments${without}`,
      ],
      ['moodle-feedback.zip', 'for "Upload multiple feedback files in a zip"'],
    ],
    canvas: [
      ['canvas.csv', `for Grades, "Import"${without}`],
      ['canvas-feedback.zip', 'for "Re-upload submissions"'],
    ],
  };
  return [
    [
      'review.txt',
      concerned === 0 ? 'nothing to review' : `${plural(concerned, 'student')} to review before you release grades`,
    ],
    ['similarity.txt', alike],
    ['grades.csv', 'the points, for a spreadsheet; junit.xml has each rule'],
    ['feedback/', 'a folder for each student, ready to return'],
    ...(uploads[platform] ?? []),
    ...(hasEdited ? [['edited/', 'files you edited that were replaced by newer results'] as const] : []),
  ];
}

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
  let last: ClassProgress = { done: 0, all: 0, graded: 0, waitingFor: [] };
  let [began, logged] = [now(), now()];
  const show = (progress: ClassProgress) => {
    const { done, all, graded, waitingFor } = progress;
    // Cached results take no time, so they would skew the estimate.
    if (graded === 0 && waitingFor.length === 0) began = now();
    last = progress;
    const minutes = Math.round((((now() - began) / graded) * (all - done)) / 60_000);
    const left =
      graded < 2 || done === all
        ? ''
        : minutes === 0
          ? ', less than a minute left'
          : `, about ${plural(minutes, 'minute')} left`;
    const more = waitingFor.length > 2 ? ` and ${waitingFor.length - 2} more` : '';
    const names = waitingFor.length === 0 ? '' : `; waiting for ${waitingFor.slice(0, 2).join(', ')}${more}`;
    const words = `${done} of ${all}${left}${shown(names, terminal.unicode)}`;
    terminal.status(shorten(`${progressBar(done / all, terminal.unicode)} ${words}`, terminal.width - 1, '...'));
    if (terminal.live || now() - logged < LOG_MS) return;
    logged = now();
    terminal.err(`${words}\n`);
  };
  return { show, last: () => last };
}
