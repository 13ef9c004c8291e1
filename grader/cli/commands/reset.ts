/** `lockstep reset [lab]`: restores the skeleton. It asks first, and backs up the student's work. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../grading/course/errors.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import { programFilesIn } from '../../grading/loader/read-program.ts';
import { readText } from '../../grading/loader/read-text.ts';
import { save } from '../../grading/loader/save.ts';
import { readSkeleton } from '../../grading/loader/skeletons.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { hang } from '../../views/reports/layout.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { labOrCurrent, writeLogbook } from '../logbook-file.ts';

export interface ResetArguments {
  readonly lab: string | undefined;
  readonly file?: string | undefined;
  readonly yes?: boolean | undefined;
}

export async function reset(args: ResetArguments, context: Context): Promise<ExitCode> {
  const { terminal } = context;
  const course = await context.course();
  const lab = await labOrCurrent(course, args.lab);
  const file = args.file?.replace(/^.*[\\/]/, ''); // tab completion produces a path
  const typed = `/${args.file}`.replaceAll('\\', '/');
  const added = addedTo(course.root, lab).find((path) => typed.endsWith(`/${path}`));
  if (added !== undefined) throw new UsageError(`You added ${added} yourself, so it has no skeleton to restore.`);
  if (file !== undefined && !lab.handIn.includes(file))
    throw new UsageError(`Lab ${shortLab(lab.id)} has no hand-in file ${file}. It has: ${lab.handIn.join(', ')}.`);
  const files = changedFromSkeleton(course.root, lab, file === undefined ? lab.handIn : [file]);
  const say = (text: string) => terminal.out(`${hang('', text, terminal.width).join('\n')}\n`);
  if (files.length > 0 && !args.yes) {
    const what = `This replaces ${files.join(', ')} in labs/${lab.id}/ with the skeleton. A backup will be saved.`;
    if (!terminal.interactive)
      throw new UsageError(`${what}\nCannot ask for confirmation without a terminal. Add --yes to proceed.`);
    say(what);
    if (!['y', 'yes'].includes(await terminal.ask('Reset? (y/N) '))) {
      say('Nothing was changed.');
      return exit.ok;
    }
  }
  // The next report will show which parts still pass. This comes first, since a second attempt may have no file left.
  if (files.length > 0)
    writeLogbook(
      course.root,
      lab.parts.map(({ id }) => ({ kind: 'done', lab: lab.id, part: id, isDone: false })),
    );
  say(resetFiles(course.root, lab, files));
  return exit.ok;
}

/** The student's own files. */
const addedTo = (root: string, lab: Manifest): string[] =>
  [...programFilesIn(join(root, 'labs', lab.id), lab, root)].flatMap(([name, { kind }]) =>
    kind === 'text' && !lab.handIn.includes(name) ? name : [],
  );

const changedFromSkeleton = (root: string, { id }: Manifest, files: readonly string[]): readonly string[] =>
  files.filter((name) => {
    const file = readText(join(root, 'labs', id, name));
    return file.kind !== 'text' || file.text !== readSkeleton(id, name, root);
  });

/**
 * Returns a description of what happened. No file is replaced until all copies have been made. Throws a UsageError if
 * one cannot be written.
 */
export function resetFiles(root: string, lab: Manifest, wanted: readonly string[]): string {
  const files = changedFromSkeleton(root, lab, wanted);
  if (files.length === 0) return 'Nothing to reset: there are no changes from the skeleton.';
  const write = (path: string, data: string | Uint8Array) => {
    const saved = save(join(root, path), data, { makeFolder: true });
    if (saved.kind === 'refused')
      throw new UsageError(
        `${path} cannot be written: ${saved.why}. None of your work is lost. Fix this and run the command again.`,
      );
  };
  const folderOf = (nth: number) => `.lockstep/before-reset/${shortLab(lab.id)}-${nth}`;
  // The student's own files stay where they are, but the backup would be of little use without them.
  const added = addedTo(root, lab);
  const work = [...files, ...added].filter((name) => existsSync(join(root, 'labs', lab.id, name)));
  const own = (name: string) => readFileSync(join(root, 'labs', lab.id, name));
  let nth = 1;
  while (existsSync(join(root, folderOf(nth + 1)))) nth++;
  // Add to the last backup unless that would overwrite something, so that an interrupted reset ends with just one.
  const isTaken = (name: string) => {
    const path = join(root, folderOf(nth), name);
    return existsSync(path) && !readFileSync(path).equals(own(name));
  };
  if (work.some(isTaken)) nth++;
  for (const name of work) write(`${folderOf(nth)}/${name}`, own(name));
  for (const name of files) write(`labs/${lab.id}/${name}`, readSkeleton(lab.id, name, root));
  const backup = work.length === 0 ? '' : ` Your work is in ${folderOf(nth)}/.`;
  const kept = added.length === 0 ? '' : ` The files that you added are unchanged: ${added.join(', ')}.`;
  return `Reset ${files.join(', ')}.${backup}${kept}`;
}
