/** Names the results that differ from what Lockstep wrote, so that a damaged table is never taken for a current one. */
import { shownFrom } from '../../student/hand-in/files.ts';
import { editedIn } from '../../teacher/class/results/own-files.ts';
import type { Context } from '../context.ts';
import { paragraph } from '../say.ts';

const NAMES_MAX = 10;

export function mentionEdited(folder: string, { terminal, cwd }: Context): void {
  // Tables come first: a teacher may have added remarks to everybody's feedback.
  const edited = editedIn(folder).sort((a, b) => Number(a.includes('/')) - Number(b.includes('/')));
  if (edited.length === 0) return;
  const more = edited.length > NAMES_MAX ? ` and ${edited.length - NAMES_MAX} more` : '';
  terminal.err(
    paragraph(
      terminal,
      `These files in ${shownFrom(cwd, folder)} have been edited or damaged, and were left as they are: ` +
        `${edited.slice(0, NAMES_MAX).join(', ')}${more}. To restore one, delete it and run the command again.`,
    ),
  );
}
