/** `lockstep start <lab>`: makes a lab the current one, and carries over the program that it continues. It replaces only skeletons. */
import { join } from 'node:path';
import { carryOver } from '../../course/carry-over.ts';
import { UsageError } from '../../course/errors.ts';
import { save } from '../../course/save.ts';
import { handoutPath } from '../../reports/commands.ts';
import { hang, shortLab, styleOf } from '../../reports/index.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { log } from '../logbook-file.ts';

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
  for (const { name, text, steps } of files) {
    const path = `labs/${lab.id}/${name}`;
    write(known.root, path, text);
    const source = `${args.from === 'own' ? 'labs' : 'solutions'}/${lab.continues?.lab}/${name}`;
    const how = steps?.isInClass ? '' : ', as a comment: move them into your class';
    say(`Copied ${source} to ${path}${steps ? `, and added the new steps at line ${steps.line}${how}` : ''}.`);
  }
  const earlier = lab.continues?.lab ?? '';
  if (args.from === 'own' && files.some(({ own }) => /\btodo\(/.test(own)))
    say(
      `Your program of lab ${shortLab(earlier)} still has a todo. To go on with ours instead, run \`npx lockstep reset ${shortLab(lab.id)}\` and repeat this command with --from reference.`,
    );
  if (files.length > 0) say('Where the types have grown, the compiler shows what else must change.');
  const trouble = log(known.root, [{ kind: 'current', lab: lab.id }]);
  say(trouble ?? `Lab ${shortLab(lab.id)} is your current lab now: commands that name no lab mean this one.`);
  terminal.out('\n');
  step('Read', handoutPath(lab.id));
  if (files.length > 0) step('Check', 'npx tsc');
  step('Run', `npx lockstep watch ${shortLab(lab.id)}`);
  return exit.ok;
}

function write(root: string, path: string, text: string): void {
  const saved = save(join(root, path), text, { makeFolder: true });
  if (saved.kind === 'refused')
    throw new UsageError(`${path} cannot be written: ${saved.why}. Mend this, and repeat the command.`);
}
