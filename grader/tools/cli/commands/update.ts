/**
 * `lockstep update <version>`, in the student copy: installs a new version of the course, or undoes the last update.
 */
import { resolve } from 'node:path';
import { UsageError } from '#grading';
import { plural } from '#views';
import type { Change } from '../../classroom/index.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { paragraph } from '../say.ts';

export interface UpdateArguments {
  readonly source: string | undefined;
  readonly undo: boolean | undefined;
}

export async function update({ source, undo }: UpdateArguments, context: Context): Promise<ExitCode> {
  const say = (text: string, lead = '') => context.terminal.out(paragraph(context.terminal, text, lead));
  if ((source === undefined) !== Boolean(undo))
    throw new UsageError('Specify the zip archive or folder from your teacher, or use --undo.');
  const [course, classroom] = [await context.course(), await context.classroom()];
  const before = await course.labs();
  const changes =
    source === undefined
      ? classroom.undoUpdate(course.root)
      : await classroom.update(course.root, resolve(context.cwd, source), source);
  if (changes.length === 0) {
    say('Your copy is already up to date.');
    return exit.ok;
  }
  say(`${undo ? 'The update was undone' : 'The course was updated'}: ${plural(changes.length, 'file')} changed.`);
  const added = changes.flatMap(({ path, content }) =>
    content === undefined ? [] : (/^labs\/([^/]+)\/lab\.json$/.exec(path)?.[1] ?? []),
  );
  const fresh = added.filter((lab) => !before.some(({ id }) => id === lab));
  for (const lab of fresh) say(`labs/${lab}/README.md`, '  New lab   ');
  const gone = before.filter(({ id }) =>
    changes.some((it) => it.path === `labs/${id}/lab.json` && it.content === undefined),
  );
  for (const { id } of gone) say(`lab ${id}; your work there has not been deleted.`, '  Removed   ');
  for (const change of changes) {
    const isOfOldLab = before
      .filter((lab) => !gone.includes(lab))
      .some(({ id }) => change.path.startsWith(`labs/${id}/`));
    if (change.kind !== 'taken' || isOfOldLab) say(...wordsOf(change));
  }
  if (changes.some(({ path }) => path === 'package-lock.json')) say('The packages have changed too: run `npm ci` now.');
  if (!undo) say('To undo this: npx lockstep update --undo');
  return exit.ok;
}

function wordsOf({ path, kind, content }: Change): [text: string, lead: string] {
  switch (kind) {
    case 'taken':
      return [
        path.replace(/^labs\/(\d\d).*\/tests\/hidden\.js$/, 'the hidden tests of lab $1'),
        content === undefined ? '  Removed   ' : '  Changed   ',
      ];
    case 'merged':
      return [`${path} now has both your changes and the course's.`, '  Merged    '];
    case 'replaced':
      return [`${path} belongs to the course, so your changes to it were overwritten.`, '  Replaced  '];
    case 'conflict':
      return [
        `${path.replace(/\.\w+$/, '')} is unchanged. ` +
          `It could not be merged with the course's version, which was saved as ${path}.`,
        '  Compare   ',
      ];
    default:
      return kind satisfies never;
  }
}
