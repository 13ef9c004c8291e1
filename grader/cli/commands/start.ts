/** `lockstep start <lab>`: carries the student's program over into a lab that continues it. It replaces nothing but skeletons. */
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { carryOver } from '../../course/carry-over.ts';
import { handoutPath } from '../../reports/commands.ts';
import { hang, shortLab, styleOf } from '../../reports/index.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';

export interface StartArguments {
  readonly lab: string;
  readonly from: 'own' | 'reference';
}

export async function startLab(args: StartArguments, { terminal, course }: Context): Promise<ExitCode> {
  const known = await course();
  const lab = await known.lab(args.lab);
  const { ink, width } = styleOf(terminal);
  const say = (text: string) => terminal.out(`${hang('', text, width).join('\n')}\n`);
  const step = (verb: string, text: string) => terminal.out(`  ${verb.padEnd(5)}  ${ink.cyan(text)}\n`);
  const files = carryOver(lab, args.from === 'own' ? 'handed-in' : 'solution', known.root);
  if (files.length === 0) say(`Lab ${shortLab(lab.id)} continues no other lab, so there is nothing to copy.`);
  for (const { name, text, line, isInClass } of files) {
    const path = `labs/${lab.id}/${name}`;
    // A half-written file would look like work, and could not be replaced.
    writeFileSync(join(known.root, `${path}.new`), text);
    renameSync(join(known.root, `${path}.new`), join(known.root, path));
    const source = `${args.from === 'own' ? 'labs' : 'solutions'}/${lab.continues?.lab}/${name}`;
    const how = isInClass ? '' : ', as a comment: move them into your class';
    say(`Copied ${source} to ${path}, and added the new steps at line ${line}${how}.`);
  }
  if (files.length > 0) say('Where the types have grown, the compiler shows what else must change.');
  terminal.out('\n');
  step('Read', handoutPath(lab.id));
  if (files.length > 0) step('Check', 'npx tsc');
  step('Run', `npx lockstep watch ${shortLab(lab.id)}`);
  return exit.ok;
}
