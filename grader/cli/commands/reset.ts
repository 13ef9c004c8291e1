/** `lockstep reset [lab]`: puts the skeleton back. It asks first, and keeps a copy of the work. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../course/errors.ts';
import type { Manifest } from '../../course/manifest.ts';
import { readText } from '../../course/read-text.ts';
import { save } from '../../course/save.ts';
import { readSkeleton } from '../../course/skeletons.ts';
import { hang, shortLab } from '../../reports/index.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { labOf, log } from '../logbook-file.ts';

export interface ResetArguments {
  readonly lab: string | undefined;
  readonly file?: string | undefined;
  readonly yes?: boolean | undefined;
}

export async function reset(args: ResetArguments, { terminal, course }: Context): Promise<ExitCode> {
  const known = await course();
  const lab = await labOf(known, args.lab);
  const file = args.file?.replace(/^.*[\\/]/, ''); // the shell completes to a path
  if (file !== undefined && !lab.handIn.includes(file))
    throw new UsageError(`Lab ${shortLab(lab.id)} has no hand-in file ${file}. It has: ${lab.handIn.join(', ')}.`);
  const files = changedOf(known.root, lab, file === undefined ? lab.handIn : [file]);
  const say = (text: string) => terminal.out(`${hang('', text, terminal.width).join('\n')}\n`);
  if (files.length > 0 && !args.yes) {
    const what = `This puts the skeleton back in place of ${files.join(', ')} in labs/${lab.id}/. A copy of your work is kept.`;
    if (!terminal.interactive) throw new UsageError(`${what}\nNobody can be asked here: add --yes if you want that.`);
    say(what);
    if (!['y', 'yes'].includes(await terminal.ask('Reset? (y/N) '))) {
      say('Nothing was changed.');
      return exit.ok;
    }
  }
  say(resetFiles(known.root, lab, files));
  // The next grading says which parts the other files still earn.
  if (files.length > 0)
    log(
      known.root,
      lab.parts.map(({ id }) => ({ kind: 'done', lab: lab.id, part: id, isDone: false })),
    );
  return exit.ok;
}

const changedOf = (root: string, { id }: Manifest, files: readonly string[]): readonly string[] =>
  files.filter((name) => {
    const file = readText(join(root, 'labs', id, name));
    return file.kind !== 'text' || file.text !== readSkeleton(id, name, root);
  });

/** Returns what happened, as sentences. No file is replaced before all copies are made. Throws a UsageError if one cannot be written. */
export function resetFiles(root: string, lab: Manifest, wanted: readonly string[]): string {
  const files = changedOf(root, lab, wanted);
  if (files.length === 0) return 'There is nothing to reset: that is the skeleton already.';
  const write = (path: string, data: string | Uint8Array) => {
    const saved = save(join(root, path), data, { makeFolder: true });
    if (saved.kind === 'refused')
      throw new UsageError(`${path} cannot be written: ${saved.why}. None of your work is lost.`);
  };
  const folderOf = (nth: number) => `.lockstep/before-reset/${shortLab(lab.id)}-${nth}`;
  let nth = 1;
  while (existsSync(join(root, folderOf(nth)))) nth++;
  const work = files.filter((name) => existsSync(join(root, 'labs', lab.id, name)));
  for (const name of work) write(`${folderOf(nth)}/${name}`, readFileSync(join(root, 'labs', lab.id, name)));
  for (const name of files) write(`labs/${lab.id}/${name}`, readSkeleton(lab.id, name, root));
  return `Reset ${files.join(', ')}.${work.length === 0 ? '' : ` Your work is in ${folderOf(nth)}/.`}`;
}
