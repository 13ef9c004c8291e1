/** `lockstep lectures`: serves the lecture notes, builds them, checks them, or lists the events of a figure. */
import { once } from 'node:events';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Built, Edition } from '../../../lectures/site/index.ts';
import { UsageError } from '../../course/errors.ts';
import { didYouMean } from '../../course/nearest.ts';
import { plural, quoted, shown } from '../../reports/index.ts';
import { describeInFull } from '../../trace/describe.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { assertSiteFolder, writeSite } from '../site-folder.ts';

export interface EditionFlags {
  readonly edition: Edition['readers'];
  /** Default: today, on this machine's calendar. */
  readonly date?: string | undefined;
  readonly labs?: Edition['labs'];
}

function editionOf({ edition, date, labs }: EditionFlags): Edition {
  const now = new Date();
  const today = new Date(now.getTime() - now.getTimezoneOffset() * 60_000).toJSON().slice(0, 10);
  return { readers: edition, day: date ?? today, labs };
}

async function open(context: Context) {
  context.terminal.status('Playing the figures …');
  const site = await context.lectures();
  const tell = ({ faults, remarks }: Pick<Built, 'faults' | 'remarks'>) => {
    context.terminal.status(null);
    for (const fault of [...remarks, ...faults])
      context.terminal.err(`${shown(site.describeFault(fault), context.terminal.unicode)}\n`);
    return faults.length === 0;
  };
  return { site, tell, publisher: new site.Publisher((await context.course()).root) };
}

export async function serveLectures(
  flags: EditionFlags & { readonly port: number },
  context: Context,
): Promise<ExitCode> {
  const { terminal, signal } = context;
  const { site, tell, publisher } = await open(context);
  let last: Pick<Built, 'faults' | 'remarks'> = { faults: [], remarks: [] };
  const serving = await site.serve(
    publisher,
    () => editionOf(flags),
    flags.port,
    ({ faults, remarks }) => {
      const now = { faults, remarks };
      if (!isDeepStrictEqual(now, last)) tell(now);
      if (faults.length === 0 && last.faults.length > 0) terminal.out('The notes are sound again.\n');
      last = now;
    },
  );
  terminal.status(null);
  terminal.out(
    `The ${flags.edition}' edition is at ${serving.address}\nSave a note, and the page changes. Ctrl-C ends this.\n`,
  );
  if (!signal.aborted) await once(signal, 'abort');
  await serving.close();
  return exit.ok;
}

/** Undefined if the notes have faults, which it has told. */
export async function builtSite(flags: EditionFlags, context: Context): Promise<Built | undefined> {
  const { tell, publisher } = await open(context);
  const built = await publisher.build(editionOf(flags));
  if (tell(built)) return built;
  context.terminal.err(`Nothing was written: the notes have ${plural(built.faults.length, 'fault')}.\n`);
  return undefined;
}

/** In the students' copy, which holds the built site. */
export async function openLectures({ terminal, course, openInBrowser }: Context): Promise<ExitCode> {
  terminal.out('The notes begin at lectures/index.html. If no browser shows them, open that file.\n');
  await openInBrowser(join((await course()).root, 'lectures/index.html'));
  return exit.ok;
}

export async function buildLectures(
  flags: EditionFlags & { readonly out?: string },
  context: Context,
): Promise<ExitCode> {
  const { terminal } = context;
  const { out = flags.edition === 'students' ? '.lockstep/site' : '.lockstep/site-for-instructors' } = flags;
  const folder = resolve(context.cwd, out);
  assertSiteFolder(folder, out);
  const edition = editionOf(flags);
  const built = await builtSite({ ...flags, date: edition.day }, context);
  if (built === undefined) return exit.course;
  if (context.signal.aborted) return exit.interrupted;
  writeSite(folder, out, built.files);
  const { all, released, answered } = built.chapters;
  const whose = edition.readers === 'students' ? `The students' edition of ${edition.day}` : "The instructors' edition";
  terminal.out(
    `${whose} has ${released} of ${plural(all, 'chapter')}, ${answered} with answers.\nOpen ${quoted(join(out, 'index.html'))}${edition.readers === 'students' ? ', or copy its folder to any web server' : ', but do not publish it'}.\n`,
  );
  return exit.ok;
}

export async function checkLectures(typed: string | undefined, context: Context): Promise<ExitCode> {
  const { tell, publisher } = await open(context);
  const chapter = typed === undefined ? undefined : publisher.chapter(typed);
  const built = (edition: Edition['readers']) => publisher.build(editionOf({ edition }), chapter);
  // Only the students' edition shows that a link leads into something that it withholds.
  const isSound = tell(await built('instructors')) && tell({ ...(await built('students')), remarks: [] });
  if (isSound) context.terminal.out(`${chapter ?? 'The notes'}: no faults.\n`);
  return isSound ? exit.ok : exit.course;
}

export async function listRun(typed: string, name: string, context: Context): Promise<ExitCode> {
  const { terminal } = context;
  const { tell, publisher } = await open(context);
  const chapter = publisher.chapter(typed);
  const { played, fault } = await publisher.figuresOf(chapter);
  if (!tell({ faults: fault === undefined ? [] : [fault], remarks: [] })) return exit.course;
  const figure = played.get(name);
  if (figure === undefined) {
    const known = `${didYouMean(name, played.keys())} Its figures: ${[...played.keys()].join(', ') || 'none'}.`;
    throw new UsageError(`lectures/${chapter}/figures.ts exports no figure "${name}".${known}`);
  }
  if (typeof figure === 'string') throw new UsageError(`The figure ${name} cannot be played. ${figure}`);
  const { events, marks, shown: drawn } = figure.run;
  terminal.out('In front of each event: the number of its mark, or * if it is drawn.\n');
  for (const event of events)
    terminal.out(`${marks.indexOf(event.n) + 1 || (drawn?.has(event.n) ? '*' : ' ')} ${describeInFull(event)}\n`);
  for (const text of figure.faults) terminal.err(`The figure claims something else: ${text}\n`);
  return figure.faults.length === 0 ? exit.ok : exit.course;
}
