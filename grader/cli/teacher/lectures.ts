/** `lockstep lectures`: serves the lecture notes, builds them, checks them, or lists the events of a figure. */
import { once } from 'node:events';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { didYouMean } from '../../engine/base/nearest.ts';
import { describeInFull } from '../../engine/trace/describe.ts';
import { CourseError, UsageError } from '../../grading/course/errors.ts';
import { readCourseKey } from '../../grading/loader/course-key.ts';
import { scan } from '../../teacher/handout/canaries.ts';
import { type Built, type Edition, Publisher } from '../../teacher/site/publisher.ts';
import { serve } from '../../teacher/site/serve.ts';
import { describeProblem } from '../../teacher/site/sources.ts';
import { quoted } from '../../views/reports/commands.ts';
import { plural, shown } from '../../views/reports/style.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { assertSiteFolder, writeSite } from './site-folder.ts';

export interface EditionFlags {
  readonly edition: Edition['readers'];
  /** Default: today. */
  readonly date?: string | undefined;
  readonly labs?: Edition['labs'];
  readonly editor?: Edition['editor'];
}

async function open(context: Context) {
  context.terminal.status('Simulating the figures …');
  const tell = ({ problems, remarks }: Pick<Built, 'problems' | 'remarks'>) => {
    context.terminal.status(null);
    for (const problem of [...remarks, ...problems])
      context.terminal.err(`${shown(describeProblem(problem), context.terminal.unicode)}\n`);
    return problems.length === 0;
  };
  const publisher = new Publisher((await context.course()).root);
  const editionOf = ({ edition, date, labs, editor }: EditionFlags): Edition => ({
    readers: edition,
    day: publisher.dayOf(date),
    labs,
    editor,
  });
  return { tell, publisher, editionOf };
}

export async function serveLectures(
  flags: EditionFlags & { readonly port: number },
  context: Context,
): Promise<ExitCode> {
  const { terminal, signal } = context;
  const { tell, publisher, editionOf } = await open(context);
  editionOf(flags); // a wrong date must fail before the server starts
  let last: Pick<Built, 'problems' | 'remarks'> = { problems: [], remarks: [] };
  const serving = await serve(
    publisher,
    () => editionOf(flags),
    flags.port,
    ({ problems, remarks }) => {
      const now = { problems, remarks };
      if (!isDeepStrictEqual(now, last)) tell(now);
      if (problems.length === 0 && last.problems.length > 0) terminal.out('All problems in the notes are fixed.\n');
      last = now;
    },
  );
  terminal.status(null);
  terminal.out(
    `The ${flags.edition}' edition is at ${serving.address}\nThe page updates when you save. Press Ctrl-C to stop.\n`,
  );
  if (!signal.aborted) await once(signal, 'abort');
  await serving.close();
  return exit.ok;
}

/** If the notes have problems, prints them and returns undefined. */
export async function builtSite(flags: EditionFlags, context: Context): Promise<(Built & Edition) | undefined> {
  const { tell, publisher, editionOf } = await open(context);
  const edition = editionOf(flags);
  const built = await publisher.build(edition);
  if (tell(built)) return { ...built, ...edition };
  context.terminal.err(`Nothing was written: the notes have ${plural(built.problems.length, 'problem')}.\n`);
  return undefined;
}

export async function buildLectures(
  flags: EditionFlags & { readonly out?: string },
  context: Context,
): Promise<ExitCode> {
  const { terminal } = context;
  const { out = flags.edition === 'students' ? '.lockstep/site' : '.lockstep/site-for-instructors' } = flags;
  const folder = resolve(context.cwd, out);
  assertSiteFolder(folder, out, flags.edition);
  const built = await builtSite(flags, context);
  if (built === undefined) return exit.course;
  if (context.signal.aborted) return exit.interrupted;
  if (built.readers === 'students') await refuseLeaks(built, context);
  writeSite(folder, out, built.files);
  const { all, released, answered } = built.chapters;
  const whose = built.readers === 'students' ? `The students' edition as of ${built.day}` : "The instructors' edition";
  terminal.out(
    `${whose} has ${released} of ${plural(all, 'chapter')}, ${answered} with answers.\n` +
      `Open ${quoted(join(out, 'index.html'))}` +
      `${built.readers === 'students' ? ', or copy its folder to any web server' : ', but do not publish it'}. ` +
      'The editor and the challenges need a web server.\n',
  );
  return exit.ok;
}

/** The scan that the student copy gets. Throws a CourseError. */
async function refuseLeaks({ files, code }: Built, { course, env }: Context): Promise<void> {
  const { root } = await course();
  const texts = [...files, ...code].flatMap(([path, it]) => (typeof it === 'string' ? [[path, it] as const] : []));
  const { leaks } = scan(new Map(texts), { solutions: [] }, readCourseKey(root, env), root);
  if (leaks.length > 0)
    throw new CourseError(`The site was not written, because it would leak secret material:\n  ${leaks.join('\n  ')}`);
}

export async function checkLectures(typed: string | undefined, context: Context): Promise<ExitCode> {
  const { tell, publisher, editionOf } = await open(context);
  const chapter = typed === undefined ? undefined : publisher.chapter(typed);
  const built = (edition: Edition['readers']) => publisher.build(editionOf({ edition }), chapter);
  // Only the students' edition reveals links to content that it withholds.
  const isSound = tell(await built('instructors')) && tell({ ...(await built('students')), remarks: [] });
  if (isSound) context.terminal.out(`${chapter ?? 'The notes'}: no problems found.\n`);
  return isSound ? exit.ok : exit.course;
}

export async function listRun(typed: string, name: string, context: Context): Promise<ExitCode> {
  const { terminal } = context;
  const { tell, publisher } = await open(context);
  const chapter = publisher.chapter(typed);
  const { simulated, problem } = await publisher.figuresOf(chapter);
  if (!tell({ problems: problem === undefined ? [] : [problem], remarks: [] })) return exit.course;
  const figure = simulated.get(name);
  if (figure === undefined) {
    const known = `${didYouMean(name, simulated.keys())} Available figures: ${[...simulated.keys()].join(', ') || 'none'}.`;
    throw new UsageError(`lectures/${chapter}/figures.ts exports no figure "${name}".${known}`);
  }
  if (typeof figure === 'string') throw new UsageError(`The figure ${name} cannot be simulated. ${figure}`);
  const { events, marks, shown: drawn } = figure.run;
  terminal.out('Each event is prefixed with the number of its mark, or with * if it is drawn.\n');
  for (const event of events)
    terminal.out(`${marks.indexOf(event.n) + 1 || (drawn?.has(event.n) ? '*' : ' ')} ${describeInFull(event)}\n`);
  for (const text of figure.problems) terminal.err(`The figure does not match its claims: ${text}\n`);
  return figure.problems.length === 0 ? exit.ok : exit.course;
}
