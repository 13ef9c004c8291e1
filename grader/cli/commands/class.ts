/** `lockstep class <lab> <submissions>`: grades a class, prints its table, and says where the results are. */
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path';
import type { ClassProgress, GradedClass } from '../../classroom/index.ts';
import { readCourseKey } from '../../course/course-key.ts';
import { UsageError } from '../../course/errors.ts';
import { plural, shortLab, styleOf } from '../../reports/index.ts';
import { shorten } from '../../trace/text.ts';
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
  readonly queue?: string;
}

const platformNames = { moodle: "Moodle's export", canvas: "Canvas's export", gradescope: "Gradescope's export" };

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
  const beside = join(
    dirname(source),
    `${basename(source).replace(/\.(zip|tar|tar\.gz|tgz)$/i, '')}-results`,
    shortLab(lab.id),
  );
  const shownOut = args.out ?? (isAbsolute(args.submissions) ? beside : relative(cwd, beside));
  const out = resolve(cwd, shownOut);
  if (!relative(source, out).startsWith('..') && !isAbsolute(relative(source, out)))
    throw new UsageError(
      `${shownOut} lies among the submissions, and would count as one. Name another folder with --out.`,
    );
  if (args.due !== undefined && platform !== 'gradescope')
    throw new UsageError("Only Gradescope's export says when a submission came. Leave --due out.");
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
      ? classroom.localGraders(() => context.openJudge({ workers: 1 }), args.jobs ?? classroom.defaultJobs())
      : await (await classroom.loadQueue()).queueGraders(args.queue, toldOnce(warn));
  const progress = progressOf(context);
  let unwritten: string | undefined;
  const onUnwritten = ({ why }: { why: string }) => {
    if (unwritten === undefined) warn(`Results cannot be written to ${shownOut}: ${why}. The grading goes on.`);
    unwritten = why;
  };
  const graded = await classroom.runClass({
    ...collected,
    lab,
    key,
    sameSeeds,
    out,
    graders,
    signal,
    onUnwritten,
    onProgress: progress.show,
  });
  terminal.status(null);
  const { done, all, graded: fresh } = progress.last();
  if (graded === undefined) {
    warn(`Interrupted after ${done} of ${all}. Nothing is lost: the same command goes on from here.`);
    return exit.interrupted;
  }

  const style = styleOf(terminal);
  const { results, before, isNew } = graded;
  const changes = () => [
    ...(before === undefined
      ? ['Nothing has changed since the first grading.']
      : isNew
        ? []
        : ['This run has changed no points. The last change was:']),
    ...(before === undefined ? [] : classroom.diffLines(before, classroom.pointsOf(results), style)),
  ];
  const lines = [
    '',
    ...(args.diff ? changes() : classroom.tableLines(lab, results, style)),
    '',
    ...classroom.reviewLines(results, style, ['refused', 'failed']),
    ...classroom.overviewLines(results, style),
  ];
  terminal.out(`${lines.join('\n')}\n`);
  if (strays.length > 0)
    terminal.out(
      paragraph(
        terminal,
        `Left aside, since it is nobody's folder or archive: ${strays.slice(0, 5).join(', ')}${strays.length > 5 ? ` and ${strays.length - 5} more` : ''}.`,
      ),
    );
  const kept = submissions.filter(({ found }) => found.kind === 'found').length - fresh;
  if (kept > 0) terminal.out(paragraph(terminal, `Kept from an earlier run: ${plural(kept, 'result')}.`));
  if (before !== undefined && isNew && !args.diff)
    terminal.out(paragraph(terminal, 'Add --diff to see who has gained and who has lost.'));
  if (unwritten !== undefined) {
    warn(
      `The points above are valid, but ${shownOut} is not complete: ${unwritten}. Mend this and repeat the command; it keeps what it could write.`,
    );
    return exit.usage;
  }
  terminal.out(`\nIn ${shownOut}:\n${listing(terminal, contentsOf(graded, platform))}`);
  return results.some(({ concerns }) => concerns.some(({ kind }) => kind === 'failed')) ? exit.course : exit.ok;
}

function contentsOf({ results, similarity, hasEdited }: GradedClass, platform: string): (readonly [string, string])[] {
  const concerned = results.filter(({ concerns }) => concerns.length > 0).length;
  const alike = `${plural(similarity.pairs.length + similarity.more, 'pair')} of similar programs, ${plural(new Set(similarity.solution.map(({ names }) => names[0])).size, 'program')} like the solution`;
  const ungraded = results.filter(({ score }) => score === undefined).length;
  const without = ungraded === 0 ? '' : `. Without the ${plural(ungraded, 'student')} who got no grade`;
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
      concerned === 0
        ? 'no student needs a look'
        : `${plural(concerned, 'student')} to look at, before you give anything back`,
    ],
    ['similarity.txt', alike],
    ['grades.csv', 'the points, for a spreadsheet; junit.xml has each rule'],
    ['feedback/', 'a folder for each student, to give back'],
    ...(uploads[platform] ?? []),
    ...(hasEdited ? [['edited/', 'files that you had edited, and that newer results have replaced'] as const] : []),
  ];
}

/** Says each trouble when it begins, not as long as it lasts. */
export function toldOnce(tell: (text: string) => void): (why: string | undefined) => void {
  let last: string | undefined;
  return (why) => {
    if (why !== undefined && why !== last) tell(why);
    last = why;
  };
}

/** A log gets a line this often, in ms. */
const LOG_MS = 60_000;

function progressOf({ terminal, now }: Context) {
  let last: ClassProgress = { done: 0, all: 0, graded: 0 };
  let [began, logged] = [now(), now()];
  const show = (progress: ClassProgress) => {
    const { done, all, graded } = progress;
    if (graded === 0) began = now(); // what is kept takes no time, and says nothing about the rest
    last = progress;
    const minutes = Math.round((((now() - began) / graded) * (all - done)) / 60_000);
    const left =
      graded < 2 || done === all
        ? ''
        : minutes === 0
          ? ', less than a minute left'
          : `, about ${plural(minutes, 'minute')} left`;
    const words = `${done} of ${all}${left}`;
    terminal.status(shorten(`${progressBar(done / all, terminal.unicode)} ${words}`, terminal.width - 1, '...'));
    if (terminal.live || now() - logged < LOG_MS) return;
    logged = now();
    terminal.err(`${words}\n`);
  };
  return { show, last: () => last };
}
