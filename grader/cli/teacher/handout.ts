/** `lockstep handout <folder>`: makes the student copy, and reports what it left out and what it tested. */

import { resolve } from 'node:path';
import { UsageError } from '../../grading/course/errors.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { courseRoot, shownInKit } from '../../grading/loader/root.ts';
import type { Selection } from '../../grading/loader/student-copy.ts';
import { type Released, releasedBy } from '../../teacher/class/gradebook/released.ts';
import { noteReleases } from '../../teacher/class/similarity/released.ts';
import { type CourseFile, loadCourseFile, partsIn } from '../../teacher/course/course-file.ts';
import { scheduleOf } from '../../teacher/course/schedule.ts';
import { today } from '../../teacher/course/time.ts';
import { keysToScanFor } from '../../teacher/handout/canaries.ts';
import { courseFiles } from '../../teacher/handout/contents.ts';
import { attemptsAt } from '../../teacher/handout/destination.ts';
import { earlierCopy, makeStudentCopy } from '../../teacher/handout/make.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { count, plural } from '../../views/reports/style.ts';
import type { Context, Course } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { listing, paragraph } from '../say.ts';
import { builtSite } from './lectures.ts';
import { overviewOf } from './overview.ts';

export interface HandoutArguments {
  readonly folder: string;
  readonly upTo?: string;
  readonly solutions?: readonly string[];
  readonly date?: string;
}

export async function handout(args: HandoutArguments, context: Context): Promise<ExitCode> {
  const { terminal, signal, env } = context;
  const say = (text: string) => terminal.out(paragraph(terminal, text));
  const course = await context.course();
  const path = resolve(context.cwd, args.folder);
  const shown = args.folder;
  const earlier = await earlierCopy(path, shown);
  const plan = loadCourseFile(course.root);
  const day = args.date ?? today(plan?.timeZone);
  const planned = plan && { ...plan, ...partsIn(plan), day, released: releasedBy(day, plan) };
  const labs = await labsOf(course, planned);
  const foreign = earlier?.record.labs.find((id) => !labs.includes(id) && earlier.files.has(`labs/${id}/lab.json`));
  if (foreign !== undefined)
    throw new UsageError(
      `${shown} contains lab ${foreign}, which is not in this course, so nothing was written. ` +
        'If that copy is for another class, choose another name for this one. ' +
        `If you have dropped the lab, delete labs/${foreign} from ${shown} and run this command again.`,
    );
  const chosen = await selectionOf(args, course, earlier?.record ?? attemptsAt(path)?.selection, planned);
  const selection = { ...chosen, overview: overviewOf(course.root, plan) };
  // This comes first, so that a teacher does not wait for the whole site to learn of a mistake in a lab.
  const contents = await courseFiles(selection, courseRoot);
  const site = await builtSite({ edition: 'students', date: args.date, labs: selection.labs }, context);
  if (site === undefined) return exit.course;
  const onStep = (words: string) => terminal.status(`Testing the copy: ${words} …`);
  const keys = keysToScanFor(course.root, env);
  const made = await makeStudentCopy({
    path,
    shown,
    earlier,
    selection,
    contents,
    site: site.files,
    schedule: plan && scheduleOf(plan),
    keys,
    signal,
    onStep,
  });
  terminal.status(null);
  const noted = noteReleases(course.root, selection.solutions, day);
  if (noted.kind === 'refused')
    say(`The released solutions could not be recorded (${noted.why}), so pass them to \`class\` with --released.`);

  const numbers = (labs: readonly string[]) => `${labs.length === 1 ? 'lab' : 'labs'} ${labs.map(shortLab).join(', ')}`;
  const { released, all, answered } = site.chapters;
  const solutions =
    selection.solutions.length === 0 ? 'no solution' : `the solution to ${numbers(selection.solutions)}`;
  const when = released === all ? `; ${shownInKit('lectures/README.md')} explains how to withhold chapters` : '';
  say(
    `${shown} contains ${numbers(selection.labs)}, ${solutions}, and ${released} of ${plural(all, 'chapter')} of ` +
      `the notes (${answered} with answers${when}).`,
  );
  for (const id of selection.solutions) {
    const earlier = loadManifest(id).continues?.lab;
    if (earlier !== undefined && !selection.solutions.includes(earlier))
      say(`The solution to lab ${shortLab(id)} also gives away that of lab ${shortLab(earlier)}.`);
  }
  for (const [lab, until] of planned?.released.withheld ?? [])
    if (!selection.solutions.includes(lab))
      say(
        `The solution to lab ${shortLab(lab)} is withheld, because an extension lets someone hand in until ${until}. ` +
          `To release it anyway, add --solutions ${[...selection.solutions, lab].map(shortLab).join(' ')}.`,
      );
  const left = [...made.leftOut].map(([words, paths]) => [count(paths.length).padStart(5), words] as const);
  terminal.out(`\nLeft out: the Git history, and these files.\n${listing(terminal, left)}\n`);
  say(
    `Scanned: none of ${count(made.canaries)} passages from solutions and hidden tests appears in its ` +
      `${count(made.files)} files.`,
  );
  say(
    "Tested: the labs have no type errors, the editor's tests run, each skeleton gets no points and each solution " +
      'gets full points.',
  );
  terminal.out('\n');
  const isZip = /\.zip$/i.test(shown);
  if (earlier === undefined)
    say(
      `Give ${shown} to your students${isZip ? '' : ', as a new Git repository or in an archive'}. ` +
        'Its README.md tells them how to start.',
    );
  else if (made.changed === 0) say('Nothing has changed since last time.');
  else {
    const howToShare = isZip
      ? 'Give it to your students again: they'
      : 'Commit and push there, and students run `git pull`. Or give them an archive of it, and they';
    say(`${plural(made.changed, 'file')} changed since last time. ${howToShare} run \`npx lockstep update ARCHIVE\`.`);
  }
  return exit.ok;
}

