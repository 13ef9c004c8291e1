/** `lockstep lectures`: serves the lecture notes, builds them, checks them, or lists the events of a figure. */
import { once } from 'node:events';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { didYouMean } from '../../engine/base/nearest.ts';
import { describeInFull } from '../../engine/trace/describe.ts';
import { CourseError, UsageError } from '../../grading/course/errors.ts';
import { keysToScanFor } from '../../teacher/handout/canaries.ts';
import type { Edition } from '../../teacher/site/edition.ts';
import { canariesIn } from '../../teacher/site/leaks.ts';
import { Publisher } from '../../teacher/site/publisher.ts';
import { serve } from '../../teacher/site/serve.ts';
import type { Built, Progress } from '../../teacher/site/site-build.ts';
import { describeProblem } from '../../teacher/site/sources.ts';
import { quoted } from '../../views/reports/commands.ts';
import { plural, sanitised } from '../../views/reports/style.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { assertSiteFolder, writeSite } from './site-folder.ts';

export interface EditionFlags {
  readonly edition: Edition['readers'];
  /** Default: today. */
  readonly date?: string | undefined;
  readonly labs?: Edition['labs'];
  readonly editor?: Edition['editor'];
  readonly url?: Edition['url'];
}

const describeProgress = ({ done, of }: Progress): string => `Building the site: step ${done + 1} of ${of} …`;

async function openPublisher(context: Context) {
  const tell = ({ problems, remarks }: Pick<Built, 'problems' | 'remarks'>) => {
    context.terminal.status(null);
    for (const problem of [...remarks, ...problems])
      context.terminal.err(`${sanitised(describeProblem(problem), context.terminal.unicode)}\n`);
    return problems.length === 0;
  };
  const publisher = new Publisher((await context.course()).root);
  const editionOf = ({ edition, date, labs, editor, url }: EditionFlags): Edition => ({
    readers: edition,
    day: publisher.dayOf(date),
    labs,
    editor,
    url,
  });
  const build = (edition: Edition, only?: string) =>
    publisher.open(edition, only).whole((progress) => context.terminal.status(describeProgress(progress)));
  return { tell, publisher, editionOf, build };
}

export async function serveLectures(
  flags: EditionFlags & { readonly port: number },
  context: Context,
): Promise<ExitCode> {
  const { terminal, signal } = context;
  const { tell, publisher, editionOf } = await openPublisher(context);
  editionOf(flags); // a wrong date must fail before the server starts
  const isForStudents = flags.edition === 'students';
  let last: Pick<Built, 'problems' | 'remarks'> | undefined;
  const serving = await serve(publisher, {
    edition: () => editionOf(flags),
    port: flags.port,
    courseKeys: isForStudents ? keysToScanFor(publisher.root, context.env) : [],
    onProgress: (progress) => terminal.status(describeProgress(progress)),
    onRemark: (remark) => tell({ problems: [], remarks: [remark] }),
    onBuilt(now) {
      terminal.status(null);
      if (!isDeepStrictEqual(now, last) && tell(now)) {
        if (last === undefined) terminal.out('The whole site is built, with no problems.\n');
        else if (last.problems.length > 0) terminal.out('All problems in the notes are fixed.\n');
      }
      last = now;
    },
  });
  const wait = isForStudents
    ? 'It will load once the whole site has been built and checked for leaks.'
    : 'You can open it now, while the rest of the site is being built.';
  terminal.out(
    `The ${flags.edition}' edition is at ${serving.address}\n${wait}\n` +
      'The page updates when you save. Press Ctrl-C to stop.\n',
  );
  if (!signal.aborted) await once(signal, 'abort');
  await serving.close();
  return exit.ok;
}

/** If the notes have problems, prints them and returns undefined. */
export async function builtSite(flags: EditionFlags, context: Context): Promise<(Built & Edition) | undefined> {
  const { tell, editionOf, build } = await openPublisher(context);
  const edition = editionOf(flags);
  const built = await build(edition);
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
      'The editor needs a web server.\n',
  );
  return exit.ok;
}

/** Throws a CourseError. */
async function refuseLeaks(built: Built, { course, env }: Context): Promise<void> {
  const { root } = await course();
  const leaks = canariesIn(built, keysToScanFor(root, env), root);
  if (leaks.length > 0)
    throw new CourseError(`The site was not written, because it would leak secret material:\n  ${leaks.join('\n  ')}`);
}

export async function checkLectures(typed: string | undefined, context: Context): Promise<ExitCode> {
  const { tell, publisher, editionOf, build } = await openPublisher(context);
  const chapter = typed === undefined ? undefined : publisher.chapter(typed);
  const built = (edition: Edition['readers']) => build(editionOf({ edition }), chapter);
  // Only the students' edition reveals links to content that it withholds.
  const isSound = tell(await built('instructors')) && tell({ ...(await built('students')), remarks: [] });
  if (isSound) context.terminal.out(`${chapter ?? 'The notes'}: no problems found.\n`);
  return isSound ? exit.ok : exit.course;
}

export async function listRun(typed: string, name: string, context: Context): Promise<ExitCode> {
  const { terminal } = context;
  const { tell, publisher } = await openPublisher(context);
  const chapter = publisher.chapter(typed);
  terminal.status('Simulating the figures …');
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
