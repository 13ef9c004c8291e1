/** Hidden tests are optional, so only the teacher can tell a lab that has lost them from one that never had any. */
import { hiddenEntry, hiddenSource } from '../../grading/loader/load-suite.ts';
import { shortLab } from '../../views/reports/commands.ts';
import type { Context } from '../context.ts';
import { paragraph } from '../say.ts';

export function mentionMissingTests(lab: string, root: string, { terminal }: Context): void {
  if (hiddenEntry(lab, root) !== undefined) return;
  const warning =
    `Warning: lab ${shortLab(lab)} is graded with its public tests only, because ${hiddenSource(lab)} does not ` +
    'exist. If the lab should have hidden tests, restore that file and run this again. ' +
    'Otherwise, create it with this line to turn off the warning:';
  terminal.err(`\n${paragraph(terminal, warning)}  export const hiddenTests = [];\n`);
}