/** The course file, and what it has released by that day. */
type Planned = CourseFile & Pick<Selection, 'parts'> & { readonly day: string; readonly released: Released };

/** The ids of the course's labs, released or not. */
const labsOf = async (course: Course, planned: Planned | undefined): Promise<string[]> =>
  planned?.parts ? Object.keys(planned.parts) : (await course.labs()).map(({ id }) => id);

/**
 * Omitted flags keep their previous values, so forgetting one cannot release the rest of the term. The course file adds
 * to those as its days pass.
 */
async function selectionOf(
  args: HandoutArguments,
  course: Course,
  earlier: Selection | undefined,
  planned: Planned | undefined,
): Promise<Selection> {
  const all = await labsOf(course, planned);
  const last = args.upTo === undefined ? undefined : (await course.lab(args.upTo)).id;
  const isOut = (id: string) =>
    planned ? planned.released.labs.includes(id) || earlier?.labs.includes(id) : id <= (earlier?.labs.at(-1) ?? id);
  const labs = all.filter((id) => (last === undefined ? isOut(id) : id <= last));
  if (labs.length === 0)
    throw new UsageError(
      `As of ${planned?.day}, course.yaml releases no lab. To make the copy ahead of time, add --date ` +
        `${planned?.assignments[0]?.release}.`,
    );
  const named =
    args.solutions && (await Promise.all(args.solutions.filter((it) => it !== 'none').map((it) => course.lab(it))));
  const early = named?.find(({ id }) => !labs.includes(id));
  if (early !== undefined)
    throw new UsageError(
      `Lab ${shortLab(early.id)} is not in the student copy, so its solution cannot be included. ` +
        `Add --up-to ${shortLab(early.id)}.`,
    );
  const wanted = named?.map(({ id }) => id) ?? [earlier?.solutions ?? [], planned?.released.solutions ?? []].flat();
  const solutions = labs.filter((id) => wanted.includes(id));
  return {
    ...(planned?.parts && { parts: planned.parts }),
    labs,
    solutions,
  };
}
